package io.fencewire.gossip;

import io.fencewire.common.RangeMap;
import io.fencewire.peer.LogId;
import io.fencewire.storage.journal.RetentionClass;
import io.fencewire.storage.replica.LocalStore;
import java.util.Collection;
import java.util.function.Predicate;

/**
 * Decides whether a publish may stop waiting for slow peers. Each own batch that no peer has must
 * stay in the cache or on disk.
 */
final class UnsentBatchGuard {
  private final BatchCache cache;
  private final LocalStore store;
  private final Collection<GossipLink> links;
  private final Predicate<CachedBatch> isUnsent;

  UnsentBatchGuard(
      BatchCache cache,
      LocalStore store,
      Collection<GossipLink> links,
      Predicate<CachedBatch> isUnsent) {
    this.cache = cache;
    this.store = store;
    this.links = links;
    this.isUnsent = isUnsent;
  }

  /** Whether so many more bytes can be stored. It pins the batches that the cache should keep. */
  boolean admit(RetentionClass retention, long bytes) {
    // No peer has the batches in flight. They precede the unsent ones, so eviction keeps that
    // distance.
    long inFlight = links.stream().mapToLong(GossipLink::undeliveredBytes).max().orElse(0);
    RangeMap<LogId> leavingDisk = store.writer().planOwnWrite(retention, bytes + inFlight);
    if (leavingDisk == null) {
      return false;
    }
    long excess = cache.wantedExcess(bytes);
    long distance = excess > 0 ? inFlight : 0;
    for (long position = 0; excess > 0 || distance > 0; ) {
      CachedBatch next = cache.from(position);
      if (next == null) {
        return store.hasFolder(); // the new batches would evict each other
      }
      position = next.position() + 1;
      if (next.retention() != RetentionClass.WANTED || cache.isPinned(next)) {
        continue;
      }
      if (isAwaited(next)) {
        if (!staysOnDisk(next, leavingDisk)) {
          return false;
        }
        if (cache.pin(next)) {
          continue;
        }
      }
      distance -= excess > 0 ? 0 : next.batch().size();
      excess -= next.cost();
    }
    return true;
  }

  private boolean isAwaited(CachedBatch entry) {
    return isUnsent.test(entry)
        && links.stream()
            .anyMatch(link -> link.wants(entry.log().topic())
                && (!link.isOurs() || link.sender().isBehind(entry.position() + 1)));
  }

  private boolean staysOnDisk(CachedBatch entry, RangeMap<LogId> leavingDisk) {
    return store.nextOnDisk(entry.log().id(), entry.number()) == entry.number()
        && !leavingDisk.has(entry.log().id(), entry.number());
  }
}
