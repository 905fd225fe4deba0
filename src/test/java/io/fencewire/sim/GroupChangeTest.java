package io.fencewire.sim;

import static io.fencewire.sim.StandbyNetwork.GROUP;
import static io.fencewire.sim.StandbyNetwork.TOPIC;
import static org.assertj.core.api.Assertions.assertThat;

import io.fencewire.api.DeadLetter;
import io.fencewire.api.Envelope;
import io.fencewire.api.PeerNetwork;
import io.fencewire.api.ReaderAdmin;
import io.fencewire.api.ReaderStatus;
import io.fencewire.bus.NodeBus;
import io.fencewire.bus.RuntimeEnvironment;
import io.fencewire.bus.message.SyncMessage.AckMode;
import io.fencewire.bus.message.SyncMessage.AckQuery;
import io.fencewire.bus.message.SyncMessage.AckReply;
import io.fencewire.bus.message.SyncMessage.AckRequest;
import io.fencewire.bus.message.SyncMessage.ReplicaAddress;
import io.fencewire.bus.message.SyncMessage.SendRequest;
import io.fencewire.peer.Gap;
import io.fencewire.peer.MessageId;
import io.fencewire.protocol.wire.LogRange;
import io.fencewire.protocol.wire.TopicSelector;
import io.vertx.core.Future;
import java.time.Duration;
import java.time.Instant;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.function.Function;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/** An operator seeks and changes a group on two hubs. Nothing unhandled is skipped, and nothing handled is forgotten. */
@Tag("slow")
class GroupChangeTest {
  private static final String PATTERN = TopicSelector.ofPattern("order*").name();

  private final Silence silence = new Silence();
  private final World world = new World(new SeededChoices(1), Trace.silent());
  private final StandbyNetwork site = new StandbyNetwork(world, 2, false);
  private final ReplicaHost first = site.hubs.get(0);
  private final ReplicaHost second = site.hubs.get(1);

  @AfterEach
  void noRuleIsBroken() {
    silence.close();
    assertThat(world.violation()).isNull();
  }

  private List<MessageId> publish(int count, int copies, boolean isPoisoned) {
    Set<MessageId> all = isPoisoned ? site.poisoned : site.orders;
    int earlier = all.size();
    for (int left = count; left > 0; left--) {
      int before = all.size();
      site.publish(copies, isPoisoned);
      assertThat(site.net.await(() -> all.size() > before)).isTrue();
    }
    site.net.run(5);
    return all.stream().skip(earlier).toList();
  }

  private <T> T admin(ReplicaHost hub, Function<ReaderAdmin, Future<T>> command) {
    return site.net.get(hub, peers -> command.apply(peers.reader(site.selector, GROUP)));
  }

  private static Instant now(ReplicaHost host) {
    return Instant.ofEpochMilli(
        RuntimeEnvironment.of(FleetSchedule.app(host).vertx()).wallMillis().getAsLong());
  }

  private void seekBack(ReplicaHost hub, long seconds) {
    Instant time = now(hub).minusSeconds(seconds);
    assertThat(site.admin(hub, reader -> reader.seek(time)).cause()).isNull();
  }

  private void restart(ReplicaHost host) {
    host.stop(host::start);
    site.net.run(10);
  }

  private void stop(List<ReplicaHost> hosts) {
    hosts.forEach(host -> host.stop(() -> {}));
    site.net.run(10);
  }

  private void assertHandled(List<MessageId> orders, int times) {
    assertThat(orders.stream().map(id -> site.handled.getOrDefault(id, 0))).containsOnly(times);
  }

  @Test
  void aSeekBackSkipsNothingThatAnOfflineDeviceHas() {
    site.net.start();
    List<MessageId> old = publish(3, 2, false);
    site.cut(site.till, site.hubs, true);
    restart(site.till);
    List<MessageId> waiting = publish(5, 0, false);
    site.net.run(20);
    seekBack(second, 5);
    site.net.run(10);
    site.cut(site.till, site.hubs, false);
    site.net.run(120);
    assertHandled(old, 1);
    assertHandled(waiting, 1);
  }

  @Test
  void aSeekBackSkipsNoMessageThatKeepsFailing() {
    site.options.setMaxAttempts(1_000);
    site.net.start();
    publish(1, 2, true);
    List<MessageId> old = publish(3, 2, false);
    site.net.run(20);
    List<MessageId> recent = publish(3, 2, false);
    seekBack(first, 10);
    site.net.run(10);
    int calls = site.poisonCalls;
    site.net.run(10);
    assertThat(site.poisonCalls).isGreaterThan(calls);
    assertHandled(old, 1);
    assertHandled(recent, 2);
  }

  @Test
  void aSeekForwardListsWhatItSkipsAsAGapOnBothHubs() {
    site.net.start();
    publish(2, 2, false);
    stop(site.workers);
    List<MessageId> skipped = publish(3, 2, false);
    site.net.run(20);
    List<MessageId> recent = publish(1, 2, false);
    seekBack(first, 10);
    site.workers.forEach(ReplicaHost::start);
    site.net.run(20);
    assertHandled(skipped, 0);
    assertHandled(recent, 1);
    List<Gap> gaps = site.net.get(second, peers -> peers.skipped(TOPIC, GROUP));
    assertThat(gaps).containsExactly(new Gap(skipped.get(0).log(), 3, 5, Gap.Reason.TOO_LATE));
  }

  @Test
  void aSeekGoesByTheCorrectedClock() {
    site.net.start();
    List<MessageId> old = publish(3, 2, false);
    first.skewClock(3_600_000);
    site.net.run(3);
    first.skewClock(0);
    site.net.run(20);
    List<MessageId> recent = publish(3, 2, false);
    seekBack(first, 10);
    site.net.run(10);
    assertHandled(old, 1);
    assertHandled(recent, 2);
  }

  @Test
  void aHubWhoseGroupIsChangedAndChangedBackKeepsWhatTheOtherHasHandled() {
    site.net.start();
    publish(3, 2, false);
    site.cut(first, site.net.replicas.hosts, true);
    publish(5, 1, false);
    site.net.run(20);
    site.selector = PATTERN;
    restart(first);
    site.selector = TOPIC;
    restart(first);
    site.cut(first, List.of(second), false);
    site.net.run(20);
    site.cut(first, site.net.replicas.hosts, false);
    site.net.run(60);
    assertHandled(List.copyOf(site.orders), 1);
  }

  @Test
  void aLetterThatIsDiscardedBetweenTheChangesOfTwoHubsStaysDiscarded() {
    site.net.start();
    List<MessageId> letters = publish(2, 2, true);
    stop(site.workers);
    site.selector = PATTERN;
    restart(first);
    assertThat(this.<Boolean>admin(first, reader -> reader.discard(letters.get(0))))
        .isTrue();
    restart(second);
    for (ReplicaHost hub : site.hubs) {
      assertThat(admin(hub, ReaderAdmin::deadLetters))
          .extracting(DeadLetter::id)
          .containsExactly(letters.get(1));
    }
  }

  @Test
  void aDiscardAlsoRemovesTheLetterThatTheOtherHubHasMadeOfThatMessage() {
    site.net.start();
    site.hubs.forEach(hub -> hub.relays = false);
    stop(List.of(second));
    List<MessageId> letters = publish(2, 1, true);
    site.net.run(10);
    assertThat(this.<Boolean>admin(first, reader -> reader.discard(letters.get(0))))
        .isTrue();
    first.crash(false);
    second.start();
    site.net.run(90);
    assertThat(site.letters(second)).hasSize(2);
    first.start();
    site.net.run(30);
    site.hubs.forEach(hub -> assertThat(site.letters(hub)).containsExactly(letters.get(1)));
  }

  @Test
  void aNewGroupLeavesAnApplicationsReaderOfItsNameAlone() {
    var groups = first.groups;
    first.groups = List::of;
    first.start();
    site.till.start();
    site.net.run(5);
    List<MessageId> read = new ArrayList<>();
    site.net.get(
        first,
        peers -> peers.read(TOPIC, GROUP, order -> {
          read.add(order.id());
          return Future.succeededFuture();
        }));
    List<MessageId> orders = publish(3, 1, false);
    assertThat(read).isEqualTo(orders);
    site.selector = PATTERN;
    first.groups = groups;
    restart(first);
    site.workers.forEach(ReplicaHost::start);
    site.net.run(30);
    assertHandled(orders, 1);
    assertThat(site.net.get(first, PeerNetwork::readers))
        .extracting(ReaderStatus::name)
        .containsExactly(GROUP, GROUP);
  }

  @ParameterizedTest
  @ValueSource(booleans = {true, false})
  void whatWasHandledBehindAFailingKeyOutlastsARestartOfAllHubs(boolean isCrash) {
    site.options.setBackoff(Duration.ofHours(1), Duration.ofHours(1)).setMaxAttempts(1_000);
    site.net.start();
    publish(1, 2, true);
    List<MessageId> orders = publish(10, 2, false);
    if (isCrash) {
      site.hubs.forEach(hub -> hub.crash(true));
    } else {
      stop(site.hubs);
    }
    site.hubs.forEach(ReplicaHost::start);
    site.net.run(60);
    assertThat(site.poisonCalls).isGreaterThan(1);
    assertHandled(orders, 1);
  }

  @Test
  void aReaderWithoutTheOldMessagesNeitherRepeatsThemNorSkipsLateOnes() {
    ReplicaHost node = site.workers.get(0);
    List<MessageId> read = new ArrayList<>();
    node.memoryBytes = 8 << 10;
    node.onStart = started -> started.after(
        0,
        () -> started
            .peers()
            .read(TOPIC, "own", order -> {
              read.add(order.id());
              return Future.succeededFuture();
            })
            .onFailure(problem -> world.fail("crash", problem.toString())));
    site.padding = 3_000;
    site.net.start();
    List<MessageId> orders = new ArrayList<>(publish(20, 2, false));
    site.cut(site.till, site.net.replicas.hosts, true);
    orders.addAll(publish(5, 0, false));
    for (int left = 10; left > 0; left--) { // these push the till's orders out of the node's memory
      orders.add(site.net.get(
          first,
          peers -> peers.publish(
              TOPIC, site.net.newBody(first, TOPIC).appendString(" ".repeat(site.padding)))));
    }
    site.net.run(20);
    stop(site.hubs);
    site.net.get(node, peers -> peers.reader(TOPIC, "own").seek(now(node).minusSeconds(5)));
    site.cut(site.till, site.net.replicas.hosts, false);
    site.hubs.forEach(ReplicaHost::start);
    site.net.run(120);
    assertThat(read).containsExactlyInAnyOrderElementsOf(orders);
  }

  @Test
  void aNewGroupDoesNotWaitForAnAbsentHubToBringEvictedMessagesBack() {
    var groups = first.groups;
    site.hubs.forEach(hub -> hub.groups = List::of);
    first.configure(first.journal.keeping(256 << 10));
    site.padding = 30_000;
    site.hubs.forEach(ReplicaHost::start);
    site.till.start();
    site.net.run(5);
    List<MessageId> orders = publish(20, 2, false);
    stop(List.of(second, site.till));
    first.groups = groups;
    restart(first);
    site.workers.forEach(ReplicaHost::start);
    site.net.run(90);
    assertThat(site.handled).containsKey(orders.get(19)).doesNotContainKey(orders.get(0));
    second.start();
    site.net.run(90);
    assertHandled(orders, 1);
  }

  @Test
  void deadLettersOfADroppedTopicWaitForItAndTheOthersKeepTheirFate() {
    site.selector = PATTERN;
    site.net.start();
    List<MessageId> letters = publish(2, 2, true);
    MessageId dropped = site.net.get(
        site.till,
        peers -> peers
            .topic("orders2")
            .withHeaders()
            .publish(Envelope.of(site.net.newBody(site.till, "orders2")).setKey("poison")));
    site.net.run(10);
    stop(site.workers);
    site.selector = TOPIC;
    restart(first);
    assertThat(this.<Boolean>admin(first, reader -> reader.discard(letters.get(0))))
        .isTrue();
    restart(first);
    List<DeadLetter> left =
        site.net.get(first, peers -> peers.reader(PATTERN, GROUP).deadLetters());
    assertThat(left).extracting(DeadLetter::id).containsExactly(dropped);
    site.selector = PATTERN;
    restart(first);
    int calls = site.poisonCalls;
    site.workers.forEach(ReplicaHost::start);
    site.net.run(30);
    assertThat(site.poisonCalls).isEqualTo(calls);
    for (ReplicaHost hub : site.hubs) {
      assertThat(admin(hub, ReaderAdmin::deadLetters))
          .extracting(DeadLetter::id)
          .containsOnly(letters.get(1), dropped);
      assertThat(site.net.causes(hub)).isEmpty();
    }
  }

  @Test
  void whatASeekHasSkippedIsNotReportedAsHandled() {
    site.hubs.forEach(hub -> hub.configure(
        hub.journal.with(OutboxFleet.withGroup(1 << 20).withGroups(Map.of(GROUP, TOPIC)))));
    site.net.start();
    stop(site.workers);
    MessageId skipped = publish(3, 2, false).get(0);
    admin(first, ReaderAdmin::seekToEnd);
    site.workers.forEach(ReplicaHost::start);
    site.net.run(20);
    publish(2, 2, false);
    SendRequest request = new SendRequest(
        new ReplicaAddress(SiteNetwork.id(first), ""),
        0,
        new AckRequest(
            AckMode.NOW, List.of(new AckQuery(TOPIC, skipped.log(), 1, List.of())), true, null));
    AckReply reply = site.net.get(site.till, peers -> {
      NodeBus bus = new NodeBus(FleetSchedule.app(site.till).vertx(), site.till.node.name());
      return bus.askHere(bus.addresses().history(bus.jvm()), request, 30_000, AckReply.class);
    });
    assertThat(reply.logs().get(0).details().handled())
        .containsExactly(new LogRange(skipped.log(), 4, 5));
  }

  @Test
  void aDeviceWhoseClockIsAheadDoesNotTurnASkipIntoARewind() {
    site.net.start();
    site.till.skewClock(3_600_000);
    List<MessageId> old = publish(3, 2, false);
    stop(site.workers);
    List<MessageId> waiting = publish(5, 2, false);

    seekBack(second, 1);
    site.workers.forEach(ReplicaHost::start);
    site.net.run(30);

    assertHandled(publish(1, 2, false), 1);
    assertHandled(old, 1);
    assertHandled(waiting, 0);
  }
}
