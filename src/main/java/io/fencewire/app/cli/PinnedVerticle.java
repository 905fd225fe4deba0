package io.fencewire.app.cli;

import io.fencewire.bus.VertxInternals;
import io.vertx.core.Context;
import io.vertx.core.Deployable;
import io.vertx.core.Future;
import java.util.Objects;
import java.util.concurrent.Callable;
import org.jspecify.annotations.Nullable;

/** Runs a verticle on a chosen event loop. Vert.x alone assigns loops round-robin. */
final class PinnedVerticle implements Deployable {
  private final Deployable verticle;
  private final int loop;
  private @Nullable Context context;

  /** The index of the loop wraps around. */
  PinnedVerticle(Deployable verticle, int loop) {
    this.verticle = verticle;
    this.loop = loop;
  }

  @Override
  public Future<?> deploy(Context given) {
    Context own = VertxInternals.onLoop(given, loop);
    context = own;
    return run(own, () -> verticle.deploy(own));
  }

  @Override
  public Future<?> undeploy(Context given) {
    Context own = Objects.requireNonNull(context);
    return run(own, () -> verticle.undeploy(own));
  }

  private static Future<?> run(Context context, Callable<Future<?>> step) {
    return Future.future(ended -> context.runOnContext(turn -> {
      try {
        step.call().onComplete(result -> ended.succeed(), ended::fail);
      } catch (Throwable problem) {
        ended.fail(problem);
      }
    }));
  }
}
