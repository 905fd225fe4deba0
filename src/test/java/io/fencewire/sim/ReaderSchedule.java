package io.fencewire.sim;

import static io.fencewire.sim.ReplicaNetwork.MILLI;
import static io.fencewire.sim.ReplicaNetwork.SECOND;

import io.fencewire.peer.MessageId;
import io.fencewire.sim.ReplicaNetwork.Node;
import io.vertx.core.Future;
import java.util.IdentityHashMap;
import java.util.LinkedHashSet;
import java.util.Objects;
import java.util.Optional;
import java.util.Set;
import java.util.function.Function;
import java.util.function.LongSupplier;
import org.jspecify.annotations.Nullable;

/**
 * Named readers with failing, hanging, crashing and undecodable messages, under the faults of a {@link
 * ReplicaSchedule}. An operator retries, discards and seeks. In the end the program is fixed, and
 * retries all dead letters. docs/internals/testing.md states the rules, L1 to L4.
 */
public final class ReaderSchedule implements Schedule {
  private static final int FAULT_MILLIS = 30_000;
  private static final long ARCHIVE_AWAY_NANOS = 70 * SECOND;
  private static final long CONVERGE_NANOS = 600 * SECOND;

  @Override
  public String name() {
    return "reader";
  }

  @Override
  public @Nullable Violation run(Choices choices, Trace trace) {
    World world = new World(choices, trace);
    ReplicaNetwork network = new ReplicaNetwork(world);
    FaultInjector faults = new FaultInjector(network);
    IdentityHashMap<Node, ReaderChecker> readers = new IdentityHashMap<>();
    for (ReplicaHost host : network.hosts) {
      readers.computeIfAbsent(host.node, node -> new ReaderChecker(network, node));
      world.after(host.address * MILLI, host::start);
    }
    boolean hasLate = choices.oneIn(2);
    for (ReplicaHost host : network.hosts) {
      ReaderChecker reader = Objects.requireNonNull(readers.get(host.node));
      world.after(hasLate ? 12 * SECOND : 0, () -> keepReading(world, host, reader, null));
    }
    if (hasLate) {
      planLateMessages(network);
    }
    planFaults(network, faults, readers::get);
    world.runUntil(FAULT_MILLIS * MILLI + (hasLate ? ARCHIVE_AWAY_NANOS : 2 * SECOND));
    faults.heal();
    converge(network, readers::get);
    network.hosts.forEach(host -> Objects.requireNonNull(readers.get(host.node)).fix());
    converge(network, readers::get);
    world.note(705, () -> "converged");
    return world.violation();
  }

  /** Starts the reader in each new process. */
  private static void keepReading(
      World world, ReplicaHost host, ReaderChecker reader, @Nullable ReplicaApp last) {
    ReplicaApp app = host.app();
    if (app != null && app != last) {
      app.after(0, () -> reader.read(host, app));
    }
    world.after(SECOND, () -> keepReading(world, host, reader, app));
  }

  /** The only replica of a log's start is off when the readers begin. */
  private static void planLateMessages(ReplicaNetwork network) {
    World world = network.world;
    ReplicaHost author = network.hosts.get(0);
    ReplicaHost archive = network.hosts.get(network.hosts.size() - 1);
    world.after(4 * SECOND, () -> publish(network, author));
    world.after(8 * SECOND, () -> {
      if (archive.app() != null) {
        archive.crash(false);
        world.after(ARCHIVE_AWAY_NANOS, archive::start);
      }
    });
    for (ReplicaHost host : network.hosts) {
      world.after(9 * SECOND, () -> onApp(host, app -> app.peers().purge(ReaderChecker.TOPIC)));
    }
    world.after(10 * SECOND, () -> publish(network, author));
  }

  private static void planFaults(
      ReplicaNetwork network,
      FaultInjector faults,
      Function<Node, @Nullable ReaderChecker> readers) {
    World world = network.world;
    Choices choices = world.choices();
    LongSupplier anyTime = () -> (13_000 + choices.pick(FAULT_MILLIS - 13_000)) * MILLI;
    for (int left = 6 + choices.pick(8); left > 0; left--) {
      world.after(anyTime.getAsLong(), () -> {
        ReplicaHost host = network.anyHost();
        if (choices.oneIn(2)) {
          publish(network, host);
        } else {
          onApp(host, Objects.requireNonNull(readers.apply(host.node))::operate);
        }
        if (choices.oneIn(3)) { // in the middle of it
          world.after(choices.pick(600) * MILLI, () -> faults.inject(network.anyHost()));
        }
      });
    }
  }

  private static void publish(ReplicaNetwork network, ReplicaHost host) {
    onApp(host, app -> {
      for (int left = 2 + network.world.choices().pick(6); left > 0; left--) {
        app.after(
            20 * MILLI * left,
            () -> app.peers()
                .publish(
                    ReaderChecker.TOPIC,
                    network.ledger.newBody(host.node.identity().peerId(), ReaderChecker.TOPIC))
                .onFailure(problem -> host.note(() -> "can't publish: " + problem)));
      }
      return Future.succeededFuture();
    });
  }

  /** A fault may fail any call. */
  private static void onApp(ReplicaHost host, Function<ReplicaApp, Future<?>> call) {
    ReplicaApp app = host.app();
    if (app != null) {
      app.after(
          0, () -> call.apply(app).onFailure(problem -> host.note(() -> "fails: " + problem)));
    }
  }

  /** Runs until all hosts are connected, and no rule is broken. */
  private static void converge(
      ReplicaNetwork network, Function<Node, @Nullable ReaderChecker> readers) {
    World world = network.world;
    long deadline = world.now() + CONVERGE_NANOS;
    while (world.violation() == null) {
      Set<MessageId> stored = new LinkedHashSet<>();
      for (ReplicaHost host : network.hosts) {
        onApp(host, Objects.requireNonNull(readers.apply(host.node))::inspect);
      }
      world.runUntil(world.now() + 3 * SECOND);
      for (ReplicaHost host : network.hosts) {
        host.stored(ReaderChecker.TOPIC)
            .forEach(record -> stored.addAll(MessageLedger.ids(record.batch())));
      }
      Optional<ReaderChecker.Breach> breach = network.hosts.stream()
          .flatMap(
              host -> Objects.requireNonNull(readers.apply(host.node)).check(host, stored).stream())
          .findFirst();
      if (breach.isEmpty()) {
        return;
      }
      if (world.now() >= deadline) {
        world.fail(breach.get().rule(), breach.get().what());
      }
    }
  }
}
