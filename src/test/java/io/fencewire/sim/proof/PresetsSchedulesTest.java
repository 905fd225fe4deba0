package io.fencewire.sim.proof;

import static io.fencewire.sim.proof.ScheduleAssertions.assertNoViolation;
import static io.fencewire.sim.proof.ScheduleAssertions.assertRepeatable;

import java.util.List;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

@Tag("slow")
class PresetsSchedulesTest {
  /** The product breaks the other rules, as docs/internals/testing.md lists. A rule joins these with its last fix. */
  private static final List<String> HOLDING_RULES = List.of(
      "PR1", "PR2", "PR3", "PR4", "PR5", "PR6", "PR7", "PR8", "PR14", "PR15", "PR16", "PR17",
      "PR18", "PR19", "PR20", "PR21");

  @Test
  void noScheduleBreaksARuleThatHolds() {
    assertNoViolation(Schedules.named("presets"), 20, HOLDING_RULES);
  }

  @Test
  void aSeedTakesTheSameCourseTwice() {
    assertRepeatable(
        () -> Schedules.named("presets").get().checking(HOLDING_RULES),
        0,
        "\"preset\":\"hub\"",
        "the group billing handles",
        "the run ends with");
  }
}
