package io.fencewire.storage.file;

import io.fencewire.protocol.wire.StateFileCodec;
import java.nio.ByteBuffer;
import java.nio.ByteOrder;
import java.nio.charset.StandardCharsets;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.List;
import java.util.zip.CRC32C;

/**
 * Finds the records of an {@link AppendFile} whose bodies are intact, also if their length, magic or format
 * is damaged. A body may look like a record, so searching for the next one is the last resort.
 */
final class RecordScanner {
  /** How far the end of a record with a damaged length is searched. */
  private static final int SEARCH_MAX = 1 << 20;

  private final String name;
  private final FileKind kind;
  private final RecordFraming framing;
  private final byte[] file;
  private final ByteBuffer numbers;
  private final byte[] magic;
  private final byte[] format;

  /**
   * What a file holds.
   *
   * @param leading how many of the bodies come before the first unreadable byte
   * @param lostBytes unreadable, and not explained by a crash
   * @param isRepaired whether a header was damaged, but cost no record
   */
  record Result(
      List<byte[]> bodies, int leading, long lostBytes, int tornBytes, boolean isRepaired) {}

  RecordScanner(String name, FileKind kind, byte[] file) {
    this.name = name;
    this.kind = kind;
    this.framing = RecordFraming.of(kind);
    this.file = file;
    this.numbers = ByteBuffer.wrap(file).order(ByteOrder.LITTLE_ENDIAN);
    this.magic = kind.magic().getBytes(StandardCharsets.US_ASCII);
    this.format = framing.formatBytes(kind.magic());
  }

  Result scan() throws NewerFormatException {
    byte[] header = framing.fileHeader(kind.magic());
    List<byte[]> bodies = new ArrayList<>();
    boolean isRepaired = !hasAt(0, header);
    int leading = 0;
    long lost = 0;
    int torn = 0;
    for (int at = header.length; at < file.length; ) {
      int end = recordEnd(at);
      if (end > 0) {
        byte[] body = Arrays.copyOfRange(file, at + framing.prefix, end - framing.suffix);
        bodies.add(body);
        leading += lost == 0 ? 1 : 0;
        isRepaired |= !hasAt(at, framing.frame(kind.magic(), body));
      } else {
        end = skip(at);
        if (end == file.length && isTorn(at)) {
          torn = end - at;
        } else {
          lost += end - at;
        }
      }
      at = end;
    }
    return new Result(bodies, leading, lost, torn, isRepaired);
  }

  /** Where the record at this offset ends; -1 if its body or its checksum is damaged. */
  private int recordEnd(int at) throws NewerFormatException {
    int stated = statedEnd(at);
    if (isIntact(at, stated)) {
      if (framing.format(numbers, at) > StateFileCodec.FORMAT) {
        throw new NewerFormatException(name, framing.format(numbers, at));
      }
      return stated;
    }
    CRC32C checksum = new CRC32C();
    checksum.update(format);
    int summed = at + framing.prefix;
    int last = isBoundary(stated)
        ? stated
        : Math.min(file.length, summed + Math.min(SEARCH_MAX, framing.lengthMax));
    for (int end = summed + framing.suffix + 1; end <= last; end++) {
      if (end == stated || isBoundary(end)) {
        checksum.update(file, summed, end - framing.suffix - summed);
        summed = end - framing.suffix;
        if ((int) checksum.getValue() == framing.checksum(numbers, at, end)) {
          return end;
        }
      }
    }
    return -1;
  }

  /** -1 if no record can have the length at this offset. */
  private int statedEnd(int at) {
    int length = at + framing.prefix <= file.length ? framing.length(numbers, at) : 0;
    return length > format.length + framing.suffix && length <= framing.lengthMax
        ? at + framing.prefix - format.length + length
        : -1;
  }

  private boolean isIntact(int at, int end) {
    if (end < 0 || end > file.length) {
      return false;
    }
    int from = at + framing.prefix - format.length;
    CRC32C checksum = new CRC32C();
    checksum.update(file, from, end - framing.suffix - from);
    return (int) checksum.getValue() == framing.checksum(numbers, at, end);
  }

  /** Where reading goes on after a damaged record. */
  private int skip(int at) {
    int stated = statedEnd(at);
    if (stated > 0 && isBoundary(at)) {
      return Math.min(stated, file.length);
    }
    int next = at + 1;
    while (!isBoundary(next)) {
      next++;
    }
    return next;
  }

  private boolean isBoundary(int at) {
    return at == file.length
        || (at >= 0
            && (framing.magicAt < 0
                ? isIntact(at, statedEnd(at))
                : hasAt(at + framing.magicAt, magic)));
  }

  private boolean isTorn(int at) {
    int dataEnd = file.length;
    while (dataEnd > at && file[dataEnd - 1] == 0) {
      dataEnd--;
    }
    return TornWrite.explains(
        at, Math.max(statedEnd(at), at + framing.prefix), dataEnd, file.length);
  }

  private boolean hasAt(int at, byte[] bytes) {
    return at + bytes.length <= file.length
        && Arrays.equals(file, at, at + bytes.length, bytes, 0, bytes.length);
  }
}
