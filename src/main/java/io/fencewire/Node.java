package io.fencewire;

import io.fencewire.api.PeerNetwork;
import io.fencewire.assembly.NodeAccess;
import io.fencewire.assembly.NodeLayer;
import io.fencewire.bus.JobRegistry;
import io.fencewire.bus.NodeBus;
import io.fencewire.bus.VertxInternals;
import io.fencewire.monitor.DegradationProbe;
import io.fencewire.monitor.HealthProbe;
import io.fencewire.monitor.PartHealth;
import io.fencewire.peer.PeerId;
import io.vertx.core.Context;
import io.vertx.core.Future;
import io.vertx.core.Promise;
import io.vertx.core.Vertx;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.concurrent.ExecutionException;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.TimeoutException;
import org.jspecify.annotations.Nullable;

/**
 * A node that is embedded in an application. {@link Fencewire#start} creates one, and {@link
 * NodeMeterBinder} exports its metrics.
 *
 * <p>A program with its own {@code main} closes the node at its end, so that its last messages reach a peer:
 *
 * <pre>{@code
 * Node node = Fencewire.start(vertx, options).await();
 * Runtime.getRuntime().addShutdownHook(new Thread(node::closeAndWait));
 * log(node.identity() + " listens at " + node.address());
 * }</pre>
 */
public final class Node {
  /** How long a closing node waits for an event loop that a handler may block. */
  private static final long BLOCKED_SECONDS = 2;

  /** A publish just before the close leaves the caller's context within so many tasks. */
  private static final int PUBLISH_TURNS = 8;

  /** The time for a close besides its drain and linger. */
  private static final long CLOSE_SECONDS = 30;

  private static final String SPRING_DESTROYER =
      "org.springframework.beans.factory.support.DisposableBeanAdapter";

  static {
    NodeAccess.install(node -> ((Node) node).drain());
  }

  private final Vertx vertx;
  private final String name;
  private final NodeVerticle verticle;
  private final String deployment;
  private final PeerNetwork network;
  private final NodeBus bus;
  private @Nullable Future<Void> closed;

  Node(Vertx vertx, String name, NodeVerticle verticle, String deployment) {
    this.vertx = vertx;
    this.name = name;
    this.verticle = verticle;
    this.deployment = deployment;
    this.network = PeerNetwork.of(vertx, name);
    this.bus = new NodeBus(vertx, name);
  }

  /** The node's name. Other verticles reach the node with {@code PeerNetwork.of(vertx, name)}. */
  public String name() {
    return name;
  }

  /** The identity by which peers know the node. */
  public PeerId identity() {
    return verticle.identity();
  }

  /**
   * The listen address, as {@code ip:port}. Other nodes dial it. If it is {@code 0.0.0.0}, they
   * need an address of this machine instead.
   */
  public String address() {
    return verticle.listening().toString();
  }

  /** The URL of the WebSocket port, as {@code ws://ip:port}; empty unless {@code webSocket.enabled}. */
  public Optional<String> webSocketUrl() {
    return Optional.ofNullable(verticle.webSocketAddress()).map(address -> "ws://" + address);
  }

  /** The messaging API of this node. */
  public PeerNetwork network() {
    return network;
  }

  /**
   * Checks that a server and the heartbeat, gossip and refresh components reply, as {@code
   * /health/ready} does for the standalone node. It also finds whether the node is
   * {@linkplain NodeHealth#isDegraded degraded}. It takes at most 4 seconds, and never fails: a node that is closed or hangs is down.
   */
  public Future<NodeHealth> health() {
    return bus.call(() -> isClosed()
            ? Future.succeededFuture(down("node '" + name + "' is closed"))
            : checkParts())
        .otherwise(problem -> down(String.valueOf(problem.getMessage())));
  }

  private Future<NodeHealth> checkParts() {
    Map<String, Future<PartHealth>> checks = new LinkedHashMap<>();
    HealthProbe.checks(vertx, name).forEach((part, check) -> checks.put(part, check.get()));
    if (vertx.isClustered()) {
      checks.put("cluster", Future.succeededFuture(HealthProbe.membership(vertx)));
    }
    Future<Map<String, String>> causes = DegradationProbe.causes(bus);
    return Future.all(List.copyOf(checks.values())).compose(all -> causes).map(found -> {
      Map<String, PartHealth> parts = new LinkedHashMap<>();
      checks.forEach((part, check) -> parts.put(part, check.result()));
      return new NodeHealth(parts, found);
    });
  }

  private static NodeHealth down(String reason) {
    return new NodeHealth(Map.of("node", PartHealth.down(reason)), Map.of());
  }

  /** A later node with the same name would reply in place of this one. */
  private synchronized boolean isClosed() {
    return closed != null || verticle.isStopped();
  }

  Vertx vertx() {
    return vertx;
  }

  NodeVerticle verticle() {
    return verticle;
  }

  /**
   * Drains, disconnects from the peers gracefully, and releases the port, name and key. Idempotent.
   *
   * <p>Spring can't wait for a Vert.x future. So while it destroys a bean, and at no other time,
   * this blocks like {@link #closeAndWait}.
   */
  public Future<Void> close() {
    boolean isSpring = StackWalker.getInstance()
        .walk(frames -> frames.anyMatch(caller -> caller.getClassName().equals(SPRING_DESTROYER)));

    Future<Void> result = beginClose();
    if (isSpring && !Context.isOnVertxThread()) {
      awaitClose(result);
    }
    return result;
  }

  /**
   * Closes the node, and blocks until that is done: for a shutdown hook, or a container's destroy method. It
   * waits for at most {@code work.drain}, {@code gossip.linger} and 30 s more.
   *
   * @throws IllegalStateException on a Vert.x thread, or if the close fails or times out
   */
  public void closeAndWait() {
    if (Context.isOnVertxThread()) {
      throw new IllegalStateException("closeAndWait would block a Vert.x thread; use close");
    }
    awaitClose(beginClose());
  }

  /** Takes no more jobs, and waits for the running ones. It ends in time even if a handler blocks an event loop. */
  private Future<Void> drain() {
    JobRegistry jobs =
        isClosed() || VertxInternals.isClosed(vertx) ? null : JobRegistry.find(vertx, name);
    return jobs == null
        ? Future.succeededFuture()
        : Future.fromCompletionStage(jobs.drain()
            .toCompletionStage()
            .toCompletableFuture()
            .orTimeout(verticle.closeWait().toSeconds() + BLOCKED_SECONDS, TimeUnit.SECONDS));
  }

  private void awaitClose(Future<Void> result) {
    try {
      result
          .toCompletionStage()
          .toCompletableFuture()
          .get(verticle.closeWait().toSeconds() + CLOSE_SECONDS, TimeUnit.SECONDS);
    } catch (InterruptedException problem) {
      Thread.currentThread().interrupt();
      throw new IllegalStateException("interrupted while closing node '" + name + "'", problem);
    } catch (ExecutionException | TimeoutException problem) {
      throw new IllegalStateException("failed to close node '" + name + "'", problem);
    }
  }

  private synchronized Future<Void> beginClose() {
    if (VertxInternals.isClosed(vertx)) {
      return Future.succeededFuture();
    }
    Context caller = Vertx.currentContext();
    Future<Void> result = closed != null
        ? closed
        : afterTurns(caller, PUBLISH_TURNS)
            .timeout(BLOCKED_SECONDS, TimeUnit.SECONDS)
            .transform(sent -> verticle.close())
            .eventually(this::undeploy);
    closed = result;
    if (caller != null && caller.deploymentID() != null) {
      return bus.call(() -> result);
    }
    // A plain thread has the loop of its handlers. If one blocks it, another thread completes this.
    Promise<Void> told = Promise.promise();
    bus.toCaller(result).onComplete(end -> told.tryComplete());
    result.onComplete(end -> told.future()
        .timeout(BLOCKED_SECONDS, TimeUnit.SECONDS)
        .onFailure(blocked -> told.tryComplete()));
    return told.future().compose(end -> result);
  }

  private static Future<?> afterTurns(@Nullable Context context, int turns) {
    return context == null || turns == 0
        ? Future.succeededFuture()
        : NodeLayer.run(context, () -> afterTurns(context, turns - 1));
  }

  /** Removes the stopped verticles. Vert.x does that on its pool, and fails if it does so twice. */
  private Future<Void> undeploy() {
    return verticle.isUndeploying()
        ? Future.succeededFuture()
        : Future.<Void>future(removed -> vertx.undeploy(deployment).onComplete(removed))
            .timeout(BLOCKED_SECONDS, TimeUnit.SECONDS);
  }
}
