package io.fencewire.storage.replica;

import static io.fencewire.bus.message.WaitReason.CATALOG;
import static io.fencewire.bus.message.WaitReason.DEFERRED;
import static io.fencewire.bus.message.WaitReason.DISK;
import static io.fencewire.bus.message.WaitReason.EARLIER_RUN;
import static io.fencewire.bus.message.WaitReason.FIRST_PEER;
import static io.fencewire.bus.message.WaitReason.GRACE_PERIOD;
import static io.fencewire.bus.message.WaitReason.LIVE_REPAIR;
import static io.fencewire.bus.message.WaitReason.MANIFEST;
import static io.fencewire.bus.message.WaitReason.READ_RIGHT;
import static io.fencewire.bus.message.WaitReason.SEARCH;
import static io.fencewire.bus.message.WaitReason.SUBSCRIBER;
import static io.fencewire.bus.message.WaitReason.TRANSFER;
import static io.fencewire.bus.message.WaitReason.UPLINK;
import static io.fencewire.storage.replica.CursorWait.READY;
import static io.fencewire.storage.replica.CursorWait.when;

import io.fencewire.peer.PeerId;
import io.fencewire.storage.replica.SyncRound.Purpose;
import java.util.Collection;
import java.util.Comparator;
import java.util.List;
import java.util.function.BooleanSupplier;
import org.jspecify.annotations.Nullable;

/**
 * Answers one question: can more messages still arrive? If so, it says what a cursor waits for, and for whom. No other
 * class creates a {@link CursorWait}. It has no state, and times are in milliseconds.
 *
 * <p>{@link #forCursor} gives the wait that the log and the admin port show. It is the first of these:
 *
 * <ol>
 *   <li>The cursor's first round. It begins after {@link #beforeRound}, and ends after {@link #forRound}. Its members
 *       are the peers, the replicas whose catalogs are unknown, a gateway's hubs, and the holders that hubs name.
 *   <li>The subscriber.
 *   <li>{@link #forReadRight} and {@link #forUplinkRight}.
 *   <li>The log that has waited longest: {@link #forEarlierRun} at its start; {@link #forTransfer} at a listed batch;
 *       {@link #beforeGapRound}, another round and {@link #beforeGap} at an unlisted one; {@link #FOR_MANIFEST}.
 *   <li>{@link #forLiveRepair}: what only gossip can bring.
 *   <li>The disk.
 * </ol>
 */
public final class CompletenessPolicy {
  /** For this long after a replica is lost, what it listed holds back gaps and "caught up". */
  static final long GRACE_MILLIS = 30_000;

  /** For this long a finished round may justify a gap. */
  public static final long ROUND_VALID_MILLIS = 10_000;

  /** A replica that was lost before it answered holds a round for this long. */
  static final long UNANSWERED_MILLIS = 10_000;

  /** How long a node that has just started may need for its first peer. */
  public static final long FIRST_PEER_MILLIS = 15_000;

  /** How long a hub may need to admit a fleet that starts at once. */
  private static final long ADMISSION_MILLIS = 180_000;

  /** Rounds other than for "caught up" wait this long for a peer that is being dialled. */
  private static final long DIAL_MILLIS = 3_000;

  // More peers are expected for this long after the latest, and at most this long after the first.
  private static final long GATHER_MILLIS = 1_000;
  private static final long GATHER_MILLIS_MAX = 3_000;

  /** A replica that is in sync and has sent no notice holds a round for no longer. */
  private static final long IN_SYNC_MILLIS = 500;

  /** A replica that was listed before holds back an author's new run for no longer. */
  private static final long RUN_ORDER_MILLIS = 5_000;

  /** Live batches overtake each other. A hole that is younger than this starts no round. */
  private static final long REORDER_MILLIS = 400;

  /** Peers that keep connecting, and gossip's repair, hold a gap back for no longer. */
  private static final long GAP_HOLD_MILLIS = 120_000;

  /** A gap waits this long for a gateway that has lost its hubs, as for a silent peer. */
  private static final long UPLINK_GAP_MILLIS = 90_000;

  /** A hole that a refusing rule expects waits for no longer. Its author may be gone for good, and later messages wait too. */
  static final long DEFERRED_MILLIS = 600_000;

  /** A round that has not begun. */
  static final CursorWait FOR_SEARCH = CursorWait.of(SEARCH);

  /** A log whose next batches, or whose end, a replica lists. {@link #forTransfer} names the replica. */
  public static final CursorWait FOR_TRANSFER = CursorWait.of(TRANSFER);

  /** A log whose next batch can't be judged without a manifest. */
  public static final CursorWait FOR_MANIFEST = CursorWait.of(MANIFEST);

  /** A table's log with a hole that gossip still expects to fill. */
  public static final CursorWait FOR_GOSSIP = CursorWait.of(LIVE_REPAIR);

  /**
   * The node's gossip links.
   *
   * @param firstAt when it last went from none to one
   * @param latestAt when it last got one
   * @param aloneSince when it last went from one to none; 0 if never
   * @param resumedAt when the process started, or continued after a suspension
   * @param uplinkLostAt since when a device's gateways have had no hub; long ago if they have one
   */
  record Links(
      int count, long firstAt, long latestAt, long aloneSince, long resumedAt, long uplinkLostAt) {}

  /** The last lookup of replicas, since the node got its first link or lost its last. */
  public enum Lookup {
    /** None has finished. */
    PENDING,
    /** It had no peer to ask, but the node knows an address. */
    DIALING,
    /** It has finished. More peers may come. */
    DONE,
    /** It has shown that no further peer is to be expected. */
    SETTLED
  }

  /**
   * Batches at a cursor's offset that no replica lists.
   *
   * @param isPending whether gossip still expects the first
   * @param isInsideLog whether the cursor has delivered earlier ones
   * @param mayBeAtPeer false for an own log, and for the expired start of a log
   * @param deferredSince since when a reader has waited for them, if a refusing rule still expects them; else long ago
   */
  public record Hole(
      long since,
      boolean isPending,
      boolean isInsideLog,
      boolean mayBeAtPeer,
      long deferredSince) {}

  private CompletenessPolicy() {}

  /**
   * Why a cursor is not caught up, or why one of its logs has stopped.
   *
   * @param needsDisk whether it reads from disk, or has not got through what is stored
   */
  public static CursorWait forCursor(
      CursorWait round,
      boolean isSubscriberBehind,
      CursorWait rights,
      CursorWait log,
      CursorWait repair,
      boolean needsDisk) {
    return round
        .then(when(isSubscriberBehind, SUBSCRIBER))
        .then(rights)
        .then(log)
        .then(repair)
        .then(when(needsDisk, DISK));
  }

  /** What a cursor waits for if this node may read none of its topics. */
  public static CursorWait forReadRight(boolean isDenied) {
    return when(isDenied, READ_RIGHT);
  }

  /**
   * What a cursor waits for if no uplink may read one of its topics.
   *
   * @param isAlone whether the uplinks forward nothing anyway. Then the cursor must be able to start, as if offline
   */
  public static CursorWait forUplinkRight(PeerId uplink, boolean isAlone, long openedAt) {
    return new CursorWait(
        READ_RIGHT, isAlone ? openedAt + FIRST_PEER_MILLIS : CursorWait.NO_TIMEOUT, uplink);
  }

  /** Until when the first peers are still connecting. They may know more than the very first. */
  public static long gatheredAt(long firstPeerAt, long latestPeerAt) {
    return Math.min(firstPeerAt + GATHER_MILLIS_MAX, latestPeerAt + GATHER_MILLIS);
  }

  static CursorWait forMorePeers(Links links, long now) {
    return when(links.count > 0, FIRST_PEER)
        .limitTo(gatheredAt(links.firstAt, links.latestAt), now);
  }

  /** What a device's round waits for, if its gateways have had no hub since this time. */
  private static CursorWait forUplink(Purpose purpose, long lostAt, long now) {
    long millis = switch (purpose) {
      case START, LAST -> FIRST_PEER_MILLIS;
      case HOLE -> UPLINK_GAP_MILLIS;
      case LOCAL, RUN_ORDER -> 0;
    };
    return CursorWait.of(UPLINK).limitTo(lostAt + millis, now);
  }

  /**
   * What a round waits for before it chooses its members.
   *
   * @param awaitsAdmission whether a hub may be about to admit this node. "Caught up" then waits longer
   * @param isFailing whether the last attempt at a lookup has failed
   * @param needsLookup whether the last lookup did not cover the round's topics
   */
  static CursorWait beforeRound(
      Purpose purpose,
      Links links,
      boolean awaitsAdmission,
      Lookup lookup,
      boolean isFailing,
      boolean needsLookup,
      long now) {
    if (purpose == Purpose.LOCAL || (purpose == Purpose.RUN_ORDER && isFailing)) {
      return READY;
    }
    return forUplink(purpose, links.uplinkLostAt, now)
        .then(when(purpose == Purpose.START && links.count == 0 && awaitsAdmission, FIRST_PEER)
            .limitTo(links.aloneSince + ADMISSION_MILLIS, now))
        .then(forPeers(purpose, links, lookup, now))
        .then(when(needsLookup, SEARCH));
  }

  /**
   * What a round waits for once it has begun.
   *
   * @param unlisted the members whose catalogs have not arrived since then
   * @param asked the hubs that have yet to name the holders of what they lack
   */
  static CursorWait forRound(
      Purpose purpose,
      Links links,
      Collection<ReplicaState> unlisted,
      List<ReplicaState> asked,
      long now) {
    return forUplink(purpose, links.uplinkLostAt, now)
        .then(unlisted.stream()
            .map(member -> forCatalog(purpose, member, links.count > 0, now))
            .reduce(READY, CursorWait::then))
        .then(asked.isEmpty() ? READY : FOR_SEARCH.on(asked.get(0)));
  }

  private static CursorWait forPeers(Purpose purpose, Links links, Lookup lookup, long now) {
    long dialMillis = purpose == Purpose.START ? FIRST_PEER_MILLIS : DIAL_MILLIS;
    return switch (lookup) {
      case PENDING -> FOR_SEARCH;
      case DIALING ->
        forMorePeers(links, now)
            .then(CursorWait.of(FIRST_PEER).limitTo(links.aloneSince + dialMillis, now));
      case DONE -> forMorePeers(links, now);
      case SETTLED -> READY;
    };
  }

  /**
   * Whether a round waits for a member that has not answered it. Failed reads end a wait without a
   * timeout: they cost the replica its trust, after {@link ReplicaReputation#WASTE_MAX}.
   */
  static CursorWait forCatalog(Purpose purpose, ReplicaState member, boolean hasLinks, long now) {
    CatalogProgress catalog = member.catalog();
    if (!member.isTrusted()) {
      return READY;
    }
    if (member.isDown()) {
      boolean mayHaveNews = purpose == Purpose.HOLE || !catalog.wasEverListed();
      return when(mayHaveNews && (member.isDurable() || !hasLinks), GRACE_PERIOD)
          .limitTo(member.lostAt() + UNANSWERED_MILLIS, now)
          .on(member);
    }
    CursorWait wait = CursorWait.of(CATALOG).on(member);
    boolean mayUseLastListing = purpose != Purpose.HOLE
        && catalog.isListed()
        && member.source().hasNotices()
        && catalog.isReading();
    if (mayUseLastListing && !catalog.isStale()) {
      return wait.limitTo(catalog.readSince() + IN_SYNC_MILLIS, now);
    }
    return mayUseLastListing && purpose == Purpose.RUN_ORDER
        ? wait.limitTo(catalog.readSince() + RUN_ORDER_MILLIS, now)
        : wait;
  }

  /** Whether cursors wait for what a replica lists of this author. */
  public static boolean counts(ReplicaState replica, PeerId author) {
    return !replica.isExpelled()
        && replica.wasUpWithin(GRACE_MILLIS)
        && (!replica.isSuspect() || replica.score().hasDelivered(author));
  }

  /** What a cursor waits for at a batch that these replicas list. Ready if none of them counts. */
  static CursorWait forTransfer(List<ReplicaState> sources, PeerId author, long now) {
    return sources.stream()
        .filter(source -> counts(source, author))
        .map(source -> source.isDown()
            ? CursorWait.of(GRACE_PERIOD)
                .limitTo(source.lostAt() + GRACE_MILLIS, now)
                .on(source)
            : CursorWait.of(TRANSFER).on(source))
        .max(Comparator.comparingLong(CursorWait::until))
        .orElse(READY);
  }

  /**
   * A log's wait, with the replica if it waits for a transfer.
   *
   * @param sources the replicas that list what it needs next
   */
  public static CursorWait forLog(
      CursorWait wait, List<ReplicaState> sources, PeerId author, long now) {
    return wait.reason() == TRANSFER ? forTransfer(sources, author, now).then(wait) : wait;
  }

  /** What a hole waits for before a round looks for its batches. */
  public static CursorWait beforeGapRound(Hole hole, Links links, Lookup lookup, long now) {
    CursorWait reorder =
        when(hole.isPending, LIVE_REPAIR).limitTo(hole.since + REORDER_MILLIS, now);
    if (links.count > 0) {
      return reorder;
    }
    return reorder
        .then(when(hole.mayBeAtPeer && links.aloneSince != 0, GRACE_PERIOD)
            .limitTo(links.aloneSince + GRACE_MILLIS, now))
        .then(when(hole.mayBeAtPeer, FIRST_PEER).limitTo(links.resumedAt + FIRST_PEER_MILLIS, now))
        .then(hole.isInsideLog ? forPeers(Purpose.START, links, lookup, now) : READY);
  }

  /**
   * What a hole waits for once its round is due. Then it is a gap.
   *
   * @param hasUnlisted whether the first catalog of a reachable replica is still to come
   */
  public static CursorWait beforeGap(
      Hole hole,
      CursorWait round,
      CursorWait rights,
      Lookup lookup,
      boolean hasUnlisted,
      long now) {
    return round
        .then(rights)
        .then(when(hole.isPending, LIVE_REPAIR)
            .then(when(hasUnlisted, CATALOG))
            .then(when(lookup == Lookup.PENDING, SEARCH))
            .limitTo(hole.since + GAP_HOLD_MILLIS + 1, now))
        .then(CursorWait.of(DEFERRED).limitTo(hole.deferredSince + DEFERRED_MILLIS, now));
  }

  /**
   * What an author's new run waits for: the round that looks for the earlier ones, the path to the author, and gossip.
   *
   * @param source the node on that path that has yet to answer; null if none has
   * @param needsGossip whether a peer may have batches that no catalog of the round has shown
   */
  public static CursorWait forEarlierRun(
      CursorWait round,
      @Nullable ReplicaState source,
      boolean needsGossip,
      BooleanSupplier isExpected) {
    CursorWait wait =
        round.then(source == null ? READY : CursorWait.of(EARLIER_RUN).on(source));
    return wait.isReady() ? when(needsGossip && isExpected.getAsBoolean(), EARLIER_RUN) : wait;
  }

  /** The last wait before "caught up": repairs that began before the round ended. */
  public static CursorWait forLiveRepair(
      Purpose purpose, boolean needsGossip, BooleanSupplier isRepairing) {
    return when(purpose != Purpose.LOCAL && needsGossip && isRepairing.getAsBoolean(), LIVE_REPAIR);
  }
}
