package io.fencewire.journal;

import java.nio.file.Path;
import java.time.Duration;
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
 */
public record JournalOptions(
    @Nullable Path folder,
    long keepBytes,
    @Nullable Duration keepFor,
    long givePerSecond,
    long tableBytes,
    boolean requireDisk) {
  /** Messages are kept in memory alone. */
  public static final JournalOptions NONE =
      new JournalOptions(null, 1L << 30, null, 8L << 20, 64L << 20, true);

  /** Less than this is no journal: a file must be small against it. */
  public static final long KEEP_MIN = 1L << 20;

  /** How often expired messages are looked for. */
  public long expiryIntervalMillis() {
    return keepFor == null ? 10_000 : Math.max(100, Math.min(10_000, keepFor.toMillis() / 10));
  }

  /** The same in this folder. */
  public JournalOptions in(Path other) {
    return new JournalOptions(other, keepBytes, keepFor, givePerSecond, tableBytes, requireDisk);
  }

  /** The same with so many bytes. */
  public JournalOptions keeping(long bytes) {
    return new JournalOptions(folder, bytes, keepFor, givePerSecond, tableBytes, requireDisk);
  }
}
