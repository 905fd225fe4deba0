package io.fencewire.api;

/**
 * How a reader hands out its messages.
 *
 * @param concurrency the limit of running calls
 * @param isKeyed whether one author's different keys may overtake each other
 * @param window how many of an author's messages may begin, counted from its saved offset
 */
record DispatchPolicy(
    ReaderTarget target, boolean isBatched, int concurrency, boolean isKeyed, int window) {
  /** One message of each author at a time. */
  static final DispatchPolicy BY_AUTHOR =
      new DispatchPolicy(() -> BatchLimit.SINGLE, false, Integer.MAX_VALUE, false, 1);

  static final int WINDOW_MIN = 1_024;
  static final int WINDOW_MAX = 16_384;

  boolean isLimited() {
    return concurrency < Integer.MAX_VALUE;
  }
}
