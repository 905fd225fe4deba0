package io.fencewire.sim.proof;

import io.fencewire.sim.MatrixCell;
import io.fencewire.sim.MatrixSchedule;
import io.fencewire.sim.MatrixSchedule.Measurement;
import io.fencewire.sim.SeededChoices;
import io.fencewire.sim.Silence;
import io.fencewire.sim.Trace;
import io.fencewire.sim.Violation;
import java.util.concurrent.atomic.AtomicReference;
import java.util.regex.Pattern;
import java.util.stream.LongStream;
import org.jspecify.annotations.Nullable;

/** Runs cells of the matrix, and prints a line for each. It exits with 1 if one fails. */
final class MatrixCommand {
  private MatrixCommand() {}

  /** The outcome of one seed. */
  record CellResult(long seed, @Nullable Violation violation, Measurement measurement) {
    static CellResult of(long seed, Trace trace) {
      AtomicReference<Measurement> measured = new AtomicReference<>(new Measurement(-1, 0, 0));
      Trial trial = Trial.of(new MatrixSchedule(measured::set), new SeededChoices(seed), trace);
      return new CellResult(seed, trial.violation(), measured.get());
    }

    /** The cell, the seed, the time and bytes until recovery, overtaken messages, and the verdict. */
    String line() {
      MatrixCell cell = MatrixCell.ofSeed(seed);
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
   * expression runs that seed, with its trace.
   */
  public static void main(String[] args) {
    Silence.forGood();
    boolean isSeed = args[0].matches("\\d+");
    long[] seeds = isSeed
        ? new long[] {Long.parseLong(args[0])}
        : seeds(
            args[0],
            args.length > 2 ? Long.parseLong(args[2]) : 0,
            args.length > 1 ? Long.parseLong(args[1]) : 1);
    int failures = 0;
    for (long seed : seeds) {
      Trace trace = isSeed ? Trace.told() : Trace.silent();
      CellResult result = CellResult.of(seed, trace);
      System.out.println(trace.text() + result.line());
      failures += result.violation() == null ? 0 : 1;
    }
    System.out.println(failures + " of " + seeds.length + " seeds fail");
    System.exit(failures == 0 && seeds.length > 0 ? 0 : 1);
  }

  /** The seeds of the cells whose names contain a match. */
  static long[] seeds(String regex, long firstRound, long rounds) {
    Pattern pattern = Pattern.compile(regex);
    int cells = MatrixCell.ALL.size();
    return LongStream.range(firstRound * cells, (firstRound + rounds) * cells)
        .filter(seed -> pattern.matcher(MatrixCell.ofSeed(seed).toString()).find())
        .toArray();
  }
}
