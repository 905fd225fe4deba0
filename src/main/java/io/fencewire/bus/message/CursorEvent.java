package io.fencewire.bus.message;

import io.fencewire.bus.message.Delivery.Position;
import io.fencewire.bus.message.SyncMessage.Compaction;
import io.fencewire.peer.SyncStatus;
import io.fencewire.protocol.wire.Bytes;
import io.fencewire.protocol.wire.LogRange;
import java.util.List;

/** What a cursor reports besides batches and gaps. It needs {@link CursorOptions} to do so. */
public sealed interface CursorEvent {
  /**
   * Comes with a batch of a replay of the last messages.
   *
   * @param time when it was published, by its age, in milliseconds on the node's monotonic clock
   */
  record PublishTime(long time) implements CursorEvent {}

  /** What is before this offset is older than the subscriber's start. */
  record StartMoved(Position start) implements CursorEvent {}

  /** Comes with a gap: its messages are in these batches. */
  record BatchesMissed(LogRange batches) implements CursorEvent {}

  /** To the subscriber of a pattern: the next gap is in this topic. */
  record GapTopic(String topic) implements CursorEvent {}

  /** To a table: the validator has refused these batches, so they are no hole. */
  record RangeRefused(LogRange range) implements CursorEvent {}

  /** Comes with a batch that is from another node's table, not from a log. See {@link SyncMessage.Compaction}. */
  record FromSnapshot(long horizon, Bytes mask) implements CursorEvent {
    /** From a table that has dropped nothing. */
    public static final FromSnapshot WHOLE = new FromSnapshot(Compaction.NO_HORIZON, Bytes.EMPTY);
  }

  /**
   * To a table: it was given all that another node's table holds of these ranges.
   *
   * @param keyTag see {@link TableRevision}
   * @param lacking further ranges, of which that table lacks values
   */
  record RangesCovered(List<LogRange> ranges, long horizon, int keyTag, List<LogRange> lacking)
      implements CursorEvent {}

  /** To a table: it is to answer with a {@link TableSummary} of all earlier parts. */
  record SummaryDue(long attempt, long tick) implements CursorEvent {}

  /** The first status, and each change of state, of replicas, or of whether batches are missing. */
  record StatusChanged(SyncStatus status) implements CursorEvent {}

  /** To a live subscriber: no hub or gateway of its node may read its topic. */
  record UplinkDenied(String cause) implements CursorEvent {}
}
