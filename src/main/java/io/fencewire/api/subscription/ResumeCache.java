package io.fencewire.api.subscription;

import io.fencewire.bus.message.Delivery.Position;
import io.fencewire.peer.LogId;
import io.fencewire.peer.MessageId;
import java.util.ArrayDeque;
import java.util.Comparator;
import java.util.Iterator;
import java.util.Map;
import java.util.function.BinaryOperator;
import org.jspecify.annotations.Nullable;

/**
 * Turns a message id into the offsets of the cancelled replay that delivered it. From the id alone,
 * the node repeats whatever is in doubt, and pages might never get past that. Thread-safe.
 */
final class ResumeCache {
  static final int OFFSETS_MAX = 65_536;
  private static final int STREAMS_MAX = 256;

  /** Two abandoned replays with different orders must not send a client back for ever. */
  private static final int USES_MAX = 4;

  private static final BinaryOperator<Position> EARLIER = BinaryOperator.minBy(
      Comparator.comparingLong(Position::batch).thenComparingLong(Position::message));

  private final ArrayDeque<Entry> entries = new ArrayDeque<>();

  private static final class Entry {
    private final String topic;
    private final DeliveryHistory history;

    // Counted apart, so that other clients don't use up the end of a page.
    private int usesOfEnd;
    private int otherUses;

    private Entry(String topic, DeliveryHistory history) {
      this.topic = topic;
      this.history = history;
    }
  }

  /** Adds a history that no longer changes. */
  synchronized void add(String topic, DeliveryHistory history) {
    entries.add(new Entry(topic, history));
    long size = entries.stream().mapToLong(entry -> entry.history.size()).sum();
    while (entries.size() > STREAMS_MAX || size > OFFSETS_MAX) {
      size -= entries.remove().history.size();
    }
  }

  /** The lowest offsets that any stream had after this message; null if those are not known. */
  synchronized @Nullable Map<LogId, Position> after(String topic, MessageId id) {
    Map<LogId, Position> lowest = null;
    boolean isKnown = true;
    for (Iterator<Entry> all = entries.iterator(); all.hasNext(); ) {
      Entry entry = all.next();
      boolean isEnd = entry.history.endsWith(id);
      if (!entry.topic.equals(topic)
          || !(isEnd || (entry.otherUses < USES_MAX && entry.history.hasPassed(id)))) {
        continue;
      }
      Map<LogId, Position> offsets = entry.history.after(id);
      if (offsets == null) {
        isKnown = false;
      } else if (lowest == null) {
        lowest = offsets;
      } else {
        lowest.keySet().retainAll(offsets.keySet());
        lowest.replaceAll((log, own) -> EARLIER.apply(own, offsets.getOrDefault(log, own)));
      }
      if (!isEnd) {
        entry.otherUses++;
      } else if (++entry.usesOfEnd == USES_MAX) {
        all.remove();
      }
    }
    return isKnown ? lowest : null;
  }
}
