package io.fencewire.sim;

import static io.fencewire.sim.FleetSchedule.app;
import static io.fencewire.sim.FleetSchedule.onApp;
import static io.fencewire.sim.ReplicaNetwork.MILLI;
import static io.fencewire.sim.ReplicaNetwork.SECOND;

import io.fencewire.api.Codec;
import io.fencewire.api.Latest;
import io.fencewire.storage.journal.JournalOptions;
import io.vertx.core.Future;
import io.vertx.core.buffer.Buffer;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Set;
import org.jspecify.annotations.Nullable;

/**
 * A till's table gets values that it can't decode, or that are ahead of its clock. Then all logs
 * expire. docs/internals/testing.md states the rules, V1 to V3.
 */
public final class TableSchedule implements Schedule {
  private static final String TOPIC = "busy";

  /** The tolerated skew, and then 200 s. */
  private static final long AHEAD_MILLIS = 800_000;

  @Override
  public String name() {
    return "tables";
  }

  @Override
  public @Nullable Violation run(Choices choices, Trace trace) {
    World world = new World(choices, trace);
    new Course(new ReplicaNetwork(world, 3, Set.of())).run();
    return world.violation();
  }

  private static final class Course {
    private final ReplicaNetwork network;
    private final World world;
    private final Choices choices;
    private final ReplicaHost till;
    private final ReplicaHost office;
    private final ReplicaHost newcomer;
    private final Map<String, Buffer> expected = new HashMap<>();
    private final Map<ReplicaHost, Future<Void>> catchUps = new HashMap<>();
    private boolean isCodecOld;

    private Course(ReplicaNetwork network) {
      this.network = network;
      this.world = network.world;
      this.choices = world.choices();
      JournalOptions folder = FleetSchedule.expiring(network.journalOptions(true));
      till = FleetSchedule.add(network, false, folder);
      office = FleetSchedule.add(network, false, folder);
      newcomer = FleetSchedule.add(network, choices.oneIn(2), folder);
      network.hosts.forEach(
          host -> host.plan = new ReplicaApp.Plan(List.of(), List.of(), List.of()));
      List.of(till, newcomer).forEach(host -> host.onStart = app -> open(host, app));
    }

    private void run() {
      isCodecOld = choices.oneIn(2);
      office.skewClock(!isCodecOld || choices.oneIn(3) ? AHEAD_MILLIS : 0);
      till.start();
      office.start();
      pause(5);
      for (int round = 0; round < 3; round++) {
        publish(round == 0 ? 20 : 1 + choices.pick(3));
        pause(25);
        checkReport(till);
        mayRestart();
      }
      office.crash(true);
      newcomer.start();
      pause(20);
      checkReport(newcomer);
      isCodecOld = false;
      mayRestart();
      pause(200);
      for (ReplicaHost host : List.of(till, newcomer)) {
        if (world.violation() == null && !(isRight(table(host)) && table(host).isComplete())) {
          world.fail(
              "V3", host + ": the table is wrong or incomplete: " + table(host).missingValues());
        }
      }
    }

    private void open(ReplicaHost host, ReplicaApp app) {
      Latest<Buffer> table =
          app.peers().topic(TOPIC, Codec.of(body -> body, this::decode)).latest(MessageLedger::key);
      app.tables.put(TOPIC, table);
      catchUps.put(host, table.complete());
    }

    private Buffer decode(Buffer body) {
      if (isCodecOld && body.getByte(0) != '{') {
        throw new IllegalArgumentException("a newer format");
      }
      return body;
    }

    private void publish(int count) {
      for (int left = count; left > 0; left--) {
        onApp(office, () -> {
          Buffer body = network.ledger.newBody(office.node.identity().peerId(), TOPIC);
          expected.compute(
              MessageLedger.keyText(body),
              (key, old) -> MessageLedger.isRemoval(body) ? null : body);
          app(office)
              .peers()
              .publish(TOPIC, body)
              .onFailure(problem -> world.fail("crash", "can't publish: " + problem));
        });
        world.runUntil(world.now() + choices.among(0, 50 * MILLI));
      }
    }

    private void mayRestart() {
      if (world.violation() != null || choices.oneIn(2)) {
        return;
      }
      if (choices.oneIn(3)) {
        till.stop(() -> {});
      } else {
        till.crash(choices.oneIn(2));
      }
      pause(5);
      till.start();
      for (int left = 120;
          left > 0 && office.app() != null && !till.isConnectedTo(office.node);
          left--) {
        pause(1);
      }
      pause(5);
    }

    private void checkReport(ReplicaHost host) {
      if (world.violation() != null) {
        return;
      }
      if (table(host).isComplete() && !isRight(table(host))) {
        world.fail("V1", host + ": the table lacks a value, and is complete");
      }
      if (!Objects.requireNonNull(catchUps.get(host)).succeeded()) {
        world.fail("V2", host + ": complete() still waits");
      }
    }

    private boolean isRight(Latest<Buffer> table) {
      return table.keys().equals(expected.keySet())
          && expected.entrySet().stream()
              .allMatch(one -> one.getValue().equals(table.get(one.getKey())));
    }

    private static Latest<Buffer> table(ReplicaHost host) {
      return Objects.requireNonNull(app(host).tables.get(TOPIC));
    }

    private void pause(int seconds) {
      world.runUntil(world.now() + seconds * SECOND);
    }
  }
}
