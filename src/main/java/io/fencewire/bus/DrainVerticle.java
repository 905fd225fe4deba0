package io.fencewire.bus;

import io.vertx.core.Context;
import io.vertx.core.Future;
import io.vertx.core.VerticleBase;
import java.util.function.Supplier;

/**
 * Drains when it is undeployed. Vert.x undeploys children first, so its parent keeps its timers,
 * clients and consumers until the drain is over. A close hook would run too late for that.
 */
public final class DrainVerticle extends VerticleBase {
  private final Supplier<Future<?>> drain;

  /** Its undeployment waits for {@code drain}. */
  public DrainVerticle(Supplier<Future<?>> drain) {
    this.drain = drain;
  }

  /** A verticle that drains all jobs of a node in this JVM. */
  public static DrainVerticle ofNode(Context context, String node) {
    return new DrainVerticle(() -> {
      JobRegistry registry = JobRegistry.find(context.owner(), node);
      return registry == null ? Future.succeededFuture() : registry.drain();
    });
  }

  @Override
  public Future<?> stop() {
    return drain.get();
  }
}
