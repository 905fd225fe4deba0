package io.fencewire.gossip;

import io.fencewire.common.BoundedMap;
import io.fencewire.protocol.wire.Frame;
import io.fencewire.protocol.wire.LogRange;
import io.fencewire.protocol.wire.StopPushMessage;
import io.fencewire.protocol.wire.TopicMessage;
import io.fencewire.protocol.wire.WireMessage;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.TreeSet;
import java.util.function.Predicate;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/**
 * Sends the batches of one link. It reads the cache at its own position, and decides for each batch
 * whether to push or announce it. No batch is copied into a queue.
 */
final class BatchSender {
  /** A batch longer than this is announced first, where it is not known yet whether it is wanted. */
  static final int TRIAL_MAX = 16 * 1024;

  /** Requested batches that are queued, and that are looked up in a turn. The rest waits. */
  static final int WANTED_MAX = 1_024;

  /** A log's backlog is small only up to so many batches. */
  private static final int SMALL_BATCHES_MAX = 64;

  private static final int OVERTAKEN_MAX = 4_096;

  /** For this long a standby hub that has needed an own batch is sent them all. */
  private static final long DIRECT_NANOS = 60_000_000_000L;

  /** The peer's place among the hubs of this edge node. */
  enum Rank {
    /** It is no hub, or the only one so far. */
    NONE,
    /** Own batches are pushed to it. */
    PRIMARY,
    /** It should get them from the primary. */
    STANDBY
  }

  private Rank rank = Rank.NONE;
  private @Nullable Long directUntil;
  private @Nullable Long switchedAt;

  private final GossipLink link;
  private final SendWindow window;
  private final GossipControlQueue control;
  private final GossipPort port;
  private final BatchCache cache;
  private final GossipCounters counters;

  // The first and the current read position in the cache.
  private long begunAt;
  private long cursor;
  // No batch from this position on passes the peer's topic filter.
  private long filteredEnd = Long.MAX_VALUE;

  // How far the cache was searched for light logs, beyond the cursor; and what was sent of it.
  private long ahead;
  private final TreeSet<Long> overtaken = new TreeSet<>();

  private final RequestedBatchQueue wanted = new RequestedBatchQueue();
  private int looked;

  // By how many bytes new batches are ahead of requested ones, while both wait.
  private long newLead;

  // For each log, the rest of its latest request that did not fit into `wanted`.
  private final Map<LogState, LogRange> deferred = new BoundedMap<>(GossipLink.LOG_STATES_MAX);

  BatchSender(
      GossipLink link,
      SendWindow window,
      GossipControlQueue control,
      GossipPort port,
      BatchCache cache,
      GossipCounters counters) {
    this.link = link;
    this.window = window;
    this.control = control;
    this.port = port;
    this.cache = cache;
    this.counters = counters;
  }

  /** Starts to read the cache at this position. */
  void begin(long position) {
    begunAt = position;
    cursor = position;
  }

  void end() {
    wanted.clear();
    deferred.clear();
  }

  void setRank(Rank next) {
    rank = next;
  }

  Rank rank() {
    return rank;
  }

  void sendDirectly(long now) {
    directUntil = now + DIRECT_NANOS;
  }

  boolean isStandby(long now) {
    return rank == Rank.STANDBY && (directUntil == null || now - directUntil >= 0);
  }

  /** Whether this standby hub has needed batches from here lately. It may still be cut off. */
  boolean wasDirectLately(long now) {
    return directUntil != null && now - directUntil < 10 * DIRECT_NANOS;
  }

  /** Whether it is only told of this log's batches, because another hub gets them. */
  boolean isStandbyFor(LogState log, long now) {
    return isStandby(now) && isOwn(log);
  }

  private static boolean isOwn(LogState log) {
    return log.introducer() == null && !TopicMessage.isInternal(log.topic());
  }

  PeerLogState.Mode mode(LogState log) {
    if (rank == Rank.PRIMARY && isOwn(log)) {
      return PeerLogState.Mode.PUSH;
    }
    return link.stateOf(log.id()).mode(log.isHeld() && log.heldSince() < begunAt);
  }

  /**
   * This node begins to use the peer as its gateway. New batches of a log that it writes are pushed at once,
   * unless the backlog is so long that a push could move the gateway's window past it. Then the
   * gateway fetches the backlog in order, and asks for pushes when it is near the end.
   */
  void switchToGateway(LogState log, long now) {
    if (TopicMessage.isInternal(log.topic())) {
      return;
    }
    switchedAt = now;
    CachedBatch oldest = offeredFrom(log, 1);
    long first = oldest == null ? log.seen() + 1 : oldest.number();
    boolean isNear = log.seen() - first < RepairScheduler.ASKED_MAX;
    PeerLogState.Mode mode = isNear ? PeerLogState.Mode.TRIAL : PeerLogState.Mode.ANNOUNCE;
    link.stateOf(log.id()).restart(mode, first, log.seen());
  }

  /** Whether the peer has become this node's gateway so lately that it may still be fetching a backlog. */
  private boolean hasJustSwitched(long now) {
    return switchedAt != null && now - switchedAt < RepairScheduler.SLOW_NANOS;
  }

  /** The other end requests batches, and perhaps all that follow. */
  void wants(LogRange range, @Nullable LogState log, boolean follow, long now) {
    PeerLogState known = link.stateOf(range.log());
    if (log != null && range.from() <= log.seen()) {
      control.lacked(now);
    }
    if (log != null && isStandbyFor(log, now) && range.from() <= log.seen()) {
      known.markUnsent(log.seen());
      sendDirectly(now); // the primary does not reach it
    }
    if (log != null && follow && mode(log) == PeerLogState.Mode.ANNOUNCE) {
      known.markUnsent(log.seen());
    }
    known.asks(range.from(), range.to(), follow);
    if (log != null && !enqueueIfSmall(log, range, now)) {
      enqueue(log, range, now);
    }
  }

  /** Queues a request for the end of a log, if that is small. It has room beside a full queue. */
  private boolean enqueueIfSmall(LogState log, LogRange range, long now) {
    if (range.to() < log.seen()
        || log.seen() - range.from() >= SMALL_BATCHES_MAX
        || wanted.size() >= 2 * WANTED_MAX
        || looked >= 2 * WANTED_MAX) {
      return false;
    }
    List<CachedBatch> batches = Stream.iterate(
            offeredFrom(log, range.from()),
            next -> next != null && next.number() <= range.to(),
            last -> offeredFrom(log, last.number() + 1))
        .toList();
    int bytes = batches.stream().mapToInt(entry -> entry.batch().size()).sum();
    if (bytes > RequestedBatchQueue.SMALL_BYTES) {
      return false;
    }
    looked += batches.size();
    batches.stream()
        .filter(entry -> isDue(entry, now))
        .forEach(entry -> wanted.addSmall(entry, bytes));
    return true;
  }

  private boolean isDue(CachedBatch requested, long now) {
    return !window.isInFlight(requested.position(), now)
        && !requested.withheldFrom().contains(link);
  }

  /** The first batch from this one on that it can request; or null. */
  @Nullable
  CachedBatch offeredFrom(LogState log, long number) {
    long from = Math.max(number, link.stateOf(log.id()).floor());
    return link.isOurs() ? log.heldFrom(from) : log.forwardableFrom(from);
  }

  /** Stops offering the peer the newest old batch of this log, and all batches before it. */
  void hideHistory(LogState log, Predicate<CachedBatch> isOld) {
    long floor = log.seen() + 1;
    CachedBatch last = log.held(floor - 1);
    while (last != null && !isOld.test(last)) {
      last = log.held(--floor - 1);
    }
    link.stateOf(log.id()).setFloor(last == null ? 1 : floor);
  }

  private void enqueue(LogState log, LogRange range, long now) {
    CachedBatch next = offeredFrom(log, range.from());
    while (next != null && next.number() <= range.to()) {
      if (wanted.size() >= WANTED_MAX || looked++ >= WANTED_MAX) {
        deferred.put(log, new LogRange(range.log(), next.number(), range.to()));
        return;
      }
      if (isDue(next, now)) {
        wanted.add(next);
      }
      next = offeredFrom(log, next.number() + 1);
    }
  }

  /** Takes the next requested batch from the queue; null if there is none in this turn. */
  private @Nullable CachedBatch nextWanted(long now) {
    while (wanted.isEmpty() && !deferred.isEmpty() && looked < WANTED_MAX) {
      LogState log = deferred.keySet().iterator().next();
      enqueue(log, Objects.requireNonNull(deferred.remove(log)), now);
    }
    return wanted.poll();
  }

  /**
   * The server could not write a batch. If its queue was full, the batch is retried after new ones, but before a backlog.
   *
   * @param entry the batch, if it is still cached
   * @param forGood whether this peer can never get it; then it is kept for another
   */
  void refused(int size, @Nullable CachedBatch entry, boolean forGood, long now) {
    window.refused(size);
    if (!forGood) {
      window.block(now);
    }
    if (entry != null) {
      entry.takeBack();
      if (!forGood) {
        wanted.addRefused(entry);
      }
    }
  }

  // Batches that the SingleCopyScheduler withholds.

  void withhold(CachedBatch entry) {
    link.stateOf(entry.log().id()).withhold(entry.number());
  }

  /** Sends a withheld batch for the peer to forward. Returns the total bytes up to its end. */
  long carry(CachedBatch entry, long now) {
    entry.withheldFrom().remove(link);
    PeerLogState known = link.stateOf(entry.log().id());
    known.release(entry.number());
    if (known.mayAppoint(now)) { // from the author, Stop means: announce this log at once
      link.hand(new StopPushMessage(List.of(entry.log().id())));
    }
    send(entry, now);
    control.announceLater(entry.log(), now);
    return window.sent();
  }

  /**
   * A batch is withheld no longer. Returns whether the peer is sent a copy.
   *
   * @param isForwarded whether the peer is known to get such batches from another node
   */
  boolean release(CachedBatch entry, boolean isForwarded, long now) {
    entry.withheldFrom().remove(link);
    if (!link.isLive()) {
      return false;
    }
    link.wake();
    PeerLogState known = link.stateOf(entry.log().id());
    known.release(entry.number());
    control.announceLater(entry.log(), now);
    boolean isSent = !known.has(entry.number())
        && (known.hasAskedFor(entry.number())
            || (!isForwarded && mode(entry.log()) != PeerLogState.Mode.ANNOUNCE));
    if (isSent) {
      wanted.add(entry);
    }
    return isSent;
  }

  /** Whether a batch that was withheld waits to be sent after all. */
  boolean hasReleased() {
    return wanted.stream().anyMatch(entry -> entry.wasWithheldFrom(link));
  }

  // Sending batches.

  /** Queues what was published before it connected and was sent to no peer yet. */
  void wantsUnheard() {
    CachedBatch entry = cache.from(0);
    while (entry != null && entry.position() < cursor) {
      if (!entry.isHandedOver()
          && entry.use().isForPlainPeers()
          && !entry.items().isEmpty()) {
        wanted.add(entry);
      }
      entry = cache.from(entry.position() + 1);
    }
  }

  /** Whether it has not read the cache up to this position. */
  boolean isBehind(long position) {
    return cursor < Math.min(position, filteredEnd);
  }

  boolean hasBacklog() {
    return isBehind(cache.end()) || !wanted.isEmpty();
  }

  /** Whether it needs no turn before its next event. */
  boolean isIdle() {
    return deferred.isEmpty() || window.isFull();
  }

  /** With a filter, it reads a later batch only after a call of {@link #include}. */
  void setFiltered(boolean isFiltered) {
    skipUnwanted();
    filteredEnd = isFiltered ? cache.end() : Long.MAX_VALUE;
  }

  /** The newest batch of the cache passes the filter. */
  void include(long position) {
    cursor = cursor >= filteredEnd ? position : cursor;
    filteredEnd = position + 1;
  }

  private void skipUnwanted() {
    cursor = cursor >= filteredEnd ? cache.end() : cursor;
  }

  /** Resets the limit of lookups in one turn. */
  void beginTurn() {
    looked = 0;
  }

  /** Sends new and requested batches, in equal shares of bytes, until the window is full. */
  void turn(long now) {
    skipUnwanted();
    if (cursor < cache.end() || !wanted.isEmpty() || !deferred.isEmpty()) {
      send(now);
      looked = 0;
    }
  }

  private void send(long now) {
    if (link.isOurs()) {
      window.align(
          window.arrived(), window.arrived(), now); // no server lists what the bus has lost
    }
    if (ahead >= cursor) { // it was behind: a long batch would fill the window
      lookAhead(now);
    }
    boolean more = true;
    while (more && !window.isFull()) {
      long before = window.sent();
      boolean hasNew = cursor < cache.end();
      CachedBatch asked = hasNew && newLead <= 0 ? null : nextWanted(now);
      if (asked == null) {
        more = readOn(now) || hasNew;
        newLead = Math.min(newLead, 0) + window.sent() - before;
      } else if (cache.at(asked.position()) != null) {
        send(asked, now);
        if (asked.position() >= cursor && overtaken.size() < OVERTAKEN_MAX) {
          overtaken.add(asked.position());
        }
        newLead = Math.max(0, newLead) - (window.sent() - before);
      }
    }
    if (cursor < cache.end()) {
      lookAhead(now);
    }
  }

  /** Pushes, announces or skips the next batch of the cache. */
  private boolean readOn(long now) {
    CachedBatch entry = cache.from(cursor);
    if (entry == null) {
      cursor = cache.end();
      return false;
    }
    cursor = entry.position() + 1;
    skipUnwanted();
    if (!overtaken.isEmpty() && overtaken.remove(entry.position())) {
      return true;
    }
    pass(entry, now);
    return true;
  }

  /** Sends light logs first, so that a busy author can't starve the others at a slow peer. */
  private void lookAhead(long now) {
    while (!overtaken.isEmpty() && overtaken.first() < cursor) {
      overtaken.pollFirst();
    }
    ahead = Math.max(ahead, cursor);
    while (ahead < Math.min(cache.end(), filteredEnd)
        && !window.isOverfull()
        && overtaken.size() < OVERTAKEN_MAX) {
      CachedBatch entry = cache.from(ahead);
      if (entry == null || (newLead > 0 && !wanted.isEmpty())) {
        return;
      }
      ahead = entry.position() + 1;
      if (link.wants(entry.log().topic()) && !overtaken.contains(entry.position())) {
        overtake(entry, now);
      }
    }
  }

  /** A batch never overtakes one of its own log: the hole would stall the peer's subscribers. */
  private void overtake(CachedBatch entry, long now) {
    PeerLogState known = link.stateOf(entry.log().id());
    if (known.isLight(now) && known.skippedPosition() < cursor) {
      long before = window.sent();
      overtaken.add(entry.position());
      pass(entry, now);
      newLead = Math.min(newLead, 0) + window.sent() - before;
    } else {
      known.skip(entry.position());
      if (known.isLight(now) && !link.isPlain()) {
        control.announceLater(entry.log(), now);
      }
    }
  }

  private void pass(CachedBatch entry, long now) {
    boolean isUnvalidated = entry.use() == CachedBatch.Use.SUBSCRIBERS && !link.isOurs();
    if (isUnvalidated || entry.cameFrom(link)) {
      return;
    }
    if (entry.isMixed()) { // it is never announced
      if (link.isOurs()) {
        send(entry, now);
      }
      return;
    }
    if (link.isPlain()) {
      if (entry.use().isForPlainPeers()) {
        send(entry, now);
      } else {
        entry.handOver(); // it has had the same from another log
      }
      return;
    }
    LogState log = entry.log();
    if (!link.wants(log.topic())) {
      return;
    }
    PeerLogState known = link.stateOf(log.id());
    if (known.has(entry.number()) || entry.wasWithheldFrom(link)) {
      return;
    }
    if (log.isAhead(entry.number()) || isStandbyFor(log, now)) {
      known.markUnsent(entry.number());
      control.announceLater(log, now);
      return;
    }
    PeerLogState.Mode mode = mode(log);
    if (mode != PeerLogState.Mode.ANNOUNCE && known.isFarAhead(entry) && isRepairFirst(now)) {
      announceInstead(entry, known, now);
      return;
    }
    boolean ours = log.introducer() == null; // no other node can bring it
    boolean isAuthor = log.id().author().equals(link.peer());
    boolean trial =
        mode == PeerLogState.Mode.TRIAL && !isAuthor && (ours || entry.batch().size() <= TRIAL_MAX);
    if (mode == PeerLogState.Mode.PUSH || trial || known.hasAskedFor(entry.number())) {
      send(entry, now);
      if (!isLone(entry)) { // a sent batch may be lost; for a lone one the repeats suffice
        control.announceLater(log, now);
      }
    } else if (isAuthor
        ? known.mayReport(now)
        : mode == PeerLogState.Mode.TRIAL
            || log.isCarrier(now)
            || (ours && isWaitingGateway(known, now))) {
      control.announce(log, now);
    } else if (known.hasOtherSource()
        && !ours
        && link.forwardsAll()
        && isLone(entry)
        && !entry.cameFromAuthorOrEdge()) {
      if (control.announceOrSample(log, now)) {
        known.postponed(entry.number());
      }
    } else {
      control.announceLater(log, now);
    }
  }

  /**
   * Whether the peer is a gateway that gets this log only from this node. A gateway that has another
   * source counts too just after a switch, because that source may have been the failed gateway.
   */
  private boolean isWaitingGateway(PeerLogState known, long now) {
    return link.isToGateway() && (!known.hasOtherSource() || hasJustSwitched(now));
  }

  /** A peer that is too slow to catch up skips ahead. */
  private boolean isRepairFirst(long now) {
    return now - link.liveAt() < RepairScheduler.SLOW_NANOS || hasJustSwitched(now);
  }

  private void announceInstead(CachedBatch entry, PeerLogState known, long now) {
    known.markUnsent(entry.number());
    if (entry.number() - known.announcedTo() > RepairScheduler.ASKED_MAX || hasJustSwitched(now)) {
      control.announce(entry.log(), now);
    } else {
      control.announceLater(entry.log(), now);
    }
  }

  /** Whether a batch is the last of its log, and came after a pause. */
  static boolean isLone(CachedBatch entry) {
    if (entry.number() < entry.log().seen()) {
      return false; // it fills a hole, of which the peer may have been told
    }
    CachedBatch before = entry.log().held(entry.number() - 1);
    return before == null
        ? entry.number() == 1
        : entry.acceptedAt() - before.acceptedAt() > GossipControlQueue.ANNOUNCE_NANOS;
  }

  private void send(CachedBatch entry, long now) {
    wanted.remove(entry.position());
    if (!link.mayRead(entry.log())) {
      return; // it was queued under an earlier policy
    }
    for (WireMessage message :
        link.isPlain() ? entry.items() : List.of(entry.passedOn(now, cache.sleeps()))) {
      int size = Frame.length(message);
      counters.add(GossipCounter.PUSHED);
      link.stateOf(entry.log().id()).sent(size, link.bytesPerSecond(), now);
      port.send(link, message, entry.position());
      window.sent(entry.position(), size, now);
    }
    link.stateOf(entry.log().id()).markSent(entry.number());
    if (!link.isOurs()) {
      entry.markSent(now);
    }
  }
}
