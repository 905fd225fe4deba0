package io.fencewire.sim;

import static io.fencewire.sim.ReplicaNetwork.SECOND;

import java.util.Comparator;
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
    List<Publication> own = (flush.only() == null ? fleet.ledger.accepted : List.of(flush.only()))
        .stream()
            .filter(item -> item.author.equals(flush.author())
                && !item.author.isRemoved()
                && !item.isReportedLost)
            .toList();
    // A report has a count and one id. The others are taken to be the lost messages first, and
    // then the lost files.
    own.stream()
        .filter(item -> flush.lost() > 0)
        .filter(item -> isKnown(item)
            && !item.author.disk.has(item)
            && (!hasCopies(item, flush, 1, flush.endedAt())
                || isOnlyAtLostStores(item)
                || hasLeftEveryHubAfterALoss(item)))
        .sorted(Comparator.comparing(
                (Publication item) -> !flush.report().contains("id " + item.id() + ")"))
            .thenComparing(item -> hasCopies(item, flush, 1, flush.endedAt()))
            .thenComparing(fleet.ledger::isDone)
            .thenComparing(item -> !isOnlyAtLostStores(item))
            .thenComparing(item -> item.topic.hasFiles))
        .limit(flush.lost())
        .forEach(item -> item.isReportedLost = true);
    for (Publication item : flush.copies() > 0 ? own : List.<Publication>of()) {
      boolean isCovered = flush.only() != null
          || (item.acceptedAt() < flush.begunAt() && isKnown(item) && !hasLeftInEarlierRun(item));
      if (isCovered
          && !hasCopies(item, flush, flush.copies(), flush.begunAt() - NOTICE_NANOS)
          && failed.add(item)) {
        fleet.world.fail(
            item.topic.hasFiles ? "PR5" : fleet.ruleFor(item.topic, "PR4"),
            "%s has reported %d copies of %s; %s"
                .formatted(
                    flush.only() == null ? "a flush" : "its publish",
                    flush.copies(),
                    item,
                    fleet.describeCopies(item)));
      }
    }
  }

  /** A flush covers only those messages of earlier runs that are still in the directory. PR1 and PR2 judge the others. */
  private static boolean hasLeftInEarlierRun(Publication item) {
    return item.author.disk.references(item).stream()
        .allMatch(copy -> copy.until() < item.author.startedAt);
  }

  /** The author forgets the copies of a store that is gone, also those that its retention had deleted before. */
  private boolean isOnlyAtLostStores(Publication item) {
    return fleet.hubCopies(item).stream()
        .allMatch(copy -> copy.host().disk.replacedAt() >= copy.since());
  }

  /** A wiped hub may get a message back from another and evict it, before the author has learned of that copy. */
  private boolean hasLeftEveryHubAfterALoss(Publication item) {
    List<DiskHistory.Copy> copies = fleet.hubCopies(item);
    return copies.stream().anyMatch(DiskHistory.Copy::isLost)
        && copies.stream().noneMatch(DiskHistory.Copy::isPresent);
  }

  /** A flush that names no role, or that accepts a loss, relies on the last answer of a hub that does not return. */
  private boolean isTrustedWhileAbsent(PresetHost hub, PublicationLedger.Flush flush) {
    return (fleet.owner == null || flush.acceptsLoss()) && hub.isRetired();
  }

  /** An author that has lost its directory, or is restored, need not know what it has published before. */
  private static boolean isKnown(Publication item) {
    return item.author.disk.replacedAt() < item.begunAt;
  }

  /** So many hubs have had it. One of them must not have lost it with its directory by the time {@code lostBy}. */
  private boolean hasCopies(
      Publication item, PublicationLedger.Flush flush, int count, long lostBy) {
    List<DiskHistory.Copy> copies = fleet.hubCopies(item).stream()
        .filter(copy -> copy.since() <= flush.endedAt())
        .toList();
    // Only a flush needs a copy that empties the outbox.
    boolean isSafe = copies.stream()
        .filter(copy -> copy.fate() != DiskHistory.Fate.DESTROYED
            || copy.until() > lostBy
            || isTrustedWhileAbsent(copy.host(), flush))
        .anyMatch(copy -> flush.only() != null || fleet.counts(copy.groups(), item.topic));
    // A file that retention has evicted needs no copy at the hubs that have replaced its own.
    boolean isRetired = item.topic.hasFiles
        && copies.stream()
            .anyMatch(copy -> copy.fate() == DiskHistory.Fate.DELETED
                && (copy.host().isRemoved() || copy.host().disk.replacedAt() > copy.until()));
    return fleet.ledger.isDone(item)
        || (isSafe && isRetired)
        || (isSafe && copies.stream().map(DiskHistory.Copy::host).distinct().count() >= count);
  }
}
