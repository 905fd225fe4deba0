package io.fencewire.sim;

import static io.fencewire.sim.ReplicaNetwork.SECOND;

import java.util.HashSet;
import java.util.List;
import java.util.Set;
import java.util.stream.Stream;

/**
 * PR7: in the end each accepted message is handled, a dead letter, or inside a reported gap. PR14: until then, no hub of its group deletes it. PR17: both hold for a group after a seek or a change of the groups too.
 */
final class DeliveryChecker {
  /** Monitoring lists the dead letters within this time. */
  static final long LISTING_NANOS = 10 * SECOND;

  private final PresetFleet fleet;
  private final Set<Publication> evicted = new HashSet<>();

  /** A message for which a consumer has not accounted. */
  record Debt(ConsumerHistory consumer, Publication item) {}

  DeliveryChecker(PresetFleet fleet) {
    this.fleet = fleet;
  }

  /** Call it every few seconds. */
  void tick() {
    for (Publication item : fleet.ledger.accepted) {
      ConsumerHistory group = fleet.ledger.firstGroup(item.topic);
      boolean isNeeded = group != null
          && !group.needsNoData(item)
          && !item.author.isRemoved()
          && (item.topic.hasFiles || !group.hasAttempted(item));
      if (isNeeded
          && !evicted.contains(item)
          && fleet.everyHub().anyMatch(hub -> hasDeleted(hub, item, group.hasAttempted(item)))) {
        evicted.add(item);
        fleet.world.fail(
            fleet.ruleFor(group.topic, "PR14"),
            "a hub has deleted " + item + ", which " + group + " has yet to handle; "
                + fleet.describeCopies(item));
      }
    }
  }

  /** The message is still stored, and the consumer has not gone on to a later one. */
  private boolean isStalled(Debt debt) {
    // Content may be evicted, or lost with a machine. The consumer then waits until enough nodes
    // have denied it.
    boolean mayLackContent = debt.item.topic == PresetTopic.FIRMWARE
        || Stream.concat(
                fleet.hubCopies(debt.item).stream(),
                debt.item.author.disk.copies(debt.item).stream())
            .anyMatch(DiskHistory.Copy::isLost);
    return !debt.consumer.hasPassed(debt.item)
        && Stream.concat(fleet.everyHub(), Stream.of(debt.item.author))
            .anyMatch(host ->
                mayLackContent ? host.disk.hasReference(debt.item) : host.disk.has(debt.item));
  }

  /** A dead letter has the reference of its file, so it needs only the content. */
  private boolean hasDeleted(PresetHost hub, Publication item, boolean mayBeLetter) {
    List<DiskHistory.Copy> copies = mayBeLetter ? hub.disk.contents(item) : hub.disk.copies(item);
    return copies.stream().noneMatch(DiskHistory.Copy::isPresent)
        && !hub.disk.copies(item).isEmpty()
        && copies.stream()
            .anyMatch(copy -> copy.fate() == DiskHistory.Fate.DELETED
                && copy.until() < fleet.world.now() - LISTING_NANOS
                && fleet.counts(copy.groups(), item.topic));
  }

  /** What the consumers still owe, by the guarantees. */
  List<Debt> debts() {
    return fleet.ledger.consumers.stream()
        .flatMap(consumer -> fleet.ledger.accepted.stream()
            .filter(item -> isOpen(consumer, item) && !isBeyondReach(consumer, item))
            .map(item -> new Debt(consumer, item)))
        .toList();
  }

  /** Call it when the faults have long ended. */
  void checkEnd() {
    Set<List<Object>> failed = new HashSet<>();
    List<Debt> debts = debts();
    for (Debt debt : debts) {
      if (failed.add(List.of(debt.consumer, isStalled(debt)))) {
        fleet.world.fail(
            isStalled(debt)
                ? (debt.consumer.device == null ? "PR9" : "PR10")
                : fleet.ruleFor(debt.consumer.topic, "PR7"),
            "%s has neither handled nor reported %d messages, first %s; %s"
                .formatted(
                    debt.consumer,
                    debts.stream()
                        .filter(one -> one.consumer.equals(debt.consumer))
                        .count(),
                    debt.item,
                    fleet.describeCopies(debt.item)));
      }
    }
  }

  /** Whether a message is meant for this consumer, and that has not accounted for it. */
  boolean isOpen(ConsumerHistory consumer, Publication item) {
    PresetHost device = consumer.device;
    if (item.topic != consumer.topic
        || item.mayBeRevoked
        || item.isReportedLost
        || consumer.accountsFor(item)) {
      return false;
    }
    if (device == null) {
      // A new group begins with the oldest stored message, so it is owed only what its hubs have
      // stored since.
      return !consumer.equals(fleet.ledger.audit)
          || fleet.hubCopies(item).stream()
              .anyMatch(copy ->
                  copy.groups().contains(consumer.name) && copy.since() > fleet.ledger.auditSince);
    }
    // A table defers values from its future, and after a restore older writes can win.
    boolean isOrderUnknown = consumer.topic == PresetTopic.PRICES
        && (device.hasHadWrongClock()
            || item.author.hasHadWrongClock()
            || item.author.disk.replacedAt() >= 0);
    // A reader waits for evicted content while an absent hub may still have it.
    boolean mayWait =
        consumer.topic.hasFiles && !fleet.memberHubs().stream().allMatch(PresetHost::works);
    // It retries a fetch that had to fail within five minutes.
    boolean backsOff = consumer.excusedFetchAt >= 0
        && fleet.world.now() - consumer.excusedFetchAt < 6 * ProgressChecker.STEADY_NANOS;
    return !device.isRetired() && !device.isRemoved() && !isOrderUnknown && !mayWait && !backsOff;
  }

  /** The guarantees hold while some node stores a message. A hub must store it until its groups are done, unless its disk is lost.
   * A consumer that has gone on in the same log owes a gap in any case. */
  private boolean isBeyondReach(ConsumerHistory consumer, Publication item) {
    // A table reports no gaps, and a new group may begin in the middle of a log.
    if (consumer.topic != PresetTopic.PRICES
        && !consumer.equals(fleet.ledger.audit)
        && consumer.hasPassed(item)
        && !mayBeLostLetter(consumer, item)) {
      return false;
    }
    List<DiskHistory.Copy> copies = Stream.concat(Stream.of(item.author), fleet.everyHub())
        .flatMap(host -> host.disk.references(item).stream())
        .filter(copy -> !(copy.isPresent() && copy.host().isRemoved()))
        .toList();
    if (copies.stream().anyMatch(DiskHistory.Copy::isPresent)) {
      return false;
    }
    return consumer.device != null
        || item.author.isRemoved()
        || (copies.stream().anyMatch(DiskHistory.Copy::isLost)
            && copies.stream()
                .noneMatch(copy -> !copy.isLost() && copy.groups().contains(consumer.name)));
  }

  /** A dead letter that monitoring has not listed yet is lost with the directory of its hub. */
  private boolean mayBeLostLetter(ConsumerHistory consumer, Publication item) {
    return consumer.device == null
        && consumer.hasAttempted(item)
        && fleet.hubCopies(item).stream().allMatch(DiskHistory.Copy::isLost);
  }
}
