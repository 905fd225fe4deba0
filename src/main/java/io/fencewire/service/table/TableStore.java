package io.fencewire.service.table;

import io.fencewire.bus.TableService.Kept;
import io.fencewire.bus.TableService.Saved;
import io.fencewire.common.Sha256;
import io.fencewire.storage.journal.NetworkBatchFilter;
import io.fencewire.storage.journal.StorageDirectory;
import java.io.IOException;
import java.nio.charset.StandardCharsets;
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

  private final StorageDirectory disk;
  private final NetworkBatchFilter network;

  // Files with another network's messages. A mistyped network.name must not overwrite them.
  private final Set<String> foreign = new HashSet<>();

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
  synchronized @Nullable Saved load(String topic, String name) throws IOException {
    String file = fileName(topic, name);
    if (!disk.has(file)) {
      return null;
    }
    TableFile.Content content = TableFile.decode(disk.readAll(file));
    if (content == null) {
      LOG.warn("{}: {} is damaged, so the table of '{}' is rebuilt", disk, file, topic);
      return null;
    }
    List<Kept> ours = ownBatches(content);
    if (ours.size() == content.table().batches().size()) {
      return content.table();
    }
    foreign.add(file);
    LOG.warn(
        "{}: the table of '{}' has messages of another network, which are not delivered",
        disk,
        topic);
    return ours.isEmpty() ? null : new Saved(ours, null);
  }

  private List<Kept> ownBatches(TableFile.Content content) {
    return content.table().batches().stream()
        .filter(kept -> network.accepts(kept.batch(), content.network()))
        .toList();
  }

  /**
   * Takes the snapshot under the lock, so that an older one never follows a newer one. Returns its
   * size.
   */
  public synchronized int save(String topic, String name, Supplier<Saved> snapshot)
      throws IOException {
    Saved table = snapshot.get();
    byte[] content = TableFile.encode(table, network.id(), name);
    String file = fileName(topic, name);
    disk.replace(file, content);
    if (stored != null) {
      stored.compute(
          file, (same, old) -> summary(file, new TableFile.Content(table, network.id(), name)));
    }
    return content.length;
  }

  /** The topics of the saved tables of all networks. The file of an empty table names none. */
  Set<String> topics() throws IOException {
    return files().stream().map(StoredTable::topic).collect(Collectors.toSet());
  }

  /** The saved tables that have batches of this network. */
  List<StoredTable> list() throws IOException {
    return files().stream().filter(table -> table.bytes > 0).toList();
  }

  /** Only the first call reads the files. */
  private synchronized List<StoredTable> files() throws IOException {
    if (stored == null) {
      Map<String, StoredTable> found = new TreeMap<>();
      for (String file : disk.names()) {
        TableFile.Content content = NAME.matcher(file).matches() && file.endsWith(TableFile.ENDING)
            ? TableFile.decode(disk.readAll(file))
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
          disk.delete(file);
        }
      }
    }
    disk.fsyncDirectory();
    if (stored != null) {
      stored.values().removeIf(table -> table.topic.equals(topic));
    }
  }
}
