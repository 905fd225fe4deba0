package io.fencewire.sim;

import static io.fencewire.sim.OrderChecker.TOPIC;
import static io.fencewire.sim.ReplicaNetwork.MILLI;
import static io.fencewire.sim.ReplicaNetwork.SECOND;

import io.fencewire.api.NotReplicatedException;
import io.fencewire.api.PublishOptions;
import io.fencewire.peer.MessageId;
import io.fencewire.peer.PeerId;
import io.fencewire.sim.ReplicaNetwork.Fault;
import io.fencewire.storage.journal.JournalOptions;
import io.vertx.core.Future;
import java.util.ArrayList;
import java.util.EnumSet;
import java.util.LinkedHashMap;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.function.Consumer;
import java.util.function.Supplier;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/**
 * Tills publish orders with a copy at a hub, and billing reads them. Validators, clocks and operators
 * interfere. docs/internals/testing.md states the rules, O1 to O4.
 */
public final class OperationsSchedule implements Schedule {
  private static final String OTHER_TOPIC = "busy";
  private static final long BEGIN = 5 * SECOND;
  private static final int FAULT_MILLIS = 30_000;
  private static final long RECOVER_NANOS = 600 * SECOND;
  private static final Set<Fault> FAULTS = Set.of(
      Fault.PARTITION,
      Fault.RESET,
      Fault.CRASH,
      Fault.POWER_CUT,
      Fault.RESTART,
      Fault.SLOW_LINK,
      Fault.FREEZE,
      Fault.EDGE_NODES);

  /** Each schedule has about a third of these. {@code -Dsim.troubles=RESTORE,VERDICTS} sets them. */
  enum Trouble {
    /** Billing's validator fails for a while. */
    FAILING_VALIDATOR,
    /** It rejects and ignores single orders. */
    VERDICTS,
    /** The hub is restored from a backup. */
    RESTORE,
    /** An operator replays another topic on the nearly full hub. */
    REPLAY,
    /** The hub is too small for the orders. */
    EVICTION,
    /** Billing boots with the time of its shutdown, or days behind. */
    STALE_CLOCK,
    /** Billing also has a plain subscriber. */
    SUBSCRIBER
  }

  @Override
  public String name() {
    return "operations";
  }

  @Override
  public @Nullable Violation run(Choices choices, Trace trace) {
    World world = new World(choices, trace);
    Set<Trouble> troubles = EnumSet.noneOf(Trouble.class);
    String named = System.getProperty("sim.troubles");
    Stream.of(Trouble.values())
        .filter(one -> named == null ? choices.oneIn(3) : named.contains(one.name()))
        .forEach(troubles::add);
    world.note(707, () -> "troubles: " + troubles);
    new Course(new ReplicaNetwork(world, 4, FAULTS), troubles).run();
    return world.violation();
  }

  private static final class Course {
    private final ReplicaNetwork network;
    private final World world;
    private final Choices choices;
    private final Set<Trouble> troubles;
    private final FaultInjector faults;
    private final ReplicaHost hub;
    private final ReplicaHost billing;
    private final List<ReplicaHost> tills = new ArrayList<>();
    private final OrderChecker checker;
    private final PublishOptions atHub;
    private final Map<MessageId, Long> publishedAt = new LinkedHashMap<>();
    private final Set<MessageId> acknowledged = new LinkedHashSet<>();

    private Course(ReplicaNetwork network, Set<Trouble> troubles) {
      this.network = network;
      this.world = network.world;
      this.choices = world.choices();
      this.troubles = troubles;
      this.faults = new FaultInjector(network);
      JournalOptions large = network.journalOptions(true);
      hub = add(false, large.keeping(troubles.contains(Trouble.EVICTION) ? 24 << 10 : 160 << 10));
      billing = add(network.draws(Fault.EDGE_NODES), large);
      for (int left = 1 + choices.pick(2); left > 0; left--) {
        tills.add(add(network.draws(Fault.EDGE_NODES), large));
      }
      atHub = new PublishOptions().setReplicas(identity(hub)).setAcceptLoss(false);
      checker = new OrderChecker(world, billing, troubles);
      billing.onStart = checker::started;
    }

    private ReplicaHost add(boolean isEdge, JournalOptions journal) {
      ReplicaHost host = FleetSchedule.add(network, isEdge, journal);
      host.plan = new ReplicaApp.Plan(List.of(), List.of(), List.of());
      return host;
    }

    private void run() {
      network.hosts.forEach(ReplicaHost::start);
      world.runUntil(BEGIN);
      if (choices.oneIn(3)
          != troubles.contains(Trouble.EVICTION)) { // it returns when the tills are done
        billing.stop(() -> {});
      }
      plan();
      world.runUntil(BEGIN + (FAULT_MILLIS + 2_000) * MILLI);
      faults.heal();
      await(
          "C2",
          () -> unless(hub.app() != null && hub.disturbedUntil() < world.now(), "the hub is off"));
      if (troubles.contains(Trouble.RESTORE)) {
        hub.restore();
        acknowledged.clear(); // only a later flush can vouch for them
      }
      if (troubles.contains(Trouble.REPLAY)) {
        fillHub();
      }
      tills.forEach(this::flush);
      if (troubles.contains(Trouble.REPLAY)) {
        replayOnHub();
      }
      if (troubles.contains(Trouble.EVICTION)) {
        evictOrders();
      }
      if (troubles.contains(Trouble.STALE_CLOCK) && billing.app() == null) {
        billing.skewClock(choices.among((BEGIN - world.now()) / MILLI, -3 * 86_400_000L));
      }
      billing.start();
      await("O1", () -> {
        onApp(billing, checker::listDeadLetters);
        return checker.unread(acknowledged);
      });
      await("O3", () -> checker.undelivered(publishedAt));
    }

    private void plan() {
      for (int left = 3 + choices.pick(5); left > 0; left--) {
        sometime(() -> burst(tills.get(choices.pick(tills.size()))));
      }
      for (int left = choices.pick(5); left > 0; left--) {
        sometime(() -> faults.inject(network.anyHost()));
      }
      if (troubles.contains(Trouble.FAILING_VALIDATOR)) {
        sometime(() -> checker.failFor(choices.among(3 * SECOND, 20 * SECOND, 90 * SECOND)));
      }
      if (troubles.contains(Trouble.RESTORE)) {
        sometime(hub::backUp);
      }
    }

    private void sometime(Runnable action) {
      world.after(choices.pick(FAULT_MILLIS) * MILLI, action::run);
    }

    private void burst(ReplicaHost till) {
      onApp(till, app -> {
        long at = 0;
        for (int left = 1 + choices.pick(20); left > 0; left--) {
          at += choices.among(0, 0, 5 * MILLI, 60 * MILLI);
          app.after(at, () -> publish(till, app));
        }
      });
    }

    private void publish(ReplicaHost till, ReplicaApp app) {
      long at = world.now();
      app.peers()
          .publish(TOPIC, network.ledger.newBody(identity(till), TOPIC), atHub)
          .onSuccess(id -> {
            till.note(() -> "has a copy of " + MessageLedger.name(id));
            publishedAt.put(id, at);
            acknowledged.add(id);
          })
          .onFailure(problem -> {
            till.note(() -> "can't publish: " + problem);
            if (problem instanceof NotReplicatedException few) {
              publishedAt.put(few.id(), at);
            }
          });
    }

    private void awaitConnection(ReplicaHost till) {
      await("C2", () -> unless(till.connectedSince(hub) < world.now(), till + " has no hub"));
    }

    /** A till may be switched off for good as soon as its flush has succeeded. */
    private void flush(ReplicaHost till) {
      List<Future<Void>> tries = new ArrayList<>();
      await("C2", () -> {
        Future<Void> last = tries.isEmpty() ? null : tries.get(tries.size() - 1);
        boolean isDeclined = last != null
            && last.cause() instanceof NotReplicatedException few
            && few.abandoned() > 0
            && troubles.contains(Trouble.EVICTION);
        if (last == null || (last.failed() && !isDeclined)) {
          onApp(till, app -> tries.add(app.peers().flush(atHub).onSuccess(done -> flushed(till))));
        }
        return unless(
            isDeclined || (last != null && last.succeeded()), till + " can't flush: " + last);
      });
    }

    private void flushed(ReplicaHost till) {
      till.note(() -> "has flushed");
      publishedAt.keySet().stream()
          .filter(id -> id.log().author().equals(identity(till)))
          .forEach(acknowledged::add);
      // An acknowledgement may still be in flight when its hub is restored. The till then has the
      // only copy, and no node could tell of its loss.
      if (hub.app() != null && !choices.oneIn(4)) {
        world.after(0, () -> {
          if (till.app() != null) { // several tries may succeed together
            till.crash(true);
          }
        });
      }
    }

    private void fillHub() {
      tills.forEach(this::awaitConnection);
      for (int left = 200; left > 0 && hubBytes() < hub.journal.keepBytes() * 7 / 10; left--) {
        onApp(tills.get(0), app -> app.publish(OTHER_TOPIC));
        world.runUntil(world.now() + 100 * MILLI);
      }
    }

    /** The hub's own traffic evicts whole logs. After its restart, no order is in its memory either. */
    private void evictOrders() {
      await("C2", () -> unless(hub.app() != null, "the hub is off"));
      onApp(hub, app -> app.peers().subscribe(TOPIC).gapHandler(gap -> {}).handler(message -> {}));
      for (int left = 200; left > 0 && !hub.storedIds(TOPIC).isEmpty(); left--) {
        onApp(hub, app -> app.publish(OTHER_TOPIC));
        world.runUntil(world.now() + 100 * MILLI);
      }
      if (!choices.oneIn(4)) {
        hub.crash(true);
        world.runUntil(world.now() + SECOND);
        hub.start();
      }
    }

    private long hubBytes() {
      return hub.folder.records().stream().mapToLong(record -> record.length()).sum();
    }

    /** O2: reading deletes nothing that was acknowledged. */
    private void replayOnHub() {
      world.runUntil(world.now() + 10 * SECOND);
      Set<MessageId> lost = hub.storedIds(TOPIC);
      lost.retainAll(acknowledged);
      hub.note(() -> "replays, with " + hubBytes() + " bytes");
      onApp(
          hub, app -> app.peers().replay(OTHER_TOPIC).gapHandler(gap -> {}).handler(message -> {}));
      world.runUntil(world.now() + 10 * SECOND);
      lost.removeAll(hub.storedIds(TOPIC));
      if (!lost.isEmpty()) {
        world.fail("O2", "a replay has deleted " + lost.size() + " acknowledged orders");
      }
    }

    private void await(String rule, Supplier<Optional<String>> problem) {
      long deadline = world.now() + RECOVER_NANOS;
      for (Optional<String> wrong = problem.get();
          wrong.isPresent() && world.violation() == null;
          wrong = problem.get()) {
        if (world.now() >= deadline) {
          world.fail(rule, wrong.get());
        }
        world.runUntil(world.now() + (rule.equals("C2") ? 50 * MILLI : 2 * SECOND));
      }
    }
  }

  private static Optional<String> unless(boolean holds, String problem) {
    return holds ? Optional.empty() : Optional.of(problem);
  }

  private static void onApp(ReplicaHost host, Consumer<ReplicaApp> action) {
    ReplicaApp app = host.app();
    if (app != null) {
      app.after(0, () -> action.accept(app));
    }
  }

  private static PeerId identity(ReplicaHost host) {
    return host.node.identity().peerId();
  }
}
