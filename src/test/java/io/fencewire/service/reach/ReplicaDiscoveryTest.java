package io.fencewire.service.reach;

import static org.assertj.core.api.Assertions.assertThat;

import io.fencewire.bus.message.DirectMessage.FindProviders;
import io.fencewire.bus.message.SyncMessage;
import io.fencewire.bus.message.SyncMessage.OfferKind;
import io.fencewire.bus.message.SyncMessage.ReplicaFound;
import io.fencewire.bus.message.SyncMessage.SearchResult;
import io.fencewire.bus.message.SyncMessage.SyncFailure;
import io.fencewire.bus.message.SyncMessage.UnmirroredTopics;
import io.fencewire.peer.Budget;
import io.fencewire.peer.PeerId;
import io.fencewire.peer.Service;
import io.fencewire.protocol.wire.TopicSelector;
import io.fencewire.service.history.ReplicaDiscovery;
import io.fencewire.service.history.ReplicaDiscovery.Topology;
import java.nio.ByteBuffer;
import java.util.ArrayList;
import java.util.HashSet;
import java.util.List;
import java.util.Random;
import java.util.Set;
import java.util.TreeMap;
import java.util.function.BiConsumer;
import java.util.function.Consumer;
import java.util.stream.IntStream;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.junit.jupiter.params.provider.ValueSource;

/** Replica discovery with the real rules for offers, on a model of gossip with 20 to 100 ms delay. */
@Timeout(value = 30, threadMode = Timeout.ThreadMode.SEPARATE_THREAD) // a wrong search never ends
class ReplicaDiscoveryTest {
  private static final long MINUTE = 60_000;

  private final Random random = new Random(1);
  private final TreeMap<Long, List<Runnable>> events = new TreeMap<>();
  private final List<Member> members = new ArrayList<>();
  private final List<Long> questionTimes = new ArrayList<>();
  private Topology topology = Topology.OPEN;
  private int refusals;
  private long now;
  private long probes;
  private long published;

  private final class Member implements ReplicaDiscovery.Port {
    private final PeerId id =
        PeerId.of(ByteBuffer.allocate(PeerId.SIZE).putInt(members.size()).array());
    private final ReplicaDiscovery discovery = new ReplicaDiscovery(this, () -> now, random);
    private final DiscoveryReplySuppressor offers = new DiscoveryReplySuppressor();
    private final Set<PeerId> found = new HashSet<>();
    private final Set<String> revisions = new HashSet<>();
    private final boolean isReplica;
    private boolean losesAnnouncements;
    private long wakeAt = Long.MAX_VALUE;

    Member(boolean isReplica) {
      this.isReplica = isReplica;
      discovery.setReplica(isReplica);
      members.add(this);
    }

    @Override
    public void probe(long timeoutMillis, BiConsumer<Topology, List<PeerId>> result) {
      probes++;
      after(20, () -> result.accept(topology, List.of()));
    }

    @Override
    public void search(Service service, int odds, Consumer<Boolean> result) {
      boolean isPassedOn = refusals-- <= 0;
      questionTimes.add(now);
      if (isPassedOn) {
        publish(member -> member.asked(new ProviderQuery(service, odds)));
      }
      after(isPassedOn ? 1_260 : 20, () -> result.accept(isPassedOn));
    }

    private void asked(ProviderQuery wanted) {
      discovery.overheard(wanted.service());
      Service own = discovery.service();
      Service service = own == null ? wanted.service() : own;
      long before = offers.offerCount(service);
      if (isReplica) {
        after(1 + DiscoveryReplySuppressor.pause(random.nextDouble()) / 1_000_000, () -> {
          if (offers.shouldReply(
              new ProviderQuery(service, wanted.odds()), before, now * 1_000_000)) {
            offer(service);
          }
        });
      }
    }

    private void offer(Service service) {
      publish(member -> {
        member.offers.offerReceived(service);
        if (member != this) {
          member.discovery.offered(id, service);
        }
      });
    }

    @Override
    public void announce(Service service) {
      if (!losesAnnouncements) {
        offer(service);
      }
    }

    @Override
    public void found(ReplicaFound replica) {
      found.add(replica.peer());
      if (replica.kind() == OfferKind.AUTHOR) {
        revisions.add(replica.revision());
      }
    }

    @Override
    public void wakeAt(long millis) {
      if (millis != wakeAt && millis != Long.MAX_VALUE) {
        after(Math.max(1, millis - now), () -> {
          if (wakeAt == millis) {
            wakeAt = Long.MAX_VALUE;
            discovery.wake();
          }
        });
      }
      wakeAt = millis;
    }

    SyncMessage find() {
      return find(false);
    }

    SyncMessage find(boolean isBeforeGap) {
      List<SyncMessage> result = new ArrayList<>();
      discovery.find(isBeforeGap, result::add);
      for (int step = 0; result.isEmpty() && step < 60_000; step++) {
        run(10);
      }
      return result.get(0);
    }

    List<PeerId> replicas() {
      return ((SearchResult) find()).replicas();
    }
  }

  @Test
  void copiesOfOtherTopicsDoNotStandInForAPatternsOnlyCopy() {
    Member reader = new Member(false);
    reader.discovery.useTopic(TopicSelector.ofPattern("house.*").name(), true);
    for (String topic : List.of("house.1", "house.1", "house.1", "house.1", "house.2")) {
      Member holder = new Member(true);
      holder.discovery.setUnmirrored(new UnmirroredTopics(List.of(), List.of(topic)));
      holder.find();
    }
    SearchResult result = (SearchResult) reader.find();
    assertThat(result.replicas()).contains(members.get(5).id);
    assertThat(result.redundant()).hasSize(1).doesNotContain(members.get(5).id);
  }

  private void publish(Consumer<Member> delivery) {
    published++;
    members.forEach(member -> after(20 + random.nextInt(80), () -> delivery.accept(member)));
  }

  private void after(long millis, Runnable event) {
    events.computeIfAbsent(now + millis, none -> new ArrayList<>()).add(event);
  }

  private void run(long millis) {
    long end = now + millis;
    while (!events.isEmpty() && events.firstKey() <= end) {
      now = events.firstKey();
      events.pollFirstEntry().getValue().forEach(Runnable::run);
    }
    now = end;
  }

  private List<PeerId> addReplicas(int count) {
    return IntStream.range(0, count).mapToObj(i -> new Member(true).id).toList();
  }

  @Test
  void oneRoundFindsFifteenReplicasThatHaveJustAnsweredAnotherNode() {
    List<PeerId> all = addReplicas(15);
    new Member(false).find();
    assertThat(new Member(false).replicas()).containsExactlyInAnyOrderElementsOf(all);
    assertThat(questionTimes).hasSize(2);
  }

  @Test
  void thirtyReplicasAreAllFound() {
    List<PeerId> all = addReplicas(30);
    assertThat(new Member(false).replicas()).containsExactlyInAnyOrderElementsOf(all);
  }

  @Test
  void allEdgeAuthorsAreFoundThoughTheyHaveJustAnsweredAnotherNode() {
    List<PeerId> all = addReplicas(200);
    UnmirroredTopics orders = new UnmirroredTopics(List.of("orders"), List.of());
    members.forEach(till -> till.discovery.setUnmirrored(orders));
    for (int i = 0; i < 2; i++) {
      Member billing = new Member(false);
      billing.discovery.useTopic("orders", true);
      assertThat(((SearchResult) billing.find()).authors().keySet())
          .containsExactlyInAnyOrderElementsOf(all);
    }
  }

  @ParameterizedTest
  @CsvSource({"OPEN, false", "CLOSED, false", "OPEN, true"})
  void aReaderLearnsOnceThatAnEdgeAuthorWasAway(Topology afterwards, boolean isAnnouncementLost) {
    Member till = new Member(true);
    till.discovery.setUnmirrored(new UnmirroredTopics(List.of("orders"), List.of()));
    till.find();
    Member billing = new Member(false);
    billing.discovery.useTopic("orders", true);
    billing.find();
    run(60 * MINUTE);
    assertThat(billing.revisions).hasSize(1);

    topology = afterwards;
    till.losesAnnouncements = isAnnouncementLost;
    till.discovery.disconnected(true);
    till.discovery.changed();
    run(MINUTE);
    assertThat(billing.revisions).hasSize(2);
    run(60 * MINUTE);
    assertThat(billing.revisions).hasSize(2);
  }

  @Test
  void edgeAuthorsSilenceEachOtherDespiteTheirRevisions() {
    addReplicas(200);
    UnmirroredTopics orders = new UnmirroredTopics(List.of("orders"), List.of());
    members.forEach(till -> till.discovery.setUnmirrored(orders));

    new Member(false).find();

    assertThat(published).isLessThan(100);
  }

  @Test
  void aRefusedSearchIsRetriedAndNeverReportedAsEmpty() {
    List<PeerId> all = addReplicas(1);
    refusals = 3;
    assertThat(new Member(false).replicas()).isEqualTo(all);
    refusals = 1_000;
    assertThat(new Member(false).find()).isInstanceOf(SyncFailure.class);
  }

  @Test
  void aSearchIsRepeatedIfItsOffersMayHaveBeenCutOff() {
    Member reader = new Member(false);
    after(30, () -> reader.discovery.disconnected(false));
    after(900, () -> addReplicas(1));
    assertThat(reader.replicas()).hasSize(1);
  }

  @Test
  void aReplicaThatHasLeftIsNotReturned() {
    Member gone = new Member(true);
    Member reader = new Member(false);
    assertThat(reader.replicas()).containsExactly(gone.id);
    members.remove(gone);
    run(2_000);
    assertThat(reader.replicas()).isEmpty();
  }

  @Test
  void aLateOfferCountsBeforeAGap() {
    Member slow = new Member(false);
    after(2_500, () -> slow.announce(FindProviders.REPLICA));
    assertThat(((SearchResult) new Member(false).find(true)).replicas()).containsExactly(slow.id);
  }

  @Test
  void nothingIsSentBeforeTheFirstSearchOrWhileAllNodesArePeers() {
    topology = Topology.CLOSED;
    Member node = new Member(true);
    node.discovery.changed();
    node.discovery.useTopic("orders", true);
    run(60 * MINUTE);
    assertThat(probes).isZero();
    node.find(true);
    run(60 * MINUTE);
    assertThat(probes).isOne();
    assertThat(published).isZero();
  }

  @Test
  void replicasAreFoundInTheBackground() {
    Member reader = new Member(false);
    reader.find();
    addReplicas(1);
    reader.discovery.changed();
    run(13_000);
    assertThat(reader.found).hasSize(1);
    run(60 * MINUTE);
    addReplicas(1); // behind a connection that nobody reports
    run(11 * MINUTE);
    assertThat(reader.found).hasSize(2);
  }

  @Test
  void searchesInARowStayWithinThePeersRateLimit() {
    Member reader = new Member(false);
    for (int i = 0; i < 50; i++) {
      reader.find();
    }
    assertThat(questionTimes).hasSize(50);

    Budget atThePeer = new Budget(1, 5); // it allows a burst of 8
    for (long time : questionTimes) {
      atThePeer.take(1, time * 1_000_000);
      assertThat(atThePeer.isOver(time * 1_000_000)).isFalse();
    }
  }

  @ParameterizedTest
  @ValueSource(ints = {5, 100})
  void aHundredNodesShareTheirSearches(int replicas) {
    checkCost(100, replicas);
  }

  @Tag("storm")
  @ParameterizedTest
  @ValueSource(ints = {5, 1_000})
  void aThousandNodesShareTheirSearches(int replicas) {
    checkCost(1_000, replicas);
  }

  /** Five nodes join each second, with ten topics each. Then each gets a new connection every minute. */
  private void checkCost(int nodes, int replicas) {
    List<SyncMessage> results = new ArrayList<>();
    for (int i = 0; i < nodes; i++) {
      Member member = new Member(i < replicas);
      IntStream.range(0, 10).forEach(topic -> member.discovery.useTopic("t" + topic, true));
      member.discovery.find(false, results::add);
      run(200);
    }
    run(MINUTE);
    long joining = published;
    for (int i = 0; i < 20 * nodes; i++) {
      members.get(i % nodes).discovery.changed();
      run(MINUTE / nodes);
    }
    long perMinute = (published - joining) / 20;
    System.out.println(
        replicas + " replicas: " + joining + " messages to join, then " + perMinute + " a minute");
    assertThat(results).hasSize(nodes).hasOnlyElementsOfType(SearchResult.class);
    assertThat(members).allMatch(member -> member.found.size() >= Math.min(16, replicas - 1));
    assertThat(joining).isLessThan(25L * nodes);
    assertThat(perMinute).isLessThan(100);
  }
}
