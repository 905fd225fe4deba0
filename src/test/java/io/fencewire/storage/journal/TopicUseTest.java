package io.fencewire.storage.journal;

import static io.fencewire.storage.journal.RetentionClass.OTHERS;
import static io.fencewire.storage.journal.RetentionClass.WANTED;
import static io.fencewire.storage.journal.StoreFixture.batch;
import static org.assertj.core.api.Assertions.assertThat;

import io.fencewire.storage.journal.BatchStore.AddResult;
import io.fencewire.storage.journal.BatchStore.StoredBatch;
import java.io.IOException;
import org.junit.jupiter.api.Test;

/** Reading a topic reserves space for it, and deletes nothing. */
class TopicUseTest {
  private static final int MIB = 1 << 20;

  private static StoreFixture mixed() throws IOException {
    StoreFixture store = new StoreFixture(MIB);
    for (int number = 1; number <= 400; number++) {
      store.live(1, number, number, OTHERS);
      store.live(2, number, number, OTHERS);
    }
    store.pass(10_000);
    return store;
  }

  @Test
  void aUseDeletesNothingInAStoreThatIsFullToTheByte() throws IOException {
    StoreFixture store = mixed();
    int rest = (int) (MIB - store.journal.bytes()) - 300;
    store.journal.addLive(batch(4, 1, rest), 0, OTHERS, false);
    store.pass(10_000);

    store.journal.want("topic 1");
    store.journal.want("topic 2");
    store.pass(10_000);

    assertThat(store.journal.bytes()).isBetween(MIB + 1L, MIB + 500L);
    assertThat(store.journal.takeRemoved()).isEmpty();
  }

  @Test
  void aFloodAfterARestartEvictsOnlyTheOtherTopicsOfASegment() throws IOException {
    StoreFixture store = mixed();
    store.journal.want("topic 1");
    for (int log = 4; log <= 5; log++) {
      store.restart();
      store.live(log, 1, 1_000, OTHERS);
      store.pass(10_000);
      assertThat(store.numbers(1)).isEmpty();
      assertThat(store.numbers(2)).hasSize(400);
      assertThat(store.journal.bytes()).isLessThanOrEqualTo(MIB);
    }
  }

  @Test
  void aFetchedBatchWaitsUntilItsVictimIsRewritten() throws IOException {
    StoreFixture store = mixed();
    store.journal.want("topic 1");
    assertThat(store.fetch(4, 90, 0, OTHERS)).isEqualTo(AddResult.LATER);
    assertThat(store.fetch(4, 90, 0, OTHERS)).isEqualTo(AddResult.STORED);
    assertThat(store.numbers(2)).hasSize(400);
  }

  @Test
  void theHistoryOfATopicEvictsNoNewerFetchedBatches() throws IOException {
    StoreFixture store = new StoreFixture(MIB);
    store.fetch(1, 800, 0, OTHERS);
    store.journal.want("topic 1");
    store.restart();
    store.fetch(2, 400, 60_000, WANTED);
    store.pass(10_000);
    assertThat(store.numbers(1)).hasSize(800);
  }

  @Test
  void aBatchThatCameToBeReadNeedsSpareRoom() throws IOException {
    StoredBatch read = new StoredBatch(batch(4, 1, 1_000), 0, 1);
    assertThat(mixed().journal.addIfSpare(read, WANTED)).isEqualTo(AddResult.TOO_OLD);
    assertThat(new StoreFixture(MIB).journal.addIfSpare(read, WANTED)).isEqualTo(AddResult.STORED);
  }
}
