package io.fencewire.sim;

import static io.fencewire.sim.FleetSchedule.app;
import static io.fencewire.sim.ReplicaNetwork.MILLI;
import static io.fencewire.sim.ReplicaNetwork.SECOND;

import io.fencewire.api.GroupStatus;
import io.fencewire.peer.MessageId;
import io.fencewire.sim.CustomerNetwork.Kind;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import org.jspecify.annotations.Nullable;

/** A group on hubs that fail, split and are restored. docs/internals/testing.md states the rules, SB1 to SB4. */
public final class StandbySchedule implements Schedule {
  @Override
  public String name() {
    return "standby";
  }

  @Override
  public @Nullable Violation run(Choices choices, Trace trace) {
    World world = new World(choices, trace);
    new StandbyRun(world).run();
    return world.violation();
  }

  private static final class StandbyRun {
    private static final long FAULTS_END = 30 * SECOND;

    private final World world;
    private final Choices choices;
    private final StandbyNetwork site;
    // Its hubs are only stopped and started, one at a time.
    private final boolean isCalm;
    // Two copies survive the loss of one directory, so only this hub loses any.
    private final ReplicaHost fragile;
    // How often each order was handled before the last successful seek.
    private final Map<MessageId, Integer> sought = new HashMap<>();
    private long calmAt;
    private boolean hasLostData;

    private StandbyRun(World world) {
      this.world = world;
      choices = world.choices();
      isCalm = choices.oneIn(5);
      List<Kind> kinds = new ArrayList<>(
          List.of(Kind.DEFAULT, !isCalm && choices.oneIn(8) ? Kind.TWO_JVMS : Kind.DEFAULT));
      if (choices.oneIn(4)) {
        kinds.add(Kind.DEFAULT);
      }
      site = new StandbyNetwork(world, kinds, choices.oneIn(2));
      site.callMillis = choices.among(5, 200);
      fragile = any(
          site.hubs.stream().filter(hub -> !hub.node.cluster().isClustered()).toList());
      if (choices.oneIn(2)) {
        site.hubs.forEach(
            hub -> site.net.refuse(hub, StandbyNetwork.TOPIC, 1 << 20, StandbyNetwork.GROUP));
        site.padding = (int) choices.among(0, 20_000);
      }
      if (choices.oneIn(3)) {
        any(site.hubs).skewClock(choices.among(-3_600_000, 3_600_000));
      }
    }

    private <T> T any(List<T> all) {
      return all.get(choices.pick(all.size()));
    }

    private void run() {
      site.net.start();
      fragile.backUp();
      for (int left = 40; left > 0; left--) {
        boolean isPoisoned = choices.oneIn(10);
        world.after(choices.pick(26_000) * MILLI, () -> site.publish(2, isPoisoned));
      }
      for (int left = 4; left > 0; left--) {
        world.after(choices.pick(24_000) * MILLI, this::disturb);
      }
      world.runUntil(FAULTS_END);
      while (world.violation() == null
          && (world.now() < calmAt || site.hubs.stream().anyMatch(hub -> hub.app() == null))) {
        site.net.run(1);
      }
      site.net.run(10);
      List<ReplicaHost> active = site.active();
      if (active.size() > 1) {
        world.fail(
            "SB3",
            active + " deliver 10 s after the last fault: "
                + active.stream().map(site::status).toList());
      }
      finish();
    }

    private void finish() {
      String missing = missing();
      for (long end = world.now() + 150 * SECOND;
          !missing.isEmpty() && world.violation() == null;
          missing = missing()) {
        site.net.run(1);
        if (world.now() > end) {
          world.fail(site.isAllHandled() ? "SB2" : "SB1", missing);
        }
      }
      if (isCalm && site.repeats() > 0) {
        world.fail(
            "SB4",
            site.repeats() + " messages were repeated, though each hub has handed the group over");
      }
    }

    /** What is not yet as it must be in the end. */
    private String missing() {
      if (!site.isAllHandled()) {
        return "these orders are not handled: "
            + site.orders.stream()
                .filter(one -> !site.handled.containsKey(one))
                .map(MessageLedger::name)
                .toList();
      }
      if (sought.entrySet().stream()
          .anyMatch(one -> site.orders.contains(one.getKey())
              && one.getValue().equals(site.handled.get(one.getKey())))) {
        return "a seek has succeeded, but has not delivered all orders again";
      }
      for (ReplicaHost hub : site.hubs) {
        GroupStatus status = site.status(hub);
        if (status == null
            || status.lag() > 0
            || !status.hubs().stream().allMatch(GroupStatus.Hub::isReplicating)) {
          return hub + " has " + status;
        }
        if (!site.letters(hub).containsAll(site.poisoned)) {
          return hub + " has the dead letters " + site.letters(hub) + " of " + site.poisoned;
        }
      }
      return site.active().size() == 1 ? "" : site.active() + " deliver";
    }

    private void disturb() {
      ReplicaHost hub = any(site.hubs);
      if (hub.app() == null || (isCalm && world.now() < calmAt)) {
        return;
      }
      long nanos = choices.among(100, 2_000, 9_000, 16_000) * MILLI;
      calmAt = Math.max(calmAt, world.now() + nanos + (isCalm ? 8 * SECOND : 0));
      switch (isCalm ? 0 : choices.pick(9)) {
        case 0 -> hub.stop(() -> world.after(nanos, hub::start));
        case 1 -> {
          hub.crash(choices.oneIn(2));
          world.after(nanos, hub::start);
        }
        case 2 -> hub.freeze(nanos);
        case 3 -> partition(hub, site.net.replicas.hosts, nanos);
        case 4 -> partition(hub, site.workers, nanos);
        case 5 -> { // each side keeps an instance
          ReplicaHost worker = site.workers.get(0);
          partition(hub, site.hubs, nanos);
          partition(hub, List.of(site.workers.get(1)), nanos);
          partition(
              worker,
              site.hubs.stream().filter(other -> !other.node.equals(hub.node)).toList(),
              nanos);
        }
        case 6 -> loseData(nanos);
        case 7 -> {
          if (fragile.app() != null) {
            fragile.backUp();
          }
        }
        default -> app(hub).after(0, () -> seek(hub));
      }
    }

    private void partition(ReplicaHost host, List<ReplicaHost> others, long nanos) {
      host.disturb(nanos);
      site.cut(host, others, true);
      world.after(nanos, () -> site.cut(host, others, false));
    }

    /** It happens once, because a hub needs time to get its copies back. */
    private void loseData(long nanos) {
      if (fragile.app() == null || hasLostData) {
        return;
      }
      hasLostData = true;
      if (choices.oneIn(2)) {
        fragile.restore();
      } else {
        fragile.crash(true);
        fragile.loseFolder();
        world.after(nanos, fragile::start);
      }
    }

    /** A seek may be refused. One that succeeds delivers again what is still stored. */
    private void seek(ReplicaHost hub) {
      Map<MessageId, Integer> before = new HashMap<>(site.handled);
      app(hub)
          .peers()
          .reader(StandbyNetwork.TOPIC, StandbyNetwork.GROUP)
          .seekToStart()
          .onSuccess(done -> sought.putAll(site.padding == 0 ? before : Map.of()))
          .onFailure(problem -> hub.note(problem::getMessage));
    }
  }
}
