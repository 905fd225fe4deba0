package io.fencewire.api.reader;

/** Counts the failed attempts of a reader, or of a group's instance, for its log. In an outage, each key fails. Thread-safe. */
public final class AttemptLogLimiter {
  /** So many are logged in a minute. */
  public static final int ENTRIES_MAX = 100;

  private static final long MINUTE_NANOS = 60_000_000_000L;

  private long startNanos;
  private long count;

  /** Counts a failure. Returns its number within the current minute, from 1. */
  public synchronized long count(long now) {
    if (count == 0 || now - startNanos >= MINUTE_NANOS) {
      startNanos = now;
      count = 0;
    }
    return ++count;
  }
}
