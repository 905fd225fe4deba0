package io.fencewire.common;

import static org.assertj.core.api.Assertions.assertThat;

import java.util.List;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

class SleepClockTest {
  private long monotonic = -5_000;
  private long wall = 1_800_000_000_000L;
  private long boot = 90_000;
  private long pauseAtNextRead;

  private SleepClock clock(boolean hasBootClock) {
    return new SleepClock(
        () -> monotonic * 1_000_000,
        this::readWall,
        () -> hasBootClock ? boot : SleepClock.UNKNOWN);
  }

  private long readWall() {
    monotonic += pauseAtNextRead;
    wall += pauseAtNextRead;
    boot += pauseAtNextRead;
    pauseAtNextRead = 0;
    return wall;
  }

  @ParameterizedTest
  @CsvSource({
    "true, 8000, 8000, 8000",
    "true, 8000, 0, 0",
    "true, -3000, 8000, 8000",
    "false, 8000, 0, 8000",
    "false, -8000, 0, 0"
  })
  void eachStepCountsOnce(boolean hasBootClock, long wallStep, long bootStep, long slept) {
    SleepClock clock = clock(hasBootClock);
    for (int times = 1; times <= 2; times++) {
      wall += wallStep;
      boot += bootStep;
      assertThat(List.of(clock.sleptNanos(), clock.sleptNanos()))
          .containsOnly(times * slept * 1_000_000);
    }
  }

  @Test
  void aPauseBetweenTwoReadingsIsNoStep() {
    pauseAtNextRead = 5_000;
    SleepClock clock = clock(false);
    wall += 8_000;

    assertThat(clock.sleptNanos()).isEqualTo(8_000_000_000L);
  }
}
