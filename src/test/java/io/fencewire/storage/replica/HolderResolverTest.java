package io.fencewire.storage.replica;

import static org.assertj.core.api.Assertions.assertThat;

import io.fencewire.bus.message.SyncMessage.CatalogPage;
import io.fencewire.bus.message.SyncMessage.FailureKind;
import io.fencewire.bus.message.SyncMessage.HolderReply;
import io.fencewire.bus.message.SyncMessage.HolderRequest;
import io.fencewire.bus.message.SyncMessage.ReplicaAddress;
import io.fencewire.bus.message.SyncMessage.SendRequest;
import io.fencewire.bus.message.SyncMessage.StoreKind;
import io.fencewire.bus.message.SyncMessage.SyncFailure;
import io.fencewire.bus.message.SyncMessage.SyncReply;
import io.fencewire.common.RangeSet;
import io.fencewire.peer.LogId;
import io.fencewire.peer.PeerId;
import io.fencewire.protocol.wire.LogRange;
import io.fencewire.protocol.wire.LogRunNumber;
import io.fencewire.protocol.wire.TopicFilter;
import java.util.ArrayDeque;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.function.Consumer;
import java.util.stream.IntStream;
import org.junit.jupiter.api.Test;

/** Whom the resolver asks, and when. Times are seconds since the start. */
class HolderResolverTest {
  private static final PeerId HUB = Fakes.peer(2);
  private static final PeerId GATEWAY = Fakes.peer(3);
  private static final PeerId AUTHOR = Fakes.peer(4);
  private static final LogId LOG = new LogId(AUTHOR, 1);
  private static final int HOUR = 3_600;

  private final TaskScheduler clock = new TaskScheduler(0);
  private final FakeLinks links = new FakeLinks();
  private final ArrayDeque<Runnable> replies = new ArrayDeque<>();
  private final ReplicationPort port = Fakes.port(this::sent, loss -> {});
  private final GossipView gossip = Fakes.gossip(links);
  private final LocalStore store = new LocalStore(
      clock,
      port,
      gossip,
      Fakes.peer(1),
      Fakes.of(LocalStore.Observer.class),
      Fakes.of(BatchAdmission.class));
  private final ReplicaSet replicas = new ReplicaSet(clock, store, gossip);
  private final HolderResolver resolver = new HolderResolver(clock, store, replicas, port);
  private final List<LogRange> lacking = new ArrayList<>(List.of(new LogRange(LOG, 3, 5)));
  private final HolderNeed need = new HolderNeed() {
    @Override
    public TopicIndex topic() {
      return store.topic("orders");
    }

    @Override
    public List<LogRange> unlisted() {
      return List.copyOf(lacking);
    }
  };

  private final List<Long> askedForRanges = new ArrayList<>();
  private final List<Long> askedForTails = new ArrayList<>();
  private final List<PeerId> listed = new ArrayList<>();
  private Consumer<ReplicaState> onListing = replica -> {};
  private SyncReply answer = new HolderReply(Map.of(), false);

  @Test
  void theBackoffDoublesUpToTenMinutesAtAPeer() {
    becomeEdgeNode();
    run(HOUR);

    assertThat(askedForRanges).startsWith(15L, 25L, 45L, 85L, 165L, 325L, 645L, 1_245L, 1_845L);
  }

  @Test
  void aDeviceAsksItsGatewaysHubAtLeastHourly() {
    becomeDevice();
    run(6 * HOUR);

    assertThat(askedForRanges).startsWith(15L, 25L, 45L);
    assertThat(askedForRanges.stream().filter(at -> at > 2 * HOUR - 10))
        .as("together with the poll for tails")
        .containsExactly(2L * HOUR, 3L * HOUR, 4L * HOUR, 5L * HOUR, 6L * HOUR);
    assertThat(askedForTails)
        .containsExactly(0L, 1L * HOUR, 2L * HOUR, 3L * HOUR, 4L * HOUR, 5L * HOUR, 6L * HOUR);
  }

  @Test
  void aReconnectOrANewHoleStartsTheBackoffOver() {
    becomeEdgeNode();
    run(1_300);
    askedForRanges.clear();

    replicas.disconnected(address(HUB));
    replicas.connected(address(HUB), true);
    run(20);
    assertThat(askedForRanges).containsExactly(1_315L);

    run(1_280);
    askedForRanges.clear();
    lacking.add(new LogRange(LOG, 9, 9));
    replicas.changed();
    run(20);
    assertThat(askedForRanges).containsExactly(2_615L);
  }

  @Test
  void aNeedWithoutUnlistedBatchesCostsNothing() {
    lacking.clear();
    becomeEdgeNode();
    run(HOUR);

    assertThat(askedForRanges).isEmpty();
    assertThat(listed).containsExactly(HUB);
    assertThat(clock.deadlineNanos()).isNull();
  }

  @Test
  void aFailedRequestIsRepeatedWithinTheSearch() {
    becomeEdgeNode();
    answer = new SyncFailure(FailureKind.TEMPORARY, "timeout");
    run(20);

    assertThat(askedForRanges).hasSizeGreaterThan(3);
  }

  @Test
  void aNamedHolderIsListedOnceUnlessItHasMore() {
    becomeEdgeNode();
    answer = new HolderReply(Map.of(AUTHOR, 5L), false);
    run(HOUR);
    assertThat(listed).containsOnlyOnce(AUTHOR);

    answer = new HolderReply(Map.of(AUTHOR, 6L), false);
    run(HOUR);
    assertThat(listed).filteredOn(AUTHOR::equals).hasSize(2);
  }

  @Test
  void aHubListsADeviceOnceForEachNewHole() {
    replicas.setActive(true);
    replicas.connected(address(HUB), true);
    replicas.topology().listedByEdge(AUTHOR, false);
    resolver.addForStore(need);
    run(3 * HOUR);
    assertThat(listed).containsOnlyOnce(AUTHOR);
    assertThat(askedForRanges).as("its peers are not asked").isEmpty();

    lacking.add(new LogRange(LOG, 9, 9));
    resolver.addForStore(need);
    run(20);
    assertThat(listed).filteredOn(AUTHOR::equals).hasSize(2);
  }

  @Test
  void aDeviceThatListsTheBatchesIsTriedUntilTheyAreHere() {
    LogIndex log = Objects.requireNonNull(store.prove(Fakes.batch(LOG, 6, "orders")));
    onListing = replica -> {
      RangeSet all = new RangeSet();
      all.add(1, 6);
      log.list(new LogIndex.Listing(replica, 1, null, 0, all, 0));
    };
    replicas.setActive(true);
    replicas.connected(address(HUB), true);
    replicas.topology().listedByEdge(AUTHOR, false);
    resolver.addForStore(need);
    run(50);
    assertThat(listed).filteredOn(AUTHOR::equals).hasSize(3);

    lacking.clear();
    run(HOUR);
    assertThat(listed).filteredOn(AUTHOR::equals).hasSize(3);
  }

  @Test
  void manyRunsOfManyTopicsShareFewRequestsToTheirSource() {
    becomeEdgeNode();
    lacking.clear();
    run(1);
    List<LogIndex> runs = IntStream.range(0, 20_000)
        .mapToObj(number -> runFrom(HUB, "orders/" + number, number))
        .toList();
    TaskScheduler.Task waiter = clock.task(() -> {});

    assertThat(runs).allMatch(log -> resolver.awaitedBeforeRun(log, waiter) != null);
    run(1);

    assertThat(askedForRanges).hasSize(20);
    assertThat(runs).allMatch(log -> resolver.awaitedBeforeRun(log, waiter) == null);
  }

  @Test
  void theHubsAreAskedBeforeARunWhoseSourceIsLost() {
    becomeEdgeNode();
    lacking.clear();
    PeerId lost = Fakes.peer(9);
    replicas.connected(address(lost), true);
    run(1);
    LogIndex log = runFrom(lost, "orders", 0);
    List<ReplicaState> awaited = new ArrayList<>();
    answer = new HolderReply(Map.of(), true);
    TaskScheduler.Task waiter = clock.task(() -> {});
    Runnable poll = () -> {
      awaited.add(resolver.awaitedBeforeRun(log, waiter));
      run(1);
    };

    poll.run();
    replicas.disconnected(address(lost));
    run(1);
    poll.run();
    answer = new HolderReply(Map.of(), false);
    poll.run();
    poll.run();

    ReplicaState hub = replicas.find(address(HUB));
    assertThat(awaited).containsExactly(replicas.find(address(lost)), hub, hub, null);
  }

  @Test
  void aPendingQuestionForEarlierRunsIsSoonRepeated() {
    becomeEdgeNode();
    lacking.clear();
    run(1);
    LogIndex log = runFrom(HUB, "orders", 0);
    TaskScheduler.Task waiter = clock.task(() -> {});
    answer = new HolderReply(Map.of(), true);
    assertThat(resolver.awaitedBeforeRun(log, waiter)).isNotNull();
    settle();

    answer = new HolderReply(Map.of(), false);
    clock.setNanos(clock.nanos() + 10_000_000);
    settle();

    assertThat(resolver.awaitedBeforeRun(log, waiter)).isNull();
  }

  @Test
  void theHubsAreAskedAgainAfterAnEarlierRunHasGrown() {
    becomeEdgeNode();
    lacking.clear();
    run(1);
    LogIndex log = runFrom(HUB, "orders", 0);
    assertThat(isAskedAbout(log)).isTrue();

    Fakes.store(log, 1);
    assertThat(isAskedAbout(log)).as("only the run itself has grown").isFalse();
    Fakes.store(earlierRun(), 1);
    assertThat(isAskedAbout(log)).as("a batch has arrived").isTrue();
    listEarlierRun(5);
    assertThat(isAskedAbout(log)).as("a replica lists more").isTrue();
    listEarlierRun(6);
    assertThat(isAskedAbout(log)).as("the runs are written side by side").isFalse();
  }

  @Test
  void fetchingWhatWasListedNeedsNoFurtherQuestion() {
    becomeEdgeNode();
    lacking.clear();
    run(1);
    LogIndex log = runFrom(HUB, "orders", 0);
    listEarlierRun(5);
    assertThat(isAskedAbout(log)).isTrue();

    Fakes.store(earlierRun(), 5);
    assertThat(isAskedAbout(log)).isFalse();
  }

  private boolean isAskedAbout(LogIndex log) {
    TaskScheduler.Task waiter = clock.task(() -> {});
    boolean isAsked = resolver.awaitedBeforeRun(log, waiter) != null;
    run(1);
    assertThat(resolver.awaitedBeforeRun(log, waiter)).as("after the answer").isNull();
    return isAsked;
  }

  private LogIndex earlierRun() {
    return store.log("orders", new LogId(AUTHOR, LogRunNumber.of(1, 0)), 0);
  }

  private void listEarlierRun(long last) {
    RangeSet all = new RangeSet();
    all.add(1, last);
    ReplicaState hub = Objects.requireNonNull(replicas.find(address(HUB)));
    earlierRun().list(new LogIndex.Listing(hub, 1, null, 0, all, 0));
  }

  private LogIndex runFrom(PeerId source, String topic, int number) {
    LogIndex log = store.log(topic, new LogId(AUTHOR, LogRunNumber.of(2, number)), 0);
    log.introduced(source);
    return log;
  }

  private void becomeEdgeNode() {
    links.own = TopicFilter.NONE;
    replicas.setActive(true);
    replicas.connected(address(HUB), true);
    resolver.add(need);
  }

  private void becomeDevice() {
    links.own = TopicFilter.NONE;
    links.filters.put(GATEWAY, TopicFilter.ALL);
    replicas.setActive(true);
    replicas.connected(address(GATEWAY), true);
    resolver.add(need);
    resolver.gatewaysChanged(replicas.gatewaysChanged(Map.of(GATEWAY, List.of(HUB))));
  }

  private static ReplicaAddress address(PeerId peer) {
    return new ReplicaAddress(peer, "");
  }

  private void sent(SendRequest command, Consumer<SyncReply> reply) {
    boolean isForTails = ((HolderRequest) command.request()).lacking().isEmpty();
    (isForTails ? askedForTails : askedForRanges).add(clock.now() / 1_000);
    replies.add(() -> reply.accept(answer));
  }

  /** Replies and catalogs arrive without delay. */
  private void run(int seconds) {
    settle();
    for (int left = seconds; left > 0; left--) {
      clock.setNanos(clock.nanos() + 1_000_000_000L);
      settle();
    }
  }

  private void settle() {
    do {
      for (; !replies.isEmpty(); clock.run()) {
        replies.remove().run();
      }
      clock.run();
      replicas.all().stream().filter(one -> one.catalog().isRequested()).forEach(this::list);
    } while (!replies.isEmpty());
  }

  private void list(ReplicaState replica) {
    replica.catalog().readBegan();
    replies.add(() -> {
      listed.add(replica.peer());
      onListing.accept(replica);
      replica.pageArrived(new CatalogPage(7, 1, 0, 0, StoreKind.FOLDER, List.of())
          .withMirrored(replica.peer().equals(AUTHOR)));
      replica.listingEnded(1, 1, true);
      replicas.changed();
    });
  }
}
