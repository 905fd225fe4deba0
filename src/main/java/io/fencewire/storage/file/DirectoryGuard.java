package io.fencewire.storage.file;

import java.io.IOException;
import java.util.List;
import java.util.Map;
import java.util.concurrent.ConcurrentSkipListMap;
import java.util.function.LongSupplier;
import org.jspecify.annotations.Nullable;

/**
 * Knows which files of one directory are damaged and which can't be written, and retries their
 * writes. All its {@link SnapshotFile}s and {@link AppendFile}s report here. Thread-safe.
 */
public final class DirectoryGuard {
  private final FileStore disk;
  private final FailureLog failures;
  private final LongSupplier nanoTime;
  private final Quarantine quarantine;
  private final DamageHandler damage;
  private final Map<String, SnapshotFile> snapshots = new ConcurrentSkipListMap<>();

  // The writes that run or have failed, by file name.
  private final Map<String, WriteMonitor> writes = new ConcurrentSkipListMap<>();

  private boolean isClosed;

  /** A blocking write. */
  public interface Write {
    void run() throws IOException;
  }

  /** For a node's storage directory. Blocks. */
  public DirectoryGuard(
      FileStore disk, FailureLog failures, LongSupplier wallMillis, LongSupplier nanoTime)
      throws IOException {
    this(disk, failures, wallMillis, nanoTime, null);
  }

  private DirectoryGuard(
      FileStore disk,
      FailureLog failures,
      LongSupplier wallMillis,
      LongSupplier nanoTime,
      @Nullable DamageHandler damage)
      throws IOException {
    this.disk = disk;
    this.failures = failures;
    this.nanoTime = nanoTime;
    this.quarantine = new Quarantine(disk, failures, wallMillis);
    this.damage = damage == null ? quarantine : damage;
  }

  /** A guard that numbers its damaged files from 1, and notices no write that hangs. Blocks. */
  public static DirectoryGuard withoutClocks(FileStore disk) throws IOException {
    return new DirectoryGuard(disk, new FailureLog(disk.toString(), () -> 0), () -> 0, () -> 0);
  }

  /** A guard that passes damage to this handler, so reading changes no file. Blocks. */
  public static DirectoryGuard reportingTo(DamageHandler handler, FileStore disk)
      throws IOException {
    return new DirectoryGuard(
        disk, new FailureLog(disk.toString(), () -> 0), () -> 0, () -> 0, handler);
  }

  public FileStore disk() {
    return disk;
  }

  public DamageHandler damage() {
    return damage;
  }

  public Quarantine quarantine() {
    return quarantine;
  }

  FailureLog failures() {
    return failures;
  }

  /** The snapshot file of this name, which need not exist. */
  public SnapshotFile snapshot(String name) {
    return snapshots.computeIfAbsent(name, same -> new SnapshotFile(this, name));
  }

  /** Runs a write. After a failure the file counts as failing, until a write succeeds or it is deleted. */
  public void write(String name, Write write) throws IOException {
    WriteMonitor monitor = writes.computeIfAbsent(name, same -> new WriteMonitor(nanoTime));
    monitor.begin();
    try {
      write.run();
      writes.remove(name);
    } catch (IOException | RuntimeException failure) {
      monitor.end(false);
      throw failure;
    }
  }

  /** A file is deleted, or no longer has to be written. */
  public void forget(String name) {
    writes.remove(name);
    snapshots.remove(name);
  }

  /** The files whose last write has failed, or hangs. */
  public List<String> failingFiles() {
    return writes.entrySet().stream()
        .filter(one -> one.getValue().isFailing())
        .map(Map.Entry::getKey)
        .toList();
  }

  /** A sentence about each file that is set aside. */
  public List<String> damagedFiles() {
    return quarantine.findings();
  }

  /** Whether {@link #retry} has something to do. */
  public boolean needsRetry() {
    return !quarantine.isEmpty() || snapshots.values().stream().anyMatch(SnapshotFile::isUnsaved);
  }

  /** Writes the unsaved snapshots, and notices acknowledged damage. Blocks. */
  public synchronized void retry() {
    if (!isClosed) {
      snapshots.values().stream().filter(SnapshotFile::isUnsaved).forEach(SnapshotFile::retry);
      quarantine.refresh();
    }
  }

  /** The last retry, before the directory is unlocked. Blocks. */
  public synchronized void close() {
    retry();
    isClosed = true;
  }
}
