package io.fencewire.sim;

import java.util.HashSet;
import java.util.List;
import java.util.Set;
import java.util.stream.Stream;

/** PR7: in the end each accepted message is handled, a dead letter, or inside a reported gap. */
final class DeliveryChecker {
  private final PresetFleet fleet;

  /** A message for which a consumer has not accounted. */
  record Debt(ConsumerHistory consumer, Publication item) {}

  DeliveryChecker(PresetFleet fleet) {
    this.fleet = fleet;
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
    Set<ConsumerHistory> failed = new HashSet<>();
    List<Debt> debts = debts();
    for (Debt debt : debts) {
      if (failed.add(debt.consumer)) {
        fleet.world.fail(
            "PR7",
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
      // A new group begins with what its hubs store.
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
    return !device.isRetired() && !device.isRemoved() && !isOrderUnknown;
  }

  /** The guarantees hold while some node stores a message. A hub must store it until its groups are done, unless its disk is lost. */
  private boolean isBeyondReach(ConsumerHistory consumer, Publication item) {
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
}
