package io.fencewire.storage.journal;

import io.fencewire.bus.message.Delivery.Position;
import io.fencewire.bus.message.FinishedRuns;
import io.fencewire.bus.message.OffsetArchive;
import io.fencewire.peer.LogId;
import io.fencewire.peer.PeerId;
import io.fencewire.protocol.wire.ByteReader;
import io.fencewire.protocol.wire.ByteWriter;
import io.fencewire.protocol.wire.PackedLogMap;
import io.fencewire.protocol.wire.StateFileCodec;
import io.fencewire.protocol.wire.WireException;
import io.fencewire.storage.file.DirectoryVersion;
import io.fencewire.storage.file.NewerFormatException;
import io.fencewire.storage.file.StorageDirectory;
import java.io.Closeable;
import java.io.IOException;
import java.nio.ByteBuffer;
import java.nio.ByteOrder;
import java.nio.charset.StandardCharsets;
import java.util.ArrayDeque;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.BitSet;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Set;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.stream.Stream;
import java.util.zip.CRC32C;
import org.jspecify.annotations.Nullable;

/**
 * The offsets of a durable reader, in a file. Each log has two slots, which are
 * written alternately. Finished runs move to an {@link OffsetArchive}.
 * docs/internals/formats.md has the format. A saved offset survives a process crash
 * immediately, and a power cut after {@link #fsync}.
 */
public final class OffsetFile implements Closeable {
  /** The suffix of the file names. */
  public static final String ENDING = ".reader";

  private static final String MAGIC = "fwreader";
  private static final int FORMAT = 1;
  static final int HEADER_SIZE = 1024;
  private static final int SLOT_SIZE = 64;
  private static final byte[] EMPTY_SLOT = new byte[SLOT_SIZE];
  private static final int CHECKSUM_AT = SLOT_SIZE - 2 * Integer.BYTES;

  /** The initial capacity, in logs. */
  private static final int LOGS_MIN = 24;

  /** After so many writes the file stays open until the next fsync. Other readers hold no descriptor. */
  private static final int BUSY_WRITES = 64;

  private static final String ARCHIVE = "fwfinish";

  /** The header's last byte, once the reader has a cursor file. No flipped bit turns it into 0. */
  private static final byte HAS_CURSOR = 'c';

  /** The last byte of a slot that was written while the readers of groups had their role in the cursor file. */
  private static final byte KNOWS_ROLES = 'r';

  private final StorageDirectory disk;
  private final String fileName;

  // Held during an fsync, which must not block writeQueued.
  private final Object forcing = new Object();

  // It has its own lock, which is never held during I/O.
  private final Map<LogId, Position> queued = new LinkedHashMap<>();
  private final Map<LogId, Integer> slots = new LinkedHashMap<>();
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
  private StorageDirectory.@Nullable Output file;
  private final AtomicInteger writes = new AtomicInteger();
  private int archiveBytes;
  private volatile int archivedRuns;
  private int slotsMax = OffsetArchive.RUNS_MIN;
  private String damage = "";
  private boolean isReplaced;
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
    this.content = Arrays.copyOf(header(), position(2 * LOGS_MIN));
    start.forEach(this::encode);
    disk.replace(fileName, content);
  }

  /** Reads what is intact of a reader's file. If it has {@link #damage}, it must be replaced and not written. */
  public OffsetFile(StorageDirectory disk, String fileName, ReaderName reader) throws IOException {
    byte[] found = disk.readAll(fileName);
    this.disk = disk;
    this.fileName = fileName;
    this.topic = reader.topic();
    this.name = reader.name();
    this.content = Arrays.copyOf(found, Math.max(HEADER_SIZE, found.length));
    ByteBuffer in = ByteBuffer.wrap(content).order(ByteOrder.LITTLE_ENDIAN);
    in.position(header().length - Long.BYTES - Integer.BYTES);
    this.generation = in.getLong();
    this.archiveBytes = Math.max(0, Math.min(in.getInt(), content.length - HEADER_SIZE));
    byte[] expected = Arrays.copyOf(header(), HEADER_SIZE);
    expected[HEADER_SIZE - 1] = hasCursor() ? HAS_CURSOR : 0;
    if (!Arrays.equals(expected, Arrays.copyOf(content, HEADER_SIZE))) {
      damage = "a wrong header";
    }
    refuseNewer();
    this.archivedRuns = archive().size();
    readOffsets();
    if (found.length < position(2 * LOGS_MIN) || found.length % SLOT_SIZE != 0) {
      damage = "a truncated file";
    }
  }

  /** Only the archive and the markers have a format that a checksum covers. */
  private void refuseNewer() throws NewerFormatException {
    DirectoryVersion.refuseNewer(
        fileName, ARCHIVE, Arrays.copyOfRange(content, HEADER_SIZE, HEADER_SIZE + archiveBytes));
    for (int at = HEADER_SIZE; at < content.length; at += 2 * SLOT_SIZE) {
      DirectoryVersion.refuseNewer(
          fileName, LetterMarker.MAGIC, Arrays.copyOfRange(content, at, at + LetterMarker.SIZE));
    }
  }

  /** What was wrong with the file when it was opened; empty if nothing was. */
  public synchronized String damage() {
    return damage;
  }

  private byte[] header() {
    byte[] about = topic.getBytes(StandardCharsets.UTF_8);
    byte[] called = name.getBytes(StandardCharsets.UTF_8);
    return new ByteWriter(HEADER_SIZE)
        .bytes(MAGIC.getBytes(StandardCharsets.US_ASCII))
        .u32(FORMAT)
        .u16(about.length)
        .bytes(about)
        .u16(called.length)
        .bytes(called)
        .u64(generation)
        .u32(archiveBytes)
        .toArray();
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

  /** The offsets in slots. A log whose slots are both damaged is missing, so it is read again. */
  public synchronized List<Position> offsets() {
    return slots.values().stream().map(this::offsetAt).toList();
  }

  /** A copy of the archive. If that is damaged, its logs are read again. */
  public synchronized OffsetArchive archive() {
    try {
      if (archiveBytes > 0) {
        ByteReader in = StateFileCodec.open(
            Arrays.copyOfRange(content, HEADER_SIZE, HEADER_SIZE + archiveBytes), ARCHIVE);
        return new OffsetArchive(new FinishedRuns(in.data("offsets"), in.data("horizons")));
      }
    } catch (WireException | IllegalArgumentException damaged) {
      archiveBytes = 0;
      damage = "unreadable offsets of finished runs";
    }
    return new OffsetArchive(FinishedRuns.NONE);
  }

  /** Whether {@link #trim} is due. It does not block. */
  public boolean isArchiveFull() {
    return archivedRuns > OffsetArchive.RUNS_MAX;
  }

  /** See {@link OffsetArchive#trim}. */
  public void trim(Set<LogId> kept, long wallMillis) throws IOException {
    synchronized (forcing) {
      OffsetArchive archive = archive();
      if (archive.trim(kept, wallMillis)) {
        rewrite(archive);
      }
    }
  }

  private synchronized void compactIfDue() throws IOException {
    if (slots.size() >= slotsMax) {
      int missing =
          OffsetArchive.RUNS_MIN - PackedLogMap.allButLastRuns(slots.keySet()).size();
      slotsMax = slots.size() + (missing > 0 ? missing : OffsetArchive.RUNS_MIN);
      if (missing <= 0) {
        rewrite(archive());
      }
    }
  }

  /** Moves all but each author's last run to the archive. After a failure the old layout goes on. */
  private synchronized void rewrite(OffsetArchive archive) throws IOException {
    if (isClosed) {
      return;
    }
    closeDescriptor();
    Map<LogId, Integer> staying = new LinkedHashMap<>(slots);
    for (LogId log : PackedLogMap.allButLastRuns(slots.keySet())) {
      archive.put(offsetAt(Objects.requireNonNull(staying.remove(log))));
    }
    FinishedRuns runs = archive.encode();
    byte[] packed = StateFileCodec.finish(
        StateFileCodec.begin(ARCHIVE).data(runs.offsets()).data(runs.horizons()));
    ByteWriter out = new ByteWriter(content.length).bytes(Arrays.copyOf(content, HEADER_SIZE));
    out.u32At(header().length - Integer.BYTES, packed.length);
    out.bytes(Arrays.copyOf(packed, 2 * SLOT_SIZE * pairs(packed.length)));
    Stream.concat(staying.values().stream(), markerSlots.stream())
        .map(slot -> slot & ~1)
        .forEach(
            slot -> out.bytes(Arrays.copyOfRange(content, position(slot), position(slot + 2))));
    byte[] next = Arrays.copyOf(out.toArray(), out.size() + 2 * SLOT_SIZE * LOGS_MIN);
    try {
      disk.replace(fileName, next);
    } catch (IOException problem) { // perhaps after the rename
      hasFailed = true;
      isFsynced = false;
      throw problem;
    }
    content = next;
    archiveBytes = packed.length;
    archivedRuns = archive.size();
    readOffsets();
    slotsMax = slots.size() + OffsetArchive.RUNS_MIN;
  }

  private static int pairs(int bytes) {
    return (bytes + 2 * SLOT_SIZE - 1) / (2 * SLOT_SIZE);
  }

  /** The markers when the file was opened. */
  public List<LetterMarker> markers() {
    return List.copyOf(markers);
  }

  /** Writes a marker into a pair of slots. If that fails, {@link #fsync} retries it. */
  public synchronized void mark(LetterMarker marker) throws IOException {
    int slot = markerSlots.size() < LetterMarker.COUNT_MAX ? addPair() : markerSlots.remove();
    markerSlots.add(slot);
    System.arraycopy(marker.encode(), 0, content, position(slot), LetterMarker.SIZE);
    isFsynced = false;
    write(position(slot), 2 * SLOT_SIZE);
  }

  /** Whether the reader should have a cursor file. */
  public synchronized boolean hasCursor() {
    return content[HEADER_SIZE - 1] == HAS_CURSOR;
  }

  /** Whether it has offsets, and a release that records no roles has written all of them. */
  public synchronized boolean isFromBeforeRoles() {
    return !slots.isEmpty()
        && slots.values().stream()
            .noneMatch(slot -> content[position(slot + 1) - 1] == KNOWS_ROLES);
  }

  /** Records that a cursor file is durable. If that fails, {@link #fsync} retries it. */
  public synchronized void markCursor() throws IOException {
    content[HEADER_SIZE - 1] = HAS_CURSOR;
    isFsynced = false;
    write(HEADER_SIZE - 1, 1);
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

  private boolean readMarker(int slot) {
    LetterMarker marker = LetterMarker.decode(content, position(slot));
    if (marker != null) {
      markers.add(marker);
      markerSlots.add(slot);
      reserve(slot + 1);
      usedPairs.set(slot / 2);
    }
    return marker != null;
  }

  private Position offsetAt(int slot) {
    ByteBuffer in =
        ByteBuffer.wrap(content, position(slot), SLOT_SIZE).order(ByteOrder.LITTLE_ENDIAN);
    byte[] author = new byte[PeerId.SIZE];
    in.get(author);
    return new Position(new LogId(PeerId.of(author), in.getLong()), in.getLong(), in.getLong());
  }

  private void readOffsets() {
    slots.clear();
    markers.clear();
    markerSlots.clear();
    usedPairs.clear();
    usedPairs.set(0, pairs(archiveBytes));
    for (int slot = 2 * pairs(archiveBytes); position(slot + 1) <= content.length; slot++) {
      slotBuffer.put(0, content, position(slot), SLOT_SIZE);
      if (slotBuffer.getInt(CHECKSUM_AT) == checksum()) {
        Position here = offsetAt(slot);
        Integer other = slots.get(here.log());
        if (other == null || offsetAt(other).message() < here.message()) {
          slots.put(here.log(), slot);
        }
        usedPairs.set(slot / 2);
      } else if (slot % 2 == 0 && content[position(slot)] != 0 && readMarker(slot)) {
        slot++;
      } else if (!Arrays.equals(slotBuffer.array(), EMPTY_SLOT)) {
        damage = "an unreadable offset";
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

  /** It does not block. */
  public boolean hasQueued() {
    synchronized (queued) {
      return !queued.isEmpty();
    }
  }

  /** Whether there were many writes since the last fsync. It does not block. */
  public boolean isBusy() {
    return writes.get() >= BUSY_WRITES;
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
      write(at, SLOT_SIZE);
    }
  }

  private void write(int at, int length) throws IOException {
    if (isReplaced) {
      return;
    }
    try {
      descriptor().write(ByteBuffer.wrap(content, at, length), at);
    } catch (IOException problem) {
      hasFailed = true;
      throw problem;
    } finally {
      if (writes.incrementAndGet() < BUSY_WRITES
          || isClosed) { // a handler may finish after its node has closed
        closeDescriptor();
      }
    }
  }

  private StorageDirectory.Output descriptor() throws IOException {
    if (file == null) {
      file = disk.update(fileName);
    }
    return file;
  }

  private void closeDescriptor() throws IOException {
    StorageDirectory.Output open = file;
    file = null;
    if (open != null) {
      open.close();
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
    slotBuffer.putInt(CHECKSUM_AT, checksum()).put(SLOT_SIZE - 1, KNOWS_ROLES);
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
        if (!isDirty()) {
          return;
        }
        try (StorageDirectory.Output written = writeAll()) {
          written.fsync();
        }
      } catch (IOException problem) {
        synchronized (this) {
          hasFailed = true;
          isFsynced = false;
        }
        throw problem;
      }
      compactIfDue();
    }
  }

  /** Writes what the file lacks, and hands its descriptor over. */
  private synchronized StorageDirectory.Output writeAll() throws IOException {
    if (hasFailed && !disk.has(fileName)) {
      disk.replace(fileName, content);
    }
    writeQueued();
    StorageDirectory.Output written = descriptor();
    if (hasFailed) {
      written.write(ByteBuffer.wrap(content), 0);
    }
    hasFailed = false;
    isFsynced = true;
    file = null;
    writes.set(0);
    return written;
  }

  /** Another file is about to take its name, so it writes no more. */
  public synchronized void abandon() throws IOException {
    isReplaced = true;
    isClosed = true;
    closeDescriptor();
  }

  @Override
  public void close() throws IOException {
    synchronized (forcing) {
      try {
        fsync();
      } finally {
        synchronized (this) {
          isClosed = true;
          closeDescriptor();
        }
      }
    }
  }
}
