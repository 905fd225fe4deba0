package io.fencewire.storage.copy;

import io.fencewire.bus.message.Receipt;
import io.fencewire.bus.message.SyncMessage.LogAck;
import io.fencewire.common.RangeSet;
import io.fencewire.peer.LogId;
import io.fencewire.peer.MessageId;
import io.fencewire.peer.PeerId;
import io.fencewire.protocol.wire.LogRange;
import io.fencewire.storage.replica.TaskScheduler;
import java.util.Collections;
import java.util.Comparator;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.function.Predicate;
import java.util.stream.Collectors;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/** One log of this node, and what other nodes have acknowledged of it. All numbers are messages. */
final class OwnLogCopies {
  private static final int PEERS_MAX = 64;

  /** A peer's acknowledgements are exact for this many holes. Beyond them the oldest are merged. */
  private static final int RANGES_MAX = 8_192;

  final LogId id;
  final String topic;
  long lastBatch;

  /** Null for a log of an earlier run. */
  @Nullable
  PublishTimes times;

  /** Whether a refusing rule keeps it. Once replicas were named, only their copies count then. */
  boolean isInBacklog;

  /** Whether the outbox keeps it. Only the copies of hubs count then, whichever replicas were named. */
  boolean isInOutbox;

  /** Whether the outbox is filling up. The nearest hub may then be full, so the others are asked too. */
  boolean asksAllHubs;

  /** The replicas that the last publish has named, in this log or under its refusing rule. They may not have answered yet. */
  NamedReplicas named = NamedReplicas.NONE;

  /** What was published, unless it was abandoned. */
  final RangeSet tracked = new RangeSet();

  /** What a flush has reported as beyond help. */
  final RangeSet reported = new RangeSet();

  /** Those of them whose loss the application has accepted. */
  final RangeSet abandoned = new RangeSet();

  /** What had left the store at the last check. */
  RangeSet evicted = new RangeSet();

  /** What was logged as evicted without a copy. */
  final RangeSet lost = new RangeSet();

  final Map<PeerId, PeerCopy> copies = new LinkedHashMap<>(2);

  /** What one store of a peer has acknowledged. */
  static final class PeerCopy {
    final long store;
    final RangeSet received = new RangeSet();
    final RangeSet fsynced = new RangeSet();
    boolean isRetained;

    /** What a hub has fsynced without retaining its topic. The outbox keeps that until another hub retains it, or all have it. */
    final RangeSet provisional = new RangeSet();

    /** Whether the peer is a gateway of this node. */
    boolean isGateway;

    /** Whether the peer is a gateway's hub whose receipt this node waits for. */
    boolean isAwaitedHub;

    /** Whether it was named by its identity, or by a role that the log no longer names. */
    boolean wasNamed;

    /** The peer is back, and has yet to confirm the messages from this one on; 0 if it need not. */
    long unconfirmedFrom;

    /** Whether the peer could not be reached for its last confirmation. */
    boolean isAssumed;

    /** What it will not take. */
    final RangeSet declined = new RangeSet();

    /** What it has received, and did not fsync when it was asked to. */
    final RangeSet unsynced = new RangeSet();

    /** When it last answered. */
    long answeredAt = TaskScheduler.NEVER;

    /** When it last fsynced more. */
    long grewAt = TaskScheduler.NEVER;

    PeerCopy(long store) {
      this.store = store;
    }

    /**
     * What its receipt covers. A full rule or disk leaves a message in memory, so a node that retains
     * the topic must have fsynced it, or have evicted it in due course.
     */
    RangeSet confirmed() {
      RangeSet confirmed = isRetained ? received.intersect(declined) : received.copy();
      confirmed.addAll(fsynced);
      return confirmed;
    }

    boolean isSuspended() {
      return unconfirmedFrom > 0;
    }

    /** Takes one page of a confirmation. What the peer has evicted in due course still counts. */
    void confirm(LogAck ack) {
      isAssumed = false;
      long end = MessageRanges.lastCovered(ack.fsynced());
      RangeSet gone = fsynced.minus(MessageRanges.toSet(ack.fsynced()));
      gone.remove(0, Math.max(unconfirmedFrom, retainedFrom(ack)) - 1);
      gone.remove(end + 1, LogRange.NUMBER_MAX + 1);
      fsynced.removeAll(gone);
      received.removeAll(gone);
      unconfirmedFrom = end >= unconfirmedFrom && end < fsynced.last() ? fsynced.next(end + 1) : 0;
    }

    /** The third release does not say. If it knows the log, a missing start is taken as evicted. */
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

    /**
     * Those to name in a background question. A full hub would evict other messages to fetch again what it has acknowledged
     * and evicted. A gateway does not, and its answers about such messages replace a read of its catalog.
     */
    RangeSet withoutAcknowledged(RangeSet messages) {
      return messages.minus(isGateway ? provisional : fsynced);
    }

    /** Those that it lacks. A request has few ranges, so declined ones wait for all others. */
    RangeSet toAskFor(RangeSet wanted) {
      RangeSet lacking = wanted.minus(fsynced);
      RangeSet open = lacking.minus(declined);
      return open.isEmpty() ? lacking : open;
    }
  }

  /**
   * How many copies a caller wants.
   *
   * @param minimum how many it accepts while a replica is down
   * @param needsConfirmation whether the last answers of an unreachable node are not enough
   * @param emptiesOutbox whether provisional copies alone are not enough. After a flush, the user may wipe this node
   */
  record Quorum(
      int copies,
      int minimum,
      NamedReplicas replicas,
      boolean needsConfirmation,
      boolean emptiesOutbox) {
    boolean awaitsConfirmation(PeerCopy copy) {
      return copy.isSuspended() || (needsConfirmation && copy.isAssumed);
    }

    boolean counts(PeerId peer, PeerCopy copy) {
      return replicas.isNone() ? copy.isRetained : replicas.includes(peer);
    }
  }

  OwnLogCopies(LogId id, String topic) {
    this.id = id;
    this.topic = topic;
  }

  /**
   * The node has got an outbox. An earlier copy may be a neighbour's, so it counts again only when its node has answered as a hub.
   * What was evicted with such a copy was no loss, and does not become one.
   */
  void enterOutbox(RangeSet stored) {
    tracked.removeAll(tracked.minus(stored).minus(uncopied()));
    copies.values().forEach(copy -> copy.isRetained = false);
  }

  /** Takes in a peer's answer. It can't acknowledge what was not published. */
  PeerCopy acknowledge(PeerId peer, long store, LogAck ack, boolean isProvisional) {
    PeerCopy copy = copies.get(peer);
    if (copy == null || copy.store != store) {
      copy = new PeerCopy(store);
      copies.remove(peer);
      if (copies.size() >= PEERS_MAX) {
        copies.remove(leastUseful());
      }
      copies.put(peer, copy);
    }
    if (isProvisional) {
      // Earlier copies stay final if they have counted, because the outbox may have freed them.
      // They have not counted if the hub answered before this node knew its role.
      if (!copy.isRetained) {
        copy.provisional.addAll(copy.fsynced);
      }
      copy.provisional.addAll(
          MessageRanges.toSet(ack.fsynced()).intersect(tracked).minus(copy.fsynced));
    } else if (!copy.provisional.isEmpty()) {
      // The hub may have evicted those by now, so they count only if it lists them again.
      RangeSet outdated = copy.provisional.copy();
      copy.received.removeAll(outdated);
      copy.fsynced.removeAll(outdated);
      copy.provisional.removeAll(outdated);
    }
    copy.isRetained = ack.isRetained();
    add(copy, copy.received, ack.received());
    add(copy, copy.fsynced, ack.fsynced());
    return copy;
  }

  private void add(PeerCopy copy, RangeSet known, List<LogRange> ranges) {
    for (LogRange range : ranges) {
      if (range.from() <= tracked.last()) {
        known.add(range.from(), Math.min(range.to(), tracked.last()));
      }
    }
    while (known.rangeCount() > RANGES_MAX) {
      long hole = known.nextAbsent(known.next(0));
      long next = known.next(hole);
      if (abandoned.nextAbsent(hole) >= next) {
        known.add(hole, next - 1); // nobody asks for these any more
      } else { // two holes become one: a copy may be forgotten, but never invented
        long end = known.nextAbsent(next) - 1;
        known.remove(next, end);
        copy.declined.add(hole, end);
      }
    }
  }

  private PeerId leastUseful() {
    return Collections.min(
            copies.entrySet(),
            Comparator.comparing(
                    (Map.Entry<PeerId, PeerCopy> one) -> isNamed(one.getKey(), one.getValue()))
                .thenComparing(one -> one.getValue().isRetained)
                .thenComparingLong(one -> one.getValue().answeredAt))
        .getKey();
  }

  /** The fsynced messages of each peer that counts. */
  List<RangeSet> fsynced(Quorum quorum) {
    return fsynced(quorum, false);
  }

  /** The messages that have enough copies, unless a suspended peer has lost its store. */
  RangeSet lastKnownReplicated(Quorum quorum) {
    return inAtLeast(quorum.copies, fsynced(quorum, true));
  }

  /** The same for the quorum's minimum. */
  RangeSet lastKnownAcceptable(Quorum quorum) {
    return inAtLeast(quorum.minimum, fsynced(quorum, true));
  }

  /** The messages that have the quorum's minimum of copies. */
  RangeSet acceptable(Quorum quorum) {
    return inAtLeast(quorum.minimum, fsynced(quorum));
  }

  private List<RangeSet> fsynced(Quorum quorum, boolean withSuspended) {
    return copies.entrySet().stream()
        .filter(one -> withSuspended || !quorum.awaitsConfirmation(one.getValue()))
        .filter(one -> quorum.counts(one.getKey(), one.getValue()))
        .map(one -> quorum.emptiesOutbox()
            ? one.getValue().fsynced.minus(uncounted(quorum, one.getKey(), one.getValue()))
            : one.getValue().fsynced)
        .toList();
  }

  /** The provisional copies of a hub that a caller can't rely on, unless it has named that very hub. */
  RangeSet uncounted(Quorum quorum, PeerId peer, PeerCopy copy) {
    return !quorum.emptiesOutbox()
            || copy.provisional.isEmpty()
            || quorum.replicas().lists(peer)
        ? new RangeSet()
        : copy.provisional.intersect(uncopied());
  }

  /** The messages that have enough copies. */
  RangeSet replicated(Quorum quorum) {
    return inAtLeast(quorum.copies, fsynced(quorum));
  }

  /** The numbers that at least this many of the sets have. */
  static RangeSet inAtLeast(int count, List<RangeSet> sets) {
    List<RangeSet> levels = Stream.generate(RangeSet::new).limit(count).toList();
    for (RangeSet set : sets) {
      for (int level = count - 1; level > 0; level--) {
        levels.get(level).addAll(levels.get(level - 1).intersect(set));
      }
      levels.get(0).addAll(set);
    }
    return levels.get(count - 1);
  }

  boolean hasNamedReplicas() {
    return !named.isNone() || copies.values().stream().anyMatch(one -> one.wasNamed);
  }

  boolean isNamed(PeerId peer, PeerCopy copy) {
    return copy.wasNamed || named.includes(peer);
  }

  /** The replicas that a refusing rule waits for. After a restart, listed ones are known by their answers. */
  NamedReplicas awaitedReplicas() {
    return !named.isNone()
        ? named
        : new NamedReplicas(copies.entrySet().stream()
            .filter(one -> one.getValue().wasNamed)
            .map(Map.Entry::getKey)
            .toList());
  }

  /** Whether a message has only provisional copies. */
  boolean awaitsOtherHubs() {
    return copies.values().stream()
        .anyMatch(copy -> !copy.provisional.isEmpty()
            && !copy.provisional.intersect(uncopied()).isEmpty());
  }

  /** A copy is no longer provisional once each of these hubs has stored or declined its message. */
  void settle(Set<PeerId> hubs) {
    for (PeerCopy copy : copies.values()) {
      if (!copy.provisional.isEmpty()) {
        RangeSet open = new RangeSet();
        for (PeerId hub : hubs) {
          PeerCopy other = copies.get(hub);
          open.addAll(
              other == null
                  ? copy.provisional
                  : copy.provisional.minus(other.fsynced).minus(other.declined));
        }
        copy.provisional.removeAll(copy.provisional.minus(open));
      }
    }
  }

  /** The messages without any copy. */
  RangeSet uncopied() {
    RangeSet rest = tracked.copy();
    boolean needsNamed = isInBacklog && hasNamedReplicas();
    copies.forEach((peer, copy) -> {
      if (isInOutbox ? copy.isRetained : isNamed(peer, copy) || (!needsNamed && copy.isRetained)) {
        rest.removeAll(
            isInOutbox && !copy.provisional.isEmpty()
                ? copy.fsynced.minus(copy.provisional)
                : copy.fsynced);
      }
    });
    return rest;
  }

  /**
   * The messages that must not be evicted. An outbox leaves out what each hub that has answered has declined for good, or
   * those would fill it for ever. Their eviction is reported as a loss.
   */
  RangeSet backlog() {
    RangeSet uncopied = uncopied();
    return copies.values().stream()
        .filter(copy -> isInOutbox && copy.isRetained)
        .map(copy -> copy.declined)
        .reduce(RangeSet::intersect)
        .map(uncopied::minus)
        .orElse(uncopied);
  }

  /** The messages that neither a named nor a known node has fsynced. */
  RangeSet withoutKnownCopy(Predicate<PeerId> isKnown) {
    RangeSet rest = tracked.copy();
    rest.addAll(abandoned);
    copies.forEach((peer, copy) -> {
      if (isNamed(peer, copy) || isKnown.test(peer)) {
        rest.removeAll(copy.fsynced);
      }
    });
    return rest;
  }

  /** Whether a peer has declined one of these messages, and none has received it. */
  boolean isDeclined(RangeSet messages) {
    RangeSet rest = messages.copy();
    copies.values().forEach(copy -> rest.removeAll(copy.received));
    return copies.values().stream()
        .anyMatch(copy -> !copy.declined.intersect(rest).isEmpty());
  }

  /** The messages that no peer has confirmed. A hub's answer overrides that of its gateway. */
  RangeSet unreceived() {
    return unreceived(copies.values().stream().noneMatch(one -> one.isAwaitedHub));
  }

  RangeSet unreceived(boolean countsGateways) {
    RangeSet rest = tracked.copy();
    copies.values().stream()
        .filter(one -> countsGateways || !one.isGateway)
        .forEach(one -> rest.removeAll(one.confirmed()));
    return rest;
  }

  Receipt receipt(long number) {
    if (tracked.has(number) && !unreceived().has(number)) {
      return unreceived(false).has(number) ? Receipt.AT_GATEWAY : Receipt.CONFIRMED;
    }
    return copies.values().stream()
            .anyMatch(one -> (one.isRetained || one.isAwaitedHub)
                && !one.declined.has(number)
                && !one.confirmed().has(number))
        ? Receipt.NOT_STORED
        : Receipt.NONE;
  }

  /** Some of its messages for a log line, with the ids that applications know. */
  String describe(RangeSet numbers) {
    return numbers.all().entrySet().stream()
            .map(range -> range.getKey().equals(range.getValue())
                ? range.getKey().toString()
                : range.getKey() + " to " + range.getValue())
            .collect(Collectors.joining(", ", "", " of '" + topic + "'"))
        + " (first id " + new MessageId(id, numbers.next(0)) + ")";
  }
}
