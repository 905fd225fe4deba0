package io.fencewire.storage.replica;

import io.fencewire.bus.message.Delivery.Position;
import io.fencewire.bus.message.SyncMessage.CatalogEntry;
import io.fencewire.bus.message.SyncMessage.CatalogSection;
import io.fencewire.common.RangeSet;
import io.fencewire.peer.LogId;
import io.fencewire.peer.PeerId;
import io.fencewire.policy.Authorizer;
import io.fencewire.protocol.wire.Batch;
import io.fencewire.protocol.wire.Issuer;
import io.fencewire.protocol.wire.LogRange;
import io.fencewire.storage.journal.BatchStore.RefusedBatch;
import java.util.ArrayList;
import java.util.Collections;
import java.util.Iterator;
import java.util.List;
import java.util.NavigableMap;
import java.util.Objects;
import java.util.TreeMap;
import java.util.function.LongSupplier;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/**
 * Which batches of one log this node has, and which the replicas list. Only its events change it. Callers must not
 * change the sets and lists that it returns.
 */
public final class LogIndex {
  private static final int RECEIVED_RANGES_MAX = 1_024;
  private static final int UNJUDGED_RANGES_MAX = 1_024;

  /** The JVMs of a clustered author write their runs side by side, so an earlier run may never stop growing. */
  private static final int ORDER_ANSWERS_MAX = 3;

  /** The backoff of batches at which the validator kept failing. */
  private static final long REVALIDATE_MIN_MILLIS = 10_000;

  private static final long REVALIDATE_MAX_MILLIS = 600_000;

  private final TopicIndex topic;
  private final LogId id;
  private final long createdTick;
  private long createdAt = TaskScheduler.NEVER;
  private long time;

  // The batches that are here.
  private final RangeSet stored = new RangeSet();
  private final RangeSet onDisk = new RangeSet();
  private @Nullable RangeSet unsent;
  private @Nullable RangeSet received;
  private long liveAt = TaskScheduler.NEVER;

  // The highest batch that has left the store since the start, and when the last one did.
  private long evicted;
  private long evictedAt = TaskScheduler.NEVER;

  // Verdicts. No other node gets a mixed batch, which has accepted and refused messages.
  private NavigableMap<Long, RefusedBatch> refused = Collections.emptyNavigableMap();
  private @Nullable RangeSet mixed;
  private @Nullable RangeSet unjudged;
  private long unjudgedMillis;

  // The proven end. The issuer of its batch is not known if that was on disk at the start.
  private long highest;
  private long nextMessage;
  private long keptEnd;
  private long endPublishedAt = Long.MAX_VALUE;
  private long endTime;
  private @Nullable Issuer issuer;
  private boolean isIssuerKnown;

  // What the replicas have.
  private final List<Listing> listings = new ArrayList<>(0);
  private @Nullable PeerId source;
  private int orderAnswers;
  private int extensionsAtQuestion;
  private long holeTick;
  private int batchBytes;
  private @Nullable LateUploadState late;
  private @Nullable RangeSet expiredGaps;

  // Its entries in this node's catalog. Only those that a peer may have need a retraction.
  private long sequence;
  private boolean wasListed;
  private boolean wasTableListed;

  private @Nullable LogResumeState resume;

  /**
   * What one replica lists of a log. The ranges may be shared, and are never changed.
   *
   * @param table null for the log itself, else the table that covers the ranges
   * @param tooOld up to this batch, the ages that it gives are too high for this node's directory
   */
  public record Listing(
      ReplicaState replica,
      long epoch,
      @Nullable String table,
      long revision,
      RangeSet ranges,
      long tooOld) {
    /** Whether it is of a table with this name that can be pulled. */
    public boolean serves(String name) {
      return name.equals(table) && revision != CatalogEntry.NOT_SERVED;
    }

    public Listing with(RangeSet other) {
      return new Listing(replica, epoch, table, revision, other, tooOld);
    }
  }

  LogIndex(TopicIndex topic, LogId id, long time, long tick) {
    this.topic = topic;
    this.id = id;
    this.time = time;
    this.createdTick = tick;
    this.holeTick = tick;
  }

  void setCreatedAt(long now) {
    createdAt = now;
  }

  /** When this node has learnt of the log. */
  long createdAt() {
    return createdAt;
  }

  // Events of the log's end.

  /** The first signed batch has arrived. Its time replaces that of a listing. */
  void signed(long authorTime) {
    time = authorTime;
  }

  /** A signed batch shows that the log reaches this far. */
  void reached(long number, long next) {
    if (number > highest) {
      topic.reaching(this, number);
      highest = number;
      endPublishedAt = Long.MAX_VALUE;
      nextMessage = next;
    }
  }

  /** This key has certified the author of the highest batch; null if none has. */
  void issuerKnown(@Nullable Issuer key) {
    issuer = key;
    isIssuerKnown = true;
  }

  /** The highest batch is evicted. It was published at this time, by this node's clock and by its author's. */
  void endProven(long publishedAt, long authorTime) {
    endPublishedAt = publishedAt;
    endTime = authorTime;
  }

  void endKept(long number) {
    keptEnd = number;
  }

  /** The batches after the last stored one are void. It ends before this message. */
  void endVoided(long next) {
    highest = stored.last();
    nextMessage = highest == 0 ? 0 : next;
    liveAt = TaskScheduler.NEVER;
    received = null;
    refused = Collections.emptyNavigableMap();
  }

  // Events of its batches.

  /** The directory has these batches, from an earlier run or because they are valid again. */
  void restored(RangeSet batches, boolean isOwn) {
    onDisk.addAll(batches);
    stored.addAll(batches);
    unsent = isOwn ? onDisk.copy() : null;
  }

  void arrivedLive(long now) {
    liveAt = now;
  }

  /** A batch is about to be added. Returns whether it was delivered before, and gets a later order key. */
  boolean arriving(Batch batch, LongSupplier floor) {
    return resume != null && resume.arriving(batch, floor);
  }

  /** A batch is new in memory or on disk. */
  void added(Batch batch) {
    held(batch);
    orEmpty(unjudged).remove(batch.number(), batch.number());
    received = orEmpty(received);
    received.add(batch.first(), batch.first() + batch.count() - 1);
    if (received.rangeCount() > RECEIVED_RANGES_MAX) {
      received.remove(0, received.nextAbsent(received.next(0)));
    }
  }

  /** A batch is in memory, whatever the disk has lost. */
  void held(Batch batch) {
    stored.add(batch.number());
    if (!batch.verdicts().isEmpty()) {
      markMixed(batch.number());
    }
  }

  void written(long number) {
    onDisk.add(number);
  }

  /** An own batch on disk has left memory, and has gone to no peer. */
  void markUnsent(long number) {
    unsent = orEmpty(unsent);
    unsent.add(number);
  }

  void leftDisk(long from, long to) {
    orEmpty(unsent).remove(from, to);
    onDisk.remove(from, to);
  }

  void markEvicted(long number, long now) {
    evicted = Math.max(evicted, number);
    evictedAt = now;
  }

  void removed(long from, long to) {
    stored.remove(from, to);
    orEmpty(mixed).remove(from, to);
  }

  /** A hole may have appeared. */
  public void holesChanged(long tick) {
    holeTick = tick;
  }

  /** A peer has brought or listed it. The first to do so before any batch was here is its source. */
  void introduced(@Nullable PeerId peer) {
    source = source == null && highest == 0 ? peer : source;
  }

  /**
   * Its source, or a hub, has been asked for the author's earlier runs. It may have been unable to tell.
   *
   * @param extensions the {@link #earlierExtensions} when the question began
   */
  void sourceAnswered(boolean isKnown, int extensions) {
    source = null;
    if (isKnown && !isOrderKnown()) {
      orderAnswers++;
      extensionsAtQuestion = extensions;
    }
  }

  /** A pull has brought batches of this mean size. */
  void pulled(int meanBytes) {
    batchBytes = Math.max(meanBytes, (batchBytes + meanBytes) / 2);
  }

  /** Its catalog entries have changed, and have this sequence number. */
  void catalogued(long number) {
    wasListed |= !stored.isEmpty();
    sequence = number;
  }

  /** A table's entry is due for a page. Returns whether a peer may have a former one, or will have this. */
  boolean tableListed(boolean hasRanges) {
    wasTableListed |= hasRanges;
    return wasTableListed;
  }

  /** Most logs need none of their nullable sets, and a node may know 200,000 logs. */
  private static RangeSet orEmpty(@Nullable RangeSet set) {
    return set == null ? new RangeSet() : set;
  }

  // Events of the validator.

  void markMixed(long number) {
    mixed = orEmpty(mixed);
    mixed.add(number);
  }

  /** The validator kept failing at a batch. Returns when to call {@link #retryValidation}; 0 if that is planned. */
  long deferValidation(long number) {
    boolean isFirst = unjudged == null;
    unjudged = orEmpty(unjudged);
    unjudged.add(
        unjudged.rangeCount() < UNJUDGED_RANGES_MAX ? number : Math.min(number, unjudged.last()),
        number);
    if (isFirst) {
      unjudgedMillis =
          Math.min(REVALIDATE_MAX_MILLIS, Math.max(REVALIDATE_MIN_MILLIS, 2 * unjudgedMillis));
    }
    return isFirst ? unjudgedMillis : 0;
  }

  void retryValidation() {
    unjudged = null;
  }

  /** Remembers a verdict. Returns false if the batch had one. */
  boolean addRefused(RefusedBatch batch) {
    if (refused.isEmpty()) {
      refused = new TreeMap<>();
    }
    return refused.put(batch.number(), batch) == null;
  }

  void removeRefused(long number) {
    if (!refused.isEmpty()) {
      refused.remove(number);
    }
  }

  // Queries.

  public TopicIndex topic() {
    return topic;
  }

  public LogId id() {
    return id;
  }

  /** The tick at which it became known. Catalog pages follow this order. */
  public long createdTick() {
    return createdTick;
  }

  /** The author's time of the first known batch. */
  public long time() {
    return time;
  }

  /** The batches in memory or on disk. */
  public RangeSet stored() {
    return stored;
  }

  public RangeSet onDisk() {
    return onDisk;
  }

  /** Own batches on disk that have left memory unsent, or are of an earlier run. */
  RangeSet unsent() {
    return orEmpty(unsent);
  }

  /** The numbers of the messages that were stored since the start. */
  public RangeSet received() {
    return orEmpty(received);
  }

  /** When gossip last brought a batch. */
  public long liveAt() {
    return liveAt;
  }

  /** The highest batch that has left the store since the start. */
  long evicted() {
    return evicted;
  }

  public NavigableMap<Long, RefusedBatch> refused() {
    return refused;
  }

  /** The batches at which the validator kept failing, until the background tries them again. */
  public RangeSet unjudged() {
    return orEmpty(unjudged);
  }

  /** The highest correctly signed batch that was here. */
  public long highest() {
    return highest;
  }

  /** The message number after that batch. */
  public long nextMessage() {
    return nextMessage;
  }

  /** The batch that the directory keeps as proof of the log's end; 0 if none. */
  public long keptEnd() {
    return keptEnd;
  }

  /** When the highest batch was published, if a kept end has shown it; else {@link Long#MAX_VALUE}. */
  public long endPublishedAt() {
    return endPublishedAt;
  }

  /** The same by its author's clock. */
  public long endTime() {
    return endTime;
  }

  public List<Listing> listings() {
    return listings;
  }

  /** The node from which this one learned of it, until that has answered the {@link RunOrderResolver}. */
  @Nullable
  PeerId source() {
    return source;
  }

  /**
   * Whether the index has all that is left of the author's earlier runs. If one has grown since the question, the
   * answer may be from a time when the author was out of reach.
   */
  boolean isOrderKnown() {
    return orderAnswers == ORDER_ANSWERS_MAX
        || (orderAnswers > 0 && extensionsAtQuestion == earlierExtensions());
  }

  /** How often one of the author's runs before its newest has turned out longer than this node knew. */
  int earlierExtensions() {
    return topic.extensionsOf(id.author());
  }

  /** The last tick at which a hole may have appeared. */
  long holeTick() {
    return holeTick;
  }

  /** The expected size of its next batches, from recent pulls; 0 before the first. */
  int batchBytes() {
    return batchBytes;
  }

  /** The catalog's sequence number of its last change; 0 if it was never in the catalog. */
  public long sequence() {
    return sequence;
  }

  boolean wasListed() {
    return wasListed;
  }

  /** What a resume by message id needs. It is created on demand. */
  public LogResumeState resume() {
    resume = Objects.requireNonNullElseGet(resume, () -> new LogResumeState(this));
    return resume;
  }

  /** Whether this batch has left the store, and some batch did so since this time. */
  public boolean wasEvictedSince(long number, long since) {
    return number <= evicted && evictedAt >= since;
  }

  /** Whether only a manifest can make a batch of this log valid. */
  boolean isDoubtful(Authorizer policy) {
    return isIssuerKnown && !policy.permits(id.author(), issuer, topic.name);
  }

  /** The offset after the highest batch. */
  public Position end() {
    return new Position(id, highest + 1, nextMessage);
  }

  /** The same before the refused messages at the end. No reader acknowledges those. */
  public Position deliverableEnd(VerdictIndex verdicts) {
    long batch = highest + 1;
    long message = nextMessage;
    for (RefusedBatch last : refused.descendingMap().values()) {
      if (last.number() != batch - 1 || stored.has(last.number())) {
        break;
      }
      batch = last.number();
      message = last.firstMessage();
    }
    return new Position(id, batch, message - verdicts.refusedTail(id, batch - 1));
  }

  /** The batches that another store may pull. The caller must not change the result. */
  public RangeSet served(boolean isToOwnJvm) {
    return mixed == null || isToOwnJvm ? stored : stored.minus(mixed);
  }

  /** The first batch from this one on that does not wait for another validation. */
  public long skipUnjudged(long from) {
    return unjudged == null ? from : unjudged.nextAbsent(from);
  }

  /** The first batch from this one on that is stored or was refused. */
  public long nextLocal(long from) {
    Long verdict = refused.ceilingKey(from);
    return Math.min(stored.next(from), verdict == null ? RangeSet.NONE : verdict);
  }

  /** The first batch from this one on that is neither stored nor refused. */
  public long nextLacking(long from) {
    long number = stored.nextAbsent(from);
    while (refused.containsKey(number)) {
      number = stored.nextAbsent(number + 1);
    }
    return number;
  }

  /** The same, but not one at which the validator kept failing. */
  public long nextAwaited(long from) {
    long number = nextLacking(from);
    while (skipUnjudged(number) != number) {
      number = nextLacking(skipUnjudged(number));
    }
    return number;
  }

  /** The first batch from this one on in the log of a replica that counts. */
  public long nextListed(long from) {
    long first = RangeSet.NONE;
    for (Listing listing : listings) {
      if (listing.table == null && CompletenessPolicy.counts(listing.replica, id.author())) {
        first = Math.min(first, listing.ranges.next(from));
      }
    }
    return first;
  }

  /** All batches in the logs of replicas that count. */
  public RangeSet listed() {
    RangeSet all = new RangeSet();
    for (Listing listing : listings) {
      if (listing.table == null && CompletenessPolicy.counts(listing.replica, id.author())) {
        all.addAll(listing.ranges);
      }
    }
    return all;
  }

  /** The batches before the last known one that are neither stored nor listed. */
  public RangeSet holes() {
    RangeSet holes = new RangeSet();
    holes.add(0, lastKnown());
    holes.removeAll(stored);
    holes.removeAll(listed());
    return holes;
  }

  /** These batches, without the number 0. */
  public Stream<LogRange> ranges(RangeSet batches) {
    return batches.all().entrySet().stream()
        .filter(run -> run.getValue() > 0)
        .map(run -> new LogRange(id, Math.max(1, run.getKey()), run.getValue()));
  }

  /** The last batch that was here, or that a replica lists in a log or a table. */
  public long lastKnown() {
    long last = highest;
    for (Listing listing : listings) {
      last = Math.max(last, listing.ranges.last());
    }
    return last;
  }

  /** How many listed batches from this one on are neither stored nor refused. */
  public long missingFrom(long from) {
    RangeSet missing = listed();
    missing.remove(0, from - 1);
    missing.removeAll(stored);
    missing.removeAll(unjudged());
    refused.keySet().forEach(number -> missing.remove(number, number));
    return missing.count();
  }

  /** Whether this batch follows live traffic, so that gossip should bring it in a moment. */
  public boolean isInFlight(long number, long now) {
    return followsLive(number, now - 1_000);
  }

  /** Whether this batch follows all that have arrived, and gossip has brought one after that time. */
  boolean followsLive(long number, long time) {
    return number > highest && liveAt > time;
  }

  /** Whether a batch is listed, and too old at each replica that lists it. */
  boolean isTooOld(long number) {
    return number
        <= listings.stream()
            .filter(one -> one.table == null && one.ranges.has(number))
            .mapToLong(Listing::tooOld)
            .min()
            .orElse(0);
  }

  // Events of listings.

  /** Replaces what a replica lists. Replicas in sync share one set of ranges. */
  public void list(Listing listing) {
    topic.reaching(this, listing.ranges.last());
    long tooOld = 0;
    RangeSet shared = listing.ranges;
    boolean hasOther = false;
    for (Iterator<Listing> all = listings.iterator(); all.hasNext(); ) {
      Listing old = all.next();
      if (old.replica == listing.replica && Objects.equals(old.table, listing.table)) {
        tooOld = old.tooOld;
        old.replica.catalog().rangesChanged(-old.ranges.rangeCount());
        all.remove();
        continue;
      }
      hasOther |= old.replica == listing.replica;
      if (old.ranges.last() == shared.last() && old.ranges.all().equals(shared.all())) {
        shared = old.ranges;
      }
    }
    listing.replica.catalog().setListed(this, hasOther || !shared.isEmpty());
    if (!shared.isEmpty()) {
      listing.replica.catalog().rangesChanged(shared.rangeCount());
      listings.add(new Listing(
          listing.replica, listing.epoch, listing.table, listing.revision, shared, tooOld));
    }
  }

  /** Drops a table's listing that no open cursor needs. The next cursor has it listed again. */
  void skip(Listing listing) {
    list(listing.with(new RangeSet()));
    listing.replica.catalog().sectionSkipped(new CatalogSection(topic.name, listing.table));
  }

  /** Ages have no signature, so one replica's claim raises no floor. */
  void markTooOld(ReplicaState replica, long number) {
    listings.replaceAll(one -> one.replica != replica
        ? one
        : new Listing(
            replica, one.epoch, one.table, one.revision, one.ranges, Math.max(number, one.tooOld)));
  }

  /** The author knows of no copy of these messages, and nothing more is coming. Returns whether they are fetched again. */
  public boolean fetchLate(RangeSet messages) {
    late = Objects.requireNonNullElseGet(late, LateUploadState::new);
    if (!late.nextPass(messages)) {
      return false;
    }
    listings.replaceAll(
        one -> new Listing(one.replica, one.epoch, one.table, one.revision, one.ranges, 0));
    return true;
  }

  /** A group needs these evicted batches, but they are older than the directory's age limit. */
  void markExpired(RangeSet batches) {
    if (!batches.isEmpty()) {
      expiredGaps = Objects.requireNonNullElseGet(expiredGaps, RangeSet::new);
      expiredGaps.addAll(batches);
    }
  }

  RangeSet withoutExpired(RangeSet batches) {
    return expiredGaps == null ? batches : batches.minus(expiredGaps);
  }

  /** Null unless messages are being fetched late. */
  @Nullable
  LateUploadState late() {
    return late != null && late.isActive() ? late : null;
  }

  /** Changes whenever {@link #fetchLate} lifts the age limit. */
  long latePass() {
    return late == null ? 0 : late.pass();
  }

  /** A replica does not have this range after all. */
  void unlist(ReplicaState replica, @Nullable String table, LogRange range) {
    for (Listing old : List.copyOf(listings)) {
      if (old.replica == replica && Objects.equals(old.table, table)) {
        RangeSet left = old.ranges.copy();
        left.remove(range.from(), range.to());
        list(old.with(left));
      }
    }
  }

  /** Another store answers at a replica's address. Its listings go to the state of the old store. */
  void moveListings(ReplicaState replica, ReplicaState old) {
    listings.replaceAll(one -> one.replica != replica
        ? one
        : new Listing(old, one.epoch, one.table, one.revision, one.ranges, one.tooOld));
  }
}
