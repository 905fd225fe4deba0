package io.fencewire.protocol.identity;

import io.fencewire.common.AtomicFiles;
import io.fencewire.common.TextFileDecoder;
import java.io.IOException;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.NoSuchFileException;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.Locale;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Numbers the starts of a node (its epochs), so that peers can order its messages across restarts.
 * The last number is stored beside the key or, if that directory is read-only, beside the address
 * book. Each start gets a higher number, even if the clock was set back. If the file is lost, the
 * number is derived from the clock.
 */
public final class StartCounter {
  private static final Logger LOG = LoggerFactory.getLogger(StartCounter.class);

  /** 1 January 2026: before that there were no nodes. */
  private static final long EPOCH_MILLIS = 1_767_225_600_000L;

  private static final long MINUTE_MILLIS = 60_000;

  /** A clock that says more has no meaning. It is in the year 2089. */
  private static final long CLOCK_MAX = 1L << 25;

  private final List<Path> files;

  // The number whose write has failed, or -1.
  private volatile long unsaved = -1;

  /** The starts of the node with this key file, and this address book if it has one. */
  public StartCounter(Path key, @Nullable Path book) {
    files = (book == null ? Stream.of(key) : Stream.of(key, book))
        .map(file -> file.resolveSibling(file.getFileName() + ".starts"))
        .toList();
  }

  /** Where the number may be stored. */
  public List<Path> files() {
    return files;
  }

  /** The number of a start by the clock alone, in milliseconds since 1970; at least 1. */
  public static long byClock(long wallMillis) {
    long minutes = (wallMillis - EPOCH_MILLIS) / MINUTE_MILLIS;
    return minutes > CLOCK_MAX ? 1 : Math.max(1, minutes);
  }

  /**
   * Numbers a start, and saves the number.
   *
   * @param isNew whether the key was made for this start; that has number 0
   */
  public long next(boolean isNew, long wallMillis) {
    long next = isNew ? 0 : Math.max(last() + 1, byClock(wallMillis));
    save(next);
    return next;
  }

  /** Saves a number that this node has used elsewhere, unless a higher one is saved. */
  public void raise(long number) {
    if (number > last()) {
      save(number);
    }
  }

  /** Whether the number can't be saved, though one of its directories is not read-only. It does not block. */
  public boolean isFailing() {
    return unsaved >= 0;
  }

  /** Repeats a failed write. */
  public synchronized void retry() {
    if (isFailing()) {
      save(unsaved);
    }
  }

  /** Where the last damaged content of one of its files is kept. */
  public static Path damagedCopy(Path file) {
    return file.resolveSibling(file.getFileName() + ".damaged");
  }

  private synchronized void save(long number) {
    String text = String.format(Locale.ROOT, """
        # The number of this node's last start. It keeps its messages in order across restarts.
        %d
        """, number);
    List<String> problems = new ArrayList<>();
    for (Path file : files) {
      try {
        String marker = MemberMarker.isIn(file) ? MemberMarker.LINE + "\n" : "";
        AtomicFiles.replaceShared(file, (text + marker).getBytes(StandardCharsets.UTF_8));
        unsaved = -1;
        return;
      } catch (IOException | UnsupportedOperationException problem) {
        problems.add(problem.toString());
      }
    }
    if (!isFailing()) {
      LOG.warn(
          "Failed to save the start number, so the clock orders this node's messages across restarts;"
              + " make the directory of the key or of peers.addressBook writable: {}",
          problems);
    }
    if (files.stream()
        .anyMatch(file -> Files.isWritable(file.toAbsolutePath().resolveSibling(".")))) {
      unsaved = number;
    }
  }

  private long last() {
    return files.stream().mapToLong(StartCounter::last).max().orElse(-1);
  }

  /**
   * The number in a file.
   *
   * @throws IllegalArgumentException if it has none
   */
  public static long read(Path file) throws IOException {
    for (String line : TextFileDecoder.loosely(Files.readAllBytes(file)).split("\\R")) {
      if (!line.isBlank() && !line.startsWith("#")) {
        return Long.parseLong(line.strip()); // accepts the digits of any locale
      }
    }
    throw new IllegalArgumentException("it has no number");
  }

  private static void setAside(Path file) {
    try {
      AtomicFiles.replaceShared(damagedCopy(file), Files.readAllBytes(file));
    } catch (IOException failure) {
      LOG.warn("Failed to keep a copy of {}: {}", file, failure.toString());
    }
  }

  private static long last(Path file) {
    try {
      return read(file);
    } catch (NoSuchFileException first) {
      return -1;
    } catch (IOException | IllegalArgumentException unreadable) {
      LOG.warn(
          "Failed to read the start counter {} ({}), so this start is numbered by the clock",
          file,
          unreadable.getMessage());
      setAside(file);
    }
    return -1;
  }
}
