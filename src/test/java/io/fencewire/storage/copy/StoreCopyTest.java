package io.fencewire.storage.copy;

import static org.assertj.core.api.Assertions.assertThat;

import io.fencewire.bus.message.SyncMessage.AckDetails;
import io.fencewire.bus.message.SyncMessage.AckQuery;
import io.fencewire.bus.message.SyncMessage.ContentProgress;
import io.fencewire.bus.message.SyncMessage.LogAck;
import io.fencewire.peer.LogId;
import io.fencewire.protocol.wire.LogRange;
import io.fencewire.storage.replica.Fakes;
import java.util.List;
import java.util.Map;
import org.junit.jupiter.api.Test;

class StoreCopyTest {
  private final StoreCopy copy = new StoreCopy(1);

  /** Each progress extends the deadline of a flush. */
  @Test
  void aFetchThatFailsAtTheSameByteEachTimeMakesProgressOnlyOnce() {
    ContentProgress stuck = new ContentProgress(4, Map.of(7L, 54_240L), "no source has the rest");
    copy.noteProgress(stuck, 1_000);
    copy.noteProgress(new ContentProgress(0, Map.of(), "no source has the rest"), 2_000);
    copy.noteProgress(stuck, 3_000);
    assertThat(copy.contentGrewAt).isEqualTo(1_000);

    copy.noteProgress(new ContentProgress(5, Map.of(7L, 54_241L), "no source has the rest"), 4_000);
    assertThat(copy.contentGrewAt).isEqualTo(4_000);
  }

  @Test
  void thePartOfAFileThatHasArrivedSinceIsNoProgress() {
    copy.content.add(7);

    copy.noteProgress(new ContentProgress(0, Map.of(7L, 54_240L), ""), 1_000);

    assertThat(copy.contentGrewAt).isNegative();
  }

  @Test
  void aFileThatIsConfirmedAgainIsProgressOnlyOnceTheStoreHasPassedItsCheck() {
    OwnLogCopies log = new OwnLogCopies(new LogId(Fakes.peer(1), 1), "videos");
    log.tracked.add(1);
    log.files.add(1);
    List<LogRange> file = List.of(new LogRange(log.id, 1, 1));
    AckDetails details = new AckDetails(
        file, List.of(), List.of(), List.of(), List.of(), false, ContentProgress.NONE);
    LogAck ack = new LogAck(true, true, file, file, 1, details);
    copy.acknowledge(log, ack, 1_000);

    copy.unconfirmedFrom = 1;
    copy.unconfirmedContent.add(1);
    copy.acknowledge(log, ack, 2_000);
    assertThat(copy.grewAt).isEqualTo(1_000);

    copy.unconfirmedFrom = 0;
    copy.unconfirmedContent.add(1);
    copy.acknowledge(log, ack, 3_000);
    assertThat(copy.grewAt).isEqualTo(3_000);
  }

  @Test
  void aFileThatIsEvictedBeforeItWasVerifiedAgainStillCounts() {
    LogId log = new LogId(Fakes.peer(1), 1);
    List<LogRange> second = List.of(new LogRange(log, 2, 2));
    AckQuery query =
        new AckQuery("videos", log, 2, List.of(), List.of(new LogRange(log, 1, 2)), true, false);
    copy.unconfirmedContent.add(1, 2);

    copy.confirmEvicted(query, new LogAck(true, true, second, second));

    assertThat(copy.unconfirmedContent.all()).isEqualTo(Map.of(2L, 2L));
  }
}
