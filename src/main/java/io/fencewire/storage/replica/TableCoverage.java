package io.fencewire.storage.replica;

import io.fencewire.bus.message.CursorEvent;
import io.fencewire.bus.message.CursorEvent.FromSnapshot;
import io.fencewire.bus.message.TableSummary;
import io.fencewire.common.RangeSet;
import io.fencewire.peer.LogId;
import io.fencewire.protocol.wire.Batch;
import io.fencewire.protocol.wire.LogRange;

/** What the catalog and the pulls need of an open table: which batches it covers, and how it takes in another node's table. */
public interface TableCoverage extends TopicCursor {
  /** The fingerprint of a log that has changed since the table's last summary. */
  long UNKNOWN = -1;

  String name();

  boolean isListed();

  boolean isStale();

  boolean hasKeyFunction();

  /** The batches that it needs from no other node. The caller must not change the result. */
  RangeSet covered(LogId id);

  /** What it covers of a log, unless all its values are replaced. */
  RangeSet coverage(LogId id);

  /** The ranges of a log's catalog entry. */
  RangeSet listed(LogId id);

  long revision(LogId id);

  /** See {@link TableSummary#fingerprints}. */
  long fingerprint(LogId id);

  /** A replica's table lists these batches. If they have a hole, a finished log is listed for a while. */
  void fillHole(LogIndex log, RangeSet other);

  /** Whether another table has nothing to add in these batches. */
  boolean hasApplied(LogId id, RangeSet batches);

  /** A replica's table holds the same batches of a log, so it is not asked for them. */
  void markEqual(LogIndex log, LogIndex.Listing listing);

  /** Takes a validated batch from another node's table. */
  void merge(LogIndex log, Batch batch, FromSnapshot source);

  /**
   * A replica's table has refused a pull. That holds for the listing that was asked, not for a
   * later one.
   */
  void markNotServed(LogIndex log, LogIndex.Listing refused);

  /**
   * A replica's table holds a denied batch in this range, which may have replaced valid ones. So it
   * covers nothing, and is asked again after its next revision or our next policy.
   */
  void deny(LogIndex log, LogIndex.Listing listing, LogRange range);

  /** A replica's table has given all that it holds of a range. */
  void cover(LogIndex log, LogIndex.Listing listing, LogRange range);

  /**
   * A full catalog entry hides the holes in its last range, each time it is sent. They are asked
   * for once per revision. Returns false if this absent range is no such hole.
   */
  boolean rememberHole(LogIndex log, LogIndex.Listing listing, LogRange absent);

  /** Tells the table's subscriber. */
  void send(CursorEvent event);
}
