package io.fencewire.sim;

import static io.fencewire.sim.ReplicaNetwork.MILLI;
import static io.fencewire.sim.ReplicaNetwork.SECOND;
import static org.assertj.core.api.Assertions.assertThat;

import io.fencewire.api.ReaderStatus;
import io.fencewire.bus.message.ReaderMessage;
import io.fencewire.peer.MessageId;
import io.fencewire.sim.ReplicaNetwork.Node;
import io.vertx.core.Future;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Set;
import java.util.concurrent.atomic.AtomicLong;
import java.util.stream.Stream;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

/** A JVM resumes with a backlog in its reader, and hears no claim of its successor for a while. */
class PausedReaderTest {
  private final World world = new World(new SeededChoices(1), Trace.silent());
  private final ReplicaNetwork network = new ReplicaNetwork(world, 2, Set.of());
  private final Node node = new Node(
      "n0",
      new ToyIdentity(0),
      new SimCluster(world, true),
      new AtomicLong(),
      new HashMap<>(),
      false);

  private ReplicaHost start(List<MessageId> booked) {
    int address = network.hosts.size();
    ReplicaHost host = new ReplicaHost(
        network, node, "jvm" + address, address, List.of(), network.journalOptions(true));
    network.hosts.add(host);
    host.plan = new ReplicaApp.Plan(List.of(), List.of(), List.of());
    host.onStart = app -> app.peers().read("quiet", "billing", order -> {
      booked.add(order.id());
      return Future.future(done -> app.after(500 * MILLI, done::complete));
    });
    host.start();
    run(3);
    return host;
  }

  private void run(int seconds) {
    world.runUntil(world.now() + seconds * SECOND);
  }

  @Test
  @Tag("slow")
  void itHandsOutNothingMore() {
    List<MessageId> first = new ArrayList<>();
    List<MessageId> second = new ArrayList<>();
    ReplicaHost paused = start(first);
    start(second);
    ReplicaApp app = FleetSchedule.app(paused);
    for (int order = 0; order < 40; order++) {
      app.after(0, () -> app.publish("quiet"));
    }
    run(3);
    List<MessageId> before = List.copyOf(first);

    paused.freeze(12 * SECOND);
    node.cluster().lose(ReaderMessage.ReaderClaim.class::isInstance);
    run(5);
    node.cluster().dropLocks();
    run(10);
    node.cluster().lose(record -> false);
    run(60);

    assertThat(world.violation()).isNull();
    assertThat(first).isNotEmpty().isEqualTo(before);
    assertThat(Stream.concat(first.stream(), second.stream()).distinct()).hasSize(40);
  }

  @Test
  @Tag("slow")
  void aReturningJvmDoesNotMoveAReaderThatWasDeletedAndBeganAgain() {
    ReplicaHost away = start(new ArrayList<>());
    ReplicaApp author = FleetSchedule.app(away);
    author.after(0, () -> author.publish("quiet"));
    ReplicaHost host = start(new ArrayList<>());
    host.onStart = app -> {};
    away.onStart = app -> {};
    host.stop(host::start);
    away.stop(() -> {});
    run(20);
    ReplicaApp app = FleetSchedule.app(host);
    app.after(
        0,
        () -> app.peers()
            .deleteReader("quiet", "billing")
            .compose(deleted ->
                app.peers().read("quiet", "billing", order -> Future.future(never -> {}))));
    run(5);
    away.start();
    run(5);
    List<ReaderStatus> readers = new ArrayList<>();
    app.after(0, () -> app.peers().readers().onSuccess(readers::addAll));
    run(1);

    assertThat(world.violation()).isNull();
    assertThat(readers).map(ReaderStatus::lag).containsExactly(1L);
  }
}
