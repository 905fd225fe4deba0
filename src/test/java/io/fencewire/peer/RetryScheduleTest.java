package io.fencewire.peer;

import static org.assertj.core.api.Assertions.assertThat;

import java.util.stream.IntStream;
import org.junit.jupiter.api.Test;

class RetryScheduleTest {
  private static final long SECOND = 1_000_000_000L;

  private final RetrySchedule schedule = new RetrySchedule(0);

  private int lastOf(int diallers, long now) {
    return IntStream.range(0, diallers)
        .map(one -> schedule.nextWaitMillis(now))
        .reduce(0, (earlier, later) -> later);
  }

  @Test
  void aCrowdIsSpreadAndALoneDiallerHardlyWaits() {
    assertThat(lastOf(5_000, 0)).isEqualTo(20_000);
    assertThat(lastOf(1, 21 * SECOND)).isEqualTo(4);
  }

  @Test
  void aFasterNodeAsksForShorterWaits() {
    IntStream.range(0, 800).forEach(one -> schedule.handshakeEnded(SECOND / 2));

    assertThat(lastOf(5_000, SECOND)).isEqualTo(5_000);
  }

  @Test
  void diallersThatDoNotWaitCantPushOthersToTheLimit() {
    int[] waits =
        IntStream.range(0, 75_000).map(one -> schedule.nextWaitMillis(0)).toArray();

    assertThat(IntStream.of(waits).max()).hasValue(RetrySchedule.WAIT_MILLIS_MAX);
    assertThat(IntStream.of(waits).filter(wait -> wait <= 3_000).count())
        .isEqualTo(waits.length / 10);
  }
}
