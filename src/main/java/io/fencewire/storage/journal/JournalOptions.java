package io.fencewire.storage.journal;

import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/**
 * The options of the journal on disk.
 *
 * @param folder its directory; null for none
 * @param keepBytes its size limit
 * @param keepFor the retention time; null for no limit
 * @param givePerSecond how many bytes of history other nodes may fetch per second
 * @param tableBytes the size limit of a last-value table
 * @param requireDisk whether a publish fails if its message could not be persisted
 * @param rules the rules for single topics
 * @param fileBytes the quota for the content of published files
 * @param fileCount how many published files the node knows at most
 * @param copies what a wait for copies does by default
 */
public record JournalOptions(
    @Nullable Path folder,
    long keepBytes,
    @Nullable Duration keepFor,
    long givePerSecond,
    long tableBytes,
    boolean requireDisk,
    StorageRules rules,
    long fileBytes,
    int fileCount,
    CopyDefaults copies) {
  private static final long DEFAULT_FILE_BYTES = 4L << 30;
  private static final int DEFAULT_FILE_COUNT = 50_000;

  /** No persistence: messages stay in memory only. */
  public static final JournalOptions NONE =
      new JournalOptions(null, 1L << 30, null, 256L << 20, 64L << 20, true);

  /** Less than this is no journal: a file must be small against it. */
  public static final long KEEP_MIN = 1L << 20;

  private static final long SEGMENT_MAX = 16L << 20;

  /** A segment is a small part of its retention class, because whole segments are evicted. */
  private static final int SEGMENTS_MIN = 16;

  /** Options with the default limit for the number of files. */
  public JournalOptions(
      @Nullable Path folder,
      long keepBytes,
      @Nullable Duration keepFor,
      long givePerSecond,
      long tableBytes,
      boolean requireDisk,
      StorageRules rules,
      long fileBytes,
      CopyDefaults copies) {
    this(
        folder,
        keepBytes,
        keepFor,
        givePerSecond,
        tableBytes,
        requireDisk,
        rules,
        fileBytes,
        DEFAULT_FILE_COUNT,
        copies);
  }

  /** Options with the default quota for files. */
  public JournalOptions(
      @Nullable Path folder,
      long keepBytes,
      @Nullable Duration keepFor,
      long givePerSecond,
      long tableBytes,
      boolean requireDisk,
      StorageRules rules) {
    this(
        folder,
        keepBytes,
        keepFor,
        givePerSecond,
        tableBytes,
        requireDisk,
        rules,
        DEFAULT_FILE_BYTES,
        CopyDefaults.NONE);
  }

  /** Options without rules. */
  public JournalOptions(
      @Nullable Path folder,
      long keepBytes,
      @Nullable Duration keepFor,
      long givePerSecond,
      long tableBytes,
      boolean requireDisk) {
    this(folder, keepBytes, keepFor, givePerSecond, tableBytes, requireDisk, StorageRules.NONE);
  }

  /** The two shared retention classes, and those of the rules. */
  public List<RetentionClass> retentionClasses() {
    return Stream.concat(
            Stream.of(RetentionClass.WANTED, RetentionClass.OTHERS),
            rules.retentionClasses().stream())
        .toList();
  }

  /** The quota of a rule's class; for a shared class, what the rules leave for both. */
  public long keepBytes(RetentionClass retentionClass) {
    RetentionRule rule = retentionClass.rule();
    return rule == null ? keepBytes - rules.reservedBytes() : rule.keepBytes();
  }

  /** The retention time of a class; {@code Long.MAX_VALUE} for no limit. */
  public long keepMillis(RetentionClass retentionClass) {
    RetentionRule rule = retentionClass.rule();
    Duration age = rule == null || rule.keepFor() == null ? keepFor : rule.keepFor();
    return age == null || age.isZero() ? Long.MAX_VALUE : age.toMillis();
  }

  /** The lowest {@link #keepMillis} of all retention classes. */
  public long keepMillisMin() {
    return retentionClasses().stream().mapToLong(this::keepMillis).min().orElseThrow();
  }

  /** The size at which a segment of a retention class is closed. */
  public long segmentBytes(RetentionClass retentionClass) {
    return Math.min(SEGMENT_MAX, keepBytes(retentionClass) / SEGMENTS_MIN);
  }

  /** How often expired messages are looked for. */
  public long expiryIntervalMillis() {
    return Math.max(100, Math.min(10_000, keepMillisMin() / 10));
  }

  /** A copy with this directory. */
  public JournalOptions in(Path other) {
    return new JournalOptions(
        other,
        keepBytes,
        keepFor,
        givePerSecond,
        tableBytes,
        requireDisk,
        rules,
        fileBytes,
        fileCount,
        copies);
  }

  /** A copy with this size limit. */
  public JournalOptions keeping(long bytes) {
    return new JournalOptions(
        folder,
        bytes,
        keepFor,
        givePerSecond,
        tableBytes,
        requireDisk,
        rules,
        fileBytes,
        fileCount,
        copies);
  }

  /** A copy with these rules. */
  public JournalOptions with(StorageRules other) {
    return new JournalOptions(
        folder,
        keepBytes,
        keepFor,
        givePerSecond,
        tableBytes,
        requireDisk,
        other,
        fileBytes,
        fileCount,
        copies);
  }

  /** A copy with this quota for files. */
  public JournalOptions withFileBytes(long bytes) {
    return new JournalOptions(
        folder,
        keepBytes,
        keepFor,
        givePerSecond,
        tableBytes,
        requireDisk,
        rules,
        bytes,
        fileCount,
        copies);
  }

  /** A copy with this limit for the number of files. */
  public JournalOptions withFileCount(int count) {
    return new JournalOptions(
        folder,
        keepBytes,
        keepFor,
        givePerSecond,
        tableBytes,
        requireDisk,
        rules,
        fileBytes,
        count,
        copies);
  }

  /** A copy with these defaults for copies. */
  public JournalOptions with(CopyDefaults other) {
    return new JournalOptions(
        folder,
        keepBytes,
        keepFor,
        givePerSecond,
        tableBytes,
        requireDisk,
        rules,
        fileBytes,
        fileCount,
        other);
  }
}
