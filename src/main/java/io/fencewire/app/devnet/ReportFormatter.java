package io.fencewire.app.devnet;

import io.fencewire.common.EnumNames;
import java.util.ArrayList;
import java.util.List;
import java.util.Locale;
import java.util.stream.Collectors;

/** Formats a devnet report as aligned lines of text. */
public record ReportFormatter(DevnetReport report) {
  /** The lines; the last ones say what went wrong, or that nothing did. */
  public List<String> lines() {
    List<String> lines = new ArrayList<>();
    lines.add("");
    lines.add(line("formed", formed()));
    lines.add(line("connections", connections()));
    lines.add(line("rotations", rotations()));
    lines.add(line("gossip", gossip()));
    lines.add(line("requests", requests()));
    lines.add(line("sends", sends()));
    lines.add(line("late sends", late()));
    lines.add(line("closes", closes()));
    lines.add(line("unexplained", report.findings().unexplainedCloses() + " closes"));
    lines.add(line("late machine", machine()));
    lines.add(line("leaked", leaked()));
    List<String> problems = report.problems();
    lines.add(line("result", problems.isEmpty() ? "good" : "BAD"));
    problems.forEach(problem -> lines.add(line("", problem)));
    return lines;
  }

  private static String line(String label, String text) {
    return format("  %-12s %s", label, text);
  }

  private String rotations() {
    if (report.rotations() > 0) {
      return String.valueOf(report.rotations());
    }
    return "0 ("
        + report
            .options()
            .rotationObstacle()
            .orElse("no node found a spare peer in time; try more --nodes or a longer --for")
        + ")";
  }

  private String formed() {
    Double seconds = report.formed().seconds();
    return seconds == null ? "never" : format("%.1f s after the last start", seconds);
  }

  private String machine() {
    DevnetReport.MachineLate machine = report.machine();
    return format(
        "%.1f s; %d goodbyes lost, %d handshakes too slow",
        machine.seconds(), machine.lostGoodbyes(), machine.slowHandshakes());
  }

  private String connections() {
    DevnetReport.Connections all = report.connections();
    return format(
        "%d opened, %d closed, %d of them through others; %d to %d live at a time, %d to %d peers a node",
        all.opened(),
        all.closed(),
        all.relayed(),
        all.liveMin(),
        all.liveMax(),
        all.peersMin(),
        all.peersMax());
  }

  private String gossip() {
    DevnetReport.Gossip all = report.gossip();
    return format(
        "%d published, %d of %d delivered, %d twice; p50 %.1f ms, p99 %.1f ms",
        all.published(),
        all.delivered(),
        all.expected(),
        all.duplicates(),
        all.p50Millis(),
        all.p99Millis());
  }

  private String requests() {
    DevnetReport.Requests all = report.requests();
    return format(
        "%d asked, %d answered, %d failed; p50 %.1f ms, p99 %.1f ms",
        all.asked(), all.answered(), all.failed(), all.p50Millis(), all.p99Millis());
  }

  private String sends() {
    String told = report.sends().entrySet().stream()
        .filter(entry -> entry.getValue() > 0)
        .map(entry -> entry.getValue() + " " + entry.getKey().replace('_', ' '))
        .collect(Collectors.joining(", "));
    return told.isEmpty() ? "none" : told;
  }

  private String late() {
    DevnetReport.Late late = report.late();
    return late.total() + late.gossip() == 0
        ? "none" + (report.options().late() == 0 ? " (--late 20% delays some)" : "")
        : format(
            "%d and %d turns of gossip held back: %d stale, %d expired, %d written, %d other; %d wrongly written",
            late.total(),
            late.gossip(),
            late.stale(),
            late.expired(),
            late.written(),
            late.other(),
            late.wronglyWritten());
  }

  private String closes() {
    String told = report.closes().entrySet().stream()
        .map(entry -> entry.getValue() + " " + EnumNames.of(entry.getKey()).replace('_', ' '))
        .collect(Collectors.joining(", "));
    return told.isEmpty() ? "none" : told;
  }

  private String leaked() {
    return report.leaks().timers() + " timers, " + report.leaks().connections() + " connections";
  }

  private static String format(String format, Object... values) {
    return String.format(Locale.ROOT, format, values);
  }
}
