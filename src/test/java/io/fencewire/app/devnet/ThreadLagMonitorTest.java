package io.fencewire.app.devnet;

import static org.assertj.core.api.Assertions.assertThat;

import org.junit.jupiter.api.Test;

class ThreadLagMonitorTest {
  private static final long SECOND = 1_000_000_000L;

  private final ThreadLagMonitor lateness = new ThreadLagMonitor();

  @Test
  void whatIsDoneSoonEnoughIsNotLate() {
    lateness.done(SECOND, SECOND + ThreadLagMonitor.HARMLESS_NANOS - 1);
    assertThat(lateness.total()).isZero();
    lateness.done(SECOND, SECOND + ThreadLagMonitor.HARMLESS_NANOS);
    assertThat(lateness.total()).isEqualTo(ThreadLagMonitor.HARMLESS_NANOS);
  }

  @Test
  void aTimeInWhichTwoLoopsWereLateCountsOnce() {
    lateness.done(10 * SECOND, 12 * SECOND);
    lateness.done(15 * SECOND, 16 * SECOND);
    lateness.done(11 * SECOND, 14 * SECOND);
    assertThat(lateness.total()).isEqualTo(5 * SECOND);
    lateness.done(9 * SECOND, 20 * SECOND);
    assertThat(lateness.total()).isEqualTo(11 * SECOND);
  }

  @Test
  void onlyWhatLiesWithinATimeCountsForIt() {
    lateness.done(10 * SECOND, 12 * SECOND);
    lateness.done(15 * SECOND, 16 * SECOND);
    assertThat(lateness.within(0, 10 * SECOND)).isZero();
    assertThat(lateness.within(11 * SECOND, 20 * SECOND)).isEqualTo(2 * SECOND);
    assertThat(lateness.within(12 * SECOND, 15 * SECOND)).isZero();
  }

  @Test
  void whatIsForgottenStaysInTheTotal() {
    for (long second = 0; second < 1_000; second += 2) {
      lateness.done(second * SECOND, (second + 1) * SECOND);
    }
    assertThat(lateness.within(0, 800 * SECOND)).isZero();
    assertThat(lateness.total()).isEqualTo(500 * SECOND);
  }
}
