package io.fencewire.storage.replica;

import io.fencewire.peer.PeerId;
import java.util.HashSet;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Set;

/** One comparison with the replicas that were present when it began. */
final class SyncRound {
  /** A replica that is in sync and has sent no notice holds a round for no longer. */
  private static final long IN_SYNC_MILLIS = 500;

  /** A replica that was listed before holds back an author's new run for no longer. */
  private static final long RUN_ORDER_MILLIS = 5_000;

  /** A replica that was lost before it answered holds a round for this long. */
  private static final long UNANSWERED_MILLIS = 10_000;

  /** What a round is for. */
  enum Purpose {
    /** "Caught up". It waits for the first peer and the first search. */
    START(ReplicaSet.FIRST_PEER_MILLIS),
    /** The start of {@code From.last}. */
    LAST(3_000),
    /** A start that the local store can answer. It waits for neither. */
    LOCAL(0),
    /** An author's new run waits for the ends of the earlier ones. */
    RUN_ORDER(3_000),
    /** A gap. It has a search of its own. {@link GapPolicy} may wait longer for a peer. */
    HOLE(3_000);

    /** How long it waits for a peer that the node is dialling. */
    final long peerMillis;

    Purpose(long peerMillis) {
      this.peerMillis = peerMillis;
    }
  }

  final Purpose purpose;
  final Set<String> topics = new LinkedHashSet<>();

  /** The authors of the logs with holes. */
  final Set<PeerId> authors = new HashSet<>();

  final Set<ReplicaState> members = new LinkedHashSet<>();
  private final Set<TaskScheduler.Task> waiters = new LinkedHashSet<>();

  /** It covers what was seen before this tick. Until it has begun, that is everything. */
  long begunTick = Long.MAX_VALUE;

  /** Whether the node had a peer each time that it was asked for. */
  boolean hadPeers = true;

  private long listingTick;
  private long doneAt = Long.MAX_VALUE;
  private boolean isPartial;

  SyncRound(Purpose purpose) {
    this.purpose = purpose;
  }

  /** Whether it is finished. If not, the task runs when it is. */
  boolean await(TaskScheduler.Task task) {
    if (doneAt == Long.MAX_VALUE) {
      waiters.add(task);
    }
    return doneAt != Long.MAX_VALUE;
  }

  /** Whether it finished before this time. */
  boolean wasDoneBefore(long time) {
    return doneAt < time;
  }

  /** Whether a connected member did not answer. */
  boolean isPartial() {
    return isPartial;
  }

  /** Chooses the members, and has them listed. */
  void begin(List<ReplicaState> replicas, long tick) {
    begunTick = Math.min(begunTick, tick);
    listingTick = tick;
    int far = members.size();
    for (ReplicaState replica : replicas) {
      if (purpose == Purpose.START && replica.catalog().isStale() && !replica.isDown()) {
        members.add(replica);
      }
      if (replica.isBehindMirror()) {
        continue; // only the search before a gap adds some
      }
      boolean isUnknown = !replica.catalog().isListed() || !replica.source().hasNotices();
      boolean isPartner = replica.isDown()
          ? !replica.catalog().wasEverListed() && replica.wasUpWithin(UNANSWERED_MILLIS)
          : isUnknown || (purpose == Purpose.HOLE && far++ < ReplicaSet.PARTNERS_MAX);
      if (replica.isConnected() || (isPartner && purpose != Purpose.LOCAL)) {
        members.add(replica);
      }
    }
    members.forEach(member -> member.joinedRound(topics));
  }

  /** Finishes it if no member holds it any more. */
  boolean tryFinish(boolean hasLinks, long now) {
    members.addAll(members.stream()
        .flatMap(member -> member.secondaries().stream())
        .filter(one -> !one.catalog().isListed())
        .toList());
    members.removeIf(member -> member.catalog().wasListedAfter(listingTick));
    if (members.stream().anyMatch(member -> holds(member, hasLinks, now))) {
      return false;
    }
    isPartial = members.stream().anyMatch(ReplicaState::isConnected);
    doneAt = now;
    members.clear();
    waiters.forEach(TaskScheduler.Task::soon);
    waiters.clear();
    return true;
  }

  private boolean holds(ReplicaState member, boolean hasLinks, long now) {
    if (!member.isTrusted()) {
      return false;
    }
    if (member.isDown()) {
      boolean mayHaveNews = purpose == Purpose.HOLE || !member.catalog().wasEverListed();
      return mayHaveNews
          && (member.isDurable() || !hasLinks)
          && member.wasUpWithin(UNANSWERED_MILLIS);
    }
    if (purpose == Purpose.HOLE
        || !member.catalog().isListed()
        || !member.source().hasNotices()
        || !member.catalog().isReading()) {
      return true;
    }
    long waited = now - member.catalog().readSince();
    return member.catalog().isStale()
        ? purpose != Purpose.RUN_ORDER || waited < RUN_ORDER_MILLIS
        : waited < IN_SYNC_MILLIS;
  }
}
