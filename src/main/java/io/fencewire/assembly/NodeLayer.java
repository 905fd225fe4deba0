package io.fencewire.assembly;

import io.fencewire.bus.VertxInternals;
import io.vertx.core.Context;
import io.vertx.core.Deployable;
import io.vertx.core.Future;
import java.util.ArrayDeque;
import java.util.Objects;
import java.util.concurrent.Callable;
import java.util.function.BiFunction;
import org.jspecify.annotations.Nullable;

/**
 * A part of the node, with its dependants deployed as children. Vert.x undeploys children first. So
 * the servers shut down while gossip can still send, and no part calls one that has stopped.
 *
 * <p>The parts share an event loop, because waking another thread costs more than most of their tasks.
 */
public final class NodeLayer implements Deployable {
  private final Deployable part;
  private final ArrayDeque<Deployable> above;
  private final BiFunction<Deployable, Context, Context> loops;
  private @Nullable Context context;
  private @Nullable NodeLayer next;
  private @Nullable Future<?> stopped;
  private volatile boolean isUndeploying;

  /**
   * Takes the first of these parts.
   *
   * @param loops moves a part's context to its event loop
   */
  public NodeLayer(ArrayDeque<Deployable> parts, BiFunction<Deployable, Context, Context> loops) {
    this.part = parts.remove();
    this.above = parts;
    this.loops = loops;
  }

  @Override
  public Future<?> deploy(Context given) {
    Context own = loops.apply(part, given);
    context = own;
    next = above.isEmpty() ? null : new NodeLayer(above, loops);
    return run(
        own,
        () -> part.deploy(own)
            .compose(done ->
                next == null ? Future.succeededFuture() : own.owner().deployVerticle(next)));
  }

  @Override
  public Future<?> undeploy(Context given) {
    isUndeploying = true;
    return stop();
  }

  /** Whether Vert.x has begun to undeploy this layer or one above. */
  public boolean isUndeploying() {
    return isUndeploying || (next != null && next.isUndeploying());
  }

  /** The part's context, once it is deployed. */
  public Context context() {
    return Objects.requireNonNull(context);
  }

  /** Stops the layers above and then this one, once. It needs only the node's own event loops. */
  public synchronized Future<?> stop() {
    if (stopped == null) {
      Context own = context();
      Future<?> dependants = next == null ? Future.succeededFuture() : next.stop();
      stopped = dependants.transform(ended -> Future.join(
          dependants,
          run(own, () -> part.undeploy(own))
              .eventually(() -> run(own, () -> VertxInternals.runCloseHooks(own)))));
    }
    return stopped;
  }

  /** Runs a step of a deployment on a context. */
  public static Future<?> run(Context context, Callable<Future<?>> step) {
    return Future.future(ended -> context.runOnContext(turn -> {
      try {
        step.call().onComplete(result -> ended.succeed(), ended::fail);
      } catch (Throwable problem) {
        ended.fail(problem);
      }
    }));
  }
}
