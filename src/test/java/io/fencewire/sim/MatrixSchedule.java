package io.fencewire.sim;

import static io.fencewire.sim.MatrixChecker.LIMIT_SECONDS;

import io.fencewire.peer.MessageId;
import io.fencewire.sim.MatrixCell.Author;
import io.fencewire.sim.MatrixCell.ConsumerKind;
import io.fencewire.sim.MatrixCell.Loss;
import java.util.ArrayList;
import java.util.HashSet;
import java.util.List;
import java.util.Set;
import java.util.function.Consumer;
import org.jspecify.annotations.Nullable;

/** A consumer needs messages that only their author still has. The seed selects a {@link MatrixCell}. */
public final class MatrixSchedule implements Schedule {
  private final List<MatrixCell> cells;
  private final Consumer<Measurement> onEnd;

  /**
   * What a run has cost.
   *
   * @param recoveryNanos from the end of the last fault until the consumer had all; -1 if it never had
   * @param bytes on all links during that time
   * @param overtaken the messages that a later run has overtaken, where the guarantees allow that
   */
  public record Measurement(long recoveryNanos, long bytes, int overtaken) {}

  /** A schedule that only checks. */
  public MatrixSchedule() {
    this(MatrixCell.ALL, measurement -> {});
  }

  /** A schedule of these cells that also reports each run. */
  public MatrixSchedule(List<MatrixCell> cells, Consumer<Measurement> onEnd) {
    this.cells = cells;
    this.onEnd = onEnd;
  }

  @Override
  public String name() {
    return cells.equals(MatrixCell.ALL) ? "matrix" : "sitematrix";
  }

  @Override
  public int cases() {
    return cells.size();
  }

  @Override
  public @Nullable Violation run(Choices choices, Trace trace) {
    World world = new World(choices, trace);
    MatrixCell cell = cells.get(choices.inTurn(cases()));
    world.note(707, cell::toString);
    CellRun run = new CellRun(world, cell);
    for (Runnable step :
        List.<Runnable>of(run::start, run::lose, run::passHole, run::recover, run::goOn)) {
      if (world.violation() == null) {
        step.run();
      }
    }
    onEnd.accept(new Measurement(run.recoveryNanos, run.bytes, run.checker.overtakenCount()));
    Violation found = world.violation();
    return found == null
        ? null
        : new Violation(found.rule(), found.atNanos(), cell + ": " + found.what());
  }

  private static final class CellRun {
    private final World world;
    private final Choices choices;
    private final MatrixCell cell;
    private final MatrixNetwork network;
    private final MatrixChecker checker;
    private final MatrixApp app;
    private final MatrixAuthor author;
    private final boolean isSubscriber;
    private final Set<MessageId> lost = new HashSet<>();
    private List<MessageId> early = List.of();
    private boolean hasLaterMessage;
    private long recoveryNanos = -1;
    private long bytes;

    private CellRun(World world, MatrixCell cell) {
      this.world = world;
      this.cell = cell;
      choices = world.choices();
      network = new MatrixNetwork(world, cell);
      checker = new MatrixChecker(network, cell.consumer());
      app = new MatrixApp(network, checker, cell);
      author = new MatrixAuthor(network);
      isSubscriber = cell.consumer() == ConsumerKind.SUBSCRIBER;
    }

    private void start() {
      app.install();
      network.replicas.hosts.forEach(network::start);
      network.run(10);
      author.publish(2);
      early = checker.published();
      checker.awaitAll();
      network.run(2);
      network.replicas.hosts.forEach(ReplicaHost::backUp);
      network.loseGateways();
    }

    private void lose() {
      switch (cell.loss()) {
        case EXPIRY, EVICTION, RESTORE -> loseBetween();
        case ROLLBACK -> rollBack();
        case OUTAGE -> runOutage();
      }
      lost.removeIf(checker::hasReceived);
      world.note(708, () -> "only the author has " + lost.size() + " messages");
    }

    private void loseBetween() {
      if (!isSubscriber && choices.oneIn(3)) {
        network.stop(network.reader);
      } else {
        network.cutConsumer(true);
        network.require(
            network.runUntil(() -> !network.hasConsumerConnection(), 180),
            "the consumer stays connected");
      }
      publishRuns();
      if (cell.loss() == Loss.RESTORE) {
        leave();
        restore(network.between);
      } else {
        evictOrExpire();
        leave();
      }
      requireLoss(network.between);
      network.cutConsumer(false);
      network.start(network.reader);
    }

    private void rollBack() {
      publishRuns();
      checker.awaitAll();
      evictOrExpire();
      leave();
      boolean isWiped = restore(List.of(network.reader));
      checker.rolledBack(isWiped ? List.of() : early);
      requireLoss(network.between);
      requireLoss(List.of(network.reader));
    }

    private void runOutage() {
      boolean includesReader = network.hubs.contains(network.reader)
          && !isSubscriber
          && (network.between.isEmpty() || choices.oneIn(2));
      MatrixOutage outage = new MatrixOutage(network, author, includesReader);
      outage.runFirstAndSecond();
      lost.addAll(checker.published());
      requireLoss(outage.failing());
      outage.runThird();
      leave();
      outage.end();
    }

    /** The author publishes in up to three runs, and a node on the way stores each message. */
    private void publishRuns() {
      // A subscriber is promised a gap only inside a log.
      for (long left = isSubscriber ? 1 : choices.among(1, 1, 2, 3); left > 0; left--) {
        author.publish(3);
        awaitStored();
        if (left > 1) {
          author.restart();
        }
      }
      lost.addAll(checker.published());
      early.forEach(lost::remove);
    }

    /** Waits until a hub or the reading node has stored the author's newest message. */
    private void awaitStored() {
      List<MessageId> all = checker.published();
      MessageId newest = all.get(all.size() - 1);
      List<ReplicaHost> holders = new ArrayList<>(network.between);
      holders.add(network.reader);
      network.require(
          network.runUntil(() -> holders.stream().anyMatch(host -> stores(host, newest)), 180),
          "no other node stores " + MatrixChecker.name(newest));
      network.run(2);
    }

    private static boolean stores(ReplicaHost host, MessageId id) {
      return host.folder.records().stream()
          .anyMatch(record -> MessageLedger.ids(record.batch()).contains(id));
    }

    private boolean isAnyLostStored() {
      return network.between.stream()
          .anyMatch(host -> lost.stream().anyMatch(id -> stores(host, id)));
    }

    private void evictOrExpire() {
      if (cell.loss() == Loss.EVICTION) {
        for (int left = 100; left > 0 && isAnyLostStored(); left--) {
          author.publish(1);
        }
        hasLaterMessage = true;
      } else {
        network.runUntil(() -> !isAnyLostStored(), 120);
        network.run(4); // the cache has its own timer, and would serve them until that fires
        hasLaterMessage = choices.oneIn(2);
        if (hasLaterMessage) {
          author.publish(1);
        }
      }
      if (hasLaterMessage) {
        awaitStored();
      }
    }

    /** Returns whether the disks are empty. All hosts stop together, or they would repair each other. */
    private boolean restore(List<ReplicaHost> hosts) {
      boolean isWiped = choices.oneIn(3);
      for (ReplicaHost host : hosts) {
        host.restore();
        if (isWiped) {
          host.loseFolder();
        }
      }
      return isWiped;
    }

    private void leave() {
      if (cell.author() == Author.RETURNING) {
        author.leave(!isSubscriber);
      }
    }

    private void requireLoss(List<ReplicaHost> hosts) {
      hosts.forEach(host -> lost.removeIf(id -> stores(host, id)));
      network.require(!lost.isEmpty(), "no message is lost at " + hosts);
    }

    /** The author stays away until the consumer has passed the hole, as far as it can see one. */
    private void passHole() {
      if (cell.author() == Author.ONLINE) {
        return;
      }
      network.runUntil(() -> network.reachable().containsAll(network.between), 60);
      boolean hasProof =
          cell.loss() != Loss.RESTORE && cell.loss() != Loss.OUTAGE && !network.between.isEmpty();
      boolean reportsGaps = !isSubscriber && cell.consumer() != ConsumerKind.TABLE;
      if (hasProof && reportsGaps) {
        if (!network.runUntil(this::hasGap, LIMIT_SECONDS)) {
          world.fail("X1", "lost messages are no gap after " + LIMIT_SECONDS + " s");
        }
      } else {
        network.runUntil(this::hasGap, 60);
      }
      network.run(choices.among(5, 45, 45, 200));
      network.require(
          cell.loss() == Loss.OUTAGE || !lost.stream().allMatch(checker::hasReceived),
          "the lost messages have arrived without their author");
      author.comeBack();
    }

    private boolean hasGap() {
      return lost.stream().anyMatch(checker::isInGap);
    }

    private void recover() {
      long since = world.now();
      long bytesBefore = network.bytes();
      network.returnGateways();
      network.start(network.reader);
      // A subscriber sees a hole only by a later message. The others must not depend on one.
      if (isSubscriber || choices.oneIn(4)) {
        if (isSubscriber) {
          awaitAuthor();
        }
        author.publish(1);
      }
      app.pollDeadLetters();
      checker.awaitAll();
      bytes = network.bytes() - bytesBefore;
      if (world.violation() == null) {
        recoveryNanos = Math.max(0, checker.progressAt() - since);
      }
    }

    private void awaitAuthor() {
      network.require(
          network.runUntil(() -> network.reachable().contains(network.author), 180),
          "the author does not reconnect");
      network.run(5);
    }

    /** New messages still arrive, and nothing is repeated. */
    private void goOn() {
      author.publish(1);
      checker.awaitAll();
      if (!network.runUntil(app::isCaughtUp, LIMIT_SECONDS)) {
        world.fail("X1", "the consumer has all, but is not caught up or complete");
      }
      network.run(5);
    }
  }
}
