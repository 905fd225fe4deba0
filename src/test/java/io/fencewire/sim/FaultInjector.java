package io.fencewire.sim;

import static io.fencewire.sim.ReplicaNetwork.MILLI;
import static io.fencewire.sim.ReplicaNetwork.SECOND;

import io.fencewire.sim.ReplicaNetwork.Fault;
import java.util.ArrayList;
import java.util.List;
import java.util.Objects;
import java.util.function.Consumer;

/** Injects the faults of a {@link ReplicaSchedule}. Each ends by itself, except for wrong clocks. */
final class FaultInjector {
  private final ReplicaNetwork network;
  private final World world;
  private final Choices choices;
  private final List<Consumer<ReplicaHost>> enabled = new ArrayList<>();

  FaultInjector(ReplicaNetwork network) {
    this.network = network;
    this.world = network.world;
    this.choices = world.choices();
    offer(Fault.PARTITION, this::partition);
    offer(Fault.RESET, this::reset);
    offer(Fault.CRASH, host -> crash(host, false));
    offer(Fault.POWER_CUT, this::cutPower);
    offer(Fault.RESTART, host -> host.stop(() -> world.after(duration(), host::start)));
    offer(Fault.LOST_FOLDER, this::loseFolder);
    offer(Fault.DAMAGE, ReplicaHost::damageRecord);
    offer(Fault.SLOW_LINK, this::slowLink);
    offer(Fault.WRONG_CLOCK, this::skewClock);
    offer(Fault.FREEZE, this::freeze);
  }

  private void offer(Fault fault, Consumer<ReplicaHost> action) {
    if (network.has(fault)) {
      enabled.add(action);
    }
  }

  /** Whether this schedule has any fault to inject. */
  boolean hasFaults() {
    return !enabled.isEmpty();
  }

  /** Injects one fault, if the host runs. */
  void inject(ReplicaHost host) {
    if (!enabled.isEmpty() && host.app() != null && !network.isHealed()) {
      enabled.get(choices.pick(enabled.size())).accept(host);
    }
  }

  /** A JVM pauses for so long that its cluster gives its locks away. */
  void split(ReplicaHost host) {
    if (host.app() != null && !network.isHealed()) {
      network.hosts.stream()
          .filter(one -> one.node.equals(host.node))
          .forEach(ReplicaHost::markSplit);
      host.freeze(7 * SECOND);
      world.after(5 * SECOND, host.node.cluster()::dropLocks);
    }
  }

  void heal() {
    world.note(704, () -> "no more faults");
    network.markHealed();
    for (ReplicaHost host : network.hosts) {
      host.folder.beforeFsync(null);
      host.skewClock(0);
    }
  }

  /** Shorter or longer than the timeouts of requests, and than the grace period of a replica. */
  private long duration() {
    return choices.among(100 * MILLI, SECOND, 7 * SECOND, 20 * SECOND, 45 * SECOND);
  }

  /** Cuts a host off, perhaps together with a second one. */
  private void partition(ReplicaHost host) {
    long nanos = choices.oneIn(8) ? 70 * SECOND : duration();
    List<ReplicaHost> side = List.of(host, choices.oneIn(3) ? network.anyHost() : host);
    host.note(() -> "is cut off with " + side.get(1) + " for " + nanos / MILLI + " ms");
    for (ReplicaHost one : side) {
      one.disturb(nanos);
      for (ReplicaHost other : network.hosts) {
        if (!side.contains(other)) {
          network.net.cut(one.address, other.address, true);
          world.after(nanos, () -> network.net.cut(one.address, other.address, false));
        }
      }
    }
    if (choices.oneIn(2)) {
      reset(host);
    }
  }

  private void reset(ReplicaHost host) {
    reset(network, host);
  }

  static void reset(ReplicaNetwork network, ReplicaHost host) {
    host.note(() -> "its connections are reset");
    host.disturb(0);
    for (SimEnd end : network.net.open()) {
      SimEnd other = end.other();
      if (end.host() == host.address && other != null) {
        end.resetArrives();
        other.resetArrives();
      }
    }
  }

  private void crash(ReplicaHost host, boolean isPowerCut) {
    host.crash(isPowerCut);
    world.after(duration(), host::start);
  }

  private void cutPower(ReplicaHost host) {
    if (choices.oneIn(2)) {
      host.folder.beforeFsync(() -> crash(host, true));
    } else {
      crash(host, true);
    }
  }

  private void loseFolder(ReplicaHost host) {
    crash(host, false);
    host.loseFolder();
  }

  private void slowLink(ReplicaHost host) {
    SimNet.Uplink slow = new SimNet.Uplink(
        network.scale * choices.among(32_000, 8_000, 2_000),
        choices.among(20 * MILLI, 300 * MILLI));
    long nanos = 10 * SECOND + duration();
    host.note(() -> "has " + slow + " for " + nanos / MILLI + " ms");
    if (slow.bytesPerSecond() < network.scale * 32_000L) {
      host.disturb(nanos + 10 * SECOND); // a listing may queue behind batches
    }
    network.net.shape(host.address, slow);
    world.after(nanos, () -> network.net.shape(host.address, ReplicaNetwork.NORMAL_LINK));
  }

  /** Never ten minutes ahead: tables would rightly hold such messages back. */
  private void skewClock(ReplicaHost host) {
    host.skewClock(choices.among(3_000, -3_000, 240_000, -240_000, -2 * 86_400_000L));
  }

  private void freeze(ReplicaHost host) {
    long nanos = duration();
    Objects.requireNonNull(host.app()).cursors.forEach(cursor -> cursor.busyFor(nanos));
    host.freeze(nanos);
  }
}
