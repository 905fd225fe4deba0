package io.fencewire.bus;

import static org.assertj.core.api.Assertions.assertThat;

import io.vertx.core.Context;
import io.vertx.core.Future;
import io.vertx.core.Promise;
import io.vertx.core.Vertx;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.TimeoutException;
import java.util.stream.IntStream;
import org.junit.jupiter.api.Test;

/** Many tasks wait behind one that is slow. */
class FutureChainTest {
  private static final int TASKS = 50_000;

  private final Promise<Integer> slow = Promise.promise();

  @Test
  void resultsKeepTheirOrderAlsoAfterAFailure() {
    CompletionQueue queue = new CompletionQueue();
    List<Integer> results = new ArrayList<>();
    for (int i = 0; i < TASKS; i++) {
      queue.add(
          i == 0 ? slow.future() : Future.succeededFuture(i),
          end -> results.add(end.failed() ? 0 : end.result()));
    }
    assertThat(results).isEmpty();

    slow.fail("the first task has failed");

    assertThat(results).isEqualTo(IntStream.range(0, TASKS).boxed().toList());
  }

  @Test
  void stepsThatEndImmediatelyDoNotOverflowTheStack() throws TimeoutException {
    Vertx vertx = Vertx.vertx();
    try {
      Context context = vertx.getOrCreateContext();
      Future<Integer> last = slow.future();
      for (int i = 0; i < TASKS; i++) {
        last = FutureLoops.inNewTask(context, last).map(count -> count + 1);
      }

      slow.complete(0);

      assertThat(last.await(1, TimeUnit.MINUTES)).isEqualTo(TASKS);
    } finally {
      vertx.close().await();
    }
  }
}
