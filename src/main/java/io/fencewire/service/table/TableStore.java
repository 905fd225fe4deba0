package io.fencewire.service.table;

import io.fencewire.bus.TableService.Coverage;
import io.fencewire.bus.TableService.Kept;
import io.fencewire.bus.TableService.Saved;
import io.fencewire.common.Sha256;
import io.fencewire.protocol.wire.Batch;
import io.fencewire.service.table.TableChangeFile.Digest;
import io.fencewire.storage.file.StorageDirectory;
import io.fencewire.storage.journal.NetworkBatchFilter;
import java.io.IOException;
import java.nio.ByteBuffer;
import java.nio.charset.StandardCharsets;
import java.util.HashMap;
import java.util.HashSet;
import java.util.HexFormat;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.TreeMap;
import java.util.function.Supplier;
import java.util.regex.Pattern;
import java.util.stream.Collectors;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/** Loads, saves and deletes the table files of a directory, one at a time. The methods block. */
public final class TableStore {
  private static final Logger LOG = LoggerFactory.getLogger(TableStore.class);
  private static final Pattern NAME = Pattern.compile("[0-9a-f-]{32,}\\.table(\\.tmp)?");

  private static final Pattern CHANGES = Pattern.compile("[0-9a-f-]{32,}\\.changes");

  /** A snapshot of one disk block is no dearer than a record of changes. */
  private static final int BLOCK_BYTES = 4_096;

  private final StorageDirectory disk;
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
  private record LastSave(Digest digest, long checksum, int snapshotBytes, long changeBytes) {}

  public TableStore(StorageDirectory disk, NetworkBatchFilter network) {
    this.disk = disk;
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
    if (!disk.has(file)) {
      return null;
    }
    byte[] snapshot = disk.readAll(file);
    TableFile.Content content = withChanges(file, snapshot);
    if (content == null) {
      LOG.warn("{}: {} is damaged, so the table of '{}' is rebuilt", disk, file, topic);
      return null;
    }
    List<Kept> ours = ownBatches(content);
    if (ours.size() == content.table().batches().size()) {
      Coverage coverage = content.table().coverage();
      if (coverage != null && content.mayHaveSkipped()) {
        return new Saved(ours, coverage.inherited(wallMillis));
      }
      if (!disk.has(changeFile(file))
          && network.id().equals(content.network())
          && (name.isEmpty() || content.name() != null)) {
        remember(file, Digest.of(content.table()), snapshot);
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

  private static String changeFile(String file) {
    return file.replace(TableFile.ENDING, TableChangeFile.ENDING);
  }

  private TableFile.@Nullable Content withChanges(String file, byte[] snapshot) throws IOException {
    TableFile.Content content = TableFile.decode(snapshot);
    return content == null || !disk.has(changeFile(file))
        ? content
        : new TableFile.Content(
            TableChangeFile.apply(
                content.table(), TableFile.checksum(snapshot), disk.readAll(changeFile(file))),
            content.network(),
            content.name(),
            content.mayHaveSkipped());
  }

  /** A snapshot without batches names no topic, so a purge would miss its changes. */
  private void remember(String file, @Nullable Digest digest, byte[] snapshot) {
    if (digest != null && !digest.hashes().isEmpty()) {
      lastSaves.put(file, new LastSave(digest, TableFile.checksum(snapshot), snapshot.length, 0));
    }
  }

  private List<Kept> ownBatches(TableFile.Content content) {
    return content.table().batches().stream()
        .filter(kept -> network.accepts(kept.batch(), content.network()))
        .toList();
  }

  /** The last save of a table. It leaves only a snapshot, which released nodes can read. */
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
      if (last.digest.isSame(digest) && (mayAppend || last.changeBytes == 0)) {
        next = last;
      } else if (mayAppend) {
        next = append(file, last, digest, table);
      }
    }
    int size = next == null ? writeSnapshot(file, name, table, digest) : next.snapshotBytes;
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

  private int writeSnapshot(String file, String name, Saved table, @Nullable Digest digest)
      throws IOException {
    byte[] snapshot = TableFile.encode(table, network.id(), name);
    disk.replace(file, snapshot);
    if (disk.has(changeFile(file))) {
      disk.delete(changeFile(file));
      disk.fsyncDirectory();
    }
    remember(file, digest, snapshot);
    return snapshot.length;
  }

  /** Null if a snapshot is due. */
  private @Nullable LastSave append(String file, LastSave last, Digest digest, Saved table)
      throws IOException {
    long addedBytes = TableFile.size(TableChangeFile.added(last.digest, digest, table));
    if (last.snapshotBytes <= BLOCK_BYTES
        || !last.digest.coverage().finished().equals(digest.coverage().finished())
        || last.changeBytes + addedBytes > last.snapshotBytes / 4) {
      return null;
    }
    byte[] record = TableChangeFile.encode(last.checksum, last.digest, digest, table);
    if (last.changeBytes == 0) {
      disk.write(changeFile(file), new byte[0]);
      disk.fsyncDirectory();
    }
    try (StorageDirectory.Output out = disk.update(changeFile(file))) {
      out.write(ByteBuffer.wrap(record), last.changeBytes);
      out.fsync();
    }
    return new LastSave(
        digest, last.checksum, last.snapshotBytes, last.changeBytes + record.length);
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
  synchronized List<Batch> batches(StoredTable table) throws IOException {
    TableFile.Content content =
        disk.has(table.file) ? withChanges(table.file, disk.readAll(table.file)) : null;
    return content == null
        ? List.of()
        : ownBatches(content).stream().map(Kept::batch).toList();
  }

  /** Only the first call reads the files. */
  private synchronized List<StoredTable> files() throws IOException {
    if (stored == null) {
      Map<String, StoredTable> found = new TreeMap<>();
      for (String file : disk.names()) {
        TableFile.Content content = NAME.matcher(file).matches() && file.endsWith(TableFile.ENDING)
            ? withChanges(file, disk.readAll(file))
            : null;
        if (content != null) {
          found.compute(file, (same, none) -> summary(file, content));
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
    for (String file : disk.names()) {
      if (NAME.matcher(file).matches()) {
        TableFile.Content content = TableFile.decode(disk.readAll(file));
        if (content == null
            || content.table().batches().stream()
                .anyMatch(kept -> kept.batch().topic().equals(topic))) {
          lastSaves.remove(file);
          disk.delete(file);
        } else if (content.table().batches().isEmpty()) {
          disk.delete(changeFile(file)); // a crash may have left an earlier snapshot's
        }
      }
    }
    for (String file : disk.names()) {
      if (CHANGES.matcher(file).matches()
          && !disk.has(file.replace(TableChangeFile.ENDING, TableFile.ENDING))) {
        disk.delete(file);
      }
    }
    disk.fsyncDirectory();
    if (stored != null) {
      stored.values().removeIf(table -> table.topic.equals(topic));
    }
  }
}
