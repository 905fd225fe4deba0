package io.fencewire.sim;

import static io.fencewire.sim.ReplicaNetwork.MILLI;
import static io.fencewire.sim.ReplicaNetwork.SECOND;

import io.fencewire.api.NotReplicatedException;
import io.fencewire.api.PublishOptions;
import io.fencewire.api.ReaderOptions;
import io.fencewire.api.RetentionFullException;
import io.fencewire.peer.Gap;
import io.fencewire.peer.MessageId;
import io.fencewire.peer.PeerId;
import io.fencewire.sim.ReplicaNetwork.Fault;
import io.fencewire.storage.journal.Backpressure;
import io.fencewire.storage.journal.RetentionRule;
import io.fencewire.storage.journal.StorageRules;
import io.vertx.core.Future;
import io.vertx.core.buffer.Buffer;
import java.time.Duration;
import java.util.ArrayList;
import java.util.Collections;
import java.util.HashSet;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Set;
import java.util.concurrent.atomic.AtomicBoolean;
import java.util.function.BooleanSupplier;
import org.jspecify.annotations.Nullable;

/**
 * Tills offer more orders than their refusing rules and the hub's can hold, while the reader is off,
 * stuck or disturbed. docs/internals/testing.md states the rules, B1 to B5.
 */
public final class BackpressureSchedule implements Schedule {
  private static final String TOPIC = "quiet";
  private static final String READER = "billing";
  private static final long KEEP = 32 << 10;
  private static final long SHARE = 10 << 10;
  private static final int FAULT_MILLIS = 40_000;
  private static final long RECOVER_NANOS = 400 * SECOND;
  private static final Set<Fault> FAULTS = Set.of(
      Fault.PARTITION,
      Fault.RESET,
      Fault.CRASH,
      Fault.POWER_CUT,
      Fault.RESTART,
      Fault.FREEZE,
      Fault.EDGE_NODES,
      Fault.NAT);

  @Override
  public String name() {
    return "backpressure";
  }

  @Override
  public @Nullable Violation run(Choices choices, Trace trace) {
    World world = new World(choices, trace);
    new Course(new ReplicaNetwork(world, 4, FAULTS)).run();
    return world.violation();
  }

  private static final class Course {
    private final ReplicaNetwork network;
    private final World world;
    private final Choices choices;
    private final ReplicaHost hub;
    private final ReplicaHost billing;
    private final List<ReplicaHost> tills = new ArrayList<>();
    private final boolean hasShare;
    private final boolean expires;
    private final boolean waitsForCopies;
    private final Set<MessageId> published = new LinkedHashSet<>();
    private final Set<MessageId> handled = new HashSet<>();
    private final Set<Integer> refusedBodies = new HashSet<>();
    private final Set<Integer> handledBodies = new HashSet<>();
    // The handler fails for the orders of these authors.
    private final Set<PeerId> stuck = new HashSet<>();

    private Course(ReplicaNetwork network) {
      this.network = network;
      this.world = network.world;
      this.choices = world.choices();
      hasShare = choices.oneIn(2);
      expires = choices.oneIn(12);
      waitsForCopies = choices.oneIn(2);
      if (network.has(Fault.NAT)) {
        network.net.hideFrom(1);
        network.hasRelays = choices.oneIn(4); // without, all must pass through the hub's store
      }
      boolean isLocal = choices.oneIn(4);
      Backpressure.AwaitedReader reader = new Backpressure.AwaitedReader(
          READER, isLocal ? "" : new ToyIdentity(1).peerId().toString());
      hub = add(false, new Backpressure(List.of(reader), hasShare ? SHARE : Backpressure.NO_SHARE));
      // The reader's own disk is small. If it evicts, the tills have to name the hub.
      Backpressure outbox = new Backpressure(List.of(), Backpressure.NO_SHARE);
      billing = isLocal
          ? hub
          : add(
              network.draws(Fault.EDGE_NODES), waitsForCopies && choices.oneIn(2) ? null : outbox);
      if (!expires) { // else only time frees space
        billing.onStart = this::read;
      }
      tills.add(add(network.draws(Fault.EDGE_NODES), outbox));
      tills.add(add(network.draws(Fault.EDGE_NODES), outbox));
      world.note(
          707, () -> "reader " + reader + ", share " + hasShare + ", copies " + waitsForCopies);
    }

    private ReplicaHost add(boolean isEdge, @Nullable Backpressure backpressure) {
      StorageRules rules = new StorageRules(
          List.of(new RetentionRule(
              TOPIC, KEEP, expires ? Duration.ofSeconds(30) : null, backpressure)),
          List.of());
      ReplicaHost host =
          FleetSchedule.add(network, isEdge, network.journalOptions(true).with(rules));
      host.plan = new ReplicaApp.Plan(List.of(), List.of(), List.of());
      return host;
    }

    private void read(ReplicaApp app) {
      ReaderOptions options = new ReaderOptions()
          .setBackoff(Duration.ofSeconds(1), Duration.ofSeconds(2))
          .setGapHandler(this::skipped);
      app.peers()
          .read(TOPIC, READER, options, order -> {
            if (stuck.contains(order.id().log().author())) {
              return Future.failedFuture(SimContext.INJECTED);
            }
            billing.note(() -> "handles " + MessageLedger.name(order.id()));
            handled.add(order.id());
            handledBodies.add(MessageLedger.serial(order.body()));
            return Future.succeededFuture();
          })
          .onFailure(problem -> billing.note(() -> "can't read: " + problem));
    }

    /** A till that crashes may have sent an order whose publish never completed. */
    private void skipped(Gap gap) {
      billing.note(() -> "gets " + gap);
      for (long number = gap.from(); number <= gap.to(); number++) {
        if (published.contains(new MessageId(gap.log(), number))) {
          world.fail("B1", "the reader got " + gap);
        }
      }
    }

    private void run() {
      FaultInjector faults = new FaultInjector(network);
      network.hosts.forEach(ReplicaHost::start);
      world.runUntil(5 * SECOND);
      if (!billing.equals(hub) && choices.oneIn(3)) {
        billing.stop(() -> {});
      }
      tills.stream().filter(till -> choices.oneIn(3)).forEach(till -> stuck.add(identity(till)));
      for (int left = 8 + choices.pick(10); left > 0; left--) {
        sometime(() -> burst(tills.get(choices.pick(2))));
      }
      for (int left = choices.pick(7); left > 0; left--) {
        sometime(() -> faults.inject(network.anyHost()));
      }
      long end = world.now() + (FAULT_MILLIS + 2_000) * MILLI;
      await("B4", "time stands still", () -> world.now() >= end);
      faults.heal();
      billing.start();
      if (hasShare) {
        stuck.remove(identity(tills.get(0)));
        awaitSpace("B5", tills.get(0));
      }
      stuck.clear();
      tills.forEach(till -> awaitSpace("B4", till));
      await("B1", "the reader lacks an order", () -> expires || handled.containsAll(published));
      if (!Collections.disjoint(refusedBodies, handledBodies)) {
        world.fail("B3", "a refused order was sent");
      }
    }

    private void sometime(Runnable action) {
      world.after(choices.pick(FAULT_MILLIS) * MILLI, action::run);
    }

    private void burst(ReplicaHost till) {
      ReplicaApp app = till.app();
      long at = 0;
      for (int left = 1 + choices.pick(30); app != null && left > 0; left--) {
        at += choices.among(25 * MILLI, 60 * MILLI);
        app.after(at, () -> publish(till, app, waitsForCopies, () -> {}));
      }
    }

    private void publish(ReplicaHost till, ReplicaApp app, boolean needsCopy, Runnable then) {
      Buffer body = network.ledger.newBody(identity(till), TOPIC);
      (needsCopy ? app.peers().publish(TOPIC, body, atHub()) : app.peers().publish(TOPIC, body))
          .onComplete(done -> {
            till.note(() -> done.succeeded()
                ? "has published " + MessageLedger.name(done.result())
                : "can't publish: " + done.cause());
            if (done.succeeded()) {
              published.add(done.result());
              then.run();
            } else if (done.cause() instanceof NotReplicatedException few) {
              published.add(few.id());
            } else if (done.cause() instanceof RetentionFullException) {
              refusedBodies.add(MessageLedger.serial(body));
            } else if (!network.has(Fault.FREEZE) && app.equals(till.app())) {
              world.fail("B3", "a publish has failed without the cause: " + done.cause());
            }
          });
    }

    private PublishOptions atHub() {
      return new PublishOptions().setReplicas(identity(hub));
    }

    /** The till can publish again, and the hub acknowledges all that it has published. */
    private void awaitSpace(String rule, ReplicaHost till) {
      AtomicBoolean isFlushed = new AtomicBoolean();
      await(rule, till + " can't publish and flush", () -> {
        ReplicaApp app = till.app();
        if (app != null && !isFlushed.get() && choices.oneIn(3)) {
          app.after(0, () -> publish(till, app, true, () -> flush(rule, app, isFlushed)));
        }
        return isFlushed.get();
      });
    }

    private void flush(String rule, ReplicaApp app, AtomicBoolean isFlushed) {
      if (expires) {
        isFlushed.set(true);
        return;
      }
      app.peers().flush(atHub()).onSuccess(all -> isFlushed.set(true)).onFailure(problem -> {
        if (problem instanceof NotReplicatedException few && few.abandoned() > 0) {
          world.fail(rule, problem.toString());
        }
      });
    }

    private void await(String rule, String problem, BooleanSupplier isDone) {
      long deadline = world.now() + RECOVER_NANOS;
      while (world.violation() == null && !isDone.getAsBoolean()) {
        if (world.now() >= deadline) {
          world.fail(rule, problem);
        }
        world.runUntil(world.now() + SECOND);
        network.hosts.forEach(this::checkSize);
      }
    }

    private void checkSize(ReplicaHost host) {
      long bytes =
          host.stored(TOPIC).stream().mapToLong(record -> record.length()).sum();
      if (bytes > KEEP + KEEP / 8) {
        world.fail("B2", host + " stores " + bytes + " bytes under a rule of " + KEEP);
      }
    }
  }

  private static PeerId identity(ReplicaHost host) {
    return host.node.identity().peerId();
  }
}
