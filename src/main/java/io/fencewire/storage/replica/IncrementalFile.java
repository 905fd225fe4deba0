package io.fencewire.storage.replica;

import io.fencewire.protocol.wire.ByteWriter;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.Collections;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Set;
import java.util.function.Function;
import java.util.function.Supplier;
import org.jspecify.annotations.Nullable;

/**
 * A state file with an entry for each log, of which few change. A save appends only the changed entries to a <em>delta
 * file</em> beside it. The whole file is written when the delta has reached its size, and at a stop. A lost record leaves
 * an older state, which each owner must be able to open anyway. docs/internals/formats.md has the layout.
 *
 * @param <K> the key of an entry
 */
public final class IncrementalFile<K> {
  /** A smaller file is always written whole, because that takes one block of the disk too. */
  static final int BLOCK_BYTES = 4_096;

  /** Writes run in the order of the calls. */
  public interface Disk {
    /** Replaces a file in the directory. A failure is retried, and shows in health meanwhile. */
    void saveFile(String name, byte[] content);

    /** Appends a record to a delta file, or with {@code isFirst} replaces the file. {@code onFailure} runs in a later turn. */
    void appendDelta(String name, byte[] record, boolean isFirst, Runnable onFailure);

    /** Deletes a delta file, unless the write of its whole file has failed. */
    void deleteDelta(String name);
  }

  private final String name;
  private final Disk disk;
  private final Supplier<byte[]> encodeAll;
  private final Function<Set<K>, byte[]> encodeSome;
  private Set<K> changed = new LinkedHashSet<>();
  private byte @Nullable [] stamp;
  private int wholeBytes;
  private long deltaBytes;

  /** Both encodings have the format of the file. The first save of a run writes it whole. */
  public IncrementalFile(
      String name, Disk disk, Supplier<byte[]> encodeAll, Function<Set<K>, byte[]> encodeSome) {
    this.name = name;
    this.disk = disk;
    this.encodeAll = encodeAll;
    this.encodeSome = encodeSome;
  }

  /** The name of the delta file beside a state file. */
  public static String deltaName(String name) {
    return name.replace(".state", ".delta");
  }

  /**
   * The whole file, and then the entries of each record of its delta, which replace earlier ones. Records of another whole
   * file are left out: a crash may come between two writes, and so may a backup.
   */
  public static List<byte[]> parts(byte @Nullable [] whole, List<byte[]> records) {
    if (whole == null) {
      return List.of();
    }
    byte[] stamp = stampOf(whole);
    List<byte[]> parts = new ArrayList<>(List.of(whole));
    for (byte[] record : records) {
      if (record.length > stamp.length
          && Arrays.equals(record, 0, stamp.length, stamp, 0, stamp.length)) {
        parts.add(Arrays.copyOfRange(record, stamp.length, record.length));
      }
    }
    return Collections.unmodifiableList(parts);
  }

  /** The length of a file, and its checksum. */
  private static byte[] stampOf(byte[] whole) {
    return new ByteWriter(2 * Integer.BYTES)
        .u32(whole.length)
        .bytes(Arrays.copyOfRange(whole, Math.max(0, whole.length - Integer.BYTES), whole.length))
        .toArray();
  }

  /** The reverse of {@link #deltaName}. */
  public static String wholeName(String deltaName) {
    return deltaName.replace(".delta", ".state");
  }

  /** The next save writes the whole file, because it has a change that must not get lost with the delta. */
  public void needsWhole() {
    wholeBytes = 0;
  }

  /** The next save has this entry. */
  public void changed(K key) {
    if (wholeBytes > BLOCK_BYTES) {
      changed.add(key);
    }
  }

  /** A delta can't remove an entry, so its last saved state stays. If that is outdated, the next save writes the whole file. */
  public void removed(K key) {
    if (changed.remove(key)) {
      needsWhole();
    }
  }

  /** Writes what has changed, and returns the number of bytes. */
  public int save() {
    byte[] entries = wholeBytes > BLOCK_BYTES ? encodeSome.apply(changed) : null;
    if (stamp == null || entries == null || deltaBytes + entries.length >= wholeBytes) {
      return saveWhole();
    }
    disk.appendDelta(
        deltaName(name),
        new ByteWriter(stamp.length + entries.length)
            .bytes(stamp)
            .bytes(entries)
            .toArray(),
        deltaBytes == 0,
        this::saveWhole);
    deltaBytes += entries.length;
    changed = new LinkedHashSet<>();
    return entries.length;
  }

  /** Whether the whole file lacks entries that this run has saved. An older release reads only that. */
  public boolean hasDelta() {
    return deltaBytes > 0;
  }

  /** Writes all entries, and returns the number of bytes. */
  public int saveWhole() {
    byte[] whole = encodeAll.get();
    disk.saveFile(name, whole);
    if (stamp == null
        || hasDelta()) { // it would fit again if the state returned to that of its whole file
      disk.deleteDelta(deltaName(name));
    }
    stamp = stampOf(whole);
    wholeBytes = whole.length;
    deltaBytes = 0;
    changed = new LinkedHashSet<>();
    return whole.length;
  }
}
