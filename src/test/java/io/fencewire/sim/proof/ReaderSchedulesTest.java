package io.fencewire.sim.proof;

import static org.assertj.core.api.Assertions.assertThat;

import io.fencewire.sim.ReaderSchedule;
import io.fencewire.sim.SeededChoices;
import io.fencewire.sim.Silence;
import io.fencewire.sim.Trace;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Test;

/** No message is lost between a reader and its dead letters. -Dsim.times=10 runs ten times as many seeds. */
class ReaderSchedulesTest {
  private static final int SCHEDULES = 40 * Integer.getInteger("sim.times", 1);

  private final Silence silence = new Silence();

  @AfterEach
  void restoreLogging() {
    silence.close();
  }

  @Test
  void noScheduleBreaksARule() {
    Finding finding = new Campaign(ReaderSchedule::new, 2).run(0, SCHEDULES).finding();

    if (finding != null) {
      Trace trace = Trace.told();
      Trial.of(new ReaderSchedule(), new SeededChoices(finding.seed()), trace);
      System.out.println(trace.text());
    }
    assertThat(finding == null ? "" : finding.line()).isEmpty();
  }
}
