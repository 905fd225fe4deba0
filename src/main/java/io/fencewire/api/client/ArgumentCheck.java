package io.fencewire.api.client;

import java.time.Duration;
import org.jspecify.annotations.Nullable;

/** Checks the arguments of an application's call, and the results of its handlers. */
public final class ArgumentCheck {
  private static final Duration DURATION_MAX = Duration.ofDays(365);

  private ArgumentCheck() {}

  /** Returns an argument or a handler's result, or throws if it is null. */
  public static <T> T given(@Nullable T value, String what) {
    if (value == null) {
      throw new IllegalArgumentException(what + " must not be null");
    }
    return value;
  }

  public static int count(int count, int max, String what) {
    if (count < 1 || count > max) {
      throw new IllegalArgumentException(what + " must be 1 to " + max + ", not " + count);
    }
    return count;
  }

  public static long millis(Duration duration, String what) {
    if (given(duration, what).compareTo(Duration.ofMillis(1)) < 0
        || duration.compareTo(DURATION_MAX) > 0) {
      throw new IllegalArgumentException(
          "the " + what + " must be 1 ms to 365 days, not " + duration);
    }
    return duration.toMillis();
  }
}
