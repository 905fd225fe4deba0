package io.fencewire.storage.cursor;

import io.fencewire.bus.message.Delivery.Position;
import io.fencewire.common.RangeSet;
import io.fencewire.peer.LogId;
import io.fencewire.peer.MessageId;
import io.fencewire.peer.PeerId;
import io.fencewire.protocol.wire.Batch;
import io.fencewire.protocol.wire.LogRange;
import io.fencewire.protocol.wire.LogRunNumber;
import io.fencewire.storage.journal.BatchStore;
import io.fencewire.storage.journal.BatchStore.BatchMark;
import io.fencewire.storage.journal.BatchStore.StoredBatch;
import io.fencewire.storage.replica.GossipView;
import io.fencewire.storage.replica.LocalStore;
import io.fencewire.storage.replica.LogIndex;
import io.fencewire.storage.replica.ReplicaContext;
import io.fencewire.storage.replica.TopicCursor;
import io.fencewire.storage.replica.TopicIndex;
import java.io.IOException;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.function.BooleanSupplier;
import java.util.function.Consumer;
import java.util.function.Predicate;
import org.jspecify.annotations.Nullable;

/**
 * Finds the offsets at which {@code From.last}, {@code From.after} and a seek to a message start.
 */
final class ReplayStart {
  private static final long RETRY_MILLIS = 500;

  private ReplayStart() {}

  /** The batch of the named message, and for other logs the last batch that came before it. */
  private record ArrivalCut(@Nullable BatchMark named, Map<LogId, BatchMark> before) {}

  /** About how many messages of a topic are stored. */
  static long storedMessages(TopicIndex topic) {
    return Math.round(topic.logs.values().stream()
        .filter(log -> log.highest() > 0)
        .mapToDouble(log -> (double) log.stored().count() / log.highest() * (log.nextMessage() - 1))
        .sum());
  }

  /** An offset from which a log has at least this many messages, or all that is left of it. */
  static Position last(LogIndex log, long messages) {
    RangeSet available = log.listed();
    available.remove(log.highest() + 1, RangeSet.NONE - 1);
    log.refused().keySet().forEach(number -> available.remove(number, number));
    available.addAll(log.stored());
    if (available.isEmpty()) {
      return end(log);
    }
    long left = messages;
    long start = 1;
    for (Map.Entry<Long, Long> run : available.all().descendingMap().entrySet()) {
      if (left > 0) {
        start = Math.max(run.getKey(), run.getValue() - left + 1);
        left -= run.getValue() - start + 1;
      }
    }
    return new Position(log.id(), start, 0);
  }

  private static Position end(LogIndex log) {
    return new Position(log.id(), log.highest() + 1, Math.max(1, log.nextMessage()));
  }

  /**
   * Finds the offsets after a message in the arrival order. A read error is reported and retried.
   */
  static void after(
      ReplicaContext node,
      TopicIndex topic,
      MessageId id,
      Consumer<String> errors,
      Consumer<List<Position>> result,
      BooleanSupplier isCancelled) {
    if (!isCancelled.getAsBoolean()) {
      topic.cursors.forEach(TopicCursor::markOvertaken);
      node.gossip().markOvertaken(topic.name);
      cut(
          node,
          topic,
          id,
          cut -> result.accept(
              offsets(node.store(), topic, id, unlessRefetched(topic, id, cut), true)),
          cause -> {
            errors.accept(cause);
            node.clock()
                .task(() -> after(node, topic, id, errors, result, isCancelled))
                .after(RETRY_MILLIS);
          });
    }
  }

  /** The position at which such a message was delivered is lost, as if it were not stored. */
  private static ArrivalCut unlessRefetched(TopicIndex topic, MessageId id, ArrivalCut cut) {
    LogIndex log = topic.logs.get(id.log());
    return log != null && cut.named != null && log.resume().wasRefetched(cut.named.number())
        ? new ArrivalCut(null, Map.of())
        : cut;
  }

  /** Finds the offsets at a message in the arrival order; none if it is not stored. */
  static void at(
      ReplicaContext node,
      String name,
      MessageId id,
      Consumer<List<Position>> result,
      Consumer<String> failure) {
    TopicIndex topic = node.store().findTopic(name);
    if (topic == null) {
      result.accept(List.of());
      return;
    }
    Consumer<ArrivalCut> found = cut -> {
      List<Position> starts = new ArrayList<>();
      if (cut.named != null) {
        starts.addAll(offsets(node.store(), topic, id, cut, false));
        starts.set(0, new Position(id.log(), cut.named.number(), id.number()));
      }
      result.accept(starts);
    };
    cut(node, topic, id, found, failure);
  }

  private static void cut(
      ReplicaContext node,
      TopicIndex topic,
      MessageId id,
      Consumer<ArrivalCut> result,
      Consumer<String> failure) {
    BatchStore disk = node.store().disk();
    List<LogId> logs = List.copyOf(topic.logs.keySet());
    LogIndex named = topic.logs.get(id.log());
    long backfilled = named == null ? 0 : named.resume().backfilledBefore();
    if (disk == null) {
      result.accept(cutInMemory(node.gossip(), logs, id, backfilled));
    } else {
      node.port().readDisk(() -> cutOnDisk(disk, logs, id, backfilled), result, failure);
    }
  }

  private static ArrivalCut cutOnDisk(
      BatchStore disk, List<LogId> logs, MessageId id, long backfilled) throws IOException {
    BatchMark named = logs.contains(id.log()) ? find(disk, id, backfilled) : null;
    Map<LogId, BatchMark> before = new HashMap<>();
    for (LogId log : logs) {
      BatchMark last = named == null ? null : disk.lastBefore(log, bound(log, id, named));
      if (last != null) {
        before.put(log, last);
      }
    }
    return new ArrivalCut(named, before);
  }

  /** The named batch. Only its own key counts if lower ones have arrived after its delivery. */
  private static @Nullable BatchMark find(BatchStore disk, MessageId id, long backfilled)
      throws IOException {
    BatchMark mark = disk.find(id);
    if (mark == null || mark.number() > backfilled) {
      return mark;
    }
    List<StoredBatch> read =
        disk.read(List.of(new LogRange(id.log(), mark.number(), mark.number())), 1);
    return read.isEmpty()
        ? null
        : new BatchMark(mark.number(), mark.nextMessage(), read.get(0).order());
  }

  /** Equal order keys are sorted by log, as in {@link CursorLogState#BY_ARRIVAL}. */
  private static long bound(LogId log, MessageId id, BatchMark named) {
    return named.order() + (log.compareTo(id.log()) < 0 ? 1 : 0);
  }

  private static ArrivalCut cutInMemory(
      GossipView gossip, List<LogId> logs, MessageId id, long backfilled) {
    BatchMark named = scan(gossip, id.log(), backfilled, one -> one.batch().first() <= id.number());
    if (named == null || named.nextMessage() <= id.number() || !logs.contains(id.log())) {
      return new ArrivalCut(null, Map.of());
    }
    Map<LogId, BatchMark> before = new HashMap<>();
    logs.forEach(log -> before.compute(
        log, (same, none) -> scan(gossip, log, 0, one -> one.order() < bound(log, id, named))));
    return new ArrivalCut(named, before);
  }

  /** The end of the longest prefix of a log in memory that passes a test, with its highest key. */
  private static @Nullable BatchMark scan(
      GossipView gossip, LogId log, long backfilled, Predicate<StoredBatch> test) {
    BatchMark last = null;
    StoredBatch next = gossip.heldFrom(log, 1);
    while (next != null && test.test(next)) {
      Batch batch = next.batch();
      last = new BatchMark(
          batch.number(),
          batch.first() + batch.count(),
          Math.max(next.order(), last == null || batch.number() <= backfilled ? 0 : last.order()));
      next = gossip.heldFrom(log, batch.number() + 1);
    }
    return last;
  }

  /**
   * In doubt a batch is delivered: once a run has something left, so have its author's later runs.
   */
  private static List<Position> offsets(
      LocalStore store, TopicIndex topic, MessageId id, ArrivalCut cut, boolean isResume) {
    List<Position> starts = new ArrayList<>();
    starts.add(new Position(id.log(), cut.named == null ? 1 : cut.named.number(), id.number() + 1));
    Set<PeerId> unfinished = new HashSet<>();
    for (CursorLogState track : topic.logs.values().stream()
        .map(CursorLogState::new)
        .sorted(CursorLogState.BY_RUN)
        .toList()) {
      LogIndex log = track.log;
      if (log.id().equals(id.log())) {
        unfinished.add(log.id().author());
      } else if (!isResume && LogRunNumber.isEarlier(log.id(), id.log())) {
        starts.add(new Position(log.id(), RangeSet.NONE / 2, RangeSet.NONE / 2));
      } else if (cut.named != null && !unfinished.contains(log.id().author())) {
        Position start = offset(log, store.floor(log), cut.before.get(log.id()));
        long doubtful = isResume
            ? log.resume().firstInDoubt(store.floor(log), cut.named.order())
            : RangeSet.NONE;
        if (doubtful < start.batch()) {
          start = new Position(log.id(), doubtful, doubtful == 1 ? 1 : 0);
        }
        starts.add(start);
        if (Math.min(log.stored().next(start.batch()), log.nextListed(start.batch()))
            != RangeSet.NONE) {
          unfinished.add(log.id().author());
        }
      }
    }
    return starts;
  }

  /** What was evicted came before the named message. What is only listed has yet to come. */
  private static Position offset(LogIndex log, long floor, @Nullable BatchMark last) {
    long afterEvicted = Math.min(floor + 1, log.stored().next(1));
    Position start = last != null
        ? new Position(log.id(), last.number() + 1, last.nextMessage())
        : floor == log.highest() && log.stored().isEmpty()
            ? end(log)
            : new Position(log.id(), afterEvicted, afterEvicted == 1 ? 1 : 0);
    long listed = log.nextListed(floor + 1);
    while (listed < start.batch() && log.nextLacking(listed) != listed) {
      listed = log.nextListed(log.nextLacking(listed));
    }
    return listed < start.batch() ? new Position(log.id(), listed, 0) : start;
  }
}
