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
 */
public record CursorOptions(
    long ageMax, List<Position> starts, @Nullable TableState table, List<LogRange> late) {
  /** A plain replay. */
  public static final CursorOptions NONE = new CursorOptions(-1, List.of(), null);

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
      long traits) {
    /** Of a table with a key function that lacks nothing. */
    public TableState(
        String name,
        List<LogRange> applied,
        List<LogRange> covered,
        List<LogRange> ignored,
        List<LogRange> suspects,
        boolean isListed,
        boolean isStale) {
      this(name, applied, covered, ignored, suspects, isListed, isStale, 0);
    }
  }
}
