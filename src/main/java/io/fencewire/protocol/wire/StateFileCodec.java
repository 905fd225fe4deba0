package io.fencewire.protocol.wire;

import java.nio.ByteBuffer;
import java.nio.ByteOrder;
import java.nio.charset.StandardCharsets;
import java.util.zip.CRC32C;

/** The envelope of a state file: its magic, its format number and its checksum. */
public final class StateFileCodec {
  /** The format that this release writes, and the highest that it reads. */
  public static final int FORMAT = 1;

  /** The size of the magic and the format number. */
  public static final int HEADER_SIZE = 12;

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
    if (!hasChecksum(all)) {
      throw new WireException("its checksum is wrong");
    }
    ByteReader in = new ByteReader(all, 0, all.length - Integer.BYTES);
    if (!new String(in.array(head.length(), "head"), StandardCharsets.US_ASCII).equals(head)
        || in.u32("format") != FORMAT) {
      throw new WireException("it is not " + head + " of format " + FORMAT);
    }
    return in;
  }

  /** Whether these bytes end with their checksum. */
  public static boolean hasChecksum(byte[] all) {
    int length = all.length - Integer.BYTES;
    return length > 0
        && ByteBuffer.wrap(all).order(ByteOrder.LITTLE_ENDIAN).getInt(length)
            == (int) checksum(all, length);
  }

  /** The format number, which only the checksum can confirm; 0 if the bytes lack this magic. */
  public static long format(byte[] all, String head) {
    return all.length >= HEADER_SIZE
            && new String(all, 0, Long.BYTES, StandardCharsets.US_ASCII).equals(head)
        ? Integer.toUnsignedLong(
            ByteBuffer.wrap(all).order(ByteOrder.LITTLE_ENDIAN).getInt(Long.BYTES))
        : 0;
  }

  /** A copy of a file, with this magic and the present format in place of its own. */
  public static byte[] withHeader(byte[] all, String head) {
    byte[] header = begin(head, 0).toArray();
    byte[] copy = all.clone();
    System.arraycopy(header, 0, copy, 0, Math.min(header.length, copy.length));
    return copy;
  }

  private static long checksum(byte[] bytes, int length) {
    CRC32C crc = new CRC32C();
    crc.update(bytes, 0, length);
    return crc.getValue();
  }
}
