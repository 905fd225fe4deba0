package io.fencewire.storage.copy;

import io.fencewire.bus.message.SyncMessage.AckDetails;
import io.fencewire.bus.message.SyncMessage.AckQuery;
import io.fencewire.bus.message.SyncMessage.ContentProgress;
import io.fencewire.bus.message.SyncMessage.LogAck;
import io.fencewire.common.BoundedMap;
import io.fencewire.common.RangeSet;
import io.fencewire.protocol.wire.LogRange;
import io.fencewire.storage.replica.TaskScheduler;
import java.util.List;
import java.util.Map;

/**
 * What one store of another node has said about one own log. These are facts; {@link CopyPolicy}
 * decides what they are worth. All numbers are messages.
 */
final class StoreCopy {
  /** The acknowledgements are exact for this many holes. Beyond them the oldest are merged. */
  private static final int RANGES_MAX = 8_192;

  private static final int PARTS_MAX = 1_024;

  /** How a node was related to this one when it last answered. The order gives the codes in {@link CopyFile}. */
  enum Route {
    /** It was none of the following. */
    OTHER,
    /** It was a gateway of this node. */
    GATEWAY,
    /** It was a member that carries every topic, in a network without a role for hubs. */
    MEMBER_UPLINK,
    /** It carried every topic, and this node's configuration, its application or its gateway had named it. */
    TRUSTED_UPLINK,
    /** It had the role of the hubs. */
    HUB_ROLE
  }

  final long store;

  final RangeSet received = new RangeSet();
  final RangeSet fsynced = new RangeSet();

  /** What it has listed as fsynced while it kept the topic. */
  final RangeSet kept = new RangeSet();

  /** The files whose content it has had whole. */
  final RangeSet content = new RangeSet();

  /** What it will not take: the message, or its content. */
  final RangeSet declined = new RangeSet();

  /** The messages that the outbox has released because of this copy. They may be deleted here by now. */
  final RangeSet relied = new RangeSet();

  /** Whether its last answer has said that it retains the topic, and has all its consumer groups. */
  boolean keepsTopic;

  Route route = Route.OTHER;

  /** Whether it was named by its identity, or by a role that the log no longer names. */
  boolean wasNamed;

  /** Whether it is a gateway's hub whose receipt a close waits for. */
  boolean isAwaitedHub;

  /** The node is back, and has yet to confirm the messages from this one on; 0 if it need not. */
  long unconfirmedFrom;

  /** The files whose content it has to verify again before a flush counts it. */
  final RangeSet unconfirmedContent = new RangeSet();

  /** Whether the node could not be reached for its last confirmation. */
  boolean isAssumed;

  /** What it has received, and did not fsync when it was asked to. */
  final RangeSet unsynced = new RangeSet();

  ContentProgress progress = ContentProgress.NONE;

  /** The most bytes that it has had of each file that it lacks. */
  private final Map<Long, Long> mostBytes = new BoundedMap<>(PARTS_MAX, true);

  long answeredAt = TaskScheduler.NEVER;

  /** When it last had more messages, or more bytes of content. */
  long grewAt = TaskScheduler.NEVER;

  /** When it last had more bytes of content. */
  long contentGrewAt = TaskScheduler.NEVER;

  /** Since when it has taken nothing for lack of space; {@link TaskScheduler#NEVER} if it has space. */
  long fullSince = TaskScheduler.NEVER;

  StoreCopy(long store) {
    this.store = store;
  }

  /** What it has had whole. A file needs both its message and its content. */
  RangeSet stored(OwnLogCopies log) {
    return fsynced.minus(log.files.minus(content));
  }

  /** Takes in an answer. It can't acknowledge what was not published. */
  void acknowledge(OwnLogCopies log, LogAck ack, long now) {
    long before = fsynced.count();

    keepsTopic = ack.keepsTopic();
    add(log, received, ack.received());
    add(log, fsynced, ack.fsynced());
    if (keepsTopic) {
      add(log, kept, ack.fsynced());
    }
    AckDetails details = ack.details();
    if (details != null) {
      RangeSet confirmed = MessageRanges.toSet(details.content()).intersect(log.files);
      // A store whose check keeps failing confirms the same files after each attempt.
      if (!confirmed
          .minus(isSuspended() ? content : content.minus(unconfirmedContent))
          .isEmpty()) {
        contentGrewAt = now;
      }
      content.addAll(confirmed);
      unconfirmedContent.removeAll(confirmed);
    }
    boolean isAfterPause = now - answeredAt >= OutboxMonitor.OUT_MILLIS;
    answeredAt = now;
    grewAt = fsynced.count() > before ? now : Math.max(grewAt, contentGrewAt);
    if (details == null || !details.isFull()) {
      fullSince = TaskScheduler.NEVER;
    } else if (fullSince == TaskScheduler.NEVER
        || isAfterPause
        || now == (lacksContent(log) ? contentGrewAt : grewAt)) {
      fullSince = now;
    }
  }

  /** Whether it has the message of a file, and still has to take the content. Further messages are then no sign of space. */
  private boolean lacksContent(OwnLogCopies log) {
    return !log.files.intersect(fsynced).minus(content).minus(declined).isEmpty();
  }

  /** Notes how its fetches advance. The attempts of a node that fails again and again are no progress. */
  void noteProgress(ContentProgress next, long now) {
    boolean hasGrown = next.problem().isEmpty() && next.counter() != progress.counter();
    mostBytes.keySet().removeIf(content::has);
    for (Map.Entry<Long, Long> part : next.partBytes().entrySet()) {
      if (!content.has(part.getKey())
          && part.getValue() > mostBytes.getOrDefault(part.getKey(), 0L)) {
        mostBytes.put(part.getKey(), part.getValue());
        hasGrown = true;
      }
    }
    if (hasGrown) {
      grewAt = now;
      contentGrewAt = now;
    }
    progress = next;
  }

  private void add(OwnLogCopies log, RangeSet known, List<LogRange> ranges) {
    for (LogRange range : ranges) {
      if (range.from() <= log.tracked.last()) {
        known.add(range.from(), Math.min(range.to(), log.tracked.last()));
      }
    }
    while (known.rangeCount() > RANGES_MAX) {
      long hole = known.nextAbsent(known.next(0));
      long next = known.next(hole);
      if (log.abandoned.nextAbsent(hole) >= next) {
        known.add(hole, next - 1); // nobody asks for these any more
      } else { // two holes become one: a copy may be forgotten, but never invented
        long end = known.nextAbsent(next) - 1;
        known.remove(next, end);
        declined.add(hole, end);
      }
    }
  }

  /** Forgets that it had the content of these files. Returns whether that is a change. */
  boolean dropContent(RangeSet files) {
    RangeSet lost = files.intersect(content);
    List.of(content, unconfirmedContent, relied).forEach(known -> known.removeAll(lost));
    return !lost.isEmpty();
  }

  boolean isSuspended() {
    return unconfirmedFrom > 0;
  }

  /** Takes one page of a confirmation. What the node has evicted in due course still counts. Returns whether it has lost anything. */
  boolean confirm(LogAck ack) {
    isAssumed = false;
    AckDetails details = ack.details();
    if (details != null) {
      unconfirmedContent.removeAll(MessageRanges.toSet(details.content()));
    }
    long end = MessageRanges.lastCovered(ack.fsynced());
    RangeSet listed = MessageRanges.toSet(ack.fsynced());
    RangeSet gone = fsynced.minus(listed);
    gone.remove(0, unconfirmedFrom - 1);
    gone.remove(end + 1, LogRange.NUMBER_MAX + 1);
    unconfirmedContent.removeAll(gone);
    gone.remove(0, Math.max(1, retainedFrom(ack)) - 1);
    List.of(fsynced, received, kept, content, relied).forEach(known -> known.removeAll(gone));
    unconfirmedFrom = end >= unconfirmedFrom && end < fsynced.last() ? fsynced.next(end + 1) : 0;
    return !gone.isEmpty();
  }

  /** A file that the node has evicted since its confirmation can't be verified any more, and still counts. */
  void confirmEvicted(AckQuery query, LogAck ack) {
    if (!unconfirmedContent.isEmpty() && !isSuspended() && ack.isFinal()) {
      RangeSet evicted = unconfirmedContent.minus(MessageRanges.toSet(ack.fsynced()));
      evicted.remove(0, query.messages().isEmpty() ? 0 : query.messages().get(0).from() - 1);
      evicted.remove(MessageRanges.lastCovered(ack.fsynced()) + 1, LogRange.NUMBER_MAX + 1);
      unconfirmedContent.removeAll(evicted);
    }
  }

  /** A store with a floor from release 3 does not say. If it knows the log, a missing start is taken as evicted. */
  private long retainedFrom(LogAck ack) {
    if (ack.retainedFrom() > 0 || unconfirmedFrom > 1) {
      return ack.retainedFrom();
    }
    List<LogRange> held = ack.fsynced().isEmpty() ? ack.received() : ack.fsynced();
    if (ack.fsynced().isEmpty() && ack.isFinal()) {
      return LogRange.NUMBER_MAX;
    }
    return held.isEmpty() ? 1 : held.get(0).from();
  }
}
