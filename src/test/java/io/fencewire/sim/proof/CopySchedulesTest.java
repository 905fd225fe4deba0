package io.fencewire.sim.proof;

import static org.assertj.core.api.Assertions.assertThat;

import io.fencewire.sim.SeededChoices;
import io.fencewire.sim.Silence;
import io.fencewire.sim.Trace;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Test;

/** Acknowledged copies exist, and survive lost disks. -Dsim.times=25 runs 1,000 seeds. */
class CopySchedulesTest {
  private static final int SCHEDULES = 40 * Integer.getInteger("sim.times", 1);

  private final Silence silence = new Silence();

  @AfterEach
  void restoreLogging() {
    silence.close();
  }

  @Test
  void noScheduleBreaksARule() {
    Finding finding =
        new Campaign(Schedules.named("copies"), 2).run(0, SCHEDULES).finding();
    if (finding != null) {
      System.out.println(trace(finding.seed()));
    }
    assertThat(finding == null ? "" : finding.line()).isEmpty();
  }

  private static String trace(long seed) {
    Trace trace = Trace.told();
    Trial.of(Schedules.named("copies").get(), new SeededChoices(seed), trace);
    return trace.text();
  }
}
