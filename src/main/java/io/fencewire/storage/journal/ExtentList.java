package io.fencewire.storage.journal;

import io.fencewire.common.RangeSet;
import java.util.AbstractList;
import java.util.Arrays;
import java.util.Objects;
import java.util.function.Predicate;

/**
 * The extents of one log, packed into rows of bytes. Each column is as wide as its largest value
 * needs. A row has about 16 bytes, where an object has 56.
 */
final class ExtentList extends AbstractList<SegmentBatchRange> {
  private static final int FROM = 0;
  private static final int COUNT = 1;
  private static final int SLOT = 2;
  private static final int NEXT_MESSAGE = 3;
  private static final int OLDEST = 4;
  private static final int MAX_ORDER = 5;
  private static final int MESSAGES = 6;
  private static final int COLUMNS = 7;

  private SegmentInfo[] segments = {};
  private byte[] rows = {};
  private int size;

  /** So many rows at the start are known to have consecutive messages. */
  private int consecutive;

  /** Byte n is the offset of column n in a row. The byte after those is the length of a row. */
  private long layout;

  // Timestamps and order keys are stored as differences from these.
  private long baseTime;
  private long baseOrder;

  @Override
  public int size() {
    return size;
  }

  @Override
  public SegmentBatchRange get(int index) {
    Objects.checkIndex(index, size);
    return new SegmentBatchRange(
        segments[index],
        read(index, FROM),
        (int) read(index, COUNT),
        (int) read(index, SLOT),
        firstMessage(index),
        read(index, NEXT_MESSAGE),
        read(index, OLDEST) + baseTime,
        read(index, MAX_ORDER) + baseOrder);
  }

  SegmentInfo segment(int index) {
    return segments[index];
  }

  long from(int index) {
    return read(index, FROM);
  }

  long to(int index) {
    return read(index, FROM) + read(index, COUNT) - 1;
  }

  /** The numbers of all messages. Each acknowledgement needs them, and a log may be in hundreds of segments. */
  RangeSet messages() {
    while (consecutive < size
        && hasMessages(consecutive)
        && (consecutive == 0 || firstMessage(consecutive) == read(consecutive - 1, NEXT_MESSAGE))) {
      consecutive++;
    }
    RangeSet numbers = new RangeSet();
    if (consecutive > 0) {
      numbers.add(firstMessage(0), read(consecutive - 1, NEXT_MESSAGE) - 1);
    }
    for (int i = consecutive; i < size; i++) {
      if (hasMessages(i)) {
        numbers.add(firstMessage(i), read(i, NEXT_MESSAGE) - 1);
      }
    }
    return numbers;
  }

  private long firstMessage(int index) {
    return read(index, NEXT_MESSAGE) - read(index, MESSAGES);
  }

  private boolean hasMessages(int index) {
    long first = firstMessage(index);
    return first > 0 && first < read(index, NEXT_MESSAGE);
  }

  @Override
  public void add(int index, SegmentBatchRange extent) {
    if (size == 0) {
      baseTime = extent.oldest();
      baseOrder = extent.maxOrder();
    }
    long[] values = {
      extent.from(),
      extent.count(),
      extent.slot(),
      extent.nextMessage(),
      extent.oldest() - baseTime,
      extent.maxOrder() - baseOrder,
      extent.nextMessage() - extent.firstMessage()
    };
    widen(values);
    if (size == segments.length) {
      segments = Arrays.copyOf(segments, size + size / 8 + 2);
      rows = Arrays.copyOf(rows, segments.length * offset(layout, COLUMNS));
    }
    move(index, index + 1, size++ - index);
    segments[index] = extent.segment();
    for (int column = 0; column < COLUMNS; column++) {
      write(rows, layout, index, column, values[column]);
    }
  }

  @Override
  public SegmentBatchRange remove(int index) {
    SegmentBatchRange removed = get(index);
    move(index + 1, index, size - index - 1);
    truncate(size - 1);
    return removed;
  }

  /** Removes the extents of these segments, in one pass. */
  void removeSegments(Predicate<SegmentInfo> filter) {
    int kept = 0;
    for (int i = 0; i < size; i++) {
      if (!filter.test(segments[i])) {
        move(i, kept++, 1);
      }
    }
    truncate(kept);
  }

  private void truncate(int newSize) {
    Arrays.fill(segments, newSize, size, null);
    size = newSize;
    consecutive = Math.min(consecutive, size);
  }

  private void move(int from, int to, int count) {
    consecutive = Math.min(consecutive, Math.min(from, to));
    int length = offset(layout, COLUMNS);
    System.arraycopy(segments, from, segments, to, count);
    System.arraycopy(rows, from * length, rows, to * length, count * length);
  }

  /** Repacks all rows if a column is too narrow for its new value. Columns never shrink. */
  private void widen(long[] values) {
    long wider = 0;
    long end = 0;
    for (int column = 0; column < COLUMNS; column++) {
      long value = values[column];
      int bits = Long.SIZE - Long.numberOfLeadingZeros(value < 0 ? ~value : value);
      int bytesWithSign = bits / Byte.SIZE + 1;
      end += Math.max(bytesWithSign, offset(layout, column + 1) - offset(layout, column));
      wider |= end << ((column + 1) * Byte.SIZE);
    }
    if (wider != layout) {
      byte[] repacked = new byte[segments.length * offset(wider, COLUMNS)];
      for (int i = 0; i < size; i++) {
        for (int column = 0; column < COLUMNS; column++) {
          write(repacked, wider, i, column, read(i, column));
        }
      }
      rows = repacked;
      layout = wider;
    }
  }

  private static int offset(long layout, int column) {
    return (int) (layout >>> (column * Byte.SIZE)) & 0xff;
  }

  /** Values are signed and big-endian. */
  private long read(int index, int column) {
    int row = index * offset(layout, COLUMNS);
    int at = row + offset(layout, column);
    int end = row + offset(layout, column + 1);
    long value = rows[at++];
    while (at < end) {
      value = (value << Byte.SIZE) | (rows[at++] & 0xff);
    }
    return value;
  }

  private static void write(byte[] rows, long layout, int index, int column, long value) {
    int row = index * offset(layout, COLUMNS);
    int start = row + offset(layout, column);
    long rest = value;
    for (int at = row + offset(layout, column + 1) - 1; at >= start; at--) {
      rows[at] = (byte) rest;
      rest >>= Byte.SIZE;
    }
  }
}
