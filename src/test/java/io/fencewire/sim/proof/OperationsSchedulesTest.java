package io.fencewire.sim.proof;

import static io.fencewire.sim.proof.ScheduleAssertions.assertNoViolation;

import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

/** Every acknowledged message is handled, or its loss is reported. */
class OperationsSchedulesTest {
  @Test
  @Tag("slow")
  void noScheduleBreaksARule() {
    assertNoViolation(Schedules.named("operations"));
  }
}
