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
import java.util.Arrays;
import java.util.HashMap;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.zip.CRC32C;

/**
 * How far a reader with a name has come, in a file: two places for each log,
 * which are written in turn. docs/JOURNAL.md has the format. What is put there survives the end of
 * the process at once, and a power cut after {@link #force}.
 */
public final class OffsetFile implements Closeable {
  /** What the names of these files end with. */
  public static final String ENDING = ".reader";

  private static final String HEAD = "fwreader";
  private static final int FORMAT = 1;
  private static final int HEAD_SIZE = 1024;
  private static final int PLACE_SIZE = 64;
  private static final int SUM_AT = PLACE_SIZE - 2 * Integer.BYTES;

  /** The file has room for so many logs at first. */
  private static final int LOGS_MIN = 24;

  private final StorageDirectory disk;
  private final String fileName;
  private final StorageDirectory.Output file;

  // Held during an fsync, which must not block put.
  private final Object forcing = new Object();
  private final Map<LogId, Position> places = new LinkedHashMap<>();
  private final Map<LogId, Integer> slots = new HashMap<>();
  private final ByteBuffer place = ByteBuffer.allocate(PLACE_SIZE).order(ByteOrder.LITTLE_ENDIAN);
  private final CRC32C sum = new CRC32C();
  private final String topic;
  private final String name;
  private final long generation;
  private byte[] content;
  private int logs;
  private boolean isForced = true;
  private boolean hasFailed;
  private boolean isClosed;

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
    byte[] head = new ByteWriter(HEAD_SIZE)
        .bytes(HEAD.getBytes(StandardCharsets.US_ASCII))
        .u32(FORMAT)
        .u16(about.length)
        .bytes(about)
        .u16(called.length)
        .bytes(called)
        .u64(generation)
        .toArray();
    this.content = Arrays.copyOf(head, position(2 * LOGS_MIN));
    start.forEach(offset -> places.put(offset.log(), offset));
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
    ByteReader in = new ByteReader(content, 0, content.length).part(HEAD_SIZE, "header");
    String kind = new String(in.array(HEAD.length(), "head"), StandardCharsets.US_ASCII);
    if (!kind.equals(HEAD) || in.u32("format") != FORMAT) {
      throw new WireException("it is not an offset file of format " + FORMAT);
    }
    this.topic = text(in);
    this.name = text(in);
    this.generation = in.u64("generation");
    readPlaces();
    this.file = disk.update(fileName);
  }

  private static String text(ByteReader in) throws WireException {
    return new String(in.array(in.u16("length"), "text"), StandardCharsets.UTF_8);
  }

  private static int position(int slot) {
    return HEAD_SIZE + slot * PLACE_SIZE;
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
   * Where the reader was in each log when this was opened. Of a log whose places are both damaged
   * nothing is known: it is read from its begin.
   */
  public List<Position> offsets() {
    return List.copyOf(places.values());
  }

  private void readPlaces() {
    for (int slot = 0; position(slot + 1) <= content.length; slot++) {
      place.put(0, content, position(slot), PLACE_SIZE);
      if (place.getInt(SUM_AT) == sum()) {
        byte[] author = new byte[PeerId.SIZE];
        place.get(0, author);
        LogId log = new LogId(PeerId.of(author), place.getLong(PeerId.SIZE));
        Position here = new Position(
            log,
            place.getLong(PeerId.SIZE + Long.BYTES),
            place.getLong(PeerId.SIZE + 2 * Long.BYTES));
        Position other = places.get(log);
        if (other == null || other.message() < here.message()) {
          places.put(log, here);
          slots.put(log, slot);
        }
        logs = slot / 2 + 1;
      }
    }
  }

  private int sum() {
    sum.reset();
    sum.update(place.array(), 0, SUM_AT);
    return (int) sum.getValue();
  }

  /** Saves an offset. If that fails, {@link #force} retries it. */
  public synchronized void put(Position next) throws IOException {
    int at = encode(next);
    ByteBuffer bytes = ByteBuffer.wrap(content, at, PLACE_SIZE);
    isForced = false;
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
    int slot = last == null ? 2 * logs++ : last ^ 1;
    if (position(slot + 1) > content.length) {
      content = Arrays.copyOf(content, position(4 * logs));
    }
    place
        .put(0, log.author().toBytes())
        .putLong(PeerId.SIZE, log.run())
        .putLong(PeerId.SIZE + Long.BYTES, next.batch())
        .putLong(PeerId.SIZE + 2 * Long.BYTES, next.message());
    place.putInt(SUM_AT, sum());
    place.get(0, content, position(slot), PLACE_SIZE);
    slots.put(log, slot);
    return position(slot);
  }

  /** Whether {@link #force} has something to do. */
  public synchronized boolean isDirty() {
    return !isForced && !isClosed;
  }

  /** Fsyncs the offsets. After a failure the system may have dropped pages, so all are rewritten. */
  public void force() throws IOException {
    synchronized (forcing) {
      try {
        synchronized (this) {
          if (!isDirty()) {
            return;
          }
          if (hasFailed) {
            file.write(ByteBuffer.wrap(content), 0);
          }
          hasFailed = false;
          isForced = true;
        }
        file.force();
      } catch (IOException problem) {
        synchronized (this) {
          hasFailed = true;
          isForced = false;
        }
        throw problem;
      }
    }
  }

  @Override
  public void close() throws IOException {
    synchronized (forcing) {
      try {
        force();
      } finally {
        synchronized (this) {
          isClosed = true;
          file.close();
        }
      }
    }
  }
}
