package io.fencewire.common;

/**
 * Decides when the absence of another node deserves a warning. Restarts are part of ordinary operation, so an outage is
 * trouble only once it has lasted longer than a restart and the redial after it. Times are monotonic milliseconds.
 */
public final class OutageTimer {
  /** How long another node may take to restart. */
  public static final long RESTART_MILLIS = 60_000;

  private static final long REPEAT_MILLIS = 600_000;

  private boolean isRunning;
  private long warningAt;

  /** Begins an outage, unless one is running. Returns whether it is a new one. */
  public boolean begin(long now) {
    return begin(now, RESTART_MILLIS);
  }

  /** Begins an outage whose first warning is due after this delay, unless one is running. */
  public boolean begin(long now, long delayMillis) {
    if (isRunning) {
      return false;
    }
    isRunning = true;
    warningAt = now + delayMillis;
    return true;
  }

  /** Ends the outage. Returns whether one was running. */
  public boolean end() {
    boolean wasRunning = isRunning;
    isRunning = false;
    return wasRunning;
  }

  /** Whether to warn now. After a warning, the next one is due in ten minutes. */
  public boolean takeWarning(long now) {
    boolean isDue = isRunning && now - warningAt >= 0;
    warningAt = isDue ? now + REPEAT_MILLIS : warningAt;
    return isDue;
  }
}
