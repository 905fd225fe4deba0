package io.fencewire.storage.copy;

import static org.assertj.core.api.Assertions.assertThat;

import com.sun.management.ThreadMXBean;
import io.fencewire.bus.message.Receipt;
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
import io.fencewire.common.RangeSet;
import io.fencewire.peer.LogId;
import io.fencewire.peer.MessageId;
import io.fencewire.peer.PeerId;
import io.fencewire.protocol.wire.Batch;
import io.fencewire.protocol.wire.Bytes;
import io.fencewire.protocol.wire.LogRange;
import io.fencewire.protocol.wire.LogRunNumber;
import io.fencewire.storage.engine.ReplicationEngine;
import io.fencewire.storage.journal.BatchStore.VoidRange;
import io.fencewire.storage.journal.ContentIndex;
import io.fencewire.storage.journal.RetentionClass;
import io.fencewire.storage.replica.Fakes;
import java.lang.management.ManagementFactory;
import java.util.ArrayDeque;
import java.util.ArrayList;
import java.util.HashSet;
import java.util.List;
import java.util.Set;
import java.util.function.Consumer;
import java.util.function.Predicate;
import java.util.stream.LongStream;
import org.jspecify.annotations.Nullable;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

/** An author whose only replica answers when the test says so. */
class CopyTrackerTest {
  private static final PeerId SELF = Fakes.peer(1);
  private static final PeerId HUB = Fakes.peer(2);
  private static final ReplicaAddress ADDRESS = new ReplicaAddress(HUB, "");

  private record Call(AckRequest request, Consumer<SyncReply> reply) {}

  private final ArrayDeque<Call> calls = new ArrayDeque<>();
  private final List<CopyResult> results = new ArrayList<>();
  private final List<String> losses = new ArrayList<>();
  private final Set<PeerId> expelled = new HashSet<>();
  private final ContentIndex contents = new ContentIndex();
  private final ReplicationEngine engine = new ReplicationEngine(
      SELF, 1, 1, 1, Fakes.gossip(expelled), Fakes.port(this::sent, losses::add), contents, 0);
  private long millis;
  private int topics;
  private boolean acceptsLoss;

  @Test
  void aFlushDoesNotCountAReconnectedReplicaThatHasLostItsFolder() {
    reconnectAndFlush();
    assertThat(results).isEmpty();
    calls
        .remove()
        .reply
        .accept(new AckReply(
            8, StoreKind.FOLDER, List.of(new LogAck(true, false, List.of(), List.of(), 1))));
    pass(20_000);
    assertThat(results).extracting(CopyResult::missing).containsExactly(1L);
  }

  @ParameterizedTest
  @CsvSource(textBlock = """
      # The hub has acknowledged 1 to 10. It now has from, to; retains from; is final. Lost:
      1, 10,  1, true,   0
      1,  4,  1, true,   6
      8, 10,  1, false,  7
      8, 10,  8, true,   0
      8, 10,  5, true,   3
      0,  0, 11, true,   0
      0,  0,  5, true,   6
      # The third release.
      1,  4,  0, true,   6
      8, 10,  0, true,   0
      0,  0,  0, true,   0
      0,  0,  0, false, 10
      """)
  void aRestoreLosesCopiesButAnEvictionDoesNot(
      long from, long to, long retainedFrom, boolean isFinal, long lost) {
    reconnectWithCopies(10);
    List<LogRange> held =
        from == 0 ? List.of() : List.of(new LogRange(new LogId(SELF, 1), from, to));
    answer(new LogAck(true, isFinal, held, held, retainedFrom));
    pass(20_000);
    assertThat(results).extracting(CopyResult::missing).containsExactly(lost);
  }

  @ParameterizedTest
  @CsvSource(textBlock = """
      # The peer retains the topic; has fsynced the message; has evicted it.
      false, false, false, CONFIRMED
      true,  false, false, NOT_STORED
      true,  true,  false, CONFIRMED
      true,  false, true,  CONFIRMED
      """)
  void memoryIsNoReceiptWhereTheTopicIsRetained(
      boolean isRetained, boolean isFsynced, boolean isEvicted, Receipt expected) {
    OwnLogCopies log = new OwnLogCopies(new LogId(SELF, 1), "orders");
    log.tracked.add(1);
    List<LogRange> one = List.of(new LogRange(log.id, 1, 1));
    StoreCopy copy = Answers.take(
        log, HUB, 7, new LogAck(isRetained, isEvicted, one, isFsynced ? one : List.of()));
    if (isEvicted) {
      copy.declined.add(1);
    }

    assertThat(CopyPolicy.receipt(log, 1)).isEqualTo(expected);
  }

  @Test
  void beyondTheLimitOfHolesLaterCopiesCountAndNoneIsInvented() {
    OwnLogCopies log = new OwnLogCopies(new LogId(SELF, 1), "orders");
    log.tracked.add(1, 20_000);
    for (long number = 1; number < 20_000; number += 2) {
      List<LogRange> one = List.of(new LogRange(log.id, number, number));
      RangeSet copied = Answers.take(log, HUB, 7, new LogAck(true, false, one, one)).fsynced;
      assertThat(copied.has(number) && copied.rangeCount() <= 8_192).isTrue();
    }
    RangeSet uncopied = CopyPolicy.uncopied(log);
    assertThat(LongStream.rangeClosed(1, 10_000)).allMatch(half -> uncopied.has(2 * half));
  }

  @Test
  void theCopiesAtARemovedMemberAreMadeAgain() {
    acceptsLoss = true;
    reconnectWithCopies(10);
    acknowledgeAll();
    results.clear();
    engine.disconnected(ADDRESS);
    engine.connected(new ReplicaAddress(Fakes.peer(3), ""), true);
    engine.copies().client().sawStore(Fakes.peer(3));

    expelled.add(HUB);
    engine.policyChanged(false);
    assertThat(engine.copies().uncopiedCount()).isEqualTo(10);
    assertThat(engine.copies().unreceived()).hasSize(1);

    pass(1);
    acknowledgeAll();
    assertThat(engine.copies().uncopiedCount()).isZero();
    await(null);
    pass(20_000);
    assertThat(results).extracting(CopyResult::missing).containsExactly(10L);
  }

  @Test
  void aLateAcknowledgementOfARemovedMemberCompletesNoPublish() {
    engine.connected(ADDRESS, true);
    publish();

    expelled.add(HUB);
    acknowledgeAll();
    pass(20_000);

    assertThat(results).singleElement().asString().contains("it is a removed member");
  }

  @Test
  void aWaitingFlushNoticesARestore() {
    acceptsLoss = true;
    reconnectWithCopies(10);
    acknowledgeAll();
    results.clear();
    engine.disconnected(ADDRESS);
    publishTo("orders", 1, 11);
    await(null);

    engine.connected(ADDRESS, true);
    LogId log = new LogId(SELF, 1);
    List<LogRange> held = List.of(new LogRange(log, 1, 4), new LogRange(log, 11, 11));
    LogAck ack = new LogAck(true, false, held, held, 1);
    answer(ack);
    calls.remove().reply.accept(new AckReply(7, StoreKind.FOLDER, List.of(ack)));
    pass(20_000);

    assertThat(results).extracting(CopyResult::missing).containsExactly(6L);
  }

  @ParameterizedTest
  @CsvSource({"false", "true"})
  void aFlushThatAcceptsNoLossWaitsForAnOfflineReplica(boolean returnsAsPeer) {
    reconnectWithCopies(10);
    acknowledgeAll();
    results.clear();
    engine.disconnected(ADDRESS);
    await(null);
    pass(20_000);
    assertThat(results).extracting(CopyResult::missing).containsExactly(10L);
    assertThat(results.get(0).problem()).contains("was acknowledged earlier");
    assertThat(results.remove(0).abandoned()).isZero();

    await(null);
    engine.connected(returnsAsPeer ? ADDRESS : new ReplicaAddress(Fakes.peer(3), ""), true);
    pass(100);
    calls.remove().reply.accept(new SyncFailure(FailureKind.TEMPORARY, "no route"));
    pass(100);
    assertThat(results).isEmpty();
    acknowledgeAll();
    assertThat(results).extracting(CopyResult::problem).containsExactly("");
  }

  @Test
  void aFlushThatAcceptsNoLossTrustsNoSilentConnection() {
    reconnectWithCopies(10);
    acknowledgeAll();
    results.clear();

    await(null);
    assertThat(results).isEmpty();
    acknowledgeAll();
    assertThat(results).extracting(CopyResult::problem).containsExactly("");
  }

  @Test
  void anotherNodesCopyFreesNoBacklogWhileTheNamedReplicaIsOffline() {
    engine.connected(new ReplicaAddress(Fakes.peer(3), ""), true);
    publishTo("orders", 1, 1);
    calls.clear();
    engine.copies().client().sawStore(Fakes.peer(3));
    pass(2_000);
    acknowledgeAll();
    assertThat(engine.copies().uncopiedCount()).isZero();

    LogRange order = new LogRange(new LogId(SELF, 1), 1, 1);
    assertThat(engine
            .copies()
            .withoutCopy(order.log(), MessageRanges.toSet(List.of(order)))
            .count())
        .isOne();
  }

  @Test
  void aConfirmationWithManyHolesHasPages() {
    reconnectWithCopies(40);
    List<LogRange> odd = LongStream.range(0, 20)
        .mapToObj(i -> new LogRange(new LogId(SELF, 1), 2 * i + 1, 2 * i + 1))
        .toList();
    answer(new LogAck(true, true, List.of(), odd.subList(0, 16), 1));
    answer(new LogAck(true, true, List.of(), odd.subList(16, 20), 1));
    pass(20_000);
    assertThat(results).extracting(CopyResult::missing).containsExactly(20L);
  }

  @Test
  void aFlushAsksAReplicaThatIsNoPeerAgain() {
    engine.connected(new ReplicaAddress(Fakes.peer(3), ""), true);
    publish();
    acknowledgeAll();
    await(null);
    answer(new LogAck(true, false, List.of(), List.of(), 1));
    pass(20_000);
    assertThat(results).extracting(CopyResult::missing).containsExactly(0L, 1L);
  }

  @Test
  void aRetriedFlushFailsUntilTheLossIsAccepted() {
    publishTo("orders", 1, 2);
    for (boolean accepts : List.of(false, false, true, false)) {
      acceptsLoss = accepts;
      await(null);
      pass(20_000);
    }
    assertThat(results).extracting(CopyResult::abandoned).containsExactly(1L, 1L, 0L, 0L);
    assertThat(results.get(3).problem()).isEmpty();
  }

  @ParameterizedTest
  @CsvSource({"true, 0", "false, 3"})
  void afterACrashTheReplicaIsAskedBeforeALossIsReported(boolean hubReturns, long lost) {
    OwnLogCopies log = new OwnLogCopies(new LogId(SELF, 1), "orders");
    log.tracked.add(1, 5);
    List<LogRange> saved = List.of(new LogRange(log.id, 1, 2));
    Answers.take(log, HUB, 7, new LogAck(true, false, saved, saved));
    engine.copies().open(List.of(Answers.encode(List.of(log))), List.of());
    pass(20_000);
    if (hubReturns) {
      engine.connected(ADDRESS, true);
      engine.copies().client().sawStore(HUB);
    }
    for (int second = 0; second < 60; second++) {
      acknowledgeAll();
      pass(1_000);
    }
    assertThat(engine.copies().lostCount()).isEqualTo(lost);
  }

  @ParameterizedTest
  @CsvSource({"true, 0", "false, 1"})
  void aForgottenLogFailsAFlushOnlyIfItHadNoCopy(boolean hasCopy, long abandoned) {
    engine.connected(ADDRESS, true);
    for (int log = 0; log <= CopyLedger.EMPTY_LOGS_MAX; log++) {
      publishTo("t" + log, log, 2);
    }
    if (hasCopy) {
      await(null);
      acknowledgeAll();
    }
    for (int log = 0; log <= CopyLedger.EMPTY_LOGS_MAX; log++) {
      engine.store().evict(new LogId(SELF, log), 2);
    }
    pass(6_000);
    pass(6_000);
    assertThat(engine.copies().unreceived().size())
        .isEqualTo(hasCopy ? 0 : CopyLedger.EMPTY_LOGS_MAX);

    results.clear();
    for (String topic : List.of("unused", "t0", "t0")) {
      engine
          .copies()
          .await(
              new AwaitCopies(null, topic, 1, List.of(HUB), 20_000, true, "", 0, false, false),
              results::add);
    }
    assertThat(results).extracting(CopyResult::abandoned).containsExactly(0L, abandoned, 0L);
    assertThat(results.get(1).problem().isEmpty()).isEqualTo(hasCopy);
  }

  @Test
  void aLossStaysInTheLedgerForAFlushAfterARestart() {
    for (int log = 0; log <= CopyLedger.EMPTY_LOGS_MAX; log++) {
      publishTo(log == 0 ? "lost" : "purged", log, 2);
    }
    engine.copies().forget("purged");
    engine.store().evict(new LogId(SELF, 0), 2);
    pass(6_000);
    pass(6_000);
    for (int log = 1; log <= CopyLedger.EMPTY_LOGS_MAX; log++) {
      engine.store().evict(new LogId(SELF, log), 2);
    }
    pass(6_000);
    pass(6_000);
    assertThat(engine.copies().unreceived()).singleElement().asString().contains("'lost'");
  }

  @ParameterizedTest
  @CsvSource({"false, 1", "true, 3"})
  void earlierFinishedRunsAreConfirmedOnlyAfterALoss(boolean isRestored, int runs) {
    List<LogId> logs = connectWithFinishedLogs(0, 1, 2);

    assertThat(confirmAll(log -> !isRestored)).hasSize(runs).contains(logs.get(2));
  }

  @Test
  void aCheckThatFoundALossCoversAllRunsAfterAReconnect() {
    List<LogId> logs = connectWithFinishedLogs(0, 1, 2, 2);
    confirm(calls.remove(), logs.get(3)::equals);
    engine.disconnected(ADDRESS);
    for (Call call = calls.poll(); call != null; call = calls.poll()) {
      call.reply.accept(new SyncFailure(FailureKind.TEMPORARY, "closed"));
    }
    engine.connected(ADDRESS, true);
    engine.copies().client().sawStore(HUB);
    pass(1);

    assertThat(confirmAll(logs.get(3)::equals)).contains(logs.get(0), logs.get(1));
  }

  /** Each log is from one of these starts, and has one message that the hub had and a group has handled. */
  private List<LogId> connectWithFinishedLogs(int... starts) {
    List<OwnLogCopies> finished = new ArrayList<>();
    for (int start : starts) {
      OwnLogCopies log =
          new OwnLogCopies(new LogId(SELF, LogRunNumber.of(start, finished.size() + 1)), "orders");
      List<LogRange> all = List.of(new LogRange(log.id, 1, 1));
      log.tracked.add(1);
      log.handled.add(1);
      Answers.take(log, HUB, 7, new LogAck(true, true, all, all));
      Bytes filler = Bytes.wrap(new byte[64]);
      engine
          .store()
          .writer()
          .addLive(
              Batch.signed(filler, log.id, 1, 1, 0, "orders", List.of(filler), any -> filler),
              RetentionClass.OTHERS,
              false);
      finished.add(log);
    }
    engine.copies().open(List.of(Answers.encode(finished)), List.of());
    engine.connected(ADDRESS, true);
    engine.copies().client().sawStore(HUB);
    pass(1);
    return finished.stream().map(log -> log.id).toList();
  }

  /** Answers until no request is open, and returns the logs that were asked about. */
  private Set<LogId> confirmAll(Predicate<LogId> isHeld) {
    Set<LogId> asked = new HashSet<>();
    for (Call call = calls.poll(); call != null; call = calls.poll()) {
      call.request.logs().forEach(query -> asked.add(query.log()));
      confirm(call, isHeld);
    }
    return asked;
  }

  private void confirm(Call call, Predicate<LogId> isHeld) {
    List<LogAck> acks = new ArrayList<>();
    for (var query : call.request.logs()) {
      List<LogRange> held =
          isHeld.test(query.log()) ? List.of(new LogRange(query.log(), 1, 1)) : List.of();
      acks.add(new LogAck(true, !held.isEmpty(), held, held, 1));
    }
    call.reply.accept(new AckReply(7, StoreKind.FOLDER, acks));
    pass(1);
  }

  private void reconnectWithCopies(int count) {
    engine.connected(ADDRESS, true);
    LongStream.rangeClosed(1, count).forEach(number -> publishTo("orders", 1, number));
    await(null);
    acknowledgeAll();
    results.clear();
    engine.disconnected(ADDRESS);
    engine.connected(ADDRESS, true);
    await(null);
  }

  /** Answers the open confirmation. */
  private void answer(LogAck ack) {
    Call call = calls.stream()
        .filter(one -> one.request.logs().get(0).isConfirmation())
        .findFirst()
        .orElseThrow();
    calls.remove(call);
    call.reply.accept(new AckReply(7, StoreKind.FOLDER, List.of(ack)));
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
    acceptsLoss = true;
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
    engine.copies().open(List.of(Answers.encode(List.of(log))), List.of());
    pass(1);
    assertThat(losses).singleElement().asString().startsWith("3 to 5 of 'orders'");
    assertThat(engine.copies().lostCount()).isEqualTo(3);
  }

  @Test
  void revokedMessagesAreNotLoggedAsEvicted() {
    OwnLogCopies log = new OwnLogCopies(new LogId(SELF, 1), "orders");
    log.tracked.add(1, 5);
    LogRange revoked = new LogRange(log.id, 3, 5);
    engine.store().revocations().add(List.of(new VoidRange("orders", revoked, revoked)));
    engine.copies().open(List.of(Answers.encode(List.of(log))), List.of());
    pass(1);
    assertThat(losses).singleElement().asString().startsWith("1 to 2 of 'orders'");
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
    engine.store().writer().addLive(batch, RetentionClass.OTHERS, false);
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
    engine.store().writer().addLive(batch, RetentionClass.OTHERS, false);
    await(new LogRange(log, 1, 1));
  }

  private void await(@Nullable LogRange messages) {
    engine
        .copies()
        .await(
            new AwaitCopies(
                messages, null, 1, List.of(HUB), 20_000, acceptsLoss, "", 0, false, false),
            results::add);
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

  @Test
  void anUnmarkedFileStaysInTheOutboxAlthoughAllMessagesOfItsLogHaveLeft() {
    OwnLogCopies saved = new OwnLogCopies(new LogId(SELF, 7), "videos");
    saved.protection = CopyPolicy.Protection.OUTBOX;
    saved.tracked.add(1, 2);
    StoreCopy atHub = saved.copyAt(HUB, 1);
    List.of(atHub.received, atHub.fsynced, atHub.relied).forEach(messages -> messages.add(1, 2));
    RangeSet file = new RangeSet();
    file.add(2, 2);
    contents.set(
        saved.id,
        file,
        new ContentIndex.ContentFacts(
            ContentIndex.ContentState.UNVERIFIED, Set.of(ContentIndex.ContentMark.PUBLISHED)));

    engine.copies().open(List.of(Answers.encode(List.of(saved))), List.of());

    assertThat(engine.copies().copiesOf(new MessageId(saved.id, 2)).isUncopied())
        .isTrue();
  }
}
