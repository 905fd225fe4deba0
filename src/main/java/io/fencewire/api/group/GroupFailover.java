package io.fencewire.api.group;

import io.fencewire.bus.DiskCondition;
import io.fencewire.peer.PeerId;
import io.fencewire.protocol.wire.GroupMessage.HubPhase;
import io.fencewire.protocol.wire.GroupMessage.HubStatus;
import java.util.ArrayList;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import org.jspecify.annotations.Nullable;

/**
 * Decides whether this hub delivers a group's messages, from what the other hubs say. It needs no majority, so each side
 * of a partition may have an active hub. Times are in milliseconds.
 *
 * <ul>
 *   <li>A hub <em>wants</em> to deliver while instances ask it. If they ask nobody, and no hub is silent, the active or
 *       else the first hub wants to, so that messages expire and health reports the missing instances.
 *   <li>A hub whose disk fails or hangs does not want to deliver, if it hears another one whose disk works.
 *       One that hangs delivers nothing anyway, so it also leaves its instances to a hub that it does not hear.
 *   <li>It <em>claims</em> the group if no other hub is active, and withdraws if an earlier one claims it too.
 *   <li>It becomes <em>active</em> when each other hub is silent, or has answered the claim as a standby with nothing left
 *       to send. So two hubs that reach each other never begin together.
 *   <li>It <em>drains</em> when it no longer wants to deliver, or meets a hub that has taken over later. A hub that returns
 *       stays a standby, because each change costs a pause.
 * </ul>
 */
final class GroupFailover {
  /** A hub that was not heard for this long is not awaited. */
  static final long SILENCE_MILLIS = 6_000;

  /** A join counts for this long. An instance may wait 5 s for a lost hub, and 1 s more before it asks again. */
  private static final long ASKED_MILLIS = 7_000;

  /** Longer than this between two steps, the process was paused, and could hear nobody. */
  private static final long PAUSE_MILLIS = 3_000;

  /** A live hub sends its status more often than this. */
  private static final long FRESH_MILLIS = 1_500;

  /** A hub answers for a group before replication has read its catalog. That gets this long. */
  private static final long RETURN_MILLIS = 30_000;

  private static final long NEVER = Long.MIN_VALUE / 2;

  private final PeerId self;
  private final long run;
  private final long createdAt;
  private final Map<PeerId, OtherHub> others = new LinkedHashMap<>();
  private HubPhase phase = HubPhase.DRAINING; // a call of an earlier run may still begin
  private int rank;
  private boolean isEligible;
  private boolean knowsAll;
  private boolean isLeaving;
  private boolean isNew;
  private boolean isAsked;
  private DiskCondition disk = DiskCondition.WORKING;
  private long sequence;
  private long claimSequence;
  private long term;
  private long askedAt = NEVER;
  private long steppedAt;
  private long listeningSince;
  private long groupCreatedAt = Long.MAX_VALUE;

  /** What is known of another hub. */
  private static final class OtherHub {
    private @Nullable HubStatus status;
    private long heardAt;
    private long refusedAt = NEVER;
    private long returnedAt;
    // The last own status that it has answered as a standby with nothing left to send.
    private long yieldedTo = -1;

    private OtherHub(long now) {
      heardAt = now;
      returnedAt = now;
    }
  }

  /** The status of a hub that is not silent. */
  private record LiveHub(PeerId identity, HubStatus status, long heardAt) {}

  /** With {@code isNew}, this hub has just created the group's reader. */
  GroupFailover(PeerId self, long run, boolean isNew, long now) {
    this.self = self;
    this.run = run;
    this.isNew = isNew;
    this.createdAt = now;
    this.steppedAt = now;
    this.listeningSince = now;
  }

  /**
   * Sets the group's hubs. This hub delivers only while it is one of them.
   *
   * @param isListed false for the hubs of a role, which their identities order
   * @param isComplete false if there may be hubs that this one has not met
   */
  void setHubs(List<PeerId> hubs, boolean isListed, boolean isComplete, long now) {
    isEligible = hubs.contains(self);
    knowsAll = isComplete;
    rank = isListed ? Math.max(0, hubs.indexOf(self)) : 0;
    others.keySet().retainAll(hubs);
    hubs.stream()
        .filter(hub -> !hub.equals(self))
        .forEach(hub -> others.computeIfAbsent(hub, met -> new OtherHub(now)));
  }

  HubPhase phase() {
    return phase;
  }

  /** Whether no hub is known to have had the group before, or to have run it. */
  boolean isNew() {
    return isNew;
  }

  /** The next status to send. */
  HubStatus status(long now) {
    return new HubStatus(
        run, ++sequence, phase, term, rank, isAsked, isNew ? now - createdAt : -1, isStalled());
  }

  void setDisk(DiskCondition condition) {
    disk = condition;
  }

  private boolean isStalled() {
    return disk != DiskCondition.WORKING;
  }

  /** Whether this hub, or another one that is not silent, has said that its disk fails or hangs. */
  boolean isStalled(PeerId hub, long now) {
    return hub.equals(self)
        ? isStalled()
        : live(now).stream().anyMatch(one -> one.identity.equals(hub) && one.status.isStalled());
  }

  /** An instance that may join has tried to. */
  void asked(long now) {
    askedAt = now;
  }

  /** The hub is shutting down. */
  void leave() {
    isLeaving = true;
  }

  /** Takes the status of a request or a reply. Returns false if it is outdated, or not that of a hub. */
  boolean heard(PeerId hub, HubStatus status, long now) {
    OtherHub other = others.get(hub);
    HubStatus last = other == null ? null : other.status;
    if (other == null
        || (last != null && last.run() == status.run() && last.sequence() > status.sequence())) {
      return false;
    }
    boolean isNewRun = last == null || last.run() != status.run();
    if (isNewRun) {
      other.yieldedTo = -1;
    }
    if (isNewRun || now - other.heardAt >= SILENCE_MILLIS) {
      other.returnedAt = now;
    }
    other.status = status;
    other.heardAt = now;
    isNew &= status.newMillis() >= 0;
    if (phase != HubPhase.ACTIVE) {
      term = Math.max(term, status.term());
    }
    return true;
  }

  /** A hub has answered that it does not share the group. It is silent for a takeover, but its messages can be fetched. */
  void refused(PeerId hub, long now) {
    OtherHub other = others.get(hub);
    if (other != null) {
      other.returnedAt = isAbsent(other, now) ? now : other.returnedAt;
      other.refusedAt = now;
    }
  }

  /** A hub that refuses is asked less often than one that shares the group. */
  private boolean isAbsent(OtherHub other, long now) {
    return isSilent(other, now) && now - other.refusedAt >= 2 * SILENCE_MILLIS;
  }

  /** A hub has answered an own status, and has nothing left to send. */
  void flushed(PeerId hub, HubStatus asked, HubStatus answer) {
    OtherHub other = others.get(hub);
    if (other != null && answer.phase() == HubPhase.STANDBY) {
      other.yieldedTo = asked.sequence();
    }
  }

  /** A hub can't take this one's updates. It is not awaited, though what it says still counts. */
  void excuse(PeerId hub) {
    OtherHub other = others.get(hub);
    if (other != null) {
      other.yieldedTo = sequence + 1;
    }
  }

  /**
   * Takes the steps that are due. Call it at each tick, and after each event.
   *
   * @param isBusy whether the reader runs, or a call that this hub has assigned may still begin
   */
  void step(boolean hasInstances, boolean isBusy, long now) {
    if (now - steppedAt > PAUSE_MILLIS) {
      listeningSince = now;
    }
    steppedAt = now;
    isAsked = hasInstances || now - askedAt < ASKED_MILLIS;
    List<LiveHub> live = live(now);
    boolean wants = wants(live);
    if (phase == HubPhase.ACTIVE && (!wants || live.stream().anyMatch(this::supersedes))) {
      phase = HubPhase.DRAINING;
    }
    if (phase == HubPhase.ACTIVE || (phase == HubPhase.DRAINING && isBusy)) {
      return;
    }
    if (isLeaving) {
      phase = HubPhase.STOPPED;
    } else if (!wants || live.stream().anyMatch(this::blocksClaim)) {
      phase = HubPhase.STANDBY;
    } else {
      if (phase != HubPhase.CLAIMING) {
        phase = HubPhase.CLAIMING;
        claimSequence = sequence + 1;
      }
      if (isClaimAnswered(live, now)) {
        activate(live);
      }
    }
  }

  private List<LiveHub> live(long now) {
    List<LiveHub> live = new ArrayList<>();
    others.forEach((hub, other) -> {
      if (other.status != null && !isSilent(other, now)) {
        live.add(new LiveHub(hub, other.status, other.heardAt));
      }
    });
    return live;
  }

  private boolean isSilent(OtherHub other, long now) {
    return (other.status != null && other.status.phase() == HubPhase.STOPPED)
        || now - Math.max(other.heardAt, listeningSince) >= SILENCE_MILLIS;
  }

  private boolean wants(List<LiveHub> live) {
    if (!isEligible
        || isLeaving
        || (isStalled() && live.stream().anyMatch(one -> !one.status.isStalled()))
        || (disk == DiskCondition.HANGING && live.size() < others.size())) {
      return false;
    }
    return isAsked
        || (live.size() == others.size()
            && (knowsAll || !isNew)
            && live.stream().noneMatch(one -> one.status.isAsked())
            && (phase == HubPhase.ACTIVE
                || live.stream()
                    .filter(one -> isStalled() || !one.status.isStalled())
                    .noneMatch(this::isEarlier)));
  }

  /** Each hub states its own rank, so two hubs agree on their order even if their lists differ. */
  private boolean isEarlier(LiveHub other) {
    return other.status.rank() != rank
        ? other.status.rank() < rank
        : other.identity.compareTo(self) < 0;
  }

  private boolean supersedes(LiveHub other) {
    return other.status.phase() == HubPhase.ACTIVE
        && (other.status.term() != term ? other.status.term() > term : isEarlier(other));
  }

  private boolean blocksClaim(LiveHub other) {
    return other.status.phase() == HubPhase.ACTIVE
        || (other.status.phase() == HubPhase.CLAIMING && isEarlier(other));
  }

  /** A hub that has heard no other with the group gives those that it has not met time to appear. */
  private boolean isClaimAnswered(List<LiveHub> live, long now) {
    return (knowsAll || (!isNew && !live.isEmpty()) || now - createdAt >= SILENCE_MILLIS)
        && others.values().stream()
            .allMatch(other -> isSilent(other, now) || other.yieldedTo >= claimSequence);
  }

  private void activate(List<LiveHub> live) {
    if (isNew && knowsAll && live.size() == others.size()) {
      groupCreatedAt = live.stream()
          .mapToLong(one -> one.heardAt - one.status.newMillis())
          .reduce(createdAt, Math::min);
    }
    isNew = false;
    term++;
    phase = HubPhase.ACTIVE;
  }

  /** When the first hub has created the group, if it was new on all hubs when this one became active; else {@link Long#MAX_VALUE}. */
  long groupCreatedAt() {
    return groupCreatedAt;
  }

  /** What another hub has last said that it does; null if it is silent, or has not been heard yet. */
  @Nullable
  HubPhase phaseOf(PeerId hub, long now) {
    OtherHub other = others.get(hub);
    return other == null || other.status == null || isSilent(other, now)
        ? null
        : other.status.phase();
  }

  /** Whether a hub has stopped, or has had its time to answer. */
  boolean isSilent(PeerId hub, long now) {
    OtherHub other = others.get(hub);
    return other == null || isSilent(other, now);
  }

  /**
   * Whether a hub may hold messages that this node has not been told of: it has been absent for less than this time, or has
   * only just returned. One that was never heard counts from when it became known.
   */
  boolean awaitsHub(long millis, long now) {
    return others.values().stream()
        .anyMatch(other -> isAbsent(other, now)
            ? now - Math.max(other.heardAt, other.refusedAt) < millis
            : now - other.returnedAt < RETURN_MILLIS);
  }

  /** Whether another hub has just said that it delivers. */
  boolean hasActiveRival(long now) {
    return others.values().stream()
        .anyMatch(other -> other.status != null
            && other.status.phase() == HubPhase.ACTIVE
            && now - other.heardAt < FRESH_MILLIS);
  }
}
