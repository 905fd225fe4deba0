package io.fencewire.service.history;

import io.fencewire.bus.message.Delivery.Position;
import io.fencewire.peer.LogId;
import io.fencewire.peer.PeerId;
import io.fencewire.protocol.wire.ByteReader;
import io.fencewire.protocol.wire.ByteWriter;
import io.fencewire.protocol.wire.WireException;
import java.nio.ByteBuffer;
import java.nio.ByteOrder;
import java.nio.charset.StandardCharsets;
import java.util.ArrayList;
import java.util.Collection;
import java.util.List;
import java.util.zip.CRC32C;

/** The header, checksum and fields that the files of tables, readers and members share. */
public final class StateFileCodec {
  private static final int FORMAT = 1;

  private StateFileCodec() {}

  /** Starts a file with this magic. */
  public static ByteWriter begin(String head) {
    return new ByteWriter(256).bytes(head.getBytes(StandardCharsets.US_ASCII)).u32(FORMAT);
  }

  /** Appends the checksum. */
  public static byte[] finish(ByteWriter out) {
    byte[] all = out.u32(0).toArray();
    int length = all.length - Integer.BYTES;
    ByteBuffer.wrap(all).order(ByteOrder.LITTLE_ENDIAN).putInt(length, (int) checksum(all, length));
    return all;
  }

  /** Checks a file, and returns what lies between its header and its checksum. */
  public static ByteReader open(byte[] all, String head) throws WireException {
    int length = all.length - Integer.BYTES;
    if (length <= 0
        || new ByteReader(all, length, all.length).u32("checksum") != checksum(all, length)) {
      throw new WireException("its checksum is wrong");
    }
    ByteReader in = new ByteReader(all, 0, length);
    if (!new String(in.array(head.length(), "head"), StandardCharsets.US_ASCII).equals(head)
        || in.u32("format") != FORMAT) {
      throw new WireException("it is not " + head + " of format " + FORMAT);
    }
    return in;
  }

  private static long checksum(byte[] bytes, int length) {
    CRC32C crc = new CRC32C();
    crc.update(bytes, 0, length);
    return crc.getValue();
  }

  static ByteWriter writeLog(ByteWriter out, LogId log) {
    return out.bytes(log.author().toBytes()).u64(log.run());
  }

  static LogId readLog(ByteReader in) throws WireException {
    return new LogId(PeerId.of(in.array(PeerId.SIZE, "author")), in.u64("run"));
  }

  static void writeOffsets(ByteWriter out, Collection<Position> offsets) {
    out.u32(offsets.size());
    offsets.forEach(one -> writeLog(out, one.log()).u64(one.batch()).u64(one.message()));
  }

  static List<Position> readOffsets(ByteReader in) throws WireException {
    List<Position> offsets = new ArrayList<>();
    for (long left = in.u32("offsets"); left > 0; left--) {
      offsets.add(new Position(readLog(in), in.u64("batch"), in.u64("message")));
    }
    return offsets;
  }
}
