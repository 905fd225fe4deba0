package io.fencewire.storage.journal;

import io.fencewire.peer.LogId;
import io.fencewire.peer.PeerId;
import io.fencewire.policy.Authorizer;
import io.fencewire.protocol.wire.Batch;
import io.fencewire.storage.file.StorageDirectory;
import io.fencewire.storage.journal.BatchStore.StoredBatch;
import java.io.IOException;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.HashSet;
import java.util.LinkedHashMap;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.function.Predicate;
import org.jspecify.annotations.Nullable;

/**
 * Keeps the last batch of each log whose end was evicted or has expired. It proves a gap, and is never
 * delivered. A signature covers the messages, so the batch stays whole.
 */
final class LogEndStore {
  private static final long BYTES_MAX = 8L << 20;

  /** What an end counts beside its batch, for its objects on the heap. */
  private static final long OVERHEAD = 256;

  /** Ends that are kept beside the last of each author and topic. */
  private static final int EARLIER_RUNS_MAX = 2_048;

  private final SegmentStore store;
  private final BatchIndex index;
  private final LogEndFile file;
  private final long bytesMax;

  // Guarded by the index. A record has the time of its publishing.
  private final Map<LogId, JournalRecord> ends = new LinkedHashMap<>();
  private Set<LogId> changed = new LinkedHashSet<>();
  private long bytes;
  private int sizeMax = EARLIER_RUNS_MAX;

  // Guarded by this, which is taken before all locks of the store.
  private final List<JournalRecord> unsaved = new ArrayList<>();
  private boolean mustReplace;

  /** Reads the file. The segments are in the index. */
  LogEndStore(SegmentStore store) throws IOException {
    this.store = store;
    this.index = store.index;
    this.file = new LogEndFile(store.disk, store.guard, store.context.network());
    this.bytesMax =
        Math.min(BYTES_MAX, Math.max(JournalOptions.KEEP_MIN, store.options.keepBytes()) / 8);
    file.read().forEach(this::put);
    LogEndFile.checkPresent(store.state, store.guard);
    store.state.setEndFile(store.disk.has(LogEndFile.NAME));
  }

  /** See {@link BatchStore#end}. */
  @Nullable
  StoredBatch get(LogId log) {
    JournalRecord end;
    synchronized (index) {
      end = ends.get(log);
    }
    return end == null || store.authorizer.get().isVoid(end.batch())
        ? null
        : new StoredBatch(end.batch(), Math.max(0, now() - end.time()), 0);
  }

  /** See {@link BatchStore#keepEnd}. */
  void keep(Batch batch, long ageMillis) {
    put(new JournalRecord(batch.aged(0), now() - ageMillis, 0));
  }

  List<LogId> takeChanged() {
    synchronized (index) {
      List<LogId> all = changed.isEmpty() ? List.of() : List.copyOf(changed);
      changed = all.isEmpty() ? changed : new LinkedHashSet<>();
      return all;
    }
  }

  private long now() {
    return store.context.wallMillis().getAsLong();
  }

  // Memory.

  private boolean put(JournalRecord end) {
    LogId log = end.batch().log();
    synchronized (index) {
      JournalRecord old = ends.get(log);
      if (cost(end) > bytesMax
          || (old != null && old.batch().number() >= end.batch().number())) {
        return false;
      }
      remove(log);
      ends.put(log, end);
      bytes += cost(end);
      if (ends.size() > sizeMax) {
        dropEarlierRuns();
      }
      if (bytes > bytesMax) { // it frees an eighth, so that few calls scan
        long goal = Math.max(cost(end), bytesMax - bytesMax / 8);
        removeIf(one -> index.locate(one.log(), one.number() + 1) != null);
        removeIf(one -> bytes > goal && !isReserved(one.topic()));
        removeIf(one -> bytes > goal);
      }
      return ends.containsKey(log);
    }
  }

  /** Keeps the newest, and of those first the topics in use. */
  private void dropEarlierRuns() {
    Set<Map.Entry<PeerId, String>> seen = new HashSet<>();
    List<Batch> earlier = new ArrayList<>();
    for (JournalRecord end : all().stream()
        .sorted(Comparator.comparingLong(JournalRecord::time)
            .thenComparing(one -> one.batch().log())
            .reversed())
        .toList()) {
      if (!seen.add(Map.entry(end.batch().log().author(), end.batch().topic()))) {
        earlier.add(end.batch());
      }
    }
    earlier.stream()
        .sorted(Comparator.comparing(end -> !isReserved(end.topic())))
        .skip(EARLIER_RUNS_MAX)
        .forEach(end -> remove(end.log()));
    sizeMax = ends.size() + ends.size() / 8;
  }

  private boolean isReserved(String topic) {
    return store.options.rules().retentionClass(topic) != null
        || store.usePeriod(topic).isInUse(now());
  }

  private static long cost(JournalRecord end) {
    return end.batch().size() + OVERHEAD;
  }

  private void remove(LogId log) {
    JournalRecord old = ends.remove(log);
    bytes -= old == null ? 0 : cost(old);
    markChanged(log);
  }

  private void markChanged(LogId log) {
    if (changed.add(log) && changed.size() == 1) {
      index.notifyListener();
    }
  }

  /** Tests the oldest first. */
  private void removeIf(Predicate<Batch> test) {
    for (JournalRecord end : all()) {
      if (test.test(end.batch())) {
        synchronized (index) {
          remove(end.batch().log());
        }
      }
    }
  }

  private List<JournalRecord> all() {
    synchronized (index) {
      return List.copyOf(ends.values());
    }
  }

  // These block.

  /** Saves the ends that have left the index. To be called before their records are deleted. */
  synchronized void save() throws IOException {
    collect();
    List<JournalRecord> added = List.copyOf(unsaved);
    unsaved.clear();
    if (mustReplace || file.needsRepair() || !added.isEmpty()) {
      boolean mayAppend = !mustReplace;
      mustReplace = true; // if this fails
      if (!mayAppend || !file.append(added, 2 * bytes)) {
        replaceFile(all());
      }
      mustReplace = false;
    }
  }

  /** Without ends the file is deleted. The state says so first, or a crash would make it look lost. */
  private void replaceFile(List<JournalRecord> records) throws IOException {
    if (records.isEmpty() && store.state.hasEndFile()) {
      store.state.setEndFile(false);
      store.state.save();
    }
    file.replace(records);
    store.state.setEndFile(!records.isEmpty());
  }

  /** Deletes a topic's ends with the next save, also those that only the file still has. */
  synchronized void purge(String topic) {
    collect();
    removeIf(one -> one.topic().equals(topic));
    mustReplace = true;
  }

  /** Deletes void ends with the next save, and has all others looked at again. */
  synchronized void sweep(boolean mayVoid) throws IOException {
    if (mayVoid) {
      removeIf(this::isVoid);
      mustReplace |= file.read().stream().anyMatch(one -> isVoid(one.batch()));
    }
    synchronized (index) {
      ends.keySet().forEach(this::markChanged);
    }
  }

  private boolean isVoid(Batch batch) {
    return store.authorizer.get().judge(batch) == Authorizer.Verdict.VOID;
  }

  private void collect() {
    index.takeDiscardedEnds().forEach((segment, numbers) -> {
      try {
        synchronized (store.fileLock) {
          read(segment, numbers);
        }
      } catch (IOException problem) { // an unreadable segment must not stop eviction
        store.failures.report("keep the end of a log", problem);
      }
    });
  }

  private void read(SegmentInfo segment, Map<LogId, Long> numbers) throws IOException {
    List<IndexEntry> entries = store.findEntries(segment, numbers);
    boolean isDamaged = entries.size() < numbers.size();
    try (StorageDirectory.Input input = store.disk.open(segment.name())) {
      for (IndexEntry entry : entries) {
        Batch batch = SegmentReader.batchAt(
            input.readAt(entry.offset(), (int) (entry.end() - entry.offset())),
            0,
            entry,
            segment.syncMarker);
        if (batch == null) {
          isDamaged = true;
        } else if (!isVoid(batch)) {
          long age = store.retention.age(segment, entry.time()) + batch.age();
          JournalRecord end = new JournalRecord(batch.aged(0), now() - age, 0);
          if (put(end)) {
            unsaved.add(end);
          }
        }
      }
    }
    if (isDamaged) {
      store.recovery.inspect(segment);
    }
  }
}
