package io.fencewire.sim;

import java.util.List;

/** PR16: when a drain succeeds, another hub has had all that the drained one had at its start, unless retention need not keep it there. */
final class DrainChecker {
  private final PresetFleet fleet;

  DrainChecker(PresetFleet fleet) {
    this.fleet = fleet;
  }

  void check(PresetHost drained, long begunAt) {
    List<PresetHost> others =
        fleet.everyHub().filter(hub -> !hub.equals(drained)).toList();
    for (Publication item : fleet.ledger.accepted) {
      boolean wasThere = drained.disk.copies(item).stream()
          .anyMatch(copy -> copy.isPresent() && copy.since() < begunAt);
      boolean isOwed = wasThere
          && !item.author.isRemoved()
          && (fleet.isNeededAt(drained, item)
              || others.stream().allMatch(hub -> fleet.mustKeep(hub, item)));
      if (isOwed
          && others.stream()
              .flatMap(hub -> hub.disk.copies(item).stream())
              .noneMatch(copy -> copy.until() > begunAt)) {
        fleet.world.fail(
            "PR16",
            drained + " is drained, but no other hub has " + item + "; "
                + fleet.describeCopies(item));
        return;
      }
    }
  }
}
