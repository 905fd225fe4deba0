package io.fencewire;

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
final class NodeLayer implements Deployable {
  private final Deployable part;
  private final ArrayDeque<Deployable> above;
  private final BiFunction<Deployable, Context, Context> loops;
  private @Nullable Context context;

  /**
   * Takes the first of these parts.
   *
   * @param loops moves a part's context to its event loop
   */
  NodeLayer(ArrayDeque<Deployable> parts, BiFunction<Deployable, Context, Context> loops) {
    this.part = parts.remove();
    this.above = parts;
    this.loops = loops;
  }

  @Override
  public Future<?> deploy(Context given) {
    Context own = loops.apply(part, given);
    context = own;
    return run(
        own,
        () -> part.deploy(own)
            .compose(done -> above.isEmpty()
                ? Future.succeededFuture()
                : own.owner().deployVerticle(new NodeLayer(above, loops))));
  }

  @Override
  public Future<?> undeploy(Context given) {
    Context own = Objects.requireNonNull(context);
    return run(own, () -> part.undeploy(own));
  }

  /** Runs a step of a deployment on a context. */
  static Future<?> run(Context context, Callable<Future<?>> step) {
    return Future.future(ended -> context.runOnContext(turn -> {
      try {
        step.call().onComplete(result -> ended.succeed(), ended::fail);
      } catch (Throwable problem) {
        ended.fail(problem);
      }
    }));
  }
}
