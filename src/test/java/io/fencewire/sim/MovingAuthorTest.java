package io.fencewire.sim;

import static io.fencewire.sim.FleetSchedule.app;
import static io.fencewire.sim.FleetSchedule.onApp;
import static io.fencewire.sim.ReplicaNetwork.MILLI;
import static io.fencewire.sim.ReplicaNetwork.SECOND;
import static org.assertj.core.api.Assertions.assertThat;

import io.fencewire.peer.MessageId;
import io.fencewire.protocol.wire.LogRunNumber;
import io.fencewire.sim.ReplicaNetwork.Node;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Set;
import java.util.concurrent.atomic.AtomicLong;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/** A device uploads several runs on a slow link. Its hub freezes, and it moves to the hub of a reader. */
@Tag("slow")
class MovingAuthorTest {
  private static final String TOPIC = "busy";
  private static final int RUNS = 5;
  private static final int MESSAGES = 20;

  private final World world = new World(new SeededChoices(1), Trace.silent());
  private final ReplicaNetwork network = new ReplicaNetwork(world, 4, Set.of());

  /** A run that begins before the device has moved may overtake the ends of earlier ones. No later one may. */
  @ParameterizedTest
  @ValueSource(ints = {7_500, 8_000, 9_000})
  void aRunThatBeginsAfterTheMoveFollowsAllEarlierMessages(int freezeAtMillis) {
    ReplicaHost first = start(false);
    ReplicaHost second = start(false, first);
    ReplicaHost reader = start(true, second);
    ReplicaHost author = start(true, first, second);
    List<MessageId> ids = new ArrayList<>();
    List<MessageId> beginnings = new ArrayList<>();
    onApp(
        reader,
        () -> app(reader).peers().replay(TOPIC).handler(message -> {
          ids.add(message.id());
          if (message.id().number() == 1 && author.isConnectedTo(second.node)) {
            beginnings.add(message.id());
          }
        }));
    List.of(first, second, reader)
        .forEach(host -> network.net.cut(host.address, author.address, true));
    for (int run = 0; run < RUNS; run++) {
      restartAndPublish(author);
    }
    network.net.shape(author.address, new SimNet.Uplink(8_000, 40 * MILLI));
    network.net.cut(first.address, author.address, false);
    while (!author.isConnectedTo(first.node) && world.violation() == null) {
      pass(50 * MILLI);
    }
    onApp(author, () -> app(author).publish(TOPIC));
    pass(freezeAtMillis * MILLI);
    first.freeze(25 * SECOND);
    network.net.cut(second.address, author.address, false);
    pass(60 * SECOND);

    assertThat(world.violation()).isNull();
    assertThat(ids).hasSize(RUNS * MESSAGES + 1);
    assertThat(beginnings)
        .isNotEmpty()
        .allSatisfy(begun -> assertThat(ids.subList(ids.indexOf(begun), ids.size()))
            .noneMatch(later -> LogRunNumber.isEarlier(later.log(), begun.log())));
  }

  private void restartAndPublish(ReplicaHost author) {
    author.crash(false);
    author.start();
    pass(SECOND);
    for (int left = MESSAGES; left > 0; left--) {
      onApp(author, () -> app(author).publish(TOPIC));
      pass(50 * MILLI);
    }
    pass(2 * SECOND);
  }

  private ReplicaHost start(boolean isEdge, ReplicaHost... dialled) {
    int address = network.hosts.size();
    Node node = new Node(
        "n" + address,
        new ToyIdentity(address),
        new SimCluster(world, false),
        new AtomicLong(),
        new HashMap<>(),
        isEdge);
    ReplicaHost host = new ReplicaHost(
        network, node, "h" + address, address, List.of(dialled), network.journalOptions(true));
    host.plan = new ReplicaApp.Plan(List.of(), List.of(), List.of());
    network.net.shape(address, ReplicaNetwork.NORMAL_LINK);
    network.hosts.add(host);
    host.start();
    pass(3 * SECOND);
    return host;
  }

  private void pass(long nanos) {
    world.runUntil(world.now() + nanos);
  }
}
