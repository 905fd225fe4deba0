package io.fencewire.sim.proof;

import static org.assertj.core.api.Assertions.assertThat;

import io.fencewire.sim.SeededChoices;
import io.fencewire.sim.Silence;
import io.fencewire.sim.Trace;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Test;

/** Workers restart under load. -Dsim.times=10 runs ten times as many seeds. */
class DrainSchedulesTest {
  private static final int SCHEDULES = 40 * Integer.getInteger("sim.times", 1);

  private final Silence silence = new Silence();

  @AfterEach
  void restoreLogging() {
    silence.close();
  }

  @Test
  void noJobFailsOrRunsTwice() {
    Finding finding =
        new Campaign(Schedules.named("drain"), 2).run(0, SCHEDULES).finding();

    if (finding != null) {
      System.out.println(trace(finding.seed()));
    }
    assertThat(finding == null ? "" : finding.line()).isEmpty();
  }

  @Test
  void aSeedGivesTheSameTraceEachTime() {
    assertThat(trace(0)).contains("has drained", "jobs are done").isEqualTo(trace(0));
  }

  private static String trace(long seed) {
    Trace trace = Trace.told();
    Trial.of(Schedules.named("drain").get(), new SeededChoices(seed), trace);
    return trace.text();
  }
}
