package io.fencewire.sim;

import static io.fencewire.sim.ReplicaNetwork.MILLI;
import static io.fencewire.sim.ReplicaNetwork.SECOND;

import io.fencewire.api.NotReplicatedException;
import io.fencewire.api.PublishOptions;
import io.fencewire.peer.MessageId;
import io.fencewire.peer.PeerId;
import io.fencewire.sim.ReplicaNetwork.Fault;
import io.vertx.core.Future;
import java.time.Duration;
import java.util.ArrayList;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Objects;
import java.util.Set;
import java.util.function.Consumer;
import java.util.function.Supplier;
import org.jspecify.annotations.Nullable;

/**
 * Whole nodes publish and flush with two copies while faults strike. Then a publisher and one replica
 * lose their disks. docs/internals/testing.md states the rules, C1 to C3.
 */
public final class CopySchedule implements Schedule {
  private static final String TOPIC = "busy";
  private static final int FAULT_MILLIS = 20_000;
  private static final long RECOVER_NANOS = 600 * SECOND;

  /** With these, a replica would lose messages by itself. */
  private static final Set<Fault> LOSSES = Set.of(
      Fault.LOST_FOLDER,
      Fault.DAMAGE,
      Fault.EXPIRY,
      Fault.SMALL_KEEP,
      Fault.NO_FOLDER,
      Fault.STORAGE_RULES);

  @Override
  public String name() {
    return "copies";
  }

  @Override
  public @Nullable Violation run(Choices choices, Trace trace) {
    World world = new World(choices, trace);
    new Course(new ReplicaNetwork(world, 3, 1, LOSSES)).run();
    return world.violation();
  }

  private static final class Course {
    private final ReplicaNetwork network;
    private final World world;
    private final Choices choices;
    private final FaultInjector faults;
    private final Set<MessageId> published = new LinkedHashSet<>();
    private final Set<MessageId> acknowledged = new LinkedHashSet<>();

    /** False once disks are lost: an acknowledgement may be older than that. */
    private boolean isCounting = true;

    private Course(ReplicaNetwork network) {
      this.network = network;
      this.world = network.world;
      this.choices = world.choices();
      this.faults = new FaultInjector(network);
    }

    private void run() {
      ReplicaHost publisher =
          network.edges().isEmpty() ? network.anyHost() : network.edges().get(0);
      network.hosts.forEach(host -> world.after(host.address * MILLI, host::start));
      for (int left = 3 + choices.pick(6); left > 0; left--) {
        world.after(choices.pick(FAULT_MILLIS) * MILLI, () -> {
          ReplicaHost host = choices.oneIn(4) ? network.anyHost() : publisher;
          onApp(host, app -> act(host, app));
          if (choices.oneIn(2)) {
            world.after(choices.pick(60) * MILLI, () -> faults.inject(network.anyHost()));
          }
        });
      }
      world.runUntil((FAULT_MILLIS + choices.pick(3_000)) * MILLI);
      faults.heal();
      if (choices.oneIn(2)) {
        flushUntilDone(publisher);
      }
      await("C2", () -> {
        if (!acknowledgedOf(publisher).isEmpty()) {
          return "";
        }
        onApp(publisher, app -> publish(publisher, app));
        return publisher + " gets no two copies";
      });
      loseDisks(publisher);
    }

    private void onApp(ReplicaHost host, Consumer<ReplicaApp> action) {
      ReplicaApp app = host.app();
      if (app != null) {
        app.after(0, () -> action.accept(app));
      }
    }

    private void act(ReplicaHost host, ReplicaApp app) {
      long at = 0;
      for (int left = 1 + choices.pick(8); left > 0; left--) {
        at += choices.among(0, 2 * MILLI, 30 * MILLI);
        app.after(at, () -> publish(host, app));
      }
      if (choices.oneIn(3)) {
        app.after(at + choices.among(MILLI, 100 * MILLI), () -> flush(host, app, options(host)));
      }
    }

    private PublishOptions options(ReplicaHost host) {
      PublishOptions options = new PublishOptions()
          .setCopies(2)
          .setTimeout(Duration.ofMillis(choices.among(20_000, 20_000, 500, 10)));
      return choices.oneIn(3) ? options : options.setReplicas(others(host));
    }

    private List<PeerId> others(ReplicaHost host) {
      return network.hosts.stream()
          .filter(one -> !one.node.equals(host.node))
          .map(CopySchedule::identity)
          .distinct()
          .toList();
    }

    private void publish(ReplicaHost host, ReplicaApp app) {
      PublishOptions options = choices.oneIn(4) ? new PublishOptions().setCopies(0) : options(host);
      app.peers()
          .publish(TOPIC, network.ledger.newBody(identity(host), TOPIC), options)
          .onSuccess(id -> {
            published.add(id);
            confirm(host, List.of(id), options.getCopies());
          })
          .onFailure(problem -> {
            host.note(() -> "can't publish: " + problem);
            if (problem instanceof NotReplicatedException few) {
              MessageId id = Objects.requireNonNull(few.id());
              published.add(id);
              confirm(host, List.of(id), few.copies());
            }
          });
    }

    /** Another JVM of the node may be off, so only what this one has on disk is checked. */
    private Future<Void> flush(ReplicaHost host, ReplicaApp app, PublishOptions options) {
      List<MessageId> earlier = stored(host).stream()
          .filter(id -> published.contains(id) && id.log().author().equals(identity(host)))
          .toList();
      return app.peers()
          .flush(options)
          .onSuccess(done -> confirm(host, earlier, options.getCopies()))
          .onFailure(problem -> host.note(() -> "can't flush: " + problem));
    }

    /** C1: as many other nodes as the caller was told have the message on disk. */
    private void confirm(ReplicaHost host, List<MessageId> ids, int copies) {
      for (MessageId id : isCounting ? ids : List.<MessageId>of()) {
        long actual = network.hosts.stream()
            .filter(one -> !one.node.equals(host.node) && stored(one).contains(id))
            .map(CopySchedule::identity)
            .distinct()
            .count();
        host.note(() -> "is told of " + copies + " copies of " + MessageLedger.name(id));
        if (actual < copies) {
          world.fail(
              "C1",
              "%s was told of %d copies of %s, but there are %d"
                  .formatted(host, copies, MessageLedger.name(id), actual));
        }
        if (copies >= 2) {
          acknowledged.add(id);
        }
      }
    }

    /** C2: once the faults have ended, a flush succeeds. */
    private void flushUntilDone(ReplicaHost host) {
      PublishOptions options = new PublishOptions().setCopies(2).setReplicas(others(host));
      List<Future<Void>> tries = new ArrayList<>();
      await("C2", () -> {
        Future<Void> last = tries.isEmpty() ? null : tries.get(tries.size() - 1);
        if (last == null || last.failed()) {
          onApp(host, app -> tries.add(flush(host, app, options)));
        }
        return last != null && last.succeeded() ? "" : host + " can't flush: " + last;
      });
    }

    /** C3: the publisher's new disk gets every message that had two copies. */
    private void loseDisks(ReplicaHost publisher) {
      List<PeerId> others = others(publisher);
      PeerId replica = others.get(choices.pick(others.size()));
      List<ReplicaHost> victims = network.hosts.stream()
          .filter(one -> one.node.equals(publisher.node) || identity(one).equals(replica))
          .toList();
      await("C2", () -> victims.stream().allMatch(one -> one.app() != null) ? "" : "a host is off");
      if (world.violation() != null) {
        return;
      }
      Set<MessageId> missing = acknowledgedOf(publisher);
      world.note(706, () -> missing.size() + " acknowledged messages must survive");
      for (ReplicaHost victim : victims) {
        victim.crash(true);
        victim.loseFolder();
        world.after(6 * SECOND, victim::start);
      }
      isCounting = false;
      await("C3", () -> {
        stored(publisher).forEach(missing::remove);
        return missing.isEmpty() ? "" : MessageLedger.name(missing.iterator().next()) + " is lost";
      });
    }

    private Set<MessageId> acknowledgedOf(ReplicaHost host) {
      Set<MessageId> own = new LinkedHashSet<>(acknowledged);
      own.removeIf(id -> !id.log().author().equals(identity(host)));
      return own;
    }

    private void await(String rule, Supplier<String> problem) {
      long deadline = world.now() + RECOVER_NANOS;
      for (String wrong = problem.get();
          !wrong.isEmpty() && world.violation() == null;
          wrong = problem.get()) {
        if (world.now() >= deadline) {
          world.fail(rule, wrong);
        }
        world.runUntil(world.now() + SECOND);
      }
    }
  }

  private static PeerId identity(ReplicaHost host) {
    return host.node.identity().peerId();
  }

  private static Set<MessageId> stored(ReplicaHost host) {
    Set<MessageId> ids = new LinkedHashSet<>();
    host.folder.records().forEach(record -> ids.addAll(MessageLedger.ids(record.batch())));
    return ids;
  }
}
