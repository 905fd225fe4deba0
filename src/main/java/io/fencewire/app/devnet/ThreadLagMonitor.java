package io.fencewire.app.devnet;

import java.util.Map;
import java.util.TreeMap;

/**
 * Records when some threads of this process lagged. All nodes of a devnet share one machine. If
 * other programs occupy its CPUs, correct nodes miss deadlines, and the auditor must know.
 * Overlapping lag of several threads counts once.
 */
final class ThreadLagMonitor {
  /** Shorter lag causes no timeout: the shortest one, for a close, is twice as long. */
  static final long HARMLESS_NANOS = 250_000_000L;

  private static final long KEPT_NANOS = 120_000_000_000L;

  /** Disjoint intervals of lag, from start to end. */
  private final TreeMap<Long, Long> spans = new TreeMap<>();

  private long forgotten;

  /** Records that a task due at {@code due} ran at {@code now}. Thread-safe. */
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

  /** The lag within this interval, in nanoseconds. */
  synchronized long within(long from, long to) {
    long late = 0;
    for (Map.Entry<Long, Long> span : spans.headMap(to).entrySet()) {
      late += Math.max(0, Math.min(to, span.getValue()) - Math.max(from, span.getKey()));
    }
    return late;
  }

  /** The total lag, in nanoseconds. */
  synchronized long total() {
    return forgotten + within(Long.MIN_VALUE, Long.MAX_VALUE);
  }
}
