package io.fencewire.server;

import static org.assertj.core.api.Assertions.assertThat;

import io.fencewire.peer.CloseReason;
import org.junit.jupiter.api.Test;

/** Refused commands are logged, and can't fill the disk. */
class LogRateLimiterTest {
  private final LogRateLimiter limit = new LogRateLimiter();

  @Test
  void oneLineForEachReasonInTenSecondsWhichSaysHowManyWereLeftOut() {
    assertThat(limit.take(CloseReason.TLS_FAILED, -5)).isZero();
    assertThat(limit.take(CloseReason.TLS_FAILED, 0)).isEqualTo(-1);
    assertThat(limit.take(CloseReason.PLAIN_ON_TLS, 0)).isZero();
    assertThat(limit.take(CloseReason.TLS_FAILED, LogRateLimiter.INTERVAL_NANOS - 6))
        .isEqualTo(-1);

    assertThat(limit.take(CloseReason.TLS_FAILED, LogRateLimiter.INTERVAL_NANOS))
        .isEqualTo(2);
    assertThat(limit.take(CloseReason.TLS_FAILED, 2 * LogRateLimiter.INTERVAL_NANOS))
        .isZero();
  }
}
