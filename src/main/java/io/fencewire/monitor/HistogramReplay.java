package io.fencewire.monitor;

import java.util.HashMap;
import java.util.Map;
import java.util.NavigableMap;
import java.util.function.LongConsumer;

/**
 * Turns the growth of a histogram into single durations, because a Micrometer timer takes nothing
 * else. Each duration is an estimate within its bucket. The counts and the sum are exact.
 */
final class HistogramReplay {
  /** A larger growth is skipped: the timer was bound late, and starts from there. */
  static final long DURATIONS_MAX = 2_000_000;

  private Map<Long, Long> counts = Map.of();
  private long sumNanos;

  /** Records what was added since the last call. */
  void advance(NavigableMap<Long, Long> buckets, long newSumNanos, LongConsumer recorder) {
    Map<Long, Long> added = new HashMap<>(buckets);
    counts.forEach((bound, count) -> added.merge(bound, -count, Long::sum));
    long nanos = newSumNanos - sumNanos;
    counts = buckets;
    sumNanos = newSumNanos;
    if (added.values().stream().mapToLong(Long::longValue).sum() <= DURATIONS_MAX) {
      record(buckets, added, nanos, recorder);
    }
  }

  /** Each duration starts at its bucket's minimum. The rest of the sum is spread by bucket width. */
  private static void record(
      NavigableMap<Long, Long> buckets, Map<Long, Long> added, long nanos, LongConsumer recorder) {
    long rest = nanos;
    double room = 0;
    for (long bound : buckets.keySet()) {
      long count = added.getOrDefault(bound, 0L);
      rest -= count * minimum(buckets, bound);
      room += (double) count * width(buckets, bound);
    }
    for (long bound : buckets.keySet()) {
      long minimum = minimum(buckets, bound);
      long width = width(buckets, bound);
      for (long left = added.getOrDefault(bound, 0L); left > 0; left--) {
        long share = Math.max(0, Math.round(rest * Math.min(1, width / room)));
        share = bound == MetricSample.UNBOUNDED ? share : Math.min(share, width);
        recorder.accept(minimum + share);
        rest -= share;
        room -= width;
      }
    }
  }

  private static long minimum(NavigableMap<Long, Long> buckets, long bound) {
    Long below = buckets.lowerKey(bound);
    return below == null ? 0 : below + 1;
  }

  /** The last bucket has no width, so it is weighted by its minimum. */
  private static long width(NavigableMap<Long, Long> buckets, long bound) {
    long minimum = minimum(buckets, bound);
    return bound == MetricSample.UNBOUNDED ? minimum : bound - minimum;
  }
}
