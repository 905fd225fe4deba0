package io.fencewire.gossip;

import java.util.Comparator;
import java.util.HashMap;
import java.util.Map;
import java.util.Objects;
import java.util.TreeMap;
import java.util.TreeSet;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/**
 * The batches that one peer has requested. The oldest come first, because the cache evicts them
 * first. A log with a small backlog passes the others, the smallest first, with half of the bytes at
 * most. A batch that the server has refused passes all, because the peer may have the later ones.
 */
final class RequestedBatchQueue {
  /** A log's backlog is small up to this size. */
  static final int SMALL_BYTES = 16 * 1024;

  private final TreeMap<Long, CachedBatch> byPosition = new TreeMap<>();
  private final Map<Long, SmallBatch> smallByPosition = new HashMap<>();
  private final TreeSet<SmallBatch> small =
      new TreeSet<>(Comparator.comparingInt(SmallBatch::backlogBytes)
          .thenComparingLong(one -> one.entry.position()));
  private final TreeSet<Long> refusedPositions = new TreeSet<>();

  // By how many bytes small backlogs are ahead of their share.
  private long smallLead;

  private record SmallBatch(CachedBatch entry, int backlogBytes) {}

  void add(CachedBatch entry) {
    byPosition.put(entry.position(), entry);
  }

  /** Adds a batch that has had its turn, but could not be written. */
  void addRefused(CachedBatch entry) {
    add(entry);
    refusedPositions.add(entry.position());
  }

  /** Adds a batch of a log of which the peer lacks only so many bytes. */
  void addSmall(CachedBatch entry, int backlogBytes) {
    if (refusedPositions.contains(entry.position())) {
      return;
    }
    remove(entry.position());
    add(entry);
    SmallBatch one = new SmallBatch(entry, backlogBytes);
    smallByPosition.put(entry.position(), one);
    small.add(one);
  }

  void remove(long position) {
    byPosition.remove(position);
    refusedPositions.remove(position);
    SmallBatch one = smallByPosition.remove(position);
    if (one != null) {
      small.remove(one);
    }
  }

  /** Takes the batch whose turn it is; null if there is none. */
  @Nullable
  CachedBatch poll() {
    if (byPosition.isEmpty()) {
      return null;
    }
    CachedBatch next = refusedPositions.isEmpty()
        ? chargeNext()
        : Objects.requireNonNull(byPosition.get(refusedPositions.first()));
    remove(next.position());
    smallLead = byPosition.isEmpty() ? 0 : smallLead;
    return next;
  }

  /** Chooses between the oldest batch and a small backlog, and counts the bytes for that share. */
  private CachedBatch chargeNext() {
    CachedBatch next = smallLead < SMALL_BYTES ? nextSmall() : null;
    if (next == null) {
      next = byPosition.firstEntry().getValue();
      smallLead = Math.max(0, smallLead - next.batch().size());
    } else {
      smallLead += next.batch().size();
    }
    return next;
  }

  private @Nullable CachedBatch nextSmall() {
    while (!small.isEmpty()) {
      CachedBatch entry = small.first().entry;
      if (!followsAnother(entry)) {
        return entry;
      }
      remove(entry.position());
      add(entry);
    }
    return null;
  }

  /** Subscribers get an author's messages of a topic in order, also across its restarts. */
  private boolean followsAnother(CachedBatch entry) {
    LogState log = entry.log();
    return byPosition.headMap(entry.position()).values().stream()
        .anyMatch(older -> older.log().topic().equals(log.topic())
            && older.log().id().author().equals(log.id().author()));
  }

  Stream<CachedBatch> stream() {
    return byPosition.values().stream();
  }

  int size() {
    return byPosition.size();
  }

  boolean isEmpty() {
    return byPosition.isEmpty();
  }

  void clear() {
    byPosition.clear();
    refusedPositions.clear();
    smallByPosition.clear();
    small.clear();
    smallLead = 0;
  }
}
