package io.fencewire.bench.nats;

import java.io.IOException;
import java.util.Locale;

/** Prints the results as a Markdown table, and counts the wins. */
final class ComparisonTable {
  private int counted;
  private int won;
  private int failed;

  void printHead() {
    printLine("row", "", "unit", "Fencewire", "NATS", "socket", "ratio", "by round");
    System.out.println("|---|---|---|--:|--:|--:|--:|---|");
  }

  void print(RowSchedule schedule, RowResults results) {
    String label = schedule.row().label();
    for (int line = 0; line < results.lines().size(); line++) {
      RowFigure figure = results.lines().get(line);
      double ratio = results.ratio(ContenderKind.NATS, line);
      if (!figure.isDetail()) {
        counted++;
        won += ratio > 1 ? 1 : 0;
      }
      printLine(
          figure.isDetail() ? "" : label,
          figure.name(),
          figure.unit(),
          value(results.median(ContenderKind.FENCEWIRE, line)),
          value(results.median(ContenderKind.NATS, line)),
          value(results.median(ContenderKind.SOCKET, line)),
          ratio(ratio),
          range(results.ratios(ContenderKind.NATS, line)));
      double release = results.median(ContenderKind.RELEASE, line);
      if (!Double.isNaN(release)) {
        printLine(
            "",
            "  the release; ratio against it",
            figure.unit(),
            value(release),
            "",
            "",
            ratio(results.ratio(ContenderKind.RELEASE, line)),
            range(results.ratios(ContenderKind.RELEASE, line)));
      }
    }
  }

  private static String range(double[] ratios) {
    return ratios.length == 1 || Double.isNaN(ratios[0])
        ? ""
        : ratio(ratios[0]) + "-" + ratio(ratios[ratios.length - 1]);
  }

  void printFailure(ComparisonRow row, ContenderKind kind, IOException problem) {
    System.out.printf(
        "| %-9s | FAILED, %s: %s |%n", row.label(), kind.label(), problem.getMessage());
    counted++;
    failed++;
  }

  void printSummary(double seconds, String load) {
    System.out.printf(
        Locale.ROOT,
        "%nMedians. A ratio above 1: Fencewire is so many times better than NATS."
            + " %.0f s, load %s.%n",
        seconds,
        load);
    System.out.printf(
        Locale.ROOT,
        "Fencewire wins %d of %d rows%s%n",
        won,
        counted,
        hasFailures() ? " (" + failed + " failed)" : "");
  }

  boolean hasFailures() {
    return failed > 0;
  }

  private static void printLine(Object... cells) {
    System.out.printf("| %-9s | %-34s | %-4s | %9s | %9s | %9s | %6s | %-13s |%n", cells);
  }

  private static String value(double value) {
    return Double.isNaN(value)
        ? ""
        : String.format(Locale.ROOT, value < 100 ? "%.1f" : "%,.0f", value);
  }

  private static String ratio(double ratio) {
    return Double.isNaN(ratio)
        ? ""
        : String.format(Locale.ROOT, ratio < 0.1 ? "%.3f" : "%.2f", ratio);
  }
}
