package io.fencewire.storage.replica;

import io.fencewire.peer.PeerId;
import io.fencewire.storage.journal.BatchStore;
import java.util.HashMap;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Set;

/** Drops the finished runs from the index that a restart would not bring back. */
final class FinishedLogSweeper {
  /** A log stays for one or two periods, in which peers read that it is gone. */
  private static final long PERIOD_MILLIS = 300_000;

  private static final int UNSTORED_LOGS_MIN = 256;

  private final LocalStore store;
  private final TaskScheduler.Task task;

  /** The logs that nothing has needed since the last sweep. */
  private final Set<LogIndex> idle = new HashSet<>();

  FinishedLogSweeper(TaskScheduler clock, LocalStore store) {
    this.store = store;
    this.task = clock.task(this::sweep);
  }

  void changed(LogIndex log) {
    idle.remove(log);
    if (store.unstoredLogs() > UNSTORED_LOGS_MIN) {
      task.after(PERIOD_MILLIS);
    }
  }

  private void sweep() {
    idle.retainAll(new HashSet<>(store.logs()));
    store.logs().stream().map(log -> log.topic()).distinct().toList().forEach(this::sweep);
  }

  private void sweep(TopicIndex topic) {
    Map<PeerId, Long> lastRuns = new HashMap<>();
    for (LogIndex log : topic.logs.values()) {
      if (log.highest() > 0) {
        lastRuns.merge(log.id().author(), log.id().run(), Math::max);
      }
    }
    for (LogIndex log : List.copyOf(topic.logs.values())) {
      // Without a directory, only the index knows a log's floor and end.
      boolean isFinished = log.highest() == 0
          || (store.hasFolder()
              && log.id().run() < lastRuns.getOrDefault(log.id().author(), 0L));
      if (!isFinished || isNeeded(log)) {
        idle.remove(log);
      } else if (idle.remove(log)) {
        List.copyOf(log.listings()).forEach(log::skip);
        store.forget(log);
      } else {
        idle.add(log);
        task.after(PERIOD_MILLIS);
      }
    }
  }

  private boolean isNeeded(LogIndex log) {
    BatchStore disk = store.disk();
    return !log.stored().isEmpty()
        || log.keptEnd() > 0
        || (disk != null && disk.hasLostEnd(log.id()))
        || !log.refused().isEmpty()
        || !log.unjudged().isEmpty()
        || store.backlogs().waitsFor(log)
        || log.listings().stream().anyMatch(listing -> listing.table() == null)
        || log.topic().cursors.stream().anyMatch(cursor -> cursor.isUsing(log));
  }
}
