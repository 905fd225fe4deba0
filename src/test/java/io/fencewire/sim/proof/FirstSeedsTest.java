package io.fencewire.sim.proof;

import static io.fencewire.sim.proof.ScheduleAssertions.assertNoViolation;

import java.util.stream.Stream;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.MethodSource;

/** The gate's sample of the simulator: the first three seeds of every schedule. */
@Tag("slow")
class FirstSeedsTest {
  private static final int SEEDS = 3;

  /** The gate runs more seeds of {@code presets} in a step of its own. */
  static Stream<String> schedules() {
    return Schedules.names().stream().filter(name -> !name.equals("presets"));
  }

  @ParameterizedTest
  @MethodSource("schedules")
  void noScheduleBreaksARule(String name) {
    assertNoViolation(Schedules.named(name), SEEDS);
  }
}
