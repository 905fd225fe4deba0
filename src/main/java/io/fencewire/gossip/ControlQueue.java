package io.fencewire.gossip;

import io.fencewire.common.BoundedMap;
import io.fencewire.protocol.wire.Have;
import io.fencewire.protocol.wire.LogRange;
import io.fencewire.protocol.wire.WireMessage;
import java.util.ArrayDeque;
import java.util.ArrayList;
import java.util.Iterator;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.function.Consumer;
import java.util.function.Predicate;
import org.jspecify.annotations.Nullable;

/**
 * The short messages of a link: who has what, and who sends it. What the server had no room for is
 * said again, and nothing else with it.
 */
final class ControlQueue {
  /**
   * How long after a batch the other end is told what there is. That names batches that were sent,
   * too: they may be lost.
   */
  static final long ANNOUNCE_NANOS = 1_000_000_000L;

  /** While batches go on coming the other end is told so often. */
  static final long FLOWING_NANOS = 3_000_000_000L;

  /** Ranges in one message, and messages in one turn: many topics are told one part at a time. */
  private static final int RANGES_MAX = 256;

  private static final int HAVES_MAX = 4;
  private static final long PAUSE_NANOS = 10_000_000L;

  private static final int RANGES_PER_LOG = 4;

  /** The last ones that were handed over: one of them may come back. */
  private static final int REMEMBERED_MAX = 64;

  private final Set<LogState> untold = new LinkedHashSet<>();
  private long untoldSince;
  private @Nullable Long tellAt;
  private boolean urgent;

  private final Map<Long, WireMessage> handed = new BoundedMap<>(REMEMBERED_MAX);
  private final ArrayDeque<WireMessage> unsaid = new ArrayDeque<>();
  private long count;

  /** The other end is to be told of this log at once. */
  void tell(LogState log, long now) {
    untold.add(log);
    urgent = true;
    tellAt = now;
  }

  /** The other end is to be told of this log when no more comes, or after a while. */
  void tellLater(LogState log, long now) {
    if (untold.isEmpty()) {
      untoldSince = now;
    }
    untold.add(log);
    if (!urgent) {
      long latest = untoldSince + FLOWING_NANOS;
      tellAt = latest - now < ANNOUNCE_NANOS ? latest : now + ANNOUNCE_NANOS;
    }
  }

  /** When something is to be said; null if there is nothing. */
  @Nullable
  Long deadline() {
    return tellAt;
  }

  /**
   * Says what is to be said by now.
   *
   * @param isKnown whether the other end knows of these already
   */
  void turn(Predicate<LogRange> isKnown, Consumer<WireMessage> hand, long now) {
    while (!unsaid.isEmpty()) {
      hand.accept(unsaid.remove());
    }
    if (tellAt == null || now - tellAt < 0) {
      return;
    }
    List<LogRange> ranges = new ArrayList<>();
    Iterator<LogState> next = untold.iterator();
    while (next.hasNext() && ranges.size() < RANGES_MAX * HAVES_MAX) {
      for (LogRange range : next.next().ranges(RANGES_PER_LOG)) {
        if (!isKnown.test(range)) {
          ranges.add(range);
        }
      }
      next.remove();
    }
    for (int from = 0; from < ranges.size(); from += RANGES_MAX) {
      hand.accept(new Have(ranges.subList(from, Math.min(from + RANGES_MAX, ranges.size()))));
    }
    urgent = !untold.isEmpty();
    tellAt = urgent ? Long.valueOf(now + PAUSE_NANOS) : null;
  }

  /** The name of a message that is handed over, as a place before the journal's first. */
  long name(WireMessage message) {
    long name = -2 - count++;
    handed.put(name, message);
    return name;
  }

  /** The server had no room for the message of this name. */
  void refused(long name) {
    WireMessage message = handed.remove(name);
    if (message != null) {
      unsaid.add(message);
    }
  }
}
