package io.fencewire.bus.message;

import io.fencewire.bus.message.Delivery.Position;
import io.fencewire.peer.LogId;
import io.fencewire.protocol.wire.LogRunNumber;
import io.fencewire.protocol.wire.PackedLogMap;
import java.util.List;
import java.util.Set;
import java.util.function.Consumer;
import org.jspecify.annotations.Nullable;

/**
 * A reader's offsets in finished runs. They are exact, so such a run may go on at any time. Beyond the limit
 * the oldest are dropped, and leave a compaction horizon for their author.
 */
public final class OffsetArchive {
  /** The most runs that a reader's file keeps, beside those that its node still knows. */
  public static final int RUNS_MAX = 262_144;

  /** Offsets are moved here when so many runs have finished. */
  public static final int RUNS_MIN = 256;

  private final PackedLogMap offsets;
  private final PackedLogMap horizons;

  public OffsetArchive(FinishedRuns saved) {
    offsets = PackedLogMap.decode(saved.offsets());
    horizons = PackedLogMap.decode(saved.horizons());
  }

  public FinishedRuns encode() {
    return new FinishedRuns(offsets.encode(), horizons.encode());
  }

  public int size() {
    return offsets.size();
  }

  /** Null if it lacks the log. */
  public @Nullable Position get(LogId log) {
    PackedLogMap.Entry entry = offsets.get(log);
    return entry == null ? null : new Position(log, entry.first(), entry.second());
  }

  public void put(Position offset) {
    offsets.put(offset.log(), offset.batch(), offset.message());
  }

  public void forEach(Consumer<Position> visitor) {
    offsets.forEach(
        entry -> visitor.accept(new Position(entry.log(), entry.first(), entry.second())));
  }

  /** Makes an eighth of its space free. Returns whether it has dropped an offset. */
  public boolean trim(Set<LogId> kept, long wallMillis) {
    List<LogId> dropped = offsets.trim(RUNS_MAX - RUNS_MAX / 8, kept::contains);
    for (LogId log : dropped) {
      LogId author = new LogId(log.author(), 0);
      PackedLogMap.Entry old = horizons.get(author);
      horizons.put(
          author, Math.max(LogRunNumber.start(log) + 1, old == null ? 0 : old.first()), wallMillis);
    }
    return !dropped.isEmpty();
  }

  /**
   * Whether a message's offset may have been dropped. The time exempts the new messages of an author
   * that has lost its start number.
   */
  public boolean isBehindHorizon(LogId log, long authorMillis) {
    PackedLogMap.Entry horizon =
        horizons.isEmpty() ? null : horizons.get(new LogId(log.author(), 0));
    return horizon != null
        && LogRunNumber.start(log) < horizon.first()
        && authorMillis <= horizon.second()
        && get(log) == null;
  }
}
