package io.fencewire.sim;

import io.fencewire.api.ConfiguredTable;
import io.fencewire.bus.DrainVerticle;
import io.fencewire.bus.RuntimeEnvironment;
import io.fencewire.bus.message.LanPeer;
import io.fencewire.gossip.GossipOptions;
import io.fencewire.gossip.ItemFormat;
import io.fencewire.gossip.SimGossip;
import io.fencewire.heartbeat.SimHeartbeat;
import io.fencewire.options.NodeOptions;
import io.fencewire.peer.DialTarget;
import io.fencewire.peer.TrustedPeer;
import io.fencewire.policy.PrivateNetwork;
import io.fencewire.protocol.identity.SigningIdentity;
import io.fencewire.protocol.wire.NodeKind;
import io.fencewire.refresh.RefreshOptions;
import io.fencewire.refresh.RefreshVerticle;
import io.fencewire.refresh.SimRefresh;
import io.fencewire.server.BeaconVerticle;
import io.fencewire.server.ServerOptions;
import io.fencewire.server.SimServers;
import io.fencewire.service.blob.BlobSettings;
import io.fencewire.service.blob.BlobVerticle;
import io.fencewire.service.history.HistoryVerticle;
import io.fencewire.service.members.MembershipStore;
import io.fencewire.service.members.MembershipVerticle;
import io.fencewire.service.reach.ReachOptions;
import io.fencewire.service.reach.ReachVerticle;
import io.fencewire.service.work.WorkVerticle;
import io.fencewire.storage.file.StorageDirectory;
import io.fencewire.storage.journal.ConfiguredTableSpec;
import io.fencewire.storage.journal.DiskJournal;
import io.fencewire.storage.journal.ForgetfulDisk;
import io.fencewire.storage.journal.JournalContext;
import io.fencewire.storage.journal.NetworkBatchFilter;
import io.vertx.core.Deployable;
import io.vertx.core.Future;
import io.vertx.core.Promise;
import io.vertx.core.json.JsonObject;
import java.io.IOException;
import java.util.ArrayDeque;
import java.util.List;
import java.util.concurrent.Callable;
import java.util.function.Consumer;
import java.util.function.Function;
import java.util.function.Supplier;
import org.jspecify.annotations.Nullable;

/** The real verticles and the journal in one {@link SimJvm}, in the order of {@code NodeVerticle}. */
final class ReplicaProcess implements SimServers.Deployer {
  private static final NodeOptions DEFAULTS = NodeOptions.fromJson(new JsonObject());

  private static final NodeOptions GATEWAY =
      NodeOptions.fromJson(JsonObject.of("gossip", JsonObject.of("gateway", true)));

  private static final NodeOptions DEVICE =
      NodeOptions.fromJson(JsonObject.of("peers", JsonObject.of("preferGateway", true)));

  final SimJvm jvm;
  final SimServers servers;

  private final ReplicaHost host;
  private final World world;
  private final ReachOptions reach;
  private final SimContext main;
  private final ArrayDeque<Deployment> deployments = new ArrayDeque<>();
  private @Nullable DiskJournal journal;
  private long writerTimer = -1;
  private Supplier<List<DialTarget>> bootstrap = List::of;

  private record Deployment(SimContext context, Deployable verticle) {}

  ReplicaProcess(ReplicaNetwork network, ReplicaHost host, SimJvm jvm) {
    this.host = host;
    this.world = network.world;
    this.jvm = jvm;
    // A node does not relay between its JVMs, so the nodes behind it must name their addresses.
    this.reach = network.has(ReplicaNetwork.Fault.SEVERAL_JVMS)
        ? new ReachOptions(
            ReachOptions.Ask.NETWORK, DEFAULTS.reach().passBytes(), ReachOptions.Tells.ADDRESSES)
        : network.hasRelays && host.relays
            ? (host.isGateway ? GATEWAY : DEFAULTS).reach()
            : new ReachOptions(DEFAULTS.reach().ask(), 0, ReachOptions.Tells.ADDRESSES);
    this.main = jvm.newContext("main");
    ServerOptions options = SimServers.options(SimNet.address(host.address), host.node.isEdge())
        .withInbound(network.inboundMax);
    if (host.member != null) {
      PrivateNetwork joined = host.member.network();
      options = options.withProfile(
          options.profile().renamed(joined.name(), joined.id()), options.nodeType());
    }
    this.servers = new SimServers(
        host.node.name(), options, host.node.identity(), network.net, host.address, this);
  }

  /** Starts the node, and then the application on its own event loop. */
  void start(long start, Consumer<SimContext> application) {
    String node = host.node.name();
    SigningIdentity identity = host.node.identity();
    SimMembership member = host.member;
    NodeKind kind = NodeKind.of(host.node.isEdge(), host.journal.folder() != null);
    GossipOptions gossip = new GossipOptions(
        host.memoryBytes,
        GossipOptions.VALIDATE,
        ItemFormat.PRIVATE,
        member == null ? DEFAULTS.gossip().network() : member.network().id(),
        GossipOptions.LINGER,
        host.isGateway
            ? GATEWAY.gossip().carry()
            : host.node.isEdge() ? GossipOptions.Carry.WANTED : GossipOptions.Carry.ALL,
        GossipOptions.VALIDATION_RETRY,
        true,
        host.fallback != null);
    main.executeBlocking(() -> journal = openJournal(gossip), true)
        .onSuccess(opened -> scheduleWriter())
        .compose(done -> member == null
            ? Future.succeededFuture()
            : deploy("membership", actor -> new MembershipVerticle(node, openMembership(member))))
        .compose(done ->
            deploy("heartbeat", actor -> SimHeartbeat.of(node, DEFAULTS.heartbeat(), actor)))
        .compose(done -> deploy(
            "history",
            actor -> new HistoryVerticle(node, identity.peerId(), kind, true, host.journal, journal)
                .asGateway(host.isGateway)))
        .compose(done -> host.hasFiles
            ? deploy("files", actor -> fileService(kind, gossip))
            : Future.succeededFuture())
        .compose(done -> deploy(
            "gossip",
            actor -> SimGossip.of(node, gossip, identity, start, journal, jvm.environment())
                .withCopyDefaults(host.journal.copies())))
        .compose(done -> deployTables())
        .compose(done -> host.groups == null
            ? Future.succeededFuture()
            : deploy("groups", actor -> host.groups.get()))
        .compose(done -> servers.start(ServerOptions.Purpose.PEERS))
        .compose(done -> deploy("refresh", this::refresher))
        .compose(done -> deploy(
            "reach",
            actor -> new ReachVerticle(
                node,
                identity.peerId(),
                kind,
                host.lan == null ? reach : reach.withLan(),
                servers)))
        .compose(done -> deployBeacons(gossip))
        .compose(done -> deploy("work", actor -> new WorkVerticle(node, identity.peerId())))
        .compose(done -> host.groups == null
            ? Future.succeededFuture()
            : deploy("drain", actor -> DrainVerticle.ofNode(main.context(), node)))
        .compose(done -> this.<Deployable>deploy("app", actor -> context -> {
          application.accept(jvm.current());
          return Future.succeededFuture();
        }))
        .onFailure(this::failed);
  }

  private BlobVerticle fileService(NodeKind kind, GossipOptions gossip) {
    StorageDirectory temporary = new ForgetfulDisk();
    return new BlobVerticle(
        new BlobSettings(
            host.node.name(),
            host.node.identity().peerId(),
            kind,
            host.isGateway,
            gossip.network(),
            host.journal),
        journal,
        () -> new BlobVerticle.Scratch() {
          @Override
          public StorageDirectory disk() {
            return temporary;
          }

          @Override
          public void close() {}
        });
  }

  private MembershipStore openMembership(SimMembership member) {
    MembershipStore store = member.open();
    bootstrap = host.outbound > 0 ? store::bootstrap : bootstrap;
    return store;
  }

  private Future<?> deployTables() {
    Future<?> all = Future.succeededFuture();
    for (ConfiguredTableSpec rule : host.journal.rules().tables()) {
      all = all.compose(done -> deploy(
          "table " + rule.topic(),
          actor -> new ConfiguredTable(
              host.node.name(), rule.topic(), rule.name(), rule.key(), rule.removed())));
    }
    return all;
  }

  private RefreshVerticle refresher(Actor actor) {
    RefreshVerticle refresher =
        SimRefresh.of(host.node.name(), refreshOptions(), actor).withBootstrap(bootstrap);
    return host.lan == null
        ? refresher
        : refresher.withLan(host.node.identity().peerId(), lanKind(), true);
  }

  private LanPeer.Kind lanKind() {
    return LanPeer.Kind.of(host.node.isEdge(), host.isGateway);
  }

  private Future<?> deployBeacons(GossipOptions gossip) {
    SimLan lan = host.lan;
    return lan == null
        ? Future.succeededFuture()
        : deploy(
            "beacons",
            actor -> new BeaconVerticle(
                host.node.name(),
                gossip.network(),
                host.node.identity().peerId(),
                lanKind(),
                SimNet.address(host.address)::port,
                lan.transport(actor, host.address)));
  }

  /** It dials only the peers that the schedule has chosen. */
  private RefreshOptions refreshOptions() {
    List<TrustedPeer> trusted = host.dialled.stream()
        .map(peer -> TrustedPeer.parse(SimNet.address(peer.address).toString()))
        .toList();
    if (host.fallback != null) {
      List<DialTarget> hubs = host.fallback.stream()
          .<DialTarget>map(hub -> SimNet.address(hub.address))
          .toList();
      return new RefreshOptions(
          DEVICE.refresh().dialled(),
          DEVICE.refresh().interval(),
          hubs,
          trusted,
          null,
          false,
          true);
    }
    int outbound = host.lan == null ? host.outbound : 1; // for a hub that it discovers
    return new RefreshOptions(
        outbound, DEFAULTS.refresh().interval(), List.of(), trusted, null, false);
  }

  private @Nullable DiskJournal openJournal(GossipOptions gossip) throws IOException {
    if (host.journal.folder() == null) {
      return null;
    }
    RuntimeEnvironment environment = jvm.environment();
    JournalContext context = new JournalContext(
        new NetworkBatchFilter(gossip.network(), batch -> true),
        host.node.identity().peerId(),
        gossip.journalBytes(),
        environment.wallMillis(),
        environment.nanoTime(),
        environment.random(),
        environment.sleptNanos());
    return DiskJournal.openStepped(
        host.folder.mount(), host.journal, context, () -> main.post(this::scheduleWriter));
  }

  /** Stands in for the journal's thread. */
  private void scheduleWriter() {
    DiskJournal open = journal;
    main.actor().cancelTimer(writerTimer);
    if (open != null && open.millisUntilStep() != Long.MAX_VALUE) {
      writerTimer = main.actor()
          .setTimer(open.millisUntilStep() + world.choices().among(1, 1, 10), due -> {
            open.step();
            scheduleWriter();
          });
    }
  }

  @Override
  public <V extends Deployable> Future<V> deploy(String role, Function<Actor, V> factory) {
    SimContext context = jvm.newContext(role);
    V verticle = factory.apply(context.actor());
    return call(context, () -> verticle.deploy(context.context()))
        .onSuccess(done -> deployments.push(new Deployment(context, verticle)))
        .map(verticle);
  }

  /** Undeploys all, the newest first. */
  void stop(Runnable then) {
    main.post(() -> {
      Deployment next = deployments.poll();
      if (next == null) {
        then.run();
      } else {
        call(next.context, () -> next.verticle.undeploy(next.context.context()))
            .compose(done -> call(next.context, next.context::undeploy))
            .onSuccess(done -> stop(then))
            .onFailure(this::failed);
      }
    });
  }

  /** Runs a step on an event loop; the result comes on the caller's. */
  private Future<Object> call(SimContext context, Callable<Future<?>> step) {
    Promise<Object> result = jvm.current().promise();
    context.post(() -> {
      try {
        step.call().onComplete(result);
      } catch (Exception problem) {
        result.fail(problem);
      }
    });
    return result.future();
  }

  private void failed(Throwable problem) {
    world.fail("crash", jvm + " does not start or stop: " + Actor.describe(problem));
  }
}
