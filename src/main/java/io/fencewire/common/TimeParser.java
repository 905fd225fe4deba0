package io.fencewire.common;

import java.math.BigDecimal;
import java.time.DateTimeException;
import java.time.Instant;
import java.time.LocalDate;
import java.time.LocalDateTime;
import java.time.LocalTime;
import java.time.ZoneId;
import java.time.ZoneOffset;
import java.time.ZonedDateTime;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.Objects;
import java.util.Set;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/** Parses a time as {@code date} and Java print it. It refuses what may mean two different times. */
public final class TimeParser {
  private static final Pattern ISO =
      Pattern.compile("(\\d{4}-\\d\\d-\\d\\d)[T ](\\d\\d:[\\d:.,]+) ?([^\\[]*)(\\[.+])?");

  /** Weekday, month and day in either order, clock, zone; the year is before the clock, or last. */
  private static final Pattern WORDS = Pattern.compile("(?:(?:MON|TUE|WED|THU|FRI|SAT|SUN),? )?"
      + "(?<day>[A-Z]{3} \\d\\d?|\\d\\d? [A-Z]{3})(?: (?<early>\\d{4}))? (?<clock>\\d\\d:[\\d:]+)"
      + "(?: (?<half>[AP]M))?(?: (?<zone>[A-Z+-]\\S*))?(?: (?<late>\\d{4}))?");

  private static final List<String> MONTHS =
      List.of("JAN FEB MAR APR MAY JUN JUL AUG SEP OCT NOV DEC".split(" "));

  /** The zone names that have one meaning, by their offset in hours. */
  private static final Map<Integer, List<String>> ZONES = Map.of(
      -7,
      List.of("PDT", "MST"),
      -6,
      List.of("MDT"),
      -5,
      List.of("EST"),
      -4,
      List.of("EDT"),
      0,
      List.of("Z", "UT", "UTC", "GMT", "WET"),
      1,
      List.of("CET", "WEST"),
      2,
      List.of("CEST", "EET"),
      3,
      List.of("EEST"),
      9,
      List.of("JST", "KST"));

  /** Several large regions share each of these, so even the local meaning is a guess. */
  private static final Set<String> SHARED = Set.of("CST", "IST", "AST");

  private static final String ADVICE = "; write it as 'date -Iseconds' does";

  private TimeParser() {}

  /**
   * Parses a time, or throws an {@link IllegalArgumentException} with the cause.
   *
   * @param local the zone of whoever typed it; null if that is unknown
   */
  public static Instant parse(String typed, @Nullable ZoneId local) {
    String text = typed.replaceAll("[\\s\\h]+", " ").strip().toUpperCase(Locale.ROOT);
    if (text.matches("(@\\d{1,10}|\\d{9,10})(\\.\\d{1,9})?")) {
      BigDecimal seconds = new BigDecimal(text.replace("@", ""));
      return Instant.ofEpochSecond(
          seconds.longValue(),
          seconds.remainder(BigDecimal.ONE).movePointRight(9).longValue());
    }
    if (text.matches("\\d{13}")) {
      return Instant.ofEpochMilli(Long.parseLong(text));
    }
    try {
      if (text.matches("\\d{4}-\\d\\d-\\d\\d")) {
        return inZone(LocalDate.parse(text).atStartOfDay(), "", local);
      }
      Matcher iso =
          ISO.matcher(text.replaceFirst("(?<=\\dT\\d\\d)(?=[+-])", ":00")); // date -Ihours
      if (iso.matches() && (iso.group(4) == null || !iso.group(3).isEmpty())) {
        return inZone(
            LocalDateTime.parse(iso.group(1) + "T" + iso.group(2).replace(',', '.')),
            iso.group(3),
            local);
      }
      Matcher words = WORDS.matcher(text);
      if (words.matches() && (words.group("early") == null) != (words.group("late") == null)) {
        return inZone(dateTime(words), Objects.requireNonNullElse(words.group("zone"), ""), local);
      }
    } catch (DateTimeException wrong) {
      throw new IllegalArgumentException("there is no such date, time or offset" + ADVICE, wrong);
    }
    throw new IllegalArgumentException("the format is unknown" + ADVICE);
  }

  private static LocalDateTime dateTime(Matcher words) {
    LocalTime clock = LocalTime.parse(words.group("clock"));
    String half = words.group("half");
    if (half != null) {
      if (clock.getHour() > 12) {
        throw new DateTimeException("the hour is above 12");
      }
      clock = clock.withHour(clock.getHour() % 12 + (half.equals("PM") ? 12 : 0));
    }
    String day = words.group("day");
    return LocalDate.of(
            Integer.parseInt(Objects.requireNonNullElse(words.group("early"), words.group("late"))),
            MONTHS.indexOf(day.replaceAll("[\\d ]", "")) + 1,
            Integer.parseInt(day.replaceAll("\\D", "")))
        .atTime(clock);
  }

  private static Instant inZone(LocalDateTime time, String zone, @Nullable ZoneId local) {
    if (zone.matches("[+-][\\d:]+|GMT[+-]\\d\\d:\\d\\d")) { // in POSIX, GMT+3 is west of Greenwich
      return time.toInstant(ZoneOffset.of(zone.replace("GMT", "")));
    }
    for (var known : ZONES.entrySet()) {
      if (known.getValue().contains(zone)) {
        return time.toInstant(ZoneOffset.ofHours(known.getKey()));
      }
    }
    if (local != null && !SHARED.contains(zone)) {
      ZonedDateTime here = time.atZone(local);
      List<Instant> meant = Stream.of(here, here.withLaterOffsetAtOverlap())
          .filter(one -> one.toLocalDateTime().equals(time))
          .filter(one -> zone.isEmpty() || String.format(Locale.US, "%tZ", one).equals(zone))
          .map(one -> time.toInstant(one.getOffset()))
          .distinct()
          .toList();
      if (meant.size() == 1) {
        return meant.get(0);
      }
    }
    if (!zone.isEmpty()) {
      throw new IllegalArgumentException(
          "the zone name " + zone + " is ambiguous or unknown" + ADVICE);
    }
    throw new IllegalArgumentException(
        (local == null ? "it has no zone" : "the clocks of " + local + " skip or repeat it")
            + ADVICE);
  }
}
