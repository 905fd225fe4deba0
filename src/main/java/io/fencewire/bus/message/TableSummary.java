package io.fencewire.bus.message;

import io.fencewire.peer.LogId;
import io.fencewire.protocol.wire.Bytes;
import java.util.Map;

/**
 * What a table holds of its logs. Its cursor knows only what it has delivered.
 *
 * @param tick that of the {@link CursorEvent.SummaryDue} which it answers
 * @param fingerprints for each log, a hash of the batches that it holds; 0 if it holds none
 * @param finished a {@code PackedLogMap} of the logs that need no listing: the last covered batch, and the
 *     last that was not applied
 */
public record TableSummary(long tick, Map<LogId, Long> fingerprints, Bytes finished) {
  /** A table of no more logs needs no summary. So many logs without a value also stay listed. */
  public static final int LOGS_MIN = 32;

  /** All logs are listed, and none is compared by its digest. */
  public static final TableSummary NONE = new TableSummary(0, Map.of(), Bytes.EMPTY);
}
