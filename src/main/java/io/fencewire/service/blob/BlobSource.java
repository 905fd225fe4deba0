package io.fencewire.service.blob;

import io.fencewire.peer.PeerId;
import io.fencewire.service.blob.BlobReply.Activity;
import io.fencewire.service.blob.BlobReply.Status;
import java.util.List;
import org.jspecify.annotations.Nullable;

/** What one fetch knows of a node that may have pieces, and when it asks that node again. */
final class BlobSource {
  /** How long a fetch relies on a node that promises pieces and makes no progress. */
  static final long STALL_MILLIS = 10_000;

  /** The same for a neighbour that claims progress and gets no piece. */
  private static final long FRUITLESS_MILLIS = 120_000;

  /** How long the first reply of a nearer node is awaited before a farther one is asked. */
  private static final long FIRST_REPLY_MILLIS = 2_000;

  /** A neighbour whose reply is this late may be switched off. */
  private static final long SILENT_MILLIS = 4_000;

  private static final long RTT_PROBE_MILLIS = 2_000;
  private static final long PAUSE_MAX_MILLIS = 10_000;
  private static final long PAUSE_MIN_MILLIS = 200;
  private static final int CORRUPT_MAX = 3;

  /** A neighbour that is so many times slower than this node gets no share. */
  private static final int SLOWER_MAX = 4;

  private static final long SLOW_MARGIN_BYTES = 1 << 20;
  /** A neighbour that sends less than this, half a megabit a second, is no better than an uplink. */
  private static final long NEIGHBOUR_BYTES_PER_MILLI = 64;

  /** The refusal of a node whose file service does not run. That node may still have the blob. */
  static final String NO_SERVICE = "it is starting or stopping";

  private static final long NEVER = Long.MIN_VALUE / 2;

  /** How near a source is, the nearest first. */
  enum Tier {
    NEIGHBOUR("the neighbour"),
    GATEWAY("the gateway"),
    /** A peer that carries every topic, or a hub of the gateway. */
    HUB("the peer"),
    /** A node that has offered or confirmed a copy. */
    SENDER("the node"),
    AUTHOR("the author"),
    /** Any other node with a directory. */
    REPLICA("the replica");

    private final String label;

    Tier(String label) {
      this.label = label;
    }
  }

  final PeerId peer;
  final TransferWindow window = new TransferWindow();
  Tier tier;
  long receivedBytes;
  /** Those that its last refusal has named. */
  List<PeerId> holders = List.of();

  private long busyMillis;
  private long receivedAt = NEVER;

  private @Nullable Status status;
  private int statusFrom;
  private String problem = "";
  private boolean hasRefused;
  private long firstAskedAt = NEVER;
  private long askedAt = NEVER;
  private boolean isAsking;
  private boolean hasReplied;
  private long dueAt = NEVER;
  private long pauseMillis;
  private long advancedAt;
  private long gainedAt;
  private long awaitedSince = NEVER;
  private boolean isStalled;
  private long progressAtStart;
  private long ownProgressAtStart;
  private int corruptPieces;
  private int corruptPiece = BlobRequest.NO_PIECE;

  BlobSource(PeerId peer, Tier tier) {
    this.peer = peer;
    this.tier = tier;
  }

  // Status requests.

  /** A node that has all is asked only to measure the round trip while it sends. */
  boolean isDue(long now) {
    return !isAsking
        && now >= dueAt
        && corruptPieces < CORRUPT_MAX
        && !(isComplete() && window.isIdle());
  }

  /** A status request leaves. Returns the piece to report as corrupt. */
  int ask(long now) {
    isAsking = true;
    askedAt = now;
    firstAskedAt = firstAskedAt == NEVER ? now : firstAskedAt;
    return corruptPiece;
  }

  /**
   * Takes the reply.
   *
   * @param from the first piece that was asked for
   * @param ownProgress the bytes that this node has received
   * @param pollMillis the pause while the node gains pieces
   */
  void replied(Status next, int from, long ownProgress, long pollMillis, long now) {
    Status last = status;
    boolean isNew =
        last == null || last.activity() != next.activity() || next.progress() < last.progress();
    boolean hasAdvanced = last != null && next.progress() > last.progress();
    if (isNew) {
      progressAtStart = next.progress();
      ownProgressAtStart = ownProgress;
    }
    if (hasAdvanced || (last == null && !hasReplied)) {
      advancedAt = now;
      isStalled = false;
    }
    if (last == null || next.pieces().stream().anyMatch(bit -> !has(from + bit))) {
      gainedAt = now;
    }
    status = next;
    statusFrom = from;
    problem = next.problem();
    hasRefused = false;
    corruptPiece = BlobRequest.NO_PIECE;
    window.measuredIdle(now - askedAt);
    isAsking = false;
    hasReplied = true;
    pauseMillis = isComplete()
        ? RTT_PROBE_MILLIS
        : isNew || hasAdvanced ? pollMillis : Math.min(RTT_PROBE_MILLIS, 2 * pauseMillis);
    dueAt = now + pauseMillis;
  }

  /**
   * The status request has brought nothing.
   *
   * @param isRefusal whether the node has said no; otherwise it may have the blob
   */
  void unanswered(String cause, boolean isRefusal, long now) {
    isAsking = false;
    failed(cause, isRefusal, now);
  }

  /** It is not used until it has replied to another status request. */
  void failed(String cause, boolean isRefusal, long now) {
    pauseMillis = status != null
        ? PAUSE_MIN_MILLIS
        : Math.max(PAUSE_MIN_MILLIS, Math.min(PAUSE_MAX_MILLIS, 2 * pauseMillis));
    status = null;
    problem = cause;
    hasRefused = isRefusal;
    hasReplied |= !isRefusal;
    dueAt = now + pauseMillis;
  }

  /** The next status request tells the node, so that it can repair its copy. */
  void sentCorrupt(int piece, long now) {
    corruptPieces++;
    corruptPiece = piece;
    failed("it has sent corrupt data", corruptPieces >= CORRUPT_MAX, now);
  }

  /** It has said that it fetches the blob too. */
  void offeredToShare() {
    if (status == null || status.activity() == Activity.PARTIAL) {
      dueAt = NEVER;
    }
  }

  /** A slice has arrived. */
  void received(int bytes, long sentAt, long now) {
    window.received(bytes, now - sentAt);
    receivedBytes += bytes;
    busyMillis += now - Math.max(sentAt, receivedAt);
    receivedAt = now;
  }

  // What it has and does.

  /** Whether farther nodes should send pieces beside it. */
  boolean isSlowNeighbour() {
    return tier == Tier.NEIGHBOUR
        && busyMillis >= STALL_MILLIS
        && receivedBytes < NEIGHBOUR_BYTES_PER_MILLI * busyMillis;
  }

  boolean has(int piece) {
    return status != null
        && corruptPieces < CORRUPT_MAX
        && (isComplete() || (piece >= statusFrom && status.pieces().get(piece - statusFrom)));
  }

  boolean isComplete() {
    return is(Activity.COMPLETE);
  }

  /** Whether it has answered that it does not have the blob. Silence is no such answer, and neither is a refusal to tell. */
  boolean hasDenied() {
    return hasRefused
        && !problem.equals(NO_SERVICE)
        && !problem.equals(BlobReply.Refusal.FORBIDDEN);
  }

  /** Whether it has answered that it has had all of the blob, and has evicted it. */
  boolean hasEvicted() {
    return hasRefused && problem.equals(BlobReply.Refusal.EVICTED);
  }

  /** Whether it has a piece or fetches for this node, or has yet to answer or fail for the first time. */
  boolean mayGive() {
    return isUnknown() || (status != null && !status.isOnlyLooking());
  }

  private boolean is(Activity activity) {
    return status != null && status.activity() == activity && corruptPieces < CORRUPT_MAX;
  }

  /** Whether it has never replied or failed. */
  boolean isUnknown() {
    return !hasReplied && !hasRefused;
  }

  /** Whether farther nodes should wait for its first reply. */
  boolean isAwaited(long now) {
    return isUnknown() && (firstAskedAt == NEVER || now - firstAskedAt < FIRST_REPLY_MILLIS);
  }

  /** Whether it fetches the missing pieces for this node, and advances. */
  boolean isForwarding(long now) {
    return is(Activity.FORWARDING) && now - advancedAt < STALL_MILLIS;
  }

  /** Whether it can be left to fetch its share of the pieces. */
  boolean isSharing(long ownProgress, long now) {
    if (awaitedSince != NEVER
        && (now - Math.max(awaitedSince, advancedAt) >= STALL_MILLIS
            || now - Math.max(awaitedSince, gainedAt) >= FRUITLESS_MILLIS)) {
      isStalled = true;
    }
    return status != null
        && is(Activity.SHARING)
        && !isStalled
        && !(isAsking && now - askedAt >= SILENT_MILLIS)
        && ownProgress - ownProgressAtStart
            <= SLOWER_MAX * (status.progress() - progressAtStart) + SLOW_MARGIN_BYTES;
  }

  /** Sets whether a missing piece is in its share. A node that owes nothing need not advance. */
  void setOwing(boolean isOwing, long now) {
    if (isOwing && awaitedSince == NEVER) {
      awaitedSince = now;
    } else if (!isOwing && !isStalled) {
      awaitedSince = NEVER;
    }
  }

  /** When it last received bytes that this node may get from it; long ago if never. */
  long advancedAt() {
    return status != null && status.progress() > progressAtStart && !isStalled ? advancedAt : NEVER;
  }

  /** Why it gives nothing; null if it was never asked. */
  @Nullable
  String explain() {
    if (firstAskedAt == NEVER) {
      return null;
    }
    String cause = !problem.isEmpty()
        ? problem
        : status == null
            ? "it has not replied"
            : isComplete()
                ? "it has the file, and sends nothing"
                : "it lacks the missing chunks too";
    return tier.label + " " + peer.brief() + ": " + cause;
  }
}
