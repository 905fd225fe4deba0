package io.fencewire.api.reader;

/** Counts a reader's failed attempts for its log. In an outage, each key fails. Thread-safe. */
final class AttemptLogLimiter {
  /** So many are logged in a minute. */
  static final int ENTRIES_MAX = 100;

  private static final long MINUTE_NANOS = 60_000_000_000L;

  private long startNanos;
  private long count;

  /** Counts a failure. Returns its number within the current minute, from 1. */
  synchronized long count(long now) {
    if (count == 0 || now - startNanos >= MINUTE_NANOS) {
      startNanos = now;
      count = 0;
    }
    return ++count;
  }
}
