package io.fencewire.gossip;

import static org.assertj.core.api.Assertions.assertThat;

import io.fencewire.RawPeer;
import io.fencewire.peer.LogId;
import io.fencewire.peer.Role;
import io.fencewire.peer.RoleInstance;
import io.fencewire.protocol.wire.Batch;
import io.fencewire.protocol.wire.Bytes;
import io.fencewire.protocol.wire.TopicFilter;
import io.fencewire.storage.journal.JournalRecord;
import java.util.List;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;

/** A link with a topic filter reads only the part of the cache that has its batches. */
class BatchSenderTest {
  private static final Bytes FILLER = Bytes.wrap(new byte[64]);

  private final BatchCache cache = LinksByLogTest.emptyCache();
  private final LinkScheduler links = new LinkScheduler();
  private final GossipLink link =
      new GossipLink(new RoleInstance(Role.GOSSIP, 1, "jvm"), null, cache, new GossipCounters());

  @BeforeEach
  void connect() {
    link.setFilter(new TopicFilter(List.of("commands"), List.of()));
    link.begin(links, 0, 0);
  }

  @Test
  void anAwakeLinkDoesNotReadTheBatchesOfOtherDevices() {
    links.wake(link);
    accept("orders");

    assertThat(link.sender().hasBacklog()).isFalse();
  }

  @Test
  void itReadsFromItsFirstBatchOn() {
    accept("orders");
    accept("commands");
    accept("orders");
    accept("commands");

    assertThat(link.sender().isBehind(1)).isFalse();
    assertThat(link.sender().isBehind(2)).isTrue();
  }

  @Test
  void withoutItsFilterItReadsWhatFollows() {
    accept("orders");
    link.setFilter(null);
    assertThat(link.sender().hasBacklog()).isFalse();

    accept("orders");
    assertThat(link.sender().hasBacklog()).isTrue();
  }

  private void accept(String topic) {
    long position = cache.end();
    LogId id = new LogId(RawPeer.identity(1).peerId(), position + 1);
    Batch batch = Batch.signed(FILLER, id, 1, 1, 0, topic, List.of(FILLER), any -> FILLER);
    cache.restore(
        new LogState(batch, id.author(), 0),
        new JournalRecord(batch, 0, position),
        CachedBatch.Use.ALL,
        0,
        0);
    links.accepted(cache.at(position));
  }
}
