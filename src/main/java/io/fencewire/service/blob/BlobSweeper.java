package io.fencewire.service.blob;

import io.fencewire.api.FileTransferException;
import io.fencewire.policy.Authorizer;
import io.fencewire.protocol.wire.BlobId;
import io.fencewire.service.blob.BlobRetentionPolicy.Claim;
import io.fencewire.storage.journal.DiskJournal;
import io.vertx.core.Future;
import io.vertx.core.Promise;
import java.util.ArrayList;
import java.util.HashSet;
import java.util.List;
import java.util.Set;
import java.util.function.Supplier;
import org.jspecify.annotations.Nullable;

/** Deletes the content that has ended, and makes room for new content. {@link BlobRetentionPolicy} has the rules. */
final class BlobSweeper {
  /** Content that only a table or a dead letter keeps is looked at again after this time. */
  private static final long PINNED_MILLIS = 60_000;

  private final BlobContext node;
  private final BlobStore store;
  private final ReferenceTracker references;
  private final Set<Reservation> reservations = new HashSet<>();
  private Set<BlobId> pinned = Set.of();
  private long pinnedAt;
  // Sweeps and reservations run one at a time, because each counts on what the one before has left.
  private Future<?> last = Future.succeededFuture();

  /** Room that is promised to a transfer. */
  final class Reservation {
    /** The bytes of the quota that no entry accounts for yet. */
    long unlistedBytes;

    /** The bytes that are not on the volume yet. */
    long unwrittenBytes;

    void release() {
      reservations.remove(this);
    }
  }

  BlobSweeper(BlobContext node, BlobStore store, ReferenceTracker references) {
    this.node = node;
    this.store = store;
    this.references = references;
  }

  private Future<Void> inTurn(Supplier<Future<Void>> task) {
    Promise<Void> done = Promise.promise();
    Future<?> before = last;
    last = done.future();
    // A new task, so that a long queue needs no deep stack.
    before.onComplete(ended -> node.context()
        .runOnContext(
            turn -> Future.succeededFuture().compose(begun -> task.get()).onComplete(done)));
    return done.future();
  }

  /** An empty reservation. */
  Reservation reservation() {
    Reservation made = new Reservation();
    reservations.add(made);
    return made;
  }

  private long quota() {
    return node.settings().storage().fileBytes();
  }

  /** The error for a file that can never fit. */
  FileTransferException tooLarge(long size) {
    return refusal(
        "a file of " + size + " bytes exceeds files.maxBytes, which is " + quota() + " bytes");
  }

  /**
   * Adds to a reservation, and evicts what is in the way. If that would not be enough, it fails and evicts nothing.
   *
   * @param entry the one that needs the room; null for a new own file
   */
  Future<Void> reserve(
      Reservation reservation, long bytes, @Nullable BlobEntry entry, Claim claim) {
    return inTurn(() -> {
      if (reservation.unlistedBytes + bytes > quota()) {
        return Future.failedFuture(tooLarge(reservation.unlistedBytes + bytes));
      }
      return node.onDisk(() -> store.disk().freeBytes()).compose(free -> {
        long overQuota = excess(bytes);
        long overVolume =
            reservations.stream().mapToLong(one -> one.unwrittenBytes).sum()
                + bytes
                + node.settings().reserveBytes()
                - free;
        String limit = overQuota >= overVolume
            ? "files.maxBytes is " + quota() + " bytes"
            : "the disk has " + free + " free bytes, of which "
                + node.settings().reserveBytes() + " are kept for messages";
        return evict(
                bytes == 0 ? 0 : Math.max(overQuota, overVolume),
                entry,
                claim,
                "no room for " + bytes + " bytes: " + limit)
            .map(freed -> {
              reservation.unlistedBytes += bytes;
              reservation.unwrittenBytes += bytes;
              return null;
            });
      });
    });
  }

  private long excess(long bytes) {
    return store.usedBytes()
        + reservations.stream().mapToLong(one -> one.unlistedBytes).sum()
        + bytes
        - quota();
  }

  private Future<Void> evict(long bytes, @Nullable BlobEntry entry, Claim claim, String refusal) {
    if (bytes <= 0) {
      return Future.succeededFuture();
    }
    List<BlobEntry> stored = store.all().stream()
        .filter(one -> one.usedBytes() > 0 || one.equals(entry))
        .toList();
    return references.needed(stored).compose(needed -> {
      // Content that is needed here may displace any that is not.
      Claim right = entry != null && needed.contains(entry.id) ? Claim.APPLICATION : claim;
      List<BlobEntry> unneeded = unneeded(stored, needed);
      List<BlobEntry> victims = BlobRetentionPolicy.victims(
          unneeded.stream()
              .filter(one -> BlobRetentionPolicy.mayEvict(one, entry, right))
              .toList(),
          bytes);
      if (victims != null) {
        return Future.all(victims.stream().map(store::evict).toList()).mapEmpty();
      }
      boolean isOutranked = BlobRetentionPolicy.victims(unneeded, bytes) != null;
      if (isOutranked && claim == Claim.BACKGROUND && entry != null) {
        entry.isWanted = false;
        store.saveInBackground(entry);
      }
      return Future.failedFuture(
          refusal(
              refusal
                  + (isOutranked
                      ? ", and the stored files come first"
                      : store.usedBytes() == 0 && reservations.size() <= 1
                          ? ""
                          : ", and the other files are needed by transfers, tables, dead letters or refusing rules")));
    });
  }

  private List<BlobEntry> unneeded(List<BlobEntry> entries, Set<BlobId> needed) {
    return entries.stream()
        .filter(one -> store.has(one) && one.users == 0 && !needed.contains(one.id))
        .toList();
  }

  private static FileTransferException refusal(String text) {
    return new FileTransferException(FileTransferException.Reason.QUOTA, text);
  }

  /** Deletes what has ended, and what exceeds a limit that was lowered. */
  Future<Void> sweep() {
    return inTurn(() -> removeEnded().compose(removed -> trim()));
  }

  private Future<Void> removeEnded() {
    if (node.now() - pinnedAt >= PINNED_MILLIS) {
      pinned = Set.of();
    }
    List<BlobEntry> ended = ended(store.all());
    if (ended.stream().allMatch(entry -> pinned.contains(entry.id))) {
      return Future.succeededFuture();
    }
    return references.pinned(ended).map(found -> {
      pinned = found;
      pinnedAt = node.now();
      for (BlobEntry entry : ended(ended)) { // one may have been used meanwhile
        if (!found.contains(entry.id)) {
          store.countLoss(entry, "deleted with its message");
          store.removeInBackground(entry);
        }
      }
      return null;
    });
  }

  private List<BlobEntry> ended(List<BlobEntry> entries) {
    DiskJournal journal = node.journal();
    var messages = journal == null ? null : ReferenceTracker.states(journal);
    Authorizer policy = node.policy();
    long wall = node.wallMillis();
    long now = node.now();
    return entries.stream()
        .filter(entry -> store.has(entry)
            && BlobRetentionPolicy.hasEnded(entry, messages, node.settings(), policy, wall, now))
        .toList();
  }

  /** The entries are trimmed early, so that a new one seldom meets their limit. */
  private Future<Void> trim() {
    int target = BlobStore.ENTRIES_MAX / 10 * 9;
    if (excess(0) <= 0 && store.size() <= target) {
      return Future.succeededFuture();
    }
    List<BlobEntry> all = store.all();
    return references.needed(all).compose(needed -> {
      List<Future<Void>> deletions = new ArrayList<>();
      for (BlobEntry entry : BlobRetentionPolicy.inEvictionOrder(unneeded(all, needed))) {
        if (store.size() > target) {
          store.countLoss(entry, "evicted");
          deletions.add(store.remove(entry));
        } else if (excess(0) > 0 && entry.usedBytes() > 0) {
          deletions.add(store.evict(entry));
        }
      }
      return Future.all(deletions).mapEmpty();
    });
  }
}
