package io.fencewire.storage.copy;

import static org.assertj.core.api.Assertions.assertThat;

import org.junit.jupiter.api.Test;

/** A log that gets one message a second for a day. */
class PublishTimesTest {
  private static final long DAY = 86_400;

  @Test
  void aReplicaThatKeepsUpLeavesRecentTimesExact() {
    assertThat(publish(2).timeOf(DAY - 2)).isEqualTo((DAY - 2) * 1_000);
  }

  @Test
  void aReplicaThatIsTenMinutesBehindSeemsLittleOlder() {
    long age = DAY - publish(600).timeOf(DAY - 600) / 1_000;
    assertThat(age).isBetween(600L, 750L);
  }

  @Test
  void aMessageThatLosesItsCopyHasTheOldestKnownTime() {
    assertThat(publish(2).timeOf(1)).isBetween((DAY - PublishTimes.MARKS_MAX) * 1_000, DAY * 1_000);
  }

  private static PublishTimes publish(long lag) {
    PublishTimes times = new PublishTimes();
    for (long number = 1; number <= DAY; number++) {
      long oldest = number - lag;
      times.add(number, number * 1_000, () -> oldest);
    }
    return times;
  }
}
