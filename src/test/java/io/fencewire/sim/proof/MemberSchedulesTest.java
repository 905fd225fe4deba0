package io.fencewire.sim.proof;

import static io.fencewire.sim.proof.ScheduleAssertions.assertNoViolation;
import static io.fencewire.sim.proof.ScheduleAssertions.assertRepeatable;

import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

/** The members of a private network agree on what is valid, whatever they accepted before. */
class MemberSchedulesTest {
  @Test
  @Tag("slow")
  void noScheduleBreaksARule() {
    assertNoViolation(Schedules.named("members"));
  }

  @Test
  @Tag("slow")
  void aSeedGivesTheSameTraceTwice() {
    assertRepeatable(Schedules.named("members"), 1, "has policy 1.2", "all agree");
  }

  @Test
  @Tag("slow")
  void noSequenceOfCommandsLeavesTheModel() {
    assertNoViolation(Schedules.named("owner"), 16);
  }
}
