package io.fencewire.storage.cursor;

import static org.assertj.core.api.Assertions.assertThat;

import io.fencewire.storage.replica.Fakes;
import io.fencewire.storage.replica.LogIndex;
import org.junit.jupiter.api.Test;

/** How long a cursor has known the hole at which it waits. */
class CursorLogStateTest {
  @Test
  void holesThatWereKnownTogetherShareOneWait() {
    LogIndex log = Fakes.log(1, 3, 5);
    CursorLogState track = new CursorLogState(log);

    track.reachedHole(2, 1_000);
    Fakes.store(log, 7);
    track.reachedHole(4, 601_000);
    assertThat(track.knownSince).isEqualTo(1_000);

    track.reachedHole(6, 602_000);
    assertThat(track.knownSince).isEqualTo(602_000);
  }
}
