package io.fencewire.sim;

import io.fencewire.bus.DrainVerticle;
import io.fencewire.bus.JobRegistry;
import io.fencewire.gossip.SimGossip;
import io.fencewire.heartbeat.SimHeartbeat;
import io.fencewire.options.NodeOptions;
import io.fencewire.peer.Transport;
import io.fencewire.peer.TrustedPeer;
import io.fencewire.protocol.identity.SigningIdentity;
import io.fencewire.refresh.RefreshOptions;
import io.fencewire.refresh.SimRefresh;
import io.fencewire.server.ServerOptions;
import io.fencewire.server.SimServers;
import io.fencewire.service.reach.ReachOptions;
import io.fencewire.service.reach.ReachVerticle;
import io.fencewire.service.work.WorkVerticle;
import io.vertx.core.Deployable;
import io.vertx.core.Future;
import io.vertx.core.Promise;
import io.vertx.core.json.JsonObject;
import java.util.ArrayDeque;
import java.util.List;
import java.util.concurrent.Callable;
import java.util.function.Function;

/** One run of a node in a {@link DrainSchedule}: the real verticles, without a folder. */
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
    SigningIdentity identity = new ToyIdentity(address);
    ServerOptions options =
        ServerOptions.at(SimNet.address(address)).withTransport(Transport.PLAIN);
    SimServers servers = new SimServers(node, options, identity, net, address, this);
    List<TrustedPeer> hub =
        address == 0 ? List.of() : List.of(TrustedPeer.parse(SimNet.address(0).toString()));
    RefreshOptions refresh =
        new RefreshOptions(0, DEFAULTS.refresh().interval(), List.of(), hub, null, false);
    net.reappear(address);
    JobRegistry.acquire(jvm.vertx(), node);
    return deploy("heartbeat", actor -> SimHeartbeat.of(node, DEFAULTS.heartbeat(), actor))
        .compose(done -> deploy(
            "gossip",
            actor -> SimGossip.of(
                node, DEFAULTS.gossip(), identity, startNumber, null, jvm.environment())))
        .compose(done -> servers.start(ServerOptions.Purpose.PEERS))
        .compose(done -> deploy("refresh", actor -> SimRefresh.of(node, refresh, actor)))
        .compose(done ->
            deploy("reach", actor -> new ReachVerticle(node, identity.peerId(), reach, servers)))
        .compose(done -> deploy("work", actor -> new WorkVerticle(node, identity.peerId())));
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

  private Future<Object> undeployAll() {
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
