package io.fencewire.sim.proof;

import static io.fencewire.sim.proof.ScheduleAssertions.assertNoViolation;
import static io.fencewire.sim.proof.ScheduleAssertions.assertRepeatable;

import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

/** Workers restart under load. */
class DrainSchedulesTest {
  @Test
  @Tag("slow")
  void noJobFailsOrRunsTwice() {
    assertNoViolation(Schedules.named("drain"));
  }

  @Test
  void aSeedGivesTheSameTraceEachTime() {
    assertRepeatable(Schedules.named("drain"), 0, "has drained", "jobs are done");
  }
}
