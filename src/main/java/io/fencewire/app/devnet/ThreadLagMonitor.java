package io.fencewire.app.devnet;

import java.util.Map;
import java.util.TreeMap;

/**
 * How long some threads of this process were late, and when. All nodes of a devnet share one
 * machine: if other programs keep its processors busy, nodes miss deadlines through no fault of
 * theirs, and a judge has to know. A time counts once, however many threads were late in it.
 */
final class ThreadLagMonitor {
  /** Less makes no node miss a deadline: the shortest, for a goodbye, is twice that. */
  static final long HARMLESS_NANOS = 250_000_000L;

  private static final long KEPT_NANOS = 120_000_000_000L;

  /** When it began, and when it ended; none touches another. */
  private final TreeMap<Long, Long> spans = new TreeMap<>();

  private long forgotten;

  /** What was due at one time is done only now. Any thread may say so. */
  synchronized void done(long due, long now) {
    if (now - due < HARMLESS_NANOS) {
      return;
    }
    long from = due;
    long to = now;
    Map.Entry<Long, Long> before = spans.floorEntry(to);
    while (before != null && before.getValue() >= from) {
      from = Math.min(from, before.getKey());
      to = Math.max(to, before.getValue());
      spans.remove(before.getKey());
      before = spans.floorEntry(to);
    }
    spans.put(from, to);
    while (spans.firstEntry().getValue() < now - KEPT_NANOS) {
      Map.Entry<Long, Long> oldest = spans.pollFirstEntry();
      forgotten += oldest.getValue() - oldest.getKey();
    }
  }

  /** For how long within this time some thread was late, in nanoseconds. */
  synchronized long within(long from, long to) {
    long late = 0;
    for (Map.Entry<Long, Long> span : spans.headMap(to).entrySet()) {
      late += Math.max(0, Math.min(to, span.getValue()) - Math.max(from, span.getKey()));
    }
    return late;
  }

  /** For how long some thread was late, in all, in nanoseconds. */
  synchronized long total() {
    return forgotten + within(Long.MIN_VALUE, Long.MAX_VALUE);
  }
}
