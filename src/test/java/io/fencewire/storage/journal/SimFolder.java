package io.fencewire.storage.journal;

import io.fencewire.protocol.wire.Batch;
import io.fencewire.protocol.wire.ByteReader;
import io.fencewire.protocol.wire.WireException;
import io.fencewire.storage.file.StorageDirectory;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.lang.reflect.InvocationTargetException;
import java.lang.reflect.Proxy;
import java.nio.ByteBuffer;
import java.nio.ByteOrder;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.SplittableRandom;
import java.util.TreeMap;
import java.util.function.Consumer;
import java.util.function.LongSupplier;
import java.util.random.RandomGenerator;
import java.util.zip.CRC32C;
import org.jspecify.annotations.Nullable;

/**
 * The folder of a simulated node. It knows which batches are durable by parsing the segments itself,
 * as docs/internals/formats.md describes them, and not by asking the journal.
 */
public final class SimFolder {
  private static final int HEAD = 28;
  private static final int RECORD = 21;

  private final LongSupplier clock;
  private final Consumer<Batch> onDeleted;
  private final Map<String, List<BatchRecord>> segments = new TreeMap<>();
  private final Map<String, Integer> parsedBytes = new HashMap<>();
  private ForgetfulDisk disk = new ForgetfulDisk();
  private ForgetfulDisk backup = new ForgetfulDisk();
  private @Nullable Runnable beforeFsync;
  private Consumer<Batch> onStored;
  private Consumer<String> nameListener = name -> {};

  /** An intact record, and since when it is durable. */
  public record BatchRecord(String file, int offset, int length, Batch batch, long storedAt) {}

  /** An empty folder that reports each batch that the journal stores or deletes. */
  public SimFolder(LongSupplier clock, Consumer<Batch> onStored, Consumer<Batch> onDeleted) {
    this.clock = clock;
    this.onStored = onStored;
    this.onDeleted = onDeleted;
  }

  /** All durable batches. */
  public List<BatchRecord> records() {
    List<BatchRecord> all = new ArrayList<>();
    segments.values().forEach(all::addAll);
    return all;
  }

  /** The names of all files. */
  public List<String> names() {
    return disk.names();
  }

  /** The bytes of a file. */
  public byte[] read(String name) {
    try {
      return disk.readAll(name);
    } catch (IOException problem) {
      throw new UncheckedIOException(problem);
    }
  }

  /** Sets who is told the name of each file that the node renames, replaces or deletes. */
  public void onNameChange(Consumer<String> listener) {
    nameListener = listener;
  }

  /** Adds a listener for each batch that becomes durable. */
  public void onStored(Consumer<Batch> listener) {
    onStored = onStored.andThen(listener);
  }

  /** Sets what happens between the next write to a segment and its fsync. */
  public void beforeFsync(@Nullable Runnable fault) {
    beforeFsync = fault;
  }

  /** What had no fsync may be lost or torn. */
  public void cutPower(RandomGenerator random) {
    replaceDisk(disk.afterPowerCut(random));
  }

  /** Copies the files while the node runs. What had no fsync may be torn. */
  public void backUp(RandomGenerator random) {
    backup = disk.afterPowerCut(random);
  }

  /** Replaces the files with the backup. */
  public void restore() {
    replaceDisk(
        backup.afterPowerCut(new SplittableRandom(0))); // a copy: all of a backup is durable
  }

  /** Loses all files. */
  public void lose() {
    replaceDisk(new ForgetfulDisk());
  }

  private void replaceDisk(ForgetfulDisk next) {
    disk = next;
    segments.clear();
    parsedBytes.clear();
    disk.names().forEach(this::parse);
  }

  /** Flips a bit in one byte of a record, and one in its segment's header, which must cost no other record. */
  public void damage(BatchRecord record, int index) {
    try (StorageDirectory.Output out = disk.update(record.file)) {
      int at = record.offset + index;
      out.write(ByteBuffer.wrap(new byte[] {(byte) (disk.readAll(record.file)[at] ^ 4)}), at);
      int inHeader =
          16 + index % 12; // behind the magic and the sync marker, by which this class parses
      out.write(
          ByteBuffer.wrap(new byte[] {(byte) (disk.readAll(record.file)[inHeader] ^ 4)}), inHeader);
      out.fsync();
    } catch (IOException problem) {
      throw new UncheckedIOException(problem);
    }
    Objects.requireNonNull(segments.get(record.file)).remove(record);
  }

  /** From now on the volume has so many bytes. */
  public void resize(long bytes) {
    disk.resize(bytes);
  }

  /** The disk for one run of the node. After a power cut, its writes change nothing. */
  public StorageDirectory mount() {
    ForgetfulDisk mounted = disk;
    return (StorageDirectory) Proxy.newProxyInstance(
        StorageDirectory.class.getClassLoader(),
        new Class<?>[] {StorageDirectory.class},
        (self, method, args) -> {
          Object result;
          try {
            result = method.invoke(mounted, args);
          } catch (InvocationTargetException failed) {
            throw failed.getCause();
          }
          if (mounted == disk) {
            switch (method.getName()) {
              case "create" ->
                result = new WatchedOutput((String) args[0], (StorageDirectory.Output) result);
              case "delete" -> deleted((String) args[0]);
              case "replace" -> nameListener.accept((String) args[0]);
              case "rename" -> {
                deleted((String) args[0]);
                deleted((String) args[1]);
                parse((String) args[1]);
              }
              default -> {}
            }
          }
          return result;
        });
  }

  private void deleted(String file) {
    nameListener.accept(file);
    segments.getOrDefault(file, List.of()).forEach(record -> onDeleted.accept(record.batch));
    segments.remove(file);
    parsedBytes.remove(file);
  }

  /** Reads the records that are new in a file. */
  private void parse(String file) {
    if (!file.endsWith(".log") || !disk.has(file)) {
      return;
    }
    try {
      ByteBuffer bytes = ByteBuffer.wrap(disk.readAll(file)).order(ByteOrder.LITTLE_ENDIAN);
      int at = parsedBytes.getOrDefault(file, HEAD);
      while (at + RECORD < bytes.limit() && bytes.get(0) == 'f') {
        if (!isIntact(bytes, at)) {
          at++;
          continue;
        }
        int end = at + RECORD + bytes.getInt(at + 4);
        if (bytes.get(at + RECORD - 1) == 1) {
          Batch batch = Batch.decode(new ByteReader(bytes.array(), at + RECORD, end));
          segments
              .computeIfAbsent(file, none -> new ArrayList<>())
              .add(new BatchRecord(file, at, end - at, batch, clock.getAsLong()));
          onStored.accept(batch);
        }
        at = end;
        parsedBytes.put(file, at);
      }
    } catch (IOException | WireException problem) {
      throw new AssertionError(file + " can't be parsed", problem);
    }
  }

  private static boolean isIntact(ByteBuffer bytes, int at) {
    int length = bytes.getInt(at + 4);
    if (bytes.getInt(at) != bytes.getInt(12)
        || length <= 0
        || length > bytes.limit() - at - RECORD) {
      return false;
    }
    CRC32C checksum = new CRC32C();
    checksum.update(ByteBuffer.allocate(8).order(ByteOrder.LITTLE_ENDIAN).putLong(0, at));
    checksum.update(bytes.slice(at + 12, RECORD - 12 + length));
    return (int) checksum.getValue() == bytes.getInt(at + 8);
  }

  private final class WatchedOutput implements StorageDirectory.Output {
    private final String file;
    private final StorageDirectory.Output out;

    private WatchedOutput(String file, StorageDirectory.Output out) {
      this.file = file;
      this.out = out;
    }

    @Override
    public int block() {
      return out.block();
    }

    @Override
    public void write(ByteBuffer bytes, long position) throws IOException {
      out.write(bytes, position);
    }

    @Override
    public void truncate(long size) throws IOException {
      out.truncate(size);
    }

    @Override
    public void fsync() throws IOException {
      if (beforeFsync != null) {
        beforeFsync.run();
      }
      out.fsync();
      parse(file);
    }

    @Override
    public void close() throws IOException {
      out.close();
    }
  }

  /** Loses all but the table files. */
  public void loseAllButTables(Runnable loser) throws IOException {
    ForgetfulDisk old = disk;
    loser.run();
    for (String name : old.names()) {
      if (name.endsWith(".table")) {
        disk.replace(name, old.readAll(name));
      }
    }
  }
}
