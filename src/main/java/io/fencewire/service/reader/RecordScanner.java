package io.fencewire.service.reader;

import java.nio.ByteBuffer;
import java.nio.ByteOrder;
import java.nio.charset.StandardCharsets;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.List;
import java.util.zip.CRC32C;

/**
 * Finds the intact records of a dead letter file: a length, a magic, content and a checksum. A body
 * may look like a record, so the magic alone is the last resort.
 */
final class RecordScanner {
  /** No record is longer. */
  private static final int LENGTH_MAX = 1024 * 1024;

  private final byte[] file;
  private final ByteBuffer numbers;
  private final byte[] magic;

  /** A record without its length. The end is exclusive. */
  record Span(int from, int to) {}

  RecordScanner(byte[] file, String magic) {
    this.file = file;
    this.numbers = ByteBuffer.wrap(file).order(ByteOrder.LITTLE_ENDIAN);
    this.magic = magic.getBytes(StandardCharsets.US_ASCII);
  }

  List<Span> intactRecords() {
    List<Span> spans = new ArrayList<>();
    for (int at = 0; at + Integer.BYTES + magic.length < file.length; ) {
      int from = at + Integer.BYTES;
      int length = numbers.getInt(at);
      int stated = length > magic.length && length <= LENGTH_MAX ? from + length : -1;
      int end = endByChecksum(from, stated);
      if (end > 0) {
        spans.add(new Span(from, end));
        at = end;
      } else if (stated > 0 && isBoundary(at)) {
        at = stated; // its content is damaged, or a crash has cut it off
      } else {
        do {
          at++;
        } while (!isBoundary(at));
      }
    }
    return spans;
  }

  /** Where the record ends, even if its length is damaged; -1 if its content is. */
  private int endByChecksum(int from, int stated) {
    CRC32C checksum = new CRC32C();
    int summed = from;
    for (int end = from + magic.length; end <= Math.min(file.length, from + LENGTH_MAX); end++) {
      if (end == stated || isBoundary(end)) {
        checksum.update(file, summed, end - Integer.BYTES - summed);
        summed = end - Integer.BYTES;
        if ((int) checksum.getValue() == numbers.getInt(summed)) {
          return end;
        }
      }
    }
    return -1;
  }

  private boolean isBoundary(int at) {
    int from = at + Integer.BYTES;
    return at == file.length
        || (from + magic.length <= file.length
            && Arrays.equals(file, from, from + magic.length, magic, 0, magic.length));
  }
}
