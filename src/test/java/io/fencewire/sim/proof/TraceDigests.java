package io.fencewire.sim.proof;

import io.fencewire.sim.SeededChoices;
import io.fencewire.sim.Silence;
import io.fencewire.sim.Trace;
import java.util.Arrays;
import java.util.List;

/**
 * Prints a line for each schedule: its trace digest, and the rule that it breaks, if any. A
 * refactoring leaves the output equal.
 */
final class TraceDigests {
  private TraceDigests() {}

  /** Takes the first seed, the number of seeds, and optionally the schedules; else all. */
  public static void main(String[] args) {
    Silence.forGood();
    long first = Long.parseLong(args[0]);
    long end = first + Long.parseLong(args[1]);
    List<String> kinds =
        args.length > 2 ? List.of(args).subList(2, args.length) : Schedules.names();
    for (String kind : kinds) {
      for (long seed = first; seed < end; seed++) {
        System.out.println(line(kind, seed));
      }
    }
  }

  /** The choices count too: each packet's delay is one, so they show what the trace leaves out. */
  static String line(String kind, long seed) {
    SeededChoices choices = new SeededChoices(seed);
    Trial trial = Trial.of(Schedules.named(kind).get(), choices, Trace.silent());
    return "%s %d %016x %08x %s"
        .formatted(
            kind,
            seed,
            trial.digest(),
            Arrays.hashCode(choices.picks()),
            trial.violation() == null ? "ok" : trial.violation());
  }
}
