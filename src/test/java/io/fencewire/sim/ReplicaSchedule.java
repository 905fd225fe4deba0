package io.fencewire.sim;

import static io.fencewire.sim.ReplicaNetwork.MILLI;
import static io.fencewire.sim.ReplicaNetwork.SECOND;

import io.fencewire.api.Latest;
import io.fencewire.api.Message;
import io.fencewire.peer.MessageId;
import io.fencewire.sim.ReplicaNetwork.Fault;
import io.vertx.core.buffer.Buffer;
import java.util.ArrayList;
import java.util.HashSet;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Optional;
import java.util.Set;
import java.util.function.Consumer;
import java.util.function.LongSupplier;
import java.util.function.Supplier;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/**
 * Whole nodes with folders, replays, readers and tables. They publish more than memory holds while
 * faults strike, and then have to converge. docs/internals/testing.md states the rules, D1 to D6.
 */
public final class ReplicaSchedule implements Schedule {
  private static final int FAULT_MILLIS = 40_000;

  /** From the end of the last fault until all are connected again. */
  private static final long RECONNECT_NANOS = 400 * SECOND;

  /** From then until all have converged. */
  private static final long CONVERGE_NANOS = 180 * SECOND;

  @Override
  public String name() {
    return "replica";
  }

  @Override
  public @Nullable Violation run(Choices choices, Trace trace) {
    World world = new World(choices, trace);
    ReplicaNetwork network = new ReplicaNetwork(world);
    FaultInjector faults = new FaultInjector(network);
    plan(network, faults);
    world.runUntil((FAULT_MILLIS + 2_000) * MILLI);
    faults.heal();
    await(world, RECONNECT_NANOS, () -> disconnected(network));
    await(world, CONVERGE_NANOS, () -> shortfall(network));
    if (world.violation() == null) {
      world.note(705, () -> "converged");
      network.markSettled();
      String topic = anyTopic(choices);
      onApp(network.anyHost(), app -> {
        app.replay(topic);
        app.openTable(topic);
        if (network.has(Fault.SEVERAL_JVMS)) {
          app.after(2 * SECOND, () -> app.publish(topic));
        }
      });
      await(world, CONVERGE_NANOS, () -> shortfall(network));
      network.hosts.forEach(ReplicaHost::checkAcknowledged);
    }
    return world.violation();
  }

  private static void plan(ReplicaNetwork network, FaultInjector faults) {
    World world = network.world;
    Choices choices = world.choices();
    LongSupplier anyTime = () -> choices.pick(FAULT_MILLIS) * MILLI;
    for (ReplicaHost host : network.hosts) {
      world.after(
          network.draws(Fault.LATE_START) ? anyTime.getAsLong() : host.address * MILLI,
          host::start);
      if (choices.oneIn(2)) {
        host.onStart = app -> app.after(
            choices.among(0, 2 * SECOND, 15 * SECOND), () -> app.subscribe(anyTopic(choices)));
      }
    }
    for (int left = 4 + choices.pick(8); left > 0; left--) {
      world.after(anyTime.getAsLong(), () -> {
        ReplicaHost host = network.anyHost();
        onApp(host, app -> act(app, choices));
        if (choices.oneIn(3)) { // in the middle of it
          world.after(
              choices.pick(300) * MILLI,
              () -> faults.inject(choices.oneIn(2) ? network.anyHost() : host));
        }
      });
    }
    network.hosts.stream()
        .filter(host -> host.node.cluster().isClustered())
        .forEach(host -> world.after(anyTime.getAsLong(), () -> faults.split(host)));
    for (int left = choices.pick(6); left > 0; left--) {
      world.after(anyTime.getAsLong(), () -> faults.inject(network.anyHost()));
    }
  }

  private static void act(ReplicaApp app, Choices choices) {
    switch (choices.pick(10)) {
      case 0, 1 -> app.publish("quiet");
      case 2 -> app.replay(anyTopic(choices));
      case 3 -> app.replayPart(anyTopic(choices));
      default -> {
        long at = 0;
        for (int left = 3 + choices.pick(14); left > 0; left--) {
          at += choices.among(0, 5 * MILLI, 60 * MILLI);
          app.after(at, () -> app.publish("busy"));
        }
      }
    }
  }

  private static String anyTopic(Choices choices) {
    return choices.oneIn(4) ? "quiet" : "busy";
  }

  private static void onApp(ReplicaHost host, Consumer<ReplicaApp> action) {
    ReplicaApp app = host.app();
    if (app != null) {
      app.after(0, () -> action.accept(app));
    }
  }

  /** Runs until nothing is wrong. At the timeout, what is still wrong breaks D4. */
  private static void await(World world, long timeoutNanos, Supplier<Optional<String>> problem) {
    long deadline = world.now() + timeoutNanos;
    while (world.violation() == null) {
      world.runUntil(world.now() + 3 * SECOND);
      Optional<String> wrong = problem.get();
      if (wrong.isEmpty()) {
        return;
      }
      if (world.now() >= deadline) {
        world.fail("D4", wrong.get());
      }
    }
  }

  private static Optional<String> disconnected(ReplicaNetwork network) {
    long now = network.world.now();
    for (ReplicaHost host : network.hosts) {
      if (host.app() == null || host.disturbedUntil() > now) {
        return Optional.of(host + " does not run");
      }
      for (ReplicaHost peer : host.dialled) {
        if (jvms(network, host)
            .noneMatch(
                one -> jvms(network, peer).anyMatch(other -> one.connectedSince(other) < now))) {
          return Optional.of(host + " is not connected to " + peer);
        }
      }
    }
    return Optional.empty();
  }

  private static Stream<ReplicaHost> jvms(ReplicaNetwork network, ReplicaHost host) {
    return network.hosts.stream().filter(one -> one.node.equals(host.node));
  }

  static Optional<String> shortfall(ReplicaNetwork network) {
    return ReplicaApp.TOPICS.stream()
        .flatMap(topic -> shortfall(network, topic).stream())
        .findFirst()
        .or(() -> network.hosts.stream()
            .flatMap(host -> Objects.requireNonNull(host.app()).subscribers.stream())
            .flatMap(one -> one.shortfall().stream())
            .findFirst());
  }

  private static Optional<String> shortfall(ReplicaNetwork network, String topic) {
    Map<MessageId, ReplicaHost> stored = new LinkedHashMap<>();
    Map<ReplicaHost, Latest<Buffer>> tables = new LinkedHashMap<>();
    List<CursorChecker> cursors = new ArrayList<>();
    Set<MessageId> inTables = new HashSet<>();
    for (ReplicaHost host : network.hosts) {
      inTables.addAll(host.storage.inTable(topic));
      host.stored(topic)
          .forEach(record -> MessageLedger.ids(record.batch()).forEach(id -> stored.put(id, host)));
      ReplicaApp app = Objects.requireNonNull(host.app());
      cursors.addAll(app.cursors);
      tables.computeIfAbsent(host, same -> app.tables.get(topic));
    }
    inTables.addAll(stored.keySet());
    return cursors.stream()
        .flatMap(cursor -> cursor.shortfall(topic, stored).stream())
        .findFirst()
        .or(() -> wrongTable(network.ledger, topic, tables, inTables));
  }

  private static Optional<String> wrongTable(
      MessageLedger ledger,
      String topic,
      Map<ReplicaHost, Latest<Buffer>> tables,
      Set<MessageId> stored) {
    for (int number = 0; number < MessageLedger.KEYS; number++) {
      String key = Integer.toString(number);
      Map<ReplicaHost, @Nullable MessageId> values = new LinkedHashMap<>();
      tables.forEach((host, table) -> {
        Message<Buffer> value = table.message(key);
        values.put(host, value == null ? null : value.id());
        if (value != null) {
          ledger.saw(value);
        }
      });
      List<@Nullable MessageId> distinct = values.values().stream().distinct().toList();
      boolean areFolds =
          distinct.stream().allMatch(value -> ledger.isFold(topic, key, value, stored));
      if (!areFolds || distinct.size() > 1) {
        return Optional.of("the tables of %s differ from %s at key %s: %s"
            .formatted(
                topic,
                areFolds ? "each other" : "the log",
                key,
                values.keySet().stream()
                    .map(host -> host + " has " + MessageLedger.name(values.get(host)))
                    .toList()));
      }
    }
    return tables.entrySet().stream()
        .filter(one -> !one.getValue().isComplete())
        .findFirst()
        .map(one -> one.getKey() + ": the table of " + topic + " is not complete");
  }
}
