package io.fencewire.storage.cursor;

import io.fencewire.bus.message.CursorEvent;
import io.fencewire.bus.message.Delivery;
import io.fencewire.bus.message.GossipCommand.Subscribe;
import io.fencewire.bus.message.GossipCommand.Took;
import io.fencewire.common.RangeSet;
import io.fencewire.peer.LogId;
import io.fencewire.peer.SyncStatus;
import io.fencewire.policy.Authorizer;
import io.fencewire.protocol.wire.LogRange;
import io.fencewire.protocol.wire.TopicSelector;
import io.fencewire.storage.journal.BatchStore.StoredBatch;
import io.fencewire.storage.replica.CompletenessPolicy;
import io.fencewire.storage.replica.CursorWait;
import io.fencewire.storage.replica.LogEndFetcher;
import io.fencewire.storage.replica.LogIndex;
import io.fencewire.storage.replica.ReplicaContext;
import io.fencewire.storage.replica.ReplicaState;
import io.fencewire.storage.replica.SyncRound;
import io.fencewire.storage.replica.TaskScheduler;
import io.fencewire.storage.replica.TopicCursor;
import io.fencewire.storage.replica.TopicIndex;
import java.util.Comparator;
import java.util.HashMap;
import java.util.HashSet;
import java.util.LinkedHashMap;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Optional;
import java.util.Set;
import java.util.TreeSet;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/**
 * Reads a topic or a pattern from the local store for one subscriber. It merges the logs in arrival order,
 * has missing batches fetched, and reports "caught up" and the status. A subclass says which batch
 * of a log is next.
 */
abstract class StoreCursor implements TopicCursor {
  private static final long POLL_MILLIS = 200;

  /** For this long after its start, old messages wait for older ones that are being fetched. */
  private static final long MERGE_MILLIS = 5_000;

  /** A waiting log holds back the others for no longer without progress. */
  private static final long HOLD_MILLIS = 45_000;

  static final int PREFETCH_LOGS = 64;

  final ReplicaContext node;
  final Subscribe asked;
  final TopicIndex topic;
  final TopicSelector selector;
  final ReadBuffer buffer;
  final CursorReporter reporter;
  final long openedAt;

  /** Looks at all waiting logs again. */
  final TaskScheduler.Task recheck;

  private final DeliveryQueue out;
  private final TaskScheduler.Task task;
  private final boolean wasEmpty;
  // Not by id: a false listing may put a log into a second topic of a pattern.
  private final Map<LogIndex, CursorLogState> tracks = new LinkedHashMap<>();
  private final TreeSet<CursorLogState> byRun = new TreeSet<>(CursorLogState.BY_RUN);

  // A track is in at most one of these. In none, it waits for an earlier run.
  private final Set<CursorLogState> changed = new LinkedHashSet<>();
  private final TreeSet<CursorLogState> ready = new TreeSet<>(CursorLogState.BY_ARRIVAL);
  private final Set<CursorLogState> loading = new HashSet<>();
  private final Set<CursorLogState> waiting = new LinkedHashSet<>();

  // Waiting logs that hold back the others, and until when.
  private final Set<CursorLogState> holding = new HashSet<>();
  private long holdUntil = Long.MAX_VALUE;

  // The batch that a log has to pass: before "caught up", and before "in sync".
  private final Map<CursorLogState, Long> targets = new HashMap<>();
  private final Map<CursorLogState, Long> missing = new HashMap<>();

  private @Nullable SyncRound startRound;
  private long comparedAt = -1;
  private long deliveredAt;
  private boolean isCaughtUp;
  private CursorWait repairWait = CursorWait.READY;
  private CursorWait rightsWait = CursorWait.READY;
  private boolean isClosed;
  private boolean isThrottled;

  StoreCursor(ReplicaContext node, Subscribe asked) {
    this.node = node;
    this.asked = asked;
    this.topic = node.store().topic(asked.topic());
    this.selector = TopicSelector.of(asked.topic());
    this.openedAt = node.clock().now();
    this.wasEmpty =
        node.store().select(topic.name).stream().allMatch(log -> log.stored().isEmpty());
    this.out = new DeliveryQueue(asked, node.port()::deliver);
    this.buffer = new ReadBuffer(node.clock(), node.store(), this::loaded, this::report);
    this.task = node.clock().task(this::advance);
    this.recheck = node.clock().task(this::recheckWaiting);
    this.reporter = new CursorReporter(node, this);
  }

  // What a subclass decides.

  /** The round that "caught up" waits for. */
  abstract SyncRound.Purpose purpose();

  /** Whether it knows where to start. */
  abstract boolean isPositioned(boolean isCompared);

  /** The next batch of a log. Null after {@link #obtain}, {@link #await} or {@link #rest}. */
  abstract @Nullable StoredBatch next(CursorLogState track);

  /** Delivers what {@link #next} has returned. */
  abstract void deliver(CursorLogState track, StoredBatch stored);

  /** Whether the subscriber has yet to get this batch. */
  abstract boolean needs(LogIndex log, long number);

  /** Whether the subscriber cares for the order between authors. */
  boolean isOrdered() {
    return true;
  }

  /** Whether it lacks batches that are listed, but can't be fetched now. */
  boolean lacksUnreachable() {
    return false;
  }

  /** How many of those only a table with stale keys covers. */
  double unservedBatches() {
    return 0;
  }

  @Override
  public void markOvertaken() {}

  @Override
  public String section() {
    return LogEndFetcher.TABLE;
  }

  @Override
  public boolean isUsing(LogIndex log) {
    return tracks.containsKey(log)
        || log.listings().stream()
            .anyMatch(one -> section().equals(one.table()) && hasYetToRead(log, one));
  }

  /** Whether a listing of its section still has something for it. */
  boolean hasYetToRead(LogIndex log, LogIndex.Listing listing) {
    return listing.ranges().last() > log.highest()
        && needs(log, listing.ranges().last());
  }

  @Override
  public TopicIndex topic() {
    return topic;
  }

  @Override
  public boolean matches(String name) {
    return selector.matches(name);
  }

  /** A replay waits at a hole, and has a round for it. */
  @Override
  public List<LogRange> unlisted() {
    return List.of();
  }

  @Override
  public boolean isFirstRoundDone() {
    return comparedAt >= 0;
  }

  // Events.

  void open() {
    node.holders().add(this);

    for (ReplicaState replica : node.replicas().all()) {
      if (replica
          .catalog()
          .sectionsNeeded(one -> selector.matches(one.topic()) && section().equals(one.table()))) {
        node.replicas().changed();
      }
    }
    startRound = node.rounds().after(node.clock().tick(), purpose(), topic.name);
    node.store().select(topic.name).forEach(this::changed);
    task.soon();
  }

  void close() {
    markOvertaken();
    isClosed = true;
    node.holders().remove(this);
    buffer.close();
    recheck.cancel();
  }

  void taken(Took took) {
    out.taken(took.bytes());
    task.soon();
  }

  void setNodeStatus(SyncStatus status) {
    reporter.setNodeStatus(status);
    recheck.soon();
  }

  /** The policy has changed. What was read ahead may be void. */
  void policyChanged(boolean mayVoid) {
    if (mayVoid) {
      buffer.clear();
      node.store().select(topic.name).forEach(this::changed);
    }
  }

  /** Other topics can reach it now, which no earlier round has covered. */
  void rightsChanged() {
    if (!isCaughtUp && startRound != null) {
      startRound = node.rounds().after(node.clock().tick(), startRound.purpose, topic.name);
      comparedAt = -1;
    }
    tracks.values().forEach(track -> track.round = null);
    node.store().select(topic.name).forEach(this::changed);
    task.soon();
  }

  /** Sets whether a missing read right keeps its topics from it. Returns whether that is a change. */
  boolean setRightsWait(CursorWait wait) {
    if (wait.equals(rightsWait)) {
      return false;
    }
    rightsWait = wait;
    reporter.reportLater(null, 0);
    rightsChanged();
    return true;
  }

  /** What "caught up" and gaps wait for because of that. */
  CursorWait rightsWait() {
    return rightsWait.at(node.clock().now());
  }

  boolean mayRead(LogIndex log) {
    return node.gossip().readScope().allows(log.id(), log.topic().name);
  }

  @Override
  public void changed(LogIndex log) {
    CursorLogState track = tracks.get(log);
    if (track == null) {
      track = new CursorLogState(log);
      tracks.put(log, track);
    }
    byRun.add(track);
    unqueue(track);
    changed.add(track);
    task.soon();
  }

  @Override
  public void forgotten(LogIndex log) {
    CursorLogState track = tracks.get(log);
    if (track != null) {
      finish(track);
    }
  }

  @Override
  public void offer(LogIndex log, StoredBatch stored) {
    changed(log);
    long number = stored.batch().number();
    LogRange demand = Objects.requireNonNull(tracks.get(log)).demand;
    boolean follows = (demand != null && demand.from() == number)
        || !needs(log, number - 1)
        || buffer.next(log.id(), number - 1) == number - 1
        || log.refused().containsKey(number - 1);
    if (follows && needs(log, number)) {
      buffer.put(stored);
    }
  }

  @Override
  public List<LogRange> wanted(LogIndex log, LogIndex.Listing listing) {
    if (isBacklogged() && !(hasCredit() && holding.contains(tracks.get(log)))) {
      isThrottled = true;
      return List.of();
    }
    CursorLogState track = tracks.get(log);
    LogRange demand = track == null || listing.table() != null ? null : lacking(track);
    return demand == null || !listing.ranges().has(demand.from())
        ? List.of()
        : List.of(new LogRange(
            log.id(),
            demand.from(),
            Math.min(demand.to(), listing.ranges().nextAbsent(demand.from()) - 1)));
  }

  /** What a log waits for. While it has fetched batches to deliver, it is what follows them. */
  private @Nullable LogRange lacking(CursorLogState track) {
    if (waiting.contains(track)) {
      return track.demand;
    }
    LogIndex log = track.log;
    long from = buffer.nextAbsent(log.id(), track.number);
    long to =
        Math.min(track.demandedTo, Math.min(log.nextLocal(from), buffer.next(log.id(), from)) - 1);
    return ready.contains(track) && from > track.number && from <= to && needs(log, from)
        ? new LogRange(log.id(), from, to)
        : null;
  }

  /** Whether more batches would only evict those that wait for the subscriber. */
  private boolean isBacklogged() {
    return !ready.isEmpty() && buffer.isBacklogged();
  }

  @Override
  public void report(String error) {
    reporter.report(error);
  }

  private void loaded(LogId id) {
    CursorLogState track = tracks.get(node.store().signedLog(id));
    if (track != null) {
      changed(track.log);
    }
  }

  private void recheckWaiting() {
    changed.addAll(waiting);
    waiting.clear();
    task.soon();
  }

  // For subclasses.

  @Override
  public boolean hasCredit() {
    return out.hasCredit();
  }

  /** The logs whose next batch may have a lower order key than this. */
  List<LogIndex> logsBefore(long order) {
    return tracks.values().stream()
        .filter(track -> !ready.contains(track) || track.order < order)
        .map(track -> track.log)
        .toList();
  }

  boolean isClosed() {
    return isClosed;
  }

  boolean isCaughtUp() {
    return isCaughtUp;
  }

  @Override
  public boolean isFetching() {
    return !missing.isEmpty();
  }

  /** When the part that waits last made progress. A busy log hides no stalled log or round. */
  long progressAt() {
    return comparedAt < 0
        ? openedAt
        : longestWaiting().map(track -> track.waitingSince).orElse(deliveredAt);
  }

  private Optional<CursorLogState> longestWaiting() {
    return waiting.stream()
        .filter(track -> !track.wait.isReady())
        .min(Comparator.comparingLong(track -> track.waitingSince));
  }

  void send(Delivery.Part part) {
    deliveredAt = part.batch() == null ? deliveredAt : node.clock().now();
    out.add(part);
    task.soon();
  }

  void sendGap(LogIndex log, Delivery.Part gap) {
    out.addGap(log.topic().name, gap);
    task.soon();
  }

  public void send(CursorEvent event) {
    if (asked.cursor() != null) {
      send(Delivery.Part.ofEvent(event));
    }
  }

  /** The first batch from this one on that is here, was refused, or is listed. */
  long nextAvailable(LogIndex log, long from) {
    long local = Math.min(log.nextLocal(from), buffer.next(log.id(), from));
    return local == from ? local : Math.min(local, log.nextListed(from));
  }

  /** Returns the first batch of a range, or has the range read or fetched and returns null. */
  @Nullable
  StoredBatch obtain(CursorLogState track, long from, long to) {
    LogIndex log = track.log;
    StoredBatch stored = log.highest() == 0 ? null : buffer.get(log.id(), from);
    if (stored == null && log.onDisk().has(from)) {
      buffer.load(new LogRange(log.id(), from, Math.min(to, log.onDisk().nextAbsent(from) - 1)));
      loading.add(track);
    } else if (stored == null) {
      demand(track, from, to);
      if (!log.isInFlight(from, node.clock().now())) {
        markMissing(track);
      }
    }
    return stored;
  }

  private void demand(CursorLogState track, long from, long to) {
    LogIndex log = track.log;
    long here = Math.min(log.nextLocal(from + 1), buffer.next(log.id(), from + 1));
    track.demand = new LogRange(
        log.id(), from, Math.min(Math.min(to, here - 1), Math.max(from, log.lastKnown())));
    track.demandedTo = track.demand.to();
    node.pulls().demand(log);
    await(track, CompletenessPolicy.FOR_TRANSFER);
  }

  /** Fetches the start of a run that waits for an earlier one. */
  void demandAhead(CursorLogState track, long from) {
    LogIndex log = track.log;
    if (track.demand == null
        && !changed.contains(track)
        && !ready.contains(track)
        && !loading.contains(track)
        && !buffer.isBacklogged()
        && Math.min(log.nextLocal(from), buffer.next(log.id(), from)) != from
        && nextAvailable(log, from) == from) {
      demand(track, from, RangeSet.NONE);
    }
  }

  /** Asks for a batch that only a suspect lists. Returns false if there is none that does. */
  boolean trySuspects(CursorLogState track, long number) {
    for (LogIndex.Listing listing : track.log.listings()) {
      if (listing.table() == null
          && !listing.replica().isDown()
          && listing.ranges().has(number)) {
        demand(track, number, RangeSet.NONE);
        return true;
      }
    }
    return false;
  }

  void markMissing(CursorLogState track) {
    missing.put(track, track.log.lastKnown());
  }

  /** The log is looked at again when it changes, and after a while. */
  void await(CursorLogState track, CursorWait wait) {
    track.wait = wait;
    track.waitingSince = wait.isReady()
        ? Long.MAX_VALUE
        : Math.min(track.waitingSince, node.clock().now());
    waiting.add(track);
  }

  /**
   * A log waits. In a new replay its stored and evicted batches keep their position in the arrival
   * order. Otherwise {@code From.after} a message that overtook them would repeat them.
   */
  void awaitInOrder(CursorLogState track, long from, CursorWait wait) {
    await(track, wait);
    if (!isCaughtUp
        && asked.isResumable()
        && asked.positions().isEmpty()
        && (track.log.stored().next(from) != RangeSet.NONE
            || laterRun(track) != null
            || track.log.nextListed(from) <= node.store().floor(track.log))) {
      holding.add(track);
    }
  }

  /** The next run of the same author that has something left, or null. */
  @Nullable
  CursorLogState laterRun(CursorLogState track) {
    return sameAuthor(track, byRun.higher(track));
  }

  /** An earlier run of the same author that has something left, or null. */
  @Nullable
  CursorLogState earlierRun(CursorLogState track) {
    return sameAuthor(track, byRun.lower(track));
  }

  private static @Nullable CursorLogState sameAuthor(
      CursorLogState track, @Nullable CursorLogState other) {
    return other != null
            && other.log.topic() == track.log.topic()
            && other.log.id().author().equals(track.log.id().author())
        ? other
        : null;
  }

  /** Nothing waits for this log any more. The cursor may still be asking for a part of it. */
  void rest(CursorLogState track, boolean isAsking) {
    if (isAsking) {
      settle(track);
      await(track, CursorWait.READY);
    } else {
      finish(track);
    }
  }

  private void settle(CursorLogState track) {
    targets.remove(track);
    missing.remove(track);
    CursorLogState later = byRun.remove(track) ? laterRun(track) : null;
    if (later != null) {
      changed(later.log);
    }
  }

  private void finish(CursorLogState track) {
    settle(track);
    unqueue(track);
    changed.remove(track);
    tracks.remove(track.log);
    buffer.release(track.log.id(), RangeSet.NONE);
  }

  private void unqueue(CursorLogState track) {
    ready.remove(track);
    loading.remove(track);
    waiting.remove(track);
    holding.remove(track);
  }

  // A turn.

  private void advance() {
    if (isClosed) {
      return;
    }
    reporter.reportIfDue();
    SyncRound round = Objects.requireNonNull(startRound);
    if (!isCaughtUp
        && round.purpose == SyncRound.Purpose.START
        && node.replicas().wasCutOffEmptyAfter(round.begunTick())) {
      round = node.rounds().after(node.clock().tick(), round.purpose, topic.name);
      startRound = round;
      comparedAt = -1;
    }
    if (comparedAt < 0 && round.await(recheck).isReady()) {
      comparedAt = node.clock().now();
      byRun.forEach(track -> targets.put(track, track.log.lastKnown()));
    }
    boolean isReached =
        isPositioned(comparedAt >= 0) && merge() && !isCaughtUp && hasReached(round);
    isCaughtUp |= isReached;
    reportStatus();
    if (isReached) {
      out.add(Delivery.Part.CAUGHT_UP);
    }
    if (isThrottled && !isBacklogged()) {
      isThrottled = false;
      recheck.soon();
    } else if (!waiting.isEmpty()) {
      recheck.after(POLL_MILLIS + waiting.size() / 10);
    }
    out.flush();
  }

  /** Delivers while the oldest batch is known. Returns whether all targets are passed. */
  private boolean merge() {
    while (true) {
      while (!changed.isEmpty()) {
        CursorLogState track = changed.iterator().next();
        changed.remove(track);
        enqueue(track, look(track));
      }
      if (isHeld()
          || ready.isEmpty()
          || !loading.isEmpty()
          || !out.hasCredit()
          || !deliverOldest()) {
        return targets.isEmpty();
      }
    }
  }

  private boolean isHeld() {
    long now = node.clock().now();
    holdUntil = holding.isEmpty() ? Long.MAX_VALUE : Math.min(holdUntil, now + HOLD_MILLIS);
    if (holding.isEmpty() || ready.isEmpty() || now >= holdUntil) {
      return false;
    }
    boolean isStored = ready.first().log.stored().has(ready.first().number);
    if (!isStored) {
      holdUntil = Long.MAX_VALUE; // From.after such a batch skips nothing of other authors
    }
    return isStored;
  }

  private @Nullable StoredBatch look(CursorLogState track) {
    if (!mayRead(track.log)) {
      finish(track); // its offset stays, for when the right returns
      return null;
    }
    track.demand = null;
    holding.remove(track);
    StoredBatch head = next(track);
    Authorizer policy = node.gossip().authorizer();
    if (head != null
        && !policy.isComplete()
        && policy.judge(head.batch()) != Authorizer.Verdict.VALID) {
      await(track, CompletenessPolicy.FOR_MANIFEST);
      return null;
    }
    return head;
  }

  private void enqueue(CursorLogState track, @Nullable StoredBatch head) {
    if (head != null) {
      unqueue(track);
      track.number = head.batch().number();
      track.order = head.order();
      ready.add(track);
      byRun.add(track);
    }
  }

  private boolean deliverOldest() {
    CursorLogState track = Objects.requireNonNull(ready.pollFirst());
    StoredBatch head = look(track); // it may have been evicted while it was queued
    if (head == null) {
      prefetch();
    } else if (awaitsOlder(head)) {
      enqueue(track, head);
      recheck.after(POLL_MILLIS);
      return false;
    } else {
      long number = head.batch().number();
      if (!track.isOvertaking) {
        targets.computeIfPresent(track, (same, last) -> number >= last ? null : last);
        missing.computeIfPresent(track, (same, last) -> number >= last ? null : last);
      }
      track.log.topic().expose(head.order());
      if (asked.reservesQuota()) {
        node.gossip().use(topic.name);
      }
      deliver(track, head);
      track.waitingSince = track.isOvertaking ? track.waitingSince : Long.MAX_VALUE;
      buffer.release(track.log.id(), number);
      unqueue(track);
      changed.add(track);
    }
    return true;
  }

  /** With more logs than the buffer holds, one read gets the next batches of several. */
  private void prefetch() {
    ready.stream()
        .limit(PREFETCH_LOGS)
        .filter(track -> track.log.onDisk().has(track.number)
            && buffer.get(track.log.id(), track.number) == null)
        .forEach(track -> buffer.load(new LogRange(track.log.id(), track.number, track.number)));
  }

  /** A new node gets a short history in the order of its publishing. */
  private boolean awaitsOlder(StoredBatch head) {
    long elapsed = node.clock().now() - openedAt;
    return !isCaughtUp
        && isOrdered()
        && elapsed < MERGE_MILLIS
        && head.age() > elapsed
        && !buffer.isBacklogged()
        && wasEmpty
        && (comparedAt < 0 || !waiting.isEmpty());
  }

  private boolean hasReached(SyncRound round) {
    if (!rightsWait().isReady()) {
      recheck.at(rightsWait.until());
      return false;
    }
    if (comparedAt < 0) {
      return false;
    }
    boolean wasRepairing = !repairWait.isReady();
    repairWait = CompletenessPolicy.forLiveRepair(
        round.purpose,
        round.needsGossip(node.replicas()),
        () -> node.gossip().isCatchingUp(node.clock().now() - comparedAt));
    if (!repairWait.isReady()) {
      recheck.after(POLL_MILLIS);
      return false;
    }
    if (wasRepairing) { // what gossip has brought meanwhile is history too

      byRun.forEach(track -> targets.put(track, track.log.lastKnown()));
    }
    return targets.isEmpty();
  }

  /** Why it is not caught up, or why one of its logs has stopped. */
  CursorWait currentWait() {
    return CompletenessPolicy.forCursor(
        Objects.requireNonNull(startRound).currentWait(),
        !hasCredit() || out.isStalled(),
        rightsWait(),
        longestWaiting()
            .map(track -> track.currentWait(section(), node.clock().now()))
            .orElse(CursorWait.READY),
        repairWait,
        !isCaughtUp || !loading.isEmpty());
  }

  private void reportStatus() {
    boolean lacks = !missing.isEmpty() || lacksUnreachable();
    reporter.reportStatus(
        lacks, !isCaughtUp || !rightsWait.isReady(), () -> missingBatches() + unservedBatches());
  }

  /** How many listed batches it is waiting for. */
  long missingBatches() {
    return countMissing(missing.keySet().stream());
  }

  @Override
  public long missingBatches(TopicIndex one) {
    return countMissing(one.logs.values().stream().map(tracks::get).filter(missing::containsKey));
  }

  private static long countMissing(Stream<CursorLogState> some) {
    return (long) some.mapToDouble(track -> (double)
            track.log.missingFrom(track.demand == null ? track.number : track.demand.from()))
        .sum();
  }
}
