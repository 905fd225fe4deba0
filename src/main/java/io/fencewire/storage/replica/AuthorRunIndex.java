package io.fencewire.storage.replica;

import io.fencewire.protocol.wire.LogRunNumber;
import java.util.LinkedHashSet;
import java.util.Set;

/** The logs of one author on one topic. */
final class AuthorRunIndex {
  final Set<LogIndex> logs = new LinkedHashSet<>(2);
  private long newestStart = -1;
  private int extensions;

  void add(LogIndex log) {
    logs.add(log);
    newestStart = Math.max(newestStart, LogRunNumber.start(log.id()));
  }

  /** A log is about to get a batch, or a listing that ends, with this number. */
  void reaching(LogIndex log, long number) {
    if (LogRunNumber.start(log.id()) < newestStart && number > log.lastKnown()) {
      extensions++;
    }
  }

  /** How often a run has turned out longer after a later one was known. */
  int extensions() {
    return extensions;
  }
}
