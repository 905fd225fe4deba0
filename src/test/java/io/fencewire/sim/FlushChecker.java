package io.fencewire.sim;

import static io.fencewire.sim.ReplicaNetwork.SECOND;

import java.util.HashSet;
import java.util.List;
import java.util.Set;

/**
 * PR4 and PR5: after a successful flush, or a publish that waits for copies, those copies have existed whole. A copy
 * that retention has deleted counts. One that was lost with its directory does not, unless its group has handled it.
 */
final class FlushChecker {
  /** An author may take so long to notice that its connection to a hub is dead. */
  static final long NOTICE_NANOS = 60 * SECOND;

  private final PresetFleet fleet;
  private final Set<Publication> failed = new HashSet<>();
  private int seenFlushes;

  FlushChecker(PresetFleet fleet) {
    this.fleet = fleet;
  }

  /** Call it each second. */
  void tick() {
    List<PublicationLedger.Flush> flushes = fleet.ledger.flushes;
    flushes.subList(seenFlushes, flushes.size()).forEach(this::check);
    seenFlushes = flushes.size();
  }

  private void check(PublicationLedger.Flush flush) {
    for (Publication item : flush.only() == null ? fleet.ledger.accepted : List.of(flush.only())) {
      if (!item.author.equals(flush.author()) || item.author.isRemoved()) {
        continue;
      }
      if (flush.lost() > 0) {
        item.isReportedLost |= item.begunAt < flush.endedAt()
            && !item.author.disk.has(item)
            && !hasCopies(item, flush, 1, flush.endedAt());
      } else if (flush.copies() > 0
          && covers(flush, item)
          && !hasCopies(item, flush, flush.copies(), flush.begunAt() - NOTICE_NANOS)
          && failed.add(item)) {
        fleet.world.fail(
            item.topic.hasFiles ? "PR5" : "PR4",
            "%s has reported %d copies of %s; %s"
                .formatted(
                    flush.only() == null ? "a flush" : "its publish",
                    flush.copies(),
                    item,
                    fleet.describeCopies(item)));
      }
    }
  }

  /** An author that has lost its directory, or is restored, does not know what it has published since. */
  private static boolean covers(PublicationLedger.Flush flush, Publication item) {
    return flush.only() != null
        || (item.acceptedAt() < flush.begunAt()
            && !item.isReportedLost
            && item.author.disk.replacedAt() < item.begunAt);
  }

  /** A copy that was destroyed up to {@code lostBy} does not count. */
  private boolean hasCopies(
      Publication item, PublicationLedger.Flush flush, int count, long lostBy) {
    if (fleet.ledger.isDone(item)) {
      return true;
    }
    List<DiskHistory.Copy> copies = fleet.hubCopies(item).stream()
        .filter(copy -> copy.since() <= flush.endedAt())
        .filter(copy -> copy.fate() != DiskHistory.Fate.DESTROYED || copy.until() > lostBy)
        .toList();
    // Only a flush needs a copy that empties the outbox.
    return copies.stream().map(DiskHistory.Copy::host).distinct().count() >= count
        && (flush.only() != null
            || copies.stream().anyMatch(copy -> fleet.counts(copy.groups(), item.topic)));
  }
}
