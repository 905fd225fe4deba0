package io.fencewire.protocol.wire;

import java.nio.ByteBuffer;
import java.nio.ByteOrder;
import java.nio.charset.StandardCharsets;
import java.util.zip.CRC32C;

/** The envelope of a state file: its magic, its format number and its checksum. */
public final class StateFileCodec {
  private static final int FORMAT = 1;

  private StateFileCodec() {}

  /** Starts a file with this magic. */
  public static ByteWriter begin(String head) {
    return begin(head, 256);
  }

  /** The same for content of a known size, which is then never copied. */
  public static ByteWriter begin(String head, int contentBytes) {
    return new ByteWriter(head.length() + contentBytes + 2 * Integer.BYTES)
        .bytes(head.getBytes(StandardCharsets.US_ASCII))
        .u32(FORMAT);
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
}
