package io.fencewire.bus;

import io.vertx.core.Future;
import io.vertx.core.Vertx;
import io.vertx.core.shareddata.LocalMap;
import java.util.concurrent.atomic.AtomicLong;

/**
 * Tracks the bounded waits of a shutdown, such as a drain. The program does not treat a shutdown as
 * hung while one of them runs.
 */
public final class ShutdownWaitTracker {
  private static final AtomicLong IDS = new AtomicLong();

  private ShutdownWaitTracker() {}

  /** Records a wait until it ends or its limit has passed, and returns it. */
  public static <T> Future<T> record(Vertx vertx, long limitMillis, Future<T> wait) {
    LocalMap<Long, Long> deadlines = deadlines(vertx);
    long id = IDS.incrementAndGet();
    deadlines.put(id, now(vertx) + limitMillis * 1_000_000);
    return wait.andThen(ended -> deadlines.remove(id));
  }

  /** Whether a wait is running, and within its limit. May be called on any thread. */
  public static boolean isAnyRunning(Vertx vertx) {
    long now = now(vertx);
    return deadlines(vertx).values().stream().anyMatch(deadline -> deadline - now > 0);
  }

  private static LocalMap<Long, Long> deadlines(Vertx vertx) {
    return vertx.sharedData().getLocalMap("fencewire.stopWaits");
  }

  private static long now(Vertx vertx) {
    return RuntimeEnvironment.of(vertx).nanoTime().getAsLong();
  }
}
