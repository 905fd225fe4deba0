package io.fencewire.storage.replica;

import io.fencewire.common.RangeMap;
import io.fencewire.common.RangeSet;
import io.fencewire.peer.LogId;
import io.fencewire.protocol.wire.Batch;
import io.fencewire.protocol.wire.BatchId;
import io.fencewire.storage.journal.BatchStore;
import io.fencewire.storage.journal.BatchStore.RefusedBatch;
import java.util.HashSet;
import java.util.LinkedHashMap;
import java.util.Map;
import java.util.Set;

/**
 * The saved verdicts on mixed batches: those with both accepted and refused messages. Such a batch is on disk
 * only while its verdicts are here.
 */
public final class VerdictIndex {
  private static final int MIXED_MAX = 65_536;

  /** A full index is searched for evicted batches no more often. */
  private static final long PRUNE_MILLIS = 10_000;

  private final TaskScheduler clock;
  private final LocalStore store;
  private final Map<BatchId, RefusedBatch> mixed = new LinkedHashMap<>();
  private final RangeMap<LogId> messages = new RangeMap<>();
  private final Set<BatchId> doubtful = new HashSet<>();
  private long pruneAt = Long.MIN_VALUE;

  VerdictIndex(TaskScheduler clock, LocalStore store) {
    this.clock = clock;
    this.store = store;
  }

  /** Takes a mixed or doubtful batch from the directory. */
  void restore(RefusedBatch batch) {
    if (batch.isMixed()) {
      put(batch);
    } else {
      doubtful.add(batch.id());
    }
  }

  private void put(RefusedBatch batch) {
    mixed.put(batch.id(), batch);
    messages.add(batch.log(), batch.firstMessage(), batch.nextMessage() - 1);
  }

  /** Saves a batch's verdicts, if it has any. Returns false if the index is full. */
  public boolean save(Batch batch) {
    if (batch.verdicts().isEmpty()) {
      return true;
    }
    RefusedBatch entry = RefusedBatch.of(batch);
    if (!mixed.containsKey(entry.id()) && !makeRoom()) {
      return false;
    }
    put(entry);
    BatchStore disk = store.disk();
    if (disk != null) {
      disk.addRefused(entry);
    }
    return true;
  }

  private boolean makeRoom() {
    if (mixed.size() >= MIXED_MAX && clock.now() >= pruneAt) {
      pruneAt = clock.now() + PRUNE_MILLIS;
      mixed.values().stream()
          .filter(this::isEvicted)
          .limit(MIXED_MAX / 4)
          .toList()
          .forEach(this::remove);
    }
    return mixed.size() < MIXED_MAX;
  }

  /** A void batch is out of the index too, but a later policy may bring it back. */
  private boolean isEvicted(RefusedBatch batch) {
    BatchStore disk = store.disk();
    LogIndex log = store.signedLog(batch.log());
    return disk == null
        || (store.nextOnDisk(batch.log(), batch.number()) != batch.number()
            && (batch.number() <= disk.floor(batch.log())
                || log == null
                || !store.isDoubtful(log)));
  }

  private void remove(RefusedBatch batch) {
    mixed.remove(batch.id());
    messages.remove(batch.log(), batch.firstMessage(), batch.nextMessage() - 1);
    BatchStore disk = store.disk();
    if (disk != null) {
      disk.removeRefused(batch.id());
    }
  }

  /** The batch with the verdicts that this node has given on it before, if there are any. */
  public Batch apply(Batch batch) {
    RefusedBatch known = mixed.isEmpty() ? null : mixed.get(BatchId.of(batch));
    LogIndex log = store.signedLog(batch.log());
    if (known == null
        && log != null
        && !log.refused().isEmpty()
        && !log.stored().has(batch.number())) {
      known = log.refused().get(batch.number());
    }
    return known != null && known.firstMessage() == batch.first() && known.count() == batch.count()
        ? batch.withVerdicts(known.verdicts())
        : batch;
  }

  /** These messages without those of wholly refused batches. */
  public RangeSet withoutRefused(LogId id, long from, long to) {
    RangeSet rest = new RangeSet();
    rest.add(from, to);
    LogIndex log = store.signedLog(id);
    if (log != null) {
      for (RefusedBatch batch : log.refused().descendingMap().values()) {
        if (batch.nextMessage() <= from) {
          break;
        }
        rest.remove(batch.firstMessage(), batch.nextMessage() - 1);
      }
    }
    return rest;
  }

  /** Whether the third release has dropped this batch, for one message or for a failure. */
  public boolean isDoubtful(Batch batch) {
    return !doubtful.isEmpty() && doubtful.contains(BatchId.of(batch));
  }

  /** The messages of a log's mixed batches. The caller must not change the result. */
  public RangeSet messages(LogId log) {
    return messages.get(log);
  }

  /** How many refused messages a mixed batch ends with; 0 for any other. */
  int refusedTail(LogId log, long number) {
    RefusedBatch batch = mixed.get(new BatchId(log, number));
    return batch == null ? 0 : batch.count() - batch.verdicts().deliverableLength(batch.count());
  }
}
