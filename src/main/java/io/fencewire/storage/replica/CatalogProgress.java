package io.fencewire.storage.replica;

import io.fencewire.bus.message.SyncMessage.CatalogSection;
import io.fencewire.common.BoundedMap;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Set;
import java.util.function.Predicate;

/** How far one replica's catalog was read, and when it is read next. Only events change it. */
public final class CatalogProgress {
  private static final long NOW = 0;
  private static final long NOT_DUE = Long.MAX_VALUE;
  private static final int SKIPPED_MAX = 1_024;

  /** What the index has of the catalog. */
  enum State {
    /** No read has begun and finished since the replica connected or was found. */
    UNKNOWN,
    /** This node wants more than earlier reads asked for. The next one starts over. */
    INSUFFICIENT,
    /** A read has finished. Later ones ask only for changes. */
    LISTED
  }

  private final TaskScheduler clock;
  private final BoundedMap<CatalogSection, Boolean> skipped = new BoundedMap<>(SKIPPED_MAX);
  private final Set<LogIndex> logs = new LinkedHashSet<>(2);
  private State state = State.UNKNOWN;
  private boolean isStale;
  private boolean isTruncated;
  private long dueAt = NOT_DUE;
  private long epoch;
  private long sequence;
  private long ranges;
  private long readSince;

  // Ticks: of the last invalidation, of the read in flight, of the last finished read. 0 for none.
  private long invalidatedTick;
  private long readTick;
  private long listedTick;

  CatalogProgress(TaskScheduler clock) {
    this.clock = clock;
  }

  // Events.

  /** A read is needed as soon as the replica may be asked. */
  void requested() {
    dueAt = NOW;
  }

  void requestedBy(long time) {
    dueAt = Math.min(dueAt, time);
  }

  /** The replica has reported a change. */
  void noticed() {
    isStale = true;
  }

  /** Changes may have been missed. A read that is in flight does not count. */
  void invalidated() {
    state = state == State.LISTED ? State.UNKNOWN : state;
    invalidatedTick = clock.tick();
    requested();
  }

  /** This node wants more topics, or its policy may permit what it denied. */
  void widened() {
    state = State.INSUFFICIENT;
    invalidated();
  }

  /** The index lacks entries that no open cursor needs. */
  void sectionSkipped(CatalogSection section) {
    skipped.put(section, true);
  }

  /** A cursor has opened. Returns whether the catalog is read again for it. */
  public boolean sectionsNeeded(Predicate<CatalogSection> isNeeded) {
    boolean isLacking = skipped.keySet().removeIf(isNeeded) || skipped.forgotten() > 0;
    if (isLacking) {
      widened();
    }
    return isLacking;
  }

  /** Returns the sequence number after which to ask for changes. */
  long readBegan() {
    readTick = clock.tick();
    readSince = clock.now();
    dueAt = NOT_DUE;
    return state == State.INSUFFICIENT || (state == State.UNKNOWN && isTruncated) ? 0 : sequence;
  }

  /** The pages have what changed after this sequence number. After 0, that is everything. */
  void pagesBegan(long since) {
    isTruncated &= since > 0;
    sequence = since;
  }

  /** An entry was dropped for lack of space. */
  void truncated() {
    isTruncated = true;
  }

  void readEnded(long readEpoch, long readSequence) {
    epoch = readEpoch;
    sequence = readSequence;
    state = readTick > invalidatedTick ? State.LISTED : state;
    isStale &= dueAt != NOT_DUE;
    listedTick = readTick;
    readTick = 0;
  }

  void readAborted() {
    readTick = 0;
  }

  /** The index has gained so many of its ranges, or lost them. */
  void rangesChanged(long difference) {
    ranges += difference;
  }

  /** The index has a listing of this log from it, or has none any more. */
  void setListed(LogIndex log, boolean isListed) {
    if (isListed) {
      logs.add(log);
    } else {
      logs.remove(log);
    }
  }

  /** Its listings belong to another state now. */
  void moveListingsTo(CatalogProgress other) {
    other.ranges += ranges;
    other.logs.addAll(logs);
    ranges = 0;
    logs.clear();
  }

  // Queries.

  /** The logs that it lists. */
  List<LogIndex> logs() {
    return List.copyOf(logs);
  }

  State state() {
    return state;
  }

  public boolean isListed() {
    return state == State.LISTED;
  }

  boolean wasEverListed() {
    return listedTick > 0;
  }

  /** Whether a read has begun after this tick, and has finished. */
  public boolean wasListedAfter(long tick) {
    return listedTick > tick;
  }

  /** Whether a reported change is not read yet. */
  boolean isStale() {
    return isStale;
  }

  boolean hasSkipped(CatalogSection section) {
    return skipped.containsKey(section);
  }

  public boolean isTruncated() {
    return isTruncated;
  }

  boolean isReading() {
    return readTick > 0;
  }

  boolean isRequested() {
    return dueAt == NOW;
  }

  long dueAt() {
    return dueAt;
  }

  /** When the last read began. */
  long readSince() {
    return readSince;
  }

  public long epoch() {
    return epoch;
  }

  /** How many of its ranges are in the index. */
  long ranges() {
    return ranges;
  }
}
