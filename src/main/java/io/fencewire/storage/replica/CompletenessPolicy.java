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
 * Decides what a replay, a reader or a table waits for, for whom, and how long. No other class creates a {@link
 * CursorWait}. It has no state, and times are in milliseconds.
 *
 * <p>A <em>round</em> reads the catalogs of its members. A cursor has one when it opens, one before a gap, and one before
 * an author's new run. {@link #forCursor} gives the first wait that applies, which the log and the admin port show.
 *
 * <table>
 *   <caption>Whom each reason waits for</caption>
 *   <tr><th>reason<th>waits for<th>decided in
 *   <tr><td>UPLINK<td>any of this device's gateways, to reach a hub<td>{@link #beforeRound}
 *   <tr><td>FIRST_PEER<td>any peer, while this node has none or is still connecting<td>{@link #beforeRound}, {@link #beforeHoleRound}
 *   <tr><td>SEARCH<td>the peers, to find replicas; then each hub of the round, to name holders, and those holders<td>{@link #beforeRound}, {@link #forRound}, {@link #beforeGap}
 *   <tr><td>CATALOG<td>each member of the round, as {@link SyncRound} lists them; before a gap, any new replica<td>{@link #forCatalog}, {@link #beforeGap}
 *   <tr><td>SUBSCRIBER<td>the application<td>{@link #forCursor}
 *   <tr><td>READ_RIGHT<td>the network's owner, to grant the topic to this node or to an uplink<td>{@link #forReadRight}, {@link #forUplinkRight}
 *   <tr><td>EARLIER_RUN<td>the node from which a new run came, or else the hubs; the author, if it is a new peer; then gossip's peers<td>{@link #forEarlierRun}
 *   <tr><td>TRANSFER<td>any replica that lists the next batch, and this node's validator and disk<td>{@link #forTransfer}
 *   <tr><td>GRACE_PERIOD<td>such a replica or member that is out of reach; any peer, if the last has left<td>{@link #forTransfer}, {@link #forCatalog}, {@link #beforeHoleRound}
 *   <tr><td>LIVE_REPAIR<td>the peers that gossip has asked for a batch<td>{@link #beforeGap}, {@link #forLiveRepair}
 *   <tr><td>DEFERRED<td>the batch's author, while a hub's retention rule still expects it for this reader; a group's silent hub<td>{@link #beforeGap}
 *   <tr><td>MANIFEST<td>any peer that has the manifest<td>{@link #FOR_MANIFEST}
 *   <tr><td>DISK<td>this node, to read and deliver what it stores<td>{@link #forCursor}
 * </table>
 *
 * <p>A wait for a replica may have no deadline. It still ends when that replica is lost, or has wasted {@link
 * ReplicaReputation#WASTE_MAX} in failed requests. Only a refusal for lack of rights is awaited without end, until both
 * nodes have the same policy.
 */
public final class CompletenessPolicy {
  /** For this long after a replica is lost, what it listed holds back gaps and "caught up". */
  static final long GRACE_MILLIS = 30_000;

  /** For this long a finished round may justify a gap. */
  public static final long ROUND_VALID_MILLIS = 10_000;

  /** An older round is repeated once before a gap of evicted batches: no edge peer announces what this node has had. */
  public static final long ROUND_RECENT_MILLIS = 1_000;

  /** A replica that was lost before it answered holds a round for this long. */
  static final long UNANSWERED_MILLIS = 10_000;

  /** How long a node that has just started may need for its first peer. */
  public static final long FIRST_PEER_MILLIS = 15_000;

  /** How long a hub may need to admit a fleet that starts at once. */
  private static final long ADMISSION_MILLIS = 180_000;

  /** Rounds other than a START round wait this long for a peer that is being dialled. */
  private static final long DIAL_MILLIS = 3_000;

  // More peers are expected for this long after the latest, and at most this long after the first.
  private static final long GATHER_MILLIS = 1_000;
  private static final long GATHER_MILLIS_MAX = 3_000;

  /** A replica that is in sync and has sent no notice holds a round for no longer, except before a gap. */
  private static final long IN_SYNC_MILLIS = 500;

  /** The round before an author's new run waits no longer for the catalog of a replica that was listed before. */
  private static final long RUN_ORDER_MILLIS = 5_000;

  /** Live batches overtake each other. A hole that is younger than this starts no round. */
  private static final long REORDER_MILLIS = 400;

  /** After its round, a hole waits for gossip's repair, first catalogs and a lookup until it is this old. */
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
   * @param aloneSince when it last went from one to none; 0, the start of the node, if it never did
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
        .withDeadline(gatheredAt(links.firstAt, links.latestAt), now);
  }

  /** What a device's round waits for, if its gateways have had no hub since this time. */
  private static CursorWait forUplink(Purpose purpose, long lostAt, long now) {
    long millis = switch (purpose) {
      case START, LAST -> FIRST_PEER_MILLIS;
      case HOLE -> UPLINK_GAP_MILLIS;
      case LOCAL, RUN_ORDER -> 0;
    };
    return CursorWait.of(UPLINK).withDeadline(lostAt + millis, now);
  }

  /**
   * What a round waits for before it chooses its members.
   *
   * @param awaitsAdmission whether a hub may be about to admit this node. "Caught up" then waits longer
   * @param isFailing whether the last attempt at a lookup has failed
   * @param needsLookup whether the round needs a lookup that began later than the last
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
            .withDeadline(links.aloneSince + ADMISSION_MILLIS, now))
        .then(forPeers(purpose, links, lookup, now))
        .then(when(needsLookup, SEARCH));
  }

  /**
   * What a round waits for once it has begun.
   *
   * @param unlisted the members whose catalogs have not arrived since then
   * @param asked the hubs that have yet to name the holders of what they lack, and the named holders that are unlisted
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
            .then(CursorWait.of(FIRST_PEER).withDeadline(links.aloneSince + dialMillis, now));
      case DONE -> forMorePeers(links, now);
      case SETTLED -> READY;
    };
  }

  /**
   * What a round waits for while a member has not answered it.
   */
  static CursorWait forCatalog(Purpose purpose, ReplicaState member, boolean hasLinks, long now) {
    CatalogProgress catalog = member.catalog();
    if (!member.isTrusted()) {
      return READY;
    }
    if (member.isDown()) {
      boolean mayHaveNews = purpose == Purpose.HOLE || !catalog.wasEverListed();
      return when(mayHaveNews && (member.isDurable() || !hasLinks), GRACE_PERIOD)
          .withDeadline(member.lostAt() + UNANSWERED_MILLIS, now)
          .on(member);
    }
    CursorWait wait = CursorWait.of(CATALOG).on(member);
    boolean mayUseLastListing =
        purpose != Purpose.HOLE && catalog.isListed() && catalog.isReading();
    if (mayUseLastListing && !catalog.isStale()) {
      return wait.withDeadline(catalog.readSince() + IN_SYNC_MILLIS, now);
    }
    return mayUseLastListing && purpose == Purpose.RUN_ORDER
        ? wait.withDeadline(catalog.readSince() + RUN_ORDER_MILLIS, now)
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
                .withDeadline(source.lostAt() + GRACE_MILLIS, now)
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
  public static CursorWait beforeHoleRound(Hole hole, Links links, Lookup lookup, long now) {
    CursorWait reorder =
        when(hole.isPending, LIVE_REPAIR).withDeadline(hole.since + REORDER_MILLIS, now);
    if (links.count > 0) {
      return reorder;
    }
    return reorder
        .then(when(hole.mayBeAtPeer && links.aloneSince != 0, GRACE_PERIOD)
            .withDeadline(links.aloneSince + GRACE_MILLIS, now))
        .then(when(hole.mayBeAtPeer, FIRST_PEER)
            .withDeadline(links.resumedAt + FIRST_PEER_MILLIS, now))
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
            .withDeadline(hole.since + GAP_HOLD_MILLIS + 1, now))
        .then(CursorWait.of(DEFERRED).withDeadline(hole.deferredSince + DEFERRED_MILLIS, now));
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
