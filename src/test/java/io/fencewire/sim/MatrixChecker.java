package io.fencewire.sim;

import static io.fencewire.sim.MatrixNetwork.TOPIC;
import static io.fencewire.sim.ReplicaNetwork.SECOND;

import io.fencewire.peer.Gap;
import io.fencewire.peer.LogId;
import io.fencewire.peer.MessageId;
import io.fencewire.protocol.wire.LogRunNumber;
import io.fencewire.sim.MatrixCell.ConsumerKind;
import java.time.Duration;
import java.util.Collection;
import java.util.Comparator;
import java.util.HashSet;
import java.util.List;
import java.util.Set;
import java.util.TreeSet;
import org.jspecify.annotations.Nullable;

/** The oracle of all cells of the matrix. docs/internals/testing.md states the rules, X1 to X5. */
final class MatrixChecker {
  /**
   * How long a message may take once a reachable node has it. The slowest retry that the manual
   * names is hourly: a reader's lookup of its gaps, and a device's poll of its hubs. Five more
   * minutes cover the reconnect and the transfer.
   */
  static final long LIMIT_SECONDS = Duration.ofHours(1).plusMinutes(5).toSeconds();

  /** A lookup may miss a replica that has only just connected. */
  private static final long LOOKUP_NANOS = 10 * SECOND;

  private static final Comparator<MessageId> AUTHOR_ORDER = Comparator.<MessageId>comparingLong(
          id -> LogRunNumber.start(id.log()))
      .thenComparingLong(MessageId::number);

  private final MatrixNetwork network;
  private final World world;
  private final ConsumerKind kind;
  private final TreeSet<MessageId> published = new TreeSet<>(AUTHOR_ORDER);
  private final Set<MessageId> received = new HashSet<>();
  private final Set<MessageId> inGap = new HashSet<>();
  private final Set<MessageId> repeatable = new HashSet<>();

  /** Runs that the consumer could begin while their author was unreachable. Earlier ones may follow. */
  private final Set<LogId> unordered = new HashSet<>();

  /** Messages that a later run has overtaken, where the guarantees allow that. */
  private final Set<MessageId> overtaken = new HashSet<>();

  private @Nullable MessageId newest;
  private @Nullable MessageId lastReceived;
  private long lastReceivedAt;
  private long authorReachableSince = Long.MAX_VALUE;
  private long progressAt;
  private long restartedAt;

  MatrixChecker(MatrixNetwork network, ConsumerKind kind) {
    this.network = network;
    this.world = network.world;
    this.kind = kind;
    network.onTick(this::observe);
  }

  /** All that the author has stored, in its order. */
  List<MessageId> published() {
    published.addAll(network.author.storedIds(TOPIC));
    return List.copyOf(published);
  }

  boolean hasReceived(MessageId id) {
    return received.contains(id);
  }

  boolean isInGap(MessageId id) {
    return inGap.contains(id);
  }

  /** When the consumer last got a message or a gap that was new to it. */
  long progressAt() {
    return progressAt;
  }

  /** How many messages a later run has overtaken, where the guarantees allow that. */
  int overtakenCount() {
    return overtaken.size();
  }

  private void observe() {
    // A hub redelivers a message whose acknowledgement was lost with the instance's connection.
    if (kind == ConsumerKind.GROUP
        && lastReceived != null
        && world.now() - lastReceivedAt < ReplicaNetwork.SECOND
        && network.consumer != network.reader
        && !network.consumer.isConnectedTo(network.reader.node)) {
      repeatable.add(lastReceived);
    }
    List<ReplicaHost> reachable = network.reachable();
    if (reachable.contains(network.author)) {
      authorReachableSince = Math.min(authorReachableSince, world.now());
    } else {
      authorReachableSince = Long.MAX_VALUE;
      reachable.forEach(host -> host.storedIds(TOPIC).forEach(id -> unordered.add(id.log())));
    }
  }

  /** A process of the consumer has started. A reader may repeat; a replay and a table begin again. */
  void restarted() {
    restartedAt = world.now();
    newest = null;
    repeatable.addAll(received);
    if (!isDurable() || network.reader.journal.folder() == null) {
      keepOnly(List.of());
    }
  }

  /** The consumer's node has returned to the time when it had received only these. */
  void rolledBack(Collection<MessageId> kept) {
    keepOnly(kept);
    unordered.clear();
  }

  private void keepOnly(Collection<MessageId> kept) {
    received.retainAll(kept);
    inGap.clear();
    overtaken.clear();
  }

  private boolean isDurable() {
    return kind == ConsumerKind.READER || kind == ConsumerKind.GROUP;
  }

  void received(MessageId id) {
    network.consumer.note(() -> "receives " + name(id));
    observe();
    boolean isNew = received.add(id);
    boolean isRepeat = repeatable.remove(id);
    if (isRepeat && id.equals(newest)) {
      return; // its order was checked at its first delivery
    }
    lastReceived = id;
    lastReceivedAt = world.now();
    if (isNew) {
      progressAt = world.now();
    }
    if (kind == ConsumerKind.TABLE) {
      return;
    }
    if (!isNew && !isRepeat) {
      world.fail("X4", name(id) + " is delivered twice");
    } else if (!inGap.contains(id)) {
      checkOrder(id);
    } else if (!isDurable()) {
      world.fail("X4", name(id) + " is delivered after its gap");
    }
    if (isFromFormerHubProcess()) { // the new process begins at its saved offsets
      newest = null;
      repeatable.add(id);
    }
  }

  /** Whether a group's message that arrives now was on its way when its hub restarted. */
  private boolean isFromFormerHubProcess() {
    return kind == ConsumerKind.GROUP
        && world.now() - restartedAt < SECOND
        && network.consumer != network.reader
        && !network.reader.isConnectedTo(network.consumer.node);
  }

  void deadLetter(MessageId id) {
    if (received.add(id)) {
      network.reader.note(() -> "has the LATE dead letter " + name(id));
      progressAt = world.now();
      if (!inGap.contains(id)) {
        world.fail("X3", name(id) + " is a LATE dead letter without a gap");
      }
    }
  }

  void gap(Gap gap) {
    network.reader.note(() -> "reports a gap from " + name(new MessageId(gap.log(), gap.from()))
        + " to " + gap.to() + ", " + gap.reason());
    observe();
    for (long number = gap.from(); number <= gap.to(); number++) {
      MessageId id = new MessageId(gap.log(), number);
      if (inGap.add(id)) {
        progressAt = world.now();
      }
      // A subscriber waits only for a quick repair.
      if (kind != ConsumerKind.SUBSCRIBER && world.now() - LOOKUP_NANOS > authorReachableSince) {
        world.fail(
            "X2",
            name(id) + " is a gap, but its author has been reachable for "
                + (world.now() - authorReachableSince) / SECOND + " s");
      }
    }
  }

  private void checkOrder(MessageId id) {
    if (authorReachableSince == Long.MAX_VALUE) {
      unordered.add(id.log());
    }
    for (MessageId earlier : published()) {
      if (AUTHOR_ORDER.compare(earlier, id) >= 0) {
        break;
      }
      if (received.contains(earlier) || inGap.contains(earlier) || mayMiss(earlier)) {
        continue;
      }
      if (earlier.log().equals(id.log())) {
        world.fail("X3", name(id) + " skips " + name(earlier) + " without a gap");
      } else if (unordered.contains(id.log())) {
        overtaken.add(earlier);
      } else if (!overtaken.contains(earlier)) {
        world.fail(
            "X5", name(id) + " comes before " + name(earlier) + ", whose author is reachable");
      }
    }
    MessageId before = newest;
    if (before == null || AUTHOR_ORDER.compare(before, id) < 0) {
      newest = id;
    } else if (before.log().equals(id.log())) {
      world.fail("X3", name(id) + " comes after " + name(before));
    } else if (kind == ConsumerKind.SUBSCRIBER) {
      overtaken.add(id); // it waits for no earlier run that live repair does not know
    } else if (!overtaken.contains(id) && !unordered.contains(before.log())) {
      world.fail("X5", name(id) + " comes after " + name(before) + ", whose author was reachable");
    }
  }

  /** A subscriber may miss the start or the end of a log without a gap. */
  private boolean mayMiss(MessageId id) {
    if (kind != ConsumerKind.SUBSCRIBER) {
      return false;
    }
    List<Long> numbers = received.stream()
        .filter(other -> other.log().equals(id.log()))
        .map(MessageId::number)
        .toList();
    return numbers.stream().noneMatch(number -> number < id.number())
        || numbers.stream().noneMatch(number -> number > id.number());
  }

  /** What the consumer is still owed. A stream is not owed what it has passed with a gap. */
  List<MessageId> owed() {
    return published().stream()
        .filter(id -> !received.contains(id))
        .filter(id -> !inGap.contains(id) || isDurable())
        .filter(id -> !mayMiss(id) || id.equals(published.last()))
        .toList();
  }

  /** X1: runs until the consumer is owed nothing. */
  void awaitAll() {
    if (!network.runUntil(() -> owed().isEmpty(), LIMIT_SECONDS) && world.violation() == null) {
      List<MessageId> owed = owed();
      world.fail(
          "X1",
          "%d of %d messages have not arrived after %d s, %d of them in a gap; the first is %s"
              .formatted(
                  owed.size(),
                  published.size(),
                  LIMIT_SECONDS,
                  owed.stream().filter(inGap::contains).count(),
                  name(owed.get(0))));
    }
  }

  static String name(MessageId id) {
    return "run " + (LogRunNumber.start(id.log()) + 1) + " #" + id.number();
  }
}
