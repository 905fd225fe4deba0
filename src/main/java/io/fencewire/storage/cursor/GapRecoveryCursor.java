package io.fencewire.storage.cursor;

import io.fencewire.bus.message.AuthorTopic;
import io.fencewire.bus.message.GossipCommand.Subscribe;
import io.fencewire.common.RangeMap;
import io.fencewire.common.RangeSet;
import io.fencewire.peer.LogId;
import io.fencewire.protocol.wire.Batch;
import io.fencewire.protocol.wire.LogRange;
import io.fencewire.storage.journal.BatchStore.StoredBatch;
import io.fencewire.storage.replica.LogIndex;
import io.fencewire.storage.replica.ReplicaContext;
import io.fencewire.storage.replica.SyncRound;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import org.jspecify.annotations.Nullable;

/**
 * The cursor over a named reader's gaps and revoked messages: it delivers each of their batches once, if it turns up valid.
 */
final class GapRecoveryCursor extends StoreCursor {

  private final RangeMap<LogId> missing = new RangeMap<>();

  GapRecoveryCursor(ReplicaContext node, Subscribe asked, List<LogRange> batches) {
    super(node, asked);
    batches.forEach(missing::add);
  }

  /**
   * The newest gap of each author and topic. A holder keeps its newest batches longest, and its catalog then shows
   * the rest, also runs that no kept end proves.
   */
  @Override
  public List<LogRange> unlisted() {
    Map<AuthorTopic, LogRange> newest = new LinkedHashMap<>();
    for (LogRange range : missing.list(LogRange::new)) {
      LogIndex log = node.store().signedLog(range.log());
      newest.merge(
          new AuthorTopic(range.log().author(), log == null ? topic.name : log.topic().name),
          range,
          (one, next) -> one.log().run() > next.log().run() ? one : next);
    }
    return List.copyOf(newest.values());
  }

  @Override
  SyncRound.Purpose purpose() {
    return SyncRound.Purpose.LOCAL; // the reader's own cursor has the replicas searched
  }

  @Override
  boolean isPositioned(boolean isCompared) {
    return true;
  }

  @Override
  public void offer(LogIndex log, StoredBatch stored) {
    if (!stored.batch().verdicts().hasFailed()) {
      super.offer(log, stored);
    }
  }

  @Override
  boolean needs(LogIndex log, long number) {
    return missing.has(log.id(), number);
  }

  @Override
  @Nullable
  StoredBatch next(CursorLogState track) {
    LogIndex log = track.log;
    long number = missing.next(log.id(), 1);
    while (number != RangeSet.NONE) {
      long available = nextAvailable(log, log.skipUnjudged(number));
      if (available != number) {
        number = available == RangeSet.NONE ? RangeSet.NONE : missing.next(log.id(), available);
      } else if (!log.stored().has(number) && log.refused().containsKey(number)) {
        missing.remove(log.id(), number, number);
        number = missing.next(log.id(), number);
      } else {
        return obtain(track, number, missing.nextAbsent(log.id(), number) - 1);
      }
    }
    rest(track, asksSuspect(track));
    return null;
  }

  /** A replica that has become a suspect during an outage may have the only copy. */
  private boolean asksSuspect(CursorLogState track) {
    LogIndex log = track.log;
    long number = missing.next(log.id(), 1);
    while (number != RangeSet.NONE) {
      if (log.nextLacking(number) == number
          && log.skipUnjudged(number) == number
          && trySuspects(track, number)) {
        return true;
      }
      number = missing.next(log.id(), missing.nextAbsent(log.id(), number));
    }
    return false;
  }

  @Override
  void deliver(CursorLogState track, StoredBatch stored) {
    Batch batch = stored.batch();
    missing.remove(LogRange.of(batch));
    if (!node.gossip().authorizer().isVoid(batch)) {
      node.store().revocations().accepted(batch); // it may have been fetched without being stored
    }
    if (!node.gossip().isRepeat(batch)) {
      send(node.store().sleeps().part(batch, null, buffer.publishedAt(stored)));
    }
  }
}
