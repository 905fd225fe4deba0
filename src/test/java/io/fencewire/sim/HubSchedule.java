package io.fencewire.sim;

import java.util.List;
import org.jspecify.annotations.Nullable;

/** A small {@link HubFleet}, whose hubs expire, stall and fail. docs/internals/testing.md states the rules, U1 to U5. */
public final class HubSchedule implements Schedule {
  /** A push, an acknowledgement and a share of the pings and lookups, with packet headers. */
  private static final int MESSAGE_BYTES_MAX = 800;

  /** An announcement and pings. Two hubs also delegate more lookups, which only three devices share here. */
  private static final int SECOND_HUB_BYTES_MAX = 200;

  @Override
  public String name() {
    return "hubs";
  }

  @Override
  public @Nullable Violation run(Choices choices, Trace trace) {
    World world = new World(choices, trace);
    int hubs = 1 + choices.pick(2);
    boolean hasStandby = hubs > 1 && !choices.oneIn(3);
    HubFleet fleet = new HubFleet(world, hubs, 3 + choices.pick(2), hasStandby);
    ReplicaHost first = fleet.devices.get(0);
    List<Runnable> steps = List.of(
        fleet::join,
        () -> checkBytes(fleet, MESSAGE_BYTES_MAX + (hubs > 1 ? SECOND_HUB_BYTES_MAX : 0)),
        () -> disturb(fleet, hasStandby ? choices.pick(5) : choices.pick(2)),
        fleet::checkOrders,
        fleet::checkNoRelay,
        () -> fleet.publish(1, 2), // with one hub, the backend has to be found
        () -> fleet.call(first, fleet.devices.get(1)),
        () -> fleet.call(List.of(first, fleet.backend), "ping." + fleet.devices.get(2)),
        () -> fleet.call(List.of(first), "stock"),
        fleet::checkOrders,
        () -> fleet.checkReplay(choices.oneIn(2) ? first : fleet.backend));
    steps.stream().takeWhile(step -> world.violation() == null).forEach(Runnable::run);
    return world.violation();
  }

  private static void checkBytes(HubFleet fleet, int limit) {
    fleet.publish(1, 1);
    long bytes = fleet.bytesOf(() -> fleet.publish(5, 1)) / 5;
    if (bytes > limit) {
      fleet.world.fail("U2", "a message costs a device " + bytes + " bytes");
    }
  }

  private static void disturb(HubFleet fleet, int kind) {
    ReplicaHost hub = fleet.hubs.get(fleet.world.choices().pick(fleet.hubs.size()));
    switch (kind) {
      case 0 -> hub.freeze(18 * ReplicaNetwork.SECOND);
      case 1 -> hub.stop(hub::start);
      case 2, 3 -> hub.crash(kind == 3);
      default -> fleet.network.net.cut(0, 1, true);
    }
    fleet.publish(1, 1);
    if (kind > 1) {
      fleet.checkOrders(); // the other hub has taken over
      fleet.network.net.cut(0, 1, false);
      hub.start();
    }
    fleet.publish(4, 1);
  }
}
