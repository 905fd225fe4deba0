package io.fencewire.app.cli;

import io.fencewire.server.flight.ConnectionTimeline;
import io.fencewire.server.flight.EntryFormatter;
import io.fencewire.server.flight.FlightEntry;
import io.fencewire.server.flight.FlightFile;
import io.fencewire.server.flight.FlightInvariant;
import io.fencewire.server.flight.FlightSnapshot;
import io.fencewire.server.flight.InvariantViolation;
import io.vertx.core.json.JsonArray;
import io.vertx.core.json.JsonObject;
import java.io.IOException;
import java.nio.file.Path;
import java.time.Instant;
import java.util.ArrayList;
import java.util.List;
import java.util.Locale;
import java.util.Objects;
import java.util.concurrent.Callable;
import java.util.concurrent.TimeUnit;
import org.jspecify.annotations.Nullable;
import picocli.CommandLine.Command;
import picocli.CommandLine.Model.CommandSpec;
import picocli.CommandLine.Option;
import picocli.CommandLine.Parameters;
import picocli.CommandLine.Spec;

/** {@code fencewire flight show}: prints a flight record as timelines and checks its invariants. */
@Command(
    name = "show",
    description = "Prints the timeline of each connection in a flight record, and checks the "
        + "invariants. To replay messages, use 'fencewire subscribe TOPIC --from-start'.",
    footer = {
      "",
      "Exit codes: 0 no invariant is broken, 1 one is, 2 the file is unreadable or "
          + "not a flight record."
    },
    mixinStandardHelpOptions = true)
public final class ReplayCommand implements Callable<Integer> {
  private static final int BROKEN = 1;

  @Spec
  private @Nullable CommandSpec spec;

  @Parameters(
      paramLabel = "FILE",
      description = "A flight record, as 'fencewire flight save' or a node writes it.")
  private Path file = Path.of("");

  @Option(
      names = "--peer",
      paramLabel = "WHO",
      description = "Show only this peer or connection: an identity, a token, or a prefix. The "
          + "whole file is still checked.")
  private String who = "";

  @Option(names = "--json", description = "Print it as JSON.")
  private boolean json;

  @Override
  public Integer call() {
    FlightFile flight = read();
    List<ServerReport> reports = flight.records().stream()
        .map(record -> ServerReport.of(record, lower(who)))
        .toList();
    if (!who.isEmpty() && reports.stream().allMatch(report -> report.timelines.isEmpty())) {
      throw new IllegalArgumentException("nothing in " + file + " is about '" + who + "'");
    }
    var out = Objects.requireNonNull(spec).commandLine().getOut();
    out.println(json ? json(flight, reports) : text(flight, reports));
    return reports.stream().allMatch(report -> report.violations.isEmpty()) ? 0 : BROKEN;
  }

  /** One server's record: the selected timelines, and all invariant violations. */
  private record ServerReport(
      FlightSnapshot record,
      List<ConnectionTimeline> timelines,
      List<InvariantViolation> violations) {
    private static ServerReport of(FlightSnapshot record, String who) {
      List<ConnectionTimeline> timelines = ConnectionTimeline.of(record).stream()
          .filter(timeline -> timeline.isAbout(who))
          .toList();
      return new ServerReport(record, timelines, FlightInvariant.check(record));
    }

    private List<InvariantViolation> at(FlightEntry entry) {
      return violations.stream()
          .filter(violation -> violation.entry().number() == entry.number())
          .toList();
    }
  }

  private FlightFile read() {
    try {
      return FlightFile.read(file);
    } catch (IOException unreadable) {
      throw new IllegalArgumentException(String.valueOf(unreadable.getMessage()), unreadable);
    }
  }

  private String text(FlightFile flight, List<ServerReport> reports) {
    List<String> lines = new ArrayList<>();
    int broken = 0;
    for (ServerReport report : reports) {
      lines.add(heading(report.record));
      report.timelines.forEach(timeline -> addLines(report, timeline, lines));
      broken += report.violations.size();
    }
    if (flight.torn()) {
      lines.add("The last line is torn, and was skipped: the writer crashed.");
    }
    lines.add(
        broken == 0 ? "No invariant is broken." : "Broken invariants: " + broken + ", marked !!.");
    return String.join(
        System.lineSeparator(), lines.stream().map(TerminalFormat::line).toList());
  }

  private static String heading(FlightSnapshot record) {
    FlightSnapshot.Header header = record.header();
    return "Node " + header.node() + ", server " + header.server() + ", at "
        + Instant.ofEpochMilli(header.wallMillis()) + " (" + header.why() + "): "
        + record.entries().size() + " entries, "
        + header.dropped().values().stream().mapToLong(Long::longValue).sum() + " evicted";
  }

  /** What a clock on the wall showed then, so that it can be found in a log. */
  private static Instant wallTime(FlightSnapshot.Header header, long at) {
    return Instant.ofEpochMilli(
        header.wallMillis() - TimeUnit.NANOSECONDS.toMillis(header.at() - at));
  }

  private static void addLines(
      ServerReport report, ConnectionTimeline timeline, List<String> lines) {
    lines.add("");
    lines.add("connection " + Objects.requireNonNullElse(timeline.token(), "without a token")
        + ", peer " + Objects.requireNonNullElse(timeline.peer(), "not authenticated"));
    long begin = timeline.entries().get(0).at();
    lines.add("  from " + wallTime(report.record.header(), begin) + " on");
    int same = 0;
    for (int i = 0; i < timeline.entries().size(); i++) {
      FlightEntry entry = timeline.entries().get(i);
      String says = EntryFormatter.of(entry);
      List<InvariantViolation> violations = report.at(entry);
      boolean more = i + 1 < timeline.entries().size()
          && violations.isEmpty()
          && EntryFormatter.of(timeline.entries().get(i + 1)).equals(says);
      same++;
      if (!more) {
        lines.add(String.format(
            Locale.ROOT,
            "  +%.6fs  %s%s",
            (entry.at() - begin) / 1e9,
            says,
            same > 1 ? " (" + same + " times)" : ""));
        same = 0;
      }
      violations.forEach(
          violation -> lines.add("  !! " + violation.invariant() + ": " + violation.says()));
    }
  }

  private String json(FlightFile flight, List<ServerReport> reports) {
    JsonArray records = new JsonArray();
    reports.forEach(report -> records.add(json(report)));
    return new JsonObject().put("torn", flight.torn()).put("records", records).encodePrettily();
  }

  private static JsonObject json(ServerReport report) {
    JsonArray connections = new JsonArray();
    for (ConnectionTimeline timeline : report.timelines) {
      JsonArray steps = new JsonArray();
      timeline
          .entries()
          .forEach(entry -> steps.add(new JsonObject()
              .put("number", entry.number())
              .put("at", entry.at())
              .put("says", EntryFormatter.of(entry))));
      connections.add(new JsonObject()
          .put("token", timeline.token() == null ? null : timeline.token().text())
          .put("peer", timeline.peer() == null ? null : timeline.peer().toString())
          .put("steps", steps));
    }
    JsonArray broken = new JsonArray();
    report.violations.forEach(violation -> broken.add(new JsonObject()
        .put("invariant", lower(violation.invariant().name()))
        .put("number", violation.entry().number())
        .put("says", violation.says())));
    return new JsonObject()
        .put("node", report.record.header().node())
        .put("server", report.record.header().server())
        .put("at", report.record.header().at())
        .put("wallMillis", report.record.header().wallMillis())
        .put("connections", connections)
        .put("broken", broken);
  }

  private static String lower(String text) {
    return text.toLowerCase(Locale.ROOT);
  }
}
