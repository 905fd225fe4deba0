package io.fencewire.bench.nats;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.stream.Stream;

/**
 * Runs the rows for Fencewire, NATS and a plain socket. {@code src/bench/nats/run} starts it, in a folder with the classes and a certificate.
 */
public final class NatsBenchmark {
  private final long begun = System.nanoTime();
  private final ComparisonTable table = new ComparisonTable();
  private final ComparisonSettings settings;
  private final List<ContenderProcesses> contenders;

  private NatsBenchmark(ComparisonSettings settings) {
    this.settings = settings;
    contenders = Stream.of(ContenderKind.values())
        .filter(settings::includes)
        .map(kind -> new ContenderProcesses(new ContenderLauncher(kind, settings)))
        .toList();
  }

  /** Takes the program's jar, the folder with the NATS programs, and the rows. */
  public static void main(String[] args) throws IOException, InterruptedException {
    List<ComparisonRow> all = List.of(ComparisonRow.values());
    List<String> labels = all.stream().map(ComparisonRow::label).toList();
    List<String> named = List.of(args).subList(2, args.length);
    if (!labels.containsAll(named)) {
      refuse("the rows are: " + String.join(" ", labels));
    }
    var benchmark =
        new NatsBenchmark(ComparisonSettings.fromEnvironment(Path.of(args[0]), Path.of(args[1])));
    if (benchmark.contenders.isEmpty()) {
      refuse("BENCH_ONLY must name Fencewire, Nats or Socket");
    }
    List<ComparisonRow> rows =
        named.stream().map(label -> all.get(labels.indexOf(label))).toList();
    benchmark.run(rows.isEmpty() ? all : rows);
    System.exit(benchmark.table.hasFailures() ? 1 : 0);
  }

  private static void refuse(String why) {
    System.err.println(why);
    System.exit(2);
  }

  private void run(List<ComparisonRow> rows) throws IOException, InterruptedException {
    table.printHead();
    for (ComparisonRow row : rows) {
      runRow(new RowSchedule(row, settings));
    }
    for (ContenderProcesses side : contenders) {
      side.stop();
    }
    table.printSummary(
        elapsedSeconds(), Files.readString(Path.of("/proc/loadavg")).split(" ", -1)[0]);
  }

  /** After the warm-up the contenders take turns, in an order that rotates. */
  private void runRow(RowSchedule schedule) throws InterruptedException {
    ComparisonRow row = schedule.row();
    List<ContenderProcesses> sides =
        contenders.stream().filter(side -> row.has(side.kind())).toList();
    List<RowEntrant> entrants = new ArrayList<>();
    RowResults results = new RowResults();
    ContenderKind current = ContenderKind.FENCEWIRE;
    try {
      for (ContenderProcesses side : sides) {
        current = side.kind();
        side.start(row);
        RowEntrant entrant = new RowEntrant(row, side);
        entrant.warm(schedule.warmSeconds());
        entrants.add(entrant);
      }
      for (int round = 0; round < schedule.rounds(); round++) {
        for (int i = 0; i < entrants.size(); i++) {
          RowEntrant entrant = entrants.get((round + i) % entrants.size());
          current = entrant.kind();
          results.add(current, entrant.measure());
        }
      }
      for (RowEntrant entrant : entrants) {
        current = entrant.kind();
        entrant.finish();
      }
      table.print(schedule, results);
    } catch (IOException problem) {
      table.printFailure(row, current, problem);
      for (ContenderProcesses side : sides) {
        side.stop();
      }
    }
  }

  private double elapsedSeconds() {
    return (System.nanoTime() - begun) / 1e9;
  }
}
