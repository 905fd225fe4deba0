package io.fencewire.sim.proof;

import static io.fencewire.sim.proof.ScheduleAssertions.assertNoViolation;
import static io.fencewire.sim.proof.ScheduleAssertions.assertRepeatable;

import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

/** Replays, readers and tables converge under faults. */
class ReplicaSchedulesTest {
  @Test
  @Tag("slow")
  void noScheduleBreaksARule() {
    assertNoViolation(Schedules.named("replica"));
  }

  @Test
  @Tag("slow")
  void aSeedGivesTheSameTraceEachTime() {
    for (long seed = 0; seed < 4; seed++) {
      assertRepeatable(Schedules.named("replica"), seed, "converged");
    }
  }
}
