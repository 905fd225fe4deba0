package io.fencewire.service.table;

import io.fencewire.bus.TableService.Coverage;
import io.fencewire.bus.TableService.Kept;
import io.fencewire.bus.TableService.Saved;
import io.fencewire.common.AtomicFiles;
import io.fencewire.common.Sha256;
import io.fencewire.service.table.TableChangeFile.Digest;
import io.fencewire.service.table.TableReader.LoadedTable;
import io.fencewire.storage.file.AppendFile;
import io.fencewire.storage.file.DirectoryGuard;
import io.fencewire.storage.file.FileKind;
import io.fencewire.storage.file.StorageDirectory;
import io.fencewire.storage.journal.NetworkBatchFilter;
import java.io.IOException;
import java.nio.charset.StandardCharsets;
import java.util.HashMap;
import java.util.HashSet;
import java.util.HexFormat;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.TreeMap;
import java.util.TreeSet;
import java.util.function.Supplier;
import java.util.stream.Collectors;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/** Loads, saves and deletes the table files of a directory, one at a time. The methods block. */
public final class TableStore {
  private static final Logger LOG = LoggerFactory.getLogger(TableStore.class);

  /** A snapshot of one disk block is no dearer than a record of changes. */
  private static final int BLOCK_BYTES = 4_096;

  private final StorageDirectory disk;
  private final DirectoryGuard guard;
  private final TableReader reader;
  private final NetworkBatchFilter network;

  // Files with another network's messages. A mistyped network.name must not overwrite them.
  private final Set<String> foreign = new HashSet<>();

  // Of the open tables, by file name. Without one, the next save writes a snapshot.
  private final Map<String, LastSave> lastSaves = new HashMap<>();

  // The files with batches, by file name; null until they are first asked for.
  private @Nullable Map<String, StoredTable> stored;

  /**
   * A table file that is not empty.
   *
   * @param name null if the file does not have it
   * @param bytes of its batches of this network
   */
  record StoredTable(String file, String topic, @Nullable String name, long bytes) {
    /** Whether it is a file of the table with this topic and name. */
    boolean isOf(String otherTopic, String otherName) {
      return topic.equals(otherTopic) && file.startsWith(stem(otherTopic, otherName));
    }
  }

  /** What a table's files hold: a snapshot with this checksum, and changes. */
  private record LastSave(Digest digest, long checksum, int snapshotBytes, AppendFile changes) {}

  public TableStore(StorageDirectory disk, DirectoryGuard guard, NetworkBatchFilter network) {
    this.disk = disk;
    this.guard = guard;
    this.reader = new TableReader(disk, guard);
    this.network = network;
  }

  private String fileName(String topic, String name) {
    String stem = stem(topic, name);
    String usual = stem + TableFile.ENDING;
    String own = stem + "-" + hash(network.id().toArray()) + TableFile.ENDING;
    return foreign.contains(usual) || disk.has(own) ? own : usual;
  }

  private static String stem(String topic, String name) {
    return hash((topic + "\0" + name).getBytes(StandardCharsets.UTF_8));
  }

  private static String hash(byte[] bytes) {
    return HexFormat.of().formatHex(Sha256.of(bytes), 0, 16);
  }

  /** The saved table, without messages of other networks; null if there is none. */
  synchronized @Nullable Saved load(String topic, String name, long wallMillis) throws IOException {
    String file = fileName(topic, name);
    LoadedTable loaded = read(file);
    if (loaded == null) {
      return null;
    }
    TableFile.Content content = loaded.content();
    List<Kept> ours = ownBatches(content);
    if (ours.size() == content.table().batches().size()) {
      Coverage coverage = content.table().coverage();
      if (coverage != null && content.mayHaveSkipped()) {
        return new Saved(ours, coverage.inherited(wallMillis));
      }
      if (!disk.has(TableReader.changeFile(file))
          && !guard.snapshot(file).isUnsaved()
          && network.id().equals(content.network())
          && (name.isEmpty() || content.name() != null)) {
        remember(file, Digest.of(content.table()), loaded.checksum(), loaded.snapshotBytes());
      }
      return content.table();
    }
    foreign.add(file);
    LOG.warn(
        "{}: the table of '{}' has messages of another network, which are not delivered",
        disk,
        topic);
    return ours.isEmpty() ? null : new Saved(ours, null);
  }

  /** Reads a table. What is intact of a damaged one becomes its new snapshot. */
  private @Nullable LoadedTable read(String file) throws IOException {
    String changeFile = TableReader.changeFile(file);

    LoadedTable loaded = readWithChanges(file);
    if (loaded != null || !disk.has(file)) {
      return loaded;
    }
    lastSaves.remove(file);
    Saved rest = TableSalvager.salvage(
        disk.readAll(file), disk.has(changeFile) ? disk.readAll(changeFile) : new byte[0], network);
    if (rest == null) {
      guard.damage().unusable(file, "nothing in it is intact");
    } else {
      guard.snapshot(file).save(TableFile.encode(rest, network.id(), ""));
    }
    if (!guard.snapshot(file).isUnsaved()) { // else the next start needs both files again
      reader.changes(file).delete();
    }
    return readWithChanges(file);
  }

  private @Nullable LoadedTable readWithChanges(String file) throws IOException {
    return reader.read(file, (changes, records) -> {
      lastSaves.remove(file);
      try {
        changes.replace(records);
      } catch (IOException problem) { // the table opens on a full disk too
        guard.forget(TableReader.changeFile(file));
        LOG.warn(
            "{}: the changes of {} stay damaged until it is saved: {}",
            disk,
            file,
            problem.toString());
      }
    });
  }

  /** A snapshot without batches names no topic, so a purge would miss its changes. */
  private void remember(String file, @Nullable Digest digest, long checksum, int snapshotBytes) {
    if (digest != null && !digest.hashes().isEmpty()) {
      lastSaves.put(file, new LastSave(digest, checksum, snapshotBytes, reader.changes(file)));
    }
  }

  private List<Kept> ownBatches(TableFile.Content content) {
    return content.table().batches().stream()
        .filter(kept -> network.accepts(kept.batch(), content.network()))
        .toList();
  }

  /** The last save of a table. It leaves only a snapshot, which released nodes can read. A failure is also retried. */
  public synchronized void save(String topic, String name, Supplier<Saved> source)
      throws IOException {
    write(topic, name, source.get(), false);
    lastSaves.remove(fileName(topic, name));
  }

  /**
   * Appends what has changed, up to a quarter of the snapshot's size. It reads the table under the lock, so that an older state never follows a newer one.
   *
   * @return the size of the snapshot
   */
  synchronized int saveChanges(String topic, String name, Supplier<Saved> source)
      throws IOException {
    return write(topic, name, source.get(), true);
  }

  private int write(String topic, String name, Saved table, boolean mayAppend) throws IOException {
    String file = fileName(topic, name);
    Digest digest = Digest.of(table);
    LastSave last = lastSaves.remove(file); // it stays removed after a failure
    LastSave next = null;
    if (last != null && digest != null && disk.has(file)) {
      if (last.digest.isSame(digest) && (mayAppend || last.changes.size() == 0)) {
        next = last;
      } else if (mayAppend) {
        next = append(last, digest, table);
      }
    }
    int size =
        next == null ? writeSnapshot(file, name, table, digest, !mayAppend) : next.snapshotBytes;
    if (next != null) {
      lastSaves.put(file, next);
    }
    if (stored != null) {
      stored.compute(
          file,
          (same, old) -> summary(file, new TableFile.Content(table, network.id(), name, false)));
    }
    return size;
  }

  private int writeSnapshot(
      String file, String name, Saved table, @Nullable Digest digest, boolean isLast)
      throws IOException {
    byte[] snapshot = TableFile.encode(table, network.id(), name);
    guard.forget(TableReader.changeFile(file)); // this is the retry of a failed append
    if (isLast) {
      guard.snapshot(file).writeOrKeep(snapshot);
    } else {
      guard.snapshot(file).write(snapshot);
    }
    reader.changes(file).delete();
    remember(file, digest, TableFile.checksum(snapshot), snapshot.length);
    return snapshot.length;
  }

  /** Null if a snapshot is due. */
  private @Nullable LastSave append(LastSave last, Digest digest, Saved table) throws IOException {
    long addedBytes = TableFile.size(TableChangeFile.added(last.digest, digest, table));
    if (last.snapshotBytes <= BLOCK_BYTES
        || !last.digest.coverage().finished().equals(digest.coverage().finished())
        || last.changes.size() + addedBytes > last.snapshotBytes / 4) {
      return null;
    }
    List<byte[]> record =
        List.of(TableChangeFile.encode(last.checksum, last.digest, digest, table));
    if (last.changes.size() == 0) {
      last.changes.replace(record);
    } else {
      last.changes.append(record);
    }
    return new LastSave(digest, last.checksum, last.snapshotBytes, last.changes);
  }

  /** The topics of the saved tables of all networks. The file of an empty table names none. */
  Set<String> topics() throws IOException {
    return files().stream().map(StoredTable::topic).collect(Collectors.toSet());
  }

  /** The saved tables that have batches of this network. */
  List<StoredTable> list() throws IOException {
    return files().stream().filter(table -> table.bytes > 0).toList();
  }

  /** The batches of this network in a listed file. */
  synchronized List<Kept> batches(StoredTable table) throws IOException {
    LoadedTable loaded = read(table.file);
    return loaded == null ? List.of() : ownBatches(loaded.content());
  }

  /** Only the first call reads the files. */
  private synchronized List<StoredTable> files() throws IOException {
    if (stored == null) {
      Map<String, StoredTable> found = new TreeMap<>();
      for (String file : disk.names()) {
        LoadedTable loaded = FileKind.TABLE.matches(file) ? read(file) : null;
        if (loaded != null) {
          found.compute(file, (same, none) -> summary(file, loaded.content()));
        }
      }
      stored = found;
    }
    return List.copyOf(stored.values());
  }

  private @Nullable StoredTable summary(String file, TableFile.Content content) {
    Saved table = content.table();
    if (table.batches().isEmpty()) {
      return null;
    }
    String topic = table.batches().get(0).batch().topic();
    return new StoredTable(
        file,
        topic,
        file.startsWith(stem(topic, "")) ? "" : content.name(),
        ownBatches(content).stream().mapToLong(kept -> kept.batch().size()).sum());
  }

  /** Deletes the tables of a topic, and damaged files, which may hold its messages. */
  synchronized void delete(String topic) throws IOException {
    Set<String> files = new TreeSet<>(disk.names());
    files.addAll(guard.failingFiles()); // a retry must not bring the topic back
    for (String file : files) {
      LoadedTable loaded =
          FileKind.TABLE.matches(file) && read(file) != null ? reader.readSnapshot(file) : null;
      List<Kept> batches = loaded == null ? List.of() : loaded.content().table().batches();
      if (batches.stream().anyMatch(kept -> kept.batch().topic().equals(topic))) {
        lastSaves.remove(file);
        guard.snapshot(file).delete();
      } else if (loaded != null && batches.isEmpty()) {
        reader.changes(file).delete(); // a crash may have left an earlier snapshot's
      } else if (file.endsWith(TableFile.ENDING + AtomicFiles.TEMPORARY)) {
        disk.delete(file);
      }
    }
    for (String file : files) {
      String snapshot = file.replace(TableChangeFile.ENDING, TableFile.ENDING);
      if (FileKind.TABLE_CHANGES.matches(file) && !disk.has(snapshot)) {
        reader.changes(snapshot).delete();
      }
    }
    // A damaged table may have the only copy of its values, so that of another topic stays.
    guard
        .quarantine()
        .erase(
            FileKind.TABLE::matches,
            content -> TableFile.topicOf(content) == null || mentions(content, topic));
    guard.quarantine().erase(FileKind.TABLE_CHANGES::matches, content -> mentions(content, topic));
    disk.fsyncDirectory();
    if (stored != null) {
      stored.values().removeIf(table -> table.topic.equals(topic));
    }
  }

  private static boolean mentions(byte[] content, String topic) {
    return new String(content, StandardCharsets.ISO_8859_1)
        .contains(new String(topic.getBytes(StandardCharsets.UTF_8), StandardCharsets.ISO_8859_1));
  }
}
