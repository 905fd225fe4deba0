package io.fencewire.bus;

import io.fencewire.protocol.wire.WireException;
import io.vertx.core.Context;
import io.vertx.core.Future;
import io.vertx.core.Promise;
import io.vertx.core.Vertx;
import java.util.ArrayDeque;
import java.util.ArrayList;
import java.util.List;
import java.util.Queue;
import java.util.concurrent.TimeUnit;
import java.util.function.Function;
import java.util.function.Supplier;

/** Loops over futures of one context. Neither the stack nor a chain of futures grows. */
public final class FutureLoops {
  private FutureLoops() {}

  /** Decodes a peer's bytes. */
  public interface Decoding<T> {
    T run() throws WireException;
  }

  /** Turns malformed bytes into a failed future. */
  public static <T> Future<T> decode(Decoding<T> decoding) {
    try {
      return Future.succeededFuture(decoding.run());
    } catch (WireException malformed) {
      return Future.failedFuture(malformed);
    }
  }

  public static Future<Void> delay(Vertx vertx, long millis) {
    Promise<Void> due = Promise.promise();
    vertx.setTimer(millis, fired -> due.complete());
    return due.future();
  }

  /**
   * The same result, or a {@link java.util.concurrent.TimeoutException}, on this context. {@link Future#timeout} alone would set
   * the timer of a future without a context on Netty's global thread, and call the listeners there.
   */
  public static <T> Future<T> withTimeout(Context context, Future<T> step, long millis) {
    Promise<T> onContext = VertxInternals.promise(context);
    step.onComplete(onContext);
    return onContext.future().timeout(millis, TimeUnit.MILLISECONDS);
  }

  /**
   * The same result. If it comes later, it comes in a task of its own. Use it between the steps of a chain that can grow, because
   * steps that end immediately would otherwise overflow the stack.
   */
  public static <T> Future<T> inNewTask(Context context, Future<T> step) {
    return step.isComplete()
        ? step
        : Future.future(
            next -> step.onComplete(end -> context.runOnContext(turn -> next.handle(end))));
  }

  /** Repeats a step while it returns true. */
  public static Future<Void> repeat(Supplier<Future<Boolean>> step) {
    Promise<Void> end = Promise.promise();
    resume(Future.succeededFuture(true), step, end);
    return end.future();
  }

  private static void resume(
      Future<Boolean> last, Supplier<Future<Boolean>> step, Promise<Void> end) {
    Future<Boolean> next = last;
    try {
      while (next.succeeded() && next.result()) {
        next = step.get();
      }
    } catch (RuntimeException problem) {
      next = Future.failedFuture(problem);
    }
    next.onFailure(end::fail).onSuccess(hasMore -> {
      if (hasMore) {
        resume(Future.succeededFuture(true), step, end);
      } else {
        end.complete();
      }
    });
  }

  /** Runs a task for each item, this many at a time. After a failure it starts no more. */
  public static <T> Future<Void> forEach(List<T> items, int parallel, Function<T, Future<?>> task) {
    Queue<T> left = new ArrayDeque<>(items);
    List<Future<Void>> lanes = new ArrayList<>();
    for (int i = 0; i < parallel; i++) {
      lanes.add(repeat(() -> left.isEmpty()
              ? Future.succeededFuture(false)
              : task.apply(left.remove()).map(true))
          .onFailure(problem -> left.clear()));
    }
    return Future.all(lanes).mapEmpty();
  }

  /**
   * Succeeds when a step has ended, or after this time. {@link Future#timeout} would continue on a
   * thread of Netty, because a composite future has no context.
   */
  public static Future<Void> awaitAtMost(Vertx vertx, Future<?> step, long millis) {
    Promise<Void> ended = Promise.promise();
    long timer = vertx.setTimer(millis, due -> ended.tryComplete());
    step.onComplete(end -> {
      vertx.cancelTimer(timer);
      ended.tryComplete();
    });
    return ended.future();
  }
}
