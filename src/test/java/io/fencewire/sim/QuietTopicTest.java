package io.fencewire.sim;

import static io.fencewire.sim.FleetSchedule.app;
import static io.fencewire.sim.FleetSchedule.onApp;
import static io.fencewire.sim.ReplicaNetwork.SECOND;
import static org.assertj.core.api.Assertions.assertThat;

import io.fencewire.storage.journal.JournalOptions;
import java.util.ArrayList;
import java.util.List;
import java.util.Set;
import org.junit.jupiter.api.Test;

/** The start of a log leaves all caches before it reaches a subscriber's node. */
class QuietTopicTest {
  private final World world = new World(new SeededChoices(1), Trace.silent());
  private final ReplicaNetwork network = new ReplicaNetwork(world, 3, Set.of());
  private final ReplicaHost hub = start(false);
  private final ReplicaHost author = start(true);
  private final List<String> events = new ArrayList<>();

  @Test
  void itIsAGapAfterTheSubscribersOutage() {
    loseStart(subscribe());
    assertThat(events).containsExactly("gap 1-1", "message 2");
  }

  @Test
  void itIsAGapIfAnEarlierLogOfTheAuthorIsNew() {
    subscribe();
    publish("other");
    loseStart(author);
    assertThat(events).containsExactly("gap 1-1", "message 2");
  }

  @Test
  void itIsAGapAfterTheAuthorsOutage() {
    subscribe();
    loseStart(author);
    assertThat(events).containsExactly("gap 1-1", "message 2");
  }

  @Test
  void itIsNoGapForANodeThatJoinsLater() {
    publishAndEvict();
    subscribe();
    run(60);
    publish("other");
    publish("quiet");
    run(40);
    assertThat(events).containsExactly("message 2");
  }

  private void loseStart(ReplicaHost isolated) {
    network.hosts.forEach(other -> network.net.cut(isolated.address, other.address, true));
    FaultInjector.reset(network, isolated);
    publishAndEvict();
    network.hosts.forEach(other -> network.net.cut(isolated.address, other.address, false));
    run(100);
    publish("quiet");
    run(40);
  }

  private void publishAndEvict() {
    publish("quiet");
    for (int i = 0; i < 90; i++) {
      publish("noise");
    }
  }

  private ReplicaHost subscribe() {
    ReplicaHost host = start(false);
    onApp(
        host,
        () -> app(host)
            .peers()
            .subscribe("quiet")
            .gapHandler(gap -> events.add("gap " + gap.from() + "-" + gap.to()))
            .handler(message -> events.add("message " + message.number())));
    run(1);
    return host;
  }

  private ReplicaHost start(boolean isEdge) {
    ReplicaHost host = FleetSchedule.add(
        network,
        isEdge,
        isEdge ? network.journalOptions(true) : JournalOptions.NONE,
        network.hosts.isEmpty() ? List.of() : List.of(hub));
    host.plan = new ReplicaApp.Plan(List.of(), List.of(), List.of());
    host.memoryBytes = 32 << 10;
    host.start();
    run(5);
    return host;
  }

  private void publish(String topic) {
    onApp(
        author,
        () -> app(author)
            .peers()
            .publish(topic, network.ledger.newBody(SiteNetwork.id(author), topic))
            .onFailure(problem -> events.add(problem.toString())));
    run(1);
  }

  private void run(long seconds) {
    world.runUntil(world.now() + seconds * SECOND);
    assertThat(world.violation()).isNull();
  }
}
