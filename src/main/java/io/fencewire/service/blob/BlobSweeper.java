package io.fencewire.service.blob;

import io.fencewire.api.FileTransferException;
import io.fencewire.peer.PeerId;
import io.fencewire.policy.Authorizer;
import io.fencewire.policy.PolicyState;
import io.fencewire.protocol.wire.BlobId;
import io.fencewire.service.blob.BlobRetentionPolicy.Claim;
import io.fencewire.storage.journal.DiskJournal;
import io.fencewire.storage.journal.JournalOptions;
import io.fencewire.storage.journal.RetentionClass;
import io.vertx.core.Future;
import io.vertx.core.Promise;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.HashSet;
import java.util.List;
import java.util.Objects;
import java.util.Set;
import java.util.function.Supplier;
import java.util.stream.Stream;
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
      return checkGroupShare(bytes == 0 || claim == Claim.APPLICATION ? null : entry)
          .compose(fits -> node.onDisk(() -> store.disk().freeBytes()))
          .compose(free -> makeRoom(bytes, free, entry, claim))
          .map(freed -> {
            reservation.unlistedBytes += bytes;
            reservation.unwrittenBytes += bytes;
            return null;
          });
    });
  }

  /**
   * A stopped group must not hold all the space for files. So its unhandled files get the part of the quota that its messages
   * have of the directory, and one author gets half of that. A single file may be larger.
   */
  private Future<Void> checkGroupShare(@Nullable BlobEntry entry) {
    JournalOptions storage = node.settings().storage();
    RetentionClass rule = entry == null ? null : storage.rules().retentionClass(entry.id.topic());
    if (entry == null || rule == null || rule.origin() != RetentionClass.Origin.GROUPS) {
      return Future.succeededFuture();
    }
    long share = (long) ((double) quota() * storage.keepBytes(rule) / storage.keepBytes());
    if (usedBytes() + entry.id.size() <= share / 2) {
      return Future.succeededFuture();
    }
    List<BlobEntry> others = store.all().stream()
        .filter(one -> one.content != BlobEntry.Content.NONE
            && !one.equals(entry)
            && rule.equals(storage.rules().retentionClass(one.id.topic())))
        .toList();
    if (others.stream().anyMatch(entry::precedes)) {
      return Future.succeededFuture(); // the group needs it before it can free those
    }
    return references.needs(others).compose(needs -> {
      List<BlobEntry> backlog =
          others.stream().filter(one -> needs.backlog().contains(one.id)).toList();
      long ofAll = sizeOf(backlog.stream());
      long ofAuthor =
          sizeOf(backlog.stream().filter(one -> one.id.author().equals(entry.id.author())));
      return (ofAll > 0 && ofAll + entry.id.size() > share)
              || (ofAuthor > 0 && ofAuthor + entry.id.size() > share / 2)
          ? Future.failedFuture(
              refusal("no room for " + entry.id.size() + " bytes: the unhandled files of '" + rule
                  + "' have used their share of files.maxBytes"))
          : Future.succeededFuture();
    });
  }

  /** The use of the quota, with the room of running publishes. */
  long usedBytes() {
    return store.usedBytes()
        + reservations.stream().mapToLong(one -> one.unlistedBytes).sum();
  }

  private long excess(long bytes) {
    return usedBytes() + bytes - quota();
  }

  private Future<Void> makeRoom(long bytes, long free, @Nullable BlobEntry entry, Claim claim) {
    long reserve = node.settings().reserveBytes();
    long overQuota = excess(bytes);
    long overVolume =
        reservations.stream().mapToLong(one -> one.unwrittenBytes).sum() + bytes + reserve - free;
    long shortage = Math.max(overQuota, overVolume);
    List<BlobEntry> earlier =
        shortage + store.missingBytes() <= 0 ? List.of() : earlierMissing(entry);
    if (bytes == 0 || shortage + sizeOf(earlier.stream()) <= 0) {
      return Future.succeededFuture();
    }
    String refusal = "no room for " + bytes + " bytes: "
        + (overQuota >= overVolume
            ? "files.maxBytes is " + quota() + " bytes"
            : "the disk has " + free + " free bytes, of which " + reserve
                + " are kept for messages");
    List<BlobEntry> stored =
        store.all().stream().filter(one -> one.usedBytes() > 0).toList();
    return references
        .needs(Stream.of(stored.stream(), earlier.stream(), Stream.ofNullable(entry))
            .flatMap(some -> some)
            .toList())
        .compose(needs -> {
          // Content that is needed here may displace any that is not.
          Claim right = entry != null && needs.all().contains(entry.id) ? Claim.APPLICATION : claim;
          long promised = claim == Claim.APPLICATION
              ? 0
              : sizeOf(earlier.stream().filter(one -> needs.backlog().contains(one.id)));
          return evict(unneeded(stored, needs.all()), shortage + promised, entry, right, refusal);
        });
  }

  /**
   * The copies that a refusing rule's readers get before this one, and that have no room yet. If later files took that room,
   * the readers could never pass them, and nothing would be freed.
   */
  private List<BlobEntry> earlierMissing(@Nullable BlobEntry entry) {
    return entry == null || node.settings().backpressure(entry.id.topic()) == null
        ? List.of()
        : store.all().stream()
            .filter(one -> one.isWanted
                && !one.isNotFound
                && one.content == BlobEntry.Content.NONE
                && one.id.size() <= quota()
                && one.precedes(entry))
            .toList();
  }

  private static long sizeOf(Stream<BlobEntry> entries) {
    return entries.mapToLong(one -> one.id.size()).sum();
  }

  private Future<Void> evict(
      List<BlobEntry> unneeded,
      long bytes,
      @Nullable BlobEntry entry,
      Claim claim,
      String refusal) {
    long wall = node.wallMillis();
    List<BlobEntry> victims = bytes <= 0
        ? List.of()
        : BlobRetentionPolicy.victims(
            unneeded.stream()
                .filter(one -> BlobRetentionPolicy.mayEvict(one, entry, claim, wall))
                .toList(),
            bytes,
            wall);
    if (victims != null) {
      return Future.all(victims.stream().map(store::evict).toList()).mapEmpty();
    }
    if (sizeOf(unneeded.stream()) < bytes) {
      boolean isNothingNeeded =
          store.usedBytes() == sizeOf(unneeded.stream()) && reservations.size() <= 1;
      return Future.failedFuture(
          refusal(
              refusal
                  + (isNothingNeeded
                      ? ""
                      : ", and the other files are needed by transfers, tables, dead letters or refusing rules")));
    }
    if (claim == Claim.BACKGROUND && entry != null) { // it would be the next to go
      entry.isWanted = false;
      store.saveInBackground(entry);
    }
    return Future.failedFuture(refusal(refusal + ", and the stored files come first"));
  }

  private List<BlobEntry> unneeded(List<BlobEntry> entries, Set<BlobId> needed) {
    return entries.stream()
        .filter(one -> store.has(one) && one.users == 0 && !needed.contains(one.id))
        .toList();
  }

  private static FileTransferException refusal(String text) {
    return new FileTransferException(FileTransferException.Reason.QUOTA, text);
  }

  /**
   * Deletes cached content whose author may no longer publish its topic. This node lacks the file's message, so it can't tell
   * whether the new policy has revoked that. The next fetch asks a node that can.
   */
  void deleteCacheOfFormerAuthors() {
    PolicyState state = Objects.requireNonNull(node.bus().policy());
    for (BlobEntry entry : store.all()) {
      PeerId author = entry.id.author();
      if (entry.references.isEmpty()
          && !entry.isWanted
          && entry.users == 0
          && !state.current().permits(author, state.issuerOf(author), entry.id.topic())) {
        store.removeInBackground(entry);
      }
    }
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
    return references.needs(all).compose(needs -> {
      List<Future<Void>> deletions = new ArrayList<>();
      List<BlobEntry> order = new ArrayList<>(
          BlobRetentionPolicy.inEvictionOrder(unneeded(all, needs.all()), node.wallMillis()));
      order.sort(Comparator.comparing(
          entry -> entry.usedBytes() <= quota())); // what can never fit goes first
      for (BlobEntry entry : order) {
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
