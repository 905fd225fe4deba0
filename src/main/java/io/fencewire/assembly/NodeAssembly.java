package io.fencewire.assembly;

import io.fencewire.api.ConfiguredTable;
import io.fencewire.api.GroupHub;
import io.fencewire.api.JsonGateway;
import io.fencewire.api.ReaderOptions;
import io.fencewire.bus.DrainVerticle;
import io.fencewire.bus.HealthRegistry;
import io.fencewire.bus.JobRegistry;
import io.fencewire.bus.PolicyRegistry;
import io.fencewire.bus.RuntimeEnvironment;
import io.fencewire.bus.message.LanPeer;
import io.fencewire.gossip.GossipOptions;
import io.fencewire.gossip.GossipVerticle;
import io.fencewire.heartbeat.HeartbeatVerticle;
import io.fencewire.options.ConfigurationException;
import io.fencewire.options.GroupSpec;
import io.fencewire.options.MqttSettings;
import io.fencewire.options.NodeOptions;
import io.fencewire.peer.DialTarget;
import io.fencewire.peer.PeerId;
import io.fencewire.peer.Role;
import io.fencewire.policy.HubRole;
import io.fencewire.protocol.identity.SigningIdentity;
import io.fencewire.protocol.identity.StartCounter;
import io.fencewire.protocol.wire.Bytes;
import io.fencewire.protocol.wire.NodeKind;
import io.fencewire.refresh.RefreshVerticle;
import io.fencewire.server.BeaconVerticle;
import io.fencewire.server.PeerServerVerticle;
import io.fencewire.server.WebSocketSettings;
import io.fencewire.service.blob.BlobSettings;
import io.fencewire.service.blob.BlobVerticle;
import io.fencewire.service.devices.AuthorCollector;
import io.fencewire.service.devices.DeviceSettings;
import io.fencewire.service.devices.DeviceVerticle;
import io.fencewire.service.enrol.EnrolmentVerticle;
import io.fencewire.service.history.HistoryVerticle;
import io.fencewire.service.members.MembershipStore;
import io.fencewire.service.members.MembershipVerticle;
import io.fencewire.service.presence.PeerRecorder;
import io.fencewire.service.presence.WitnessVerticle;
import io.fencewire.service.reach.ReachVerticle;
import io.fencewire.service.work.WorkVerticle;
import io.fencewire.storage.file.DirectoryGuard;
import io.fencewire.storage.file.StorageDirectory;
import io.fencewire.storage.journal.ConfiguredTableSpec;
import io.fencewire.storage.journal.ContentIndex;
import io.fencewire.storage.journal.DiskJournal;
import io.fencewire.storage.journal.JournalContext;
import io.fencewire.storage.journal.MemberDirectoryMarker;
import io.fencewire.storage.journal.NetworkBatchFilter;
import io.fencewire.storage.journal.SegmentScrubber;
import io.vertx.core.Context;
import io.vertx.core.Deployable;
import io.vertx.core.Future;
import io.vertx.core.Vertx;
import java.io.IOException;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.Objects;
import java.util.function.Supplier;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Turns a node's options and its {@link NodeEnvironment} into its verticles. The product and the
 * simulator both start their nodes with it, so a new part is simulated as soon as it is added here.
 *
 * <p>One instance serves one run. The caller calls {@link #openStorage}, deploys the {@link #parts}
 * in their order, and calls {@link #deployed} and {@link #monitorFiles}. To stop, it undeploys the
 * parts in reverse order, and calls {@link #release} and {@link #closeFiles}, also after a failed start.
 */
public final class NodeAssembly {
  private static final Logger LOG = LoggerFactory.getLogger(NodeAssembly.class);

  private final Vertx vertx;
  private final NodeOptions options;
  private final NodeCredentials credentials;
  private final NodeEnvironment environment;
  private final String node;
  private final SigningIdentity identity;
  private final PeerId self;
  private final @Nullable MembershipStore membership;
  private final List<PeerServerVerticle> servers = new ArrayList<>();
  private final ContentIndex contents = new ContentIndex();
  private final PeerRecorder recorder;
  private final AuthorCollector authors;
  private @Nullable DiskJournal journal;
  private @Nullable FileMonitor fileMonitor;
  private @Nullable JobRegistry jobs;
  private Runnable removeExposure = () -> {};
  private boolean isDeployed;

  /**
   * Prepares a run. A member gets the name and the relay limits of its private network.
   *
   * @throws ConfigurationException if the options don't suit the node's kind of network
   */
  public NodeAssembly(
      Vertx vertx, NodeOptions given, NodeCredentials credentials, NodeEnvironment environment) {
    this.vertx = vertx;
    this.credentials = credentials;
    this.environment = environment;
    this.node = given.node();
    this.identity = credentials.identity();
    this.self = identity.peerId();
    this.membership = credentials.membership();
    this.recorder = new PeerRecorder(node);
    this.authors = new AuthorCollector(environment.clocks().nanoTime());
    if (membership == null) {
      given.mustSuitOpenNetwork();
    }
    this.options = membership == null ? given : given.in(membership.state().network());
  }

  /** The node's servers for peers in this JVM, once the parts were made. */
  public List<PeerServerVerticle> servers() {
    return servers;
  }

  /** Whether this JVM has a journal, so that {@link #openStorage} has work. */
  public boolean hasStorage() {
    return options.journal().folder() != null && has(Role.GOSSIP);
  }

  /**
   * Opens the journal, if this JVM has one. It blocks.
   *
   * @throws ConfigurationException if the directory can't be used
   */
  public void openStorage() {
    if (!hasStorage()) {
      return;
    }
    Path folder = Objects.requireNonNull(options.journal().folder());
    try {
      StorageDirectory disk = environment.openDirectory(folder);
      if (membership == null) {
        MembershipCheck.checkDirectory(disk, options.gossip().network());
      }
      journal = environment.openJournal(disk, options.journal(), journalContext());
      if (membership != null) {
        MemberDirectoryMarker.addTo(journal.guard());
      }
      FileLedgerMigration.run(journal.guard());
    } catch (IOException problem) {
      throw MembershipCheck.wrongDirectory(folder, problem);
    }
  }

  private JournalContext journalContext() {
    RuntimeEnvironment clocks = environment.clocks();
    return new JournalContext(
        networkFilter(options.gossip(), identity),
        self,
        options.gossip().journalBytes(),
        clocks.wallMillis(),
        clocks.nanoTime(),
        clocks.random(),
        clocks.sleptNanos());
  }

  /** In a network without signatures, a batch has zeros in their place. */
  private static NetworkBatchFilter networkFilter(GossipOptions gossip, SigningIdentity known) {
    return new NetworkBatchFilter(
        gossip.network(),
        batch -> gossip.signs()
            ? known.verify(batch.log().author(), batch.digest(gossip.network()), batch.signature())
            : batch.signature().equals(Bytes.wrap(new byte[batch.signature().size()])));
  }

  /**
   * Creates the verticles, in the order of their start. Call it once.
   *
   * <p>First come the membership of a private network, heartbeat, history, the file service, gossip, the configured
   * tables, the groups, the device list and enrolment, so that they are ready for the first connection. Then come the servers, which share a port,
   * and the refresher, which starts to dial. Last come reach, work, the LAN beacons, the witness, the JSON gateway,
   * the MQTT bridge and the verticle that drains running jobs.
   *
   * @param context that of the verticle which deploys them
   * @param discovery the application's source of addresses
   */
  public List<Deployable> parts(Context context, Supplier<Future<List<DialTarget>>> discovery) {
    reportExposure();
    List<Deployable> parts = new ArrayList<>();
    if (membership != null) {
      if (options.gossip().carry() != GossipOptions.Carry.ALL) {
        membership.state().setEdge();
      }
      MembershipVerticle member = new MembershipVerticle(node, membership);
      WebSocketSettings webSocket = options.server().run().webSocket();
      parts.add(webSocket.listen() == null ? member : member.withWebSocket(webSocket.url()));
    }
    if (has(Role.HEARTBEAT)) {
      parts.add(new HeartbeatVerticle(
          node,
          options.heartbeat(),
          environment.newSecureRandom(),
          environment.clocks().nanoTime()));
    }
    if (has(Role.GOSSIP)) {
      parts.addAll(messageParts());
    }
    if (has(Role.GOSSIP) && options.gossip().signs()) {
      parts.add(deviceService());
    }
    if (membership != null) {
      parts.add(new EnrolmentVerticle(
          node,
          membership,
          identity,
          options.member().enrolment(),
          journal,
          environment.newSecureRandom()));
    }
    if (has(Role.SERVER)) {
      servers.add(environment.newServer(node, options.server().share(0), identity));
      for (int loop = 1; loop < options.server().loops(); loop++) {
        servers.add(servers.get(0).beside(options.server().share(loop)));
      }
      parts.addAll(servers);
    }
    if (has(Role.REFRESH)) {
      parts.add(refresher(discovery));
    }
    if (has(Role.SERVER)) {
      parts.addAll(serverServices());
    }
    parts.add(new JsonGateway(node, options.groups().isEmpty() ? null : self));
    MqttSettings mqtt = options.mqtt();
    if (mqtt != null) {
      parts.add(new ConfiguredMqttVerticle(node, mqtt));
    }
    parts.add(DrainVerticle.ofNode(context, node)); // on top: draining jobs need all other parts
    jobs = JobRegistry.acquire(vertx, node);
    jobs.setLimit(options.drain());
    return parts;
  }

  private boolean has(Role role) {
    return options.roles().contains(role);
  }

  private NodeKind kind() {
    return NodeKind.of(options.gossip().carry() != GossipOptions.Carry.ALL, journal != null);
  }

  private LanPeer.Kind lanKind() {
    return LanPeer.Kind.of(kind() == NodeKind.EDGE, options.reach().isGateway());
  }

  private boolean isDialable() {
    return options.server().inboundMax() > 0;
  }

  private void reportExposure() {
    String exposure = membership == null ? options.exposure() : null;
    if (exposure != null) {
      LOG.warn("{}: {}", node, exposure);
      removeExposure = new HealthRegistry(vertx, node)
          .add(HealthRegistry.Subject.EXPOSURE, () -> Future.succeededFuture(exposure));
    }
  }

  /** The parts that store and spread messages. They run in the JVM of the gossip role. */
  private List<Deployable> messageParts() {
    List<Deployable> parts = new ArrayList<>();
    GossipOptions gossip = options.gossip();
    StartCounter starts = credentials.starts();
    HistoryVerticle history =
        new HistoryVerticle(node, self, kind(), gossip.signs(), options.journal(), journal);
    parts.add(history.asGateway(options.reach().isGateway()));
    parts.add(fileService());
    parts.add(new GossipVerticle(
            node,
            gossip,
            identity,
            credentials.startNumber(),
            journal,
            environment.newRandom(),
            environment.clocks().nanoTime(),
            environment.clocks().wallMillis())
        .withCopyDefaults(options.journal().copies())
        .withContents(contents)
        .withBatchListener(keepsDeviceList() ? authors::added : (batch, age) -> {})
        .savingStarts(starts == null ? number -> {} : starts::raise)
        .replicating(options.journal().givePerSecond(), history.failures()));
    for (ConfiguredTableSpec table : options.journal().rules().tables()) {
      parts.add(
          new ConfiguredTable(node, table.topic(), table.name(), table.key(), table.removed()));
    }
    if (!options.groups().isEmpty()) {
      parts.add(groupHub());
    }
    return parts;
  }

  /** It starts before gossip, so that it sees every stored message. */
  private BlobVerticle fileService() {
    return new BlobVerticle(
        new BlobSettings(
            node,
            self,
            kind(),
            options.reach().isGateway(),
            options.gossip().network(),
            options.journal()),
        journal,
        contents,
        environment::createScratch);
  }

  /** A directory alone does not make a node the hub of a fleet. */
  private boolean keepsDeviceList() {
    return kind() == NodeKind.HUB
        && options.gossip().signs()
        && (options.journal().rules().retainsAll()
            || options.isWitness()
            || !options.groups().isEmpty());
  }

  private DeviceVerticle deviceService() {
    return new DeviceVerticle(
        new DeviceSettings(
            node,
            self,
            keepsDeviceList() ? journal : null,
            kind() == NodeKind.EDGE,
            credentials.isLasting(),
            options.server().times().silence()),
        recorder,
        authors);
  }

  private GroupHub groupHub() {
    GroupHub hub = new GroupHub(options.node(), self);
    for (GroupSpec group : options.groups()) {
      hub.add(
          group.name(),
          group.selector(),
          group.instances(),
          new ReaderOptions()
              .setMaxAttempts(group.maxAttempts())
              .setBackoff(group.backoff(), group.maxBackoff())
              .setHandlerTimeout(group.timeout())
              .setFromNow(group.isFromNow()));
      HubRole role = group.hubs().role();
      if (role == null) {
        hub.setHubs(group.name(), group.hubs().identities());
      } else {
        hub.setHubRole(group.name(), role.name());
      }
    }
    return hub;
  }

  private RefreshVerticle refresher(Supplier<Future<List<DialTarget>>> discovery) {
    RefreshVerticle refresher = new RefreshVerticle(
            node,
            options.refresh(),
            discovery,
            environment.newRandom(),
            environment.clocks().nanoTime())
        .withBootstrap(membership == null ? List::of : membership::bootstrap)
        .withIdentity(self);
    if (membership == null && options.journal().rules().retainsAll()) {
      refresher.asOpenHub();
    }
    return options.reach().usesLan() ? refresher.withLan(self, lanKind(), isDialable()) : refresher;
  }

  /** The parts that run beside the servers, once those listen. */
  private List<Deployable> serverServices() {
    List<Deployable> parts = new ArrayList<>();
    PeerServerVerticle first = servers.get(0);
    if (options.gossip().signs()) {
      OnDemandServers onDemand =
          new OnDemandServers(options, identity, environment, first::listening);
      parts.add(new ReachVerticle(node, self, kind(), options.reach(), onDemand));
      parts.add(onDemand);
      parts.add(new WorkVerticle(node, self));
    }
    if (options.reach().usesLan()) {
      servers.forEach(PeerServerVerticle::pollAddressesOften);
      parts.add(new BeaconVerticle(
          node,
          options.gossip().network(),
          self,
          lanKind(),
          () -> isDialable() ? first.listening().port() : 0,
          environment.newBeaconTransport(node, options.server().listen(), isDialable())));
    }
    if (options.isWitness()) {
      parts.add(new WitnessVerticle(node, self, recorder));
    }
    return parts;
  }

  /** All parts have started. From now on the journal's users close it. */
  public void deployed() {
    isDeployed = true;
  }

  /** Whether the node has any file, so that {@link #monitorFiles} has work. */
  public boolean hasFiles() {
    return journal != null
        || membership != null
        || credentials.starts() != null
        || options.refresh().book() != null;
  }

  /** Shows damaged and unwritable files in the node's health from now on. It blocks. */
  public void monitorFiles() {
    if (!hasFiles()) {
      return;
    }
    List<DirectoryGuard> directories = Stream.concat(
            Stream.ofNullable(journal).map(DiskJournal::guard),
            Stream.ofNullable(membership).map(MembershipStore::guard))
        .toList();
    SegmentScrubber scrubber = journal == null ? null : journal.scrubber();
    fileMonitor = new FileMonitor(vertx, options, directories, credentials.starts(), scrubber);
  }

  /** Removes the node from the registries of its Vert.x, so that another can take its name. */
  public void release() {
    if (jobs != null) {
      jobs.reopen();
      jobs.release();
      jobs = null;
    }
    if (membership != null) {
      PolicyRegistry.set(vertx, node, null); // also after a failed start
    }
    removeExposure.run();
  }

  /** Retries failed writes a last time, and closes the journal of a failed start. It blocks. */
  public void closeFiles() throws IOException {
    if (fileMonitor != null) {
      fileMonitor.close();
    }
    if (journal != null && !isDeployed) {
      journal.close();
    }
  }
}
