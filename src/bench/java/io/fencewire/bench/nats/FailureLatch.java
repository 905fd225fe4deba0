package io.fencewire.bench.nats;

import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CountDownLatch;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.TimeoutException;
import java.util.concurrent.atomic.AtomicReference;
import java.util.function.Consumer;
import org.jspecify.annotations.Nullable;

/** The first failure in an agent's JVM, from any thread. It fails every later command. */
final class FailureLatch {
  private static final int TIMEOUT_SECONDS = 90;
  private static final AtomicReference<@Nullable String> FIRST = new AtomicReference<>();

  private FailureLatch() {}

  static void fail(Object why) {
    FIRST.compareAndSet(null, why.toString().replace('\n', ' '));
  }

  static @Nullable String failure() {
    return FIRST.get();
  }

  /** Waits for the end of a load, and gives up after a failure. */
  static void await(CountDownLatch done) throws InterruptedException, TimeoutException {
    for (int seconds = 0; !done.await(1, TimeUnit.SECONDS); seconds++) {
      if (failure() != null || seconds > TIMEOUT_SECONDS) {
        throw new TimeoutException("not everything arrived");
      }
    }
  }

  /** Passes a result on, or records the failure. */
  @SuppressWarnings("FutureReturnValueIgnored") // Both outcomes are recorded here.
  static <T> void then(CompletableFuture<T> future, Consumer<T> next) {
    future.whenComplete((result, problem) -> {
      if (problem != null) {
        fail(problem);
        return;
      }
      try {
        next.accept(result);
      } catch (RuntimeException thrown) {
        fail(thrown);
      }
    });
  }
}
