package io.fencewire.storage.journal;

import io.fencewire.bus.message.Delivery.Position;
import io.fencewire.common.RangeSet;
import java.util.List;

/**
 * The batches of one log that a refusing rule must keep. It is not changed once it is built.
 *
 * @param offsets one for each reader; all from there on is kept
 * @param missed batches before an offset that the reader has yet to get
 * @param uncopied the numbers of own messages without a copy. Void batches stay for these too
 * @param letters the numbers of messages that are dead letters on other nodes
 */
public record LogBacklog(
    List<Position> offsets, RangeSet missed, RangeSet uncopied, RangeSet letters) {
  /** Whether it has the message at this position. */
  public boolean has(Position message) {
    return isUnread(message.batch(), message.message())
        || missed.has(message.batch())
        || uncopied.has(message.message())
        || letters.has(message.message());
  }

  /** Whether it has any of these batches. */
  boolean hasAny(SegmentBatchRange range) {
    return isAwaited(range) || letters.next(range.firstMessage()) < range.nextMessage();
  }

  /** Whether it surely has all of them, and only for their dead letters. */
  boolean hasOnlyLetters(SegmentBatchRange range) {
    return !isAwaited(range)
        && (range.count() == 1
            ? hasAny(range)
            : letters.nextAbsent(range.firstMessage()) >= range.nextMessage());
  }

  private boolean isAwaited(SegmentBatchRange range) {
    return isUnread(range.to(), range.nextMessage() - 1)
        || missed.next(range.from()) <= range.to()
        || uncopied.next(range.firstMessage()) < range.nextMessage();
  }

  /** Whether it surely has all of them. */
  boolean hasAll(SegmentBatchRange range) {
    return isUnread(range.from(), range.firstMessage())
        || uncopied.nextAbsent(range.firstMessage()) >= range.nextMessage();
  }

  private boolean isUnread(long batch, long message) {
    return offsets.stream()
        .anyMatch(offset -> batch >= offset.batch() && message >= offset.message());
  }
}
