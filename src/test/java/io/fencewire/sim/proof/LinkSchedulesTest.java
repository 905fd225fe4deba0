package io.fencewire.sim.proof;

import static org.assertj.core.api.Assertions.assertThat;

import io.fencewire.sim.SeededChoices;
import io.fencewire.sim.Silence;
import io.fencewire.sim.Trace;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Test;

/** A node on a slow link. -Dsim.times=10 runs ten times as many seeds. */
class LinkSchedulesTest {
  private static final int SCHEDULES = 40 * Integer.getInteger("sim.times", 1);

  private final Silence silence = new Silence();

  @AfterEach
  void restoreLogging() {
    silence.close();
  }

  @Test
  void noScheduleBreaksARule() {
    Finding finding =
        new Campaign(Schedules.named("links"), 2).run(0, SCHEDULES).finding();

    if (finding != null) {
      System.out.println(trace(finding.seed()));
    }
    assertThat(finding == null ? "" : finding.line()).isEmpty();
  }

  @Test
  void aSeedGivesTheSameTraceEachTime() {
    assertThat(trace(0)).contains("RTT", "done").isEqualTo(trace(0));
  }

  private static String trace(long seed) {
    Trace trace = Trace.told();
    Trial.of(Schedules.named("links").get(), new SeededChoices(seed), trace);
    return trace.text();
  }
}
