package io.fencewire.sim;

import static io.fencewire.sim.ReplicaNetwork.SECOND;

import java.util.HashSet;
import java.util.List;
import java.util.Set;

/**
 * PR6: while no hub reports lost redundancy, any one of them can be destroyed without losing what has been on a hub for some seconds.
 * So another hub must have that, unless its retention need not keep it.
 */
final class RedundancyChecker {
  /** A hub needs up to 15 s to notice that another is gone. */
  private static final long STORED_NANOS = 25 * SECOND;

  /** An operator looks at the health for so long. */
  private static final long WELL_NANOS = 5 * SECOND;

  private final PresetFleet fleet;
  private final FleetMonitor monitor;
  private final Set<Publication> failed = new HashSet<>();

  RedundancyChecker(PresetFleet fleet, FleetMonitor monitor) {
    this.fleet = fleet;
    this.monitor = monitor;
  }

  /** Call it each second. Only hubs with a role report on each other. */
  void tick() {
    long now = fleet.world.now();
    List<PresetHost> hubs = fleet.memberHubs();
    if (fleet.owner == null
        || hubs.size() < 2
        || hubs.stream().anyMatch(PresetHost::isRetired)
        || monitor.hasWarned(now - WELL_NANOS, now)) {
      return;
    }
    for (Publication item : fleet.ledger.accepted) {
      List<PresetHost> holders = hubs.stream().filter(hub -> hub.disk.has(item)).toList();
      if (holders.size() == 1
          && !item.author.isRemoved()
          && !failed.contains(item)
          && isAtRisk(item, holders.get(0), hubs)) {
        failed.add(item);
        fleet.world.fail(
            fleet.ruleFor(item.topic, "PR6"),
            "no hub reports lost redundancy, but of " + hubs + " only one has " + item + "; "
                + fleet.describeCopies(item));
      }
    }
  }

  private boolean isAtRisk(Publication item, PresetHost holder, List<PresetHost> hubs) {
    return holder.disk.copies(item).stream()
            .anyMatch(copy -> copy.isPresent() && copy.since() <= fleet.world.now() - STORED_NANOS)
        && hubs.stream()
            .anyMatch(other -> !other.equals(holder)
                && fleet.mustKeep(other, item)
                && !mayBeNewDeadLetter(other, item)
                && !isNewAndAlone(other, holder));
  }

  /** The others don't know such a hub, and it gives them some seconds to appear before it warns. */
  private boolean isNewAndAlone(PresetHost hub, PresetHost holder) {
    return hub.startedAt > fleet.world.now() - 2 * WELL_NANOS && !fleet.reaches(hub, holder);
  }

  /** A hub frees a message that has become a dead letter before monitoring lists that. */
  private boolean mayBeNewDeadLetter(PresetHost hub, Publication item) {
    ConsumerHistory group = fleet.ledger.firstGroup(item.topic);
    return group != null
        && group.hasAttempted(item)
        && hub.disk.copies(item).stream()
            .anyMatch(copy -> copy.fate() == DiskHistory.Fate.DELETED
                && copy.until() > fleet.world.now() - DeliveryChecker.LISTING_NANOS);
  }
}
