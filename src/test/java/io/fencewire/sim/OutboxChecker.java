package io.fencewire.sim;

import static io.fencewire.sim.ReplicaNetwork.SECOND;

import java.util.ArrayList;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;

/**
 * PR1 to PR3: when a message or a file may leave the disk of its author. It leaves when its node deletes
 * it, not when the disk is lost.
 */
final class OutboxChecker {
  /** Health is sampled, so it may say so a little later than it knows. */
  private static final long SAMPLE_NANOS = 2 * SECOND;

  private final PresetFleet fleet;
  private final FleetMonitor monitor;
  private final World world;
  private final List<Part> inOutbox = new ArrayList<>();

  /** Those that have left without a copy, and when. Their author's next flush must report them. */
  private final Map<Part, Long> unreported = new LinkedHashMap<>();

  private int seenPublications;
  private int seenFlushes;

  OutboxChecker(PresetFleet fleet, FleetMonitor monitor) {
    this.fleet = fleet;
    this.monitor = monitor;
    this.world = fleet.world;
  }

  /** A message, or a file's reference or content. Each of those may leave on its own. */
  private record Part(Publication item, boolean isContent) {
    List<DiskHistory.Copy> copiesAt(PresetHost host) {
      return isContent ? host.disk.contents(item) : host.disk.references(item);
    }

    String rule() {
      return isContent ? "PR2" : "PR1";
    }

    @Override
    public String toString() {
      return (isContent ? "the content of " : "") + item;
    }
  }

  /** Call it each second. */
  void tick() {
    PublicationLedger ledger = fleet.ledger;
    for (Publication item : ledger.accepted.subList(seenPublications, ledger.accepted.size())) {
      inOutbox.add(new Part(item, false));
      if (item.topic.hasFiles) {
        inOutbox.add(new Part(item, true));
      }
    }
    seenPublications = ledger.accepted.size();
    inOutbox.removeIf(this::hasLeft);
    ledger.flushes.subList(seenFlushes, ledger.flushes.size()).forEach(this::expectReport);
    seenFlushes = ledger.flushes.size();
    unreported.keySet().stream()
        .map(part -> part.item.author)
        .distinct()
        .forEach(author -> author.onApplication(PresetApplication::flush));
  }

  private boolean hasLeft(Part part) {
    PresetHost author = part.item.author;
    if (author.isRemoved() || author.isRetired()) {
      return true;
    }
    List<DiskHistory.Copy> own = part.copiesAt(author);
    if (own.isEmpty()) {
      world.fail(part.rule(), part + " is accepted, but has never been on its author's disk");
      return true;
    }
    DiskHistory.Copy last = own.get(own.size() - 1);
    if (world.now() - SAMPLE_NANOS < last.until()) {
      return false;
    }
    if (!last.isLost()) {
      judge(part, last.until());
    }
    return true;
  }

  private void judge(Part part, long leftAt) {
    Publication item = part.item;
    List<DiskHistory.Copy> copies = fleet
        .everyHub()
        .flatMap(hub -> part.copiesAt(hub).stream())
        .filter(copy -> copy.since() <= leftAt && fleet.counts(copy.groups(), item.topic))
        .toList();
    if (copies.isEmpty()) {
      unreported.put(part, leftAt);
      return;
    }
    long firstAt = copies.stream().mapToLong(DiskHistory.Copy::since).min().orElseThrow();
    boolean hasOneCopy = copies.stream().map(DiskHistory.Copy::host).distinct().count() == 1;
    // Without a role for hubs, a device asks for one copy.
    boolean hasSecondHub = fleet.owner != null
        && fleet.memberHubs().stream()
                .filter(hub -> hub.addedAt <= firstAt && fleet.counts(hub.groups, item.topic))
                .count()
            > 1;
    if (hasOneCopy
        && hasSecondHub
        && !fleet.ledger.isDone(item)
        && !monitor.hasWarned(firstAt, leftAt + SAMPLE_NANOS)) {
      world.fail(
          "PR3",
          item
              + " has left its outbox with one copy of two, and no hub has reported lost redundancy; "
              + fleet.describeCopies(item));
    }
  }

  private void expectReport(PublicationLedger.Flush flush) {
    PresetHost author = flush.author();
    List<Part> due = unreported.entrySet().stream()
        .filter(one -> flush.only() == null
            && one.getKey().item.author.equals(author)
            && one.getValue() < flush.begunAt())
        .map(Map.Entry::getKey)
        .toList();
    due.forEach(unreported::remove);
    // A directory that was lost since can't remember the loss.
    List<Part> known = due.stream()
        .filter(part -> part.item.begunAt > author.disk.replacedAt())
        .toList();
    long count = known.stream().map(Part::item).distinct().count();
    if (count > flush.lost() && !author.isRemoved()) {
      Part part = known.get(0);
      world.fail(
          part.rule(),
          "%s has left its outbox without a copy at a hub that counts. Of %d such, the next flush reports %d as lost; %s"
              .formatted(part, count, flush.lost(), fleet.describeCopies(part.item)));
    }
  }
}
