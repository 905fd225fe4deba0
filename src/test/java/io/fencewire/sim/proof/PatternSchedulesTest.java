package io.fencewire.sim.proof;

import static io.fencewire.sim.proof.ScheduleAssertions.assertNoViolation;

import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

/** A pattern delivers what the readers of its topics do. */
@Tag("slow")
class PatternSchedulesTest {
  @Test
  void noScheduleBreaksARule() {
    assertNoViolation(Schedules.named("patterns"), 20);
  }
}
