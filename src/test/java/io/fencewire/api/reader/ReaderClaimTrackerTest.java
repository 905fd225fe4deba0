package io.fencewire.api.reader;

import static org.assertj.core.api.Assertions.assertThat;

import org.junit.jupiter.api.Test;

/** When a JVM may read again after a pause. */
class ReaderClaimTrackerTest {
  private static final long SECOND = 1_000_000_000L;

  private final ReaderClaimTracker tracker = new ReaderClaimTracker(1);

  private int secondOfResume(int members, int from) {
    int second = from;
    for (tracker.tick(members, second * SECOND); !tracker.isSure(second * SECOND); ) {
      tracker.tick(members, ++second * SECOND);
    }
    return second;
  }

  @Test
  void aPausedJvmStopsBeforeAnyTimerAndYieldsToAnyRival() {
    tracker.tick(2, 0);
    assertThat(tracker.isSure(3 * SECOND)).isTrue();
    assertThat(tracker.isSure(12 * SECOND)).isFalse();
    assertThat(tracker.received(new ReaderClaimTracker(2).claim(true), 12 * SECOND))
        .isTrue();
  }

  @Test
  void anExpelledJvmReopensItsReaderAfterTheMerge() {
    tracker.tick(2, 0);
    for (int second = 12; second <= 30; second++) {
      assertThat(tracker.tick(1, second * SECOND)).isTrue();
    }
    assertThat(secondOfResume(2, 31)).isEqualTo(50);
  }

  @Test
  void theLastJvmWaitsOnceForTheOthers() {
    tracker.tick(2, 0);
    assertThat(secondOfResume(1, 12)).isEqualTo(72);
    assertThat(secondOfResume(1, 100)).isEqualTo(100);
  }
}
