package io.fencewire.sim;

import static io.fencewire.sim.FleetSchedule.app;
import static io.fencewire.sim.SiteNetwork.id;
import static org.assertj.core.api.Assertions.assertThat;

import io.fencewire.api.ConsumerOptions;
import io.fencewire.api.GroupSpecs;
import io.fencewire.api.Message;
import io.fencewire.api.PeerNetwork;
import io.fencewire.api.PeerNetwork.Subscription;
import io.fencewire.api.PublishOptions;
import io.fencewire.api.ReaderOptions;
import io.fencewire.peer.MessageId;
import io.fencewire.protocol.wire.TopicSelector;
import io.fencewire.sim.CustomerNetwork.Kind;
import io.vertx.core.Future;
import io.vertx.core.buffer.Buffer;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Set;
import java.util.function.IntFunction;
import java.util.stream.IntStream;
import java.util.stream.Stream;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/** What a hub's refusing rule waits for, while an office sends commands to the devices of two customers. */
@Tag("slow")
class RuleWaitTest {
  private static final long KEEP = 48 << 10;
  private static final String ALL = TopicSelector.ofPattern("cmd/*").name();

  /** So many commands take about twice the rule's space. */
  private static final int MANY = 120;

  private final Silence silence = new Silence();
  private final CustomerNetwork net =
      new CustomerNetwork(new World(new SeededChoices(1), Trace.silent()), 16);
  private final ReplicaHost hub = net.add("hub", Kind.DEFAULT, "*", "*");
  private final ReplicaHost office = net.add("office", Kind.EDGE, "cmd/*", "none", hub);
  private final ReplicaHost acme = net.add("acme", Kind.EDGE, "none", "cmd/acme/{id}", hub);
  private final ReplicaHost bolt = net.add("bolt", Kind.EDGE, "none", "cmd/bolt", hub);
  private final List<String> handled = new ArrayList<>();
  private final ReaderOptions group =
      new ReaderOptions().setHandlerTimeout(Duration.ofSeconds(5)).setMaxAttempts(1);
  private boolean fails;

  @AfterEach
  void noRuleIsBroken() {
    silence.close();
    assertThat(net.world.violation()).isNull();
  }

  private void start(String... readers) {
    net.replicas.hosts.forEach(host -> host.onFrame = (connection, frame) -> {});
    net.refuse(hub, "cmd/*", KEEP, readers);
    net.start();
  }

  private static String inbox(ReplicaHost device) {
    return "cmd/acme/" + id(device);
  }

  private Future<Void> handle(Message<Buffer> command) {
    if (fails) {
      return Future.failedFuture(SimContext.INJECTED);
    }
    handled.add(command.topic() + "#" + command.number());
    return Future.succeededFuture();
  }

  private Subscription read(ReplicaHost host, String topic, String name) {
    return net.get(
        host,
        peers -> peers
            .topic(topic)
            .read(name, new ReaderOptions().setExceptionHandler(denied -> {}), this::handle));
  }

  /** Returns how many commands the hub has acknowledged before the first failure. */
  private int send(ReplicaHost author, int count, IntFunction<String> topics) {
    PublishOptions atHub =
        new PublishOptions().setReplicas(id(hub)).setTimeout(Duration.ofSeconds(30));
    return (int) IntStream.range(0, count)
        .mapToObj(topics)
        .takeWhile(topic -> net.call(
                author, peers -> peers.publish(topic, net.newBody(author, topic), atHub))
            .succeeded())
        .count();
  }

  private void expectCopies(int count, String topic) {
    assertThat(send(office, count, n -> topic)).as(() -> net.health(hub)).isEqualTo(count);
  }

  private void restart(ReplicaHost host) {
    host.stop(host::start);
    net.run(20);
  }

  @Test
  void anyNumberOfDevicesFreeTheirOwnInboxes() {
    List<ReplicaHost> devices =
        Stream.generate(() -> net.addDevice(acme, hub)).limit(10).toList();
    start("inbox@acme");
    devices.forEach(device -> read(device, inbox(device), "inbox"));
    assertThat(send(office, MANY, n -> inbox(devices.get(n % 10)))).isEqualTo(MANY);
  }

  @Test
  void aReaderThatIsOffHoldsOnlyItsOwnTopicThroughRestarts() {
    start("inbox@acme", "inbox@bolt");
    read(acme, inbox(acme), "inbox");
    read(bolt, "cmd/bolt", "inbox");
    net.run(20);
    acme.crash(true);
    expectCopies(2, inbox(acme));
    restart(office);
    restart(hub);
    expectCopies(MANY, "cmd/bolt");
    hub.skewClock(3 * 3_600_000);
    assertThat(hub.storedIds(inbox(acme))).hasSize(2);
    assertThat(net.health(hub))
        .contains("the reader 'inbox' of 'acme', last seen 3 h ago (2 messages on");
    net.run(60);
    assertThat(net.causes(hub)).as("the rule has space").isEmpty();
  }

  @Test
  void aFullDiskIsNamedAlthoughTheReaderHasHandledEverything() {
    start("inbox@bolt");
    read(bolt, "cmd/bolt", "inbox");
    expectCopies(2, "cmd/bolt");
    hub.folder.resize(0);
    for (int i = 0; i < 3; i++) {
      net.get(office, peers -> peers.publish("cmd/bolt", net.newBody(office, "cmd/bolt")));
    }
    net.run(20);

    assertThat(handled).hasSize(5);
    assertThat(net.health(hub))
        .contains("waits for the disk, which fails to write 3 messages on 'cmd/bolt'");

    hub.folder.resize(Long.MAX_VALUE);
    net.run(20);
    assertThat(net.health(hub)).doesNotContain("waits for");
  }

  @Test
  void aLostRightAndADeviceThatHasNotStartedFreeNothing() {
    ReplicaHost unopened = net.addDevice(acme, hub);
    start("inbox@acme", "inbox@bolt", "audit");
    read(hub, ALL, "audit");
    read(acme, inbox(acme), "inbox");
    read(bolt, "cmd/bolt", "inbox");
    net.run(20);
    net.setReads(bolt, "none");
    net.announce(hub);
    net.run(2);
    expectCopies(2, "cmd/bolt");
    expectCopies(2, inbox(unopened));
    expectCopies(MANY, inbox(acme));
    assertThat(hub.storedIds("cmd/bolt")).hasSize(2);
    assertThat(hub.storedIds(inbox(unopened))).hasSize(2);
    assertThat(net.health(hub))
        .contains("'bolt', which may not read", "'acme', which has not started");
  }

  @Test
  void aReaderThatHasNotStartedHoldsEveryTopic() {
    start("inbox@bolt", "audit");
    read(hub, "invoices", "audit");
    read(bolt, "cmd/bolt", "inbox");
    assertThat(send(office, MANY, n -> "cmd/bolt")).isLessThan(MANY);
    net.run(40);
    assertThat(net.causes(hub).get("backlog"))
        .contains("% full, and waits for the reader 'audit', which has not started");
  }

  @Test
  void aDeferredTopicDoesNotDelayTheCopiesOfAnother() {
    ReplicaHost author = net.add("author", Kind.EDGE, "*", "none", hub);
    start("audit");
    assertThat(send(author, MANY, n -> "cmd/bolt")).isLessThan(MANY);
    ReplicaApp app = app(author);
    for (long n = 0; n < 400; n++) {
      app.after(
          n * 50 * ReplicaNetwork.MILLI,
          () -> app.peers()
              .publish(
                  "cmd/bolt",
                  net.newBody(author, "cmd/bolt"),
                  new PublishOptions().setReplicas(id(hub))));
    }
    net.run(1);
    long begin = net.world.now();
    assertThat(send(author, 20, n -> "news")).isEqualTo(20);
    assertThat(net.world.now() - begin).isLessThan(4 * ReplicaNetwork.SECOND);
  }

  @Test
  void healthNamesAnObsoleteReaderOfTheSameName() {
    start("audit");
    Subscription old = read(hub, "cmd/bolt", "audit");
    net.get(hub, peers -> old.cancel());
    read(hub, ALL, "audit");
    expectCopies(2, "cmd/bolt");
    net.run(3);
    assertThat(net.health(hub)).contains("'cmd/*' and 'cmd/bolt', so delete an obsolete one");
  }

  @ParameterizedTest
  @ValueSource(booleans = {false, true})
  void handledMessagesAreFreedOnAVolumeThatIsSmallerThanTheRule(boolean isFullAtOnce) {
    start("audit");
    net.refuse(hub, "cmd/*", 8 * KEEP, "audit");
    restart(hub);
    Subscription first = read(hub, ALL, "audit");
    if (isFullAtOnce) {
      net.get(hub, peers -> first.cancel());
      expectCopies(MANY, "cmd/bolt");
    }
    hub.folder.resize(KEEP * 3 / 2);
    if (isFullAtOnce) {
      read(hub, ALL, "audit");
    }
    expectCopies(MANY, "cmd/bolt");
  }

  @Test
  void anAbsentAuthorsHoleLeavesSpaceAndIsNamed() {
    ReplicaHost mirror = net.add("mirror", Kind.DEFAULT, "none", "*", hub);
    ReplicaHost absent = net.add("absent", Kind.EDGE, "cmd/*", "none", mirror);
    mirror.configure(net.replicas.journalOptions(true).keeping(2 * KEEP));
    start("audit");
    read(hub, ALL, "audit");
    hub.stop(() -> {});
    net.run(5); // while it stops, it could still get the first message
    IntStream.range(0, 2 * MANY).forEach(n -> net.publish(absent, "cmd/old"));
    net.run(5);
    absent.crash(true);
    restart(mirror);
    hub.start();
    net.run(5);
    read(hub, ALL, "audit");
    net.run(120);
    assertThat(handled).as("the reader waits at the hole").isEmpty();
    expectCopies(MANY, "cmd/bolt");
    assertThat(net.causes(hub).get("backlog"))
        .contains("missing messages of author " + id(absent).brief());
    absent.start();
    assertThat(net.await(() -> handled.size() == 3 * MANY)).isTrue();
  }

  @Test
  void aFullRuleTakesTheBatchesThatItsReaderWaitsFor() {
    ReplicaHost mirror = net.add("mirror", Kind.DEFAULT, "none", "*", hub);
    ReplicaHost absent = net.add("absent", Kind.EDGE, "cmd/*", "none", mirror, hub);
    mirror.configure(net.replicas.journalOptions(true).keeping(2 * KEEP));
    // The reader can get the commands only from the hub's disk.
    List.of(mirror, absent).forEach(host -> net.replicas.net.cut(bolt.address, host.address, true));
    net.replicas.hasRelays = false;
    hub.memoryBytes = 8 << 10;
    start("inbox@bolt");
    hub.stop(() -> {});
    IntStream.range(0, 2 * MANY).forEach(n -> net.publish(absent, "cmd/bolt"));
    net.run(5);
    absent.crash(true);
    restart(mirror);
    hub.start();
    net.run(60);
    assertThat(hub.storedIds("cmd/bolt").stream().map(MessageId::number))
        .isNotEmpty()
        .doesNotContain(1L);
    assertThat(send(office, MANY, n -> "cmd/unread")).isLessThan(MANY);

    absent.start();
    net.run(30);
    read(bolt, "cmd/bolt", "inbox");

    net.await(() -> handled.size() == 2 * MANY);
    assertThat(handled).hasSize(2 * MANY);
  }

  @Test
  void ownMessagesThatTheReaderHasHandledStayUntilTheyHaveACopy() {
    start("audit");
    read(hub, ALL, "audit");
    List.of(office, acme, bolt).forEach(host -> host.crash(true));
    List<MessageId> accepted = new ArrayList<>();

    for (int n = 0; n < MANY; n++) {
      net.call(hub, peers -> peers.publish("cmd/own", net.newBody(hub, "cmd/own")))
          .onSuccess(accepted::add);
      net.run(1);
    }

    assertThat(handled).hasSameSizeAs(accepted).hasSizeBetween(1, MANY - 1);
    assertThat(hub.storedIds("cmd/own")).containsAll(accepted);
  }

  private void changeGroup(String selector) {
    hub.groups = () -> List.of(GroupSpecs.of("audit", selector, List.of(), group));
    hub.onStart = app -> app.after(
        0,
        () -> app.peers()
            .topic(selector)
            .consume("audit", new ConsumerOptions().setHubs(id(hub)), this::handle));
    restart(hub);
  }

  private List<String> deadLetters(String selector) {
    return net.get(hub, peers -> peers.reader(selector, "audit").deadLetters()).stream()
        .map(letter -> letter.message().topic())
        .toList();
  }

  private void sendToBoth() {
    expectCopies(1, "cmd/a");
    expectCopies(1, "cmd/b");
    net.run(3);
  }

  @Test
  void aGroupThatIsNarrowedAndWidenedKeepsItsOffsetsAndDeadLetters() {
    start("audit");
    changeGroup(ALL);
    fails = true;
    sendToBoth();
    fails = false;
    changeGroup("cmd/a");
    sendToBoth();
    assertThat(deadLetters("cmd/a")).containsExactly("cmd/a");
    assertThat(deadLetters(ALL)).containsExactly("cmd/b");
    net.get(hub, peers -> peers.reader("cmd/a", "audit").seekToEnd());
    net.run(60);
    assertThat(net.causes(hub).get("backlog"))
        .contains("'cmd/b', which none of its readers covers");
    changeGroup(ALL);
    restart(hub);
    assertThat(handled).containsExactly("cmd/a#2", "cmd/b#2");
    assertThat(deadLetters(ALL)).containsExactlyInAnyOrder("cmd/a", "cmd/b");
    assertThat(net.get(hub, PeerNetwork::readers)).hasSize(1);
    assertThat(net.causes(hub)).isEmpty();
  }

  @Test
  void aGroupThatBeganFromNowSkipsNothingMoreWhenItChanges() {
    group.setFromNow(true);
    start("audit");
    expectCopies(1, "cmd/a");
    net.run(3);
    changeGroup(ALL);
    changeGroup("cmd/a");
    sendToBoth();
    changeGroup(ALL);
    assertThat(handled).containsExactly("cmd/a#2", "cmd/b#1");
  }

  @Test
  void aMembersNodeHoldsWhatItMayReadUntilItHasStartedAReader() {
    ReplicaHost second = net.addDevice(bolt, hub);
    net.setReads(bolt, "cmd/*");
    start("inbox@bolt", "audit");
    read(hub, ALL, "audit");
    read(bolt, "cmd/a", "inbox");
    assertThat(send(office, MANY, n -> "cmd/b")).isLessThan(MANY);
    assertThat(net.health(hub)).contains("has not started on node " + id(second).brief());
    Set<MessageId> held = hub.storedIds("cmd/b");
    net.setReads(bolt, "cmd/a");
    net.announce(hub);
    net.run(30);
    assertThat(hub.storedIds("cmd/b")).as("after a lost right").containsAll(held);
    net.setReads(bolt, "cmd/*");
    net.announce(hub);
    net.run(2);
    read(second, "cmd/b", "inbox");
    expectCopies(MANY, "cmd/c");
  }

  @Test
  void theHoldOfAnUnstartedNodeOutlastsALostRightAndARestart() {
    ReplicaHost second = net.addDevice(bolt, hub);
    net.setReads(bolt, "cmd/*");
    start("inbox@bolt", "audit");
    read(hub, ALL, "audit");
    read(bolt, "cmd/a", "inbox");
    expectCopies(5, "cmd/b");
    net.setReads(bolt, "cmd/a");
    net.announce(hub);
    net.run(30);

    restart(hub);
    read(hub, ALL, "audit");
    expectCopies(MANY, "cmd/a");
    assertThat(hub.storedIds("cmd/b")).hasSize(5);

    read(second, "cmd/a", "inbox");
    net.run(30);
    expectCopies(MANY, "cmd/a");
    assertThat(hub.storedIds("cmd/b")).isEmpty();
  }

  @Test
  void aReaderMayMoveToTheOldestOfManyNodes() {
    List<ReplicaHost> devices =
        Stream.generate(() -> net.addDevice(bolt, hub)).limit(6).toList();
    start("inbox@bolt");
    read(devices.get(5), "cmd/bolt", "inbox");
    expectCopies(1, "cmd/bolt");
    net.run(20);
    devices.get(5).crash(true);
    read(bolt, "cmd/bolt", "inbox");
    expectCopies(MANY, "cmd/bolt");
  }

  @Test
  void aDeadLetterThatAFullVolumeCannotSaveHoldsOnlyItsBatch() {
    start("audit");
    net.refuse(hub, "cmd/*", 8 * KEEP, "audit");
    restart(hub);
    Subscription first = read(hub, "cmd/bolt", "audit");
    net.get(hub, peers -> first.cancel());
    expectCopies(MANY, "cmd/bolt");
    hub.folder.resize(0);
    net.get(
        hub,
        peers -> peers.read(
            "cmd/bolt",
            "audit",
            group,
            command -> command.number() == 2
                ? Future.failedFuture(SimContext.INJECTED)
                : handle(command)));
    net.run(30);
    assertThat(hub.storedIds("cmd/bolt").stream().map(MessageId::number))
        .contains(2L)
        .hasSizeLessThan(MANY / 2);
    hub.folder.resize(2 * KEEP);
    expectCopies(MANY, "cmd/bolt");
    assertThat(deadLetters("cmd/bolt")).hasSize(1);
  }
}
