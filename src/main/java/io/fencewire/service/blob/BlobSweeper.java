package io.fencewire.service.blob;

import io.fencewire.peer.PeerId;
import io.fencewire.policy.Authorizer;
import io.fencewire.policy.PolicyState;
import io.fencewire.protocol.wire.BlobId;
import io.fencewire.storage.journal.DiskJournal;
import io.vertx.core.Future;
import java.util.ArrayList;
import java.util.List;
import java.util.Objects;
import java.util.Set;
import java.util.function.Predicate;

/** Deletes the entries and the content that have ended, or that exceed a limit. */
final class BlobSweeper {

  /** Content that is kept without its message is looked at again after this time. */
  private static final long PINNED_MILLIS = 60_000;

  private final BlobContext node;
  private final BlobStore store;
  private final ReferenceTracker references;
  private final BlobAllocator allocator;
  private final BlobReplicator replicator;
  private Set<BlobId> pinned = Set.of();
  private long pinnedAt;

  BlobSweeper(
      BlobContext node,
      BlobStore store,
      ReferenceTracker references,
      BlobAllocator allocator,
      BlobReplicator replicator) {
    this.node = node;
    this.store = store;
    this.references = references;
    this.allocator = allocator;
    this.replicator = replicator;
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

  /** Deletes what has ended, and what exceeds a limit. */
  Future<Void> sweep() {
    return allocator.inTurn(() -> removeEnded().compose(removed -> trim()));
  }

  private Future<Void> removeEnded() {
    if (node.now() - pinnedAt >= PINNED_MILLIS) {
      pinned = Set.of();
    }
    List<BlobEntry> ended = ended(store.all());
    if (ended.stream().allMatch(entry -> pinned.contains(entry.id))) {
      return Future.succeededFuture();
    }
    return references.needs(ended).map(needs -> {
      Set<BlobId> found = needs.all();
      pinned = found;
      pinnedAt = node.now();
      for (BlobEntry entry : ended(ended)) { // one may have been used meanwhile
        if (!found.contains(entry.id)) {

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

  private Future<Void> trim() {
    List<BlobEntry> all = store.all();
    if (allocator.excess(0) <= 0 && !store.entryQuota().needsTrim(all)) {
      return Future.succeededFuture();
    }
    return references.needs(all).compose(needs -> {
      List<BlobEntry> order = BlobRetentionPolicy.inEvictionOrder(
          all.stream().filter(one -> store.has(one) && !needs.keeps(one)).toList(),
          node.wallMillis());
      List<Future<Void>> deletions = new ArrayList<>();
      // A surplus entry that is in use goes at a later sweep. No newer one goes in its place.
      store.entryQuota().surplus(store.all(), order, this::isAwaited).stream()
          .filter(entry -> entry.users == 0)
          .forEach(entry -> deletions.add(store.remove(entry)));
      deletions.addAll(evictBeyondQuota(order));
      return Future.all(deletions).mapEmpty();
    });
  }

  /** Whether its content is likely to arrive: it is wanted, and no fetch has failed. */
  private boolean isAwaited(BlobEntry entry) {
    return entry.isWanted
        && !entry.isRevoked(node.policy())
        && replicator.problem(entry).isEmpty();
  }

  /** The content exceeds {@code files.maxBytes} only after that was lowered. */
  private List<Future<Void>> evictBeyondQuota(List<BlobEntry> unneeded) {
    long quota = node.settings().storage().fileBytes();
    long share = quota / Math.max(1, store.usage().byTopic().size());
    List<Predicate<BlobEntry>> stages = List.of(
        entry -> entry.usedBytes() > quota,
        entry -> !entry.isWanted || store.usage().of(entry.id.topic()).keptBytes() > share,
        entry -> true);
    List<Future<Void>> evictions = new ArrayList<>();
    for (Predicate<BlobEntry> mayGo : stages) {
      for (BlobEntry entry : unneeded) {
        if (allocator.excess(0) > 0
            && entry.usedBytes() > 0
            && entry.users == 0
            && mayGo.test(entry)) {
          evictions.add(store.evict(entry));
        }
      }
    }
    return evictions;
  }
}
