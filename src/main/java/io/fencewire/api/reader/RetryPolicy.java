package io.fencewire.api.reader;

import io.fencewire.api.ReaderOptions;

/**
 * The settings of a {@link ReaderOptions} for messages that fail or are late.
 *
 * @param timeoutMillis 0 for none
 */
public record RetryPolicy(
    int maxAttempts,
    long firstBackoffMillis,
    long maxBackoffMillis,
    long timeoutMillis,
    boolean retriesLate) {
  public static final int UNLIMITED = Integer.MAX_VALUE;
  public static final long DEFAULT_FIRST_BACKOFF_MILLIS = 1_000;
  public static final long DEFAULT_MAX_BACKOFF_MILLIS = 300_000;

  /** The delay after so many failed attempts. */
  public long backoffMillis(int attempts) {
    return Math.min(maxBackoffMillis, (long)
        Math.scalb((double) firstBackoffMillis, Math.max(0, attempts - 1)));
  }

  boolean allowsRetryAfter(int attempts) {
    return maxAttempts == UNLIMITED || attempts < maxAttempts;
  }
}
