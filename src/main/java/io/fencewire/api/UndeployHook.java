package io.fencewire.api;

import io.vertx.core.Closeable;
import io.vertx.core.Completable;
import io.vertx.core.Future;
import io.vertx.core.internal.ContextInternal;
import java.util.function.Supplier;

/**
 * Ends a registration when the verticle that made it is undeployed. Vert.x holds its hooks weakly,
 * so the registration must keep this in a field.
 */
final class UndeployHook implements Closeable {
  private final ContextInternal context;
  private final Supplier<Future<Void>> end;

  /** The undeployment waits for {@code end}, which may be called on any thread. */
  UndeployHook(ContextInternal context, Supplier<Future<Void>> end) {
    this.context = context;
    this.end = end;
  }

  /** Does nothing outside a verticle. */
  @SuppressWarnings("deprecation") // its replacement is missing in Vert.x 5.0, which we support
  void add() {
    if (context.isDeployment()) {
      context.addCloseHook(this);
    }
  }

  void remove() {
    if (context.isDeployment()) {
      context.removeCloseHook(this);
    }
  }

  @Override
  public void close(Completable<Void> completion) {
    Future.succeededFuture()
        .compose(now -> end.get())
        .onFailure(context::reportException)
        .onComplete(ended -> completion.succeed());
  }
}
