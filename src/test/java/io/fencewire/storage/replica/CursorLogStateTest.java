package io.fencewire.storage.replica;

import static org.assertj.core.api.Assertions.assertThat;

import io.fencewire.common.RangeSet;
import io.fencewire.peer.LogId;
import io.fencewire.peer.PeerId;
import java.util.List;
import org.junit.jupiter.api.Test;

/** How long a cursor has known the hole at which it waits. */
class CursorLogStateTest {
  @Test
  void holesThatWereKnownTogetherShareOneWait() {
    LogIndex log = new LogIndex(
        new TopicIndex("orders"), new LogId(PeerId.of(new byte[PeerId.SIZE]), 1), 0, 0);
    List.of(1L, 3L, 5L).forEach(number -> log.restored(only(number), false));
    log.reached(5, 6);
    CursorLogState track = new CursorLogState(log);

    track.reachedHole(2, 1_000);
    log.restored(only(7), false);
    log.reached(7, 8);
    track.reachedHole(4, 601_000);
    assertThat(track.knownSince).isEqualTo(1_000);

    track.reachedHole(6, 602_000);
    assertThat(track.knownSince).isEqualTo(602_000);
  }

  private static RangeSet only(long number) {
    RangeSet set = new RangeSet();
    set.add(number);
    return set;
  }
}
