package io.fencewire.bench.links;

import io.fencewire.api.PeerException;
import io.fencewire.peer.PeerEvent;
import java.util.Map;
import java.util.concurrent.ConcurrentSkipListMap;
import java.util.concurrent.atomic.AtomicInteger;

/** The failures and disconnects of one run, by reason. */
final class FailureCounter {
  private final Map<String, Long> counts = new ConcurrentSkipListMap<>();
  private final AtomicInteger disconnects = new AtomicInteger();

  void add(String reason, long count) {
    counts.merge(reason, count, Long::sum);
  }

  void add(String prefix, Throwable problem) {
    String reason = problem instanceof PeerException peer
        ? peer.failure().name()
        : problem.getClass().getSimpleName();
    add(prefix + reason, 1);
  }

  /** Counts a disconnect, unless it is part of normal operation. */
  void onEvent(PeerEvent event) {
    if (event instanceof PeerEvent.Disconnected end
        && end.origin().name().equals("SERVER")
        && !end.reason().name().matches("TIE_BREAK|SHUTDOWN|ROTATION")) {
      disconnects.incrementAndGet();
      add(end.reason().name(), 1);
    }
  }

  long count(String reason) {
    return counts.getOrDefault(reason, 0L);
  }

  /** The messages that subscribers were told they will never get. */
  long lostMessages() {
    return count("LOST") + count("TOO_LATE");
  }

  void clear() {
    counts.clear();
    disconnects.set(0);
  }

  @Override
  public String toString() {
    return "disconnects=" + disconnects + " " + counts;
  }
}
