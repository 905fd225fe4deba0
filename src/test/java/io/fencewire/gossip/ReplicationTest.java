package io.fencewire.gossip;

import static io.fencewire.gossip.GossipWorld.TOPIC;
import static org.assertj.core.api.Assertions.assertThat;

import io.fencewire.bus.message.CursorEvent.StatusChanged;
import io.fencewire.bus.message.CursorOptions;
import io.fencewire.bus.message.CursorOptions.TableState;
import io.fencewire.bus.message.RoleAnswer.Published;
import io.fencewire.bus.message.StoreMessage.TopicSize;
import io.fencewire.bus.message.StoreMessage.WaitSummary;
import io.fencewire.bus.message.SyncMessage.AckRequest;
import io.fencewire.bus.message.SyncMessage.AgedBatch;
import io.fencewire.bus.message.SyncMessage.CatalogEntry;
import io.fencewire.bus.message.SyncMessage.CatalogPage;
import io.fencewire.bus.message.SyncMessage.CatalogRequest;
import io.fencewire.bus.message.SyncMessage.FailureKind;
import io.fencewire.bus.message.SyncMessage.OfferKind;
import io.fencewire.bus.message.SyncMessage.PullReply;
import io.fencewire.bus.message.SyncMessage.PullRequest;
import io.fencewire.bus.message.SyncMessage.ReplicaAddress;
import io.fencewire.bus.message.SyncMessage.ReplicaFound;
import io.fencewire.bus.message.SyncMessage.ServeRequest;
import io.fencewire.bus.message.SyncMessage.StoreKind;
import io.fencewire.bus.message.SyncMessage.SyncFailure;
import io.fencewire.bus.message.SyncMessage.SyncReply;
import io.fencewire.bus.message.WaitReason;
import io.fencewire.gossip.GossipWorld.Node;
import io.fencewire.gossip.GossipWorld.Reader;
import io.fencewire.gossip.GossipWorld.Wire;
import io.fencewire.peer.Gap;
import io.fencewire.peer.LogId;
import io.fencewire.peer.MessageId;
import io.fencewire.peer.SyncStatus;
import io.fencewire.protocol.wire.Batch;
import io.fencewire.protocol.wire.Bytes;
import io.fencewire.protocol.wire.LogRange;
import io.fencewire.storage.journal.RetentionClass;
import java.io.IOException;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.function.BooleanSupplier;
import java.util.function.Consumer;
import java.util.stream.IntStream;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/** The rules of anti-entropy and of cursors, one scripted case each, in simulated time. */
@Tag("slow")
class ReplicationTest {
  private static final int MIB = 1 << 20;
  private static final String PADDING = " ".repeat(16 * 1024);

  private final GossipWorld world = new GossipWorld(47);
  private final Node author = world.node(MIB).storing(64 * MIB);
  private final Node shop = world.node(MIB).storing(64 * MIB);
  private int published;

  private List<MessageId> publish(Node node, String topic, int count, String padding) {
    List<MessageId> ids = new ArrayList<>();
    for (int i = 0; i < count; i++) {
      List<Published> answers = node.publish(topic, ++published + padding);
      world.run(5);
      answers.forEach(
          answer -> ids.add(new MessageId(answer.log(), answer.numbers().get(0))));
    }
    return ids;
  }

  /** Publishes messages that are then on the node's disk alone. */
  private List<MessageId> store(Node node, int count, String padding) {
    List<MessageId> ids = publish(node, TOPIC, count, padding);
    for (int i = 0; i < 10; i++) {
      node.publish("other", " ".repeat(120_000));
      world.run(10);
    }
    return ids;
  }

  private Wire connect(Node one, Node other) {
    return Objects.requireNonNull(world.connect(one, other));
  }

  private void runUntil(BooleanSupplier condition) {
    for (int i = 0; i < 60_000 && !condition.getAsBoolean(); i++) {
      world.run(1);
    }
    assertThat(condition.getAsBoolean()).isTrue();
  }

  private static void assertHas(Reader reader, int from, int to) {
    assertThat(reader.gaps).isEmpty();
    assertThat(reader.texts.stream().map(text -> Integer.valueOf(text.strip())).toList())
        .isEqualTo(IntStream.rangeClosed(from, to).boxed().toList());
  }

  private static long pulled(Node node) {
    return node.sync.replies.stream()
        .flatMap(
            reply -> reply instanceof PullReply pull ? pull.batches().stream() : Stream.empty())
        .filter(one -> one.batch().topic().equals(TOPIC))
        .count();
  }

  private static long listed(Node node) {
    return node.sync.replies.stream()
        .mapToLong(reply -> reply instanceof CatalogPage page ? page.entries().size() : 0)
        .sum();
  }

  /** A node that lists a range, and answers each pull in the same way. */
  private Node liar(LogRange range, @Nullable SyncReply toPulls) {
    Node liar = world.node(MIB);
    CatalogEntry entry = new CatalogEntry(TOPIC, range.log(), 0, null, 0, List.of(range));
    liar.sync.answers = (request, reply) -> request instanceof PullRequest
        ? toPulls
        : request instanceof CatalogRequest
            ? new CatalogPage(1, 1, 1, 0, StoreKind.FOLDER, List.of(entry))
            : reply;
    return liar;
  }

  @ParameterizedTest
  @ValueSource(booleans = {false, true})
  void aTableThatIsNotServedLeavesBatchesMissingAndHoldsNothingBack(boolean isListedAsServed) {
    LogId log = publish(author, TOPIC, 1, "").get(0).log();
    CatalogEntry entry = new CatalogEntry(
        TOPIC,
        log,
        0,
        "prices",
        isListedAsServed ? 1 : CatalogEntry.NOT_SERVED,
        List.of(new LogRange(log, 1, 7)));
    Node stale = world.node(MIB);
    stale.sync.answers = (request, reply) -> request instanceof PullRequest
        ? new SyncFailure(FailureKind.NOT_SERVED, "stale keys")
        : request instanceof CatalogRequest
            ? new CatalogPage(1, 1, 1, 0, StoreKind.FOLDER, List.of(entry))
            : reply;
    Wire wire = connect(shop, stale);
    TableState state = new TableState(
        "prices", List.of(new LogRange(log, 1, 2)), List.of(), List.of(), List.of(), true, false);
    Reader table = shop.replay(one -> one.cursor = new CursorOptions(-1, List.of(), state));
    world.run(5_000);
    assertThat(table.caughtUpAt).isZero();
    world.run(200_000);
    assertThat(status(table).state()).isEqualTo(SyncStatus.State.SYNCING);
    assertThat(status(table).missingBatches()).isPositive();
    if (!isListedAsServed) {
      assertThat(status(table).missingBatches()).isEqualTo(5);
    }
    // Each catalog lists it as served again. Five are read by the table's search for holders.
    assertThat(shop.sync.requests)
        .filteredOn(one -> one.request() instanceof PullRequest)
        .hasSizeLessThanOrEqualTo(isListedAsServed ? 7 : 0);

    wire.cut();
    world.run(35_000);
    assertThat(status(table)).isEqualTo(SyncStatus.ALONE);
    connect(shop, stale);
    world.run(5_000);
    assertThat(status(table).missingBatches()).isPositive();
  }

  @Test
  void aReplayIsAloneIfTheOnlyKnownReplicaHasNeverAnswered() {
    publish(author, TOPIC, 1, "");
    Node till = world.node(MIB);
    connect(till, world.node(MIB));
    Reader reader = till.replay(one -> one.cursor = new CursorOptions(-1, List.of(), null));
    world.run(20_000);
    assertThat(status(reader).state()).isEqualTo(SyncStatus.State.IN_SYNC);

    ReplicaFound offer = new ReplicaFound(author.id, OfferKind.REPLICA, "");
    till.turn(() -> till.replication().handle(offer, reply -> {}));
    world.run(60_000);
    assertThat(status(reader)).isEqualTo(SyncStatus.ALONE);

    connect(till, shop);
    world.run(20_000);
    assertThat(status(reader)).isEqualTo(new SyncStatus(SyncStatus.State.IN_SYNC, 1, 0));
  }

  @Test
  void onlyTheTopicWithMissingBatchesIsSyncing() {
    LogId log = publish(author, TOPIC, 1, "").get(0).log();
    publish(shop, "other", 1, "");
    connect(shop, liar(new LogRange(log, 1, 7), null));
    world.run(5_000);

    assertThat(shop.replication().cursors().status(List.of(TOPIC, "other")))
        .containsEntry(TOPIC, new SyncStatus(SyncStatus.State.SYNCING, 1, 7))
        .containsEntry("other", new SyncStatus(SyncStatus.State.IN_SYNC, 1, 0));
  }

  @Test
  void theSizeInMemoryFollowsEviction() {
    Node till = world.node(MIB);
    publish(till, TOPIC, 200, PADDING);

    TopicSize size = till.replication().store().sizeInMemory(TOPIC);
    assertThat(size.messages()).isBetween(40L, 64L);
    assertThat(size.bytes() / size.messages()).isBetween(16_384L, 16_584L);
    assertThat(size.newestMillis() - size.oldestMillis()).isEqualTo(5 * (size.messages() - 1));
  }

  private static SyncStatus status(Reader reader) {
    return reader.parts.stream()
        .flatMap(part -> part.event() instanceof StatusChanged changed
            ? Stream.of(changed.status())
            : Stream.empty())
        .reduce((earlier, later) -> later)
        .orElseThrow();
  }

  @Test
  void aPartitionLongerThanMemoryLosesNothing() {
    Wire wire = connect(author, shop);
    Reader reader = shop.subscribe(TOPIC, true);
    publish(author, TOPIC, 1, "");
    world.run(1_000);
    wire.cut();
    publish(author, TOPIC, 300, PADDING);
    connect(author, shop);
    world.run(20_000);

    assertHas(reader, 1, 301);
    assertThat(shop.sync.statuses)
        .extracting(SyncStatus::state)
        .containsSubsequence(
            SyncStatus.State.IN_SYNC, SyncStatus.State.ALONE, SyncStatus.State.SYNCING);
    assertThat(shop.replication().cursors().status())
        .isEqualTo(new SyncStatus(SyncStatus.State.IN_SYNC, 1, 0));
  }

  @Test
  void aFolderIsAMailboxAndEachBatchIsPulledOnce() {
    store(author, 300, PADDING);
    Node second = world.node(MIB).storing(64 * MIB);
    List<Wire> wires = List.of(connect(author, shop), connect(author, second));
    world.run(20_000);
    wires.forEach(Wire::cut);

    Node billing = world.node(MIB).storing(64 * MIB);
    connect(billing, shop);
    connect(billing, second);
    Reader reader = billing.subscribe(TOPIC, true);
    world.run(20_000);

    assertHas(reader, 1, 300);
    assertThat(reader.caughtUpAt).isEqualTo(300);
    assertThat(pulled(billing)).isEqualTo(300);
  }

  @Test
  void aCutTransferHoldsBackCaughtUpAndTheGapForTheGracePeriod() {
    publish(author, TOPIC, 2_000, PADDING);
    Wire wire = connect(author, shop);
    connect(shop, world.node(MIB));
    Reader reader = shop.subscribe(TOPIC, true);
    runUntil(() -> reader.texts.size() > 1_000);
    wire.cut();

    world.run(29_000);
    assertThat(reader.caughtUpAt).isNegative();
    assertThat(reader.gaps).isEmpty();

    world.run(10_000);
    assertThat(reader.gaps).hasSize(1);
    assertThat(reader.caughtUpAt + reader.gaps.get(0).to() - reader.gaps.get(0).from() + 1)
        .isEqualTo(2_000);
  }

  @ParameterizedTest
  @ValueSource(booleans = {true, false})
  void aSlowReaderGetsAHistoryTenTimesItsStore(boolean hasFolder) {
    store(author, 640, PADDING);
    Node small = hasFolder ? world.node(MIB).storing(MIB) : world.node(MIB);
    connect(author, small);
    Reader reader = small.subscribe(TOPIC, true);
    for (int i = 0; i < 20; i++) {
      reader.pause();
      world.run(5_000);
      reader.resume();
    }

    assertHas(reader, 1, 640);
    assertThat(pulled(small)).isLessThanOrEqualTo(hasFolder ? 2 * 640 : 640);
  }

  @Test
  void idleNodesWithDifferentRetentionExchangeNothing() {
    for (int topic = 0; topic < 10_000; topic++) {
      publish(author, "topic " + topic, 1, " ".repeat(200));
    }
    Node small = world.node(MIB).storing(MIB);
    connect(author, small);
    world.run(120_000);
    assertThat(listed(small)).isEqualTo(10_000);
    assertThat(small.replication().cursors().status())
        .isEqualTo(new SyncStatus(SyncStatus.State.IN_SYNC, 1, 0));
    author.sync.requests.clear();
    small.sync.requests.clear();

    world.run(600_000);

    assertThat(author.sync.requests).isEmpty();
    assertThat(small.sync.requests).isEmpty();
  }

  @Test
  void aHundredThousandDeadLogsAreListedOnceUnderConstantPublishing() {
    author.turn(() -> {
      for (int run = 1; run <= 100_000; run++) {
        author
            .replication()
            .store()
            .writer()
            .addLive(
                signed(new LogId(author.id, run), "dead", author), RetentionClass.WANTED, false);
      }
    });
    Node till = world.node(MIB);
    Wire wire = connect(author, till);
    Reader reader = till.subscribe(TOPIC, true);
    publish(author, TOPIC, 1_000, "");
    assertThat(reader.caughtUpAt).isPositive();
    wire.cut();
    connect(author, till);
    world.run(10_000);

    assertHas(reader, 1, 1_000);
    assertThat(listed(till)).isBetween(100_001L, 100_020L);
  }

  private static Batch signed(LogId log, String topic, Node signer) {
    return Batch.signed(
        GossipWorld.NETWORK,
        log,
        1,
        1,
        0,
        topic,
        List.of(Bytes.wrap(new byte[] {'0'})),
        digest -> GossipWorld.signature(signer.id, digest));
  }

  @Test
  void manyReadersOfOneTopicShareTheirDiskReads() {
    store(author, 2_000, " ".repeat(100));
    List<Reader> readers =
        Stream.generate(() -> author.subscribe(TOPIC, true)).limit(100).toList();
    world.run(5_000);

    readers.forEach(reader -> assertHas(reader, 1, 2_000));
    assertThat(author.sync.diskReads).isLessThan(10);
  }

  @Test
  void aNodeThatNeitherStoresNorReadsAsksOnlyAboutItsOwnMessages() {
    Node plain = world.node(MIB);
    plain.subscribe(TOPIC);
    connect(author, plain);
    publish(author, TOPIC, 100, "");
    world.run(60_000);
    assertThat(plain.sync.requests).isEmpty();

    publish(plain, TOPIC, 100, "");
    world.run(60_000);
    assertThat(plain.sync.requests)
        .hasSizeBetween(1, 2)
        .allMatch(one -> one.request() instanceof AckRequest);
    assertThat(plain.sync.searches).isZero();
  }

  @Test
  void anExpiredStartIsAGapButOnlyAfterASearchHasSucceeded() {
    Node small = world.node(MIB).storing(MIB);
    publish(small, TOPIC, 200, PADDING);
    world.run(2_000);
    connect(small, shop);
    world.run(1_000);
    shop.sync.searchFails = true;
    Reader reader = shop.subscribe(TOPIC, true);
    world.run(300_000);
    assertThat(reader.gaps).isEmpty();
    assertThat(reader.errors).isNotEmpty();

    shop.sync.searchFails = false;
    world.run(15_000);

    assertThat(reader.gaps).extracting(Gap::from).containsExactly(1L);
    assertThat(reader.gaps.get(0).to() + reader.caughtUpAt).isEqualTo(200);
  }

  @Test
  void aNewRunWaitsForTheEndOfTheOneBefore() {
    Reader reader = shop.subscribe(TOPIC, true);
    store(author, 10, "");
    author.restart();
    publish(author, TOPIC, 10, "");
    connect(author, shop);
    world.run(10_000);

    assertHas(reader, 1, 20);
  }

  @Test
  void aNodeThatIsDiallingWaitsForItsFirstPeerButNotForEver() {
    store(author, 10, "");
    Node offline = world.node(MIB);
    offline.sync.isDialing = true;
    shop.sync.isDialing = true;
    Reader alone = offline.subscribe(TOPIC, true);
    Reader reader = shop.subscribe(TOPIC, true);
    world.run(10_000);
    connect(author, shop);
    world.run(5_500);

    assertThat(reader.caughtUpAt).isEqualTo(10);
    assertThat(alone.caughtUpAt).isZero();
  }

  @Test
  void inventedBatchesMoveNoOffsetAndNewIdentitiesStopCounting() {
    LogId log = publish(author, TOPIC, 1, "").get(0).log();
    connect(author, shop);
    Wire wire = connect(shop, liar(new LogRange(log, 2, 1_000_000), null));
    Reader reader = shop.subscribe(TOPIC, true);
    for (int i = 0; i < 20; i++) {
      world.run(20_000);
      wire.cut();
      wire = connect(shop, liar(new LogRange(log, 2, 1_000_000), null));
    }
    assertThat(reader.caughtUpAt).isOne();

    publish(author, TOPIC, 2, "");
    world.run(1_000);

    assertHas(reader, 1, 3);
  }

  @Test
  void aWrongSignatureExcludesOnlyItsSource() {
    LogId log = store(author, 10, "").get(0).log();
    Batch forged = signed(log, TOPIC, shop);
    connect(
        shop,
        liar(
            new LogRange(log, 1, 10),
            new PullReply(List.of(new AgedBatch(forged, 0)), List.of(), List.of(), null)));
    Reader reader = shop.subscribe(TOPIC, true);
    world.run(5_000);
    connect(author, shop);
    world.run(5_000);

    assertHas(reader, 1, 10);
    assertThat(shop.count(GossipCounter.FORGED)).isPositive();
  }

  @Test
  void aTimeoutIsRetriedAndAVerdictIsRememberedAsNoGap() {
    store(author, 5, "");
    shop.validator = question -> ValidationResult.EXPIRED;
    connect(author, shop);
    Reader first = shop.subscribe(TOPIC, true);
    world.run(20_000);
    assertThat(first.errors).isNotEmpty();
    assertThat(first.caughtUpAt).isNegative();

    shop.validator = question -> question.topic().equals(TOPIC) && question.first() == 3
        ? ValidationResult.REJECT
        : ValidationResult.ACCEPT;
    world.run(40_000);
    assertThat(shop.count(GossipCounter.REJECTED)).isOne();
    shop.restart();
    shop.sync.replies.clear();
    connect(author, shop);
    Reader second = shop.subscribe(TOPIC, true);
    world.run(20_000);

    for (Reader reader : List.of(first, second)) {
      assertThat(reader.texts).containsExactly("1", "2", "4", "5");
      assertThat(reader.gaps).isEmpty();
    }
    assertThat(pulled(shop)).isZero();
  }

  @Test
  void theFoldersOfTwoJvmsConverge() {
    store(author, 50, "");
    Reader reader = world.sibling(author).storing(64 * MIB).subscribe(TOPIC, true);
    world.run(10_000);

    assertHas(reader, 1, 50);
  }

  @Test
  void fromNowGoesByAgeAndDoesNotFetchTheHistory() {
    author.wall += 3_600_000;
    store(author, 1_000, "");
    world.run(1_000);
    Node till = world.node(MIB);
    Reader reader = till.replay(one -> one.cursor = new CursorOptions(0, List.of(), null));
    world.run(1_000);
    store(author, 10, "");
    connect(author, till);
    world.run(10_000);

    assertHas(reader, 1_001, 1_010);
    assertThat(pulled(till)).isLessThan(30);
  }

  @Test
  void fromLastFetchesOnlyTheEndAndLaterBackfillIsNotDelivered() {
    store(shop, 5, "");
    world.run(1_000);
    store(author, 1_000, "");
    Node till = world.node(MIB);
    connect(author, till);
    Reader reader = till.replay(one -> one.newest = 10);
    world.run(5_000);
    connect(shop, till);
    world.run(10_000);

    assertHas(reader, 996, 1_005);
    assertThat(pulled(till)).isLessThan(15);
  }

  @Test
  void pagesOfFromAfterHaveEachMessageOnceAlsoWithBackfillAndARestart() {
    Node late = world.node(MIB).storing(64 * MIB);
    Map<String, MessageId> ids = new HashMap<>();
    Consumer<Node> publishOne = node -> {
      MessageId id = publish(node, TOPIC, 1, "").get(0);
      ids.put(String.valueOf(published), id);
    };
    connect(author, shop);
    world.lossy = 0.2; // so that batches arrive out of order
    for (int i = 0; i < 30; i++) {
      List.of(late, author, shop).forEach(publishOne);
    }
    world.lossy = 0;
    List<String> read = new ArrayList<>();
    for (int page = 0; page < 15; page++) {
      if (page == 3) {
        connect(late, shop);
      } else if (page == 5) {
        shop.restart();
      }
      world.run(10_000);
      Reader reader = shop.replay(
          one -> one.after = read.isEmpty() ? null : ids.get(read.get(read.size() - 1)));
      world.run(1_000);
      reader.texts.stream().limit(7).forEach(read::add);
    }

    assertThat(read).containsExactlyInAnyOrderElementsOf(ids.keySet());
  }

  @ParameterizedTest
  @ValueSource(booleans = {true, false})
  void aStoredLogThatWaitsForARoundKeepsItsPlaceInTheArrivalOrder(boolean isRestarted) {
    if (isRestarted) {
      author.restart();
    } else {
      shop.validator =
          question -> question.first() == 1 ? ValidationResult.IGNORE : ValidationResult.ACCEPT;
      author.publish(TOPIC, "0");
    }
    Node till = world.node(MIB).storing(64 * MIB);
    connect(author, shop);
    connect(shop, till);
    publish(author, TOPIC, 5, "");
    world.run(20_000);
    publish(till, TOPIC, 5, "");

    Reader reader = till.subscribe(TOPIC, true);
    world.run(5_000);

    // Otherwise From.after the first page would skip 1 to 5.
    assertThat(reader.texts).containsExactly("1", "2", "3", "4", "5", "6", "7", "8", "9", "10");
  }

  @Test
  void aResumeHasWhatWaitedBehindAHoleWhenTheSubscriberAttachedAgain() {
    Node small = world.node(64 * MIB).storing(MIB);
    connect(author, small);
    publish(author, TOPIC, 1, "");
    world.run(40_000);
    small.losesInput = true;
    author.publish(TOPIC, "missing");
    world.run(100);
    small.losesInput = false;
    small.losesOutput = true; // so it can't ask for the missing one
    publish(author, TOPIC, 200, PADDING); // the store forgets the hole, and gossip does not
    world.run(1_500);
    Reader live = small.subscribe(TOPIC);
    world.run(100);
    author.publish(TOPIC, "waiting");
    world.run(100);
    live.attach();
    MessageId own = publish(small, TOPIC, 1, "").get(0);
    world.run(100);
    assertThat(live.texts).as("what the subscriber has had").hasSize(1).doesNotContain("waiting");

    Reader resumed = small.replay(one -> one.after = own);
    small.losesOutput = false;
    world.run(60_000);

    assertThat(resumed.texts).contains("waiting");
  }

  @Test
  void aResumeHasTheHoleAtWhichItsSubscriberWaitedToBeginALog() {
    Wire wire = connect(author, shop);
    Reader live = shop.subscribe(TOPIC);
    world.run(40_000);
    shop.losesInput = true;
    author.publish(TOPIC, "missing");
    world.run(100);
    shop.losesInput = false;
    shop.losesOutput = true; // so it can't ask for the missing one
    author.publish(TOPIC, "waiting");
    world.run(50);
    wire.cut();
    MessageId own = publish(shop, TOPIC, 1, "").get(0);
    world.run(10);
    assertThat(live.texts).as("what the subscriber has had").containsExactly("1");

    Reader resumed = shop.replay(one -> one.after = own);
    world.run(10_000);
    shop.losesOutput = false;
    connect(author, shop);
    world.run(60_000);

    assertThat(resumed.texts).containsExactly("missing", "waiting");
  }

  @Test
  void aResumeHasLateMessagesAfterABatchThatWasFetchedAndThenPushed() {
    Node late = world.node(MIB).storing(64 * MIB);
    Wire wire = connect(author, shop);

    world.run(40_000);
    late.publish(TOPIC, "late");
    world.run(2_000);
    world.misers.add(author); // so that it is fetched
    author.keepsSent = true;
    MessageId named = publish(author, TOPIC, 1, "").get(0);
    runUntil(() -> shop.replication().store().nextOnDisk(named.log(), 1) == 1);
    Batch batch = author.sent.stream()
        .filter(Batch.class::isInstance)
        .map(Batch.class::cast)
        .findFirst()
        .orElseThrow();
    shop.receives(wire, batch.aged(30_000)); // a copy that looks older
    world.run(10);
    Reader first = shop.replay(one -> {});
    runUntil(() -> first.texts.contains("1"));
    connect(late, shop);
    world.run(20_000);

    Reader resumed = shop.replay(one -> one.after = named);
    world.run(20_000);

    assertThat(resumed.texts).contains("late");
  }

  @Test
  void aSlowReaderWithoutAFolderPullsManyLogsOnce() {
    for (int i = 0; i < 100; i++) {
      Node writer = world.node(MIB);
      Wire wire = connect(writer, shop);
      publish(writer, TOPIC, 1, " ".repeat(120_000));
      world.run(300);
      wire.cut();
    }
    shop.subscribe(TOPIC);
    store(shop, 0, "");
    Node till = world.node(MIB);
    connect(shop, till);
    Reader reader = till.subscribe(TOPIC, true);
    for (int i = 0; i < 50; i++) {
      reader.pause();
      world.run(3_000);
      reader.resume();
    }

    assertThat(reader.caughtUpAt).isEqualTo(100);
    assertThat(pulled(till)).isLessThanOrEqualTo(100);
  }

  @Test
  void shortRunsOfOneAuthorShareTheirPulls() {
    for (int run = 0; run < 50; run++) {
      publish(author, TOPIC, 2, "");
      author.restart();
    }
    author.subscribe(TOPIC);
    store(author, 0, "");
    Node till = world.node(MIB);
    connect(author, till);
    Reader reader = till.subscribe(TOPIC, true);
    world.run(20_000);

    assertHas(reader, 1, 100);
    assertThat(pulls(till)).isLessThan(10);
  }

  private static long pulls(Node node) {
    return node.sync.requests.stream()
        .filter(one -> one.request() instanceof PullRequest)
        .count();
  }

  /** A node behind the shop, which has refused every second message. */
  private Node behindHoles(Node till, int holes) {
    shop.validator = question -> question.first() % 2 == 1 && question.first() < 2L * holes
        ? ValidationResult.IGNORE
        : ValidationResult.ACCEPT;
    connect(author, shop);
    publish(author, TOPIC, 2 * holes, "");
    world.run(1_000);
    shop.subscribe(TOPIC);
    store(shop, 0, "");
    connect(shop, till);
    world.run(60_000);
    return till;
  }

  @Test
  void theHolesOfALiveLogShareOneSearch() {
    Node till = behindHoles(world.node(MIB), 200);
    publish(author, TOPIC, 1, "");
    world.run(60_000);
    till.sync.searches = 0;
    Reader reader = till.subscribe(TOPIC, true);
    publish(author, TOPIC, 1_000, "");

    assertThat(reader.gaps).hasSize(200);
    assertThat(till.sync.searches).isLessThan(4);
  }

  @Test
  void thousandsOfHolesAreNotPulledAgainAfterEachChange() {
    Node till = behindHoles(world.node(MIB).storing(64 * MIB), 4_000);
    till.sync.requests.clear();
    for (int i = 0; i < 40; i++) {
      publish(author, TOPIC, 1, "");
      world.run(3_000);
    }

    assertThat(till.replication().cursors().status())
        .isEqualTo(new SyncStatus(SyncStatus.State.IN_SYNC, 1, 0));
    assertThat(pulls(till)).isZero();
  }

  @ParameterizedTest
  @ValueSource(ints = {0, 2})
  void fromAfterReportsAListedHoleThatNeverArrives(int before) {
    Node till = world.node(MIB).storing(64 * MIB);
    shop.validator = question ->
        question.first() == before + 1 ? ValidationResult.IGNORE : ValidationResult.ACCEPT;
    connect(author, shop);
    connect(shop, till);
    if (before > 0) {
      author.publish(TOPIC, "two in", "one batch");
      world.run(100);
    }
    publish(author, TOPIC, 2, "");
    world.run(20_000);
    MessageId last = publish(till, TOPIC, 1, "").get(0);
    world.misers.add(author);
    author.sync.answers = (request, reply) -> request instanceof PullRequest ? null : reply;
    Wire wire = connect(author, till);
    Reader reader = till.replay(one -> one.after = last);
    world.run(5_000);
    wire.cut();
    world.run(120_000);

    assertThat(reader.texts).containsExactly("2");
    assertThat(reader.gaps).extracting(Gap::from).containsExactly(before + 1L);
  }

  @Test
  void anOfflineNodeReplaysALogWithAnExpiredStartAfterThreeSeconds() {
    Node small = world.node(MIB).storing(MIB);
    small.sync.isDialing = true;
    publish(small, TOPIC, 200, PADDING);
    small.restart();
    Reader reader = small.subscribe(TOPIC, true);
    world.run(3_500);

    assertThat(reader.gaps).hasSize(1);
    assertThat(reader.texts).endsWith(200 + PADDING);
  }

  @Test
  void evictedMessagesThatGossipBringsBackEvictNoNewerOnes() {
    Node hub = world.node(MIB).storing(MIB);
    Wire wire = connect(author, hub);
    LogId old = publish(author, TOPIC, 30, PADDING).get(0).log();
    world.run(2_000);
    wire.cut();
    connect(shop, hub);
    LogId newer = publish(shop, TOPIC, 100, PADDING).get(0).log();
    world.run(5_000);
    hub.restart();
    long oldestKept = hub.disk().storedBatches(newer).next(1);
    assertThat(hub.disk().storedBatches(old).count()).isZero();

    author.restart();
    connect(author, hub);
    world.run(30_000);

    assertThat(hub.disk().storedBatches(old).count()).isZero();
    assertThat(hub.disk().storedBatches(newer).next(1)).isEqualTo(oldestKept);
  }

  @ParameterizedTest
  @ValueSource(ints = {0, 10_000})
  void evictedMessagesThatGossipBringsBackAreStoredAfterTheLimitIsRaised(int replayAfterMillis) {
    Node hub = world.node(MIB).storing(MIB);
    Wire wire = connect(author, hub);
    LogId old = publish(author, TOPIC, 30, PADDING).get(0).log();
    world.run(2_000);
    long batches = hub.disk().storedBatches(old).count();
    wire.cut();
    connect(shop, hub);
    publish(shop, TOPIC, 100, PADDING);
    world.run(5_000);
    assertThat(hub.disk().storedBatches(old).count()).isZero();

    hub.restart(16 * MIB);
    author.restart();
    connect(author, hub);
    world.run(replayAfterMillis);
    hub.subscribe(TOPIC, true);
    world.run(30_000);

    assertThat(hub.disk().storedBatches(old).count()).isPositive().isEqualTo(batches);
  }

  @Test
  void purgedMessagesThatGossipBringsBackAreNotStoredAgain() throws IOException {
    connect(author, shop);
    LogId log = publish(author, TOPIC, 10, "").get(0).log();
    world.run(2_000);
    shop.turn(() -> shop.gossip.forget(TOPIC));
    shop.disk().delete(TOPIC);
    world.run(2_000);

    shop.restart();
    connect(author, shop);
    world.run(30_000);

    assertThat(shop.disk().storedBatches(log).count()).isZero();
  }

  @Test
  void evictedMessagesAreReplayedBeforeStoredOnes() {
    Node small = world.node(MIB).storing(MIB);
    connect(author, shop);
    connect(shop, small);
    small.subscribe(TOPIC);
    List<MessageId> ids = publish(author, TOPIC, 200, PADDING);
    world.run(5_000);
    publish(shop, TOPIC, 10, "");
    world.run(5_000);
    Reader reader = small.subscribe(TOPIC, true);
    world.run(5_000);

    assertHas(reader, 1, 210); // From.after a stored message skips what was evicted

    Reader resumed = small.replay(one -> one.after = ids.get(99));
    world.run(5_000);

    assertHas(resumed, 101, 210);
  }

  @Test
  void aBusyHubQueuesTheFirstPullOfEachPeer() {
    LogId log = publish(author, TOPIC, 1, "").get(0).log();
    PullRequest pull = new PullRequest(List.of(new LogRange(log, 1, 1)), MIB, Long.MAX_VALUE, null);
    List<Object> replies = new ArrayList<>();
    author.turn(() -> {
      for (int i = 0; i < 300; i++) {
        ReplicaAddress from = new ReplicaAddress(world.node(MIB).id, "");
        author.replication().handle(new ServeRequest(from, pull), replies::add);
      }
    });

    assertThat(replies).hasSize(300).hasOnlyElementsOfType(PullReply.class);
  }

  @Test
  void aFailedPullIsRetriedWithASmallerWindow() {
    store(author, 200, PADDING);
    author.sync.answers = (request, reply) ->
        request instanceof PullRequest pull && pull.bytesMax() > MIB / 4
            ? new SyncFailure(FailureKind.TEMPORARY, "the reply was dropped")
            : reply;
    connect(author, shop);
    Reader reader = shop.subscribe(TOPIC, true);
    world.run(20_000);

    assertHas(reader, 1, 200);
  }

  @Test
  void aSuspendedNodeWaitsForItsPeerBeforeItReportsAGap() {
    publish(author, TOPIC, 600, PADDING);
    Wire wire = connect(author, shop);
    Reader reader = shop.subscribe(TOPIC, true);
    reader.pause();
    runUntil(() -> pulled(shop) > 300);
    wire.cut();
    reader.resume();
    world.run(1_000);
    world.suspend(200_000);
    world.run(5_000);
    connect(author, shop);
    world.run(10_000);

    assertHas(reader, 1, 600);
  }

  @Test
  void aNodeThatExpectsNoFurtherPeerIsCaughtUpWithoutWaitingForOne() {
    store(author, 10, "");
    Node settled = world.node(MIB);
    Node early = world.node(MIB);
    settled.sync.isSettled = true;
    early.sync.isSettled = true;
    early.sync.isDialing = true;
    Reader beforeItsDial = early.subscribe(TOPIC, true);
    Stream.of(settled, early, shop).forEach(node -> connect(author, node));
    Reader reader = settled.subscribe(TOPIC, true);
    Reader expecting = shop.subscribe(TOPIC, true);

    world.run(700);

    assertThat(reader.caughtUpAt).isEqualTo(10);
    assertThat(List.of(beforeItsDial.caughtUpAt, expecting.caughtUpAt)).containsOnly(-1);
  }

  @Test
  void aDialThatBeganAfterTheLastSearchIsAwaited() {
    store(author, 10, "");
    Node hub = world.node(MIB);
    Node node = world.node(MIB);
    node.sync.isSettled = true;
    connect(hub, node);
    Reader first = node.subscribe("other", true);
    world.run(300);
    node.sync.isSettled = false;

    Reader second = node.subscribe(TOPIC, true);
    world.run(300);
    connect(author, node);
    world.run(3_000);

    assertThat(first.caughtUpAt).isZero();
    assertThat(second.caughtUpAt).isEqualTo(10);
  }

  private Reader table(Node node) {
    TableState state = new TableState("", List.of(), List.of(), List.of(), List.of(), true, false);
    return node.replay(one -> one.cursor = new CursorOptions(-1, List.of(), state));
  }

  /** Has the node list batches that it never delivers. */
  private static void listTail(Node node, LogId log, long last) {
    CatalogEntry entry =
        new CatalogEntry(TOPIC, log, 0, null, 0, List.of(new LogRange(log, 1, last)));
    node.sync.answers = (request, reply) -> request instanceof CatalogRequest
        ? new CatalogPage(1, 1, 1, 0, StoreKind.FOLDER, List.of(entry))
        : request instanceof PullRequest pull && pull.ranges().get(0).from() > 1
            ? new SyncFailure(FailureKind.TEMPORARY, "it is going down")
            : reply instanceof PullReply pull
                ? new PullReply(pull.batches(), List.of(), List.of(), null)
                : reply;
  }

  @Test
  void whatOnlyAFormerJvmHasListedLeavesNoTableIncompleteOnceItHasASuccessor() {
    Node former = author;
    listTail(former, store(former, 5, "").get(0).log(), 9);
    Node staying = world.sibling(former).storing(64 * MIB);
    Reader table = table(staying);
    world.run(5_000);
    world.leave(former);
    world.run(60_000);
    assertThat(status(table).missingBatches()).isPositive();

    world.sibling(staying).storing(64 * MIB);
    world.run(60_000);

    assertThat(status(table).missingBatches()).isZero();
  }

  @ParameterizedTest
  @ValueSource(booleans = {false, true})
  void aTableGetsStoredBatchesWhileItWaitsForAnEarlierOne(boolean isListed) {
    author.sync.answers = (request, reply) -> request instanceof PullRequest
        ? null
        : request instanceof CatalogRequest && !isListed
            ? new CatalogPage(1, 1, 1, 0, StoreKind.FOLDER, List.of())
            : reply;
    connect(author, shop);
    world.run(10_000);
    publish(author, TOPIC, 1, "");
    world.run(1_000);
    world.misers.add(author);
    publish(author, TOPIC, 1, "");
    world.misers.clear();
    publish(author, TOPIC, 2, "");
    world.misers.add(author);
    world.run(200);

    Reader table = table(shop);
    world.run(1_000);

    assertThat(table.texts).containsExactly("1", "3", "4");
    assertThat(table.caughtUpAt).isNegative();
    world.misers.clear();
    world.run(70_000);
    assertThat(table.texts).containsExactly("1", "3", "4", "2");
    assertThat(table.caughtUpAt).isEqualTo(4);
  }

  @Test
  void aNewTableDoesNotWaitForOlderMessagesOfOtherAuthors() {
    store(author, 5, "");
    world.run(10_000);
    LogId other = new LogId(shop.id, 1);
    Node till = world.node(MIB).storing(64 * MIB);
    connect(till, liar(new LogRange(other, 1, 5), null));
    connect(till, author);
    Reader table = table(till);
    world.run(3_000);

    assertThat(table.texts).hasSize(5);
  }

  @Test
  void aLongWaitIsListedAndLoggedOnceWithItsReason() {
    store(author, 3, "");
    author.sync.answers = (request, reply) -> reply instanceof PullReply ? null : reply;
    Wire wire = connect(author, shop);
    Reader reader = shop.subscribe(TOPIC, true);

    world.run(20_000);
    assertThat(shop.sync.waits)
        .singleElement()
        .asString()
        .contains(TOPIC, WaitReason.TRANSFER.text(), author.id.brief());

    wire.cut();
    world.run(5_000);
    WaitSummary wait = shop.replication().cursors().waits().get(0);
    assertThat(wait.reason()).isEqualTo(WaitReason.GRACE_PERIOD);
    assertThat(wait.replica()).isEqualTo(author.id);
    assertThat(wait.timeoutMillis()).isBetween(24_000L, 26_000L);

    author.sync.answers = (request, reply) -> reply;
    connect(author, shop);
    world.run(60_000);
    assertHas(reader, 1, 3);
    assertThat(shop.replication().cursors().waits()).isEmpty();
  }

  @Test
  void laterWaitsWithTheSameReasonAreNotLogged() {
    store(author, 3, "");
    author.sync.answers = (request, reply) -> reply instanceof PullReply ? null : reply;
    connect(author, shop);
    shop.subscribe(TOPIC, true);
    world.run(5_000);
    shop.subscribe(TOPIC, true);
    world.run(15_000);

    assertThat(shop.sync.waits).hasSize(1);
  }

  @Test
  void aBusyAuthorDoesNotHideAStalledOne() {
    store(author, 3, "");
    author.sync.answers = (request, reply) -> reply instanceof PullReply ? null : reply;
    connect(author, shop);
    shop.subscribe(TOPIC, true);

    for (int second = 0; second < 20; second++) {
      publish(shop, TOPIC, 1, "");
      world.run(1_000);
    }

    assertThat(shop.replication().cursors().waits().get(0).millis()).isGreaterThan(15_000);
    assertThat(shop.sync.waits).hasSize(1);
  }

  /** A node that has evicted all three messages of the topic, and has restarted. */
  private Node withEvictedLog() {
    Node small = world.node(MIB).storing(MIB);
    store(small, 3, "");
    world.run(20_000);
    small.restart();
    return small;
  }

  @ParameterizedTest
  @ValueSource(booleans = {false, true})
  void anEvictedLogIsAGapUnlessTheCursorStartsLater(boolean isRemote) {
    Node small = withEvictedLog();
    Node reading = isRemote ? world.node(MIB) : small;
    if (isRemote) {
      connect(reading, small);
    }
    Reader all = reading.replay(one -> {});
    Reader fromNow = reading.replay(one -> one.cursor = new CursorOptions(0, List.of(), null));
    Reader last = reading.replay(one -> one.newest = 5);
    runUntil(() -> all.caughtUpAt >= 0);
    assertThat(all.gaps).map(gap -> gap.from() + "-" + gap.to()).containsExactly("1-3");
    world.run(60_000);
    assertThat(all.texts).isEmpty();
    assertThat(fromNow.gaps).isEmpty();
    assertThat(last.gaps).isEmpty();
  }

  @Test
  void anEndWithAWrongSignatureIsNoGap() {
    Node small = withEvictedLog();
    small.sync.answers = (request, reply) -> reply instanceof PullReply pull
        ? new PullReply(
            pull.batches().stream()
                .map(one -> new AgedBatch(
                    one.batch().signedBy(Bytes.EMPTY, digest -> Bytes.wrap(new byte[64])), 0))
                .toList(),
            List.of(),
            List.of(),
            null)
        : reply;
    Node reading = world.node(MIB);
    connect(reading, small);
    Reader all = reading.replay(one -> {});
    world.run(60_000);
    assertThat(reading.sync.requests).anyMatch(one -> one.request() instanceof PullRequest);
    assertThat(all.caughtUpAt).isZero();
    assertThat(all.gaps).isEmpty();
  }
}
