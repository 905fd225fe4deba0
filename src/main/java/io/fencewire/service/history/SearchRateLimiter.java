package io.fencewire.service.history;

/**
 * Limits the network queries of replica discovery. A peer publishes one per second, with a burst of
 * nine; about half of that is left to the application.
 */
final class SearchRateLimiter {
  private static final long INTERVAL_MILLIS = 2_000;
  private static final int BURST = 5;

  private long refilledAt = Long.MIN_VALUE / 2;

  /** When the next query may be sent. */
  long freeAt() {
    return refilledAt - (BURST - 1) * INTERVAL_MILLIS;
  }

  void take(long now) {
    refilledAt = Math.max(refilledAt, now) + INTERVAL_MILLIS;
  }
}
