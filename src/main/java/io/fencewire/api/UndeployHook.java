package io.fencewire.api;

import io.fencewire.bus.VertxInternals;
import io.vertx.core.Closeable;
import io.vertx.core.Completable;
import io.vertx.core.Context;
import io.vertx.core.Future;
import java.util.function.Supplier;

/**
 * Ends a registration when the verticle that made it is undeployed. Vert.x holds its hooks weakly,
 * so the registration must keep this in a field.
 */
final class UndeployHook implements Closeable {
  private final Context context;
  private final Supplier<Future<Void>> end;

  /** The undeployment waits for {@code end}, which may be called on any thread. */
  UndeployHook(Context context, Supplier<Future<Void>> end) {
    this.context = context;
    this.end = end;
  }

  /** Does nothing outside a verticle, or after its undeploy. */
  void add() {
    if (context.deploymentID() != null && !VertxInternals.isUndeployed(context)) {
      VertxInternals.addCloseHook(context, this);
    }
  }

  void remove() {
    if (context.deploymentID() != null) {
      VertxInternals.removeCloseHook(context, this);
    }
  }

  @Override
  public void close(Completable<Void> completion) {
    Future.succeededFuture()
        .compose(now -> end.get())
        .onFailure(VertxInternals.exceptionReporter(context))
        .onComplete(ended -> completion.succeed());
  }
}
