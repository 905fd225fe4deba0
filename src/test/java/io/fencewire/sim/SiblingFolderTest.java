package io.fencewire.sim;

import static io.fencewire.sim.FleetSchedule.app;
import static io.fencewire.sim.FleetSchedule.onApp;
import static io.fencewire.sim.ReplicaNetwork.SECOND;
import static org.assertj.core.api.Assertions.assertThat;

import io.fencewire.sim.ReplicaNetwork.Node;
import io.fencewire.storage.journal.JournalOptions;
import java.util.HashMap;
import java.util.List;
import java.util.Set;
import java.util.concurrent.atomic.AtomicLong;
import org.junit.jupiter.api.Test;

/** One JVM of a node has the peer's connection. Only the other has a folder. */
class SiblingFolderTest {
  private static final String TOPIC = "busy";

  private final Trace trace = Trace.told();
  private final World world = new World(new SeededChoices(1), trace);
  private final ReplicaNetwork network = new ReplicaNetwork(world, 4, Set.of());

  @Test
  void aPeerFindsTheFolderAfterAnOutage() {
    Node cluster = node(0, true);
    ReplicaHost gateway = start(cluster, JournalOptions.NONE);
    ReplicaHost author = start(cluster, network.journalOptions(true));
    ReplicaHost reader = start(node(1, false), network.journalOptions(true), gateway);
    onApp(reader, () -> app(reader).replay(TOPIC));
    run(30);

    cut(List.of(gateway, author), List.of(reader), true);
    publish(author, TOPIC, 50, 10);
    cut(List.of(gateway, author), List.of(reader), false);
    run(600);

    assertComplete(reader);
  }

  @Test
  void aJvmWithoutTheConnectionFindsThePeersFolder() {
    Node authors = node(0, true);
    ReplicaHost gateway = start(authors, JournalOptions.NONE);
    ReplicaHost author = start(authors, network.journalOptions(true));
    Node readers = node(1, true);
    ReplicaHost dialler = start(readers, JournalOptions.NONE, gateway);
    ReplicaHost reader = start(readers, network.journalOptions(true), gateway);
    onApp(reader, () -> app(reader).replay(TOPIC));
    run(60);

    cut(List.of(gateway, author), List.of(dialler, reader), true);
    publish(author, TOPIC, 50, 4);
    publish(author, "quiet", 20, 1); // evicts the others from memory
    cut(List.of(gateway, author), List.of(dialler, reader), false);
    run(600);

    assertComplete(reader);
  }

  @Test
  void aFolderThatWasOfflineDuringEveryProbeIsFound() {
    Node authors = node(0, true);
    ReplicaHost gateway = start(authors, JournalOptions.NONE);
    Node readers = node(1, true);
    ReplicaHost dialler = start(readers, JournalOptions.NONE, gateway);
    ReplicaHost reader = start(readers, network.journalOptions(true), gateway);
    onApp(reader, () -> app(reader).replay(TOPIC));
    run(60);

    cut(List.of(gateway), List.of(dialler, reader), true);
    ReplicaHost author = start(authors, network.journalOptions(true));
    cut(List.of(author), List.of(dialler, reader), true);
    publish(author, TOPIC, 50, 4);
    publish(author, "quiet", 20, 1); // evicts the others from memory
    author.crash(true);
    cut(List.of(gateway, author), List.of(dialler, reader), false);
    run(400);
    author.start();
    run(120);

    assertComplete(reader);
  }

  @Test
  void aPeerFollowsANodeWhoseConnectionMovesToAnotherJvm() {
    ReplicaHost reader = start(node(0, false), network.journalOptions(true));
    Node cluster = node(1, true);
    ReplicaHost gateway = start(cluster, JournalOptions.NONE, reader);
    ReplicaHost author = start(cluster, network.journalOptions(true), reader);
    onApp(reader, () -> app(reader).replay(TOPIC));
    run(30);
    assertThat(author.isConnectedTo(reader.node)).isFalse();

    gateway.freeze(55 * SECOND);
    publish(author, TOPIC, 50, 1);
    assertThat(author.isConnectedTo(reader.node)).isTrue();
    run(180);

    assertThat(trace.text()).contains("SUPERSEDED");
    assertComplete(reader);
  }

  private void cut(List<ReplicaHost> left, List<ReplicaHost> right, boolean isCut) {
    left.forEach(one -> right.forEach(other -> network.net.cut(one.address, other.address, isCut)));
  }

  private void publish(ReplicaHost author, String topic, int count, int intervalSeconds) {
    for (int left = count; left > 0; left--) {
      run(intervalSeconds);
      onApp(author, () -> app(author).publish(topic));
    }
  }

  private void assertComplete(ReplicaHost reader) {
    assertThat(world.violation()).isNull();
    assertThat(reader.stored(TOPIC).size()).isEqualTo(50);
    assertThat(ReplicaSchedule.shortfall(network)).isEmpty();
  }

  private Node node(int number, boolean isClustered) {
    return new Node(
        "n" + number,
        new ToyIdentity(number),
        new SimCluster(world, isClustered),
        new AtomicLong(),
        new HashMap<>(),
        false);
  }

  private ReplicaHost start(Node node, JournalOptions journal, ReplicaHost... dialled) {
    int address = network.hosts.size();
    ReplicaHost host =
        new ReplicaHost(network, node, "h" + address, address, List.of(dialled), journal);
    host.memoryBytes = 4_096;
    host.plan = new ReplicaApp.Plan(List.of(), List.of(), List.of());
    network.net.shape(address, ReplicaNetwork.NORMAL_LINK);
    network.hosts.add(host);
    host.start();
    run(3);
    return host;
  }

  private void run(int seconds) {
    world.runUntil(world.now() + seconds * SECOND);
  }
}
