package io.fencewire.app.cli;

import io.fencewire.server.flight.ConnectionTimeline;
import io.fencewire.server.flight.EntryFormatter;
import io.fencewire.server.flight.FlightEntry;
import io.fencewire.server.flight.FlightFile;
import io.fencewire.server.flight.FlightInvariant;
import io.fencewire.server.flight.FlightRecord;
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

/** {@code fencewire replay}: tells a flight record as a story and checks what it shows. */
@Command(
    name = "replay",
    description = "Prints the timeline of each connection in a flight record, and checks the "
        + "invariants. To replay messages, use 'fencewire subscribe'.",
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
      description = "A flight record, as 'fencewire record' or a node writes it.")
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
    List<Chapter> chapters =
        flight.records().stream().map(record -> Chapter.of(record, lower(who))).toList();
    if (!who.isEmpty() && chapters.stream().allMatch(chapter -> chapter.tales.isEmpty())) {
      throw new IllegalArgumentException("nothing in " + file + " is about '" + who + "'");
    }
    var out = Objects.requireNonNull(spec).commandLine().getOut();
    out.println(json ? json(flight, chapters) : text(flight, chapters));
    return chapters.stream().allMatch(chapter -> chapter.breaches.isEmpty()) ? 0 : BROKEN;
  }

  /** The record of one server: its tales as far as they are asked for, and all that is wrong. */
  private record Chapter(
      FlightRecord record, List<ConnectionTimeline> tales, List<InvariantViolation> breaches) {
    private static Chapter of(FlightRecord record, String who) {
      List<ConnectionTimeline> tales = ConnectionTimeline.of(record).stream()
          .filter(tale -> tale.isAbout(who))
          .toList();
      return new Chapter(record, tales, FlightInvariant.check(record));
    }

    private List<InvariantViolation> at(FlightEntry entry) {
      return breaches.stream()
          .filter(breach -> breach.entry().number() == entry.number())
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

  private String text(FlightFile flight, List<Chapter> chapters) {
    List<String> lines = new ArrayList<>();
    int broken = 0;
    for (Chapter chapter : chapters) {
      lines.add(heading(chapter.record));
      chapter.tales.forEach(tale -> tell(chapter, tale, lines));
      broken += chapter.breaches.size();
    }
    if (flight.torn()) {
      lines.add("The last line is torn, and was skipped: the writer crashed.");
    }
    lines.add(
        broken == 0 ? "No invariant is broken." : "Broken invariants: " + broken + ", marked !!.");
    return String.join(
        System.lineSeparator(), lines.stream().map(TerminalFormat::line).toList());
  }

  private static String heading(FlightRecord record) {
    FlightRecord.Header header = record.header();
    return "Node " + header.node() + ", server " + header.server() + ", at "
        + Instant.ofEpochMilli(header.wallMillis()) + " (" + header.why() + "): "
        + record.entries().size() + " entries, "
        + header.dropped().values().stream().mapToLong(Long::longValue).sum() + " evicted";
  }

  /** What a clock on the wall showed then, so that it can be found in a log. */
  private static Instant wallTime(FlightRecord.Header header, long at) {
    return Instant.ofEpochMilli(
        header.wallMillis() - TimeUnit.NANOSECONDS.toMillis(header.at() - at));
  }

  private static void tell(Chapter chapter, ConnectionTimeline tale, List<String> lines) {
    lines.add("");
    lines.add("connection " + Objects.requireNonNullElse(tale.token(), "without a token")
        + ", peer " + Objects.requireNonNullElse(tale.peer(), "not authenticated"));
    long begin = tale.entries().get(0).at();
    lines.add("  from " + wallTime(chapter.record.header(), begin) + " on");
    int same = 0;
    for (int i = 0; i < tale.entries().size(); i++) {
      FlightEntry entry = tale.entries().get(i);
      String says = EntryFormatter.of(entry);
      List<InvariantViolation> breaches = chapter.at(entry);
      boolean more = i + 1 < tale.entries().size()
          && breaches.isEmpty()
          && EntryFormatter.of(tale.entries().get(i + 1)).equals(says);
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
      breaches.forEach(breach -> lines.add("  !! " + breach.invariant() + ": " + breach.says()));
    }
  }

  private String json(FlightFile flight, List<Chapter> chapters) {
    JsonArray records = new JsonArray();
    chapters.forEach(chapter -> records.add(json(chapter)));
    return new JsonObject().put("torn", flight.torn()).put("records", records).encodePrettily();
  }

  private static JsonObject json(Chapter chapter) {
    JsonArray connections = new JsonArray();
    for (ConnectionTimeline tale : chapter.tales) {
      JsonArray steps = new JsonArray();
      tale.entries()
          .forEach(entry -> steps.add(new JsonObject()
              .put("number", entry.number())
              .put("at", entry.at())
              .put("says", EntryFormatter.of(entry))));
      connections.add(new JsonObject()
          .put("token", tale.token() == null ? null : tale.token().text())
          .put("peer", tale.peer() == null ? null : tale.peer().toString())
          .put("steps", steps));
    }
    JsonArray broken = new JsonArray();
    chapter.breaches.forEach(breach -> broken.add(new JsonObject()
        .put("invariant", lower(breach.invariant().name()))
        .put("number", breach.entry().number())
        .put("says", breach.says())));
    return new JsonObject()
        .put("node", chapter.record.header().node())
        .put("server", chapter.record.header().server())
        .put("at", chapter.record.header().at())
        .put("wallMillis", chapter.record.header().wallMillis())
        .put("connections", connections)
        .put("broken", broken);
  }

  private static String lower(String text) {
    return text.toLowerCase(Locale.ROOT);
  }
}
