package io.fencewire.sim;

import static io.fencewire.sim.ReplicaNetwork.SECOND;

import java.util.ArrayList;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.stream.Collectors;

/**
 * PR1 to PR3: when a message or a file may leave the disk of its author. It leaves when its node deletes
 * it, not when the disk is lost.
 */
final class OutboxChecker {
  /** Health is sampled, so it may say so a little later than it knows. */
  private static final long SAMPLE_NANOS = 2 * SECOND;

  private static final long RETURN_NANOS = 20 * SECOND;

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
      // What its group has handled needs no copy. A hub may have delivered it from memory.
      if (!fleet.ledger.isDone(item)) {
        unreported.put(part, leftAt);
      }
      return;
    }
    Set<PresetHost> holders =
        copies.stream().map(DiskHistory.Copy::host).collect(Collectors.toSet());
    long firstAt = copies.stream().mapToLong(DiskHistory.Copy::since).min().orElseThrow();
    List<PresetHost> lacking = fleet.memberHubs().stream()
        .filter(hub -> !holders.contains(hub)
            && hub.addedAt <= firstAt
            && fleet.counts(hub.groups, item.topic))
        .toList();
    // Without a role for hubs, a device asks for one copy.
    if (fleet.owner == null
        || holders.size() > 1
        || lacking.isEmpty()
        || fleet.ledger.isDone(item)) {
      return;
    }
    // It may have left the outbox during an outage, and be deleted only now. Then the second hub
    // may never get it.
    boolean canBeCopied = holders.stream().anyMatch(hub -> hub.disk.has(item))
        && lacking.stream().anyMatch(hub -> fleet.mustKeep(hub, item));
    // An author that has found a hub to be down needs some time to see it return. Its own health
    // warns meanwhile.
    boolean isJustBack = lacking.stream().allMatch(hub -> hub.startedAt > leftAt - RETURN_NANOS);
    // Retention has evicted the only copy meanwhile, so there is no redundancy to lose.
    boolean isRetired = copies.stream()
            .allMatch(copy -> copy.fate() == DiskHistory.Fate.DELETED && copy.until() <= leftAt)
        && lacking.stream().noneMatch(hub -> fleet.mustKeep(hub, item));
    if (!isJustBack
        && !isRetired
        && !monitor.hasWarned(
            canBeCopied ? leftAt - SAMPLE_NANOS : firstAt, leftAt + SAMPLE_NANOS)) {
      monitor.unlessAuthorWarns(
          item.author,
          () -> world.fail(
              fleet.ruleFor(item.topic, "PR3"),
              part
                  + " has left its outbox with one copy of two, while no hub reports lost redundancy; "
                  + fleet.describeCopies(item)));
    }
  }

  /** The first flush that begins after the loss must report it, unless a flush that ran then has done so. */
  private void expectReport(PublicationLedger.Flush flush) {
    PresetHost author = flush.author();
    Map<Part, Long> due = new LinkedHashMap<>(unreported);
    due.entrySet()
        .removeIf(one -> flush.only() != null
            || !one.getKey().item.author.equals(author)
            || one.getValue() >= flush.begunAt());
    unreported.keySet().removeAll(due.keySet());
    due.values()
        .removeIf(leftAt ->
            leftAt < author.disk.replacedAt()); // a lost directory can't remember the loss
    long firstAt = due.values().stream().min(Long::compare).orElse(Long.MAX_VALUE);
    long reported = fleet.ledger.flushes.stream()
        .filter(one -> one.author().equals(author) && one.endedAt() >= firstAt)
        .mapToLong(PublicationLedger.Flush::lost)
        .sum();
    long count = due.keySet().stream().map(Part::item).distinct().count();
    if (count > reported && !author.isRemoved()) {
      Part part = due.keySet().iterator().next();
      world.fail(
          fleet.ruleFor(part.item.topic, part.rule()),
          "%s has left its outbox without a copy at a hub that counts. Of %d such, flushes report %d as lost; %s"
              .formatted(part, count, reported, fleet.describeCopies(part.item)));
    }
  }
}
