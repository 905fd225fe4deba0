package io.fencewire.sim.proof;

import static org.assertj.core.api.Assertions.assertThat;

import io.fencewire.sim.SeededChoices;
import io.fencewire.sim.Silence;
import io.fencewire.sim.Trace;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Test;

/** Replays, readers and tables converge under faults. -Dsim.times=10 runs ten times as many seeds. */
class ReplicaSchedulesTest {
  private static final int SCHEDULES = 40 * Integer.getInteger("sim.times", 1);

  private final Silence silence = new Silence();

  @AfterEach
  void restoreLogging() {
    silence.close();
  }

  @Test
  void noScheduleBreaksARule() {
    Finding finding =
        new Campaign(Schedules.named("replica"), 2).run(0, SCHEDULES).finding();

    if (finding != null) {
      System.out.println(trace(finding.seed()));
    }
    assertThat(finding == null ? "" : finding.line()).isEmpty();
  }

  @Test
  void aSeedGivesTheSameTraceEachTime() {
    for (long seed = 0; seed < 4; seed++) {
      assertThat(trace(seed)).as("seed " + seed).contains("converged").isEqualTo(trace(seed));
    }
  }

  private static String trace(long seed) {
    Trace trace = Trace.told();
    Trial.of(Schedules.named("replica").get(), new SeededChoices(seed), trace);
    return trace.text();
  }
}
