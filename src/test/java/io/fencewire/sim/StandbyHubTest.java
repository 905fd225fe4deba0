package io.fencewire.sim;

import static io.fencewire.sim.FleetSchedule.onApp;
import static io.fencewire.sim.ReplicaNetwork.SECOND;
import static io.fencewire.sim.SiteNetwork.id;
import static io.fencewire.sim.StandbyNetwork.GROUP;
import static io.fencewire.sim.StandbyNetwork.TOPIC;
import static org.assertj.core.api.Assertions.assertThat;

import io.fencewire.api.ConsumerOptions;
import io.fencewire.api.GroupSpecs;
import io.fencewire.api.ReaderAdmin;
import io.fencewire.bus.NodeBus;
import io.fencewire.bus.message.ReaderMessage;
import io.fencewire.options.GroupSpec;
import io.fencewire.peer.MemberState;
import io.fencewire.peer.MessageId;
import io.fencewire.peer.PeerId;
import io.fencewire.policy.GroupHubList;
import io.fencewire.policy.HubRole;
import io.fencewire.protocol.wire.TopicSelector;
import io.fencewire.storage.journal.Backpressure;
import io.fencewire.storage.journal.RetentionRule;
import io.fencewire.storage.journal.StorageRules;
import io.vertx.core.Future;
import java.time.Duration;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Set;
import java.util.function.Supplier;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.junit.jupiter.params.provider.ValueSource;

/** A group on two hubs, of which one is lost in some way. */
@Tag("slow")
class StandbyHubTest {
  private static final long INTERVAL_MILLIS = 50;

  private final Silence silence = new Silence();
  private final World world = new World(new SeededChoices(1), Trace.silent());
  private StandbyNetwork site = new StandbyNetwork(world, 2, true);

  @AfterEach
  void noRuleIsBroken() {
    silence.close();
    assertThat(site.world.violation()).isNull();
  }

  private void useListedHubs() {
    site = new StandbyNetwork(new World(new SeededChoices(1), Trace.silent()), 2, false);
  }

  /** Starts all nodes and a stream of orders. Returns the hub that delivers. */
  private ReplicaHost start() {
    site.net.start();
    site.stream(INTERVAL_MILLIS);
    site.net.run(5);
    site.takePauseMillis();
    assertThat(site.handled).isNotEmpty();
    return active();
  }

  private ReplicaHost active() {
    List<ReplicaHost> active = site.active();
    assertThat(active).hasSize(1);
    return active.get(0);
  }

  private ReplicaHost other(ReplicaHost hub) {
    return site.hubs.get(1 - site.hubs.indexOf(hub));
  }

  private void finish() {
    site.endStream();
    site.net.run(2);
    assertThat(site.net.await(site::isAllHandled)).isTrue();
  }

  private void publishAndWait(int count, int copies, boolean isPoisoned) {
    Set<MessageId> all = isPoisoned ? site.poisoned : site.orders;
    for (int left = count; left > 0; left--) {
      int before = all.size();
      site.publish(copies, isPoisoned);
      assertThat(site.net.await(() -> all.size() > before)).isTrue();
    }
  }

  @ParameterizedTest
  @CsvSource({"true,true", "true,false", "false,true", "false,false"})
  void aStandbyTakesOverFromAKilledHub(boolean isByRole, boolean isPowerCut) {
    if (!isByRole) {
      useListedHubs();
    }
    ReplicaHost hub = start();
    hub.crash(isPowerCut);
    site.net.run(20);
    assertThat(site.takePauseMillis()).isBetween(5_000L, 9_000L);
    finish();
    assertThat(site.repeats()).isLessThan(1_000 / INTERVAL_MILLIS);
    assertThat(site.net.causes(other(hub)).get("redundancy"))
        .contains("group 'billing': hub " + id(hub).brief() + " does not replicate");
  }

  @ParameterizedTest
  @ValueSource(booleans = {true, false})
  void aHubThatStopsHandsTheGroupOverAndReturnsAsAStandby(boolean isByRole) {
    if (!isByRole) {
      useListedHubs();
    }
    site.callMillis = 300;
    ReplicaHost hub = start();
    hub.stop(() -> site.world.after(5 * SECOND, hub::start));
    site.net.run(20);
    assertThat(site.takePauseMillis()).isLessThan(2_000);
    finish();
    assertThat(site.repeats()).isZero();
    assertThat(active()).isSameAs(other(hub));
    site.hubs.forEach(one -> assertThat(site.net.causes(one)).isEmpty());
  }

  private void setTillRole(String role, ReplicaHost hub) {
    site.net.edit(draft -> draft.assign(List.of(StandbyNetwork.key(site.till)), role));
    site.net.announce(hub);
    site.net.run(20);
  }

  @Test
  void aStandbyThatWasOffAtARevocationDeliversAgainAndTheOtherHubDoesNot() {
    ReplicaHost hub = start();
    ReplicaHost standby = other(hub);
    finish();
    standby.crash(true);
    setTillRole("one", hub);
    site.workers.forEach(worker -> worker.crash(false));
    standby.start();
    site.net.run(20);
    hub.crash(true);
    site.workers.forEach(ReplicaHost::start);
    site.net.run(30);

    setTillRole("till", standby);
    assertThat(site.handled.values()).containsOnly(2);
    hub.start();
    site.net.run(20);
    standby.stop(() -> {});
    site.net.run(20);
    assertThat(active()).isSameAs(hub);
    assertThat(site.handled.values()).containsOnly(2);
  }

  @Test
  void aHandoverRepeatsNothingThatHasPassedAFailingKey() {
    site.options.setBackoff(Duration.ofMinutes(1), Duration.ofMinutes(1));
    ReplicaHost hub = start();
    publishAndWait(1, 2, true); // it holds the offset back
    site.net.run(3);

    hub.stop(() -> {});
    site.net.run(10);

    finish();
    assertThat(site.repeats()).isZero();
  }

  @Test
  void theInstancesMoveToTheHubThatTheyCanReach() {
    site.hubs.forEach(one -> one.relays = false); // else they may reach their hub through the other
    ReplicaHost hub = start();
    site.cut(hub, site.workers, true);
    site.net.run(25);
    assertThat(site.takePauseMillis()).isLessThan(15_000);
    assertThat(active()).isSameAs(other(hub));
    finish();
  }

  @Test
  void bothSidesOfAPartitionDeliverAndOneHubAfterIt() {
    ReplicaHost hub = start();
    for (boolean isCut : List.of(true, false)) {
      site.cut(hub, List.of(other(hub), site.workers.get(1)), isCut);
      site.cut(other(hub), List.of(site.workers.get(0)), isCut);
      site.cut(site.till, List.of(other(hub)), isCut);
      site.net.run(isCut ? 20 : 10);
      assertThat(site.active()).hasSize(isCut ? 2 : 1);
    }
    finish();
    // Both hubs deliver until one retries the other, which it does after 4 s at the latest.
    assertThat(site.repeats())
        .as("the hub that goes on skips what the other has handled")
        .isLessThan(5_000 / INTERVAL_MILLIS);
  }

  @Test
  void eachHubFreesWhatTheGroupHasHandled() {
    site.hubs.forEach(hub -> site.net.refuse(hub, TOPIC, 1 << 20, GROUP));
    site.padding = 30_000;
    site.net.start();
    publishAndWait(100, 2, false);
    finish();
    assertThat(site.repeats()).isZero();
  }

  @Test
  void theRuleOfAnotherNodeTakesTheOffsetsOfEitherHub() {
    RetentionRule rule = new RetentionRule(
        TOPIC,
        1 << 20,
        null,
        new Backpressure(
            List.of(new Backpressure.AwaitedReader(
                GROUP, new GroupHubList(List.of(), new HubRole(StandbyNetwork.ROLE)))),
            Backpressure.NO_SHARE));
    site.till.configure(
        site.net.replicas.journalOptions(true).with(new StorageRules(List.of(rule), List.of())));
    site.padding = 30_000;
    site.net.start();
    for (int round = 0; round < 2; round++) {
      for (int left = 50; left > 0; left--) {
        publishAndWait(1, 1, false);
        assertThat(site.net.await(site::isAllHandled)).isTrue();
        site.net.run(1);
      }
      active().crash(true);
    }
  }

  @Test
  void deadLettersAndTheirRetriesAndRemovalsReachTheOtherHub() {
    site.padding = 100_000; // a letter is larger than a part
    site.net.start();
    publishAndWait(3, 2, true);
    ReplicaHost hub = active();
    ReplicaHost standby = other(hub);
    assertThat(site.net.await(() -> site.letters(standby).equals(site.poisoned)))
        .isTrue();
    List<MessageId> ids = List.copyOf(site.poisoned);
    int calls = site.poisonCalls;

    assertThat(site.admin(standby, reader -> reader.retry(ids.get(0))).succeeded())
        .isTrue();
    assertThat(site.admin(standby, reader -> reader.discard(ids.get(1))).succeeded())
        .isTrue();
    site.net.run(5);
    assertThat(site.poisonCalls).isGreaterThan(calls);
    assertThat(site.letters(hub)).containsOnly(ids.get(0), ids.get(2));

    assertThat(site.net.call(standby, peers -> peers.purge(TOPIC)).cause())
        .hasMessageContaining("retry or discard them first");

    hub.crash(true);
    hub.loseFolder();
    hub.start();
    site.net.run(10);
    assertThat(site.letters(hub)).containsOnly(ids.get(0), ids.get(2));
  }

  @Test
  void theStandbyGoesOnWithTheAttemptsOfAMessage() {
    site.options.setMaxAttempts(3).setBackoff(Duration.ofSeconds(4), Duration.ofSeconds(4));
    site.workers.get(1).onStart =
        started -> {}; // one attempt may otherwise be a call at each instance
    site.net.start();
    publishAndWait(1, 2, true);
    assertThat(site.net.await(() -> site.poisonCalls >= 2)).isTrue();
    site.net.run(1);
    ReplicaHost hub = active();
    hub.crash(true);
    assertThat(site.net.await(() -> !site.letters(other(hub)).isEmpty())).isTrue();
    assertThat(site.poisonCalls).isEqualTo(3);
  }

  @Test
  void aSeekAtTheStandbyMovesTheGroupAndIsRefusedWhileAHubIsSilent() {
    ReplicaHost hub = start();
    finish();
    assertThat(site.admin(other(hub), ReaderAdmin::seekToStart).succeeded()).isTrue();
    assertThat(site.net.await(() -> site.repeats() == site.orders.size())).isTrue();
    site.net.run(1);

    hub.crash(true);
    assertThat(site.admin(other(hub), ReaderAdmin::seekToStart).cause())
        .hasMessageContaining(
            "can't seek until all its hubs answer: hub " + id(hub).brief());
    assertThat(
            site.net.call(other(hub), peers -> peers.deleteReader(TOPIC, GROUP)).failed())
        .isTrue();
    site.net.run(20);
    assertThat(site.repeats()).isEqualTo(site.orders.size());
  }

  @Test
  void hubsWithoutAGroupReportALostHubUntilItsReplacementHasTheMessages() {
    site.hubs.forEach(hub -> hub.groups = List::of);
    site.workers.forEach(worker -> worker.onStart = started -> {});
    site.padding = 100_000;
    site.net.start();
    publishAndWait(40, 2, false);
    ReplicaHost first = site.hubs.get(0);
    ReplicaHost second = site.hubs.get(1);
    assertThat(site.net.causes(first)).isEmpty();

    second.crash(false);
    second.loseFolder();
    site.net.run(20);
    assertThat(site.net.causes(first).get("redundancy"))
        .startsWith("hub " + id(second).brief() + " of member 'hub1' is unreachable");

    site.net.replicas.net.shape(second.address, new SimNet.Uplink(100_000, 0));
    second.start();
    site.net.run(10);
    assertThat(site.net.causes(second).get("redundancy")).startsWith("this hub has yet to fetch");
    assertThat(site.net.causes(first).get("redundancy"))
        .contains("has yet to fetch", "from this hub");
    assertThat(site.net.await(() -> site.net.causes(second).isEmpty())).isTrue();
    assertThat(second.storedIds(TOPIC)).containsAll(site.orders);
    site.net.run(4);
    assertThat(site.net.causes(first)).isEmpty();
  }

  @Test
  void anInstanceThatNamesAnUnknownRoleIsRefused() {
    start();
    assertThat(site.net
            .call(
                site.workers.get(0),
                peers -> peers
                    .topic(TOPIC)
                    .consume(
                        GROUP,
                        new ConsumerOptions().setHubRole("hbus"),
                        order -> Future.succeededFuture()))
            .cause())
        .hasMessageContaining("has no role 'hbus'");
  }

  @Test
  void hubsWhosePatternChangesOneAfterTheOtherRepeatNothing() {
    useListedHubs();
    ReplicaHost first = start();
    finish();
    site.workers.forEach(worker -> worker.stop(() -> {}));
    site.net.run(2);
    site.selector = TopicSelector.ofPattern("order*").name();
    first.stop(first::start);
    site.net.run(5);
    site.workers.forEach(ReplicaHost::start);
    publishAndWait(20, 2, false);
    finish();
    other(first).stop(other(first)::start);
    site.net.run(20);
    assertThat(site.repeats()).isZero();
    assertThat(site.net.causes(first)).isEmpty();
  }

  @Test
  void aRemovedHubIsNotAwaited() {
    ReplicaHost hub = start();
    ReplicaHost standby = other(hub);
    hub.crash(true);
    site.net.run(10);
    site.net.edit(draft -> draft.setState(List.of(StandbyNetwork.key(hub)), MemberState.REMOVED));
    site.net.announce(standby);
    site.net.run(2);
    assertThat(site.admin(standby, ReaderAdmin::seekToEnd).succeeded()).isTrue();
    assertThat(site.net.causes(standby).get("redundancy"))
        .isEqualTo("group 'billing': no other node with the role 'hubs' is known");
  }

  /** The hubs store ten orders, and then get the group. Returns those orders. */
  private Set<MessageId> startWithHistory() {
    Map<ReplicaHost, Supplier<List<GroupSpec>>> groups = new HashMap<>();
    for (ReplicaHost hub : site.hubs) {
      groups.put(hub, Objects.requireNonNull(hub.groups));
      hub.groups = List::of;
      hub.start();
    }
    site.till.start();
    site.net.run(3);
    publishAndWait(10, 2, false);
    site.hubs.forEach(hub -> hub.stop(() -> hub.groups = groups.get(hub)));
    site.net.run(10);
    site.options.setFromNow(true);
    Set<MessageId> history = Set.copyOf(site.orders);
    site.orders.clear();
    return history;
  }

  @Test
  void aGroupThatIsNewOnAllHubsSkipsTheHistoryAlsoAfterAFailover() {
    Set<MessageId> history = startWithHistory();
    site.hubs.get(0).start();
    site.net.run(2);
    publishAndWait(1, 1, false); // before the hubs have met
    site.net.start();
    finish();
    active().crash(true);
    publishAndWait(1, 1, false);
    finish();
    assertThat(site.handled.keySet()).hasSize(2).doesNotContainAnyElementsOf(history);
  }

  @Test
  void aGroupThatGetsAStandbyKeepsItsStart() {
    Set<MessageId> history = startWithHistory();
    ReplicaHost first = site.hubs.get(0);
    Supplier<List<GroupSpec>> shared = first.groups;
    first.groups = () -> List.of(GroupSpecs.of(GROUP, TOPIC, List.of(), site.options));
    first.start();
    site.net.run(5);
    first.stop(() -> first.groups = shared);
    site.net.run(5);
    site.net.start();
    site.net.run(10);
    active().crash(true);
    publishAndWait(1, 1, false);
    finish();
    assertThat(site.handled.keySet()).doesNotContainAnyElementsOf(history);
  }

  /** The till keeps little, so the first hub alone has most of the early orders. */
  @ParameterizedTest
  @ValueSource(ints = {120, 700})
  void whatOnlyTheAbsentHubHasWaitsForItAndIsDeliveredWhenItReturns(int absenceSeconds) {
    site.net.refuse(site.till, TOPIC, 1 << 20);
    site.till.memoryBytes = 4 << 10;
    site.padding = 30_000;
    site.workers.forEach(worker -> worker.onStart = started -> {});
    site.net.start();
    ReplicaHost first = site.hubs.get(0);
    ReplicaHost second = site.hubs.get(1);
    second.crash(false);
    publishAndWait(60, 1, false);
    first.crash(false);
    second.start();
    onApp(site.workers.get(0), () -> site.join(site.workers.get(0)));
    site.net.run(absenceSeconds);
    assertThat(site.handled.isEmpty())
        .as("later orders wait for ten minutes")
        .isEqualTo(absenceSeconds < 600);

    first.start();
    finish();
    assertThat(site.net.get(second, peers -> peers.skipped(TOPIC, GROUP)).isEmpty())
        .isEqualTo(absenceSeconds < 600);
  }

  @Test
  void whatTheAbsentHubHasHandledIsNotLateWhenItReturns() {
    site.net.refuse(site.till, TOPIC, 1 << 20);
    site.till.memoryBytes = 4 << 10;
    site.padding = 30_000;
    site.net.start();
    ReplicaHost first = active();
    ReplicaHost second = other(first);
    second.crash(false);
    publishAndWait(60, 1, false);
    finish();
    first.stop(second::start);
    site.net.run(700);
    long repeats = site.repeats();
    assertThat(repeats).as("the second hub has passed a gap").isBetween(1L, 35L);

    site.net.replicas.net.shape(first.address, new SimNet.Uplink(100_000, 0));
    first.start();
    site.net.run(60);
    assertThat(site.repeats() - repeats).isLessThan(5);
  }

  @Test
  void aStandbyThatHasNeverSynchronizedSkipsNothing() {
    Set<MessageId> history = startWithHistory();
    site.hubs.get(1).start();
    site.workers.forEach(ReplicaHost::start);
    assertThat(site.net.await(() -> site.handled.keySet().containsAll(history))).isTrue();
  }

  @Test
  void twoNewHubsSkipNothingWhileThePolicyHasAThirdThatTheyHaveNotMet() {
    site.net.edit(
        draft -> draft.add(new ToyIdentity(300).peerId(), true, "earlier", StandbyNetwork.ROLE));
    Set<MessageId> history = startWithHistory();
    site.net.start();
    assertThat(site.net.await(() -> site.handled.keySet().containsAll(history))).isTrue();
  }

  @Test
  void aWipedHubDoesNotMoveTheStartOfTheGroup() {
    Set<MessageId> history = startWithHistory();
    site.workers.forEach(worker -> worker.onStart = started -> {});
    site.net.start();
    publishAndWait(3, 2, false);
    ReplicaHost hub = active();
    other(hub).crash(true);
    other(hub).loseFolder();
    other(hub).start();
    site.net.run(10);
    hub.crash(true);
    onApp(site.workers.get(0), () -> site.join(site.workers.get(0)));
    finish();
    assertThat(site.handled.keySet()).doesNotContainAnyElementsOf(history);
  }

  private ReaderMessage askReplicator(ReplicaHost hub, ReaderMessage request) {
    return site.net.get(hub, peers -> {
      NodeBus bus = new NodeBus(FleetSchedule.app(hub).vertx(), hub.node.name());
      return bus.askNear(
          bus.addresses().groupReplicator(GROUP), request, 1_000, ReaderMessage.class);
    });
  }

  private Map<PeerId, String> missingForDrain(ReplicaHost hub) {
    return ((ReaderMessage.HubConfirmations)
            askReplicator(hub, new ReaderMessage.AskHubConfirmations()))
        .missing();
  }

  @Test
  void eachDrainNeedsANewConfirmationAndAnAbsentHubDoesNotBlockAnother() {
    site = new StandbyNetwork(new World(new SeededChoices(1), Trace.silent()), 3, true);
    ReplicaHost hub = start();
    List<ReplicaHost> others =
        site.hubs.stream().filter(one -> !one.equals(hub)).toList();
    others.get(1).crash(true);
    site.net.run(10);

    for (int drain = 0; drain < 2; drain++) {
      askReplicator(hub, new ReaderMessage.ResetHubConfirmations());
      assertThat(missingForDrain(hub).get(id(others.get(0)))).contains("has not confirmed");
      site.net.run(1);
      assertThat(missingForDrain(hub).get(id(others.get(0)))).isEmpty();
      assertThat(missingForDrain(hub).get(id(others.get(1)))).contains("does not replicate");
    }
  }

  @Test
  void aHubCountsForADrainOnlyWhenItHasFsyncedTheState() {
    site.net.start();
    publishAndWait(1, 2, false);
    site.net.run(5);
    ReplicaHost hub = active();
    ReplicaHost standby = other(hub);
    standby.folder.resize(0);
    site.padding = 30_000;
    publishAndWait(1, 1, true);
    site.net.run(10);

    missingForDrain(hub);
    site.net.run(5);
    assertThat(missingForDrain(hub).get(id(standby))).contains("has not fsynced");

    standby.folder.resize(Long.MAX_VALUE);
    assertThat(site.net.await(() -> "".equals(missingForDrain(hub).get(id(standby)))))
        .isTrue();
    hub.crash(true);
    standby.crash(true);
    standby.start();
    site.net.run(5);
    assertThat(site.letters(standby)).isEqualTo(site.poisoned);
  }

  @Test
  void aWipedHubOnASlowLinkIsReportedAndCountsForNoDrainUntilItHasTheState() {
    site.padding = 30_000;
    site.net.start();
    publishAndWait(20, 2, true);
    site.net.run(30);
    ReplicaHost hub = active();
    ReplicaHost wiped = other(hub);
    missingForDrain(hub);
    site.net.run(1);
    assertThat(missingForDrain(hub).get(id(wiped))).isEmpty();

    site.net.replicas.net.narrow(hub.address, wiped.address, new SimNet.SharedLink(40_000));
    wiped.crash(true);
    wiped.loseFolder();
    wiped.start();
    site.net.run(14);

    assertThat(site.letters(wiped).size()).isLessThan(20);
    assertThat(missingForDrain(hub).get(id(wiped))).contains("has not confirmed");
    assertThat(site.net.causes(hub).get("redundancy"))
        .contains("hub " + id(wiped).brief() + " is more than 12 s behind");
    site.net.run(90);
    assertThat(site.letters(wiped)).hasSize(20);
    assertThat(missingForDrain(hub).get(id(wiped))).isEmpty();
    assertThat(site.net.causes(hub)).doesNotContainKey("redundancy");
  }

  @Test
  void steadyTrafficIsNoLag() {
    start();
    for (int second = 0; second < 30; second++) {
      site.net.run(1);
      site.hubs.forEach(hub -> assertThat(site.net.causes(hub)).isEmpty());
    }
  }

  @Test
  void aHubThatMayNotReadTheTopicGetsNoDeadLetter() {
    ReplicaHost outsider = site.hubs.get(1);
    site.net.edit(
        draft -> draft.assign(List.of(StandbyNetwork.key(outsider)), outsider.node.name()));
    site.net.setReads(outsider, "other");
    site.hubs.forEach(hub -> hub.groups = () -> List.of(GroupSpecs.of(
        GROUP, TOPIC, List.of(), site.options, new GroupHubList(site.hubIds(), null))));
    site.net.start();
    publishAndWait(1, 1, true);
    site.net.run(20);
    assertThat(site.letters(site.hubs.get(0))).hasSize(1);
    assertThat(site.letters(outsider)).isEmpty();
    assertThat(site.net.causes(site.hubs.get(0)).get("redundancy"))
        .contains("it may not read all topics of the group");
  }

  @Test
  void aStandbyTakesOverFromAHubThatGetsNoMessageAndCannotWriteItsOffsets() {
    site.callMillis = 15_000;
    site.net.start();
    site.publish(2, false);
    site.net.run(13);
    ReplicaHost hub = active();

    hub.hangDisk();
    site.net.run(20);

    assertThat(active()).isEqualTo(other(hub));
  }
}
