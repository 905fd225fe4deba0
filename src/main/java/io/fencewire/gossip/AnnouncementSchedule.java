package io.fencewire.gossip;

import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.TreeSet;

/**
 * When each cached log is announced again. The last batch of a log, or its announcement, may be lost, and no later batch
 * reveals that. The repeats come after 4 s of rest, after twice that, and so on, so an old log costs nothing.
 */
final class AnnouncementSchedule {
  private static final long FIRST_NANOS = 4_000_000_000L;

  private final TreeSet<Repeat> due = new TreeSet<>((one, other) ->
      Long.signum(one.at == other.at ? one.number - other.number : one.at - other.at));
  private final Map<LogState, Repeat> byLog = new HashMap<>();
  private long count;

  private record Repeat(long at, long number, LogState log) {}

  /** The cache has a new batch of this log. */
  void accepted(LogState log) {
    Repeat known = byLog.get(log);
    long at = log.activeAt() + FIRST_NANOS;
    if (known == null || known.at - at > 0) { // an earlier one is put off when it is due
      schedule(log, at);
    }
  }

  void remove(LogState log) {
    Repeat known = byLog.remove(log);
    if (known != null) {
      due.remove(known);
    }
  }

  private void schedule(LogState log, long at) {
    remove(log);
    Repeat next = new Repeat(at, ++count, log);
    byLog.put(log, next);
    due.add(next);
  }

  /** The logs to announce now. */
  List<LogState> takeDue(long now) {
    List<LogState> logs = new ArrayList<>();
    while (!due.isEmpty() && now - due.first().at >= 0) {
      LogState log = due.first().log;
      long periods = Math.max(0, now - log.activeAt()) / FIRST_NANOS;
      if (!log.isHeld()) {
        remove(log);
      } else if (periods == 0) {
        schedule(log, log.activeAt() + FIRST_NANOS);
      } else {
        logs.add(log);
        schedule(log, log.activeAt() + 2 * Long.highestOneBit(periods) * FIRST_NANOS);
      }
    }
    return logs;
  }
}
