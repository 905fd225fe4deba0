package io.fencewire.sim;

import static io.fencewire.sim.FleetSchedule.app;
import static io.fencewire.sim.FleetSchedule.onApp;
import static io.fencewire.sim.ReplicaNetwork.SECOND;
import static org.assertj.core.api.Assertions.assertThat;

import io.fencewire.sim.ReplicaNetwork.Node;
import io.fencewire.storage.journal.JournalOptions;
import io.vertx.core.buffer.Buffer;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Objects;
import java.util.Set;
import java.util.concurrent.atomic.AtomicLong;
import org.junit.jupiter.api.Test;

/** A reader looks for messages that none of its peers lists. */
class UnlistedHolderTest {
  private static final String TOPIC = "busy";

  private final World world = new World(new SeededChoices(1), Trace.silent());
  private final ReplicaNetwork network = new ReplicaNetwork(world, 4, Set.of());
  private final JournalOptions folder = network.journalOptions(true);
  private final JournalOptions expiring = FleetSchedule.expiring(folder);

  @Test
  void aFullNodeGetsWhatTheHubHasDeclinedAndAnotherEdgeNodeHasCopied() {
    network.isPrivate = true;
    ReplicaHost hub = start(node(0, false, false), expiring);
    ReplicaHost author = start(node(1, true, false), folder, hub);
    ReplicaHost neighbour = start(node(2, true, false), folder, hub);
    ReplicaApp.TOPICS.forEach(topic -> onApp(neighbour, () -> app(neighbour).replay(topic)));
    run(10);
    publishInOutage(author, hub, 30);
    run(60);
    assertThat(neighbour.stored(TOPIC)).hasSize(1);
    assertThat(hub.stored(TOPIC)).isEmpty();

    List<String> events = replay(start(node(3, false, false), folder, hub));
    run(30);

    assertThat(events).containsExactly("message 1");
    assertThat(world.violation()).isNull();
  }

  @Test
  void aHubNamesAnEdgeNodeToWhichItHasPushedWhatItHasSinceEvicted() {
    ReplicaHost hub = start(node(0, false, false), expiring);
    ReplicaHost holder = start(node(1, true, false), folder, hub);
    ReplicaHost author = start(node(3, true, false), folder, hub);
    ReplicaApp.TOPICS.forEach(topic -> onApp(holder, () -> app(holder).replay(topic)));
    run(10);
    // The hub announces a burst after its push, and the holder then has no need to announce it.
    for (int i = 0; i < 3; i++) {
      app(author).after(i * SECOND / 10, () -> app(author).publish(TOPIC));
    }
    // These evict it from the holder's memory, which therefore confirms no later announcement.
    for (int i = 0; i < 20; i++) {
      app(author).after((15 + i) * SECOND / 10, () -> app(author).publish("quiet"));
    }
    run(10);
    author.crash(false);
    run(60);
    assertThat(hub.stored(TOPIC)).isEmpty();

    List<String> events = replay(start(node(2, false, false), folder, hub));
    run(30);

    assertThat(events).containsExactly("message 1", "message 2", "message 3");
    assertThat(world.violation()).isNull();
  }

  @Test
  void anEdgeJvmWithoutTheConnectionAsksTheHubForHolders() {
    ReplicaHost hub = start(node(0, false, false), expiring);
    ReplicaHost author = start(node(1, true, false), expiring, hub);
    Node cluster = node(2, true, true);
    start(cluster, folder, hub);
    run(5); // only this JVM knows the hub's address, so it must become the leader that dials
    ReplicaHost reader = start(cluster, folder);
    onApp(author, () -> app(author).openTable(TOPIC));
    onApp(reader, () -> app(reader).openTable(TOPIC));
    run(30);

    publishInOutage(author, hub, 60);
    run(120);

    assertThat(Objects.requireNonNull(app(reader).tables.get(TOPIC)).keys()).hasSize(1);
    for (int left = 30; left > 0; left--) {
      run(1);
      assertThat(reader.isConnectedTo(author.node))
          .as("it dials the holder again")
          .isFalse();
    }
    assertThat(world.violation()).isNull();
  }

  @Test
  void aGapWaitsForTheLastPeerAlthoughAnotherJvmIsConnected() {
    ReplicaHost author = start(node(0, false, false), folder);
    Node cluster = node(1, false, true);
    ReplicaHost reader = start(cluster, folder, author);
    publish(author, TOPIC, 3);
    run(5);
    author.crash(false);
    author.loseFolder();
    reader.crash(false);
    reader.damage(reader.stored(TOPIC).get(1));
    author.start();
    reader.start();
    run(15);
    start(cluster, JournalOptions.NONE);
    run(30);
    assertThat(reader.isConnectedTo(author.node)).isTrue();

    author.crash(false);
    List<String> events = replay(reader);
    run(25);
    assertThat(events).containsExactly("message 1");
    run(25);

    assertThat(events).containsExactly("message 1", "gap 2", "message 3");
  }

  /** The message leaves the author's memory before the hub is back. */
  private void publishInOutage(ReplicaHost author, ReplicaHost hub, int seconds) {
    network.net.cut(hub.address, author.address, true);
    FaultInjector.reset(network, author);
    Buffer value = network.ledger.newBody(author.node.identity().peerId(), TOPIC, 1, false);
    onApp(
        author,
        () -> app(author)
            .peers()
            .publish(TOPIC, value)
            .onFailure(problem -> world.fail("crash", problem.toString())));
    publish(author, "quiet", 20);
    run(seconds);
    network.net.cut(hub.address, author.address, false);
  }

  private void publish(ReplicaHost author, String topic, int count) {
    for (int left = count; left > 0; left--) {
      onApp(author, () -> app(author).publish(topic));
      run(1);
    }
  }

  private static List<String> replay(ReplicaHost reader) {
    List<String> events = new ArrayList<>();
    onApp(
        reader,
        () -> app(reader)
            .peers()
            .replay(TOPIC)
            .gapHandler(gap -> events.add("gap " + gap.from()))
            .handler(message -> events.add("message " + message.id().number())));
    return events;
  }

  private Node node(int number, boolean isEdge, boolean isClustered) {
    return new Node(
        "n" + number,
        new ToyIdentity(number),
        new SimCluster(world, isClustered),
        new AtomicLong(),
        new HashMap<>(),
        isEdge);
  }

  private ReplicaHost start(Node node, JournalOptions journal, ReplicaHost... dialled) {
    int address = network.hosts.size();
    ReplicaHost host =
        new ReplicaHost(network, node, "h" + address, address, List.of(dialled), journal);
    host.memoryBytes = 4_096;
    host.plan = new ReplicaApp.Plan(List.of(), List.of(), List.of());
    host.member = network.isPrivate ? new FleetMembership(host) : null;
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
