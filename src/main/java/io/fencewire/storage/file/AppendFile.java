package io.fencewire.storage.file;

import io.fencewire.common.AtomicFiles;
import io.fencewire.protocol.wire.ByteReader;
import io.fencewire.protocol.wire.ByteWriter;
import io.fencewire.protocol.wire.WireException;
import java.io.IOException;
import java.nio.ByteBuffer;
import java.util.List;
import java.util.Objects;

/**
 * A file of records that grows at its end, and is replaced to compact it. It decides for all such files
 * what damage, a newer format and a failed write mean. It blocks, and has one writer at a time.
 */
public final class AppendFile {
  private final StorageDirectory disk;
  private final DirectoryGuard guard;
  private final String name;
  private final FileKind kind;
  private final RecordFraming framing;

  // Where the next record goes; 0 if the file must be replaced first.
  private volatile long size;
  private volatile boolean needsRepair;

  /** Takes in the body of one record. */
  public interface RecordReader {
    void read(ByteReader body) throws WireException;
  }

  /** The file of this name, which need not exist. */
  public AppendFile(StorageDirectory disk, DirectoryGuard guard, String name) {
    this.disk = disk;
    this.guard = guard;
    this.name = name;
    this.kind = Objects.requireNonNull(FileKind.of(name), name);
    this.framing = RecordFraming.of(kind);
  }

  /**
   * Reads all intact records, and reports the rest.
   *
   * @return false if damage has cost a record
   * @throws NewerFormatException if a newer release has written one
   */
  public boolean read(RecordReader reader) throws IOException {
    return read(reader, true);
  }

  /** The same. Unless the file may be torn, an incomplete last record is damage. */
  public boolean read(RecordReader reader, boolean mayBeTorn) throws IOException {
    size = 0;
    if (!disk.has(name)) {
      return true;
    }
    byte[] content = disk.readAll(name);
    RecordScanner.Result found = new RecordScanner(name, kind, content).scan();
    // Each change of a table builds on the one before, and release 4 creates that file empty.
    boolean isChain = kind == FileKind.TABLE_CHANGES;
    long lost = found.lostBytes() + (mayBeTorn ? 0 : found.tornBytes());
    for (byte[] body : isChain ? found.bodies().subList(0, found.leading()) : found.bodies()) {
      try {
        reader.read(new ByteReader(body, 0, body.length));
      } catch (WireException | IllegalArgumentException malformed) {
        lost += body.length;
      }
    }
    // A file is created atomically with its first records, so no crash leaves it without one.
    boolean isWhole = lost == 0 && (isChain || !found.bodies().isEmpty());
    needsRepair = !isWhole || found.isRepaired();
    if (needsRepair) {
      guard
          .damage()
          .damaged(
              name,
              isWhole
                  ? SnapshotFile.REPAIRED
                  : lost == 0 ? "it has no complete record" : lost + " bytes are unreadable");
    } else {
      size = (long) content.length - found.tornBytes();
      if (found.tornBytes() > 0) {
        guard.damage().torn(name, found.tornBytes());
      }
    }
    return isWhole;
  }

  /** Whether damage was found, and the file has not been replaced since. It does not block. */
  public boolean needsRepair() {
    return needsRepair;
  }

  /** The size of its records. It does not block. */
  public long size() {
    return size;
  }

  /** False if the next write must {@link #replace} the file. */
  public boolean canAppend() {
    return size > 0 && disk.has(name);
  }

  /** Appends and fsyncs. It overwrites what a crash or a failed append has left. */
  public void append(List<byte[]> bodies) throws IOException {
    byte[] records = encode(new byte[0], bodies);
    long end = size + records.length;
    guard.write(name, () -> {
      if (!disk.has(name) || disk.size(name) < size) {
        size = 0;
        throw new IOException(name + " was truncated or deleted");
      }
      try (StorageDirectory.Output file = disk.update(name)) {
        file.truncate(size);
        file.write(ByteBuffer.wrap(records), size);
        file.fsync();
      }
    });
    size = end;
  }

  /** Replaces the file atomically. Without records it is deleted, which needs no free space. */
  public void replace(List<byte[]> bodies) throws IOException {
    byte[] content = encode(framing.fileHeader(kind.magic()), bodies);
    try {
      guard.write(name, bodies.isEmpty() ? this::deleteFiles : () -> disk.replace(name, content));
    } catch (IOException failure) {
      if (!hasOldSize()) {
        size = 0; // it failed after the rename, so an append would go to the wrong position
      }
      throw failure;
    }
    size = content.length;
    needsRepair = false;
  }

  /** Deletes the file, and an incomplete replacement. */
  public void delete() throws IOException {
    size = 0;
    needsRepair = false;
    guard.forget(name);
    deleteFiles();
  }

  private void deleteFiles() throws IOException {
    for (String file : List.of(name + AtomicFiles.TEMPORARY, name)) {
      if (disk.has(file)) {
        disk.delete(file);
        disk.fsyncDirectory();
      }
    }
  }

  private boolean hasOldSize() {
    try {
      return disk.size(name) == size;
    } catch (IOException unknown) {
      return false;
    }
  }

  private byte[] encode(byte[] header, List<byte[]> bodies) {
    ByteWriter out = new ByteWriter(256).bytes(header);
    bodies.forEach(body -> out.bytes(framing.frame(kind.magic(), body)));
    return out.toArray();
  }
}
