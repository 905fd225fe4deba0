package io.fencewire.bus;

import io.vertx.core.Vertx;

/**
 * One timer that can be re-armed: the single-key form of {@link TimerSet}. Arming or disarming it
 * cancels the previous handler, even if that is overdue. Thread-safe.
 */
public final class SingleTimer {
  private static final long DISARMED = -1;

  private final Vertx vertx;
  private long id = DISARMED;

  /** Creates a disarmed timer. */
  public SingleTimer(Vertx vertx) {
    this.vertx = vertx;
  }

  /** Runs the handler on the current context after a delay of at least 1 ms. */
  public synchronized void arm(long delayMillis, Runnable handler) {
    disarm();
    id = vertx.setTimer(Math.max(1, delayMillis), fired -> {
      if (expire(fired)) {
        handler.run();
      }
    });
  }

  /** Cancels the timer, if it is armed. */
  public synchronized void disarm() {
    if (id != DISARMED) {
      vertx.cancelTimer(id);
      id = DISARMED;
    }
  }

  private synchronized boolean expire(long fired) {
    boolean isCurrent = id == fired;
    if (isCurrent) {
      id = DISARMED;
    }
    return isCurrent;
  }
}
