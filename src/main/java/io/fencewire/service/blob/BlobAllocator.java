package io.fencewire.service.blob;

import io.fencewire.api.FileTransferException;
import io.fencewire.common.AuthorShare;
import io.fencewire.service.blob.BlobRetentionPolicy.Claim;
import io.fencewire.storage.journal.JournalOptions;
import io.fencewire.storage.journal.RetentionClass;
import io.vertx.core.Future;
import io.vertx.core.Promise;
import java.util.HashSet;
import java.util.List;
import java.util.Objects;
import java.util.Set;
import java.util.function.LongConsumer;
import java.util.function.LongSupplier;
import java.util.function.Supplier;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/** Admits new content, and evicts older content to make room for it. {@link BlobRetentionPolicy} has the rules. */
final class BlobAllocator {

  /** A transfer takes so much more than has arrived, if that evicts nothing. Else each chunk would wait for a check of the volume. */
  private static final long AHEAD_BYTES = 4 << 20;

  /** Two readings of the free space that differ by less are taken to be of one volume. */
  private static final long SAME_VOLUME_BYTES = 16 << 20;

  /** The last of so many parts of a group's share is for authors with a small backlog. So failing authors can't fill it together. */
  private static final int RESERVE_PARTS = 8;

  private final BlobContext node;
  private final BlobStore store;
  private final ReferenceTracker references;
  private final Set<Reservation> reservations = new HashSet<>();

  private Future<?> last = Future.succeededFuture();

  /** The room of one transfer. */
  final class Reservation {
    /** The bytes of the quota that an upload has taken. No entry accounts for them yet. */
    long unlistedBytes;

    /** The file that was admitted. Later ones must leave room for its rest, but nothing is evicted for that yet. */
    private @Nullable BlobEntry admitted;

    void release() {
      reservations.remove(this);
    }
  }

  BlobAllocator(BlobContext node, BlobStore store, ReferenceTracker references) {
    this.node = node;
    this.store = store;
    this.references = references;
  }

  /** Sweeps and reservations run one at a time, because each counts on what the one before has left. */
  Future<Void> inTurn(Supplier<Future<Void>> task) {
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
   * One file's need for room.
   *
   * @param size that of the whole file in a check; else what has arrived of it, because an announcement must evict nothing
   * @param entry null for a new own file
   */
  private record Claimant(String topic, long size, @Nullable BlobEntry entry, Claim claim) {}

  /** Fails if an upload of this size would find no room now. It evicts nothing. */
  Future<Void> check(String topic, long size) {
    return size > quota()
        ? Future.failedFuture(tooLarge(size))
        : inTurn(() -> freeBytes()
            .compose(
                free -> victims(new Claimant(topic, size, null, Claim.APPLICATION), size, 0, free))
            .mapEmpty());
  }

  /** The same for a fetch. Later fetches leave room for the rest of this one, or none of them might finish. */
  Future<Void> admit(Reservation reservation, BlobEntry entry, Claim claim) {
    return inTurn(() -> checkGroupShare(claim == Claim.APPLICATION ? null : entry)
        .compose(fits -> freeBytes())
        .compose(free ->
            checkFetch(new Claimant(entry.id.topic(), entry.id.size(), entry, claim), entry, free))
        .onSuccess(fits -> {
          reservation.admitted = entry;
          entry.lacksRoom = false;
        }));
  }

  private Future<Void> checkFetch(Claimant claimant, BlobEntry entry, long free) {
    long running = reservations.stream()
        .map(one -> one.admitted)
        .filter(one -> one != null && !one.equals(entry))
        // Else the retries for a lost file would take the room of those that can be fetched.
        .filter(one -> !one.hadNoSource)
        .mapToLong(one -> one.id.size() - one.usedBytes())
        .sum();
    if (shortage(entry.id.size() + running + store.usage().total().missingBytes(), free) <= 0) {
      return Future.succeededFuture();
    }
    SharePolicy shares = shares(claimant, free);
    // A hub that catches up displaces nothing newer, so a busy topic must not fill the shares of
    // the others first.
    // In a full store, a file that only replaces older ones of its topic takes nothing from them.
    boolean replacesOlder =
        shortage(entry.id.size(), free) > 0 && olderBytesOfTopic(entry) >= entry.id.size();
    long forOthers =
        claimant.claim == Claim.BACKGROUND && !replacesOlder ? shares.promisedToOthers() : 0;
    List<BlobEntry> earlier =
        claimant.claim == Claim.APPLICATION ? List.of() : earlierMissing(entry);
    return (earlier.isEmpty()
            ? Future.succeededFuture(0L)
            : references
                .needs(earlier)
                .map(needs ->
                    sizeOf(earlier.stream().filter(one -> needs.backlog().contains(one.id)))))
        .compose(forEarlier ->
            victims(claimant, entry.id.size(), running + Math.max(forOthers, forEarlier), free))
        .<Void>mapEmpty()
        .recover(problem -> refused(claimant, entry, forOthers, problem));
  }

  private Future<Void> refused(
      Claimant claimant, BlobEntry entry, long forOthers, Throwable problem) {
    return claimant.claim == Claim.BACKGROUND && problem instanceof FileTransferException
        ? freeBytes()
            .compose(free -> giveUpIfOld(claimant, entry, forOthers, free))
            .compose(done -> Future.failedFuture(problem))
        : Future.failedFuture(problem);
  }

  /**
   * Newer files fill the store. If they fill the share of this file's topic, it would be the next to go, so it is fetched no more. Otherwise it
   * waits for room, or for the drain of a hub that has it.
   */
  private Future<Void> giveUpIfOld(Claimant claimant, BlobEntry entry, long forOthers, long free) {
    return unneededContent(entry).map(found -> {
      long rest = entry.id.size() - entry.usedBytes();
      long shortage = shortage(rest + forOthers, free);
      long older = olderBytesOfTopic(entry);
      if (!found.isNeeded && shortage > older && choose(found, claimant, shortage, free) == null) {
        long newer = sizeOf(found.entries.stream()
            .filter(one -> one.isWanted
                && one.id.topic().equals(claimant.topic)
                && one.arrivalMillis() > entry.arrivalMillis()));
        entry.lacksRoom = sizeOf(found.entries.stream()) >= shortage(rest, free);
        // A full volume may soon have space again, so only a share of the quota makes it give up.
        if (newer > 0 && shares(claimant, Long.MAX_VALUE / 2).exceedsOwnShare(newer)) {
          entry.isWanted = false;
          entry.lacksRoom = true;
          store.saveInBackground(entry);
        }
      }
      return null;
    });
  }

  /** Makes room for the bytes of an upload that have arrived. If all that may go is not enough, it fails and evicts nothing. */
  Future<Void> grow(Reservation reservation, String topic, long total, long announced) {
    return total > quota()
        ? Future.failedFuture(tooLarge(total))
        : take(
            new Claimant(topic, total, null, Claim.APPLICATION),
            total - reservation.unlistedBytes,
            announced - total,
            bytes -> reservation.unlistedBytes += bytes);
  }

  /** The same for a fetch. */
  Future<Void> grow(Reservation reservation, BlobEntry entry, long total, Claim claim) {
    reservation.admitted = entry; // a resumed fetch was admitted in an earlier run
    entry.hadNoSource = false;
    return take(
            new Claimant(entry.id.topic(), total, entry, claim),
            total - entry.partBytes,
            entry.id.size() - total,
            bytes -> {
              entry.partBytes += bytes;
              store.changed(entry);
            })
        .recover(problem -> refused(
            new Claimant(entry.id.topic(), entry.id.size(), entry, claim), entry, 0, problem));
  }

  private Future<Void> take(Claimant claimant, long bytes, long rest, LongConsumer taker) {
    return inTurn(() -> freeBytes()
        .compose(free -> victims(claimant, bytes, 0, free).compose(victims -> {
          long ahead = Math.max(
              0,
              Math.min(
                  Math.min(rest, AHEAD_BYTES),
                  victims.stream().mapToLong(BlobEntry::usedBytes).sum() - shortage(bytes, free)));
          Future<Void> evicted = evict(victims);
          taker.accept(bytes + ahead);
          return evicted;
        })));
  }

  /** Evicts unneeded content until a fetch's target has room, if that is on the store's volume. If that is impossible, nothing is evicted. */
  Future<Void> makeRoomFor(BlobEntry entry, long bytes, LongSupplier targetFreeBytes) {
    return inTurn(() -> node.onDisk(() -> {
          long free = store.disk().freeBytes();
          return Math.abs(targetFreeBytes.getAsLong() - free) < SAME_VOLUME_BYTES
              ? free
              : Long.MAX_VALUE / 2;
        })
        .compose(free -> {
          long lacking =
              bytes + entry.id.size() - entry.usedBytes() + node.settings().reserveBytes() - free;
          Claimant claimant =
              new Claimant(entry.id.topic(), entry.id.size() + bytes, entry, Claim.APPLICATION);
          return lacking <= 0
              ? Future.succeededFuture()
              : unneededContent(entry)
                  .compose(found -> evict(Objects.requireNonNullElse(
                      choose(found, claimant, lacking, free),
                      Objects.requireNonNullElse(
                          choose(found, claimant, lacking - node.settings().reserveBytes(), free),
                          List.of()))));
        }));
  }

  private Future<Long> freeBytes() {
    return node.onDisk(() -> store.disk().freeBytes());
  }

  private long volumeShortage(long bytes, long free) {
    return bytes + node.settings().reserveBytes() - free;
  }

  private long shortage(long bytes, long free) {
    return Math.max(excess(bytes), volumeShortage(bytes, free));
  }

  private SharePolicy shares(Claimant claimant, long free) {
    return new SharePolicy(
        store.usage(), store.all(), usedBytes() - shortage(0, free), claimant.topic, claimant.size);
  }

  /**
   * The content that nothing needs.
   *
   * @param isNeeded whether the file that wants room is needed itself
   * @param outboxBytes the other content that is needed because this node has published it
   */
  private record Unneeded(List<BlobEntry> entries, boolean isNeeded, long outboxBytes) {}

  private Future<Unneeded> unneededContent(@Nullable BlobEntry entry) {
    List<BlobEntry> stored =
        store.all().stream().filter(one -> one.usedBytes() > 0).toList();
    return references
        .needs(Stream.concat(stored.stream(), Stream.ofNullable(entry)).toList())
        .map(needs -> new Unneeded(
            stored.stream()
                .filter(one -> store.has(one) && one.users == 0 && !needs.keeps(one))
                .toList(),
            entry != null && needs.all().contains(entry.id),
            stored.stream()
                .filter(one -> one.isPublished && needs.backlog().contains(one.id))
                .mapToLong(BlobEntry::usedBytes)
                .sum()));
  }

  /** Content that is needed here may displace any that is not. Only a hub keeps for others what another node has confirmed. */
  private @Nullable List<BlobEntry> choose(
      Unneeded found, Claimant claimant, long bytes, long free) {
    long wall = node.wallMillis();
    Claim claim = found.isNeeded ? Claim.APPLICATION : claimant.claim;
    boolean isForeign = claimant.entry != null && claimant.entry.isForeign;
    return BlobRetentionPolicy.victims(
        found.entries.stream()
            .filter(one -> BlobRetentionPolicy.mayEvict(one, claimant.entry, claim, wall))
            .toList(),
        bytes,
        shares(claimant, free),
        one -> !one.isWanted
            || (one.isForeign && !isForeign)
            || (!node.isHub() && !one.holders.isEmpty()),
        wall);
  }

  /** What has to go for so many bytes, if further ones that are promised to other files must fit too. It fails if not enough may go. */
  private Future<List<BlobEntry>> victims(Claimant claimant, long bytes, long promised, long free) {
    if (bytes == 0 || shortage(bytes + promised, free) <= 0) {
      return Future.succeededFuture(List.of());
    }
    return unneededContent(claimant.entry).map(found -> {
      long shortage = shortage(bytes + promised, free);
      List<BlobEntry> victims = choose(found, claimant, shortage, free);
      if (victims == null) {
        throw refusal("no room for " + claimant.size + " bytes: "
            + explain(claimant, found, bytes + promised, free));
      }
      return victims;
    });
  }

  private String explain(Claimant claimant, Unneeded found, long bytes, long free) {
    String limit = excess(bytes) >= volumeShortage(bytes, free)
        ? "files.maxBytes is " + quota() + " bytes"
        : "the disk has " + free + " free bytes, of which " + node.settings().reserveBytes()
            + " are kept for messages";
    long unneeded = found.entries.stream().mapToLong(BlobEntry::usedBytes).sum();
    if (unneeded < shortage(bytes, free) && unneeded + found.outboxBytes >= shortage(bytes, free)) {
      return limit + ", and this node's own files take " + found.outboxBytes
          + " bytes. They stay in the outbox, or under a refusing rule, until they are delivered";
    }
    if (unneeded < shortage(bytes, free)) {
      return limit
          + (usedBytes() == unneeded && reservations.size() <= 1
              ? ""
              : ", and the other files are needed by transfers, tables, dead letters or refusing rules");
    }
    return limit
        + (claimant.claim == Claim.APPLICATION || found.isNeeded
            ? ", and the other topics keep their shares"
            : ", and the stored files come first");
  }

  private Future<Void> evict(List<BlobEntry> victims) {
    return Future.all(victims.stream().map(store::evict).toList()).mapEmpty();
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
    if (usedBytes() + store.usage().total().missingBytes() + entry.id.size() <= share / 2) {
      return Future.succeededFuture();
    }
    List<BlobEntry> others = store.all().stream()
        .filter(one -> (one.content != BlobEntry.Content.NONE || isAdmitted(one))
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
      int authors =
          (int) backlog.stream().map(one -> one.id.author()).distinct().count();
      boolean leavesReserve = ofAll + entry.id.size() <= share - share / RESERVE_PARTS
          || AuthorShare.allows(ofAuthor, entry.id.size(), authors, share - ofAll);
      return (ofAll > 0 && ofAll + entry.id.size() > share)
              || (ofAuthor > 0 && ofAuthor + entry.id.size() > share / 2)
              || !leavesReserve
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

  /** By how much the quota would be exceeded with so many more bytes. */
  long excess(long bytes) {
    return usedBytes() + bytes - quota();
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
                && !isAdmitted(one)
                && one.id.size() <= quota()
                && one.precedes(entry))
            .toList();
  }

  private boolean isAdmitted(BlobEntry entry) {
    return entry.users > 0 && reservations.stream().anyMatch(one -> entry.equals(one.admitted));
  }

  private static long sizeOf(Stream<BlobEntry> entries) {
    return entries.mapToLong(one -> one.id.size()).sum();
  }

  private static FileTransferException refusal(String text) {
    return new FileTransferException(FileTransferException.Reason.QUOTA, text);
  }

  /** The older files of an entry's topic, also those that are in use for the moment. */
  private long olderBytesOfTopic(BlobEntry entry) {
    return store.all().stream()
        .filter(one -> !one.isPinned
            && one.id.topic().equals(entry.id.topic())
            && one.arrivalMillis() < entry.arrivalMillis())
        .mapToLong(one -> isAdmitted(one) ? one.id.size() : one.usedBytes())
        .sum();
  }
}
