package io.fencewire.storage.copy;

import io.fencewire.peer.LogId;
import io.fencewire.storage.replica.LocalStore;
import io.fencewire.storage.replica.LogIndex;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Set;
import java.util.function.Predicate;
import java.util.function.Supplier;

/**
 * The logs of one refusing rule for which it may still wait. Its recurring work visits only these. A finished log returns
 * when the store has news of it, when a reader's report about it changes, when it loses a copy, or when a reader reads other
 * topics. Nothing is freed because a log is missing here: freeing judges all logs afresh.
 */
final class UnfinishedLogs {
  private final LocalStore store;
  private final CopyTracker copies;
  private final List<OffsetClient> readers;
  private final Supplier<List<LogIndex>> all;
  private final Predicate<LogIndex> isOfRule;
  private final Set<LogIndex> logs = new LinkedHashSet<>();
  private long coverageChanges = -1;

  UnfinishedLogs(
      LocalStore store,
      CopyTracker copies,
      List<OffsetClient> readers,
      Supplier<List<LogIndex>> all,
      Predicate<LogIndex> isOfRule) {
    this.store = store;
    this.copies = copies;
    this.readers = readers;
    this.all = all;
    this.isOfRule = isOfRule;
  }

  /** A log may wait for something again. */
  void add(LogIndex log) {
    if (!logs.contains(log) && isOfRule.test(log)) {
      logs.add(log);
    }
  }

  void remove(LogIndex log) {
    logs.remove(log);
  }

  void removeIf(Predicate<LogIndex> isFinished) {
    logs.removeIf(isFinished);
  }

  List<LogIndex> list() {
    long changes =
        readers.stream().mapToLong(reader -> reader.coverage.changes()).sum();
    if (changes != coverageChanges) {
      coverageChanges = changes;
      logs.addAll(all.get());
    }
    for (LogId id : copies.uncopiedLogs()) {
      LogIndex log = store.signedLog(id);
      if (log != null) {
        add(log);
      }
    }
    return List.copyOf(logs);
  }
}
