package io.fencewire.sim.proof;

import static io.fencewire.sim.proof.ScheduleAssertions.assertNoViolation;

import io.fencewire.sim.ExpirySchedule;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

/** A message is handled in time, or reported as expired. */
class ExpirySchedulesTest {
  @Test
  @Tag("slow")
  void noScheduleBreaksARule() {
    assertNoViolation(ExpirySchedule::new, 20);
  }
}
