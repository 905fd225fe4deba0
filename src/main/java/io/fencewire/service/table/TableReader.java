package io.fencewire.service.table;

import io.fencewire.bus.TableService.Saved;
import io.fencewire.protocol.wire.WireException;
import io.fencewire.storage.file.AppendFile;
import io.fencewire.storage.file.DirectoryGuard;
import io.fencewire.storage.file.StorageDirectory;
import java.io.IOException;
import java.util.ArrayList;
import java.util.List;
import org.jspecify.annotations.Nullable;

/** Reads a table's snapshot with its changes, and reports their damage. The methods block. */
public final class TableReader {
  private final StorageDirectory disk;
  private final DirectoryGuard guard;

  /** A table, and the checksum and the size of its snapshot. */
  record LoadedTable(TableFile.Content content, long checksum, int snapshotBytes) {}

  /** Is given the intact records of a damaged file of changes. */
  interface Repair {
    void replace(AppendFile file, List<byte[]> records);
  }

  public TableReader(StorageDirectory disk, DirectoryGuard guard) {
    this.disk = disk;
    this.guard = guard;
  }

  /** The topic in a snapshot, which may be damaged; null if none can be read. */
  public static @Nullable String topicOf(byte[] snapshot) {
    return TableFile.topicOf(snapshot);
  }

  /** Reads a table only to report its damage. */
  public void check(String file) throws IOException {
    read(file, (changes, records) -> {});
  }

  /** The name of the changes of the snapshot with this name. */
  public static String changeFile(String file) {
    return file.replace(TableFile.ENDING, TableChangeFile.ENDING);
  }

  AppendFile changes(String file) {
    return new AppendFile(disk, guard, changeFile(file));
  }

  /** The snapshot alone; null if it is missing or damaged. */
  @Nullable
  LoadedTable readSnapshot(String file) throws IOException {
    return guard
        .snapshot(file)
        .read(bytes ->
            new LoadedTable(TableFile.decode(bytes), TableFile.checksum(bytes), bytes.length));
  }

  /** The same with its changes. */
  @Nullable
  LoadedTable read(String file, Repair repair) throws IOException {
    boolean hadSnapshot = disk.has(file);
    LoadedTable snapshot = readSnapshot(file);
    if (snapshot == null) {
      if (hadSnapshot && disk.has(changeFile(file))) {
        guard.damage().damaged(changeFile(file), "its snapshot is damaged");
      }
      return null;
    }
    AppendFile changes = changes(file);
    List<byte[]> records = new ArrayList<>();
    changes.read(record -> records.add(record.array(record.remaining(), "changes")));
    TableFile.Content old = snapshot.content;
    Saved table;
    try {
      table = TableChangeFile.apply(old.table(), snapshot.checksum, records);
    } catch (WireException | IllegalArgumentException malformed) { // half a record must not count
      guard.damage().unusable(changeFile(file), String.valueOf(malformed.getMessage()));
      return snapshot;
    }
    if (changes.needsRepair()) {
      repair.replace(changes, records);
    }
    return new LoadedTable(
        new TableFile.Content(table, old.network(), old.name(), old.mayHaveSkipped()),
        snapshot.checksum,
        snapshot.snapshotBytes);
  }
}
