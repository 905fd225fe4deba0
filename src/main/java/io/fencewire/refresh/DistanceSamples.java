package io.fencewire.refresh;

/** The timed requests to one peer. The best counts, because a busy machine only adds to the time. */
record DistanceSamples(int count, long bestNanos) {
  static final DistanceSamples NONE = new DistanceSamples(0, Long.MAX_VALUE);

  /** A request that has failed has taken {@code Long.MAX_VALUE}. */
  DistanceSamples with(long nanos) {
    return new DistanceSamples(count + 1, Math.min(bestNanos, nanos));
  }
}
