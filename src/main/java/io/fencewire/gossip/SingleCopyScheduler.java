package io.fencewire.gossip;

import io.fencewire.peer.LogId;
import java.util.ArrayDeque;
import java.util.ArrayList;
import java.util.Collection;
import java.util.Collections;
import java.util.Comparator;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/**
 * Sends an author's backlog once through a narrow uplink. If a copy for each peer would take long,
 * a batch is withheld from the slow links. One of them, the carrier, gets it and forwards it. When
 * it has arrived there, the others have a moment to announce it. Those that don't, get a copy too.
 */
final class SingleCopyScheduler {
  /** A link is slow if all copies take this much longer than its RTT. */
  private static final long SLOW_NANOS = 250_000_000L;

  /** More peers count as this many: a small message must not wait because a node has many. */
  private static final int COPIES_MAX = 8;

  /** A link with a lower RTT is local. If one local link is fast, none of them is slow. */
  private static final long LOCAL_RTT_NANOS = 5_000_000L;

  private static final long FAST_BYTES_PER_SECOND = 1_000_000;

  /** A fast rate counts for this long, so that a GC pause does not make the links slow. */
  private static final long FAST_NANOS = 10_000_000_000L;

  /** The time for the carrier to forward a batch, besides two round trips. */
  private static final long FORWARD_NANOS = 400_000_000L;

  /** The most that a backlog adds to it, until forwarding is proven. A false alarm copies it all. */
  private static final long FIRST_FORWARD_MAX_NANOS = 3_000_000_000L;

  /** A carrier without progress for this time, plus its RTT and transfer time, is replaced. */
  private static final long STALL_NANOS = 2_000_000_000L;

  /** So is one that takes this long for one batch. */
  private static final long CARRY_MAX_NANOS = 20_000_000_000L;

  /** For this long nothing is withheld from a peer that no carrier reached. */
  private static final long DIRECT_NANOS = 60_000_000_000L;

  /** The carrier's own link may be the bottleneck. So others are tried, at doubling intervals. */
  private static final long TRIAL_NANOS = 4_000_000_000L;

  /** A new carrier begins with a slow start. So a trial also waits for this many round trips. */
  private static final int TRIAL_ROUND_TRIPS = 64;

  private final Collection<GossipLink> links;
  private final BatchCache cache;
  private final Map<GossipLink, PeerState> peers = new LinkedHashMap<>();
  private final ArrayDeque<Withheld> unsent = new ArrayDeque<>();
  private final ArrayDeque<Withheld> carried = new ArrayDeque<>();
  private final ArrayDeque<Withheld> delivered = new ArrayDeque<>();
  private long undeliveredBytes;
  private @Nullable GossipLink carrier;
  private long carrierProgress;
  private long progressAt;
  private long trialAt;
  private long trialNanos;
  private @Nullable Long fastUntil;

  private static final class PeerState {
    private int withheld;
    private boolean wasCarrier;

    /** Whether it has got a withheld batch from another node. */
    private boolean isForwardedTo;

    private @Nullable Long directUntil;
  }

  private static final class Withheld {
    private final CachedBatch entry;

    /** The carrier's total bytes up to the end of this batch. */
    private long end;

    /** When the carrier was given it, and later when the others are. */
    private long at;

    private Withheld(CachedBatch entry) {
      this.entry = entry;
    }
  }

  SingleCopyScheduler(Collection<GossipLink> links, BatchCache cache) {
    this.links = links;
    this.cache = cache;
  }

  private PeerState peer(GossipLink link) {
    return peers.computeIfAbsent(link, none -> new PeerState());
  }

  /** We have published a batch, and no link has read it yet. */
  void published(CachedBatch entry, long now) {
    List<GossipLink> all = links.stream()
        .filter(link -> link.forwardsAll() && !link.sender().isStandby(now))
        .toList();
    long backlog = undeliveredBytes + entry.batch().size();
    List<GossipLink> slow = new ArrayList<>();
    boolean continues = false;
    all.forEach(link -> observeRate(link, now));
    for (GossipLink link : all) {
      PeerState peer = peer(link);
      long copiesNanos = link.sendNanos(backlog) * Math.min(all.size(), COPIES_MAX);
      if (!isDirect(link, now) && copiesNanos > SLOW_NANOS + link.rttNanos()) {
        slow.add(link);
        continues |= peer.withheld > 0;
      } else {
        releaseAll(link, now);
      }
    }
    if (slow.size() < 2 && !continues) {
      return;
    }
    if (undeliveredBytes == 0 && delivered.isEmpty()) {
      trialNanos = TRIAL_NANOS;
      trialAt = now + trialNanos;
    }
    entry.withholdFrom(slow);
    for (GossipLink link : slow) {
      peer(link).withheld++;
      link.sender().withhold(entry);
    }
    unsent.add(new Withheld(entry));
    undeliveredBytes += entry.batch().size();
  }

  /** Returns whether the link is local and fast. An RTT of 0 means that it was not measured. */
  private boolean observeRate(GossipLink link, long now) {
    boolean isFast = link.rttNanos() > 0
        && link.rttNanos() < LOCAL_RTT_NANOS
        && link.bytesPerSecond() >= FAST_BYTES_PER_SECOND;
    if (isFast) {
      fastUntil = now + FAST_NANOS;
    }
    return isFast;
  }

  private boolean isDirect(GossipLink link, long now) {
    Long directUntil = peer(link).directUntil;
    return (directUntil != null && now - directUntil < 0) || isOnFastLan(link, now);
  }

  private boolean isOnFastLan(GossipLink link, long now) {
    return fastUntil != null && now - fastUntil < 0 && link.rttNanos() < LOCAL_RTT_NANOS;
  }

  /** Sends the local peers what was withheld from them. */
  private void releaseLocal(long now) {
    for (GossipLink link : List.copyOf(peers.keySet())) {
      if (isOnFastLan(link, now)) {
        peer(link).isForwardedTo = false;
        releaseAll(link, now);
      }
    }
  }

  /** A peer has announced or sent this batch. */
  void has(GossipLink link, LogId log, long number) {
    if (link.isWithheld(log, number)) {
      peer(link).isForwardedTo = true;
    }
  }

  /** A peer asks for a batch that was released to it: the carrier has not reached it. */
  void asked(GossipLink link) {
    PeerState peer = peers.get(link);
    if (peer != null) {
      peer.isForwardedTo = false;
    }
  }

  /** A link has ended. */
  void left(GossipLink link, long now) {
    if (link == carrier) {
      dropCarrier();
    }
    releaseAll(link, now);
    peers.remove(link);
  }

  /** Whether a batch before this cache position has gone to no peer yet. */
  boolean hasUnsentBefore(long position) {
    Withheld first = unsent.peek();
    return first != null && first.entry.position() < position && !first.entry.isHandedOver();
  }

  /** Whether a peer may still depend on us for a batch that was withheld from it. */
  boolean isUnfinished() {
    return !unsent.isEmpty()
        || !carried.isEmpty()
        || !delivered.isEmpty()
        || peers.keySet().stream().anyMatch(link -> link.sender().hasReleased());
  }

  void turn(long now) {
    if (carrier != null
        && (!carried.isEmpty() || !delivered.isEmpty())
        && observeRate(carrier, now)) {
      releaseLocal(now);
    }
    if (carrier != null) {
      checkCarrier(carrier, now);
    }
    while (!unsent.isEmpty() && carryNext(unsent.element(), now)) {
      // the carrier has room for more
    }
    while (!delivered.isEmpty() && now - delivered.element().at >= 0) {
      CachedBatch entry = delivered.remove().entry;
      List<GossipLink> unreached = new ArrayList<>();
      for (GossipLink link : List.copyOf(entry.withheldFrom())) {
        if (release(link, entry, now) && !peer(link).isForwardedTo) {
          unreached.add(link);
        }
      }
      unreached.forEach(link -> sendDirectly(link, now));
    }
  }

  private void checkCarrier(GossipLink link, long now) {
    if (link.deliveredBytes() != carrierProgress) {
      carrierProgress = link.deliveredBytes();
      progressAt = now;
    }
    while (!carried.isEmpty() && link.hasDelivered(carried.element().end)) {
      Withheld next = carried.remove();
      undeliveredBytes -= next.entry.batch().size();
      next.at = now + forwardNanos(link, next.entry);
      delivered.add(next);
    }
    if (!carried.isEmpty() && now - stalledAt(link) >= 0) {
      dropCarrier();
      sendDirectly(link, now);
    }
  }

  private long forwardNanos(GossipLink link, CachedBatch entry) {
    boolean isProven = entry.withheldFrom().stream().allMatch(other -> peer(other).isForwardedTo);
    long backlogNanos = Math.min(FIRST_FORWARD_MAX_NANOS, link.transferNanos(undeliveredBytes));
    return FORWARD_NANOS + 2 * link.rttNanos() + (isProven ? 0 : backlogNanos);
  }

  private long stalledAt(GossipLink link) {
    Withheld first = carried.element();
    long silent = progressAt
        + STALL_NANOS
        + 4 * link.rttNanos()
        + link.transferNanos(first.entry.batch().size());
    return silent - first.at < CARRY_MAX_NANOS ? silent : first.at + CARRY_MAX_NANOS;
  }

  /** What it has not delivered goes to the next carrier. */
  private void dropCarrier() {
    carrier = null;
    while (!carried.isEmpty()) {
      unsent.addFirst(carried.removeLast());
    }
  }

  /** Gives the oldest batch to a carrier. Returns false if it has to wait. */
  private boolean carryNext(Withheld next, long now) {
    CachedBatch entry = next.entry;
    if (entry.withheldFrom().isEmpty() || cache.at(entry.position()) == null) {
      unsent.remove();
      undeliveredBytes -= entry.batch().size();
      next.at = now;
      delivered.add(next);
      return true;
    }
    GossipLink link = chooseCarrier(entry.withheldFrom(), now);
    if ((link != carrier && !carried.isEmpty()) || !link.hasRoom(now)) {
      return unblock(link, now);
    }
    if (link != carrier && now - trialAt >= 0) {
      trialNanos = Math.min(2 * trialNanos, DIRECT_NANOS);
      trialAt = now + trialNanos;
    }
    carrier = link;
    progressAt = carried.isEmpty() ? now : progressAt;
    peer(link).wasCarrier = true;
    peer(link).withheld--;
    next.end = link.sender().carry(entry, now);
    next.at = now;
    carried.add(unsent.remove());
    return true;
  }

  /** A link that is full of other data can't carry, and no delivery will end the wait for it. */
  private boolean unblock(GossipLink link, long now) {
    if (carried.isEmpty()) {
      sendDirectly(link, now);
    }
    return carried.isEmpty();
  }

  private GossipLink chooseCarrier(List<GossipLink> candidates, long now) {
    Comparator<GossipLink> byRate = Comparator.comparingLong(GossipLink::bytesPerSecond);
    GossipLink current = carrier;
    if (current == null || !candidates.contains(current)) {
      return Collections.max(
          candidates,
          Comparator.comparing((GossipLink link) -> link.hasRoom(now)).thenComparing(byRate));
    }
    boolean isTrial =
        now - trialAt >= Math.min(DIRECT_NANOS, TRIAL_ROUND_TRIPS * current.rttNanos());
    return candidates.stream()
        .filter(link -> link.hasRoom(now))
        .filter(link -> link.bytesPerSecond() > 2 * current.bytesPerSecond()
            || (isTrial && !peer(link).wasCarrier))
        .max(byRate)
        .orElse(current);
  }

  private void sendDirectly(GossipLink link, long now) {
    peer(link).directUntil = now + DIRECT_NANOS;
    peer(link).isForwardedTo = false;
    releaseAll(link, now);
  }

  private void releaseAll(GossipLink link, long now) {
    if (peer(link).withheld > 0) {
      Stream.of(delivered, carried, unsent)
          .flatMap(ArrayDeque::stream)
          .filter(one -> one.entry.withheldFrom().contains(link))
          .forEach(one -> release(link, one.entry, now));
    }
  }

  /** Returns whether the link is sent a copy. */
  private boolean release(GossipLink link, CachedBatch entry, long now) {
    peer(link).withheld--;
    return link.sender().release(entry, peer(link).isForwardedTo, now);
  }

  /** When {@link #turn} has something to do; null if it has not. */
  @Nullable
  Long deadline() {
    Long stalled = carrier == null || carried.isEmpty() ? null : Long.valueOf(stalledAt(carrier));
    Withheld next = delivered.peek();
    return next == null || (stalled != null && stalled - next.at < 0)
        ? stalled
        : Long.valueOf(next.at);
  }
}
