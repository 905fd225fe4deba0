package io.fencewire.bus.message;

import io.fencewire.peer.LogId;
import io.fencewire.protocol.wire.ByteReader;
import io.fencewire.protocol.wire.ByteWriter;
import io.fencewire.protocol.wire.LogRange;
import io.fencewire.protocol.wire.WireException;
import java.util.ArrayList;
import java.util.List;

/**
 * Says whether a reader must get some revoked messages again.
 *
 * @param isBatches whether the range has the numbers of batches, and not those of messages
 * @param revision odd after a revocation, and even after the redelivery. Of two copies, the higher one counts
 */
public record RevocationMark(LogRange range, boolean isBatches, long revision) {
  /** Appends marks to a reader's state. Without marks it writes nothing, unless more is to follow. */
  public static void writeAll(List<RevocationMark> marks, boolean isFollowed, ByteWriter out) {
    if (!marks.isEmpty() || isFollowed) {
      out.u32(marks.size());
      for (RevocationMark mark : marks) {
        out.log(mark.range.log()).u64(mark.range.from()).u64(mark.range.to());
        out.u8(mark.isBatches ? 1 : 0).u32(mark.revision);
      }
    }
  }

  /** Reads the marks at the end of a reader's state, if it has any. */
  public static List<RevocationMark> readAll(ByteReader in) throws WireException {
    List<RevocationMark> marks = new ArrayList<>();
    for (long left = in.remaining() > 0 ? in.u32("marks") : 0; left > 0; left--) {
      LogId log = in.log();
      long from = WireException.within(in.u64("first"), 1, LogRange.NUMBER_MAX, "first");
      long to = WireException.within(in.u64("last"), from, LogRange.NUMBER_MAX, "last");
      marks.add(
          new RevocationMark(new LogRange(log, from, to), in.flag("batches"), in.u32("revision")));
    }
    return marks;
  }
}
