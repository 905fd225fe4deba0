package io.fencewire.gossip;

import io.fencewire.common.BoundedMap;
import io.fencewire.protocol.wire.HaveBatchesMessage;
import io.fencewire.protocol.wire.LogRange;
import io.fencewire.protocol.wire.TopicFilter;
import io.fencewire.protocol.wire.WireMessage;
import java.util.ArrayDeque;
import java.util.ArrayList;
import java.util.Iterator;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.function.Consumer;
import java.util.function.Function;
import java.util.function.Predicate;
import org.jspecify.annotations.Nullable;

/**
 * The outgoing control messages of a link: who has which batches, and who sends them. A message
 * that the server's full queue refused is retried on its own.
 */
final class GossipControlQueue {
  /**
   * The delay from a batch to its announcement.
   */
  static final long ANNOUNCE_NANOS = 1_000_000_000L;

  /** The announcement interval while batches keep arriving. */
  static final long FLOWING_NANOS = 3_000_000_000L;

  /** Ranges in one message, and messages in one turn: many topics are announced in parts. */
  private static final int RANGES_MAX = 256;

  private static final int HAVES_MAX = 4;
  private static final long PAUSE_NANOS = 10_000_000L;

  private static final long POSTPONE_NANOS = 60_000_000_000L;
  /** So many logs in an announcement show a peer whether its other source works. */
  private static final int SAMPLES = 4;

  /** For this long after a peer has lacked a batch, it is told of all logs. */
  private static final long DOUBT_NANOS = 10_000_000_000L;

  private static final int RANGES_PER_LOG = 4;

  /** How many sent messages are kept for a retry. */
  private static final int REMEMBERED_MAX = 64;

  private final Set<LogState> unannounced = new LinkedHashSet<>();
  private final Set<LogState> postponed = new LinkedHashSet<>();
  private long postponedUntil;
  private boolean hasSampled;
  private @Nullable Long lackedAt;
  private long unannouncedSince;
  private @Nullable Long announceAt;
  private boolean urgent;

  private final Map<Long, WireMessage> sent = new BoundedMap<>(REMEMBERED_MAX);
  private final ArrayDeque<WireMessage> retries = new ArrayDeque<>();
  private long count;

  /** Announces this log immediately. */
  void announce(LogState log, long now) {
    unannounced.add(log);
    urgent = true;
    announceAt = now;
  }

  /** Announces this log when it is idle, or after the announcement interval. */
  void announceLater(LogState log, long now) {
    if (unannounced.isEmpty()) {
      unannouncedSince = now;
    }
    unannounced.add(log);
    if (!urgent) {
      long latest = unannouncedSince + FLOWING_NANOS;
      announceAt = latest - now < ANNOUNCE_NANOS ? latest : now + ANNOUNCE_NANOS;
    }
  }

  /** Announces this log within a minute, with what follows until then. False if it was not due. */
  boolean postpone(LogState log, long now) {
    if (urgent || !unannounced.remove(log)) {
      return false;
    }
    postponedUntil = postponed.isEmpty() ? now + POSTPONE_NANOS : postponedUntil;
    postponed.add(log);
    announceAt = unannounced.isEmpty() ? null : announceAt;
    return true;
  }

  /**
   * Announces a log that the peer gets from another node. Of a fleet's logs a sample is due soon, and
   * the others within a minute. Returns whether this one is postponed.
   */
  boolean announceOrSample(LogState log, long now) {
    if (unannounced.size() < SAMPLES
        || unannounced.contains(log)
        || (lackedAt != null && now - lackedAt < DOUBT_NANOS)) {
      announceLater(log, now);
      return false;
    }
    postponedUntil = postponed.isEmpty() ? now + POSTPONE_NANOS : postponedUntil;
    postponed.add(log);
    hasSampled = true;
    return true;
  }

  /** The peer has lacked a batch. Its other source may have failed, so it is told what the samples left out. */
  void lacked(long now) {
    lackedAt = now;
    postponedUntil = hasSampled ? now : postponedUntil;
    hasSampled = false;
  }

  /** The read rights have changed. Drops what is queued about other logs, and outdated filters. */
  void retain(Predicate<LogState> isReadable) {
    unannounced.removeIf(isReadable.negate());
    postponed.removeIf(isReadable.negate());
    retries.removeIf(TopicFilter.class::isInstance);
  }

  /** When the next announcement is due; null if there is none. */
  @Nullable
  Long deadline() {
    return announceAt != null || postponed.isEmpty() ? announceAt : Long.valueOf(postponedUntil);
  }

  /**
   * Sends the retries and the announcements that are due.
   *
   * @param toAnnounce the part of a range that is news to the other end; or null
   */
  void turn(
      Function<LogRange, @Nullable LogRange> toAnnounce, Consumer<WireMessage> hand, long now) {
    while (!retries.isEmpty()) {
      hand.accept(retries.remove());
    }
    if (!postponed.isEmpty() && now - postponedUntil >= 0) {
      postponed.forEach(log -> announce(log, now));
      postponed.clear();
    }
    if (announceAt == null || now - announceAt < 0) {
      return;
    }
    List<LogRange> ranges = new ArrayList<>();
    Iterator<LogState> next = unannounced.iterator();
    while (next.hasNext() && ranges.size() < RANGES_MAX * HAVES_MAX) {
      for (LogRange range : next.next().ranges(RANGES_PER_LOG)) {
        LogRange news = toAnnounce.apply(range);
        if (news != null) {
          ranges.add(news);
        }
      }
      next.remove();
    }
    for (int from = 0; from < ranges.size(); from += RANGES_MAX) {
      hand.accept(
          new HaveBatchesMessage(ranges.subList(from, Math.min(from + RANGES_MAX, ranges.size()))));
    }
    urgent = !unannounced.isEmpty();
    announceAt = urgent ? Long.valueOf(now + PAUSE_NANOS) : null;
  }

  /** Assigns an id to an outgoing message. It is negative, unlike a cache position. */
  long name(WireMessage message) {
    long name = -2 - count++;
    sent.put(name, message);
    return name;
  }

  /** Queues the message with this id for a retry: the server's queue was full. */
  void refused(long name) {
    WireMessage message = sent.remove(name);
    if (message != null) {
      retries.add(message);
    }
  }
}
