package io.fencewire.storage.replica;

import static org.assertj.core.api.Assertions.assertThat;

import com.sun.management.ThreadMXBean;
import io.fencewire.bus.message.SyncMessage.AckReply;
import io.fencewire.bus.message.SyncMessage.AckRequest;
import io.fencewire.bus.message.SyncMessage.AwaitCopies;
import io.fencewire.bus.message.SyncMessage.CopyResult;
import io.fencewire.bus.message.SyncMessage.FailureKind;
import io.fencewire.bus.message.SyncMessage.LogAck;
import io.fencewire.bus.message.SyncMessage.ReplicaAddress;
import io.fencewire.bus.message.SyncMessage.SendRequest;
import io.fencewire.bus.message.SyncMessage.StoreKind;
import io.fencewire.bus.message.SyncMessage.SyncFailure;
import io.fencewire.bus.message.SyncMessage.SyncReply;
import io.fencewire.peer.LogId;
import io.fencewire.peer.PeerId;
import io.fencewire.protocol.wire.Batch;
import io.fencewire.protocol.wire.Bytes;
import io.fencewire.protocol.wire.LogRange;
import io.fencewire.storage.journal.RetentionClass;
import java.lang.management.ManagementFactory;
import java.util.ArrayDeque;
import java.util.ArrayList;
import java.util.List;
import java.util.function.Consumer;
import org.jspecify.annotations.Nullable;
import org.junit.jupiter.api.Test;

/** An author whose only replica answers when the test says so. */
class CopyTrackerTest {
  private static final PeerId SELF = Fakes.peer(1);
  private static final PeerId HUB = Fakes.peer(2);
  private static final ReplicaAddress ADDRESS = new ReplicaAddress(HUB, "");

  private record Call(AckRequest request, Consumer<SyncReply> reply) {}

  private final ArrayDeque<Call> calls = new ArrayDeque<>();
  private final List<CopyResult> results = new ArrayList<>();
  private final List<String> losses = new ArrayList<>();
  private final ReplicationEngine engine = new ReplicationEngine(
      SELF, 1, 1, 1, Fakes.of(GossipView.class), Fakes.port(this::sent, losses::add), 0);
  private long millis;
  private int topics;

  @Test
  void aFlushDoesNotCountAReconnectedReplicaThatHasLostItsFolder() {
    reconnectAndFlush();
    assertThat(results).isEmpty();
    calls.remove().reply.accept(new AckReply(8, StoreKind.FOLDER, List.of()));
    pass(20_000);
    assertThat(results).extracting(CopyResult::missing).containsExactly(1L);
  }

  @Test
  void aFailedCheckOfTheFolderIsRetried() {
    reconnectAndFlush();
    calls.remove().reply.accept(new SyncFailure(FailureKind.TEMPORARY, "timeout"));
    pass(100);
    assertThat(results).isEmpty();
    acknowledgeAll();
    assertThat(results).extracting(CopyResult::problem).containsExactly("");
  }

  @Test
  void theCopiesOfAReplicaThatIsAwayAgainCount() {
    reconnectAndFlush();
    assertThat(results).isEmpty();
    engine.disconnected(ADDRESS);
    calls.remove().reply.accept(new SyncFailure(FailureKind.TEMPORARY, "closed"));
    assertThat(results).extracting(CopyResult::problem).containsExactly("");
  }

  @Test
  void aTimeoutDuringTheCheckAbandonsNoEvictedMessageThatHadACopy() {
    reconnectAndFlush();
    pass(20_000);
    assertThat(results).extracting(CopyResult::abandoned).containsExactly(0L);
    assertThat(results.get(0).problem()).contains("it has not answered");
  }

  @Test
  void aReplicaThatLackedAMessageIsAskedAgain() {
    engine.connected(ADDRESS, true);
    publish();
    LogAck nothingYet = new LogAck(true, false, List.of(), List.of());
    calls.remove().reply.accept(new AckReply(7, StoreKind.FOLDER, List.of(nothingYet)));
    pass(1);
    assertThat(calls).as("requests right after an empty reply").isEmpty();
    pass(1_000);
    acknowledgeAll();
    assertThat(results).extracting(CopyResult::problem).containsExactly("");
  }

  @Test
  void aWaitingPublishCostsNoMoreWhenManyTopicsWait() {
    engine.connected(ADDRESS, true);
    long first = bytesAllocatedByPublishes(500);
    bytesAllocatedByPublishes(2_000);
    assertThat(bytesAllocatedByPublishes(500)).isLessThan(3 * first);
    acknowledgeAll();
    assertThat(results).hasSize(3_000).allMatch(result -> result.problem().isEmpty());
  }

  @Test
  void messagesEvictedDuringTheStartAreLoggedByOneRunOnly() {
    OwnLogCopies log = new OwnLogCopies(new LogId(SELF, 1), "orders");
    log.tracked.add(1, 5);
    log.lost.add(1, 2);
    engine.copies().open(CopyFile.encode(List.of(log)));
    pass(1);
    assertThat(losses).singleElement().asString().startsWith("3 to 5 of 'orders'");
    assertThat(engine.copies().lostCount()).isEqualTo(3);
  }

  @Test
  void theAgeIsThatOfTheOldestMessageWithoutACopy() {
    engine.connected(ADDRESS, true);
    publishTo("orders", 1, 1);
    acknowledgeAll();
    pass(60_000);
    assertThat(engine.copies().uncopiedAgeMillis()).isZero();

    engine.disconnected(ADDRESS);
    publishTo("orders", 1, 2);
    for (int second = 1; second <= 1_000; second++) {
      pass(1_000);
      publishTo("orders", 1, 2 + second);
      publishTo("prices", 2, second);
    }
    assertThat(engine.copies().uncopiedAgeMillis()).isBetween(1_000_000L, 1_001_000L);
  }

  @Test
  void aMessageThatWasEvictedHasNoAge() {
    publish();
    engine.store().evict(new LogId(SELF, 1), 1);
    pass(1_000);
    pass(1_000);
    assertThat(engine.copies().lostCount()).isEqualTo(1);
    assertThat(engine.copies().uncopiedAgeMillis()).isZero();
  }

  private void publishTo(String topic, long log, long number) {
    Bytes filler = Bytes.wrap(new byte[64]);
    LogId id = new LogId(SELF, log);
    Batch batch =
        Batch.signed(filler, id, number, number, 0, topic, List.of(filler), any -> filler);
    engine.store().addLive(batch, RetentionClass.OTHERS, false);
    if (number == 1) {
      await(new LogRange(id, 1, 1));
    }
  }

  private long bytesAllocatedByPublishes(int count) {
    ThreadMXBean threads = (ThreadMXBean) ManagementFactory.getThreadMXBean();
    long before = threads.getCurrentThreadAllocatedBytes();
    for (int i = 0; i < count; i++) {
      publish();
    }
    return threads.getCurrentThreadAllocatedBytes() - before;
  }

  private void reconnectAndFlush() {
    engine.connected(ADDRESS, true);
    publish();
    acknowledgeAll();
    assertThat(results).extracting(CopyResult::problem).containsExactly("");
    results.clear();
    engine.disconnected(ADDRESS);
    engine.connected(ADDRESS, true);
    await(null);
  }

  /** One message on a new topic. It is evicted at once: this store holds nothing. */
  private void publish() {
    LogId log = new LogId(SELF, ++topics);
    Bytes filler = Bytes.wrap(new byte[64]);
    Batch batch = Batch.signed(filler, log, 1, 1, 0, "t" + topics, List.of(filler), any -> filler);
    engine.store().addLive(batch, RetentionClass.OTHERS, false);
    await(new LogRange(log, 1, 1));
  }

  private void await(@Nullable LogRange messages) {
    engine.copies().await(new AwaitCopies(messages, null, 1, List.of(HUB), 20_000), results::add);
    pass(1);
  }

  private void acknowledgeAll() {
    for (Call call = calls.poll(); call != null; call = calls.poll()) {
      List<LogAck> acks = call.request.logs().stream()
          .map(one -> new LogAck(true, true, one.messages(), one.messages()))
          .toList();
      call.reply.accept(new AckReply(7, StoreKind.FOLDER, acks));
      pass(1);
    }
  }

  private void pass(long time) {
    engine.run();
    millis += time;
    engine.setTime(millis * 1_000_000);
    engine.run();
  }

  private void sent(SendRequest command, Consumer<SyncReply> reply) {
    if (command.request() instanceof AckRequest request) {
      calls.add(new Call(request, reply));
    }
  }
}
