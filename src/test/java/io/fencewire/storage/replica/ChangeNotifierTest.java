package io.fencewire.storage.replica;

import static org.assertj.core.api.Assertions.assertThat;

import io.fencewire.bus.message.SyncMessage.CatalogPage;
import io.fencewire.bus.message.SyncMessage.FailureKind;
import io.fencewire.bus.message.SyncMessage.NoticeReceipt;
import io.fencewire.bus.message.SyncMessage.ReplicaAddress;
import io.fencewire.bus.message.SyncMessage.StoreKind;
import io.fencewire.bus.message.SyncMessage.SyncFailure;
import io.fencewire.bus.message.SyncMessage.SyncReply;
import io.fencewire.peer.PeerId;
import io.fencewire.protocol.wire.TopicFilter;
import java.util.ArrayDeque;
import java.util.HashSet;
import java.util.List;
import java.util.Set;
import java.util.function.Consumer;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;

/** A peer does not poll. So it needs a notice, whichever JVM of this node has its connection. */
class ChangeNotifierTest {
  private static final PeerId SELF = Fakes.peer(1);
  private static final ReplicaAddress SIBLING = new ReplicaAddress(SELF, "other JVM");
  private static final ReplicaAddress PEER = new ReplicaAddress(Fakes.peer(2), "");
  private static final SyncFailure TIMEOUT = new SyncFailure(FailureKind.TEMPORARY, "timeout");

  private final ArrayDeque<Consumer<SyncReply>> notices = new ArrayDeque<>();
  private final TaskScheduler clock = new TaskScheduler(0);
  private final FakeLinks links = new FakeLinks();
  private final Set<PeerId> behind = new HashSet<>();
  private final GossipView gossip = Fakes.gossip(links, behind);
  private final ReplicationPort port =
      Fakes.port((request, reply) -> notices.add(reply), loss -> {});
  private final LocalStore store = new LocalStore(
      clock,
      port,
      gossip,
      SELF,
      Fakes.of(LocalStore.Observer.class),
      Fakes.of(BatchAdmission.class));
  private final ReplicaSet replicas = new ReplicaSet(clock, store, gossip);
  private final ChangeNotifier notifier = new ChangeNotifier(clock, store, replicas, gossip, port);

  @BeforeEach
  void activate() {
    replicas.setActive(true);
  }

  @Test
  void aFailedNoticeToASiblingsPeerIsRetriedUntilItArrives() {
    failFirstNotice();
    assertThat(answerForAnHour(new NoticeReceipt())).isEqualTo(1);
  }

  @Test
  void theRetriesEndIfTheStoreStaysAway() {
    failFirstNotice();
    assertThat(answerForAnHour(TIMEOUT)).isEqualTo(5);
  }

  @Test
  void aRequestOfThePeerCancelsNoRetry() {
    failFirstNotice();
    notifier.watch(PEER, null);
    assertThat(answerForAnHour(new NoticeReceipt())).isEqualTo(1);

    connect(PEER, StoreKind.FOLDER);
    failFirstNotice();
    notifier.watch(PEER, null);
    assertThat(answerForAnHour(new NoticeReceipt())).isEqualTo(1);
  }

  @Test
  void aPeerThatListsOnlyASiblingHearsWhenThatComesOrGoes() {
    connect(PEER, StoreKind.FOLDER);
    connect(SIBLING, StoreKind.FOLDER);
    assertThat(answerForAnHour(new NoticeReceipt())).isEqualTo(1);
    replicas.disconnected(SIBLING);
    assertThat(answerForAnHour(new NoticeReceipt())).isEqualTo(1);
  }

  @Test
  void aHubInReserveGetsNoNoticeWhileBatchesQueueForTheOther() {
    ReplicaAddress inUse = new ReplicaAddress(Fakes.peer(3), "");
    links.own = TopicFilter.NONE;
    links.unused.add(PEER.peer());
    behind.add(inUse.peer());
    connect(inUse, StoreKind.FOLDER);
    connect(PEER, StoreKind.FOLDER);
    notifier.watch(PEER, null);

    notifier.changed(Fakes.log(1));
    assertThat(answerForAnHour(new NoticeReceipt())).isZero();
    behind.clear();
    assertThat(answerForAnHour(new NoticeReceipt())).isEqualTo(1);
  }

  @Test
  void aRequestForAcknowledgementsKeepsTheTopicsOfAListing() {
    links.filters.put(PEER.peer(), TopicFilter.NONE);
    connect(PEER, StoreKind.FOLDER);
    notifier.watch(PEER, new TopicFilter(List.of("orders"), List.of()));
    notifier.watchOwnLogs(PEER);

    notifier.changed(Fakes.log(1));
    assertThat(answerForAnHour(new NoticeReceipt())).isEqualTo(1);
  }

  private void failFirstNotice() {
    connect(SIBLING, StoreKind.FOLDER);
    notifier.watch(PEER, null);
    notifier.changed();
    clock.run();
    notices.remove().accept(TIMEOUT);
  }

  private void connect(ReplicaAddress address, StoreKind kind) {
    replicas.connected(address, true);
    ReplicaState replica = replicas.noticed(address);
    replica.pageArrived(new CatalogPage(7, 1, 0, 0, kind, List.of()));
    clock.run();
  }

  /** Returns the number of notices. */
  private int answerForAnHour(SyncReply reply) {
    int count = 0;
    for (int second = 0; second < 3_600; second++) {
      clock.setNanos(clock.nanos() + 1_000_000_000L);
      clock.run();
      for (; !notices.isEmpty(); count++) {
        notices.remove().accept(reply);
      }
    }
    return count;
  }
}
