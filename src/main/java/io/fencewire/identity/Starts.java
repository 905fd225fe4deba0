package io.fencewire.identity;

import io.fencewire.text.SavedText;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.NoSuchFileException;
import java.nio.file.Path;
import java.nio.file.StandardCopyOption;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Numbers the starts of a node, so that its peers can tell what it said before a restart from what
 * it said after it. The last number is in a file beside the key. Each start has a higher one, also
 * where the clock was set back; and where the file is lost, it follows from the clock.
 */
public final class Starts {
  private static final Logger LOG = LoggerFactory.getLogger(Starts.class);

  /** 1 January 2026: before that there were no nodes. */
  private static final long EPOCH_MILLIS = 1_767_225_600_000L;

  private static final long MINUTE_MILLIS = 60_000;

  /** A clock that says more has no meaning. It is in the year 2089. */
  private static final long CLOCK_MAX = 1L << 25;

  private Starts() {}

  /** The number of a start by the clock alone, in milliseconds since 1970; at least 1. */
  public static long byClock(long wallMillis) {
    long minutes = (wallMillis - EPOCH_MILLIS) / MINUTE_MILLIS;
    return minutes > CLOCK_MAX ? 1 : Math.max(1, minutes);
  }

  /**
   * The number of a start with the key in this file, which is remembered beside it.
   *
   * @param isNew whether the key was made for this start; that has number 0
   */
  public static long next(Path key, boolean isNew, long wallMillis) {
    Path file = key.resolveSibling(key.getFileName() + ".starts");
    long next = isNew ? 0 : Math.max(last(file) + 1, byClock(wallMillis));
    try {
      Path draft = Files.createTempFile(
          file.toAbsolutePath().getParent(), "." + file.getFileName(), ".draft");
      try {
        Files.writeString(draft, """
            # The number of this node's last start. It keeps its messages in order across restarts.
            %s
            """.formatted(next));
        Files.move(draft, file, StandardCopyOption.REPLACE_EXISTING);
      } finally {
        Files.deleteIfExists(draft);
      }
    } catch (IOException | UnsupportedOperationException readOnly) {
      LOG.debug("{} can't be written: the next start is numbered by the clock", file, readOnly);
    }
    return next;
  }

  private static long last(Path file) {
    try {
      for (String line : SavedText.loosely(Files.readAllBytes(file)).split("\\R")) {
        if (!line.isBlank() && !line.startsWith("#")) {
          return Long.parseLong(line.strip());
        }
      }
    } catch (NoSuchFileException first) {
      return -1;
    } catch (IOException | IllegalArgumentException unreadable) {
      LOG.warn(
          "{} can't be read ({}), so this start is numbered by the clock",
          file,
          unreadable.getMessage());
    }
    return -1;
  }
}
