package io.fencewire.app.devnet;

import io.vertx.core.Future;
import io.vertx.core.Promise;
import io.vertx.core.Vertx;
import java.util.function.BooleanSupplier;

/** Polls a condition for which there is no event. */
final class ConditionPoller {
  private static final long POLL_MILLIS = 20;

  private ConditionPoller() {}

  /** True as soon as the condition holds; false if it never did within this time. */
  static Future<Boolean> isTrue(Vertx vertx, long withinMillis, BooleanSupplier condition) {
    Promise<Boolean> promise = Promise.promise();
    poll(vertx, System.nanoTime() + withinMillis * 1_000_000, condition, promise);
    return promise.future();
  }

  private static void poll(
      Vertx vertx, long deadline, BooleanSupplier condition, Promise<Boolean> promise) {
    if (condition.getAsBoolean()) {
      promise.complete(true);
    } else if (System.nanoTime() - deadline >= 0) {
      promise.complete(false);
    } else {
      vertx.setTimer(POLL_MILLIS, fired -> poll(vertx, deadline, condition, promise));
    }
  }
}
