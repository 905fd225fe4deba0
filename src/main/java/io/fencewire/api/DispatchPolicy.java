package io.fencewire.api;

/**
 * How a reader hands out its messages.
 *
 * @param concurrency the limit of running calls
 * @param isKeyed whether one author's different keys may overtake each other
 * @param readAhead how many messages the running calls may need; 1 if an author's messages wait one by one
 */
record DispatchPolicy(
    ReaderTarget target, boolean isBatched, int concurrency, boolean isKeyed, int readAhead) {
  /** One message of each author at a time. */
  static final DispatchPolicy BY_AUTHOR =
      new DispatchPolicy(() -> BatchLimit.SINGLE, false, Integer.MAX_VALUE, false, 1);

  static final int READ_AHEAD_MIN = 1_024;
  static final int READ_AHEAD_MAX = 16_384;

  boolean isLimited() {
    return concurrency < Integer.MAX_VALUE;
  }
}
