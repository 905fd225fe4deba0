package io.fencewire.sim.proof;

import static org.assertj.core.api.Assertions.assertThat;

import io.fencewire.sim.Silence;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

/**
 * Many newcomers who know one node, peers who come and go all the time, and nodes of several
 * servers: no rule is ever broken.
 */
class CrowdSchedulesTest {
  private static final long TIMES = Integer.getInteger("sim.times", 1);

  private final Silence silence = new Silence();

  @AfterEach
  void speak() {
    silence.close();
  }

  @ParameterizedTest
  @CsvSource({"crowd, 3", "company, 1", "loops, 100"})
  @Tag("slow")
  void noScheduleBreaksARule(String name, int schedules) {
    Finding finding =
        new Campaign(Schedules.named(name), 2).run(0, schedules * TIMES).finding();
    assertThat(finding == null ? "" : finding.line()).isEmpty();
  }
}
