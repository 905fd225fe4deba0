package io.fencewire.gossip;

import io.fencewire.bus.message.StoreMessage.TopicSize;
import io.fencewire.common.RangeSet;
import io.fencewire.peer.LogId;
import io.fencewire.peer.PeerId;
import io.fencewire.protocol.wire.Batch;
import io.fencewire.protocol.wire.LogRange;
import io.fencewire.storage.journal.LogInventory;
import java.util.BitSet;
import java.util.Collection;
import java.util.Collections;
import java.util.List;
import java.util.Map;
import java.util.NavigableMap;
import java.util.TreeMap;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/**
 * The state of one log, from its first correctly signed batch on. Each batch is settled once:
 * accepted, refused, or given up. The settled numbers are kept, so that no duplicate is taken for
 * new.
 */
final class LogState {
  /** How far a batch may be ahead of the first one that is missing. */
  static final int WINDOW = 1_024;

  /** How far a push may be ahead of a repair. The rest of the window is for reordered validations. */
  static final int LEAD_MAX = WINDOW - 128;

  /** After this many rejected batches in a row the log is muted. */
  static final int REJECTED_MAX = 16;

  /** For this long gossip then drops its batches unchecked. */
  static final long MUTE_NANOS = 10_000_000_000L;

  /** The most ranges of refused batches that a log keeps. */
  private static final int REFUSED_MAX = 4_096;

  /** A log of an earlier run of the node began at least so long ago. */
  private static final long OLD_NANOS = 1_000_000_000L;

  /** For this long after its author has said so, we are the carrier of a log. */
  static final long CARRIER_NANOS = 6_000_000_000L;

  private static final BitSet NONE = new BitSet();

  private final LogId id;
  private final String topic;
  private final @Nullable PeerId introducer;
  private final long firstTime;
  private final long firstAt;
  private final long begunAt;
  private final LogUpstreamLink source = new LogUpstreamLink();
  private @Nullable Arrival lowest;
  private @Nullable Arrival lastUncached;

  // All up to this one are settled; of those after it, the ones whose bit is set.
  private long settled;
  private BitSet beyond = NONE;
  private long seen;
  private long dropped;
  private long behindDropped;

  // The exceptions below `settled`: batches that resumeAt() has left to be fetched later.
  private final RangeSet backlog = new RangeSet();

  private final TreeMap<Long, CachedBatch> held = new TreeMap<>();
  private long heldSince;

  private final RangeSet numbers = new RangeSet(); // of what is held for peers
  private long heldMessages;
  private long heldBytes;

  // The key is the last batch of a range.
  private NavigableMap<Long, Refused> refused = Collections.emptyNavigableMap(); // until the first
  private int rejectedInRow;
  private boolean isMuted;
  private long activeAt;
  private @Nullable Long carrierUntil;

  /**
   * A log that is new here.
   *
   * @param first the first batch of it that arrived
   * @param introducer the peer that sent it; null if the log is ours
   */
  LogState(Batch first, @Nullable PeerId introducer, long now) {
    this.id = first.log();
    this.topic = first.topic();
    this.firstTime = first.time();
    this.introducer = introducer;
    this.firstAt = now;
    this.begunAt = now - first.age() * 1_000_000;
    this.activeAt = now;
    this.lowest = new Arrival(first, now);
    if (introducer == null && first.number() > 1) { // it was forgotten while idle
      this.settled = first.number() - 1;
      this.dropped = settled;
      this.behindDropped = first.first();
    }
  }

  /** A log that was here before this start of the node. What is missing in it may still come. */
  LogState(LogId id, LogInventory.Part known, long now) {
    this.id = id;
    this.topic = known.topic();
    this.firstTime = known.time();
    this.introducer = id.author();
    this.firstAt = now;
    this.begunAt = now - OLD_NANOS;
    this.activeAt = now;
    long first = known.batches().next(0);
    this.seen = known.batches().last();
    this.settled = Math.max(0, seen - WINDOW);
    for (long number = settled + 1; number <= seen; number++) {
      if (known.batches().has(number) || number < first) {
        settle(number);
      }
    }
    this.dropped = seen;
    this.behindDropped = known.behind();
  }

  LogId id() {
    return id;
  }

  String topic() {
    return topic;
  }

  @Nullable
  PeerId introducer() {
    return introducer;
  }

  /** Who sends it to us. */
  LogUpstreamLink source() {
    return source;
  }

  /** When its first batch here was written, on its author's clock. */
  long firstTime() {
    return firstTime;
  }

  /** When its first batch came here. */
  long firstAt() {
    return firstAt;
  }

  /** When that batch was published, by the age that the forwarding nodes reported. */
  long begunAt() {
    return begunAt;
  }

  /** A batch that has reached this node, with its first message and the number after its last. */
  record Arrival(long batch, long message, long nextMessage, long publishedAt) {
    Arrival(Batch batch, long now) {
      this(
          batch.number(),
          batch.first(),
          batch.first() + batch.count(),
          now - batch.age() * 1_000_000);
    }
  }

  /** A correctly signed batch has arrived. */
  void arrived(Batch batch, long now) {
    if (lowest == null || batch.number() < lowest.batch()) {
      lowest = new Arrival(batch, now);
    }
  }

  /** The lowest batch that has arrived since the node started, or null. */
  @Nullable
  Arrival lowest() {
    return lowest;
  }

  /** This batch has left the cache, or replication has stored it past the cache. */
  void uncached(Batch batch, long arrivedAt) {
    if (lastUncached == null || batch.number() > lastUncached.batch()) {
      lastUncached = new Arrival(batch, arrivedAt);
    }
  }

  /** The highest such batch, or null. */
  @Nullable
  Arrival lastUncached() {
    return lastUncached;
  }

  /** All batches up to this one are settled: subscribers may read so far. */
  long settled() {
    return settledFrom(1);
  }

  /** How far a subscriber may read whose next batch is this one. */
  long settledFrom(long next) {
    return next > backlogEnd() ? settled : backlog.next(0) - 1;
  }

  /** The last batch of the backlog; 0 if there is none. */
  long backlogEnd() {
    return backlog.last();
  }

  /** Moves the window to this batch. Those that are missing before it become the backlog. */
  void resumeAt(long next) {
    if (next <= settled + 1) {
      return;
    }
    backlog.add(settled + 1, next - 1);
    for (long number = settled + 1; number < next && !beyond.isEmpty(); number++) {
      if (beyond.get(bit(number))) {
        beyond.clear(bit(number));
        backlog.remove(number, number);
      }
    }
    settled = next - 1;
    while (beyond.get(bit(settled + 1))) {
      beyond.clear(bit(++settled));
    }
  }

  /** Gives up all but the last window of the backlog, which may be of any length. */
  void trimBacklog() {
    backlog.remove(0, backlogEnd() - WINDOW);
  }

  /** Whether this batch has overtaken the backlog. A peer that got it now would skip the backlog. */
  boolean isAhead(long number) {
    return !backlog.isEmpty() && number > backlogEnd();
  }

  /** The number of its author's next message; 0 if that is not known. */
  long nextMessage() {
    CachedBatch last = held.get(seen);
    if (last != null) {
      return last.batch().first() + last.batch().count();
    }
    Refused run = refused.get(seen);
    if (run != null) {
      return run.behind();
    }
    return dropped == seen ? behindDropped : 0;
  }

  /** The highest batch number seen. Only its author can have faked it. */
  long seen() {
    return seen;
  }

  boolean isSettled(long number) {
    if (backlog.has(number)) {
      return false;
    }
    return number <= settled || (number <= settled + WINDOW && beyond.get(bit(number)));
  }

  /** A batch is accepted. */
  void accept(CachedBatch entry, long now) {
    hold(entry);
    rejectedInRow = 0;
    activeAt = now;
    seen = Math.max(seen, entry.number());
    settle(entry.number());
  }

  /** The validator has refused all messages of a batch. */
  void refuse(Batch batch) {
    stepOver(batch, batch.first());
  }

  /** The validator gave no verdict on this batch: it is lost, and subscribers get a gap. */
  void lose(Batch batch) {
    stepOver(batch, batch.first() + batch.count());
  }

  private void stepOver(Batch batch, long untold) {
    if (refused.isEmpty()) {
      refused = new TreeMap<>();
    }
    long first = untold;
    Refused previous = refused.get(batch.number() - 1);
    if (previous != null && previous.behind() == untold) {
      refused.remove(batch.number() - 1);
      first = previous.first();
    }
    refused.put(batch.number(), new Refused(first, batch.first() + batch.count()));
    trimRefused();
    giveUp(batch.number());
  }

  /** Drops the refused ranges that are older than both the window and the cached batches. */
  private void trimRefused() {
    long beforeCache = held.isEmpty() ? Long.MAX_VALUE : held.firstKey() - 1;
    long keepFrom = Math.min(settled() - WINDOW, beforeCache);
    while (refused.size() > REFUSED_MAX || (!refused.isEmpty() && refused.firstKey() < keepFrom)) {
      refused.pollFirstEntry();
    }
  }

  /** A batch is lost to subscribers. */
  void giveUp(long number) {
    seen = Math.max(seen, number);
    settle(number);
  }

  @SuppressWarnings("ReferenceEquality") // is it still the one that all share?
  private void settle(long number) {
    if (backlog.has(number)) {
      backlog.remove(number, number);
      backlog.remove(0, number - WINDOW);
      return;
    }
    if (number == settled + 1 && beyond.isEmpty()) { // the usual case
      settled = number;
      return;
    }
    if (beyond == NONE) {
      beyond = new BitSet(WINDOW);
    }
    if (number > settled + 2 * WINDOW) { // an author that leaps ahead leaves a gap behind it
      settled = number - WINDOW;
      beyond.clear();
    }
    while (number > settled + WINDOW) {
      beyond.clear(bit(++settled));
    }
    if (number > settled) {
      beyond.set(bit(number));
    }
    while (beyond.get(bit(settled + 1))) {
      beyond.clear(bit(++settled));
    }
  }

  /** Whether so many batches in a row were rejected that further ones are dropped. */
  boolean isMuted() {
    return isMuted;
  }

  /** Counts a rejected batch. Returns whether that mutes the log. */
  boolean countRejection() {
    boolean mutes = !isMuted && ++rejectedInRow >= REJECTED_MAX;
    isMuted |= mutes;
    return mutes;
  }

  void unmute() {
    isMuted = false;
    rejectedInRow = 0;
  }

  /** When a batch was last accepted. */
  long activeAt() {
    return activeAt;
  }

  /** Whether the cache has any batch of it. */
  boolean isHeld() {
    return !held.isEmpty();
  }

  /** The cache position since which there has always been a batch of it. */
  long heldSince() {
    return heldSince;
  }

  /** The batch with this number, or null. */
  @Nullable
  CachedBatch held(long number) {
    return held.get(number);
  }

  /** Whether the cache has all of these. */
  boolean holdsAll(LogRange range) {
    return numbers.nextAbsent(range.from()) > range.to();
  }

  /** The first batch from this number on that is held, or null. */
  @Nullable
  CachedBatch heldFrom(long number) {
    Map.Entry<Long, CachedBatch> next = held.ceilingEntry(number);
    return next == null ? null : next.getValue();
  }

  /** The same, but only a batch that peers may get. */
  @Nullable
  CachedBatch forwardableFrom(long number) {
    return held.get(numbers.next(number));
  }

  /** All that are held. */
  Stream<CachedBatch> all() {
    return held.values().stream();
  }

  /** Whether this batch was evicted from the cache. */
  boolean wasDropped(long number) {
    return number <= dropped;
  }

  /** The last evicted batch; 0 if there is none. */
  long dropped() {
    return dropped;
  }

  /** The number after the last evicted message. */
  long behindDropped() {
    return behindDropped;
  }

  /**
   * The messages of consecutive refused batches, which subscribers skip.
   *
   * @param first the number of the first message that is skipped without a gap
   * @param behind the number after its last one
   */
  record Refused(long first, long behind) {}

  /** The refused ranges whose last batch is in {@code [from, before)}, in order. */
  Collection<Refused> refused(long from, long before) {
    return refused.subMap(from, before).values();
  }

  /**
   * The cached batches, in at most this many ranges: the oldest range, so that peers don't take it
   * for evicted, and then the newest.
   */
  List<LogRange> ranges(int most) {
    if (backlog.isEmpty() && numbers.rangeCount() == 1) {
      return List.of(new LogRange(id, numbers.next(0), numbers.last()));
    }
    NavigableMap<Long, Long> runs =
        backlog.isEmpty() ? numbers.all() : numbers.all().headMap(backlogEnd(), true);
    int others = Math.max(0, Math.min(most, runs.size()) - 1);
    return Stream.concat(
            runs.entrySet().stream().limit(1),
            runs.descendingMap().entrySet().stream().limit(others))
        .map(run -> new LogRange(id, run.getKey(), run.getValue()))
        .toList();
  }

  /** The author withholds its next batches from other peers. See {@link SingleCopyScheduler}. */
  void appointCarrier(long now) {
    carrierUntil = now + CARRIER_NANOS;
  }

  boolean isCarrier(long now) {
    return carrierUntil != null && now - carrierUntil < 0;
  }

  private void hold(CachedBatch entry) {
    long number = entry.number();
    heldSince = held.isEmpty() ? entry.position() : heldSince;
    count(held.put(number, entry), -1);
    count(entry, 1);
    if (!entry.isMixed()) {
      numbers.add(number);
    }
  }

  private void count(@Nullable CachedBatch entry, int sign) {
    if (entry != null) {
      heldMessages += (long) sign * entry.batch().count();
      heldBytes += (long) sign * entry.batch().size();
    }
  }

  /** The size of what is held. {@code now} and {@code wallMillis} are the same moment. */
  TopicSize heldSize(long now, long wallMillis) {
    if (held.isEmpty()) {
      return TopicSize.EMPTY;
    }
    long first = wallMillis - held.firstEntry().getValue().stored(now).age();
    long last = wallMillis - held.lastEntry().getValue().stored(now).age();
    return new TopicSize(heldMessages, heldBytes, Math.min(first, last), Math.max(first, last));
  }

  /** The cache has evicted this batch. */
  void drop(CachedBatch entry) {
    long number = entry.number();
    count(held.remove(number), -1);
    uncached(entry.batch(), entry.acceptedAt());
    dropped = Math.max(dropped, number);
    behindDropped =
        Math.max(behindDropped, entry.batch().first() + entry.batch().count());
    numbers.remove(number, number);
    if (!refused.isEmpty()) {
      trimRefused();
    }
  }

  /** A cached batch has become void. */
  void dropVoid(CachedBatch entry) {
    count(held.remove(entry.number()), -1);
    numbers.remove(entry.number(), entry.number());
    stepOver(entry.batch(), entry.batch().first());
  }

  private static int bit(long number) {
    return (int) (number & (WINDOW - 1));
  }

  @Override
  public String toString() {
    return id + " on " + topic;
  }
}
