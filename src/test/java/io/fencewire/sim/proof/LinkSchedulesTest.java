package io.fencewire.sim.proof;

import static io.fencewire.sim.proof.ScheduleAssertions.assertNoViolation;
import static io.fencewire.sim.proof.ScheduleAssertions.assertRepeatable;

import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

/** A node on a slow link. */
class LinkSchedulesTest {
  @Test
  @Tag("slow")
  void noScheduleBreaksARule() {
    assertNoViolation(Schedules.named("links"));
  }

  @Test
  void aSeedGivesTheSameTraceEachTime() {
    assertRepeatable(Schedules.named("links"), 0, "RTT", "done");
  }
}
