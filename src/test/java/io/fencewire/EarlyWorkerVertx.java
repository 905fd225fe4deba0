package io.fencewire;

import io.vertx.core.Completable;
import io.vertx.core.Future;
import io.vertx.core.Vertx;
import io.vertx.core.impl.future.FutureImpl;
import io.vertx.core.internal.VertxInternal;
import io.vertx.core.internal.VertxWrapper;
import java.util.concurrent.Callable;

/**
 * Makes the second listener of {@code executeBlocking(task)} run before the first, which a real worker
 * does rarely. The task ends right after the first listener is added, so that one is queued on the
 * event loop. The second finds a completed future, and runs at once.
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
          OwnThread.run(this::call).join();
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
