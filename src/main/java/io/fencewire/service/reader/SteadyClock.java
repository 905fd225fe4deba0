package io.fencewire.service.reader;

/**
 * The time by which a reader's start ages. It follows the wall clock forward, but never back: a start
 * that seems too recent would skip messages. Thread-safe.
 */
final class SteadyClock {
  private long offsetMillis = Long.MIN_VALUE;

  synchronized long millis(long wallMillis, long nanos) {
    long monotonicMillis = Math.floorDiv(nanos, 1_000_000);
    offsetMillis = Math.max(offsetMillis, wallMillis - monotonicMillis);
    return monotonicMillis + offsetMillis;
  }
}
