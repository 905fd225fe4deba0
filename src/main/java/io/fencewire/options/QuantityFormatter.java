package io.fencewire.options;

import io.fencewire.common.QuantityParser;
import java.time.Duration;
import java.util.Map;

/** Writes durations and sizes so that {@link QuantityParser} reads the same value. */
public final class QuantityFormatter {
  private static final Map<String, Long> MILLIS =
      Map.of("ms", 1L, "s", 1_000L, "m", 60_000L, "h", 3_600_000L, "d", 86_400_000L);
  private static final Map<String, Long> BYTES =
      Map.of("B", 1L, "KiB", 1L << 10, "MiB", 1L << 20, "GiB", 1L << 30, "TiB", 1L << 40);

  private QuantityFormatter() {}

  /** Formats a duration in the largest unit, up to hours, that needs no fraction. */
  public static String text(Duration duration) {
    return write(duration.toMillis(), MILLIS, 3_600_000L);
  }

  /** Formats a size below 2 GiB in the largest unit, up to MiB, that needs no fraction. */
  public static String text(int bytes) {
    return write(bytes, BYTES, 1L << 20);
  }

  /** Formats a size in the largest unit that needs no fraction. */
  public static String text(long bytes) {
    return write(bytes, BYTES, Long.MAX_VALUE);
  }

  private static String write(long quantity, Map<String, Long> units, long largest) {
    Map.Entry<String, Long> unit = units.entrySet().stream()
        .filter(entry -> entry.getValue() <= largest
            && (quantity == 0 ? entry.getValue() == 1 : quantity % entry.getValue() == 0))
        .max(Map.Entry.comparingByValue())
        .orElseThrow();
    return quantity / unit.getValue() + unit.getKey();
  }
}
