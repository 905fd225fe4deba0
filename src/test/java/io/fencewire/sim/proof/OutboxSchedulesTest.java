package io.fencewire.sim.proof;

import static io.fencewire.sim.proof.ScheduleAssertions.assertNoViolation;

import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

class OutboxSchedulesTest {
  @Test
  @Tag("slow")
  void noScheduleBreaksARule() {
    assertNoViolation(Schedules.named("outbox"), 20);
  }
}
