package io.fencewire.storage.journal;

import io.fencewire.bus.message.Delivery.Position;
import io.fencewire.peer.LogId;
import io.fencewire.peer.PeerId;
import io.fencewire.protocol.wire.ByteReader;
import io.fencewire.protocol.wire.ByteWriter;
import io.fencewire.protocol.wire.WireException;
import java.io.Closeable;
import java.io.IOException;
import java.nio.ByteBuffer;
import java.nio.ByteOrder;
import java.nio.charset.StandardCharsets;
import java.util.ArrayDeque;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.BitSet;
import java.util.HashMap;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.zip.CRC32C;

/**
 * The offsets of a named reader (a durable consumer), in a file. Each log has two slots, which are
 * written alternately. docs/FORMATS.md has the format. A saved offset survives a process crash
 * immediately, and a power cut after {@link #fsync}.
 */
public final class OffsetFile implements Closeable {
  /** The suffix of the file names. */
  public static final String ENDING = ".reader";

  private static final String MAGIC = "fwreader";
  private static final int FORMAT = 1;
  private static final int HEADER_SIZE = 1024;
  private static final int SLOT_SIZE = 64;
  private static final int CHECKSUM_AT = SLOT_SIZE - 2 * Integer.BYTES;

  /** The initial capacity, in logs. */
  private static final int LOGS_MIN = 24;

  private final StorageDirectory disk;
  private final String fileName;
  private final StorageDirectory.Output file;

  // Held during an fsync, which must not block writeQueued.
  private final Object forcing = new Object();
  private final Map<LogId, Position> offsets = new LinkedHashMap<>();
  // It has its own lock, which is never held during I/O.
  private final Map<LogId, Position> queued = new LinkedHashMap<>();
  private final Map<LogId, Integer> slots = new HashMap<>();
  private final ByteBuffer slotBuffer =
      ByteBuffer.allocate(SLOT_SIZE).order(ByteOrder.LITTLE_ENDIAN);
  private final CRC32C checksum = new CRC32C();
  private final List<LetterMarker> markers = new ArrayList<>();
  private final ArrayDeque<Integer> markerSlots = new ArrayDeque<>();
  private final String topic;
  private final String name;
  private final long generation;
  private byte[] content;
  private final BitSet usedPairs = new BitSet();
  private volatile boolean isFsynced = true;
  private boolean hasFailed;
  private volatile boolean isClosed;

  /** Creates the file of a new reader atomically, with the offsets at which it begins. */
  public OffsetFile(
      StorageDirectory disk,
      String fileName,
      String topic,
      String name,
      long generation,
      List<Position> start)
      throws IOException {
    this.disk = disk;
    this.fileName = fileName;
    this.topic = topic;
    this.name = name;
    this.generation = generation;
    byte[] about = topic.getBytes(StandardCharsets.UTF_8);
    byte[] called = name.getBytes(StandardCharsets.UTF_8);
    byte[] header = new ByteWriter(HEADER_SIZE)
        .bytes(MAGIC.getBytes(StandardCharsets.US_ASCII))
        .u32(FORMAT)
        .u16(about.length)
        .bytes(about)
        .u16(called.length)
        .bytes(called)
        .u64(generation)
        .toArray();
    this.content = Arrays.copyOf(header, position(2 * LOGS_MIN));
    start.forEach(offset -> offsets.put(offset.log(), offset));
    start.forEach(this::encode);
    disk.replace(fileName, content);
    this.file = disk.update(fileName);
  }

  /**
   * Opens an existing file.
   *
   * @throws WireException if its header is damaged
   */
  public OffsetFile(StorageDirectory disk, String fileName) throws IOException, WireException {
    this.disk = disk;
    this.fileName = fileName;
    this.content = disk.readAll(fileName);
    ByteReader in = new ByteReader(content, 0, content.length).part(HEADER_SIZE, "header");
    String kind = new String(in.array(MAGIC.length(), "head"), StandardCharsets.US_ASCII);
    if (!kind.equals(MAGIC) || in.u32("format") != FORMAT) {
      throw new WireException("it is not an offset file of format " + FORMAT);
    }
    this.topic = text(in);
    this.name = text(in);
    this.generation = in.u64("generation");
    readOffsets();
    this.file = disk.update(fileName);
  }

  private static String text(ByteReader in) throws WireException {
    return new String(in.array(in.u16("length"), "text"), StandardCharsets.UTF_8);
  }

  private static int position(int slot) {
    return HEADER_SIZE + slot * SLOT_SIZE;
  }

  public String topic() {
    return topic;
  }

  public String name() {
    return name;
  }

  /** The seek after which these offsets were saved; 0 if there was none. */
  public long generation() {
    return generation;
  }

  /**
   * The offsets when the file was opened. A log whose slots are both damaged is missing, so it is
   * read from its start.
   */
  public List<Position> offsets() {
    return List.copyOf(offsets.values());
  }

  /** The markers when the file was opened. */
  public List<LetterMarker> markers() {
    return List.copyOf(markers);
  }

  /** The files of a closed reader agree, and need no markers. */
  public synchronized void clearMarkers() throws IOException {
    for (Integer slot = markerSlots.poll(); slot != null; slot = markerSlots.poll()) {
      Arrays.fill(content, position(slot), position(slot + 2), (byte) 0);
      writePair(slot);
    }
  }

  private void writePair(int slot) throws IOException {
    isFsynced = false;
    writeSlot(position(slot));
    writeSlot(position(slot + 1));
  }

  /** Writes a marker into a pair of slots. If that fails, {@link #fsync} retries it. */
  public synchronized void mark(LetterMarker marker) throws IOException {
    int slot = markerSlots.size() < LetterMarker.COUNT_MAX ? addPair() : markerSlots.remove();
    markerSlots.add(slot);
    System.arraycopy(marker.encode(), 0, content, position(slot), LetterMarker.SIZE);
    writePair(slot);
  }

  private int addPair() {
    int pair = usedPairs.nextClearBit(0);
    usedPairs.set(pair);
    reserve(2 * pair + 1);
    return 2 * pair;
  }

  private void reserve(int slot) {
    if (position(slot + 1) > content.length) {
      content = Arrays.copyOf(content, position(2 * (slot + 1)));
    }
  }

  private void readMarker(int slot) {
    LetterMarker marker = LetterMarker.decode(content, position(slot));
    if (marker != null) {
      markers.add(marker);
      markerSlots.add(slot);
      reserve(slot + 1);
      usedPairs.set(slot / 2);
    }
  }

  private void readOffsets() {
    for (int slot = 0; position(slot + 1) <= content.length; slot++) {
      slotBuffer.put(0, content, position(slot), SLOT_SIZE);
      if (slotBuffer.getInt(CHECKSUM_AT) == checksum()) {
        byte[] author = new byte[PeerId.SIZE];
        slotBuffer.get(0, author);
        LogId log = new LogId(PeerId.of(author), slotBuffer.getLong(PeerId.SIZE));
        Position here = new Position(
            log,
            slotBuffer.getLong(PeerId.SIZE + Long.BYTES),
            slotBuffer.getLong(PeerId.SIZE + 2 * Long.BYTES));
        Position other = offsets.get(log);
        if (other == null || other.message() < here.message()) {
          offsets.put(log, here);
          slots.put(log, slot);
        }
        usedPairs.set(slot / 2);
      } else if (slot % 2 == 0 && content[position(slot)] != 0) {
        readMarker(slot);
      }
    }
  }

  private int checksum() {
    checksum.reset();
    checksum.update(slotBuffer.array(), 0, CHECKSUM_AT);
    return (int) checksum.getValue();
  }

  /** Keeps an offset for the next {@link #writeQueued} or {@link #fsync}. It does not block. */
  public void queue(Position next) {
    synchronized (queued) {
      queued.put(next.log(), next);
    }
  }

  /** Saves the queued offsets. If that fails, {@link #fsync} retries it. */
  public synchronized void writeQueued() throws IOException {
    List<Integer> changed = new ArrayList<>(1);
    synchronized (queued) {
      for (Position offset : queued.values()) {
        changed.add(encode(offset));
        isFsynced = false;
      }
      queued.clear();
    }
    for (int at : changed) {
      writeSlot(at);
    }
  }

  private void writeSlot(int at) throws IOException {
    ByteBuffer bytes = ByteBuffer.wrap(content, at, SLOT_SIZE);
    try {
      if (isClosed) { // a handler may finish after its node has closed
        try (StorageDirectory.Output late = disk.update(fileName)) {
          late.write(bytes, at);
        }
      } else {
        file.write(bytes, at);
      }
    } catch (IOException problem) {
      hasFailed = true;
      throw problem;
    }
  }

  /** Puts an offset into the content, and returns its position. */
  private int encode(Position next) {
    LogId log = next.log();
    Integer last = slots.get(log);
    int slot = last == null ? addPair() : last ^ 1;
    reserve(slot);
    slotBuffer
        .put(0, log.author().toBytes())
        .putLong(PeerId.SIZE, log.run())
        .putLong(PeerId.SIZE + Long.BYTES, next.batch())
        .putLong(PeerId.SIZE + 2 * Long.BYTES, next.message());
    slotBuffer.putInt(CHECKSUM_AT, checksum());
    slotBuffer.get(0, content, position(slot), SLOT_SIZE);
    slots.put(log, slot);
    return position(slot);
  }

  /** Whether {@link #fsync} has something to do. It does not block. */
  public boolean isDirty() {
    synchronized (queued) {
      return !isClosed && (!isFsynced || !queued.isEmpty());
    }
  }

  /**
   * Fsyncs the offsets. After a failure the system may have dropped pages, so all are rewritten.
   */
  public void fsync() throws IOException {
    synchronized (forcing) {
      try {
        synchronized (this) {
          if (!isDirty()) {
            return;
          }
          writeQueued();
          if (hasFailed) {
            file.write(ByteBuffer.wrap(content), 0);
          }
          hasFailed = false;
          isFsynced = true;
        }
        file.fsync();
      } catch (IOException problem) {
        synchronized (this) {
          hasFailed = true;
          isFsynced = false;
        }
        throw problem;
      }
    }
  }

  @Override
  public void close() throws IOException {
    synchronized (forcing) {
      try {
        fsync();
      } finally {
        synchronized (this) {
          isClosed = true;
          file.close();
        }
      }
    }
  }
}
