package io.fencewire;

import io.fencewire.api.ConfiguredTable;
import io.fencewire.api.Discovery;
import io.fencewire.api.GroupHub;
import io.fencewire.api.JsonGateway;
import io.fencewire.api.ReaderOptions;
import io.fencewire.assembly.ClusterIdentityCheck;
import io.fencewire.assembly.FileMonitor;
import io.fencewire.assembly.MembershipCheck;
import io.fencewire.assembly.NodeLayer;
import io.fencewire.assembly.NodeReservations;
import io.fencewire.assembly.OnDemandServers;
import io.fencewire.assembly.ReleaseCheck;
import io.fencewire.bus.DiskExecutor;
import io.fencewire.bus.DrainVerticle;
import io.fencewire.bus.EventLoopRegistry;
import io.fencewire.bus.HealthRegistry;
import io.fencewire.bus.JobRegistry;
import io.fencewire.bus.NodeBus;
import io.fencewire.bus.PolicyRegistry;
import io.fencewire.bus.RuntimeEnvironment;
import io.fencewire.bus.VertxInternals;
import io.fencewire.bus.message.LanPeer;
import io.fencewire.common.InvisibleCharacters;
import io.fencewire.gossip.GossipOptions;
import io.fencewire.gossip.GossipVerticle;
import io.fencewire.heartbeat.HeartbeatVerticle;
import io.fencewire.options.ConfigurationException;
import io.fencewire.options.DataDirectory;
import io.fencewire.options.GroupSpec;
import io.fencewire.options.NodeOptions;
import io.fencewire.options.NodeSettings;
import io.fencewire.peer.DialTarget;
import io.fencewire.peer.ListenAddress;
import io.fencewire.peer.PeerId;
import io.fencewire.peer.Role;
import io.fencewire.peer.ServerId;
import io.fencewire.policy.HubRole;
import io.fencewire.policy.Invitation;
import io.fencewire.protocol.identity.CorrettoAccelerator;
import io.fencewire.protocol.identity.Ed25519Identity;
import io.fencewire.protocol.identity.KeyFile;
import io.fencewire.protocol.identity.SigningIdentity;
import io.fencewire.protocol.identity.StartCounter;
import io.fencewire.protocol.wire.Bytes;
import io.fencewire.protocol.wire.NodeKind;
import io.fencewire.refresh.RefreshVerticle;
import io.fencewire.server.BeaconVerticle;
import io.fencewire.server.PeerServerVerticle;
import io.fencewire.server.WebSocketSettings;
import io.fencewire.server.net.MulticastTransport;
import io.fencewire.service.blob.BlobSettings;
import io.fencewire.service.blob.BlobVerticle;
import io.fencewire.service.blob.TemporaryDirectory;
import io.fencewire.service.history.HistoryVerticle;
import io.fencewire.service.members.MembershipFolder;
import io.fencewire.service.members.MembershipStore;
import io.fencewire.service.members.MembershipVerticle;
import io.fencewire.service.presence.WitnessVerticle;
import io.fencewire.service.reach.ReachVerticle;
import io.fencewire.service.work.WorkVerticle;
import io.fencewire.storage.file.DirectoryGuard;
import io.fencewire.storage.file.StorageDirectory;
import io.fencewire.storage.journal.ConfiguredTableSpec;
import io.fencewire.storage.journal.DiskJournal;
import io.fencewire.storage.journal.JournalContext;
import io.fencewire.storage.journal.JournalOptions;
import io.fencewire.storage.journal.MemberDirectoryMarker;
import io.fencewire.storage.journal.NetworkBatchFilter;
import io.fencewire.storage.journal.SegmentScrubber;
import io.vertx.core.Context;
import io.vertx.core.Deployable;
import io.vertx.core.Future;
import io.vertx.core.Promise;
import io.vertx.core.VerticleBase;
import java.io.Closeable;
import java.io.IOException;
import java.nio.file.FileSystemException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.security.SecureRandom;
import java.time.Duration;
import java.util.ArrayDeque;
import java.util.ArrayList;
import java.util.List;
import java.util.Objects;
import java.util.Set;
import java.util.concurrent.Callable;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.atomic.AtomicBoolean;
import java.util.function.Supplier;
import java.util.function.UnaryOperator;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * One whole node: the composition root. It deploys the node's verticles, which communicate only
 * over the event bus.
 *
 * <p>First come the membership of a private network, heartbeat, history, the file service, gossip and the configured tables, so that they are ready for
 * the first connection. Then come the servers, which share a port, and the refresher, which starts
 * to dial. Last come reach, work, the LAN beacons, the JSON gateway and the verticle that drains running jobs. They
 * are undeployed with this verticle, in reverse order.
 */
public final class NodeVerticle extends VerticleBase {
  private static final Logger LOG = LoggerFactory.getLogger(NodeVerticle.class);

  private final Callable<NodeOptions> options; // it may read files
  private final @Nullable Discovery discovery;
  private final boolean mayRename;
  private final boolean mayChooseBook;
  private @Nullable SigningIdentity identity;
  private long startNumber;
  private Duration closeWait = Duration.ZERO;
  private @Nullable Context caller;
  private @Nullable StartCounter starts;
  private @Nullable FileMonitor fileMonitor;
  private @Nullable NodeReservations reservations;
  private @Nullable Closeable keyLock;
  private @Nullable DiskJournal journal;
  private @Nullable MembershipStore membership;
  private @Nullable JobRegistry jobs;
  private Runnable removeExposure = () -> {};
  private UnaryOperator<StorageDirectory> diskWrapper = UnaryOperator.identity();
  private final List<PeerServerVerticle> servers = new ArrayList<>();
  private final Set<Supplier<Future<?>>> stopListeners = ConcurrentHashMap.newKeySet();
  private @Nullable NodeLayer layers;
  private final AtomicBoolean isStopped = new AtomicBoolean();
  private final Promise<Void> stopped = Promise.promise();

  // Vert.x calls no stop() if it closes during the start. It holds a hook weakly.
  private final io.vertx.core.Closeable closeHook =
      done -> stop().onComplete(end -> done.succeed());

  @SuppressWarnings("NullAway.Init")
  private DiskExecutor diskThreads;

  /** A node that takes its options from the verticle's configuration. */
  public NodeVerticle() {
    this(null, null);
  }

  /**
   * A node with these options.
   *
   * @param options null for those in the verticle's configuration
   * @param identity null for the one in the key file
   */
  public NodeVerticle(@Nullable NodeOptions options, @Nullable SigningIdentity identity) {
    this.options = options == null ? this::configured : () -> options;
    this.identity = identity;
    this.startNumber = StartCounter.byClock(System.currentTimeMillis());
    this.discovery = null;
    this.mayRename = false;
    this.mayChooseBook = false;
  }

  /** Sets the context of the discovery. If it is a verticle's, the node may share its event loop. */
  NodeVerticle startedBy(Context application) {
    caller = application;
    return this;
  }

  /** An embedded node. */
  NodeVerticle(FencewireOptions config) {
    if (config.wantsAdminPort()) {
      LOG.warn(
          "admin.enabled has no effect here: only fencewire.jar, the program, has an admin port");
    }
    FencewireOptions copy = new FencewireOptions(config);
    this.options = () -> {
      NodeOptions parsed = copy.forNode();
      Path key = copy.keepsKey()
          ? parsed.key()
          : vertx.isClustered() && !copy.hasPreset()
              ? null
              : MembershipCheck.keyInDirectory(parsed, copy.hasPreset());
      identity = key == null ? parsed.keys().create(new SecureRandom()) : null;
      return key == null ? parsed : parsed.withKey(key);
    };
    this.startNumber = 0; // nobody knows this identity yet
    this.discovery = config.discovery();
    this.mayRename = config.isNameDrawn();
    this.mayChooseBook = !config.isBookSet();
  }

  /** Wraps the disk of {@code storage.directory}, to inject faults. Call it before the start. */
  void wrapDisk(UnaryOperator<StorageDirectory> wrapper) {
    diskWrapper = wrapper;
  }

  /** The node's name in this Vert.x, once it has started. */
  String name() {
    return Objects.requireNonNull(reservations, "the node has not started").node();
  }

  /** The node's identity, once it has started. */
  public PeerId identity() {
    return Objects.requireNonNull(identity, "the node has not started").peerId();
  }

  /** Where the node's servers in this JVM listen, once it has started. */
  public ListenAddress listening() {
    return first().listening();
  }

  /** Where they accept WebSockets; null if nowhere. */
  public @Nullable ListenAddress webSocketAddress() {
    return first().webSocketAddress();
  }

  /** The ids of the node's servers in this JVM. They change with each start. */
  public List<ServerId> serverIds() {
    return servers.stream().map(PeerServerVerticle::serverId).toList();
  }

  @Override
  public Future<?> start() {
    diskThreads = new DiskExecutor(vertx);
    VertxInternals.addCloseHook(context, closeHook);
    return startStep(() -> {
          NodeOptions requested = options.call();
          ReleaseCheck.run(requested, identity == null);
          return requested;
        })
        .compose(this::start)
        .recover(problem -> stop().transform(released -> Future.failedFuture(problem)));
  }

  /** Disk tasks run in order. So what a step opens is either closed by the stop, or never opened. */
  private <T> Future<T> startStep(Callable<T> step) {
    return diskThreads.executeBlocking(() -> {
      if (isStopped() || VertxInternals.isUndeployed(context)) {
        throw new IllegalStateException("the node was stopped during its start");
      }
      return step.call();
    });
  }

  private Future<?> start(NodeOptions requested) {
    requested.rolesMustSuit(vertx.isClustered());
    warnOfName(requested.server().profile().network());
    NodeReservations made = new NodeReservations(vertx, requested.node());
    reservations = made;
    made.name(mayRename);
    made.port(requested.server().listen());
    return begin(requested.named(made.node()), made);
  }

  /** Nodes with another network name can't connect, and a copied name may look the same. */
  private static void warnOfName(String network) {
    String unmeant = InvisibleCharacters.unmeant(network);
    if (!unmeant.isEmpty()) {
      LOG.warn(
          "network.name = {} has {}: only nodes whose name has that too are in this network",
          InvisibleCharacters.quoted(network),
          unmeant);
    }
  }

  private Future<?> begin(NodeOptions given, NodeReservations made) {
    boolean hasKeyFile = identity == null;
    return identity(given).compose(known -> {
      identity = known;
      CorrettoAccelerator.loadLater(vertx);
      made.identity(known.peerId());
      return join(given, known, hasKeyFile)
          .map(this::checked)
          .compose(chosen -> agreed(chosen, known)
              .compose(agreed -> openJournal(chosen, known))
              .compose(opened -> deployAndMonitor(chosen, known)));
    });
  }

  private NodeOptions checked(NodeOptions chosen) {
    if (membership == null) {
      chosen.mustSuitOpenNetwork();
    }
    return chosen;
  }

  private Future<?> deployAndMonitor(NodeOptions chosen, SigningIdentity known) {
    List<DirectoryGuard> directories = Stream.concat(
            Stream.ofNullable(journal).map(DiskJournal::guard),
            Stream.ofNullable(membership).map(MembershipStore::guard))
        .toList();
    SegmentScrubber scrubber = journal == null ? null : journal.scrubber();
    Future<?> deployed = deployAll(chosen, known);
    return directories.isEmpty() && starts == null && chosen.refresh().book() == null
        ? deployed
        : deployed.compose(done -> startStep(
            () -> fileMonitor = new FileMonitor(vertx, chosen, directories, starts, scrubber)));
  }

  /** A stored membership counts without an invitation, too. Returns the options for its network. */
  private Future<NodeOptions> join(NodeOptions given, SigningIdentity known, boolean hasKeyFile) {
    Invitation invitation = given.member().invitation();
    boolean isOnDisk = hasKeyFile || given.member().folder() != null;
    if (invitation == null && !isOnDisk) {
      return Future.succeededFuture(given);
    }
    return startStep(() -> {
      if (invitation != null) {
        given.in(invitation.network()); // nothing is stored for a start that fails
      } else if (given.member().folder() == null && Files.notExists(given.memberFolder())) {
        return given;
      }
      try {
        MembershipStore store = MembershipStore.open(
            isOnDisk ? MembershipFolder.at(given.memberFolder()) : MembershipFolder.inMemory(),
            invitation,
            Ed25519Identity::fromSeed,
            known,
            given.journal().folder() != null);
        if (store == null) { // else a member whose volume is missing would serve strangers
          throw new ConfigurationException(
              "network.folder = " + given.memberFolder()
                  + " has no membership; set network.invitation, or for an open network have no such directory");
        }
        if (hasKeyFile) {
          MembershipCheck.markKey(given);
        } else if (given.journal().folder() != null) {
          LOG.warn(
              "{}: storage.directory is set, but no key file. After each restart, removals wait for the old identity as a silent replica",
              given.node());
        }
        membership = store;
        NodeOptions joined = given.in(store.state().network());
        return isOnDisk && mayChooseBook && !vertx.isClustered() ? joined.withMemberBook() : joined;
      } catch (FileSystemException problem) {
        throw new ConfigurationException("network.folder = " + given.memberFolder() + " is wrong: "
            + problem + "; set it to a directory that this node can write");
      } catch (IOException problem) {
        throw new ConfigurationException("can't join the private network: " + problem.getMessage()
            + (isOnDisk ? " (network.folder = " + given.memberFolder() + ")" : ""));
      }
    });
  }

  @Override
  public Future<?> stop() {
    if (isStopped.compareAndSet(false, true)) {
      // Before another node can take the name.
      Future<?> told = Future.succeededFuture()
          .compose(
              begun -> Future.join(stopListeners.stream().map(Supplier::get).toList()));
      Future.join(told, release()).<Void>mapEmpty().onComplete(stopped);
    }
    return stopped.future();
  }

  /** Stops a started node without Vert.x's undeployment, which passes through the application's loops. */
  Future<Void> close() {
    NodeLayer parts = Objects.requireNonNull(layers, "the node has not started");
    Future<?> ended = parts
        .stop()
        .eventually(() -> isStopped()
            ? Future.succeededFuture()
            : NodeLayer.run(parts.context(), this::stop).mapEmpty());
    return Future.join(ended, stopped.future()).mapEmpty();
  }

  /** How long a close may wait for jobs and peers. */
  Duration closeWait() {
    return closeWait;
  }

  /** Whether Vert.x has begun to undeploy the node. */
  boolean isUndeploying() {
    return layers != null && layers.isUndeploying();
  }

  boolean isStopped() {
    return isStopped.get();
  }

  /** Returns false if the node has stopped. Then the listener may never run. */
  boolean addStopListener(Supplier<Future<?>> listener) {
    stopListeners.add(listener);
    return !isStopped();
  }

  void removeStopListener(Supplier<Future<?>> listener) {
    stopListeners.remove(listener);
  }

  private Future<?> release() {
    if (jobs != null) {
      jobs.reopen();
      jobs.release();
      jobs = null;
    }
    if (reservations != null) {
      if (membership != null) {
        PolicyRegistry.set(vertx, reservations.node(), null); // also after a failed start
      }
      removeExposure.run();
      reservations.release();
    }
    return diskThreads
        .<@Nullable Void>executeBlocking(this::closeFiles)
        .onFailure(
            problem -> LOG.warn("Failed to release the key file or storage.directory", problem))
        .otherwiseEmpty();
  }

  private @Nullable Void closeFiles() throws IOException {
    try {
      if (fileMonitor != null) {
        fileMonitor.close();
      }
      if (journal != null) {
        journal.close();
      }
    } finally {
      if (keyLock != null) {
        keyLock.close();
      }
    }
    return null;
  }

  private NodeOptions configured() {
    NodeSettings settings = NodeSettings.read(config()).withStoredMembership();
    if (settings.admin().enabled()) {
      throw new ConfigurationException(
          "admin.enabled = true is wrong: only fencewire.jar, the program, has an"
              + " admin port; use PeerNetwork for an embedded node");
    }
    NodeOptions parsed = NodeOptions.of(settings);
    DataDirectory.create(settings);
    return parsed;
  }

  private Future<SigningIdentity> identity(NodeOptions chosen) {
    if (identity != null) {
      return Future.succeededFuture(identity);
    }
    return startStep(() -> {
      chosen.mustSuit(vertx.isClustered());
      MembershipCheck.checkKey(chosen);
      boolean isNew = Files.notExists(chosen.key());
      SigningIdentity kept = KeyFile.loadOrCreate(chosen.key(), chosen.keys(), new SecureRandom());
      if (!vertx.isClustered()) { // there, all JVMs of a node have the same key
        keyLock = KeyFile.lock(chosen.key(), chosen.node());
      }
      if (chosen.gossip().signs()) {
        starts = new StartCounter(chosen.key(), chosen.refresh().book());
        startNumber = starts.next(isNew, System.currentTimeMillis());
      }
      return kept;
    });
  }

  private Future<?> openJournal(NodeOptions chosen, SigningIdentity known) {
    JournalOptions config = chosen.journal();
    return config.folder() == null || !chosen.roles().contains(Role.GOSSIP)
        ? Future.succeededFuture()
        : startStep(() -> {
          Path folder = Objects.requireNonNull(config.folder());
          try {
            journal = DiskJournal.open(
                diskWrapper.apply(MembershipCheck.openDirectory(
                    folder, chosen.gossip().network(), membership != null)),
                config,
                journalContext(chosen.gossip(), known));
            if (membership != null) {
              MemberDirectoryMarker.addTo(journal.guard());
            }
          } catch (IOException problem) {
            throw MembershipCheck.wrongDirectory(folder, problem);
          }
          return config;
        });
  }

  private JournalContext journalContext(GossipOptions gossip, SigningIdentity known) {
    RuntimeEnvironment environment = RuntimeEnvironment.of(vertx);
    return new JournalContext(
        networkFilter(gossip, known),
        known.peerId(),
        gossip.journalBytes(),
        environment.wallMillis(),
        environment.nanoTime(),
        environment.random(),
        environment.sleptNanos());
  }

  /** In a network without signatures, a batch has zeros in their place. */
  private static NetworkBatchFilter networkFilter(GossipOptions gossip, SigningIdentity known) {
    return new NetworkBatchFilter(
        gossip.network(),
        batch -> gossip.signs()
            ? known.verify(batch.log().author(), batch.digest(gossip.network()), batch.signature())
            : batch.signature().equals(Bytes.wrap(new byte[batch.signature().size()])));
  }

  private Future<Void> agreed(NodeOptions chosen, SigningIdentity known) {
    return new ClusterIdentityCheck(
            new NodeBus(vertx, chosen.node()),
            known.peerId(),
            membership == null ? Bytes.EMPTY : membership.state().network().id())
        .begin(this::leave);
  }

  private void leave() {
    vertx
        .undeploy(deploymentID())
        .onFailure(problem -> LOG.warn("Failed to stop the node", problem));
  }

  private Future<?> deployAll(NodeOptions chosen, SigningIdentity known) {
    String node = chosen.node();
    Set<Role> roles = chosen.roles();
    String exposure = membership == null ? chosen.exposure() : null;
    if (exposure != null) {
      LOG.warn("{}: {}", node, exposure);
      removeExposure = new HealthRegistry(vertx, node)
          .add(HealthRegistry.Subject.EXPOSURE, () -> Future.succeededFuture(exposure));
    }
    ArrayDeque<Deployable> parts = new ArrayDeque<>();
    if (membership != null) {
      MembershipVerticle member = new MembershipVerticle(node, membership);
      WebSocketSettings webSocket = chosen.server().run().webSocket();
      parts.add(webSocket.listen() == null ? member : member.withWebSocket(webSocket.url()));
    }
    NodeKind kind =
        NodeKind.of(chosen.gossip().carry() != GossipOptions.Carry.ALL, journal != null);
    if (roles.contains(Role.HEARTBEAT)) {
      parts.add(new HeartbeatVerticle(node, chosen.heartbeat()));
    }
    if (roles.contains(Role.GOSSIP)) {
      GossipOptions gossip = chosen.gossip();
      HistoryVerticle history = new HistoryVerticle(
          node, known.peerId(), kind, gossip.signs(), chosen.journal(), journal);
      parts.add(history.asGateway(chosen.reach().isGateway()));
      parts.add(fileService(chosen, known, kind));
      parts.add(new GossipVerticle(node, gossip, known, startNumber, journal)
          .withCopyDefaults(chosen.journal().copies())
          .savingStarts(starts == null ? number -> {} : starts::raise)
          .replicating(chosen.journal().givePerSecond(), history.failures()));
      for (ConfiguredTableSpec table : chosen.journal().rules().tables()) {
        parts.add(
            new ConfiguredTable(node, table.topic(), table.name(), table.key(), table.removed()));
      }
      if (!chosen.groups().isEmpty()) {
        parts.add(groupHub(chosen, known.peerId()));
      }
    } else {
      parts.add(fileService(chosen, known, kind));
    }
    if (roles.contains(Role.SERVER)) {
      servers.add(new PeerServerVerticle(node, chosen.server().share(0), known));
      for (int loop = 1; loop < chosen.server().loops(); loop++) {
        servers.add(first().beside(chosen.server().share(loop)));
      }
      parts.addAll(servers);
    }
    LanPeer.Kind lanKind = LanPeer.Kind.of(kind == NodeKind.EDGE, chosen.reach().isGateway());
    boolean isDialable = chosen.server().inboundMax() > 0;
    if (roles.contains(Role.REFRESH)) {
      RefreshVerticle refresher = new RefreshVerticle(node, chosen.refresh(), this::discover)
          .withBootstrap(membership == null ? List::of : membership::bootstrap);
      parts.add(
          chosen.reach().usesLan()
              ? refresher.withLan(known.peerId(), lanKind, isDialable)
              : refresher);
    }
    if (roles.contains(Role.SERVER) && chosen.gossip().signs()) {
      OnDemandServers onDemand = new OnDemandServers(chosen, known, servers.get(0)::listening);
      parts.add(new ReachVerticle(node, known.peerId(), kind, chosen.reach(), onDemand));
      parts.add(onDemand);
      parts.add(new WorkVerticle(node, known.peerId()));
    }
    if (roles.contains(Role.SERVER) && chosen.reach().usesLan()) {
      servers.forEach(PeerServerVerticle::pollAddressesOften);
      parts.add(new BeaconVerticle(
          node,
          chosen.gossip().network(),
          known.peerId(),
          lanKind,
          () -> isDialable ? listening().port() : 0,
          new MulticastTransport(node, chosen.server().listen(), isDialable)));
    }
    if (roles.contains(Role.SERVER) && chosen.isWitness()) {
      parts.add(new WitnessVerticle(node, known.peerId()));
    }
    parts.add(new JsonGateway(node, chosen.groups().isEmpty() ? null : known.peerId()));
    parts.add(DrainVerticle.ofNode(context, node)); // on top: draining jobs need all other parts
    jobs = JobRegistry.acquire(vertx, node);
    jobs.setLimit(chosen.drain());
    closeWait = chosen.drain().plus(chosen.gossip().linger());
    EventLoopRegistry loops = EventLoopRegistry.of(vertx);
    loops.add(node, Objects.requireNonNullElse(caller, context), caller != null);
    layers = new NodeLayer(
        parts,
        (part, given) -> loops.onLoop(
            given, node, part instanceof PeerServerVerticle server ? servers.indexOf(server) : 0));
    return vertx.deployVerticle(layers).andThen(deployed -> {
      if (deployed.succeeded()) {
        journal = null; // its users close it
      }
    });
  }

  /** It starts before gossip, so that it sees every stored message. */
  private BlobVerticle fileService(NodeOptions chosen, SigningIdentity known, NodeKind kind) {
    return new BlobVerticle(
        new BlobSettings(
            chosen.node(),
            known.peerId(),
            kind,
            chosen.reach().isGateway(),
            chosen.gossip().network(),
            chosen.journal()),
        journal,
        TemporaryDirectory::create);
  }

  private GroupHub groupHub(NodeOptions chosen, PeerId self) {
    GroupHub hub = new GroupHub(chosen.node(), self);
    for (GroupSpec group : chosen.groups()) {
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

  private Future<List<DialTarget>> discover() {
    Discovery source = discovery;
    if (source == null) {
      return Future.succeededFuture(List.of());
    }
    Promise<List<String>> addresses = VertxInternals.promise(vertx.getOrCreateContext());
    Objects.requireNonNullElse(caller, context)
        .runOnContext(
            turn -> Future.succeededFuture().compose(asked -> source.find()).onComplete(addresses));
    return addresses.future().map(found -> found.stream().map(DialTarget::parse).toList());
  }

  private PeerServerVerticle first() {
    if (servers.isEmpty()) {
      throw new IllegalStateException("the node has not started, or has no server in this JVM");
    }
    return servers.get(0);
  }
}
