package io.fencewire.sim.proof;

import static io.fencewire.sim.proof.ScheduleAssertions.assertNoViolation;

import io.fencewire.sim.ReaderSchedule;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

/** No message is lost between a reader and its dead letters. */
class ReaderSchedulesTest {
  @Test
  @Tag("slow")
  void noScheduleBreaksARule() {
    assertNoViolation(ReaderSchedule::new);
  }
}
