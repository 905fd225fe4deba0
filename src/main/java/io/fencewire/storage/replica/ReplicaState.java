package io.fencewire.storage.replica;

import io.fencewire.bus.message.SyncMessage;
import io.fencewire.bus.message.SyncMessage.CatalogPage;
import io.fencewire.bus.message.SyncMessage.FailureKind;
import io.fencewire.bus.message.SyncMessage.ReplicaAddress;
import io.fencewire.bus.message.SyncMessage.SendRequest;
import io.fencewire.bus.message.SyncMessage.StoreKind;
import io.fencewire.common.BoundedMap;
import io.fencewire.common.RangeSet;
import io.fencewire.peer.LogId;
import io.fencewire.peer.PeerId;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import org.jspecify.annotations.Nullable;

/**
 * Another store, as a state machine: whether it is in use, and whether it is reachable. Only events
 * change it. {@link CatalogProgress} has the state of its catalog.
 */
public final class ReplicaState {
  /** A peer that has disconnected is not dialled for its store sooner than this. */
  private static final long REDIAL_MILLIS = 10_000;

  private static final int DENIED_LOGS_MAX = 4_096;
  private static final long BACKOFF_MIN = 250;
  private static final long BACKOFF_CONNECTED_MAX = 5_000;
  private static final long BACKOFF_MAX = 600_000;

  /** With this weight, a store that can't read its disk is awaited about as long as one that is out of reach. */
  private static final long READ_ERROR_WEIGHT =
      ReplicaReputation.WASTE_MAX / CompletenessPolicy.GRACE_MILLIS;

  /** Whether the store is in use. */
  enum Lifecycle {
    /** It may be asked. */
    ACTIVE,
    /** Another store has taken its place. What it listed keeps its grace period. */
    REPLACED,
    /** It is forgotten, with its listings. This state is final. */
    REMOVED
  }

  /** Whose store it is. */
  public enum Origin {
    /** The store that answers for another node. */
    NODE,
    /** That of another JVM of this node. */
    OWN_JVM,
    /** A secondary: a further JVM of another node. It shares the links of that node's primary. */
    PEER_JVM
  }

  private final ReplicaAddress address;
  private final Origin origin;
  private final ReplicaReputation score;
  private final TaskScheduler clock;
  private final CatalogProgress catalog;
  private @Nullable StoreKind kind; // null until it has answered
  private final Map<Long, ReplicaState> secondaries = new LinkedHashMap<>();

  /** What it has sent that the policy denies. That is not pulled again while it lists it. */
  private final Map<LogId, RangeSet> denied = new BoundedMap<>(DENIED_LOGS_MAX);

  private Lifecycle lifecycle = Lifecycle.ACTIVE;
  private @Nullable ReplicaState primary;
  private long store;
  private String offerRevision = "";

  // Reachability. Without a gossip link it is reached on demand.
  private int links;
  private int unresponsiveLinks;
  private boolean isDown = true;
  private long lostAt = TaskScheduler.NEVER;
  private int failures;
  private long retryAt;

  // Facts that are independent of each other.
  private boolean isFound;
  private boolean isMirrored;
  private boolean isUnsupported;
  private boolean isExpelled;
  private boolean isEdgeLink;

  ReplicaState(ReplicaAddress address, ReplicaReputation score, TaskScheduler clock) {
    this(address, address.isOwnJvm() ? Origin.OWN_JVM : Origin.NODE, score, clock);
  }

  private ReplicaState(
      ReplicaAddress address, Origin origin, ReplicaReputation score, TaskScheduler clock) {
    this.address = address;
    this.origin = origin;
    this.score = score;
    this.clock = clock;
    this.catalog = new CatalogProgress(clock);
  }

  // Events of links and lookups.

  void connected(boolean canSync) {
    links++;
    lifecycle = lifecycle == Lifecycle.REPLACED ? Lifecycle.ACTIVE : lifecycle;
    isUnsupported = !canSync;
    met();
  }

  /** An edge link has extensions, and an edge node at either end. */
  void linkKindKnown(boolean isEdge) {
    isEdgeLink = isEdge;
  }

  void disconnected() {
    links--;
    if (!isConnected()) {
      isFound &= !isEdgeLink;
      lost();
      retryAt = clock.now() + REDIAL_MILLIS;
    }
  }

  void responsivenessChanged(boolean isResponsive) {
    unresponsiveLinks += isResponsive ? -1 : 1;
  }

  /** It is within reach again, and may have anything. */
  void met() {
    up();
    catalog.invalidated();
  }

  /** It is out of reach. Its grace period begins. */
  void lost() {
    if (!isDown) {
      isDown = true;
      lostAt = clock.now();
    }
    secondaries.values().forEach(ReplicaState::lost);
  }

  /** A search or an announcement has named it. A redundant one is taken for a mirrored edge node. */
  void found(boolean isRedundant) {
    isFound = true;
    isMirrored = isRedundant;
  }

  /** Its change notice has come over the connection of another JVM of this node. */
  void foundThroughSibling() {
    isFound = true;
  }

  /** An edge author has offered its logs. Returns whether the revision is new. */
  boolean offered(String revision) {
    boolean isNew = !hasOffered(revision);
    offerRevision = revision;
    if (isNew && !isConnected()) {
      catalog.noticed();
    }
    return isNew;
  }

  // Events of requests.

  void pageArrived(CatalogPage page) {
    store = page.store();
    kind = page.kind();
    isMirrored = page.isMirrored();
  }

  /** A last page has arrived. If the replica was lost meanwhile, it stays so. */
  void listingEnded(long epoch, long sequence, boolean nodeHasLinks) {
    if (isDown ? retryAt <= clock.now() && nodeHasLinks : !catalog.isListed()) {
      up();
    }
    catalog.readEnded(epoch, sequence);
  }

  void listingFailed(FailureKind why, long sentAt) {
    catalog.readAborted();
    isUnsupported = why == FailureKind.UNSUPPORTED;
    failed(why, sentAt);
    if (wasUpWithin(CompletenessPolicy.GRACE_MILLIS)) {
      catalog.requested();
    }
  }

  /** A pull was answered. That ends the backoff, unless the replica was lost meanwhile. */
  void pullEnded() {
    if (!isDown) {
      up();
    }
  }

  /** A request that was sent at this time has failed. The next one waits for a backoff. */
  void failed(FailureKind why, long sentAt) {
    long backoff = Math.min(
        isConnected() || why == FailureKind.DENIED ? BACKOFF_CONNECTED_MAX : BACKOFF_MAX,
        BACKOFF_MIN << Math.min(failures++, 12));
    retryAt = Math.max(retryAt, clock.now() + backoff);
    if (why == FailureKind.DENIED) {
      catalog.invalidated(); // the policies differ. It stays trusted, so that cursors wait
    } else if (!isConnected() && (why == FailureKind.UNREACHABLE || failures > 2)) {
      lost();
    } else if (!isDown) {
      score.requestFailed(
          sentAt,
          why == FailureKind.READ_ERROR ? READ_ERROR_WEIGHT * backoff : backoff,
          clock.now());
    }
  }

  private void up() {
    isDown = false;
    failures = 0;
    retryAt = 0;
  }

  // Events of the policy.

  void membershipChanged(boolean isNowExpelled) {
    isExpelled = isNowExpelled;
  }

  void batchDenied(LogId log, long number) {
    denied.computeIfAbsent(log, none -> new RangeSet()).add(number);
  }

  /** It lists these batches of a log. Takes the denied ones out of them. */
  void logListed(LogId log, RangeSet ranges) {
    RangeSet some = denied.get(log);
    if (some != null) {
      some.removeAll(some.minus(ranges));
      ranges.removeAll(some);
    }
  }

  /** The new policy may permit what was denied. Returns whether the catalog is read again. */
  boolean policyChanged() {
    if (denied.isEmpty()) {
      return false;
    }
    denied.clear();
    catalog.widened();
    return true;
  }

  // Events of the lifecycle.

  /** Its catalog names a further JVM's store. Returns that store's state. */
  ReplicaState secondaryAdded(long number) {
    ReplicaState secondary = new ReplicaState(address, Origin.PEER_JVM, score, clock);
    secondary.primary = this;
    secondary.store = number;
    secondary.isFound = true;
    secondaries.put(number, secondary);
    return secondary;
  }

  /** Another store answers at its address. Returns a state for the listings of the old one. */
  ReplicaState storeChanged() {
    ReplicaState old = new ReplicaState(address, origin, score, clock);
    old.up();
    old.retired();
    catalog.moveListingsTo(old.catalog);
    return old;
  }

  /** It is asked no more. */
  void retired() {
    if (primary != null) {
      primary.secondaries.remove(store);
    }
    primary = null;
    lifecycle = lifecycle == Lifecycle.ACTIVE ? Lifecycle.REPLACED : lifecycle;
    lost();
  }

  void removed() {
    secondaries().forEach(ReplicaState::retired);
    retired();
    lifecycle = Lifecycle.REMOVED;
  }

  // Queries.

  ReplicaAddress address() {
    return address;
  }

  public PeerId peer() {
    return address.peer();
  }

  /** A request to its store. */
  SendRequest request(SyncMessage.SyncRequest request) {
    return new SendRequest(address, store, request);
  }

  /** The id of the store that answered last; 0 if none has. */
  public long store() {
    return store;
  }

  public Origin origin() {
    return origin;
  }

  boolean isOwnJvm() {
    return origin == Origin.OWN_JVM;
  }

  Lifecycle lifecycle() {
    return lifecycle;
  }

  public boolean isActive() {
    return lifecycle == Lifecycle.ACTIVE;
  }

  public boolean isRemoved() {
    return lifecycle == Lifecycle.REMOVED;
  }

  public CatalogProgress catalog() {
    return catalog;
  }

  /** Whether it has said that it has a directory. */
  public boolean isPersistent() {
    return kind == StoreKind.FOLDER;
  }

  /** Whether it has said that it has none. */
  public boolean isMemoryOnly() {
    return kind == StoreKind.MEMORY;
  }

  public ReplicaReputation score() {
    return score;
  }

  /** Of an active secondary: the store whose catalog names it. */
  @Nullable
  ReplicaState primary() {
    return primary;
  }

  @Nullable
  ReplicaState secondary(long number) {
    return secondaries.get(number);
  }

  public List<ReplicaState> secondaries() {
    return List.copyOf(secondaries.values());
  }

  public boolean isConnected() {
    return primary == null ? links > 0 : primary.isConnected();
  }

  /** Whether it is connected, and none of its links responds. */
  public boolean isUnresponsive() {
    return primary == null ? links > 0 && unresponsiveLinks == links : primary.isUnresponsive();
  }

  public boolean isDown() {
    return isDown;
  }

  /** Whether it is reachable, or was less than this long ago. */
  boolean wasUpWithin(long millis) {
    return !isDown || clock.now() - lostAt < millis;
  }

  long lostAt() {
    return lostAt;
  }

  /** Whether its requests have failed for several seconds. */
  boolean keepsFailing() {
    return failures > 4;
  }

  /** No request is sent before this time. */
  long retryAt() {
    return retryAt;
  }

  /** Whether its last link was an edge link. */
  boolean isEdgeLink() {
    return isEdgeLink;
  }

  boolean isFound() {
    return isFound;
  }

  boolean hasOffered(String revision) {
    return revision.equals(offerRevision);
  }

  /** Whether it is an edge node with a peer that stores every topic. */
  boolean isMirrored() {
    return isMirrored;
  }

  /** Whether its node has no store to ask. */
  boolean isUnsupported() {
    return isUnsupported;
  }

  /** Whether the policy has removed its node. Nothing waits for it, or for what it has listed. */
  public boolean isExpelled() {
    return isExpelled;
  }

  /** Whether it is worth reaching without a connection. */
  public boolean isDurable() {
    return isFound || isPersistent();
  }

  boolean isSuspect() {
    return score.isSuspect(clock.now());
  }

  /** Whether requests to it make sense. */
  public boolean isUsable() {
    return isActive() && !isUnsupported && !isExpelled;
  }

  /** Whether rounds wait for its catalog. */
  public boolean isTrusted() {
    return isUsable() && !isSuspect();
  }

  /** Whether an answer can be expected now. */
  boolean isAvailable() {
    return isTrusted() && !isDown && !isUnresponsive();
  }
}
