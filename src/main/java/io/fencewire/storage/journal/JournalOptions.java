package io.fencewire.storage.journal;

import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/**
 * What the journal on disk is told.
 *
 * @param folder where it is; null for none
 * @param keepBytes how many bytes it may take
 * @param keepFor how old a message may become there; null for any age
 * @param givePerSecond how many bytes of old messages others may fetch in a second
 * @param tableBytes how many bytes of messages a table of the latest ones may have
 * @param requireDisk whether a publish fails if its message could not be stored
 * @param rules what it stores of some topics
 */
public record JournalOptions(
    @Nullable Path folder,
    long keepBytes,
    @Nullable Duration keepFor,
    long givePerSecond,
    long tableBytes,
    boolean requireDisk,
    StorageRules rules) {
  /** Messages are kept in memory alone. */
  public static final JournalOptions NONE =
      new JournalOptions(null, 1L << 30, null, 8L << 20, 64L << 20, true);

  /** Less than this is no journal: a file must be small against it. */
  public static final long KEEP_MIN = 1L << 20;

  private static final long SEGMENT_MAX = 16L << 20;

  /** A segment is a small part of its row, because whole segments are evicted. */
  private static final int SEGMENTS_MIN = 16;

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

  /** The two shared rows, and those of the rules. */
  public List<RetentionClass> rows() {
    return Stream.concat(
            Stream.of(RetentionClass.WANTED, RetentionClass.OTHERS), rules.rows().stream())
        .toList();
  }

  /** The size of a rule's row; for a shared row, what the rules leave for both. */
  public long keepBytes(RetentionClass row) {
    RetentionRule rule = row.rule();
    return rule == null ? keepBytes - rules.reservedBytes() : rule.keepBytes();
  }

  /** How old the messages of a row may become; {@code Long.MAX_VALUE} for any age. */
  public long keepMillis(RetentionClass row) {
    RetentionRule rule = row.rule();
    Duration age = rule == null || rule.keepFor() == null ? keepFor : rule.keepFor();
    return age == null || age.isZero() ? Long.MAX_VALUE : age.toMillis();
  }

  /** The lowest {@link #keepMillis} of all rows. */
  public long keepMillisMin() {
    return rows().stream().mapToLong(this::keepMillis).min().orElseThrow();
  }

  /** The size at which a segment of a row is closed. */
  long segmentBytes(RetentionClass row) {
    return Math.min(SEGMENT_MAX, keepBytes(row) / SEGMENTS_MIN);
  }

  /** How often expired messages are looked for. */
  public long expiryIntervalMillis() {
    return Math.max(100, Math.min(10_000, keepMillisMin() / 10));
  }

  /** The same in this folder. */
  public JournalOptions in(Path other) {
    return new JournalOptions(
        other, keepBytes, keepFor, givePerSecond, tableBytes, requireDisk, rules);
  }

  /** The same with so many bytes. */
  public JournalOptions keeping(long bytes) {
    return new JournalOptions(
        folder, bytes, keepFor, givePerSecond, tableBytes, requireDisk, rules);
  }

  /** The same with these rules. */
  public JournalOptions with(StorageRules other) {
    return new JournalOptions(
        folder, keepBytes, keepFor, givePerSecond, tableBytes, requireDisk, other);
  }
}
