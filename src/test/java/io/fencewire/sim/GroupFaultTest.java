package io.fencewire.sim;

import static io.fencewire.sim.FleetSchedule.app;
import static io.fencewire.sim.ReplicaNetwork.MILLI;
import static io.fencewire.sim.ReplicaNetwork.SECOND;
import static io.fencewire.sim.SiteNetwork.id;
import static org.assertj.core.api.Assertions.assertThat;

import io.fencewire.LoggedWarnings;
import io.fencewire.api.ConsumerOptions;
import io.fencewire.api.Envelope;
import io.fencewire.api.GroupSpecs;
import io.fencewire.api.GroupStatus;
import io.fencewire.api.Message;
import io.fencewire.api.PeerNetwork;
import io.fencewire.api.PeerNetwork.Subscription;
import io.fencewire.api.ReaderOptions;
import io.fencewire.bus.FutureLoops;
import io.fencewire.peer.MemberState;
import io.fencewire.peer.PeerId;
import io.fencewire.policy.PolicyEditor;
import io.fencewire.sim.CustomerNetwork.Kind;
import io.fencewire.storage.journal.JournalOptions;
import io.vertx.core.Future;
import io.vertx.core.buffer.Buffer;
import java.time.Duration;
import java.util.ArrayList;
import java.util.HashSet;
import java.util.List;
import java.util.Set;
import java.util.function.UnaryOperator;
import java.util.stream.IntStream;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.junit.jupiter.params.provider.ValueSource;

/** A group that makes thumbnails, on bad links and through outages. Its hub has the role {@code relay}. */
@Tag("slow")
class GroupFaultTest {
  private final Silence silence = new Silence();
  private final CustomerNetwork net =
      new CustomerNetwork(new World(new SeededChoices(1), Trace.silent()));
  private final ReaderOptions options = new ReaderOptions()
      .setHandlerTimeout(Duration.ofSeconds(10))
      .setMaxAttempts(1)
      .setBackoff(Duration.ofSeconds(1), Duration.ofSeconds(30));
  private final List<Throwable> errors = new ArrayList<>();
  private final ReplicaHost hub = net.add("hub", Kind.DEFAULT, "none", "*");
  private final ReplicaHost camera = net.add("camera", Kind.EDGE, "photos", "photos", hub);
  private final ReplicaHost one = net.add("one", Kind.EDGE, "none", "photos", hub);
  private final ReplicaHost two = net.add("two", Kind.EDGE, "none", "photos", hub);
  private final ConsumerOptions how =
      new ConsumerOptions().setHubs(id(hub)).setExceptionHandler(errors::add);
  private final Set<Long> handled = new HashSet<>();
  private int calls;
  private int kills;
  private long poison;
  private long callMillis = 10;
  private boolean isDatabaseDown;

  @BeforeEach
  void start() {
    assign(hub, PolicyEditor.RELAY_ROLE);
    hub.groups = () -> List.of(GroupSpecs.of("thumbs", "photos", List.of(), options));
    one.configure(JournalOptions.NONE);
    two.configure(JournalOptions.NONE);
    net.replicas.hosts.forEach(host -> host.onFrame = (connection, frame) -> {});
    net.replicas.net.hideFrom(1);
    net.start();
  }

  @AfterEach
  void noRuleIsBroken() {
    silence.close();
    assertThat(net.world.violation()).isNull();
  }

  private static List<PeerId> key(ReplicaHost host) {
    return List.of(new ToyIdentity(200 + host.address).peerId());
  }

  private void assign(ReplicaHost host, String role) {
    net.edit(draft -> draft.assign(key(host), role));
  }

  private void restartHub() {
    hub.stop(hub::start);
    net.run(20);
  }

  private void publish(int count, int bytes) {
    publish(count, bytes, photo -> photo);
  }

  private void publish(int count, int bytes, UnaryOperator<Envelope<Buffer>> change) {
    net.get(
        camera,
        peers -> Future.all(IntStream.range(0, count)
            .mapToObj(n -> peers
                .topic("photos")
                .withHeaders()
                .publish(change.apply(
                    Envelope.of(net.newBody(camera, "photos").appendString(" ".repeat(bytes)))
                        .setKey("k" + n))))
            .toList()));
    net.run(1);
  }

  private Future<Subscription> join(ReplicaHost host) {
    return app(host).peers().topic("photos").consumeBatch("thumbs", how, batch -> {
      calls++;
      if (batch.stream().anyMatch(photo -> photo.number() == poison)) {
        kills++;
        net.world.after(0, () -> host.crash(false));
        net.world.after(2 * SECOND, host::start);
      }
      return FutureLoops.delay(app(host).vertx(), callMillis)
          .compose(later -> isDatabaseDown
              ? Future.failedFuture(SimContext.INJECTED)
              : Future.succeededFuture(
                      handled.addAll(batch.stream().map(Message::number).toList()))
                  .mapEmpty());
    });
  }

  private void consume(ReplicaHost... hosts) {
    for (ReplicaHost host : hosts) {
      host.onStart = app -> app.after(0, () -> join(host));
      net.get(host, peers -> join(host));
    }
  }

  private void expect(int messages, int deadLetters, int seconds) {
    for (int left = seconds; left > 0 && handled.size() < messages; left--) {
      net.run(1);
    }
    net.run(10);
    GroupStatus status = net.get(hub, PeerNetwork::groups).get(0);
    assertThat(List.of(handled.size(), (int) status.deadLetters(), (int) status.lag()))
        .as("handled, dead and lag; %s", errors.stream().limit(2).toList())
        .containsExactly(messages, deadLetters, 0);
  }

  @ParameterizedTest
  @CsvSource({"8000, 50, 1", "8000, 300, 4", "30000, 700, 1"})
  void aSlowLinkCarriesLargeCallsOnce(int bytesPerSecond, int delayMillis, int instances) {
    publish(10, 90_000);
    net.run(5);
    net.replicas.net.shape(one.address, new SimNet.Uplink(bytesPerSecond, delayMillis * MILLI));
    how.setMaxBatchSize(10 / instances);
    IntStream.range(0, instances).forEach(n -> consume(one));
    expect(10, 0, 200);
    assertThat(calls).isEqualTo(10 / (10 / instances));
  }

  @Test
  void aLinkWhoseSpeedJumpsMakesNoDeadLetter() {
    publish(20, 90_000);
    how.setMaxBatchSize(1);
    callMillis = 2_000;
    consume(one);
    for (int n = 0; n < 20; n++) {
      net.replicas.net.shape(
          one.address, new SimNet.Uplink(n % 3 == 0 ? 1_000_000 : 8_000, n % 5 * 200L * MILLI));
      net.run(5);
    }
    net.replicas.net.shape(one.address, new SimNet.Uplink(30_000, MILLI));
    expect(20, 0, 200);
  }

  @Test
  void aPartitionAndAnUnrelatedKillUseNoAttempt() {
    callMillis = 9_000;
    consume(one);
    publish(1, 0);
    net.replicas.net.cut(one.address, hub.address, true);
    consume(two);
    net.run(9);
    two.crash(false);
    handled.clear();
    two.start();
    expect(1, 0, 30);
  }

  @ParameterizedTest
  @ValueSource(ints = {1, 20})
  void onlyTheMessageThatKillsInstancesIsADeadLetter(int batchSize) {
    poison = 17;
    publish(50, 0);
    how.setMaxBatchSize(batchSize).setConcurrency(4);
    consume(one, two);
    net.run(90);
    expect(49, 1, 60);
    assertThat(kills).isLessThan(8);
  }

  @Test
  void theGroupResumesAfterADatabaseOutage() {
    options.setMaxAttempts(Integer.MAX_VALUE);
    restartHub();
    isDatabaseDown = true;
    consume(one, two);
    publish(100, 0);
    net.run(300);
    isDatabaseDown = false;
    expect(100, 0, 35);
  }

  @Test
  void theGroupResumesAfterALongOutageWithWrongClocks() {
    consume(one);
    hub.crash(true);
    publish(10, 0);
    net.run(1_800);
    one.skewClock(86_400_000);
    hub.skewClock(-3_600_000);
    hub.start();
    expect(10, 0, 120);
  }

  @Test
  void aRestoredHubRepeatsWhatCameAfterItsBackup() {
    consume(one);
    publish(10, 0);
    expect(10, 0, 5);
    hub.backUp();
    publish(10, 0);
    expect(20, 0, 5);
    handled.clear();
    hub.restore();
    expect(10, 0, 60);
  }

  @Test
  void expiredMessagesArePassed() {
    publish(10, 0, photo -> photo.setTimeToLive(Duration.ofSeconds(5)));
    publish(3, 0);
    net.run(10);
    consume(one);
    expect(3, 0, 5);
  }

  @Test
  void theCallOfARemovedInstanceGoesToAnother() {
    callMillis = 100_000;
    consume(one);
    publish(1, 0);
    net.edit(draft -> draft.setState(key(one), MemberState.REMOVED));
    net.announce(hub);
    callMillis = 1;
    consume(two);
    expect(1, 0, 10);
  }

  @Test
  void theWaitingMessagesOfARemovedAuthorAreNotDelivered() {
    publish(5, 0);
    net.edit(draft -> draft.setState(key(camera), MemberState.REMOVED));
    net.announce(hub);
    net.run(2);
    consume(one);
    expect(0, 0, 0);
  }

  private List<Long> listenForRevoked(ReplicaHost host) {
    List<Long> told = new ArrayList<>();
    net.get(
        host,
        peers ->
            Future.succeededFuture(peers.membership().onInvalidated(id -> told.add(id.number()))));
    return told;
  }

  private void setCameraRole(String role) {
    assign(camera, role);
    net.announce(hub);
    net.run(3);
  }

  @Test
  void anInstanceLearnsOfRevokedMessagesOnceTheirCallsHaveEnded() {
    List<Long> told = listenForRevoked(one);
    callMillis = 8_000;
    how.setConcurrency(4);
    consume(one);
    publish(3, 0);
    setCameraRole("one");
    assertThat(told).isEmpty();
    net.run(6);
    assertThat(told).containsExactly(1L, 2L, 3L);
    List<Long> later = listenForRevoked(one);
    net.get(one, peers -> peers.membership().repeatInvalidated());
    net.run(1);
    assertThat(later).isEqualTo(told);
  }

  @ParameterizedTest
  @ValueSource(booleans = {false, true})
  void aLaterInstanceLearnsOfThemAfterARestartUnlessTheyAreValidAgain(boolean isValidAgain) {
    consume(one);
    publish(3, 0);
    one.crash(false);
    camera.crash(false);
    setCameraRole("one");
    if (isValidAgain) {
      setCameraRole("camera");
    }
    net.get(hub, peers -> peers.purge("photos"));
    hub.crash(true);
    hub.start();
    List<Long> told = listenForRevoked(two);
    consume(two);
    net.run(60);
    assertThat(hub.stored("photos")).isEmpty();
    assertThat(told).hasSize(isValidAgain ? 0 : 3);
  }

  @Test
  void eachRevocationIsReportedAndEachNewRightDeliversAgain() {
    List<Long> told = listenForRevoked(one);
    consume(one);
    publish(3, 0);
    for (int round = 0; round < 3; round++) {
      setCameraRole("one");
      assertThat(told).containsExactly(1L, 2L, 3L);
      told.clear();
      handled.clear();
      setCameraRole("camera");
      net.get(one, peers -> peers.membership().repeatInvalidated());
      net.run(3);
      assertThat(handled).hasSize(3);
      assertThat(told).isEmpty();
    }
  }

  @Test
  void aMessageThatWasRevokedDuringItsCallIsDeliveredAgainAfterAPowerCut() {
    callMillis = 8_000;
    consume(one);
    publish(1, 0);
    setCameraRole("one");
    net.run(10);
    hub.crash(true);
    hub.start();
    net.run(30);
    assertThat(calls).isOne();
    setCameraRole("camera");
    net.run(30);
    assertThat(calls).isEqualTo(2);
  }

  @Test
  void aMessageThatTheHubNoLongerHasIsFetchedForItsRedelivery() {
    consume(one);
    publish(1, 0);
    setCameraRole("one");
    net.get(hub, peers -> peers.purge("photos"));
    setCameraRole("camera");
    net.run(30);
    assertThat(calls).isEqualTo(2);
    List<Long> told = listenForRevoked(two);
    consume(two);
    net.run(10);
    assertThat(told).isEmpty();
  }

  @Test
  void aRevokedMessageThatNoInstanceHadGotIsDeliveredOnce() {
    publish(1, 0);
    setCameraRole("one");
    consume(one);
    setCameraRole("camera");
    net.run(30);
    assertThat(calls).isOne();
  }

  @Test
  void aHubThatMayNotReadStartsAndWaitsForTheRight() {
    consume(one);
    assign(hub, "hub");

    net.setReads(hub, "other");
    net.announce(hub);
    net.run(2);
    restartHub();
    assertThat(errors.toString()).contains("the hub itself may not read");
    net.setReads(hub, "*");
    net.announce(camera);
    publish(3, 0);
    expect(3, 0, 60);
  }

  @Test
  void anApplicationCannotReadUnderTheNameOfAGroup() {
    assertThat(net.call(
                hub,
                peers -> peers.topic("photos").read("thumbs", photo -> Future.succeededFuture()))
            .cause())
        .hasMessageContaining("consumer group");
  }

  @Test
  void aMessageThatKillsAnInstanceInsideTheHubIsADeadLetter() {
    assign(hub, PolicyEditor.MEMBER_ROLE);
    net.announce(hub);
    poison = 17;
    publish(50, 0);
    net.run(3);
    how.setMaxBatchSize(20);
    consume(hub);
    net.run(90);
    assertThat(kills).isBetween(1, 4);
    expect(49, 1, 60);
  }

  @Test
  void crashesOfAHubWithoutAnInstanceUseNoAttempt() {
    callMillis = 100_000;
    consume(one, two);
    publish(1, 0);
    for (int crash = 0; crash < 2; crash++) {
      hub.crash(false);
      callMillis = crash == 0 ? 9_000 : 1;
      hub.start();
      net.run(8);
    }
    expect(1, 0, 30);
  }

  @Test
  void aGroupWithAnotherTopicWarnsOnce() {
    hub.groups = () -> List.of(GroupSpecs.of("thumbs", "scans", List.of(), options));
    silence.close();
    try (LoggedWarnings log = new LoggedWarnings()) {
      restartHub();
      restartHub();
      assertThat(log.lines())
          .filteredOn(line -> line.contains("new offsets"))
          .singleElement()
          .asString()
          .contains("'thumbs'", "'scans'", "'photos'");
    }
  }

  @Test
  void anInstanceThatWakesRunsNoCallFromBeforeItsSleep() {
    consume(one);
    // Only a sleep that begins soon after a fetch leaves a call in the socket that looks fresh.
    for (int seconds = 1; seconds <= 8; seconds++) {
      net.run(seconds);
      one.sleep(30 * ReplicaNetwork.SECOND);
      publish(1, 0, photo -> photo.setTimeToLive(Duration.ofSeconds(5)));
      net.run(60);
      assertThat(calls).as("after %d s", seconds).isZero();
    }

    publish(1, 0);
    net.run(10);
    assertThat(calls).isOne();
  }
}
