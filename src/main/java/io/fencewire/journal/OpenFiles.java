package io.fencewire.journal;

import io.fencewire.wire.Bytes;
import java.io.IOException;
import java.util.ArrayList;
import java.util.Collections;
import java.util.EnumMap;
import java.util.HashSet;
import java.util.IdentityHashMap;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.function.LongSupplier;

/** The files that are being written, one for each row. They belong to the thread that writes. */
final class OpenFiles {
  private static final long FILE_MAX = 16L << 20;

  /** A file is a small part of the journal, because room is made by whole files. */
  private static final int FILES_MIN = 16;

  private final Disk disk;
  private final Shelf shelf;
  private final JournalOptions options;
  private final LongSupplier wallMillis;
  private final Map<Row, Open> open = new EnumMap<>(Row.class);

  // Open segments without a stored item. A failure deletes them, or each retry would leave one.
  private final Set<Volume> empty = new HashSet<>();

  // The items that were fsynced during the current put.
  private final List<Item> stored = new ArrayList<>();

  OpenFiles(Disk disk, Shelf shelf, JournalOptions options, LongSupplier wallMillis) {
    this.disk = disk;
    this.shelf = shelf;
    this.options = options;
    this.wallMillis = wallMillis;
  }

  private record Open(
      Volume volume, Segment segment, long begun, long begunUptime, List<Item> unforced) {
    private void put(Item item) throws IOException {
      item.putInto(segment);
      unforced.add(item);
    }
  }

  /** Writes and fsyncs these. After a failure, the list holds only those that need a retry. */
  void put(List<Item> group) throws IOException {
    try {
      write(group);
    } catch (IOException | RuntimeException problem) {
      Set<Item> done = Collections.newSetFromMap(new IdentityHashMap<>());
      done.addAll(stored);
      group.removeIf(done::contains);
      throw problem;
    } finally {
      stored.clear();
    }
  }

  private void write(List<Item> group) throws IOException {
    for (Open file : open.values()) {
      if (!disk.has(file.volume.name())) {
        throw new IOException("its files were deleted");
      }
    }
    rollOld();
    long fileMax = Math.min(FILE_MAX, options.keepBytes() / FILES_MIN);
    for (Item item : group) {
      Open file = open(item.row());
      file.put(item);
      if (file.segment.size() >= fileMax) {
        roll(file);
      }
    }
    for (Open file : List.copyOf(open.values())) {
      force(file);
    }
  }

  private void rollOld() throws IOException {
    for (Open file : List.copyOf(open.values())) {
      if (shelf.retention().isToRoll(file.begun, file.begunUptime)) {
        roll(file);
      }
    }
  }

  /** Deletes expired segments, also while nothing is written. */
  void expire() throws IOException {
    rollOld();
    shelf.tidy();
    if (shelf.notesBlockExpiry()) {
      roll(open(Row.WANTED));
    }
  }

  /** The file that is being written of a row. A new one begins with all notes. */
  private Open open(Row row) throws IOException {
    Open known = open.get(row);
    if (known != null) {
      return known;
    }
    Volume volume = new Volume(shelf.next(), row);
    Segment segment = new Segment(disk.create(volume.name()), volume.number, shelf.mark());
    long now = wallMillis.getAsLong();
    Open file = new Open(volume, segment, now, shelf.retention().uptimeMillis(), new ArrayList<>());
    open.put(row, file);
    empty.add(volume);
    byte[] network = shelf.network().id().toArray();
    if (network.length > 0) {
      segment.put(Segment.NETWORK, now, network.length, out -> out.put(network));
    }
    if (row == Row.WANTED) {
      for (Map.Entry<String, Bytes> note : shelf.notes().entrySet()) {
        file.put(new Item(row, now, null, note.getKey(), note.getValue()));
      }
    }
    force(file);
    disk.forceNames();
    return file;
  }

  /** From now on readers find what was put there. */
  private void force(Open file) throws IOException {
    if (!file.unforced.isEmpty() || file.volume.bytes == 0) {
      file.segment.force();
      if (file.volume.bytes > 0) {
        empty.remove(file.volume);
      }
      shelf.has(file.volume, file.unforced, file.segment.size());
      stored.addAll(file.unforced);
      file.unforced.clear();
    }
  }

  private void roll(Open file) throws IOException {
    force(file);
    open.remove(file.volume.row);
    empty.remove(file.volume);
    close(file);
    shelf.tidy();
  }

  /**
   * Leaves them as they are, also after a failure: then nobody knows what has reached the disk, and
   * nothing may be written behind it.
   */
  void close() {
    List<Open> all = List.copyOf(open.values());
    open.clear();
    all.forEach(this::close);
  }

  private void close(Open file) {
    try {
      file.segment.close();
    } catch (IOException problem) {
      file.volume.isTorn = true;
      shelf.failures().report("close a segment", problem);
    }
    shelf.close(file.volume);
    if (empty.remove(file.volume)) {
      try {
        shelf.remove(file.volume);
      } catch (IOException problem) {
        shelf.failures().report("delete an empty segment", problem);
      }
    }
  }
}
