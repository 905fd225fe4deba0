package io.fencewire.refresh;

import io.fencewire.bus.DiskExecutor;
import io.fencewire.bus.message.KnownAddress;
import io.vertx.core.Future;
import io.vertx.core.Vertx;
import java.util.List;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Saves the address book while the node runs: on a worker thread, one write at a time, and one in 5
 * s at most. A failed write is retried, and logged once: a disk may be full for days.
 */
final class AddressBookSaver {
  /** The least time between two writes. */
  static final long PAUSE_NANOS = 5_000_000_000L;

  private static final Logger LOG = LoggerFactory.getLogger(AddressBookSaver.class);

  private final DiskExecutor diskThreads;
  private final AddressBook book;
  private final @Nullable AddressBookFile file;
  private Future<Void> writing = Future.succeededFuture();
  private boolean unwritten;
  private volatile boolean failing;
  private volatile boolean isReadOnly;
  private long writtenAt;
  private long writeFailures;

  /** Saves the book to this file; without one, it stays in memory only. */
  AddressBookSaver(Vertx vertx, AddressBook book, @Nullable AddressBookFile file, long now) {
    this.diskThreads = new DiskExecutor(vertx);
    this.book = book;
    this.file = file;
    this.writtenAt = now;
  }

  /** Reads what the last run has saved; nothing, and a warning in the log, if it can't be read. */
  Future<List<KnownAddress>> load() {
    AddressBookFile kept = file;
    if (kept == null) {
      return Future.succeededFuture(List.of());
    }
    return diskThreads
        .executeBlocking(() -> {
          isReadOnly = kept.isReadOnly();
          return kept.load();
        })
        .map(loaded -> {
          if (!loaded.problem().isEmpty()) {
            LOG.warn("Starting with an empty address book: {}", loaded.problem());
          }
          return loaded.entries();
        });
  }

  /** Writes the book if it has changed and the last write is long enough ago. */
  void saveIfDue(long now) {
    if (writing.isComplete() && now - writtenAt >= PAUSE_NANOS) {
      save(now);
    }
  }

  /** Writes what is not written yet. */
  Future<Void> close(long now) {
    return writing.compose(done -> save(now));
  }

  /** Whether the last write has failed, though the directory was writable at the start. Any thread may ask. */
  boolean isFailing() {
    return failing && !isReadOnly;
  }

  long writeFailureCount() {
    return writeFailures;
  }

  private Future<Void> save(long now) {
    AddressBookFile kept = file;
    unwritten |= book.takeChanged();
    if (kept == null || !unwritten) {
      return Future.succeededFuture();
    }
    unwritten = false;
    writtenAt = now;
    List<KnownAddress> entries = book.saved(now);
    writing = diskThreads
        .<Void>executeBlocking(() -> {
          kept.save(entries);
          return null;
        })
        .<Void>map(written -> {
          if (failing) {
            LOG.info("Saved the address book after earlier failures");
          }
          failing = false;
          return null;
        })
        .recover(failure -> {
          unwritten = true;
          writeFailures++;
          if (!failing) {
            LOG.warn(
                "Failed to save the address book, retrying; peers.addressBook can name"
                    + " another file: {}",
                failure.toString());
          }
          failing = true;
          return Future.succeededFuture();
        });
    return writing;
  }
}
