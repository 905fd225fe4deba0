package io.fencewire.sim;

import static io.fencewire.sim.FleetSchedule.app;
import static io.fencewire.sim.ReplicaNetwork.MILLI;
import static io.fencewire.sim.ReplicaNetwork.SECOND;
import static io.fencewire.sim.SiteNetwork.id;
import static org.assertj.core.api.Assertions.assertThat;

import ch.qos.logback.classic.Level;
import ch.qos.logback.classic.Logger;
import ch.qos.logback.classic.spi.ILoggingEvent;
import ch.qos.logback.core.read.ListAppender;
import io.fencewire.LoggedWarnings;
import io.fencewire.api.ConsumerOptions;
import io.fencewire.api.Envelope;
import io.fencewire.api.FileTransferException;
import io.fencewire.api.GroupSpecs;
import io.fencewire.api.GroupStatus;
import io.fencewire.api.PeerNetwork;
import io.fencewire.api.PeerNetwork.Subscription;
import io.fencewire.api.ReaderOptions;
import io.fencewire.api.group.GroupInstance;
import io.fencewire.bus.FutureLoops;
import io.fencewire.bus.NodeBus;
import io.fencewire.bus.message.ReaderMessage;
import io.fencewire.peer.RoleRights;
import io.fencewire.sim.CustomerNetwork.Kind;
import io.vertx.core.Future;
import java.time.Duration;
import java.time.Instant;
import java.util.ArrayList;
import java.util.HashSet;
import java.util.List;
import java.util.Set;
import java.util.function.Predicate;
import java.util.stream.IntStream;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;
import org.slf4j.LoggerFactory;

/** Consumer groups on simulated nodes. The hub may only read, like a relay, and the others are behind NAT. */
@Tag("slow")
class ConsumerGroupTest {
  private final Silence silence = new Silence();
  private final CustomerNetwork net =
      new CustomerNetwork(new World(new SeededChoices(1), Trace.silent()));
  private final ReaderOptions options = new ReaderOptions()
      .setHandlerTimeout(Duration.ofSeconds(30))
      .setBackoff(Duration.ofMillis(1), Duration.ofMillis(1));
  private final List<Throwable> errors = new ArrayList<>();
  private final ConsumerOptions how = new ConsumerOptions().setExceptionHandler(errors::add);
  private final List<String> begun = new ArrayList<>();
  private final Set<Long> handled = new HashSet<>();
  private ReplicaHost hub;
  private ReplicaHost one;
  private ReplicaHost two;

  private void layOut(Kind kind) {
    hub = net.add("hub", kind, "none", "*");
    net.edit(draft -> draft.setRole(new RoleRights("hub", List.of(), List.of(), List.of())));
    ReplicaHost[] jvms = net.replicas.hosts.toArray(ReplicaHost[]::new);
    net.replicas.hosts.forEach(
        jvm -> jvm.groups = () -> List.of(GroupSpecs.of("db", "jobs", List.of(), options)));
    one = net.add("one", Kind.EDGE, "jobs", "jobs", jvms);
    two = net.add("two", Kind.EDGE, "jobs", "jobs", jvms);
    how.setHubs(id(hub));
  }

  private void start() {
    layOut(Kind.DEFAULT);
    net.replicas.net.hideFrom(1);
    net.start();
  }

  @AfterEach
  void noRuleIsBroken() {
    silence.close();
    assertThat(net.world.violation()).isNull();
  }

  private void publish(int count, int keys) {
    net.get(
        two,
        peers -> Future.all(IntStream.range(0, count)
            .mapToObj(n -> peers
                .topic("jobs")
                .withHeaders()
                .publish(Envelope.of(net.newBody(two, "jobs")).setKey("k" + n % keys)))
            .toList()));
  }

  private Subscription consume(ReplicaHost host, long millis) {
    return consume(host, millis, number -> false);
  }

  private Subscription consume(ReplicaHost host, long millis, Predicate<Long> fails) {
    return net.get(
        host,
        peers -> peers.topic("jobs").consume("db", how, message -> {
          begun.add(host + " " + message.number());
          return FutureLoops.delay(app(host).vertx(), millis)
              .compose(later -> fails.test(message.number())
                  ? Future.failedFuture(SimContext.INJECTED)
                  : Future.succeededFuture(handled.add(message.number())).mapEmpty());
        }));
  }

  private GroupStatus status() {
    return net.get(hub, PeerNetwork::groups).get(0);
  }

  @Test
  void aSlowInstanceKeepsItsCallUntilTheTimeout() {
    start();
    consume(one, 100_000);
    publish(1, 1);
    net.run(1);
    consume(two, 1);
    net.run(27);
    assertThat(begun).containsExactly("one 1");
    assertThat(status().members())
        .map(member -> member.name() + member.inFlight())
        .containsExactly("one1", "two0");
    net.run(4);
    assertThat(begun).containsExactly("one 1", "two 1");
  }

  @Test
  void anInstanceWarnsOnlyWhenItsHubIsAwayForLongerThanARestart() {
    start();
    net.get(
        one,
        peers -> peers
            .topic("jobs")
            .consume(
                "db", new ConsumerOptions().setHubs(id(hub)), message -> Future.succeededFuture()));
    silence.close();
    try (LoggedWarnings log = new LoggedWarnings()) {
      hub.crash(true);
      net.run(50);
      assertThat(log.lines()).isEmpty();
      net.run(60);
      assertThat(log.lines())
          .filteredOn(line -> line.contains("can't join group 'db'"))
          .hasSize(1);
    }
  }

  @Test
  void withARefusalHandlerAnOutageAndItsEndAreLogged() {
    start();
    how.setRefusalHandler(errors::add);
    consume(one, 1);
    silence.close();
    Logger logger = (Logger) LoggerFactory.getLogger(GroupInstance.class);
    ListAppender<ILoggingEvent> log = new ListAppender<>();
    log.start();
    logger.addAppender(log);
    logger.setLevel(Level.INFO);
    try {
      hub.crash(true);
      net.run(50);
      assertThat(errors).isEmpty();
      assertThat(log.list).map(ILoggingEvent::getLevel).containsExactly(Level.INFO);
      net.run(60);
      hub.start();
      net.run(70);
      assertThat(errors).isEmpty();
      assertThat(log.list)
          .map(ILoggingEvent::getLevel)
          .containsExactly(Level.INFO, Level.WARN, Level.INFO);
      assertThat(log.list.get(2).getFormattedMessage()).contains("has joined group 'db'");

      hub.crash(true);
      hub.groups = () -> List.of(GroupSpecs.of("other", "jobs", List.of(), options));
      hub.start();
      net.run(70);
      assertThat(errors).isNotEmpty().allMatch(IllegalStateException.class::isInstance);
    } finally {
      logger.setLevel(null);
      logger.detachAppender(log);
    }
  }

  @Test
  void aDeadInstanceLosesItsCallWithinSevenSeconds() {
    start();
    consume(one, 100_000);
    publish(1, 1);
    net.run(1);
    consume(two, 1);
    one.crash(true);
    net.run(7);
    assertThat(begun).containsExactly("one 1", "two 1");
    assertThat(status().members()).hasSize(1);
  }

  @Test
  void aCallThatWaitedInAFrozenInstanceNeverBegins() {
    start();
    consume(one, 1);
    one.freeze(9 * SECOND);
    publish(2, 1);
    consume(two, 1);
    net.run(15);
    assertThat(begun).containsExactly("two 1", "two 2");
  }

  @ParameterizedTest
  @ValueSource(longs = {1_600, 4_700})
  void anOldCallNeverBeginsAfterThoseOfAMovedReader(long frozenMillis) {
    start();
    consume(one, 1);
    one.freeze(frozenMillis * MILLI);
    publish(2, 1);
    net.await(() -> status().members().get(0).inFlight() == 1);
    net.get(hub, peers -> peers.reader("jobs", "db").seek(Instant.EPOCH));
    consume(two, 1);
    net.run(8);
    assertThat(begun).last().asString().endsWith(" 2");
  }

  @Test
  void aBrokenInstanceUsesUpOneAttemptAndABadMessageAllOfItsOwn() {
    options.setMaxAttempts(2);
    start();
    consume(two, 200, number -> number == 30);
    how.setConcurrency(8);
    consume(one, 1, number -> true);
    publish(50, 50);
    net.run(18); // it takes 15 to 17 s, depending on the seed
    assertThat(handled).hasSize(49);
    assertThat(status().deadLetters()).isOne();
    assertThat(begun.size()).isLessThan(80);
  }

  @Test
  void hundredsOfFinalFailuresAreNoOutageAndEachHasOneCall() {
    start();
    for (ReplicaHost host : List.of(one, two)) {
      net.get(
          host,
          peers -> peers.topic("jobs").consume("db", how, message -> {
            begun.add(host + " " + message.number());
            return Future.failedFuture(new IllegalStateException(
                SimContext.INJECTED,
                new FileTransferException(FileTransferException.Reason.NOT_FOUND, "gone")));
          }));
    }
    publish(200, 200);
    net.run(12); // in an outage, it would make 8 calls a second
    assertThat(status().deadLetters()).isEqualTo(200);
    assertThat(begun).hasSize(200);
  }

  @Test
  void theStatusNamesTheMessageThatFailsOrHangsUntilItIsHandled() {
    options.setBackoff(Duration.ofSeconds(1), Duration.ofSeconds(1));
    start();
    Subscription broken = consume(one, 1, number -> number == 2);
    publish(6, 2);
    net.run(4);
    assertThat(status().blockedAuthors()).hasValue(1);
    GroupStatus.BlockingMessage failing = status().blocked().get(0);
    assertThat(failing.id().number()).isEqualTo(2);
    assertThat(List.of(failing.authorName(), failing.topic(), failing.key()))
        .containsExactly("two", "jobs", "k1");
    assertThat(failing.attempts()).isGreaterThan(1);
    assertThat(failing.cause()).contains(SimContext.INJECTED);

    net.get(one, peers -> broken.cancel());
    consume(one, 8_000);
    net.run(15);
    assertThat(status().blocked()).singleElement().satisfies(slow -> {
      assertThat(slow.id().number()).isEqualTo(4);
      assertThat(slow.cause()).contains("has not finished");
    });
    net.run(15);
    assertThat(status().blockedAuthors()).hasValue(0);
  }

  @Test
  void aDeadLetterIsRetriedByALaterInstance() {
    options.setMaxAttempts(1);
    start();
    Subscription broken = consume(one, 1, number -> true);
    publish(1, 1);
    net.run(1);
    net.get(one, peers -> broken.cancel());
    assertThat(status().deadLetters()).isOne();
    net.get(hub, peers -> peers.reader("jobs", "db").retryAll());
    net.run(3);
    consume(two, 1);
    net.run(2);
    assertThat(handled).hasSize(1);
    assertThat(status().deadLetters()).isZero();
  }

  @Test
  void aCallThatFailsInADrainOrOutlastsItUsesNoAttempt() {
    options.setMaxAttempts(1);
    start();
    publish(1, 1);
    for (long millis : List.of(3_000L, 100_000L)) {
      Subscription leaving = consume(one, millis, number -> true);
      net.run(1);
      net.get(one, peers -> leaving.cancel());
    }
    consume(two, 1);
    net.run(1);
    assertThat(begun).containsExactly("one 1", "one 1", "two 1");
  }

  @Test
  void aStoppingHubWaitsForItsCalls() {
    start();
    consume(one, 3_000);
    publish(2, 1);
    net.run(1);
    hub.stop(hub::start);
    net.run(30);
    assertThat(begun).containsExactly("one 1", "one 2");
  }

  @Test
  void aLostRightStopsAnInstanceUntilItIsBack() {
    start();
    consume(one, 1);
    net.setReads(one, "other");
    net.announce(hub);
    publish(1, 1);
    net.run(3);
    assertThat(begun).isEmpty();
    assertThat(errors).singleElement().asString().contains("PermissionDenied", "may not read");
    net.setReads(one, "jobs");
    net.announce(hub);
    net.run(3);
    assertThat(begun).containsExactly("one 1");
  }

  @Test
  void aHundredInstancesShareOneConnection() {
    start();
    IntStream.range(0, 100).forEach(n -> consume(one, 5_000));
    long before = net.world.now();
    IntStream.range(0, 5).forEach(n -> consume(one, 5_000));
    // Depending on the seed, five joins take 0.8 to 1.2 s.
    assertThat(net.world.now() - before)
        .as("held fetches delay other requests")
        .isLessThan(3 * SECOND / 2);
    publish(100, 100);
    net.run(1);
    assertThat(begun).hasSize(100);

    net.run(6);
    assertThat(status().lag()).isZero();
    assertThat(errors).isEmpty();
  }

  @Test
  void aDeviceConsumesThroughItsGateway() {
    layOut(Kind.DEFAULT);
    ReplicaHost device = net.add(
        "device", Kind.EDGE, "none", "jobs", net.add("gateway", Kind.GATEWAY, "none", "jobs", hub));
    net.replicas.net.cut(device.address, hub.address, true);
    net.start();
    consume(device, 1);
    publish(5, 5);
    net.run(150);
    publish(5, 5);
    net.run(1);
    assertThat(status().members()).map(GroupStatus.Member::handled).containsExactly(10L);
    assertThat(net.relayedFrames).isPositive();
  }

  @Test
  void theOtherJvmOfAHubTakesOver() {
    layOut(Kind.TWO_JVMS);
    net.start();
    consume(one, 500);
    for (ReplicaHost jvm : net.replicas.hosts.subList(0, 2)) {
      publish(20, 2);
      net.run(5);
      jvm.crash(false);
      net.run(30);
      assertThat(handled).hasSize(20 * (jvm.address + 1));
      jvm.start();
      net.run(10);
    }
  }

  @Test
  void theStatusFailsWhileTheActiveJvmIsSilent() {
    layOut(Kind.TWO_JVMS);
    net.start();
    consume(one, 1);
    net.run(5);
    hub.freeze(20 * SECOND);
    assertThat(net.call(net.replicas.hosts.get(1), PeerNetwork::groups)).matches(Future::failed);
  }

  @Test
  void theStatusInAJvmWithoutTheHubFailsSoonIfItsRequestIsLost() {
    layOut(Kind.TWO_JVMS);
    net.start();
    hub.node.cluster().lose(ReaderMessage.ReaderCall.class::isInstance);
    SimJvm client = new SimJvm(net.world, hub.node.cluster(), "client", () -> 0);
    client
        .newContext("app")
        .post(() -> PeerNetwork.of(client.vertx(), "hub").groups().onFailure(errors::add));
    net.run(13);
    assertThat(errors).singleElement().matches(NodeBus::isTimeout);
  }
}
