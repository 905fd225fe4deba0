package io.fencewire.storage.table;

import io.fencewire.bus.message.SyncMessage.Compaction;
import io.fencewire.common.RangeMap;
import io.fencewire.peer.LogId;
import io.fencewire.protocol.wire.Batch;
import io.fencewire.protocol.wire.LogRange;
import io.fencewire.storage.table.LastValueMap.Version;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import org.jspecify.annotations.Nullable;

/** How recent the tombstones are that a table, or one that it copied, has dropped; and where they are. */
final class TombstoneHorizon {
  private static final long NONE = Compaction.NO_HORIZON;

  private final RangeMap<LogId> ranges = new RangeMap<>();
  private final Map<LogId, Long> times = new LinkedHashMap<>();
  private long earlier = NONE;
  // The latest drops, while they are of one log. Within it, numbers are exact where times may be
  // equal.
  private @Nullable LogId log;
  private long logTime = NONE;
  private long logNumber;
  // The horizon of the table that was copied last. Its own values have survived it.
  private long imported = NONE;

  /** The table has dropped a tombstone, or a value that one beat. */
  void drop(Version version) {
    Batch batch = version.batch();
    if (!batch.log().equals(log)) {
      earlier = Math.max(earlier, logTime);
      log = batch.log();
      logTime = NONE;
      logNumber = 0;
    }
    logTime = Math.max(logTime, batch.time());
    logNumber = Math.max(logNumber, version.number());
    if (version.isRemoved()) {
      addRange(LogRange.of(batch), batch.time());
    }
  }

  /** The table copies from one with this horizon. */
  void importFrom(long horizon) {
    earlier = Math.max(earlier, imported);
    imported = horizon;
  }

  /** This range may have a dropped tombstone, of this time at most. */
  void addRange(LogRange range, long time) {
    times.merge(range.log(), time, Math::max);
    ranges.add(ranges.span(range, LogRange::new));
  }

  /**
   * Whether a dropped tombstone may beat this value.
   *
   * @param isImported whether the table that was copied last holds it
   */
  boolean mayBeat(Version value, boolean isImported) {
    long time = Math.max(value.batch().time(), NONE + 1);
    return time <= earlier
        || (!isImported && time <= imported)
        || (value.batch().log().equals(log) ? value.number() <= logNumber : time <= logTime);
  }

  /** The latest author's time of anything dropped. */
  long time() {
    return Math.max(earlier, Math.max(logTime, imported));
  }

  /** For each log of {@link #ranges}, the latest time of a dropped tombstone. */
  Map<LogId, Long> times() {
    return new LinkedHashMap<>(times);
  }

  /** One range for each log in which a dropped tombstone may be. */
  List<LogRange> ranges() {
    return ranges.list(LogRange::new);
  }
}
