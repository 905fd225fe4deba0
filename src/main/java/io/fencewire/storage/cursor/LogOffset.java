package io.fencewire.storage.cursor;

import io.fencewire.bus.message.Delivery.Position;
import io.fencewire.common.RangeSet;

/** Where a replay is in one log. Only a signed batch moves it. */
final class LogOffset {
  /** The next batch, and the next message; 0 if that is not known. */
  long batch = 1;

  long message = 1;

  /** Whether the subscriber has had something of this log. */
  boolean hasBegun;

  /** Whether its start is set from the catalogs, so that it awaits no unknown earlier run. */
  boolean isStartListed;

  /** The start is searched for below this batch. */
  long searchEnd = RangeSet.NONE;

  /** For {@code From.last}: the listed end of the log, until the start is set; else -1. */
  long listedEnd = -1;

  void moveTo(Position position) {
    batch = Math.max(1, position.batch());
    message = position.message();
  }

  /** Moves it past a batch. */
  void pass(long number, long nextMessage) {
    batch = Math.max(batch, number + 1);
    message = Math.max(message, nextMessage);
  }
}
