package io.fencewire.storage.file;

import io.fencewire.protocol.wire.ByteWriter;
import io.fencewire.protocol.wire.StateFileCodec;
import java.nio.ByteBuffer;
import java.nio.charset.StandardCharsets;
import java.util.zip.CRC32C;

/** Where a record of an {@link AppendFile} has its length, magic and checksum. Released files fix these three. */
enum RecordFraming {
  /** Length (2), checksum, body. The file has one header with the magic and the format. */
  COMPACT(-1, 6, 0, 512),
  /** Magic, length, checksum, format (1), body. */
  MAGIC_FIRST(0, 17, 0, 8 << 20),
  /** Length, and the body in the envelope of {@link StateFileCodec}. New files use this one. */
  ENVELOPE(4, 16, 4, 256 << 20);

  /** The offset of the magic in a record; -1 if there is none. */
  final int magicAt;

  /** The bytes before the body. */
  final int prefix;

  /** The bytes after the body. */
  final int suffix;

  final int lengthMax;

  RecordFraming(int magicAt, int prefix, int suffix, int lengthMax) {
    this.magicAt = magicAt;
    this.prefix = prefix;
    this.suffix = suffix;
    this.lengthMax = lengthMax;
  }

  static RecordFraming of(FileKind kind) {
    return switch (kind) {
      case STORE_STATE -> COMPACT;
      case LOG_ENDS -> MAGIC_FIRST;
      default -> ENVELOPE;
    };
  }

  byte[] fileHeader(String magic) {
    return this == COMPACT ? StateFileCodec.begin(magic).toArray() : new byte[0];
  }

  /** The bytes just before the body that the checksum covers too. They name the format. */
  byte[] formatBytes(String magic) {
    return switch (this) {
      case COMPACT -> new byte[0];
      case MAGIC_FIRST -> new byte[] {StateFileCodec.FORMAT};
      case ENVELOPE -> StateFileCodec.begin(magic, 0).toArray();
    };
  }

  byte[] frame(String magic, byte[] body) {
    byte[] format = formatBytes(magic);
    CRC32C checksum = new CRC32C();
    checksum.update(format);
    checksum.update(body);
    int length = format.length + body.length + suffix;
    ByteWriter out = new ByteWriter(prefix + body.length + suffix);
    ByteWriter record = switch (this) {
      case COMPACT -> out.u16(length).u32(checksum.getValue()).bytes(body);
      case MAGIC_FIRST ->
        out.bytes(magic.getBytes(StandardCharsets.US_ASCII))
            .u32(length)
            .u32(checksum.getValue())
            .bytes(format)
            .bytes(body);
      case ENVELOPE -> out.u32(length).bytes(format).bytes(body).u32(checksum.getValue());
    };
    return record.toArray();
  }

  /** The stated length of the record at this offset, from its format bytes on. */
  int length(ByteBuffer file, int at) {
    return switch (this) {
      case COMPACT -> file.getShort(at);
      case MAGIC_FIRST -> file.getInt(at + 8);
      case ENVELOPE -> file.getInt(at);
    };
  }

  int checksum(ByteBuffer file, int at, int end) {
    return switch (this) {
      case COMPACT -> file.getInt(at + 2);
      case MAGIC_FIRST -> file.getInt(at + 12);
      case ENVELOPE -> file.getInt(end - 4);
    };
  }

  long format(ByteBuffer file, int at) {
    return switch (this) {
      case COMPACT -> StateFileCodec.FORMAT;
      case MAGIC_FIRST -> Byte.toUnsignedLong(file.get(at + 16));
      case ENVELOPE -> Integer.toUnsignedLong(file.getInt(at + 12));
    };
  }
}
