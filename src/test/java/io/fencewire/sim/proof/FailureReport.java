package io.fencewire.sim.proof;

import io.fencewire.sim.Schedule;
import io.fencewire.sim.SeededChoices;
import io.fencewire.sim.Trace;
import java.util.List;
import java.util.Set;

/** Describes a failing seed by its minimised choices and their trace. */
final class FailureReport {
  private static final int TRIES_MIN = 100;
  private static final int TRIES_MAX = 5_000;

  /** How long a failure is shrunk; 0 keeps it as it is. */
  private static final long SHRINK_SECONDS = Long.getLong("proof.shrink.seconds", 20);

  private static final Set<String> UNSHRINKABLE = Set.of(Campaign.DETERMINISM, Campaign.HANG);

  private FailureReport() {}

  static String text(Schedule schedule, Finding finding) {
    String rule = finding.violation().rule();
    Replay replay = Replay.of(List.of(), finding.schedule(), rule, shrunk(schedule, finding));
    Trace trace = Trace.told();
    Trial trial = replay.run(schedule, trace);
    return "%s%n%n%s%n%s%n%s%n"
        .formatted(finding.line(), replay.text(), trace.text(), trial.violation());
  }

  private static int[] shrunk(Schedule schedule, Finding finding) {
    String rule = finding.violation().rule();
    if (UNSHRINKABLE.contains(rule)) {
      return new int[0];
    }
    long start = System.nanoTime();
    SeededChoices choices = new SeededChoices(finding.seed());
    Trial.of(schedule, choices, Trace.silent());
    if (SHRINK_SECONDS == 0) {
      return choices.picks();
    }
    long tries = SHRINK_SECONDS * 1_000_000_000L / Math.max(1, System.nanoTime() - start);
    return new Shrinker(schedule, rule, (int) Math.min(TRIES_MAX, Math.max(TRIES_MIN, tries)))
        .shrink(choices.picks());
  }
}
