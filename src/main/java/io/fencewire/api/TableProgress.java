package io.fencewire.api;

import io.fencewire.basics.BoundedMap;
import io.fencewire.message.Delivery.Position;
import io.fencewire.peer.LogId;
import io.fencewire.peer.PeerId;
import io.fencewire.wire.Batch;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;

/**
 * How far a table has read each log, and what it had no space for. All of it is saved as offsets;
 * docs/JOURNAL.md has the encoding.
 */
final class TableProgress {
  private static final int REFUSED_LOGS_MAX = 1_024;
  private static final Position DROPPED_TOMBSTONES =
      new Position(new LogId(PeerId.of(new byte[PeerId.SIZE]), 0), 0, 0);

  private final Map<LogId, Position> offsets = new HashMap<>();
  // The first refused batch of each log: since the table was opened, and before that.
  private final Map<LogId, Long> refused = new BoundedMap<>(REFUSED_LOGS_MAX);
  private final Map<LogId, Long> refusedEarlier = new HashMap<>();
  private boolean hasDroppedTombstones;

  /** Continues from what {@link #save} returned. */
  void restore(List<Position> saved) {
    for (Position one : saved) {
      if (one.equals(DROPPED_TOMBSTONES)) {
        hasDroppedTombstones = true;
      } else if (one.message() == 0) {
        refusedEarlier.put(one.log(), one.batch());
      } else {
        advance(one);
      }
    }
  }

  /** The table is opened again, perhaps with more space. After a refusal it reads all logs anew. */
  void reopen() {
    refused.forEach((log, batch) -> refusedEarlier.merge(log, batch, Math::min));
    refused.clear();
    if (hasRefused()) {
      offsets.clear();
    }
  }

  void advance(Position offset) {
    offsets.merge(
        offset.log(), offset, (one, other) -> one.message() > other.message() ? one : other);
  }

  void applied(Batch batch) {
    refusedEarlier.remove(batch.log(), batch.number());
  }

  void refused(Batch batch) {
    refused.merge(batch.log(), batch.number(), Math::min);
  }

  /** Whether a message was refused since the table was opened. */
  boolean isFull() {
    return !refused.isEmpty();
  }

  /** Whether a message is missing for lack of space. */
  boolean hasRefused() {
    return isFull() || !refusedEarlier.isEmpty();
  }

  void droppedTombstones() {
    hasDroppedTombstones = true;
  }

  boolean hasDroppedTombstones() {
    return hasDroppedTombstones;
  }

  /** Whether applying this batch again could bring back a key whose tombstone is gone. */
  boolean isStale(Batch batch) {
    Position offset = offsets.get(batch.log());
    return hasDroppedTombstones && offset != null && batch.number() < offset.batch();
  }

  /** Where a replay continues. After a refusal it reads all logs again, for their removals too. */
  List<Position> offsets() {
    return hasRefused() ? List.of() : List.copyOf(offsets.values());
  }

  /**
   * The state for the table's file.
   *
   * @param hasRead whether all messages before the offsets were read
   */
  List<Position> save(boolean hasRead) {
    List<Position> saved = new ArrayList<>(hasRead ? offsets() : List.of());
    Map<LogId, Long> first = new HashMap<>(refusedEarlier);
    refused.forEach((log, batch) -> first.merge(log, batch, Math::min));
    first.forEach((log, batch) -> saved.add(new Position(log, batch, 0)));
    if (hasDroppedTombstones) {
      saved.add(DROPPED_TOMBSTONES);
    }
    return saved;
  }

  /** The topic was deleted: nothing is missing any more. */
  void forget() {
    refused.clear();
    refusedEarlier.clear();
    hasDroppedTombstones = false;
  }
}
