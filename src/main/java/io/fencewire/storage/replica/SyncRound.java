package io.fencewire.storage.replica;

import io.fencewire.peer.PeerId;
import java.util.HashSet;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Objects;
import java.util.Set;
import org.jspecify.annotations.Nullable;

/**
 * One comparison with the replicas that were present when it began. Its members are:
 *
 * <ul>
 *   <li>the peers and this node's other JVMs, except a large fleet's devices that have reported no change;
 *   <li>a gateway's hubs, and other replicas whose catalogs are unknown;
 *   <li>the holders that hubs name, and the further JVMs of all those;
 *   <li>before a gap, also what a search of the network finds, and the authors of the holes.
 * </ul>
 */
public final class SyncRound {
  /** What a round is for. */
  public enum Purpose {
    /** "Caught up". It waits for the first peer and the first search. */
    START,
    /** The start of {@code From.last}. */
    LAST,
    /** A start that the local store can answer. It waits for neither. */
    LOCAL,
    /** An author's new run waits for the ends of the earlier ones. */
    RUN_ORDER,
    /** A gap. It has a search of its own. */
    HOLE
  }

  public final Purpose purpose;
  final Set<String> topics = new LinkedHashSet<>();

  /** The authors of the logs with holes. */
  final Set<PeerId> authors = new LinkedHashSet<>();

  /** Those of them that are awaited although they don't respond, because this store has not had their batches. */
  final Set<PeerId> awaitedAuthors = new HashSet<>();

  final Set<ReplicaState> members = new LinkedHashSet<>();

  private final Set<TaskScheduler.Task> waiters = new LinkedHashSet<>();

  /** It covers what was seen before this tick. Until it has begun, that is everything. */
  long begunTick = Long.MAX_VALUE;

  /** Whether the node had a peer each time that it was asked for. */
  boolean hadPeers = true;

  private @Nullable HolderSearch search;
  private long listingTick;
  private long doneAt = Long.MAX_VALUE;
  private boolean isPartial;
  private CursorWait wait = CompletenessPolicy.FOR_SEARCH;

  SyncRound(Purpose purpose) {
    this.purpose = purpose;
  }

  /** What it waits for. If it is not finished, the task runs when it is. */
  public CursorWait await(TaskScheduler.Task task) {
    if (!wait.isReady()) {
      waiters.add(task);
    }
    return wait;
  }

  public CursorWait currentWait() {
    return wait;
  }

  public long begunTick() {
    return begunTick;
  }

  /** Takes what it waits for before it begins. Returns whether it may begin. */
  boolean admit(CursorWait before) {
    wait = before.isReady() ? CompletenessPolicy.FOR_SEARCH : before;
    return before.isReady();
  }

  /** Whether it finished before this time. */
  public boolean wasDoneBefore(long time) {
    return doneAt < time;
  }

  /** Whether a peer may have batches that no catalog has shown: it did not answer, or can't. */
  public boolean needsGossip(ReplicaSet replicas) {
    return isPartial || replicas.hasGossipOnlyPeer();
  }

  /** Chooses the members, and has them listed. */
  void begin(ReplicaSet replicas, HolderSearch holders, long tick) {
    search = holders;
    begunTick = Math.min(begunTick, tick);
    listingTick = tick;
    int far = members.size();
    boolean hasFleet =
        replicas.all().stream().filter(replicas.topology()::isOfFleet).count()
            > ReplicaSet.PARTNERS_MAX;
    for (ReplicaState replica : replicas.all()) {
      if (hasFleet && isDeviceWithoutNews(replica, replicas) && !authors.contains(replica.peer())) {
        continue; // else each round would cost every device a catalog read
      }
      if (purpose == Purpose.START && replica.catalog().isStale() && !replica.isDown()) {
        members.add(replica);
      }
      if (replicas.topology().isRedundant(replica)) {
        continue; // only the search before a gap adds some
      }
      boolean isPartner = replica.isDown()
          ? !replica.catalog().wasEverListed()
              && replica.wasUpWithin(CompletenessPolicy.UNANSWERED_MILLIS)
          : !replica.catalog().isListed()
              || (purpose == Purpose.HOLE && far++ < ReplicaSet.PARTNERS_MAX);
      if (replica.isConnected() || (isPartner && purpose != Purpose.LOCAL)) {
        members.add(replica);
      }
    }
    members.forEach(member -> member.catalog().requested());
  }

  private static boolean isDeviceWithoutNews(ReplicaState replica, ReplicaSet replicas) {
    return replicas.topology().isOfFleet(replica)
        && replica.catalog().isListed()
        && !replica.catalog().isStale();
  }

  /** Finishes it if no member holds it any more. Else the task runs when its search for holders has ended. */
  boolean tryFinish(TaskScheduler.Task task, ReplicaSet replicas, long now) {
    HolderSearch holders = Objects.requireNonNull(search);
    members.addAll(holders.replicas());
    members.addAll(members.stream()
        .flatMap(member -> member.secondaries().stream())
        .filter(one -> !one.catalog().isListed())
        .toList());
    members.stream().filter(holders.isAsked).forEach(hub -> holders.add(hub, listingTick));
    List<ReplicaState> unanswered = holders.await(task);
    members.removeIf(member -> member.catalog().wasListedAfter(listingTick));
    // The connection of a device that has lost its link stays open for a minute.
    members.removeIf(member -> member.isUnresponsive()
        && isDeviceWithoutNews(member, replicas)
        && !awaitedAuthors.contains(member.peer()));
    wait = CompletenessPolicy.forRound(purpose, replicas.links(), members, unanswered, now);
    if (!wait.isReady()) {
      return false;
    }
    isPartial = members.stream().anyMatch(ReplicaState::isConnected);
    doneAt = now;
    members.clear();
    search = null;
    waiters.forEach(TaskScheduler.Task::soon);
    waiters.clear();
    return true;
  }
}
