package io.fencewire.app.devnet;

import io.fencewire.common.EnumNames;
import io.fencewire.options.QuantityFormatter;
import io.fencewire.peer.CloseReason;
import io.fencewire.peer.Transport;
import java.util.ArrayList;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Locale;
import java.util.Map;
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
    lines.add(line("CPU lag", machine()));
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
        "%.1f s; it caused %d unread close frames and %d handshake timeouts",
        machine.seconds(), machine.lostGoodbyes(), machine.slowHandshakes());
  }

  private String connections() {
    DevnetReport.Connections all = report.connections();
    return format(
        "%d opened, %d closed, %d of them relayed; %d to %d live at a time, %d to %d peers a node",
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
        "%d sent, %d answered, %d failed; p50 %.1f ms, p99 %.1f ms",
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
            "%d gossip writes and %d control frames delayed; of the frames, %d refused by the fence, %d expired, %d written, %d other; %d wrongly written",
            late.gossip(),
            late.total(),
            late.stale(),
            late.expired(),
            late.written(),
            late.other(),
            late.wronglyWritten());
  }

  private String closes() {
    Map<String, Integer> counts = new LinkedHashMap<>();
    int circuits = report.connections().circuitsEnded();
    report
        .closes()
        .forEach((reason, count) -> counts.put(
            EnumNames.of(reason).replace('_', ' '),
            reason == CloseReason.SOCKET_FAILED ? count - circuits : count));
    counts.put("ended with their relay circuit", circuits);
    String text = counts.entrySet().stream()
        .filter(entry -> entry.getValue() > 0)
        .map(entry -> entry.getValue() + " " + entry.getKey())
        .collect(Collectors.joining(", "));
    return text.isEmpty() ? "none" : text;
  }

  /** What a run injects. Its latencies include that. */
  static String conditions(DevnetOptions options) {
    return format(
        "stress test over %s: each node replaces a peer every %s; %d nodes are not dialable; %s; requests time out after %s",
        options.transport() == Transport.TLS ? "TLS" : "plain TCP",
        QuantityFormatter.text(options.rotateEvery()),
        options.hidden(),
        options.late() == 0
            ? "no delay is injected"
            : format(
                "%.1f%% of the sends are delayed by up to %s, which the latencies include",
                100 * options.late(), QuantityFormatter.text(options.delayMax())),
        QuantityFormatter.text(RequestGenerator.TIMEOUT));
  }

  private String leaked() {
    return report.leaks().timers() + " timers, " + report.leaks().connections() + " connections";
  }

  @SuppressWarnings("AnnotateFormatMethod") // the annotation is no dependency
  private static String format(String format, Object... values) {
    return String.format(Locale.ROOT, format, values);
  }
}
