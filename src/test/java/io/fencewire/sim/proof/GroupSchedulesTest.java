package io.fencewire.sim.proof;

import io.fencewire.sim.GroupSchedule;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

/** A consumer group loses nothing, keeps the order per key, and serves no stranger. */
class GroupSchedulesTest {
  @Test
  @Tag("slow")
  void noScheduleBreaksARule() {
    ScheduleAssertions.assertNoViolation(GroupSchedule::new, 40);
  }
}
