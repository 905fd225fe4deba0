package io.fencewire.sim.proof;

import io.fencewire.sim.StandbySchedule;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

/** A group with standby hubs loses no message and no dead letter, and ends with one active hub. */
class StandbySchedulesTest {
  @Test
  @Tag("slow")
  void noScheduleBreaksARule() {
    ScheduleAssertions.assertNoViolation(StandbySchedule::new, 30);
  }
}
