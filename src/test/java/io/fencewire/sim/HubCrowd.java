package io.fencewire.sim;

import static io.fencewire.sim.ReplicaNetwork.MILLI;
import static io.fencewire.sim.ReplicaNetwork.SECOND;

import io.fencewire.peer.RetrySchedule;
import java.util.HashMap;
import java.util.Map;

/**
 * Devices that are not simulated take most handshakes of a hub, for as long as it needs to admit them. It checks PR26 and
 * PR27: who is asked to wait does so, and an instance does not.
 */
final class HubCrowd implements SimNet.DialFilter {
  private static final int DEVICES_PER_SECOND = 250;
  private static final long URGENT_NANOS = 2 * SECOND;

  private final PresetFleet fleet;
  private final World world;
  private final PresetHost hub;
  private final int devices;
  private final RetrySchedule retries;
  private final Map<Actor, Long> askedUntil = new HashMap<>();
  private final Map<Actor, Long> dialledAt = new HashMap<>();
  private boolean hasBegun;
  private boolean isOver;

  HubCrowd(PresetFleet fleet, PresetHost hub, int devices) {
    this.fleet = fleet;
    this.world = fleet.world;
    this.hub = hub;
    this.devices = devices;
    this.retries = new RetrySchedule(world.now());
  }

  /** The crowd comes with the first dial that reaches the hub. */
  void begin() {
    fleet.net.filterDials(hub.address, this);
  }

  @Override
  public int waitMillis(SimEnd dialler) {
    if (!hasBegun) {
      arrive();
    }
    Actor actor = dialler.actor();
    long now = world.now();
    dialledAt.put(actor, now);
    PresetHost host = hostAt(dialler);
    // A node with a connection may also dial for a request.
    boolean isAlone = fleet.net.openEnds(actor) == 0;
    if (isAlone
        && host.kind == PresetHost.Kind.DEVICE
        && now < askedUntil.getOrDefault(actor, 0L) - SECOND) {
      world.fail(
          "PR26", host + " dials " + hub + " again before the time that it was asked to wait");
    }
    if (world.choices().oneIn(4)) {
      askedUntil.remove(actor);
      return 0;
    }
    int waitMillis = retries.nextWaitMillis(now);
    askedUntil.put(actor, isAlone ? now + waitMillis * MILLI : 0);
    if (host.kind == PresetHost.Kind.INSTANCE && fleet.everyHub().count() == 1) {
      world.after(URGENT_NANOS, () -> checkRetry(host, actor, now));
    }
    return waitMillis;
  }

  private PresetHost hostAt(SimEnd end) {
    return fleet.hosts.stream()
        .filter(host -> host.address == end.host())
        .reduce((older, newer) -> newer)
        .orElse(hub);
  }

  private void arrive() {
    hasBegun = true;
    hub.note(() -> "is dialled by a crowd of " + devices);
    for (int i = 0; i < devices; i++) {
      retries.nextWaitMillis(world.now());
    }
    fleet.changed();
    world.after(devices * SECOND / DEVICES_PER_SECOND, () -> {
      isOver = true;
      fleet.net.filterDials(hub.address, null);
      fleet.changed();
    });
  }

  private void checkRetry(PresetHost instance, Actor actor, long refusedAt) {
    if (!isOver
        && fleet.changedAt() < refusedAt
        && !actor.isDead()
        && fleet.reaches(instance, hub)
        && fleet.net.openEnds(actor) == 0
        && dialledAt.getOrDefault(actor, 0L) == refusedAt) {
      world.fail("PR27", instance + " has not dialled its only hub again, 2 s after that was busy");
    }
  }
}
