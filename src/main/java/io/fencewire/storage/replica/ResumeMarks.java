package io.fencewire.storage.replica;

import io.fencewire.common.RangeSet;
import io.fencewire.protocol.wire.ByteReader;
import io.fencewire.protocol.wire.ByteWriter;
import io.fencewire.protocol.wire.WireException;
import java.util.ArrayList;
import java.util.List;

/**
 * The batches of one log that an application may lack, although it has had a message with some
 * order key. At its limit it merges marks, so that a resume repeats more.
 */
final class ResumeMarks {
  private static final int MARKS_MAX = 24;

  /** Both components ascend. */
  private final List<Mark> marks = new ArrayList<>(0);

  private int changes;

  private record Mark(long order, long batch) {}

  /** A resume after a message with this key, or a lower one, has to include this batch. */
  void add(long order, long batch) {
    if (firstNeeded(order) <= batch) {
      return;
    }
    changes++;
    marks.removeIf(mark -> mark.order <= order && mark.batch >= batch);
    int index = marks.size();
    while (index > 0 && marks.get(index - 1).order > order) {
      index--;
    }
    marks.add(index, new Mark(order, batch));
    if (marks.size() > MARKS_MAX) {
      mergeClosest();
    }
  }

  /** The lowest batch that a resume after this key needs; {@link RangeSet#NONE} if none. */
  long firstNeeded(long order) {
    for (Mark mark : marks) {
      if (mark.order >= order) {
        return mark.batch;
      }
    }
    return RangeSet.NONE;
  }

  /** Picks the pair that adds the fewest repeats, relative to what such a resume reads anyway. */
  private void mergeClosest() {
    long end = marks.get(marks.size() - 1).batch + 1;
    int best = 0;
    double least = Double.MAX_VALUE;
    for (int i = 0; i + 2 < marks.size(); i++) {
      double growth = (double) (end - marks.get(i).batch) / (end - marks.get(i + 2).batch);
      if (growth < least) {
        least = growth;
        best = i;
      }
    }
    long batch = marks.remove(best).batch;
    marks.set(best, new Mark(marks.get(best).order, batch));
  }

  /** How many marks were added. */
  int changes() {
    return changes;
  }

  void write(ByteWriter out) {
    out.u8(marks.size());
    marks.forEach(mark -> out.u64(mark.order).u64(mark.batch));
  }

  /** Adds the marks that {@link #write} has saved. */
  void read(ByteReader in) throws WireException {
    for (int left = in.u8("marks"); left > 0; left--) {
      add(in.u64("order"), in.u64("batch"));
    }
  }
}
