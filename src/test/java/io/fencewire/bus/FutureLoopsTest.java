package io.fencewire.bus;

import static org.assertj.core.api.Assertions.assertThat;

import io.vertx.core.Context;
import io.vertx.core.Future;
import io.vertx.core.Promise;
import io.vertx.core.Vertx;
import io.vertx.junit5.VertxExtension;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.TimeoutException;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.extension.ExtendWith;

@ExtendWith(VertxExtension.class)
class FutureLoopsTest {
  private final Promise<String> withoutContext = Promise.promise();

  @Test
  void aFutureWithoutAContextTimesOutOnTheGivenOne(Vertx vertx) throws Exception {
    Context context = vertx.getOrCreateContext();
    Future<String> limited = FutureLoops.withTimeout(context, withoutContext.future(), 100);
    assertThat(endOn(context, limited).get(30, TimeUnit.SECONDS))
        .isInstanceOf(TimeoutException.class);
  }

  @Test
  void aResultFromAnotherThreadArrivesOnTheGivenContext(Vertx vertx) throws Exception {
    Context context = vertx.getOrCreateContext();
    CompletableFuture<Object> end =
        endOn(context, FutureLoops.withTimeout(context, withoutContext.future(), 60_000));
    withoutContext.complete("done");
    assertThat(end.get(30, TimeUnit.SECONDS)).isEqualTo("done");
  }

  /** The result or the failure, if the listener gets it on the context's thread. */
  private static CompletableFuture<Object> endOn(Context context, Future<String> future) {
    CompletableFuture<Object> end = new CompletableFuture<>();
    future.onComplete(result -> {
      if (VertxInternals.inThread(context)) {
        end.complete(result.succeeded() ? result.result() : result.cause());
      } else {
        end.complete("it ended on " + Thread.currentThread().getName());
      }
    });
    return end;
  }
}
