package io.fencewire.sim;

import io.fencewire.bus.DrainVerticle;
import io.fencewire.bus.JobRegistry;
import io.fencewire.gossip.GossipOptions;
import io.fencewire.gossip.SimGossip;
import io.fencewire.heartbeat.SimHeartbeat;
import io.fencewire.options.NodeOptions;
import io.fencewire.peer.PeerId;
import io.fencewire.peer.TrustedPeer;
import io.fencewire.protocol.identity.SigningIdentity;
import io.fencewire.protocol.wire.NodeKind;
import io.fencewire.refresh.RefreshOptions;
import io.fencewire.refresh.SimRefresh;
import io.fencewire.server.ServerOptions;
import io.fencewire.server.SimServers;
import io.fencewire.service.history.HistoryVerticle;
import io.fencewire.service.reach.ReachOptions;
import io.fencewire.service.reach.ReachVerticle;
import io.fencewire.service.work.WorkVerticle;
import io.fencewire.storage.journal.JournalOptions;
import io.vertx.core.Deployable;
import io.vertx.core.Future;
import io.vertx.core.Promise;
import io.vertx.core.json.JsonObject;
import java.util.ArrayDeque;
import java.util.List;
import java.util.concurrent.Callable;
import java.util.function.Function;
import java.util.stream.IntStream;

/** One run of a node without a folder: the real verticles. */
final class DrainHost implements SimServers.Deployer {
  private static final NodeOptions DEFAULTS = NodeOptions.fromJson(new JsonObject());

  final String node;
  final SimJvm jvm;
  final SimContext main;

  private final World world;
  private final SimNet net;
  private final int address;
  private final ArrayDeque<Deployment> deployments = new ArrayDeque<>();

  private record Deployment(SimContext context, Deployable verticle) {}

  DrainHost(World world, SimNet net, int address) {
    this.world = world;
    this.net = net;
    this.address = address;
    this.node = "n" + address;
    this.jvm = new SimJvm(
        world,
        new SimCluster(world, false),
        node,
        () -> 1_800_000_000_000L + world.now() / SimNet.MILLI);
    this.main = jvm.newContext("main");
  }

  /** Starts the node, which dials host 0 alone. Call it on {@link #main}. */
  Future<?> start(long startNumber, ReachOptions reach) {
    return start(startNumber, reach, Math.min(address, 1), false);
  }

  /** Starts the node, which dials the first hosts. Call it on {@link #main}. */
  Future<?> start(long startNumber, ReachOptions reach, int dialled, boolean isEdge) {
    List<TrustedPeer> hub = IntStream.range(0, dialled)
        .mapToObj(host -> TrustedPeer.parse(SimNet.address(host).toString()))
        .toList();
    RefreshOptions refresh =
        new RefreshOptions(0, DEFAULTS.refresh().interval(), List.of(), hub, null, false);
    return start(startNumber, reach, refresh, isEdge);
  }

  /** Starts the node, which chooses its own peers. Call it on {@link #main}. */
  Future<?> start(long startNumber, ReachOptions reach, RefreshOptions refresh, boolean isEdge) {
    SigningIdentity identity = new ToyIdentity(address);
    ServerOptions options = SimServers.options(SimNet.address(address), isEdge);
    GossipOptions gossip = isEdge ? DEFAULTS.gossip().asEdge() : DEFAULTS.gossip();
    SimServers servers = new SimServers(node, options, identity, net, address, this);
    net.reappear(address);
    JobRegistry.acquire(jvm.vertx(), node);
    return deploy("heartbeat", actor -> SimHeartbeat.of(node, DEFAULTS.heartbeat(), actor))
        .compose(done -> deploy(
            "gossip",
            actor -> SimGossip.of(node, gossip, identity, startNumber, null, jvm.environment())))
        .compose(done -> servers.start(ServerOptions.Purpose.PEERS))
        .compose(done -> deploy("refresh", actor -> SimRefresh.of(node, refresh, actor)))
        .compose(done -> deploy(
            "reach",
            actor -> new ReachVerticle(
                node, identity.peerId(), NodeKind.of(isEdge, false), reach, servers)))
        .compose(done -> deploy("work", actor -> new WorkVerticle(node, identity.peerId())));
  }

  /** Adds replication, which replays need. Call it on {@link #main}, before the start. */
  Future<?> startHistory() {
    PeerId self = new ToyIdentity(address).peerId();
    return deploy(
        "history",
        actor -> new HistoryVerticle(node, self, NodeKind.FULL, true, JournalOptions.NONE, null));
  }

  @Override
  public <V extends Deployable> Future<V> deploy(String role, Function<Actor, V> factory) {
    SimContext context = jvm.newContext(role);
    V verticle = factory.apply(context.actor());
    return call(context, () -> verticle.deploy(context.context()))
        .onSuccess(done -> deployments.push(new Deployment(context, verticle)))
        .map(verticle);
  }

  /** Drains, undeploys all, the newest first, and ends the process. Call it on {@link #main}. */
  Future<?> stop() {
    return DrainVerticle.ofNode(main.context(), node)
        .stop()
        .compose(drained -> undeployAll())
        .onSuccess(stopped -> world.after(0, () -> {
          jvm.kill();
          jvm.actors().forEach(actor -> net.crash(actor, address, false));
        }));
  }

  /** Undeploys all, the newest first. The process lives on. Call it on {@link #main}. */
  Future<Object> undeployAll() {
    Deployment next = deployments.poll();
    return next == null
        ? Future.succeededFuture()
        : call(next.context, () -> next.verticle.undeploy(next.context.context()))
            .compose(done -> call(next.context, next.context::undeploy))
            .compose(done -> undeployAll());
  }

  /** Runs a step on an event loop; the result comes on the caller's. */
  Future<Object> call(SimContext context, Callable<Future<?>> step) {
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
}
