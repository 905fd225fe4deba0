package io.fencewire.app.cli;

import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Locale;
import java.util.regex.Pattern;
import java.util.stream.Collectors;

/** Formats tables, durations and sizes for a terminal, and removes control characters. */
final class TerminalFormat {
  /** Control and format characters, which could forge a line or reverse the text direction. */
  private static final Pattern UNPRINTABLE = Pattern.compile("[\\p{Cc}\\p{Cf}\\p{Zl}\\p{Zp}]+");

  private static final String GAP = "  ";

  private TerminalFormat() {}

  /** Sanitizes untrusted text into one line. */
  static String line(String text) {
    return UNPRINTABLE.matcher(text).replaceAll(" ");
  }

  /** Sanitizes untrusted text, and keeps its line breaks. */
  static String lines(String text) {
    return text.lines()
        .map(TerminalFormat::line)
        .collect(Collectors.joining(System.lineSeparator()));
  }

  /** Aligns rows of equal length in columns. The first row is the header. */
  static String table(List<List<String>> rows) {
    List<List<String>> clean = rows.stream()
        .map(row -> row.stream().map(TerminalFormat::line).toList())
        .toList();
    List<String> lines = new ArrayList<>();
    for (List<String> row : clean) {
      StringBuilder line = new StringBuilder();
      for (int column = 0; column < row.size(); column++) {
        String cell = row.get(column);
        line.append(cell)
            .append(" ".repeat(width(clean, column) - cell.length()))
            .append(GAP);
      }
      lines.add(line.toString().stripTrailing());
    }
    return String.join(System.lineSeparator(), lines);
  }

  /** A duration in its two largest units. */
  static String duration(Duration time) {
    if (time.toDays() > 0) {
      return time.toDays() + "d" + time.toHoursPart() + "h";
    }
    if (time.toHours() > 0) {
      return time.toHours() + "h" + time.toMinutesPart() + "m";
    }
    return time.toMinutes() > 0
        ? time.toMinutes() + "m" + time.toSecondsPart() + "s"
        : time.toSeconds() + "s";
  }

  /** A number of bytes, with one digit after the point from KiB on. */
  static String bytes(long count) {
    if (count < 1 << 10) {
      return count + "B";
    }
    if (count < 1 << 20) {
      return String.format(Locale.ROOT, "%.1fKiB", count / (double) (1 << 10));
    }
    return count < 1 << 30
        ? String.format(Locale.ROOT, "%.1fMiB", count / (double) (1 << 20))
        : String.format(Locale.ROOT, "%.1fGiB", count / (double) (1 << 30));
  }

  private static int width(List<List<String>> rows, int column) {
    return rows.stream().mapToInt(row -> row.get(column).length()).max().orElse(0);
  }
}
