package io.fencewire.sim.proof;

import static org.assertj.core.api.Assertions.assertThat;

import io.fencewire.sim.Schedule;
import io.fencewire.sim.SeededChoices;
import io.fencewire.sim.Silence;
import io.fencewire.sim.Trace;
import java.util.List;
import java.util.function.Supplier;

/** Runs a sample of schedules in a test. -Dsim.times=10 runs ten times as many seeds. */
final class ScheduleAssertions {
  private static final int TIMES = Integer.getInteger("sim.times", 1);

  private ScheduleAssertions() {}

  /** Fails with the seed of the first violation, and prints its trace. */
  static void assertNoViolation(Supplier<Schedule> kind) {
    assertNoViolation(kind, 40);
  }

  /** The same for so many schedules. */
  static void assertNoViolation(Supplier<Schedule> kind, int schedules) {
    assertNoViolation(kind, 0, (long) schedules * TIMES);
  }

  /** The same, but only these rules are checked, besides crashes, hangs and determinism. */
  static void assertNoViolation(Supplier<Schedule> kind, int schedules, List<String> rules) {
    assertNoViolation(() -> kind.get().checking(rules), schedules);
  }

  /** The same for the seeds from the first one up to the end, which is excluded. */
  static void assertNoViolation(Supplier<Schedule> kind, long first, long end) {
    Finding finding;
    Silence silence = new Silence();
    try {
      finding = new Campaign(kind, 2).run(first, end).finding();
    } finally {
      silence.close();
    }
    if (finding != null) {
      System.out.println(trace(kind, finding.seed()));
    }
    assertThat(finding == null ? "" : finding.line()).isEmpty();
  }

  /** Fails unless two runs of a seed give the same trace, with these lines. */
  static void assertRepeatable(Supplier<Schedule> kind, long seed, String... lines) {
    assertThat(trace(kind, seed)).as("seed %d", seed).contains(lines).isEqualTo(trace(kind, seed));
  }

  private static String trace(Supplier<Schedule> kind, long seed) {
    Trace trace = Trace.told();
    Silence silence = new Silence();
    try {
      Trial.of(kind.get(), new SeededChoices(seed), trace);
    } finally {
      silence.close();
    }
    return trace.text();
  }
}
