package io.fencewire.api.reader;

/**
 * How a reader hands out its messages.
 *
 * @param concurrency the limit of running calls
 * @param isKeyed whether one author's different keys may overtake each other
 * @param readAhead how many messages the running calls may need; 1 if an author's messages wait one by one
 * @param commitMillis how long an offset may stay unwritten; 0 if each is written before the next call
 */
public record DispatchPolicy(
    ReaderTarget target,
    boolean isBatched,
    int concurrency,
    boolean isKeyed,
    int readAhead,
    long commitMillis) {
  /** One message of each author at a time. */
  static final DispatchPolicy BY_AUTHOR =
      new DispatchPolicy(() -> BatchLimit.SINGLE, false, Integer.MAX_VALUE, false, 1);

  public static final int CONCURRENCY_MAX = 1_024;
  public static final int BATCH_SIZE_MAX = 10_000;
  static final int READ_AHEAD_MIN = 1_024;
  public static final int READ_AHEAD_MAX = 16_384;

  /** One that writes each offset. */
  public DispatchPolicy(
      ReaderTarget target, boolean isBatched, int concurrency, boolean isKeyed, int readAhead) {
    this(target, isBatched, concurrency, isKeyed, readAhead, 0);
  }

  public DispatchPolicy withCommitMillis(long millis) {
    return new DispatchPolicy(target, isBatched, concurrency, isKeyed, readAhead, millis);
  }

  /** The policy for these options. A concurrency of 0 was not set. */
  public static DispatchPolicy of(
      boolean isBatched, int concurrency, int maxBatchSize, long maxBatchWaitMillis) {
    if (!isBatched && concurrency == 0) {
      return BY_AUTHOR;
    }
    BatchLimit limit = isBatched
        ? new BatchLimit(maxBatchSize, ReaderQueue.WINDOW_BYTES, maxBatchWaitMillis)
        : BatchLimit.SINGLE;
    int calls = Math.max(1, concurrency);
    int readAhead = Math.max(READ_AHEAD_MIN, Math.min(READ_AHEAD_MAX, calls * limit.size()));
    return new DispatchPolicy(() -> limit, isBatched, calls, concurrency > 0, readAhead);
  }

  boolean isLimited() {
    return concurrency < Integer.MAX_VALUE;
  }
}
