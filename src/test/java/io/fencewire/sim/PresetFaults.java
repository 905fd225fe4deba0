package io.fencewire.sim;

import static io.fencewire.sim.ReplicaNetwork.MILLI;
import static io.fencewire.sim.ReplicaNetwork.SECOND;

import io.vertx.core.Promise;
import java.util.ArrayList;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Set;
import java.util.stream.Collectors;
import java.util.stream.Stream;

/**
 * The faults of the schedule {@code presets}. Each seed draws from only some kinds, so that it repeats and combines those.
 * Faults of one kind don't add up: the end of one ends all of that kind at its machine or link.
 */
final class PresetFaults {
  private static final long NEVER = 100_000 * SECOND;

  private final PresetFleet fleet;
  private final PresetLayout layout;
  private final World world;
  private final Choices choices;
  private final List<Fault> kinds = new ArrayList<>();
  private final List<Runnable> repairs = new ArrayList<>();
  private final Set<PresetHost> backedUp = new HashSet<>();

  private enum Fault {
    /** An orderly stop, a kill or a power cut. */
    OUTAGE,
    /** The link between a machine and a hub is cut. */
    CUT,
    /** The link between two hubs is cut. */
    HUB_LINK,
    /** A machine reaches nobody, or a site loses its uplink. */
    ISOLATION,
    SLOW_LINK,
    HUNG_DISK,
    FULL_DISK,
    WRONG_CLOCK,
    FREEZE,
    RESTORE,
    WIPE,
    /** The handlers of an instance don't return. */
    HUNG_HANDLER,
    /** All instances are down, so that the groups' shares fill up. */
    STOPPED_GROUPS,
    /** A hub restarts, and a crowd of devices takes most of its handshakes for a while. */
    CROWD,
    /** A machine dies or freezes, or its disk hangs, and that never ends. */
    NO_RETURN
  }

  PresetFaults(PresetFleet fleet, PresetLayout layout) {
    this.fleet = fleet;
    this.layout = layout;
    this.world = fleet.world;
    this.choices = world.choices();
    kinds.add(Fault.OUTAGE); // it is the most common one, so it may be there twice
    Stream.of(Fault.values()).filter(kind -> choices.oneIn(3)).forEach(kinds::add);
    world.note(703, () -> "faults: " + kinds);
  }

  /** Backs up about half of the machines, if this schedule restores any. */
  void backUp() {
    for (PresetHost host : fleet.hosts) {
      if (kinds.contains(Fault.RESTORE) && !host.isRetired() && choices.oneIn(2)) {
        host.backUp();
        backedUp.add(host);
      }
    }
  }

  /** Begins one fault. */
  void begin() {
    Fault kind = kinds.get(choices.pick(kinds.size()));
    PresetHost host = anyHost();
    switch (kind) {
      case OUTAGE -> takeDown(host);
      case CUT -> cutFromHub(host);
      case HUB_LINK -> cutFromHub(any(fleet.all(PresetHost.Kind.HUB)));
      case ISOLATION -> isolate(host);
      case SLOW_LINK -> slowDown(host);
      case HUNG_DISK -> until(() -> host.hangDisk(true), () -> host.hangDisk(false));
      case FULL_DISK -> until(() -> host.fillDisk(true), () -> host.fillDisk(false));
      case WRONG_CLOCK ->
        until(
            () -> host.skewClock(choices.among(3_600_000, -3_600_000, 240_000, -172_800_000)),
            () -> host.skewClock(0));
      case FREEZE -> host.freeze(choices.among(2, 8, 40) * SECOND);
      case RESTORE ->
        replaceDirectory(host, backedUp.contains(host) ? host::restore : () -> host.kill(false));
      case WIPE -> replaceDirectory(host, host::wipe);
      case HUNG_HANDLER -> hangHandlers(any(fleet.all(PresetHost.Kind.INSTANCE)));
      case STOPPED_GROUPS -> fleet.all(PresetHost.Kind.INSTANCE).forEach(this::takeDown);
      case CROWD -> restartInCrowd(any(fleet.all(PresetHost.Kind.HUB)));
      case NO_RETURN -> loseForGood(host);
    }
    fleet.changed();
  }

  /** Ends each fault that can end, or about two thirds of them. */
  void repair(boolean isAll) {
    for (Runnable repair : List.copyOf(repairs)) {
      if (isAll || !choices.oneIn(3)) {
        repairs.remove(repair);
        repair.run();
        fleet.changed();
      }
    }
  }

  private PresetHost any(List<PresetHost> hosts) {
    return hosts.get(choices.pick(hosts.size()));
  }

  /** Half of the faults hit a hub, and a quarter a device. */
  private PresetHost anyHost() {
    List<PresetHost> some = switch (choices.pick(4)) {
      case 0, 1 -> fleet.all(PresetHost.Kind.HUB);
      case 2 -> fleet.all(PresetHost.Kind.DEVICE);
      default -> List.of();
    };
    return any(
        some.isEmpty() ? fleet.hosts.stream().filter(host -> !host.isRetired()).toList() : some);
  }

  private void until(Runnable fault, Runnable repair) {
    fault.run();
    repairs.add(repair);
  }

  private void takeDown(PresetHost host) {
    int how = choices.pick(3);
    if (how == 0) {
      Promise<Void> stopped = Promise.promise();
      until(
          () -> host.stop(stopped::complete),
          () -> stopped.future().onSuccess(done -> host.start()));
    } else {
      until(() -> host.kill(how == 2), host::start);
    }
  }

  private void cutFromHub(PresetHost host) {
    List<PresetHost> hubs =
        fleet.all(PresetHost.Kind.HUB).stream().filter(hub -> !hub.equals(host)).toList();
    if (!hubs.isEmpty()) {
      cut(List.of(host), List.of(any(hubs)));
    }
  }

  private void isolate(PresetHost host) {
    boolean isSite = host.lan != null && choices.oneIn(2);
    Map<Boolean, List<PresetHost>> sides = fleet.hosts.stream()
        .collect(Collectors.partitioningBy(other ->
            other.address == host.address || (isSite && Objects.equals(other.lan, host.lan))));
    cut(sides.getOrDefault(true, List.of()), sides.getOrDefault(false, List.of()));
  }

  private void cut(List<PresetHost> side, List<PresetHost> others) {
    until(() -> setCut(side, others, true), () -> setCut(side, others, false));
  }

  private void setCut(List<PresetHost> side, List<PresetHost> others, boolean isCut) {
    world.note(757, () -> side + (isCut ? " can't reach " : " can again reach ") + others);
    for (PresetHost one : side) {
      others.stream()
          .filter(other -> other.address != one.address)
          .forEach(other -> fleet.net.cut(one.address, other.address, isCut));
    }
  }

  private void slowDown(PresetHost host) {
    SimNet.Uplink slow =
        new SimNet.Uplink(choices.among(60_000, 20_000), choices.among(10, 150) * MILLI);
    until(() -> shape(host, slow), () -> shape(host, layout.link(host.address)));
  }

  private void shape(PresetHost host, SimNet.Uplink link) {
    host.note(() -> "its link has " + link.bytesPerSecond() + " B/s");
    fleet.net.shape(host.address, link);
  }

  private void replaceDirectory(PresetHost host, Runnable replacement) {
    replacement.run();
    world.after(choices.among(1, 10) * SECOND, host::start);
  }

  private void restartInCrowd(PresetHost hub) {
    replaceDirectory(hub, () -> hub.kill(false));
    new HubCrowd(fleet, hub, (int) choices.among(1_000, 5_000)).begin();
  }

  private void hangHandlers(PresetHost instance) {
    instance.note(() -> "its handlers hang");
    until(
        () -> fleet.hangingInstances.add(instance), () -> fleet.hangingInstances.remove(instance));
  }

  private void loseForGood(PresetHost host) {
    if (!fleet.canDoWithout(host)) {
      return;
    }
    switch (choices.pick(3)) {
      case 0 -> host.kill(true);
      case 1 -> host.hangDisk(true);
      default -> host.freeze(NEVER);
    }
    host.retire();
  }
}
