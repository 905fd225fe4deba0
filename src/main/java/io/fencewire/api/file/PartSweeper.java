package io.fencewire.api.file;

import io.fencewire.common.BoundedMap;
import java.io.IOException;
import java.nio.file.DirectoryIteratorException;
import java.nio.file.DirectoryStream;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.Map;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Deletes the abandoned {@link PartFile}s of a directory. The first fetch into a directory lists it. A large one is listed
 * again only after so many fetches that each has paid for {@link #ENTRIES_PER_FETCH} entries. Thread-safe; the methods block.
 */
final class PartSweeper {
  private static final Logger LOG = LoggerFactory.getLogger(PartSweeper.class);

  static final int ENTRIES_PER_FETCH = 1_000;

  private static final int DIRECTORIES_MAX = 4_096;

  /** How many fetches into each large directory skip its listing. */
  private final Map<Path, Long> skips = new BoundedMap<>(DIRECTORIES_MAX, true);

  /** A fetch begins. What it can't list or delete, such as the part of another user, does not fail it. */
  void sweep(Path directory) {
    if (!takeTurn(directory)) {
      return;
    }
    long entries = 0;
    try (DirectoryStream<Path> all = Files.newDirectoryStream(directory)) {
      for (Path entry : all) {
        if (++entries == ENTRIES_PER_FETCH) {
          setSkips(directory, Long.MAX_VALUE); // other fetches need not list it meanwhile
        }
        if (PartFile.hasPartName(entry)) {
          delete(entry);
        }
      }
    } catch (IOException | DirectoryIteratorException problem) {
      LOG.debug("can't look for abandoned parts in {}", directory, problem);
    } finally {
      if (entries >= ENTRIES_PER_FETCH) {
        setSkips(directory, entries / ENTRIES_PER_FETCH);
      }
    }
  }

  private static void delete(Path part) {
    try {
      PartFile.deleteIfAbandoned(part);
    } catch (IOException problem) {
      LOG.debug("can't delete {}", part, problem);
    }
  }

  private synchronized boolean takeTurn(Path directory) {
    Long left = skips.remove(directory);
    if (left != null && left > 1) {
      skips.put(directory, left - 1);
    }
    return left == null;
  }

  private synchronized void setSkips(Path directory, long count) {
    skips.put(directory, count);
  }
}
