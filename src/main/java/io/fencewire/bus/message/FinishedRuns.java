package io.fencewire.bus.message;

import io.fencewire.protocol.wire.Bytes;

/**
 * What a durable reader remembers of finished runs. Both parts are a {@code PackedLogMap}.
 *
 * @param offsets the next batch and the next message of each log
 * @param horizons under run 0 of an author: one more than the highest start whose offset was dropped, and when
 */
public record FinishedRuns(Bytes offsets, Bytes horizons) {
  public static final FinishedRuns NONE = new FinishedRuns(Bytes.EMPTY, Bytes.EMPTY);
}
