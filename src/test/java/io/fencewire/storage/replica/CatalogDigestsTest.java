package io.fencewire.storage.replica;

import static org.assertj.core.api.Assertions.assertThat;

import io.fencewire.bus.message.SyncMessage.SectionDigest;
import io.fencewire.peer.LogId;
import io.fencewire.protocol.wire.LogRunNumber;
import org.junit.jupiter.api.Test;

class CatalogDigestsTest {
  private static final int DIFFERENT_RUN = 5;

  /** One log in each bucket. Each has its first batch, and one may have a second. */
  private static CatalogDigests digests(boolean hasSecondBatch) {
    CatalogDigests digests = new CatalogDigests(1);
    TopicIndex topic = new TopicIndex("orders");
    for (int run = 0; run < SectionDigest.BUCKETS; run++) {
      LogIndex log = new LogIndex(topic, new LogId(Fakes.peer(0), LogRunNumber.of(run, 0)), 0, 1);
      Fakes.store(log, 1);
      if (hasSecondBatch && run == DIFFERENT_RUN) {
        Fakes.store(log, 2);
      }
      digests.add(log, false);
    }
    return digests;
  }

  @Test
  void equalStoresSkipEveryBucket() {
    assertThat(digests(true).equalBuckets(digests(true).list().get(0))).isEqualTo(-1L);
  }

  @Test
  void aBucketWhoseLogHasAFurtherBatchIsListed() {
    assertThat(digests(true).equalBuckets(digests(false).list().get(0)))
        .isEqualTo(~(1L << DIFFERENT_RUN));
  }
}
