package io.fencewire.sim.proof;

import static io.fencewire.sim.proof.ScheduleAssertions.assertNoViolation;
import static io.fencewire.sim.proof.ScheduleAssertions.assertRepeatable;

import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

@Tag("slow")
class PresetsSchedulesTest {
  @Test
  void noScheduleBreaksARule() {
    assertNoViolation(Schedules.named("presets"), 20);
  }

  @Test
  void aSeedTakesTheSameCourseTwice() {
    assertRepeatable(
        Schedules.named("presets"),
        0,
        "\"preset\":\"hub\"",
        "the group billing handles",
        "the run ends with");
  }
}
