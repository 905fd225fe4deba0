package io.fencewire.sim;

import static io.fencewire.sim.StandbyNetwork.GROUP;
import static io.fencewire.sim.StandbyNetwork.TOPIC;
import static org.assertj.core.api.Assertions.assertThat;

import io.fencewire.api.DeadLetter;
import io.fencewire.api.PeerNetwork;
import io.fencewire.api.ReaderAdmin;
import io.fencewire.api.ReaderStatus;
import io.fencewire.bus.RuntimeEnvironment;
import io.fencewire.peer.Gap;
import io.fencewire.peer.MessageId;
import io.fencewire.protocol.wire.TopicSelector;
import io.vertx.core.Future;
import java.time.Duration;
import java.time.Instant;
import java.util.ArrayList;
import java.util.List;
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

  private void seekBack(ReplicaHost hub, long seconds) {
    long now =
        RuntimeEnvironment.of(FleetSchedule.app(hub).vertx()).wallMillis().getAsLong();
    Instant time = Instant.ofEpochMilli(now).minusSeconds(seconds);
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

  @ParameterizedTest
  @ValueSource(booleans = {true, false})
  void aSeekBackSkipsNothingThatAnOfflineDeviceHas(boolean isNewLog) {
    site.net.start();
    List<MessageId> old = publish(3, 2, false);
    site.cut(site.till, site.hubs, true);
    if (isNewLog) {
      restart(site.till);
    }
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
}
