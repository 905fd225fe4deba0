package io.fencewire.sim.proof;

import static io.fencewire.sim.proof.ScheduleAssertions.assertNoViolation;

import org.junit.jupiter.api.Tag;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.MethodSource;

/** The gate's sample of the simulator: the first seed of every schedule, and the first eight of {@code presets}. */
@Tag("slow")
class FirstSeedsTest {
  @ParameterizedTest
  @MethodSource("io.fencewire.sim.proof.Schedules#names")
  void noScheduleBreaksARule(String name) {
    assertNoViolation(Schedules.named(name), name.equals("presets") ? 8 : 1);
  }
}
