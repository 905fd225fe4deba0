package io.fencewire.storage.replica;

import static org.assertj.core.api.Assertions.assertThat;

import io.fencewire.bus.message.CursorOptions;
import io.fencewire.bus.message.Delivery;
import io.fencewire.bus.message.GossipCommand.Subscribe;
import io.fencewire.bus.message.SyncMessage.CatalogEntry;
import io.fencewire.bus.message.SyncMessage.CatalogPage;
import io.fencewire.bus.message.SyncMessage.CatalogRequest;
import io.fencewire.bus.message.SyncMessage.PullRequest;
import io.fencewire.bus.message.SyncMessage.ReplicaAddress;
import io.fencewire.bus.message.SyncMessage.SearchResult;
import io.fencewire.bus.message.SyncMessage.SendRequest;
import io.fencewire.bus.message.SyncMessage.StoreKind;
import io.fencewire.bus.message.SyncMessage.SyncReply;
import io.fencewire.common.RangeSet;
import io.fencewire.peer.Gap;
import io.fencewire.peer.LogId;
import io.fencewire.policy.Authorizer;
import io.fencewire.policy.ReadScope;
import io.fencewire.protocol.wire.LogRange;
import io.fencewire.protocol.wire.LogRunNumber;
import io.fencewire.storage.engine.ReplicationEngine;
import io.fencewire.storage.journal.ContentIndex;
import java.util.ArrayDeque;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.concurrent.TimeUnit;
import java.util.function.Consumer;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;

/** A replay needs a batch that its node has evicted. The peer lacks it during the round, and announces nothing. */
class EvictedGapTest {
  private static final String TOPIC = "orders";
  private static final LogId LOG = new LogId(Fakes.peer(2), LogRunNumber.of(0, 0));

  private final ArrayDeque<Runnable> replies = new ArrayDeque<>();
  private final List<Gap> gaps = new ArrayList<>();
  private boolean isRepairing = true;
  private boolean hasPeerTheBatch;
  private boolean isPulled;
  private long millis;

  private final ReplicationEngine engine = new ReplicationEngine(
      Fakes.peer(1),
      1,
      1,
      1,
      Fakes.gossip(Map.of(
          "authorizer", arguments -> Authorizer.OPEN,
          "readScope", arguments -> ReadScope.ALL,
          "wants", arguments -> true,
          "fetchingFrom", arguments -> RangeSet.NONE,
          "isPending", arguments -> isRepairing)),
      Fakes.of(ReplicationPort.class, this::called),
      new ContentIndex(),
      0);

  @BeforeEach
  void waitForLiveRepair() {
    engine.connected(new ReplicaAddress(Fakes.peer(3), ""), true);
    LogIndex log = engine.store().log(TOPIC, LOG, 0);
    log.reached(1, 2);
    log.markEvicted(1, 0);
    engine
        .cursors()
        .subscribe(
            Subscribe.replay(1, 1, "jvm", TOPIC, List.of(), 0, null, CursorOptions.NONE, 0, null));
    runUntil(7_000);
    assertThat(gaps).isEmpty();
  }

  @Test
  void aBatchThatReachedThePeerDuringLiveRepairIsPulled() {
    hasPeerTheBatch = true;
    isRepairing = false;
    runUntil(9_000);
    assertThat(gaps).isEmpty();
    assertThat(isPulled).isTrue();
  }

  @Test
  void aBatchThatNoPeerHasIsAGap() {
    isRepairing = false;
    runUntil(9_000);
    assertThat(gaps).containsExactly(new Gap(LOG, 1, 1, Gap.Reason.TOO_LATE));
  }

  private void runUntil(long end) {
    for (; millis < end; millis += 50) {
      engine.setTime(TimeUnit.MILLISECONDS.toNanos(millis));
      for (int due = replies.size(); due > 0; due--) {
        replies.remove().run();
      }
      engine.run();
    }
  }

  @SuppressWarnings("unchecked")
  private void called(String method, Object[] arguments) {
    if (method.equals("search")) {
      Consumer<SearchResult> reply = (Consumer<SearchResult>) arguments[1];
      replies.add(() -> reply.accept(new SearchResult(List.of(), true, false)));
    } else if (method.equals("send")) {
      sent((SendRequest) arguments[0], (Consumer<SyncReply>) arguments[1]);
    } else if (method.equals("deliver")) {
      ((Delivery) arguments[1])
          .parts().stream().map(Delivery.Part::gap).filter(Objects::nonNull).forEach(gaps::add);
    }
  }

  private void sent(SendRequest command, Consumer<SyncReply> reply) {
    isPulled |= command.request() instanceof PullRequest;
    if (command.request() instanceof CatalogRequest) {
      List<CatalogEntry> entries = hasPeerTheBatch
          ? List.of(new CatalogEntry(TOPIC, LOG, 0, null, 0, List.of(new LogRange(LOG, 1, 1))))
          : List.of();
      CatalogPage page = new CatalogPage(7, 1, entries.size() + 1L, 0, StoreKind.FOLDER, entries);
      replies.add(() -> reply.accept(page));
    }
  }
}
