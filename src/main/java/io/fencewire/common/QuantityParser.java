package io.fencewire.common;

import java.math.BigDecimal;
import java.time.Duration;
import java.util.Locale;
import java.util.Optional;
import java.util.regex.Matcher;
import java.util.regex.Pattern;

/** Parses durations and sizes in their common notations. It refuses what has two meanings. */
public final class QuantityParser {
  private static final String NUMBER = "([0-9]{1,19}(?:\\.[0-9]{1,9})?|\\.[0-9]{1,9})";
  private static final Pattern TERM = Pattern.compile(NUMBER + "\\s*+([a-zA-Z]*+)\\s*+");
  private static final Pattern ISO =
      Pattern.compile("p((?:[0-9.]++[ymwd]){0,4})(?:t((?:[0-9.]++[hms]){1,3}))?");
  private static final Pattern SIZE_UNIT = Pattern.compile("([kmgt])(i?)(b?)");

  /** Minutes in released configurations, but months in other programs. */
  private static final Pattern CAPITAL_M = Pattern.compile("([0-9]++)\\s*+M");

  private static final String FORM = "write a number without a sign, and then its unit";
  private static final String MONTHS = "months and years vary in length: write days, such as 180d";

  private QuantityParser() {}

  /** A text that is no quantity. The message names the cause. */
  public static final class FormatException extends IllegalArgumentException {
    private static final long serialVersionUID = 1;

    private FormatException(String cause) {
      super(cause);
    }
  }

  /** Parses {@code 20s}, {@code 1.5h}, {@code 1h30m}, {@code 2 weeks} or {@code PT30S}. */
  public static Duration duration(String typed) {
    String text = withoutIso(clean(typed));
    Matcher term = TERM.matcher(text);
    BigDecimal millis = BigDecimal.ZERO;
    long previous = Long.MAX_VALUE;
    do {
      require(term.lookingAt(), FORM);
      require(
          !term.group(2).equals("M") || CAPITAL_M.matcher(text).matches(),
          "M may mean minutes or months: write m or d");
      long unit = millisOf(term.group(2));
      require(unit < previous, "write the largest unit first, and each once");
      previous = unit;
      millis = millis.add(times(term.group(1), unit));
      term.region(term.end(), text.length());
    } while (term.regionStart() < text.length());
    require(millis.stripTrailingZeros().scale() <= 0, "only whole milliseconds are possible");
    return Duration.ofMillis(rounded(millis));
  }

  /** A warning if this duration may not mean what its author thinks. */
  public static Optional<String> durationWarning(String typed) {
    Matcher capital = CAPITAL_M.matcher(clean(typed));
    return capital.matches()
        ? Optional.of(
            "M means minutes, not months; write " + capital.group(1) + "m, or days such as 180d")
        : Optional.empty();
  }

  /** Parses {@code 4096}, {@code 1GB}, {@code 1Gi} or {@code 1.5GiB}, rounded down to bytes. */
  public static long bytes(String typed) {
    Matcher term = TERM.matcher(clean(typed));
    require(term.matches(), FORM);
    long unit = bytesOf(term.group(1), term.group(2));
    require(unit > 1 || !term.group(1).contains("."), "only whole bytes are possible");
    return rounded(times(term.group(1), unit));
  }

  /** Text that was copied from a page may have no-break spaces. */
  private static String clean(String typed) {
    require(!typed.contains(","), "write it without a comma; a fraction has a point");
    return typed.replaceAll("\\h", " ").strip();
  }

  /** Turns {@code P1DT2H} into {@code 1d2h}. */
  private static String withoutIso(String text) {
    Matcher iso = ISO.matcher(text.toLowerCase(Locale.ROOT));
    if (!iso.matches()) {
      return text;
    }
    require(!iso.group(1).contains("m"), MONTHS);
    return iso.group(1) + (iso.group(2) == null ? "" : iso.group(2));
  }

  private static long millisOf(String unit) {
    return switch (unit.toLowerCase(Locale.ROOT)) {
      case "ms", "msec", "millis", "millisecond", "milliseconds" -> 1;
      case "s", "sec", "secs", "second", "seconds" -> 1_000;
      case "m", "min", "mins", "minute", "minutes" -> 60_000;
      case "h", "hr", "hrs", "hour", "hours" -> 3_600_000;
      case "d", "day", "days" -> 86_400_000;
      case "w", "week", "weeks" -> 604_800_000;
      case "mo", "month", "months", "y", "year", "years" -> throw new FormatException(MONTHS);
      case "" -> throw new FormatException("the unit is missing");
      default -> throw new FormatException("the units are ms, s, m, h, d and w");
    };
  }

  private static long bytesOf(String number, String unit) {
    String lower = unit.toLowerCase(Locale.ROOT);
    if (lower.matches("|b|bytes?")) {
      return 1;
    }
    Matcher parts = SIZE_UNIT.matcher(lower);
    require(parts.matches(), "the units are B, kB, MB, GB, TB, KiB, MiB, GiB and TiB");
    String start = number + parts.group(1).toUpperCase(Locale.ROOT);
    String advice = ": write " + start + "B or " + start + "iB";
    require(unit.length() > 1, unit + " may be a power of 1000 or of 1024" + advice);
    require(!unit.matches("[KMGT]b"), unit + " may mean bits" + advice);
    int power = "kmgt".indexOf(parts.group(1)) + 1;
    return (long) Math.pow(parts.group(2).isEmpty() ? 1000 : 1024, power);
  }

  private static BigDecimal times(String number, long unit) {
    return new BigDecimal(number).multiply(BigDecimal.valueOf(unit));
  }

  private static long rounded(BigDecimal value) {
    require(value.toBigInteger().bitLength() < Long.SIZE, "it is too large");
    return value.longValue();
  }

  private static void require(boolean right, String cause) {
    if (!right) {
      throw new FormatException(cause);
    }
  }
}
