package io.fencewire.bus;

import io.netty.channel.EventLoop;
import io.vertx.core.Context;
import io.vertx.core.Future;
import io.vertx.core.Promise;
import io.vertx.core.Vertx;
import io.vertx.core.shareddata.Shareable;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Set;
import java.util.concurrent.ConcurrentHashMap;
import java.util.function.Supplier;
import org.jspecify.annotations.Nullable;

/**
 * Keeps the nodes of one Vert.x and handlers outside verticles on different event loops. Vert.x gives
 * any loop of its pool to a plain thread, so nodes get private loops. A node may share its verticle's
 * loop instead. Then a spare loop stands in for that one outside verticles. Thread-safe.
 */
public final class EventLoopRegistry implements Shareable {
  private static final int SPARE = -1;

  /** Who has used a loop of the pool first. It never changes, so a thread's handlers stay together. */
  private enum User {
    /** A node that a verticle has started. */
    NODE,
    /** Code outside a verticle. */
    APPLICATION
  }

  /**
   * Where a node runs.
   *
   * @param index its private loop, or the one before those of its further servers
   * @param verticle the context whose loop it shares
   */
  private record Placement(
      EventLoop loop, int index, @Nullable Context verticle) {}

  private final Vertx vertx;
  private final List<EventLoop> pool; // empty in the simulator
  private final Map<EventLoop, User> users = new ConcurrentHashMap<>();
  private final Map<Integer, EventLoop> privateLoops = new ConcurrentHashMap<>();
  // The loops that have had a handler of requests or streams, a validator, or an API's state.
  private final Set<EventLoop> responsive = ConcurrentHashMap.newKeySet();
  private volatile boolean isAllResponsive;
  // The id of each node's own verticle.
  private final Map<String, String> deployments = new ConcurrentHashMap<>();
  private final Map<String, Placement> nodes = new HashMap<>();

  private EventLoopRegistry(Vertx vertx) {
    this.vertx = vertx;
    this.pool = VertxInternals.loopList(vertx);
  }

  /** That of this Vert.x. */
  public static EventLoopRegistry of(Vertx vertx) {
    return vertx
        .sharedData()
        .<String, EventLoopRegistry>getLocalMap("fencewire.loops")
        .computeIfAbsent("", none -> new EventLoopRegistry(vertx));
  }

  /**
   * Chooses a node's loop. An event-loop verticle shares its own with one node. Other nodes take the
   * private loop with the fewest nodes. Call it from the node's own verticle.
   */
  public synchronized void add(String node, Context caller, boolean mayShare) {
    deployments.put(
        node, Objects.requireNonNullElse(vertx.getOrCreateContext().deploymentID(), ""));
    int[] counts = new int[pool.size()];
    nodes.values().forEach(other -> counts[other.index] += other.verticle == null ? 1 : 0);
    int index = 0;
    for (int i = 1; i < counts.length; i++) {
      index = counts[i] < counts[index] ? i : index;
    }
    Context verticle = VertxInternals.unwrap(caller);
    EventLoop loop = VertxInternals.eventLoop(caller);
    boolean shares = mayShare
        && caller.isEventLoopContext()
        && caller.deploymentID() != null
        && nodes.values().stream().noneMatch(other -> verticle.equals(other.verticle))
        && claim(loop, User.NODE);
    nodes.put(
        node,
        shares
            ? new Placement(loop, index, verticle)
            : new Placement(privateLoop(index), index, null));
  }

  /** A node has stopped. */
  public synchronized void remove(String node) {
    nodes.remove(node);
    deployments.remove(node);
  }

  /**
   * A context of the same verticle, on a loop of a node.
   *
   * @param server 0 for the node's main loop, or the number of a further server
   */
  public synchronized Context onLoop(Context context, String node, int server) {
    Placement place = nodes.get(node);
    if (place == null) {
      throw new IllegalStateException("node '" + node + "' has stopped");
    }
    return VertxInternals.onLoop(
        context, server == 0 ? place.loop : privateLoop((place.index + server) % pool.size()));
  }

  /** A context for the node's own work. It belongs to no verticle, and no handler blocks it. */
  public Context newInternalContext() {
    return pool.isEmpty()
        ? VertxInternals.createEventLoopContext(vertx)
        : VertxInternals.detached(vertx, privateLoop(0));
  }

  /**
   * The context for the state of a node's API. Outside a verticle it is on the node's loop, so that
   * one thread's handler does not hold up the calls of other threads.
   */
  public synchronized Context clientContext(String node) {
    Context caller = vertx.getOrCreateContext();
    Placement place = nodes.get(node);
    if (place != null && caller.deploymentID() == null) {
      return VertxInternals.detached(vertx, place.loop);
    }
    keepResponsive(caller);
    return caller;
  }

  /** From now on, no reader waits for the disk on this context's loop. */
  public void keepResponsive(Context context) {
    if (!pool.isEmpty()) {
      responsive.add(VertxInternals.eventLoop(context));
    }
  }

  /** The same for every loop. */
  void keepAllResponsive() {
    isAllResponsive = true;
  }

  /**
   * Whether a handler on this context may wait for the disk, because that would stop neither a node nor its request handlers. Nodes
   * need the worker threads. A cluster, the bridge and the application's verticles may be on any loop of the pool.
   */
  public boolean mayBlock(Context context) {
    if (pool.isEmpty()
        || isAllResponsive
        || vertx.isClustered()
        || !context.isEventLoopContext()
        || context.deploymentID() != null) {
      return false;
    }
    EventLoop loop = VertxInternals.eventLoop(context);
    return !responsive.contains(loop)
        && (loop.equals(privateLoops.get(SPARE))
            || (users.get(loop) == User.APPLICATION
                && pool.contains(loop)
                && deployments.values().containsAll(VertxInternals.rootDeployments(vertx))));
  }

  /** The context for the calling code's handlers. */
  public Context callerContext() {
    Context caller = vertx.getOrCreateContext();
    return pool.isEmpty()
            || !caller.isEventLoopContext()
            || caller.deploymentID() != null
            || VertxInternals.isDetached(caller)
        ? caller
        : avoidNodes(caller);
  }

  /** This context, or one on the spare loop if a node shares its loop. */
  public Context avoidNodes(Context context) {
    return pool.isEmpty()
            || !context.isEventLoopContext()
            || claim(VertxInternals.eventLoop(context), User.APPLICATION)
        ? context
        : VertxInternals.detached(vertx, privateLoop(SPARE));
  }

  /** Runs a call now, with {@link #callerContext} as the current context. */
  public <T> T asCaller(Supplier<T> call) {
    return pool.isEmpty() ? call.get() : VertxInternals.callAs(callerContext(), call);
  }

  /**
   * Makes a bus request outside the calling verticle, on the same loop. Within it, Vert.x adds two
   * costly close hooks for each. So only its reply or its timeout ends it, not an undeployment.
   */
  <T> Future<T> withoutCloseHooks(Supplier<Future<T>> request) {
    Context caller = vertx.getOrCreateContext();
    if (pool.isEmpty() || !caller.isEventLoopContext() || caller.deploymentID() == null) {
      return request.get();
    }
    Promise<T> reply = VertxInternals.promise(caller);
    VertxInternals.callAs(VertxInternals.detached(caller), request).onComplete(reply);
    return reply.future();
  }

  /** The loops of the pool, and the private ones that were started. */
  List<EventLoop> all() {
    List<EventLoop> all = new ArrayList<>(pool);
    all.addAll(privateLoops.values());
    return all;
  }

  private boolean claim(EventLoop loop, User user) {
    return users.computeIfAbsent(loop, none -> user) == user;
  }

  private EventLoop privateLoop(int index) {
    return privateLoops.computeIfAbsent(
        index,
        none -> VertxInternals.newEventLoop(
            vertx, "vert.x-eventloop-thread-fencewire-" + (index == SPARE ? "spare" : index)));
  }
}
