package io.fencewire.sim.proof;

import io.fencewire.sim.MatrixCell;
import io.fencewire.sim.MatrixSchedule;
import io.fencewire.sim.MatrixSchedule.Measurement;
import io.fencewire.sim.SeededChoices;
import io.fencewire.sim.Silence;
import io.fencewire.sim.Trace;
import io.fencewire.sim.Violation;
import java.util.List;
import java.util.concurrent.atomic.AtomicReference;
import java.util.regex.Pattern;
import java.util.stream.LongStream;
import org.jspecify.annotations.Nullable;

/** Runs cells of the matrix, and prints a line for each. It exits with 1 if one fails. */
final class MatrixCommand {
  private MatrixCommand() {}

  /** The outcome of one seed. */
  record CellResult(
      MatrixCell cell, long seed, @Nullable Violation violation, Measurement measurement) {
    static CellResult of(long seed, Trace trace) {
      return of(MatrixCell.ALL, seed, trace);
    }

    static CellResult of(List<MatrixCell> cells, long seed, Trace trace) {
      AtomicReference<Measurement> measured = new AtomicReference<>(new Measurement(-1, 0, 0));
      Trial trial =
          Trial.of(new MatrixSchedule(cells, measured::set), new SeededChoices(seed), trace);
      return new CellResult(
          cells.get(Math.floorMod(seed, cells.size())), seed, trial.violation(), measured.get());
    }

    /** The cell, the seed, the time and bytes until recovery, overtaken messages, and the verdict. */
    String line() {

      return "%-52s %6d %7s s %8d B %2d overtaken  %s"
          .formatted(
              cell,
              seed,
              measurement.recoveryNanos() < 0
                  ? "-"
                  : "%.1f".formatted(measurement.recoveryNanos() / 1e9),
              measurement.bytes(),
              measurement.overtaken(),
              violation == null ? "ok" : violation.toString().replace(cell + ": ", ""));
    }
  }

  /**
   * Takes a regular expression that is searched in the cells' names, and optionally the number of
   * rounds and the first one. Each round has a new seed for every cell. A number in place of the
   * expression runs that seed, with its trace; before the word {@code failover}, a seed of those cells.
   */
  public static void main(String[] args) {
    Silence.forGood();
    boolean isSeed = args[0].matches("\\d+");
    int runs = 0;
    int failures = 0;
    for (List<MatrixCell> cells : isSeed
        ? List.of(args.length > 1 ? MatrixCell.FAILOVER : MatrixCell.ALL)
        : List.of(MatrixCell.ALL, MatrixCell.FAILOVER)) {
      long[] seeds = isSeed
          ? new long[] {Long.parseLong(args[0])}
          : seeds(
              cells,
              args[0],
              args.length > 2 ? Long.parseLong(args[2]) : 0,
              args.length > 1 ? Long.parseLong(args[1]) : 1);
      for (long seed : seeds) {
        Trace trace = isSeed ? Trace.told() : Trace.silent();
        CellResult result = CellResult.of(cells, seed, trace);
        System.out.println(trace.text() + result.line());
        runs++;
        failures += result.violation() == null ? 0 : 1;
      }
    }
    System.out.println(failures + " of " + runs + " seeds fail");
    System.exit(failures == 0 && runs > 0 ? 0 : 1);
  }

  /** The seeds of the cells whose names contain a match. */
  static long[] seeds(List<MatrixCell> cells, String regex, long firstRound, long rounds) {
    Pattern pattern = Pattern.compile(regex);
    return LongStream.range(firstRound * cells.size(), (firstRound + rounds) * cells.size())
        .filter(seed -> pattern
            .matcher(cells.get(Math.floorMod(seed, cells.size())).toString())
            .find())
        .toArray();
  }
}
