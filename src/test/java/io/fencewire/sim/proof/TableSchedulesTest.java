package io.fencewire.sim.proof;

import static io.fencewire.sim.proof.ScheduleAssertions.assertNoViolation;

import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

/** A table reports the values that it lacks, and applies them when it can. */
class TableSchedulesTest {
  @Test
  @Tag("slow")
  void noScheduleBreaksARule() {
    assertNoViolation(Schedules.named("tables"), 8);
  }
}
