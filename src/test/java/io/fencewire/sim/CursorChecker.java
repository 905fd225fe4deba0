package io.fencewire.sim;

import static io.fencewire.sim.ReplicaNetwork.MILLI;
import static io.fencewire.sim.ReplicaNetwork.SECOND;

import io.fencewire.api.Message;
import io.fencewire.peer.Gap;
import io.fencewire.peer.LogId;
import io.fencewire.peer.MessageId;
import io.fencewire.protocol.wire.Batch;
import io.fencewire.storage.journal.SimFolder.BatchRecord;
import io.vertx.core.buffer.Buffer;
import java.util.HashMap;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.function.Supplier;

/** Checks D2 to D5 for one replay or named reader, from what its handlers get and what disks hold. */
final class CursorChecker {
  /** How long a gap may take from the node to an idle application. */
  private static final long DELIVERY_NANOS = 100 * MILLI;

  /** How long a connected replica may take to list what it stores. */
  private static final long LISTING_NANOS = 3 * SECOND;

  /** How long an evicted segment may stay on disk. */
  private static final long DELETION_NANOS = 1_100 * MILLI;

  /** How long after a split a reader may restart: the pause, the claims and a slow handler. */
  private static final long MERGE_NANOS = 20 * SECOND;

  private final ReplicaNetwork network;
  private final World world;
  private final ReplicaHost host;
  private final String name;
  private final String topic;
  private final Set<MessageId> handled;
  private final boolean isFromBeginning;
  private final boolean reachesAll;
  private final long openedAt;
  private final Map<LogId, Long> starts = new HashMap<>();
  private final Map<LogId, Long> calledAt = new HashMap<>();
  private final Map<LogId, Long> last = new HashMap<>();
  private boolean isReader;
  private boolean awaitsCaughtUp;
  private long busySince;
  private long busyUntil = -SECOND;

  /**
   * Begins to check.
   *
   * @param handled what was delivered or was a gap; a reader's outlives its process
   * @param isFromBeginning if false, each log starts with the first message that comes
   */
  CursorChecker(
      ReplicaNetwork network,
      ReplicaHost host,
      String name,
      String topic,
      Set<MessageId> handled,
      boolean isFromBeginning) {
    this.network = network;
    this.world = network.world;
    this.host = host;
    this.name = name + " of " + topic;
    this.topic = topic;
    this.handled = handled;
    this.isFromBeginning = isFromBeginning;
    this.reachesAll = network.isSettled();
    this.openedAt = world.now();
    note(() -> "opens");
  }

  void note(Supplier<String> what) {
    host.note(() -> name + " " + what.get());
  }

  private void fail(String rule, String what) {
    world.fail(rule, host + ": " + name + " " + what);
  }

  void startsAfter(MessageId id) {
    note(() -> "starts after " + MessageLedger.name(id));
    starts.put(id.log(), id.number() + 1);
    last.put(id.log(), id.number());
  }

  void markReader() {
    isReader = true;
  }

  void expectCaughtUp() {
    awaitsCaughtUp = true;
  }

  /** The application holds deliveries up, so a gap may have waited for it. */
  void busyFor(long nanos) {
    busySince = backlogSince();
    busyUntil = Math.max(busyUntil, world.now() + nanos);
  }

  private long backlogSince() {
    return world.now() > busyUntil + DELIVERY_NANOS ? world.now() : busySince;
  }

  void received(Message<Buffer> message) {
    note(() -> "gets " + MessageLedger.name(message.id()));
    network.ledger.saw(message);
    checkNext(message.id());
    if (network.wasSettledAt(message.time()) && handled.contains(message.id())) {
      fail("D6", "got " + MessageLedger.name(message.id()) + ", which another JVM has handled");
    }
  }

  void handled(MessageId id) {
    handled.add(id);
    last.put(id.log(), id.number());
  }

  private void checkNext(MessageId id) {
    long start = starts.computeIfAbsent(id.log(), log -> isFromBeginning ? 1 : id.number());
    if (id.number() <= last.getOrDefault(id.log(), 0L) && !mayRedeliver(id)) {
      fail("D5", "got " + MessageLedger.name(id) + " after #" + last.get(id.log()));
    } else if (id.number() > start && !handled.contains(new MessageId(id.log(), id.number() - 1))) {
      fail("D2", "reached " + MessageLedger.name(id) + " without the message before it, or a gap");
    }
    calledAt.put(id.log(), world.now());
  }

  /** After a split, a reader may restart in its JVM, and repeat the call that was running. It may first wait a minute for a missing JVM. */
  private boolean mayRedeliver(MessageId id) {
    return isReader
        && id.number() == last.getOrDefault(id.log(), 0L)
        && (world.now() < host.splitAt() + MERGE_NANOS
            || calledAt.getOrDefault(id.log(), Long.MAX_VALUE) <= host.splitAt());
  }

  void gap(Gap gap) {
    note(() -> "gets " + gap);
    checkNext(new MessageId(gap.log(), gap.from()));
    for (ReplicaHost holder : network.hosts) {
      for (BatchRecord record : holder.stored(topic)) {
        Batch batch = record.batch();
        if (batch.log().equals(gap.log())
            && batch.first() <= gap.to()
            && batch.first() + batch.count() > gap.from()
            && wasAvailable(holder, record)) {
          wrongGap(gap, holder, record);
        }
      }
    }
    for (long number = gap.from(); number <= gap.to(); number++) {
      handled(new MessageId(gap.log(), number));
    }
  }

  /** An evicted segment leaves the index at once, and the disk with the journal's next write. */
  private void wrongGap(Gap gap, ReplicaHost holder, BatchRecord record) {
    long seenAt = world.now();
    String what = "got %s, but %s has stored #%d since %.3f s"
        .formatted(gap, holder, record.batch().first(), record.storedAt() / 1e9);
    if (!holder.mayEvict()) {
      fail("D3", what);
      return;
    }
    world.after(DELETION_NANOS, () -> {
      boolean hasRun = holder.app() != null && holder.disturbedUntil() < seenAt;
      if (hasRun && holder.folder.records().contains(record)) {
        fail("D3", what);
      }
    });
  }

  /** Whether the record was within reach at the earliest time at which the gap can have been declared. */
  private boolean wasAvailable(ReplicaHost holder, BatchRecord record) {
    long declaredAt = Math.max(openedAt, backlogSince() - DELIVERY_NANOS);
    if (holder == host) {
      return record.storedAt() < declaredAt;
    }
    long since = Math.max(record.storedAt(), reachesAll ? 0 : host.connectedSince(holder));
    return since < declaredAt - LISTING_NANOS;
  }

  /** D2: it is not caught up before it has what its own disk had when it opened. */
  void caughtUp() {
    note(() -> "is caught up");
    awaitsCaughtUp = false;
    host.stored(topic).stream()
        .filter(record -> record.storedAt() < openedAt)
        .flatMap(record -> MessageLedger.ids(record.batch()).stream())
        .filter(this::lacks)
        .findFirst()
        .ifPresent(id ->
            fail("D2", "is caught up without " + MessageLedger.name(id) + ", which its disk has"));
  }

  private boolean lacks(MessageId id) {
    return !handled.contains(id)
        && id.number() >= starts.getOrDefault(id.log(), isFromBeginning ? 1 : Long.MAX_VALUE);
  }

  /** D4: what it still lacks of the messages that any host stores of a topic. */
  Optional<String> shortfall(String ofTopic, Map<MessageId, ReplicaHost> stored) {
    if (!topic.equals(ofTopic)) {
      return Optional.empty();
    }
    return stored.keySet().stream()
        .filter(this::lacks)
        .findFirst()
        .map(id -> "lacks " + MessageLedger.name(id) + ", which " + stored.get(id) + " stores")
        .or(() -> awaitsCaughtUp ? Optional.of("is not caught up") : Optional.empty())
        .map(what -> host + ": " + name + " " + what);
  }
}
