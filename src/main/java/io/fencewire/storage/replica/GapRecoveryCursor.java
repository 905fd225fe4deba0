package io.fencewire.storage.replica;

import io.fencewire.bus.message.Delivery;
import io.fencewire.bus.message.GossipCommand.Subscribe;
import io.fencewire.common.RangeSet;
import io.fencewire.peer.LogId;
import io.fencewire.protocol.wire.Batch;
import io.fencewire.protocol.wire.LogRange;
import io.fencewire.storage.journal.BatchStore.StoredBatch;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import org.jspecify.annotations.Nullable;

/**
 * The cursor over a named reader's gaps: it delivers each of their batches once, if it turns up.
 */
final class GapRecoveryCursor extends StoreCursor {
  private final Map<LogId, RangeSet> missing = new HashMap<>();

  GapRecoveryCursor(CursorContext node, Subscribe asked, List<LogRange> batches) {
    super(node, asked);
    for (LogRange range : batches) {
      missing.computeIfAbsent(range.log(), none -> new RangeSet()).add(range.from(), range.to());
    }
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
  boolean needs(LogIndex log, long number) {
    RangeSet wanted = missing.get(log.id);
    return wanted != null && wanted.has(number);
  }

  @Override
  @Nullable
  StoredBatch next(CursorLogState track) {
    LogIndex log = track.log;
    RangeSet wanted = missing.get(log.id);
    long number = wanted == null ? RangeSet.NONE : wanted.next(1);
    while (wanted != null && number != RangeSet.NONE) {
      long available = nextAvailable(log, number);
      if (available != number) {
        number = available == RangeSet.NONE ? RangeSet.NONE : wanted.next(available);
      } else if (!log.stored.has(number) && log.refused.containsKey(number)) {
        wanted.remove(number, number);
        number = wanted.next(number);
      } else {
        return obtain(track, number, wanted.nextAbsent(number) - 1);
      }
    }
    rest(track, false);
    return null;
  }

  @Override
  void deliver(CursorLogState track, StoredBatch stored) {
    Batch batch = stored.batch();
    missing.computeIfPresent(batch.log(), (log, wanted) -> {
      wanted.remove(batch.number(), batch.number());
      return wanted.isEmpty() ? null : wanted;
    });
    if (!node.gossip().isRepeat(batch)) {
      send(new Delivery.Part(batch, null));
    }
  }
}
