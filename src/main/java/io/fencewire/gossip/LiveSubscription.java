package io.fencewire.gossip;

import io.fencewire.bus.message.Delivery.Part;
import io.fencewire.bus.message.Delivery.Position;
import io.fencewire.bus.message.GossipCommand.Subscribe;
import io.fencewire.common.BoundedMap;
import io.fencewire.common.RangeSet;
import io.fencewire.peer.Gap;
import io.fencewire.peer.LogId;
import io.fencewire.protocol.wire.Batch;
import io.fencewire.protocol.wire.LogRange;
import io.fencewire.storage.journal.BatchStore.StoredBatch;
import io.fencewire.storage.replica.DeliveryQueue;
import io.fencewire.storage.replica.LocalStore;
import io.fencewire.storage.replica.ReadBuffer;
import io.fencewire.storage.replica.ReplicationEngine;
import java.util.HashMap;
import java.util.Map;
import java.util.Objects;
import java.util.function.Consumer;

/**
 * One subscriber of live messages. It gets each log in its author's order, with backpressure, and a
 * gap for what it has missed.
 */
final class LiveSubscription {
  /** Logs whose offsets are kept: more than exist at a time. */
  private static final int PLACES_MAX = 2 * LogRegistry.IDLE_MAX;

  private final Subscribe asked;
  private final DeliveryQueue out;
  private final LocalStore store;
  private final ReadBuffer disk;
  private final long since;
  private final JoinTracker joining;
  private final Map<LogId, Place> places = new BoundedMap<>(PLACES_MAX, true);
  private boolean waiting;

  /**
   * Starts with what was published since its first request; in logs that it has read before, at the
   * offset that it gives.
   *
   * @param journal the batch cache
   * @param present the logs of its topic
   */
  LiveSubscription(
      Subscribe asked,
      BatchCache journal,
      Iterable<LogState> present,
      GossipPort port,
      JoinTracker joining,
      ReplicationEngine replication,
      Consumer<LogId> loaded,
      long now) {
    this.asked = asked;
    this.out = new DeliveryQueue(asked, port::deliver);
    this.store = replication.store();
    this.disk = replication.newBuffer(loaded, error -> out.add(new Part(null, null, error)));
    this.since = asked.begunAt(now);
    this.joining = joining;
    for (Position position : asked.positions()) {
      places.put(position.log(), new Place(position.batch(), position.message()));
    }
    Map<LogId, Long> first = new HashMap<>();
    present.forEach(log -> first.put(log.id(), log.settled() + 1));
    CachedBatch since = journal.from(journal.since(this.since));
    while (since != null) {
      long number = since.number();
      first.computeIfPresent(since.log().id(), (log, next) -> Math.min(next, number));
      since = journal.from(since.position() + 1);
    }
    for (LogState log : present) {
      long next = Objects.requireNonNull(first.get(log.id()));
      Place place = new Place(next, 0);
      place.skipped = next > log.settled() ? log.nextMessage() : 0;
      places.putIfAbsent(log.id(), place);
    }
  }

  /** The offset in one log: the next batch, and the next message if that is known. */
  private static final class Place {
    private long batch;
    private long message;

    // Before it starts: the number after the last message that was too old for it, if known.
    private long skipped;

    private Place(long batch, long message) {
      this.batch = batch;
      this.message = message;
    }
  }

  String topic() {
    return asked.topic();
  }

  /** Whether it has read in this log before. */
  boolean hasBegun(LogState log) {
    return places.containsKey(log.id());
  }

  /** Whether the author's earlier logs are too old for this subscriber. */
  boolean isFresh(LogState log) {
    return log.begunAt() - since <= 0;
  }

  /** Whether it has read all of this log that is settled. */
  boolean isAtEnd(LogState log) {
    Place place = places.get(log.id());
    long next = place == null ? 1 : place.batch;
    return next > log.settledFrom(next);
  }

  /** The first batch of a log that it may need. */
  long neededFrom(LogId log) {
    Place place = places.get(log);
    return place == null ? 1 : place.batch;
  }

  /** Sets whether some log waits for an earlier log of its author. */
  void waits(boolean some) {
    waiting = some;
  }

  boolean isWaiting() {
    return waiting;
  }

  Subscribe asked() {
    return asked;
  }

  /** Updates the total bytes that it has consumed. */
  void taken(long bytes) {
    out.taken(bytes);
  }

  boolean hasCredit() {
    return out.hasCredit();
  }

  /** What it has read ahead from disk. */
  ReadBuffer disk() {
    return disk;
  }

  /** Reads on in a log, as far as that is settled and there is credit. */
  void read(LogState log) {
    Place place = places.computeIfAbsent(log.id(), none -> new Place(1, 0));
    long settled = log.settledFrom(place.batch);
    while (hasCredit()) {
      CachedBatch entry = log.heldFrom(place.batch);
      long held = entry == null ? RangeSet.NONE : entry.number();
      long stored = held == place.batch || place.message == 0
          ? RangeSet.NONE
          : store.nextOnDisk(log.id(), place.batch);
      boolean late = log.wasDropped(place.batch);
      if (stored == place.batch) {
        if (!giveFromDisk(log, place, held - 1)) {
          return;
        }
        continue;
      }
      if (place.batch > settled) {
        return;
      }
      long next = Math.min(Math.min(held, stored), settled + 1);
      for (LogState.Refused bad : log.refused(place.batch, next)) {
        if (place.message != 0) { // bad ones are stepped over in silence
          tellGap(log.id(), bad.first(), place, late);
          place.message = Math.max(place.message, bad.behind());
        } else if (bad.first() == place.skipped) {
          place.skipped = bad.behind();
        }
      }
      place.batch = next;
      if (entry != null && next == entry.number()) {
        give(log, entry, place, late);
      } else if (late && place.message != 0 && !log.wasDropped(next)) { // nothing need follow
        tellGap(log.id(), log.behindDropped(), place, true);
        place.message = Math.max(place.message, log.behindDropped());
      }
    }
  }

  /** Delivers the next batch, or starts to load it and returns false. */
  private boolean giveFromDisk(LogState log, Place place, long last) {
    StoredBatch stored = disk.get(log.id(), place.batch);
    if (stored == null) {
      disk.load(new LogRange(log.id(), place.batch, Math.min(last, RangeSet.NONE / 2)));
      return false;
    }
    Batch batch = stored.batch();
    if (batch.first() + batch.count() > place.message) {
      tellGap(log.id(), batch.first(), place, log.wasDropped(place.batch - 1));
      out.add(new Part(batch, null));
      place.message = batch.first() + batch.count();
    }
    disk.release(log.id(), place.batch++);
    return true;
  }

  private void give(LogState log, CachedBatch entry, Place place, boolean late) {
    Batch batch = entry.batch();
    tellGap(log.id(), batch.first(), place, late);
    place.batch = batch.number() + 1;
    if (batch.first() + batch.count() <= place.message) {
      return; // another instance has said that it is lost
    }
    boolean begins = place.message == 0;
    if (begins && joining.isOld(entry, since)) {
      place.skipped = batch.first() + batch.count();
      return;
    }
    if (begins && place.skipped != 0) {
      place.message = place.skipped;
      tellGap(log.id(), batch.first(), place, late);
    }
    if (entry.use().isForSubscribers()) {
      out.add(new Part(batch, null));
    }
    place.message = batch.first() + batch.count();
  }

  /** Reports a gap up to this message, which is delivered next. */
  private void tellGap(LogId log, long first, Place place, boolean late) {
    if (place.message != 0 && first > place.message) {
      Gap.Reason why = late ? Gap.Reason.TOO_LATE : Gap.Reason.LOST;
      out.add(new Part(null, new Gap(log, place.message, first - 1, why)));
    }
  }

  /** Delivers what this turn has read. */
  void flush() {
    out.flush();
  }
}
