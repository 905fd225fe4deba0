package io.fencewire.bus.message;

import io.fencewire.bus.message.Delivery.Position;
import io.fencewire.protocol.wire.LogRange;
import java.util.List;
import org.jspecify.annotations.Nullable;

/**
 * What a replay, reader or table adds to its subscription.
 *
 * @param ageMax in a log without an offset, batches that are older than this when the
 *     subscriber began are skipped, in milliseconds; negative to skip none
 * @param starts where logs without an offset start. {@code ageMax} still applies to them
 * @param table null unless the subscriber is a table
 * @param late if not empty, the subscriber wants only these batches, whenever they turn up
 * @param startTime null unless the subscriber is a reader
 * @param finished a reader's further offsets
 */
public record CursorOptions(
    long ageMax,
    List<Position> starts,
    @Nullable TableState table,
    List<LogRange> late,
    @Nullable StartTime startTime,
    FinishedRuns finished) {
  /** A plain replay. */
  public static final CursorOptions NONE = new CursorOptions(-1, List.of(), null);

  /**
   * A check of {@code ageMax}: a batch that its author dates at this time or later is not skipped.
   *
   * @param isSeek whether it applies from the beginning. Otherwise it does once the cursor has caught up
   * @param isRestored whether {@code ageMax} spans a restart. Then a batch is skipped only if its author's
   *     clock confirms that age
   * @param limits see {@link ReaderMessage.ReaderStart}
   */
  public record StartTime(
      long millis,
      boolean isSeek,
      boolean isRestored,
      @Nullable List<Position> limits) {
    /** Clocks that differ by more than this disagree. */
    public static final long TOLERANCE_MILLIS = 10_000;
  }

  /** Options without a start time. */
  public CursorOptions(
      long ageMax, List<Position> starts, @Nullable TableState table, List<LogRange> late) {
    this(ageMax, starts, table, late, null, FinishedRuns.NONE);
  }

  /** Options without late batches. */
  public CursorOptions(long ageMax, List<Position> starts, @Nullable TableState table) {
    this(ageMax, starts, table, List.of());
  }

  /**
   * What a table has. It gets every other batch once, also late, and no gaps.
   *
   * @param applied batches that it never wants again
   * @param covered ranges that another node's table has stood in for
   * @param ignored batches that it neither wants nor serves
   * @param suspects batches to pull from each replica's table, whatever the other lists say
   * @param isListed whether the catalog lists it
   * @param isStale whether it has stale keys, so that other nodes may not read it
   * @param traits see {@link TableRevision#traits}
   */
  public record TableState(
      String name,
      List<LogRange> applied,
      List<LogRange> covered,
      List<LogRange> ignored,
      List<LogRange> suspects,
      boolean isListed,
      boolean isStale,
      long traits,
      TableSummary summary) {
    /** Of a table with a key function that lacks nothing. */
    public TableState(
        String name,
        List<LogRange> applied,
        List<LogRange> covered,
        List<LogRange> ignored,
        List<LogRange> suspects,
        boolean isListed,
        boolean isStale) {
      this(name, applied, covered, ignored, suspects, isListed, isStale, 0, TableSummary.NONE);
    }
  }

  /** The same with another start. */
  public CursorOptions startingAt(long otherAgeMax, List<Position> otherStarts) {
    return new CursorOptions(otherAgeMax, otherStarts, table, late, startTime, finished);
  }
}
