package io.fencewire.gossip;

import static org.assertj.core.api.Assertions.assertThat;

import io.fencewire.RawPeer;
import io.fencewire.peer.LogId;
import io.fencewire.peer.PeerId;
import io.fencewire.peer.Role;
import io.fencewire.peer.RoleInstance;
import org.junit.jupiter.api.Test;

/** A search for a log's batches visits only the links that have named the log, so that index must be exact. */
class LinksByLogTest {
  private static final PeerId AUTHOR = RawPeer.identity(1).peerId();
  private static final LogId LOG = new LogId(AUTHOR, 1);

  private final LinkScheduler links = new LinkScheduler();
  private final GossipLink older = link(1);
  private final GossipLink newer = link(2);

  @Test
  void aLinkIsListedWhileItIsLiveAndTheOldestComesFirst() {
    newer.stateOf(LOG);
    assertThat(links.knowing(LOG)).isEmpty();

    older.begin(links, 0, 0);
    newer.begin(links, 0, 0);
    assertThat(links.knowing(LOG)).containsExactly(newer);

    older.stateOf(LOG);
    assertThat(links.knowing(LOG)).containsExactly(older, newer);

    older.end();
    assertThat(links.knowing(LOG)).containsExactly(newer);
  }

  @Test
  void aPeerThatNamesEverMoreLogsDoesNotGrowTheIndex() {
    older.begin(links, 0, 0);
    for (int number = 1; number <= GossipLink.LOG_STATES_MAX + 1; number++) {
      older.stateOf(new LogId(AUTHOR, number));
    }

    assertThat(links.knowing(LOG)).isEmpty();
    assertThat(links.knowing(new LogId(AUTHOR, 2))).containsExactly(older);
  }

  private static GossipLink link(int number) {
    GossipCounters counters = new GossipCounters();
    RoleInstance instance = new RoleInstance(Role.GOSSIP, number, "jvm");
    return new GossipLink(instance, null, emptyCache(), counters);
  }

  static BatchCache emptyCache() {
    return new BatchCache(
        1 << 20,
        ItemFormat.PRIVATE,
        new LogRegistry(),
        new JoinBacklogDetector(),
        new TopicUsageTracker(topic -> {}),
        null,
        null,
        topic -> false,
        entry -> {},
        new GossipCounters());
  }
}
