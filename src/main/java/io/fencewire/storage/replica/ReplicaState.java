package io.fencewire.storage.replica;

import io.fencewire.bus.message.SyncMessage.FailureKind;
import io.fencewire.bus.message.SyncMessage.ReplicaAddress;
import io.fencewire.bus.message.SyncMessage.StoreKind;
import io.fencewire.common.BoundedMap;
import io.fencewire.common.RangeSet;
import io.fencewire.peer.LogId;
import io.fencewire.peer.PeerId;
import java.util.HashSet;
import java.util.LinkedHashMap;
import java.util.LinkedHashSet;
import java.util.Map;
import java.util.Set;
import org.jspecify.annotations.Nullable;

/** Another store: whether it is reachable, how far its catalog was read, and whether it counts. */
final class ReplicaState {
  /** For this long after a disconnect, what it listed holds back gaps and "caught up". */
  static final long GRACE_MILLIS = 30_000;

  private static final int DENIED_LOGS_MAX = 4_096;
  private static final long BACKOFF_MIN = 250;
  private static final long BACKOFF_CONNECTED_MAX = 5_000;
  private static final long BACKOFF_MAX = 600_000;

  final ReplicaAddress address;
  final ReplicaReputation score;
  private final TaskScheduler clock;

  /** Its number of gossip links. Without one it is reached on demand. */
  int links;

  int unresponsiveLinks;

  /** The stores of its node's other JVMs, by their numbers. They share its links. */
  final Map<Long, ReplicaState> secondaries = new LinkedHashMap<>();

  /** Of a secondary: the store whose catalog names it. */
  @Nullable
  ReplicaState primary;

  /** Null until it has answered. */
  @Nullable
  StoreKind kind;

  /** Whether a search or an announcement has named it. */
  boolean isFound;

  boolean isUnsupported;
  boolean isRemoved;

  /** Whether the policy has removed its node. Nothing waits for it, or for what it has listed. */
  boolean isExpelled;

  /** Whether another store now answers at its address. */
  boolean isReplaced;

  long store;
  long epoch;
  long sequence;

  /** The tick at which its last finished listing began; 0 if there is none. */
  long listedTick;

  /** Whether a listing has finished since it connected or was found. */
  boolean isListed;

  /** Whether it has changed since. */
  boolean isStale;

  /** Of an edge author: the revision of its last offer. */
  String offerRevision = "";

  /** Whether entries were dropped for lack of space. */
  boolean isTruncated;

  /** Whether this edge node has wanted more topics since its last listing began. */
  boolean lacksTopics;

  /**
   * Whether it is an edge node with a peer that stores every topic. Until its catalog says so, one
   * that a search has found redundant is taken as such.
   */
  boolean isMirrored;

  /** How many of its ranges are in the index. */
  long listedRanges;

  boolean isListing;
  long listingSince;
  long connectedTick;

  /** When to list it next. */
  long listAt = Long.MAX_VALUE;

  /** Of a released node: the topics to list next, and those whose snapshots were merged. */
  final Set<String> dueTopics = new LinkedHashSet<>();

  final Set<String> mergedTopics = new HashSet<>();

  /** When all topics of a released node are listed next. */
  long pollAt;

  /** What it has sent that the policy denies. That is not pulled again while it lists it. */
  final Map<LogId, RangeSet> denied = new BoundedMap<>(DENIED_LOGS_MAX);

  /** No request is sent before this time. */
  long retryAt;

  private int failures;
  private boolean isDown = true;
  private long downAt = TaskScheduler.NEVER;

  ReplicaState(ReplicaAddress address, ReplicaReputation score, TaskScheduler clock) {
    this.address = address;
    this.score = score;
    this.clock = clock;
  }

  boolean isConnected() {
    return primary == null ? links > 0 : primary.isConnected();
  }

  /** Whether it is connected, and none of its links responds. */
  boolean isUnresponsive() {
    return primary == null ? links > 0 && unresponsiveLinks == links : primary.isUnresponsive();
  }

  /** Whether it is no peer, and its messages normally come through its own peer's folder. */
  boolean isBehindMirror() {
    return isMirrored && !isConnected();
  }

  boolean isDown() {
    return isDown;
  }

  /** Whether it is reachable, or was less than this long ago. */
  boolean wasUpWithin(long millis) {
    return !isDown || clock.now() - downAt < millis;
  }

  /** Whether it is worth reaching without a connection. */
  boolean isDurable() {
    return isFound || kind == StoreKind.FOLDER || (kind == StoreKind.RELEASED && listedRanges > 0);
  }

  /** Whether cursors wait for what it lists of this author. */
  boolean counts(PeerId author) {
    return !isExpelled
        && wasUpWithin(GRACE_MILLIS)
        && (!score.isSuspect(clock.now()) || score.hasDelivered(author));
  }

  /** Whether rounds wait for its catalog. */
  boolean isTrusted() {
    return !isUnsupported
        && !isRemoved
        && !isReplaced
        && !isExpelled
        && !score.isSuspect(clock.now());
  }

  /** It has connected or answered. */
  void up() {
    isDown = false;
    failures = 0;
    retryAt = 0;
  }

  void down() {
    if (!isDown) {
      isDown = true;
      downAt = clock.now();
    }
    secondaries.values().forEach(ReplicaState::down);
  }

  /** A request that was sent at this time has failed. The next one waits for a backoff. */
  void failed(FailureKind why, long sentAt) {
    long backoff = Math.min(
        isConnected() ? BACKOFF_CONNECTED_MAX : BACKOFF_MAX,
        BACKOFF_MIN << Math.min(failures++, 12));
    retryAt = Math.max(retryAt, clock.now() + backoff);
    if (!isConnected() && (why == FailureKind.UNREACHABLE || failures > 2)) {
      down();
    } else if (!isDown) {
      score.waste(clock.now() - sentAt + backoff, clock.now());
    }
  }
}
