package io.fencewire.sim;

import static io.fencewire.sim.ReplicaNetwork.SECOND;

import io.fencewire.api.DeviceQuery;
import io.fencewire.api.DeviceStatus;
import io.fencewire.peer.DeviceState;
import io.fencewire.peer.PeerId;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Set;
import org.jspecify.annotations.Nullable;

/**
 * PR28: a hub's device list is true. It keeps a device that it has listed, does not date a sighting after the device's end,
 * and calls no device silent that works and reaches it. At the end, hubs with a role list the same devices.
 */
final class DeviceListChecker {
  /** A hub saves its list every 10 s. */
  private static final long SAVED_NANOS = 25 * SECOND;

  /** A hub takes a dead connection for a live one until its silence timeout. */
  private static final long DEAD_NANOS = 100 * SECOND;

  private final PresetFleet fleet;
  private final World world;
  // For each device: when its node last ran.
  private final Map<PresetHost, Long> ranAt = new HashMap<>();
  private final Map<PresetHost, HubView> views = new HashMap<>();

  /** What one hub has listed. */
  private static final class HubView {
    // Since when it has listed each device, in one run with a working disk.
    private final Map<PresetHost, Long> listedSince = new HashMap<>();
    // When it had certainly saved each.
    private final Map<PresetHost, Long> savedAt = new HashMap<>();
    private Map<PeerId, DeviceStatus> last = Map.of();
    private long startedAt;
    private boolean hasPaused;
  }

  DeviceListChecker(PresetFleet fleet) {
    this.fleet = fleet;
    this.world = fleet.world;
  }

  private List<PresetHost> devices() {
    return fleet.hosts.stream()
        .filter(host -> host.kind == PresetHost.Kind.DEVICE)
        .toList();
  }

  /** Call it every 5 s. */
  void tick() {
    devices().stream()
        .filter(device -> device.application() != null)
        .forEach(device -> ranAt.put(device, world.now()));
    for (PresetHost hub : fleet.memberHubs()) {
      HubView view = views.computeIfAbsent(hub, none -> new HubView());
      if (!hub.works() || view.startedAt != hub.startedAt) {
        view.listedSince.clear();
        view.startedAt = hub.startedAt;
        view.hasPaused |= hub.application() != null && !hub.works();
      }
      list(hub, view);
    }
  }

  private void list(PresetHost hub, HubView view) {
    long askedAt = world.now();
    hub.onApplication(application -> application
        .peers
        .devices(new DeviceQuery())
        .onSuccess(page -> {
          view.last = new HashMap<>();
          page.devices().forEach(row -> row.identity().ifPresent(id -> view.last.put(id, row)));
          if (world.now() - askedAt < SECOND) {
            devices().stream()
                .filter(device -> !device.isRemoved())
                .forEach(device -> check(hub, view, device, page.isComplete()));
          }
        }));
  }

  private void check(PresetHost hub, HubView view, PresetHost device, boolean isComplete) {
    DeviceStatus row = view.last.get(device.id());
    long now = world.now();
    if (row == null) {
      // A wall clock that is far ahead at a start makes the rows of nodes without a report expire.
      if (view.savedAt.getOrDefault(device, Long.MIN_VALUE) > hub.disk.replacedAt()
          && !hub.isRetired()
          && !hasWrongClocks()) {
        world.fail("PR28", hub + " has lost " + device + " from its device list");
      }
      return;
    }
    if (now - view.listedSince.computeIfAbsent(device, first -> now) >= SAVED_NANOS
        && fleet.changedAt() < now - SAVED_NANOS) {
      view.savedAt.put(device, now);
    }
    // A hub that was frozen finds its dead connections open when it wakes.
    long seenAt = now - row.sinceLastSeen().orElseThrow().toNanos();
    if (seenAt > ranAt.getOrDefault(device, now) + DEAD_NANOS
        && !hasWrongClocks()
        && views.values().stream().noneMatch(one -> one.hasPaused)) {
      world.fail(
          "PR28",
          hub + " says that " + device + " was seen "
              + (seenAt - ranAt.getOrDefault(device, now)) / SECOND + " s after its end: " + row);
    }
    if (row.state() == DeviceState.SILENT
        && isComplete
        && fleet.owner != null
        && fleet.reaches(device, hub)
        && fleet.changedAt() < now - ProgressChecker.STEADY_NANOS) {
      world.fail(
          "PR28",
          hub + " calls " + device + " silent, although it works: " + row + "; "
              + fleet.describeFaults());
    }
  }

  private boolean hasWrongClocks() {
    return fleet.everyHub().anyMatch(PresetHost::hasHadWrongClock);
  }

  /** Call it when all faults have long been over. */
  void checkEnd() {
    List<PresetHost> hubs =
        fleet.memberHubs().stream().filter(PresetHost::works).toList();
    for (int round = 0;
        round < 30 && world.violation() == null && disagreement(hubs) != null;
        round++) {
      world.runUntil(world.now() + 5 * SECOND);
    }
    String problem = disagreement(hubs);
    if (problem != null && world.violation() == null) {
      world.fail("PR28", problem);
    }
  }

  private @Nullable String disagreement(List<PresetHost> hubs) {
    for (PresetHost device : fleet.owner == null ? List.<PresetHost>of() : devices()) {
      List<@Nullable DeviceStatus> rows = new ArrayList<>();
      hubs.forEach(hub -> rows.add(views.getOrDefault(hub, new HubView()).last.get(device.id())));
      long listed = rows.stream().filter(Objects::nonNull).count();
      boolean isRight = device.isRemoved()
          ? rows.stream().allMatch(row -> row == null || row.toJson().getBoolean("isSuspended"))
          : (device.works() && !device.isRetired())
              ? rows.stream()
                  .allMatch(row -> row != null
                      && row.version().isPresent()
                      && Set.of(DeviceState.ONLINE, DeviceState.BEHIND_GATEWAY)
                          .contains(row.state()))
              : listed == 0 || listed == hubs.size() || hasWrongClocks();
      if (!isRight) {
        return "at the end, " + hubs + " list " + device + " as " + rows + "; "
            + fleet.describeFaults();
      }
    }
    return null;
  }
}
