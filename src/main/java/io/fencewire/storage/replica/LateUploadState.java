package io.fencewire.storage.replica;

import io.fencewire.common.RangeSet;
import io.fencewire.protocol.wire.Batch;
import io.fencewire.storage.journal.LogFloor;

/**
 * The messages of one log that a full hub fetches whatever their age, because their author knows of no copy. It fetches them in
 * passes over the log. A pass that brings nothing is the last for its messages: they have expired, or nobody has them.
 */
final class LateUploadState {
  private final RangeSet abandoned = new RangeSet();
  private RangeSet wanted = new RangeSet();
  private long wantedAtStart;
  private long pass;

  /** Ends the present pass, and returns whether another begins for these messages. */
  boolean nextPass(RangeSet missing) {
    if (wanted.count() == wantedAtStart) {
      abandoned.addAll(wanted);
    }
    abandoned.removeAll(abandoned.minus(missing)); // so it is no larger than one request
    wanted = missing.minus(abandoned);
    wantedAtStart = wanted.count();
    pass += isActive() ? 1 : 0;
    return isActive();
  }

  boolean isActive() {
    return !wanted.isEmpty();
  }

  long pass() {
    return pass;
  }

  boolean wants(Batch batch) {
    return wanted.next(batch.first()) < batch.first() + batch.count();
  }

  void stored(Batch batch) {
    wanted.remove(batch.first(), batch.first() + batch.count() - 1);
  }

  /** A batch before all wanted ones. Later batches may have come and gone meanwhile, and each of those had a message or more. */
  long lower(LogFloor floor) {
    long first = wanted.next(0);
    return first > floor.message()
        ? floor.batch()
        : Math.max(0, floor.batch() - (floor.message() - first) - 1);
  }
}
