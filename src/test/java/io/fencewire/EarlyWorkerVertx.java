package io.fencewire;

import io.vertx.core.Completable;
import io.vertx.core.Future;
import io.vertx.core.Vertx;
import io.vertx.core.impl.future.FutureImpl;
import io.vertx.core.internal.VertxInternal;
import io.vertx.core.internal.VertxWrapper;
import java.util.concurrent.Callable;
import java.util.concurrent.CompletableFuture;

/**
 * Ends each ordered blocking task just after its future gets the first listener. That listener is
 * queued on the event loop, so a second one runs before it. A real worker does this rarely.
 */
@SuppressWarnings("deprecation") // the wrapper inherits deprecated methods
final class EarlyWorkerVertx extends VertxWrapper {
  EarlyWorkerVertx(Vertx vertx) {
    super((VertxInternal) vertx);
  }

  @Override
  public <T> Future<T> executeBlocking(Callable<T> task) {
    return new FutureImpl<T>(getOrCreateContext()) {
      @Override
      public void addListener(Completable<? super T> listener) {
        super.addListener(listener);
        if (!isComplete()) {
          CompletableFuture.runAsync(this::call).join();
        }
      }

      private void call() {
        try {
          tryComplete(task.call());
        } catch (Exception problem) {
          tryFail(problem);
        }
      }
    };
  }
}
