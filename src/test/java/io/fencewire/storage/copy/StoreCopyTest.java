package io.fencewire.storage.copy;

import static org.assertj.core.api.Assertions.assertThat;

import io.fencewire.bus.message.SyncMessage.ContentProgress;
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
}
