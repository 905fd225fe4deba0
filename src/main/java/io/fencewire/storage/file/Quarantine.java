package io.fencewire.storage.file;

import java.io.IOException;
import java.util.Arrays;
import java.util.Comparator;
import java.util.List;
import java.util.Objects;
import java.util.concurrent.CopyOnWriteArrayList;
import java.util.function.LongSupplier;
import java.util.function.Predicate;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Sets damaged files aside as {@code NAME.TIME.damaged}. Health names each until an operator deletes it.
 * Without space for its content, an empty file records the damage. Thread-safe; only {@link #findings} and {@link #has} do not block.
 */
public final class Quarantine implements DamageHandler {
  /** The size of all such files in a directory. The oldest are emptied first. */
  public static final long BYTES_MAX = 128L << 20;

  /** Their number. The oldest are deleted first. */
  public static final int FILES_MAX = 100;

  private static final Logger LOG = LoggerFactory.getLogger(Quarantine.class);
  private static final Pattern NAME = Pattern.compile("(.+)\\.([0-9]{1,18})\\.damaged");

  /** A copy takes no more than this share of the free space, which new messages need more. */
  private static final int FREE_SPACE_DIVISOR = 4;

  private final FileStore disk;
  private final FailureLog failures;
  private final LongSupplier wallMillis;

  // Oldest first.
  private final List<Entry> entries = new CopyOnWriteArrayList<>();

  private static final class Entry {
    private final String original;
    private final long time;
    private final String problem;
    private long bytes;
    private boolean isWritten;

    private Entry(String original, long time, String problem) {
      this.original = original;
      this.time = time;
      this.problem = problem;
    }

    private String name() {
      return original + "." + time + ".damaged";
    }
  }

  Quarantine(FileStore disk, FailureLog failures, LongSupplier wallMillis) throws IOException {
    this.disk = disk;
    this.failures = failures;
    this.wallMillis = wallMillis;
    for (String name : disk.names()) {
      Matcher parts = NAME.matcher(name);
      if (parts.matches() && FileKind.of(parts.group(1)) != null) {
        Entry entry =
            new Entry(parts.group(1), Long.parseLong(parts.group(2)), "found in an earlier run");
        entry.bytes = disk.size(name);
        entry.isWritten = true;
        entries.add(entry);
      }
    }
    entries.sort(Comparator.comparingLong(entry -> entry.time));
  }

  /** The name that a file had before it was set aside; null for any other file. */
  public static @Nullable String originalOf(String name) {
    Matcher parts = NAME.matcher(name);
    return parts.matches() && FileKind.of(parts.group(1)) != null ? parts.group(1) : null;
  }

  @Override
  public synchronized void damaged(String name, String problem) {
    Entry entry = record(name, problem);
    try {
      long bytes = disk.has(name) ? disk.size(name) : 0;
      if (entry.bytes == 0
          && bytes > 0
          && bytes <= disk.freeBytes() / FREE_SPACE_DIVISOR
          && reserve(bytes)) {
        disk.replace(entry.name(), disk.readAll(name));
        entry.bytes = bytes;
        entry.isWritten = true;
      }
    } catch (IOException failure) {
      failures.report("copy a damaged file", failure);
    }
    refresh();
  }

  /** A rename needs no free space. */
  @Override
  public synchronized void unusable(String name, String problem) throws IOException {
    Entry entry = record(name, problem);
    long bytes = disk.size(name);
    entry.bytes = 0;
    boolean fits = reserve(bytes);
    disk.rename(name, entry.name());
    entry.bytes = bytes;
    entry.isWritten = true;
    if (!fits) {
      empty(entry);
    }
    refresh();
  }

  @Override
  public void outdated(String name, String problem) {
    LOG.warn("{}: {}: {}", disk, name, problem);
  }

  /** Damage that is found again, as on a disk that is too full for the repair, keeps its entry. */
  private Entry record(String name, String problem) {
    for (Entry entry : entries) {
      if (entry.original.equals(name) && isReusable(entry)) {
        return entry;
      }
    }
    long last = entries.isEmpty() ? 0 : entries.get(entries.size() - 1).time;
    Entry entry = new Entry(name, Math.max(last + 1, wallMillis.getAsLong()), problem);
    entries.add(entry);
    failures.countLogged();
    LOG.warn("{}: {}", disk, describe(entry));
    return entry;
  }

  private boolean isReusable(Entry entry) {
    try {
      return !entry.isWritten
          || (disk.has(entry.name())
              && (entry.bytes == 0
                  || !disk.has(entry.original)
                  || Arrays.equals(disk.readAll(entry.name()), disk.readAll(entry.original))));
    } catch (IOException unknown) {
      return false; // a second entry does no harm
    }
  }

  /** Empties the oldest files until so many bytes fit. False if they never would. */
  private boolean reserve(long bytes) throws IOException {
    if (bytes > BYTES_MAX) {
      return false;
    }
    for (Entry oldest : entries) {
      if (entries.stream().mapToLong(entry -> entry.bytes).sum() + bytes > BYTES_MAX) {
        empty(oldest);
      }
    }
    return true;
  }

  private void empty(Entry entry) throws IOException {
    if (entry.bytes > 0 && disk.has(entry.name())) {
      disk.replace(entry.name(), new byte[0]);
    }
    entry.bytes = 0;
  }

  /** Deletes the content that was set aside of files with these names. Health still shows their damage. */
  public void erase(Predicate<String> names) throws IOException {
    eraseBefore(Long.MAX_VALUE, names);
  }

  /** The same for those whose content passes a test. */
  public synchronized void erase(Predicate<String> names, Predicate<byte[]> contents)
      throws IOException {
    for (Entry entry : entries) {
      if (names.test(entry.original)
          && disk.has(entry.name())
          && contents.test(disk.readAll(entry.name()))) {
        empty(entry);
      }
    }
  }

  /** The same for what was set aside before this time, in milliseconds since 1970. */
  public synchronized void eraseBefore(long time, Predicate<String> names) throws IOException {
    for (Entry entry : entries) {
      if (entry.time < time && names.test(entry.original)) {
        empty(entry);
      }
    }
  }

  /** Forgets the files that an operator has deleted, and records the damage that has no file yet. */
  synchronized void refresh() {
    entries.removeIf(entry -> entry.isWritten && !disk.has(entry.name()));
    try {
      while (entries.size() > FILES_MAX) {
        disk.delete(entries.remove(0).name());
      }
      for (Entry entry : entries) {
        if (!entry.isWritten) {
          disk.replace(entry.name(), new byte[0]);
          entry.isWritten = true;
        }
      }
    } catch (IOException failure) {
      failures.report("record a damaged file", failure);
    }
  }

  /** Whether a file of this kind is set aside. */
  public boolean has(FileKind kind) {
    return entries.stream().anyMatch(entry -> kind.matches(entry.original));
  }

  boolean isEmpty() {
    return entries.isEmpty();
  }

  /** A sentence about each damaged file. */
  List<String> findings() {
    return entries.stream().map(entry -> disk + ": " + describe(entry)).toList();
  }

  private static String describe(Entry entry) {
    FileKind kind = Objects.requireNonNull(FileKind.of(entry.original), entry.original);
    return entry.original + " is damaged (" + entry.problem + ")"
        + (kind.failsClosed() || entry.problem.equals(SnapshotFile.REPAIRED)
            ? ""
            : ", so " + kind.consequence())
        + ". Delete " + entry.name() + " to acknowledge this";
  }
}
