package io.fencewire.sim;

import static io.fencewire.sim.FleetSchedule.app;
import static io.fencewire.sim.FleetSchedule.onApp;
import static io.fencewire.sim.ReplicaNetwork.SECOND;
import static org.assertj.core.api.Assertions.assertThat;

import io.fencewire.api.ReaderOptions;
import io.fencewire.api.TopicPattern;
import io.fencewire.peer.MessageId;
import io.fencewire.storage.journal.Backpressure;
import io.fencewire.storage.journal.JournalOptions;
import io.fencewire.storage.journal.RetentionRule;
import io.fencewire.storage.journal.StorageRules;
import io.vertx.core.Future;
import io.vertx.core.Promise;
import java.util.ArrayList;
import java.util.List;
import java.util.Set;
import java.util.stream.IntStream;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

/** Patterns beside retention, backpressure and edge filters. */
@Tag("slow")
class PatternFleetTest {
  private final World world = new World(new SeededChoices(1), Trace.silent());
  private final ReplicaNetwork network = new ReplicaNetwork(world, 3, Set.of());
  private final JournalOptions folder = network.journalOptions(true);
  private final List<String> handled = new ArrayList<>();
  private final List<String> gaps = new ArrayList<>();
  private final List<Throwable> errors = new ArrayList<>();

  @Test
  void aDeviceGetsNothingOfOtherInboxes() {
    ReplicaHost hub = start(false, folder);
    SimNet.SharedLink down = new SimNet.SharedLink(1 << 30);
    network.net.share(1, new SimNet.SharedLink(1 << 30), down);
    read(start(true, folder), "cmd/7/*");
    long before = down.bytes();
    for (int i = 0; i < 10_000; i++) {
      publish(hub, "cmd/" + i + "/valve");
      run(i % 500 == 0 ? 1 : 0);
    }
    run(10);

    assertThat(errors).isEmpty();
    assertThat(handled).containsExactly("cmd/7/valve");
    assertThat(down.bytes() - before).isBetween(1L, 10_000L);
  }

  @Test
  void aHubNamesTheHolderOfATopicThatItHasNeverStored() {
    network.isPrivate = true;
    ReplicaHost hub = start(false, FleetSchedule.expiring(folder));
    ReplicaHost archive = start(false, folder);
    hub.stop(() -> {});
    run(5);
    publish(archive, "orders.eu");
    run(1);
    archive.memoryBytes = 32 << 10; // so that gossip does not bring it
    flood(archive, "busy");
    archive.stop(archive::start);
    run(30);
    hub.start();
    run(90);
    read(start(true, folder), "orders.*");
    run(15);

    assertThat(handled).containsExactly("orders.eu");
  }

  @Test
  void eachEvictedTopicIsAGap() {
    ReplicaHost hub = start(false, FleetSchedule.expiring(folder));
    List<String> topics = IntStream.range(0, 600).mapToObj(i -> "orders." + i).toList();
    topics.forEach(topic -> publish(hub, topic));
    run(120);
    read(start(true, folder), "orders.*");
    run(20);

    assertThat(gaps).containsExactlyInAnyOrderElementsOf(topics);
  }

  @Test
  void aStoppedReaderReservesTheQuotaForNewTopicsAndAStreamDoesNot() {
    ReplicaHost hub = start(false, folder.keeping(128 << 10));
    read(hub, "orders.*");
    hub.stop(hub::start);
    ReplicaHost author = start(true, JournalOptions.NONE);
    run(20);
    publish(author, "orders.eu");
    onApp(hub, () -> app(hub).peers().topics(TopicPattern.of("*")).subscribe().handler(any -> {}));
    onApp(hub, () -> app(hub).peers().topics(TopicPattern.of("*")).replay().handler(any -> {}));
    publish(author, "prices");
    flood(author, "noise");

    assertThat(hub.stored("prices")).isEmpty();
    assertThat(hub.stored("orders.eu")).isNotEmpty();
  }

  @Test
  void aRefusingRuleWaitsForTheSlowestReaderOfItsName() {
    Backpressure backpressure = new Backpressure(
        List.of(new Backpressure.AwaitedReader("billing", "")), Backpressure.NO_SHARE);
    ReplicaHost hub = start(
        false,
        folder.with(new StorageRules(
            List.of(new RetentionRule("orders.*", 128 << 10, null, backpressure)), List.of())));
    ReplicaHost author = start(true, folder);
    read(hub, "orders.*");
    flood(author, "orders.eu");
    assertThat(hub.storedIds("orders.eu")).extracting(MessageId::number).contains(400L);

    onApp(
        hub,
        () -> app(hub)
            .peers()
            .topics(TopicPattern.of("*.us"))
            .read("billing", message -> Promise.<Void>promise().future())
            .onFailure(errors::add));
    flood(author, "orders.us");
    assertThat(hub.storedIds("orders.us"))
        .extracting(MessageId::number)
        .contains(1L)
        .doesNotContain(400L);
  }

  private ReplicaHost start(boolean isEdge, JournalOptions journal) {
    ReplicaHost host = FleetSchedule.add(network, isEdge, journal);
    host.plan = new ReplicaApp.Plan(List.of(), List.of(), List.of());
    host.memoryBytes = 32 << 20;
    host.start();
    run(5);
    return host;
  }

  private void read(ReplicaHost host, String pattern) {
    onApp(
        host,
        () -> app(host)
            .peers()
            .topics(TopicPattern.of(pattern))
            .read(
                "billing",
                new ReaderOptions().setTopicGapHandler((topic, gap) -> gaps.add(topic)),
                message -> {
                  handled.add(message.topic());
                  return Future.succeededFuture();
                })
            .onFailure(errors::add));
    run(5);
  }

  private void flood(ReplicaHost host, String topic) {
    for (int i = 0; i < 400; i++) {
      publish(host, topic);
      world.runUntil(world.now() + SECOND / 20);
    }
    run(10);
  }

  private void publish(ReplicaHost host, String topic) {
    onApp(
        host,
        () -> app(host)
            .peers()
            .publish(topic, network.ledger.newBody(SiteNetwork.id(host), topic))
            .onFailure(errors::add));
  }

  private void run(long seconds) {
    world.runUntil(world.now() + seconds * SECOND);
    assertThat(world.violation()).isNull();
  }
}
