package io.fencewire.storage.replica;

import static org.assertj.core.api.Assertions.assertThat;

import io.fencewire.bus.message.SyncMessage.CatalogPage;
import io.fencewire.bus.message.SyncMessage.CatalogRequest;
import io.fencewire.peer.LogId;
import io.fencewire.protocol.wire.LogRange;
import org.junit.jupiter.api.Test;

/** What a catalog tells a node that has read it before. */
class StoreCatalogTest {
  private final StoreCatalog catalog = new StoreCatalog(7);

  /** Gossip has told the reader of the batches, and only the catalog can take that back. */
  @Test
  void aReaderOfTheEmptyCatalogLearnsOfALaterEviction() {
    CatalogPage empty = read(0, 0);
    LogIndex log = new LogIndex(new TopicIndex("orders"), new LogId(Fakes.peer(0), 1), 0, 1);
    Fakes.store(log, 1);
    catalog.changed(log);
    log.removed(1, 1);
    catalog.changed(log);

    assertThat(read(empty.epoch(), empty.sequence()).entries())
        .singleElement()
        .satisfies(entry -> assertThat(entry.ranges()).isEmpty());
    assertThat(read(0, 0).entries()).isEmpty();
  }

  /** A reader needs that end to report the lost tail as a gap. */
  @Test
  void theKeptEndOfAnEvictedLogIsListed() {
    LogIndex log = new LogIndex(new TopicIndex("orders"), new LogId(Fakes.peer(0), 1), 0, 1);
    Fakes.store(log, 1);
    log.removed(1, 1);
    log.endKept(1);
    catalog.changed(log);

    assertThat(read(0, 0).entries()).singleElement().satisfies(entry -> {
      assertThat(entry.table()).isEqualTo(LogEndFetcher.TABLE);
      assertThat(entry.ranges()).containsExactly(new LogRange(log.id(), 1, 1));
    });
  }

  private CatalogPage read(long epoch, long sequence) {
    return catalog.page(new CatalogRequest(epoch, sequence, 0), log -> true, false);
  }
}
