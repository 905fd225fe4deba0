package io.fencewire.server;

/**
 * Measures pauses of this process, so that no peer is blamed for our own delay (Lifeguard's local
 * health awareness). A tick is due every second, and a late one shows a pause. {@link #awake} is a
 * clock that stops during pauses.
 */
final class LocalPauseDetector {
  /** How often {@link #tick} should be called. */
  static final long TICK_NANOS = 1_000_000_000L;

  private long lastTick;
  private long pausedNanos;

  LocalPauseDetector(long now) {
    this.lastTick = now;
  }

  /** To be called every second or so. */
  void tick(long now) {
    pausedNanos += overdue(now);
    lastTick = now;
  }

  /** The monotonic clock minus the pauses of this process. */
  long awake(long now) {
    return now - pausedNanos - overdue(now);
  }

  private long overdue(long now) {
    return Math.max(0, now - lastTick - 2 * TICK_NANOS);
  }
}
