package io.fencewire.monitor;

import java.util.Map;
import java.util.NavigableMap;

/**
 * The value of one series, independent of the monitoring system.
 *
 * @param family {@code <part>_<name>}, without a prefix, a unit of time or {@code _total}
 * @param value for a histogram, the sum in nanoseconds
 * @param buckets for a histogram, the count of each bucket alone, by its upper bound in nanoseconds
 */
public record MetricSample(
    Kind kind,
    String family,
    Map<String, String> labels,
    long value,
    NavigableMap<Long, Long> buckets) {
  /** The upper bound of a histogram's last bucket. */
  public static final long UNBOUNDED = Long.MAX_VALUE;

  /** The type of a family. */
  public enum Kind {
    /** A value that rises and falls. */
    GAUGE,
    /** A count that only rises. */
    COUNTER,
    /** Durations, counted in buckets. */
    HISTOGRAM
  }
}
