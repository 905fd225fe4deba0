package io.fencewire.sim;

import static io.fencewire.sim.HubRoleNetwork.ORDERS;
import static io.fencewire.sim.HubRoleNetwork.ROLE;
import static io.fencewire.sim.ReplicaNetwork.SECOND;

import io.fencewire.api.PublishOptions;
import io.fencewire.api.PublishResult;
import io.fencewire.peer.MessageId;
import io.fencewire.peer.PeerId;
import io.fencewire.storage.journal.StorageRules;
import io.vertx.core.Future;
import java.time.Duration;
import java.util.ArrayList;
import java.util.HashSet;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Set;
import org.jspecify.annotations.Nullable;

/**
 * Devices name their replicas by a role, while each hub in turn is lost and replaced.
 * docs/internals/testing.md states the rules, HR1 to HR6.
 */
public final class HubRoleSchedule implements Schedule {
  private static final long DEVICE_RULE_BYTES = 48 << 10;

  /** A hub without power closes no connection. Those are given up only after 60 s. */
  private static final long FAILOVER_SECONDS = 30;

  @Override
  public String name() {
    return "roles";
  }

  @Override
  public @Nullable Violation run(Choices choices, Trace trace) {
    World world = new World(choices, trace);
    Run run = new Run(new HubRoleNetwork(world));
    List<Runnable> steps = List.of(
        run::start,
        run::expectTwoCopies,
        run::loseOneHub,
        run::bringSecondHub,
        run::expectTwoCopies,
        run::loseOneHub,
        run::loseLastHub);
    steps.stream().takeWhile(step -> world.violation() == null).forEach(Runnable::run);
    return world.violation();
  }

  private static PublishOptions twoCopies() {
    return new PublishOptions().setReplicaRole(ROLE.name()).setCopies(2).setMinCopies(1);
  }

  /** The state of one schedule. */
  private static final class Run {
    private final HubRoleNetwork net;
    private final World world;
    private final Choices choices;
    private final List<MessageId> withOneCopy = new ArrayList<>();
    private final Set<ReplicaHost> removed = new HashSet<>();

    private Run(HubRoleNetwork net) {
      this.net = net;
      this.world = net.world;
      this.choices = world.choices();
    }

    private void require(String rule, boolean holds, String otherwise) {
      if (!holds) {
        world.fail(rule, otherwise);
      }
    }

    private void start() {
      net.hubRules = switch (choices.pick(3)) {
        case 0 -> StorageRules.NONE;
        case 1 -> HubRoleNetwork.rule(1 << 20, null);
        default -> HubRoleNetwork.rule(1 << 20, List.of("billing"));
      };
      net.devices.forEach(device ->
          device.configure(device.journal.with(HubRoleNetwork.rule(DEVICE_RULE_BYTES, List.of()))));
      net.startHub(0);
      net.startHub(1);
      net.startDevices();
    }

    private int publish(ReplicaHost device) {
      return publish(device, twoCopies());
    }

    /** Each copy of a result is on the disk of a hub. */
    private int publish(ReplicaHost device, PublishOptions options) {
      Future<PublishResult> result = net.publish(device, options);
      if (!result.succeeded()) {
        world.fail("HR2", device + " can't publish: " + result);
        return 0;
      }
      MessageId id = result.result().id();
      long stored = net.runningHubs().stream()
          .filter(hub -> hub.storedIds(ORDERS).contains(id))
          .count();
      require(
          "HR1",
          result.result().copies() <= stored,
          device + " is told " + result.result() + ", but " + stored + " hubs have it");
      if (result.result().copies() == 1) {
        withOneCopy.add(id);
      }
      return result.result().copies();
    }

    private void expectTwoCopies() {
      for (ReplicaHost device : net.devices) {
        for (int i = 0; i < 3; i++) {
          require("HR1", publish(device) == 2, device + " gets one copy of two healthy hubs");
        }
      }
      List<PeerId> expected = net.hubs.stream()
          .filter(hub -> !removed.contains(hub))
          .map(SiteNetwork::id)
          .sorted()
          .toList();
      for (ReplicaHost host : net.replicas.hosts) {
        require(
            "HR4",
            host.app() == null || ROLE.hubs(net.state(host)).equals(expected),
            host + " knows other hubs than " + expected);
      }
    }

    /** The older hub goes, so that in the end no invitation of a device names a hub that runs. */
    private void loseOneHub() {
      net.runningHubs().get(0).crash(choices.oneIn(2));
      if (choices.oneIn(2)) {
        net.restart(net.replicas.hosts.get(choices.pick(3)));
      }
      net.run(choices.among(0, 20, 70));
      for (ReplicaHost device : net.devices) {
        long begun = world.now();
        publish(device, twoCopies().setTimeout(Duration.ofSeconds(90)));
        require(
            "HR5",
            world.now() - begun < FAILOVER_SECONDS * SECOND,
            device + " reaches the other hub only after " + (world.now() - begun) / SECOND + " s");
      }
      for (ReplicaHost device : net.devices) {
        int slow = 0;
        for (int i = 0; i < 12; i++) {
          long begun = world.now();
          publish(device);
          slow += world.now() - begun >= 3 * SECOND ? 1 : 0;
        }
        require(
            "HR2", slow <= 1, slow + " publishes of " + device + " wait for the hub that is down");
      }
    }

    /** The devices are off meanwhile, so only the other hub has their messages. */
    private void bringSecondHub() {
      net.run(2);
      List<ReplicaHost> others = List.of(net.gateway, net.directDevice, net.siteDevice);
      boolean areOff = choices.oneIn(2);
      if (areOff) {
        others.forEach(host -> host.crash(false));
      }
      ReplicaHost lost = net.hubs.get(0);
      switch (choices.pick(4)) {
        case 0 -> lost.start();
        case 1 -> {
          lost.loseFolder();
          lost.start();
        }
        default -> {
          net.startHub(2);
          if (choices.oneIn(2)) {
            net.remove(lost);
            removed.add(lost);
          }
        }
      }
      net.run(1);
      for (ReplicaHost hub : net.runningHubs()) {
        net.await(
            "HR3",
            60,
            () -> hub.storedIds(ORDERS).containsAll(withOneCopy),
            () -> hub + " lacks messages that have one copy");
      }
      if (areOff) {
        net.startDevices();
      }
      net.run(40);
    }

    /** Its successor takes its address. The devices have never met that one, and don't publish meanwhile. */
    private void loseLastHub() {
      ReplicaHost last = net.runningHubs().get(0);
      last.crash(true);
      Map<ReplicaHost, List<MessageId>> waiting = new LinkedHashMap<>();
      for (ReplicaHost device : net.devices) {
        waiting.put(device, net.fill(device, twoCopies()));
        if (choices.oneIn(2)) {
          net.restart(device);
        }
      }
      net.run(10);
      for (ReplicaHost device : net.devices) {
        String refusal = net.refusal(device, twoCopies());
        require(
            "HR6",
            refusal.contains("no copy at a node with the role 'hub'"),
            device + " is refused with: " + refusal);
        require(
            "HR6",
            device.storedIds(ORDERS).containsAll(waiting.getOrDefault(device, List.of())),
            device + " has freed messages that no hub has");
      }
      ReplicaHost next = net.startHub(last.address);
      waiting.forEach((device, ids) -> net.await(
          "HR6",
          180,
          () -> next.storedIds(ORDERS).containsAll(ids),
          () -> next + " lacks waiting messages of " + device + ": "
              + ids.stream()
                  .filter(id -> !next.storedIds(ORDERS).contains(id))
                  .map(MessageLedger::name)
                  .toList()));
      net.run(20);
      for (ReplicaHost device : net.devices) {
        Future<?> result = net.publish(device, new PublishOptions().setCopies(0));
        require("HR6", result.succeeded(), device + " frees nothing: " + result);
        publish(device);
      }
    }
  }
}
