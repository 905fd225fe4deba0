package io.fencewire.protocol.wire;

import io.fencewire.peer.LogId;

/** Identifies a batch. Ordered by log, then by number. */
public record BatchId(LogId log, long number) implements Comparable<BatchId> {
  /** The id that a batch claims; a forged batch may claim the same one. */
  public static BatchId of(Batch batch) {
    return new BatchId(batch.log(), batch.number());
  }

  @Override
  public int compareTo(BatchId other) {
    int byLog = log.compareTo(other.log);
    return byLog != 0 ? byLog : Long.compare(number, other.number);
  }
}
