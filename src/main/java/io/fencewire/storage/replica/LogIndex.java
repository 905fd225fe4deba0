package io.fencewire.storage.replica;

import io.fencewire.bus.message.Delivery.Position;
import io.fencewire.bus.message.SyncMessage.CatalogSection;
import io.fencewire.common.RangeSet;
import io.fencewire.peer.LogId;
import io.fencewire.peer.PeerId;
import io.fencewire.protocol.wire.LogRange;
import io.fencewire.storage.journal.BatchStore.RefusedBatch;
import java.util.ArrayList;
import java.util.Collections;
import java.util.Iterator;
import java.util.List;
import java.util.NavigableMap;
import java.util.Objects;
import java.util.TreeMap;
import org.jspecify.annotations.Nullable;

/** Which batches of one log this node has, and which the replicas list. */
final class LogIndex {
  final TopicIndex topic;
  final LogId id;

  /** The tick at which it became known. Catalog pages follow this order. */
  final long createdTick;

  /** The author's time of the first known batch. */
  long time;

  /** The batches in memory or on disk. */
  final RangeSet stored = new RangeSet();

  final RangeSet onDisk = new RangeSet();

  /** Own batches on disk that have left memory unsent, or are of an earlier run. Null for none. */
  @Nullable
  RangeSet unsent;

  /** Most logs have none, and share the empty map. */
  NavigableMap<Long, RefusedBatch> refused = Collections.emptyNavigableMap();

  /** The batches that arrived after the machine had slept for so long in all. See {@link SleepLedger}. */
  NavigableMap<Long, RangeSet> arrivalsBySleep = Collections.emptyNavigableMap();

  /** The stored batches with refused messages, which no other node gets. Null for none. */
  @Nullable
  RangeSet mixed;

  /** The batches at which the validator kept failing, until the background tries them again. Null for none. */
  @Nullable
  RangeSet unjudged;

  /** The last wait for that. */
  long unjudgedMillis;

  final List<Listing> listings = new ArrayList<>(0);

  /** The highest correctly signed batch that was here, and the message number after it. */
  long highest;

  long nextMessage;

  /** The batch that the directory keeps as proof of the log's end; 0 if none. */
  long keptEnd;

  /** When the highest batch was published, if a kept end has shown it. */
  long endPublishedAt = Long.MAX_VALUE;

  /** The same by its author's clock. */
  long endTime;

  /** The key that has certified the author of the highest batch; null if none or not known. */
  @Nullable
  PeerId issuer;

  /** Whether that is known. It is not for a batch that was on disk at the start. */
  boolean isIssuerKnown;

  /** The highest batch that has left the store since the start, and when the last one did. */
  long evicted;

  long evictedAt = TaskScheduler.NEVER;

  /** The numbers of the messages that were stored since the start; null if there are none. */
  @Nullable
  RangeSet received;

  /** Batches that later arrivals have overtaken in some stream; null if there are none. */
  @Nullable
  ResumeMarks overtaken;

  /** Fetched batches, which may be evicted before earlier arrivals; null if there are none. */
  @Nullable
  ResumeMarks fetched;

  /** The highest batch that a stream has delivered, and the same when a lower one last arrived. */
  long delivered;

  long backfilledBefore;

  /** Spans the delivered batches that were lost here, and came again with a later order key. Null for none. */
  @Nullable
  LogRange refetched;

  /** The lowest batch that an open stream has yet to deliver. Valid while {@link ResumeFile} saves. */
  long pending;

  /** When gossip last brought a batch. */
  long liveAt = TaskScheduler.NEVER;

  /** The expected size of its next batches, from recent pulls; 0 before the first. */
  int batchBytes;

  /** The last tick at which a hole may have appeared. */
  long holeTick;

  /** The catalog's sequence number of its last change; 0 if it was never in the catalog. */
  long sequence;

  /** Whether a peer may have an entry of its batches, and of a table. Only those need a retraction. */
  boolean wasListed;

  boolean wasTableListed;

  /** Whether nothing has needed it since the last sweep. */
  boolean isIdle;

  /**
   * What one replica lists of a log. The ranges may be shared, and are never changed.
   *
   * @param table null for the log itself, else the table that covers the ranges
   * @param tooOld up to this batch, the ages that it gives are too high for this node's directory
   */
  record Listing(
      ReplicaState replica,
      long epoch,
      @Nullable String table,
      long revision,
      RangeSet ranges,
      long tooOld) {
    Listing with(RangeSet other) {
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

  /** A stream delivers a batch with this key, after others with keys up to {@code highestOrder}. */
  void markDelivered(long batch, long order, long highestOrder) {
    delivered = Math.max(delivered, batch);
    if (order < highestOrder) {
      markOvertaken(highestOrder, batch);
    }
  }

  /** A stream has delivered a batch with this order key, and has yet to deliver this one. */
  void markOvertaken(long order, long batch) {
    pending = Math.min(pending, batch);
    if (order > 0 && batch <= highest) {
      overtaken = Objects.requireNonNullElseGet(overtaken, ResumeMarks::new);
      overtaken.add(order, batch);
    }
  }

  /** The offset after the highest batch. */
  Position end() {
    return new Position(id, highest + 1, nextMessage);
  }

  /** The same before the refused messages at the end. No reader acknowledges those. */
  Position deliverableEnd(VerdictIndex verdicts) {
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

  void markMixed(long number) {
    mixed = Objects.requireNonNullElseGet(mixed, RangeSet::new);
    mixed.add(number);
  }

  /** The batches that another store may pull. The caller must not change the result. */
  RangeSet served(boolean isToOwnJvm) {
    return mixed == null || isToOwnJvm ? stored : stored.minus(mixed);
  }

  /** The first batch from this one on that does not wait for another validation. */
  long skipUnjudged(long from) {
    return unjudged == null ? from : unjudged.nextAbsent(from);
  }

  /** The first batch from this one on that is stored or was refused. */
  long nextLocal(long from) {
    Long verdict = refused.ceilingKey(from);
    return Math.min(stored.next(from), verdict == null ? RangeSet.NONE : verdict);
  }

  /** The first batch from this one on that is neither stored nor refused. */
  long nextLacking(long from) {
    long number = stored.nextAbsent(from);
    while (refused.containsKey(number)) {
      number = stored.nextAbsent(number + 1);
    }
    return number;
  }

  /** The same, but not one at which the validator kept failing. */
  long nextAwaited(long from) {
    long number = nextLacking(from);
    while (skipUnjudged(number) != number) {
      number = nextLacking(skipUnjudged(number));
    }
    return number;
  }

  /** The first batch from this one on in the log of a replica that counts. */
  long nextListed(long from) {
    long first = RangeSet.NONE;
    for (Listing listing : listings) {
      if (listing.table == null && CompletenessPolicy.counts(listing.replica, id.author())) {
        first = Math.min(first, listing.ranges.next(from));
      }
    }
    return first;
  }

  /** All batches in the logs of replicas that count. */
  RangeSet listed() {
    RangeSet all = new RangeSet();
    for (Listing listing : listings) {
      if (listing.table == null && CompletenessPolicy.counts(listing.replica, id.author())) {
        all.addAll(listing.ranges);
      }
    }
    return all;
  }

  /** The batches before the last known one that are neither stored nor listed. */
  RangeSet holes() {
    RangeSet holes = new RangeSet();
    holes.add(0, lastKnown());
    holes.removeAll(stored);
    holes.removeAll(listed());
    return holes;
  }

  /** The last batch that was here, or that a replica lists in a log or a table. */
  long lastKnown() {
    long last = highest;
    for (Listing listing : listings) {
      last = Math.max(last, listing.ranges.last());
    }
    return last;
  }

  /** How many listed batches from this one on are neither stored nor refused. */
  long missingFrom(long from) {
    RangeSet missing = listed();
    missing.remove(0, from - 1);
    missing.removeAll(stored);
    if (unjudged != null) {
      missing.removeAll(unjudged);
    }
    refused.keySet().forEach(number -> missing.remove(number, number));
    return missing.count();
  }

  /** Whether this batch follows live traffic, so that gossip should bring it in a moment. */
  boolean isInFlight(long number, long now) {
    return number > highest && now - liveAt < 1_000;
  }

  /** Replaces what a replica lists. Replicas in sync share one set of ranges. */
  void list(Listing listing) {
    long tooOld = 0;
    RangeSet shared = listing.ranges;
    for (Iterator<Listing> all = listings.iterator(); all.hasNext(); ) {
      Listing old = all.next();
      if (old.replica == listing.replica && Objects.equals(old.table, listing.table)) {
        tooOld = old.tooOld;
        old.replica.catalog().rangesChanged(-old.ranges.rangeCount());
        all.remove();
      } else if (old.ranges.last() == shared.last() && old.ranges.all().equals(shared.all())) {
        shared = old.ranges;
      }
    }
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

  /** Whether a batch is listed, and too old at each replica that lists it. */
  boolean isTooOld(long number) {
    return number
        <= listings.stream()
            .filter(one -> one.table == null && one.ranges.has(number))
            .mapToLong(Listing::tooOld)
            .min()
            .orElse(0);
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
}
