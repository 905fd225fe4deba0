package io.fencewire.service.blob;

/** Spreads the check of all stored content over time, so that a start does not read a large store at full speed. */
final class VerificationPace {
  /** A small store is checked at once. */
  static final long BURST_BYTES = 64L << 20;

  static final long BYTES_PER_SECOND = 4L << 20;

  /** A file costs at least this much, because it has to be opened. */
  static final long FILE_BYTES_MIN = 32L << 10;

  private long checkedBytes;

  /** The pause after a file of this size was hashed. */
  long pauseMillisAfter(long bytes) {
    long before = Math.max(checkedBytes, BURST_BYTES);
    checkedBytes += Math.max(bytes, FILE_BYTES_MIN);
    return Math.max(0, checkedBytes - before) * 1_000 / BYTES_PER_SECOND;
  }
}
