package io.fencewire.sim;

import static io.fencewire.sim.FailoverTraffic.DOWN;
import static io.fencewire.sim.FailoverTraffic.UP;
import static io.fencewire.sim.FleetSchedule.app;
import static io.fencewire.sim.FleetSchedule.onApp;
import static io.fencewire.sim.SiteNetwork.id;

import io.fencewire.api.PeerNetwork;
import io.fencewire.api.PeerStatus;
import io.fencewire.peer.MessageId;
import io.fencewire.peer.PeerConnection;
import io.fencewire.peer.PeerEvent;
import io.fencewire.peer.PeerId;
import io.fencewire.sim.FailoverNetwork.Intruder;
import io.vertx.core.Future;
import io.vertx.core.buffer.Buffer;
import java.util.ArrayList;
import java.util.Collections;
import java.util.HashSet;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.function.LongSupplier;
import java.util.function.Predicate;
import org.jspecify.annotations.Nullable;

/** A site's gateways die, freeze, lose their uplink and return. docs/internals/testing.md states the rules, FO1 to FO7. */
public final class FailoverSchedule implements Schedule {
  @Override
  public String name() {
    return "failover";
  }

  @Override
  public @Nullable Violation run(Choices choices, Trace trace) {
    World world = new World(choices, trace);
    Run run = new Run(new FailoverNetwork(world));
    for (Runnable step : List.<Runnable>of(
        run::start,
        run::countBytes,
        run::failHub,
        run::failGateways,
        () -> run.heal(90),
        run::isolate,
        () -> run.heal(330), // each failure doubles the wait for a gateway, up to 5 minutes
        run::countBytes)) {
      if (world.violation() == null) {
        step.run();
      }
    }
    return world.violation();
  }

  private enum Fault {
    KILL,
    POWER_CUT,
    WIPE,
    FREEZE,
    UPLINK
  }

  private static final class Run {
    private static final long SECOND = ReplicaNetwork.SECOND;
    private static final long FREEZE_SECONDS = 100;

    private final FailoverNetwork site;
    private final FailoverTraffic traffic;
    private final World world;
    private final Choices choices;
    private final Map<ReplicaHost, Fault> faults = new LinkedHashMap<>();
    private final Set<PeerId> disturbed = new HashSet<>();
    private long thawedAt;
    private int replays;

    private Run(FailoverNetwork site) {
      this.site = site;
      this.traffic = new FailoverTraffic(site);
      this.world = site.world;
      this.choices = world.choices();
    }

    private void start() {
      for (ReplicaHost device : site.devices) {
        device.onStart = app -> app.peers().onEvent(event -> observe(device, event));
      }
      for (ReplicaHost host : site.network.hosts) {
        host.start();
        site.run(1);
      }
      traffic.open();
      traffic.tick();
      site.run(site.intruder == Intruder.NO_RELAY ? 45 : 15);
      awaitGateway(90);
    }

    /** FO5: a device closes only gateways that have failed. */
    private void observe(ReplicaHost device, PeerEvent event) {
      if (event instanceof PeerEvent.Connected connected) {
        device.note(() -> "is connected: " + connected.connection());
      } else if (event instanceof PeerEvent.Disconnected closed) {
        PeerId peer = closed.connection().peer();
        device.note(() -> "is disconnected: " + closed);
        boolean isGateway = site.gateways.stream().anyMatch(one -> id(one).equals(peer));
        site.require(
            "FO5",
            disturbed.contains(peer) || !isGateway,
            device + " has lost a healthy gateway: " + closed);
      }
    }

    private void awaitGateway(long seconds) {
      for (ReplicaHost device : site.devices) {
        awaitHealth(
            "FO4",
            device,
            seconds,
            health -> "gateway".equals(health.get("via"))
                && Integer.valueOf(site.gateways.size())
                        .compareTo((Integer) health.getOrDefault("gateways", 0))
                    <= 0);
      }
    }

    private void awaitHealth(
        String rule, ReplicaHost host, long seconds, Predicate<Map<String, Object>> test) {
      site.require(
          rule,
          site.runUntil(() -> test.test(site.health(host)), seconds),
          host + " shows " + site.health(host));
    }

    /** FO2: a message crosses the uplink once. */
    private void countBytes() {
      long before;
      int left = 12;
      do { // a gateway may still be fetching history
        before = site.down.bytes();
        site.run(10);
      } while (site.down.bytes() - before > 50_000 && --left > 0);
      count("downward", site.down, () -> traffic.burst(site.backend, DOWN));
      count("upward", site.up, () -> traffic.burst(site.devices.get(choices.pick(2)), UP));
      String topic = "orders.media" + ++replays;
      long size = traffic.burst(site.backend, topic);
      site.run(choices.among(5, 100));
      count("in a replay", site.down, () -> {
        site.devices.forEach(device -> traffic.replay(device, topic));
        return size;
      });
    }

    private void count(String what, SimNet.SharedLink link, LongSupplier send) {
      long before = link.bytes();
      long size = send.getAsLong();
      traffic.awaitDelivery(30);
      site.run(8);
      String result =
          "%d bytes took %d of the uplink %s".formatted(size, link.bytes() - before, what);
      world.note(709, () -> result);
      // On a slow link, a first pull may fetch two batches that gossip has queued too.
      long slack = link.bytesPerSecond() < 100_000 ? 80_000 : 0;
      site.require("FO2", link.bytes() - before <= size * 1.2 + slack, result);
    }

    /** The gateways use one hub at a time, and it may be this one. */
    private void failHub() {
      if (site.hubs.size() > 1) {
        traffic.setSteady(true);
        site.run(3);
        site.hubs.get(1).crash(choices.oneIn(2));
        site.run(5);
        traffic.awaitDelivery(35);
        site.hubs.get(1).start();
        site.run(10);
        traffic.awaitDelivery(25);
      }
    }

    /** The gateways fail one after the other, under load or on idle links. */
    private void failGateways() {
      boolean isIdle = choices.oneIn(3);
      List<ReplicaHost> victims = new ArrayList<>(site.gateways);
      if (choices.oneIn(4)) {
        Collections.reverse(victims);
      }
      for (ReplicaHost gateway : victims) {
        traffic.setSteady(!isIdle);
        site.run(5 + choices.pick(10));
        Fault fault = Fault.values()[choices.pick(Fault.values().length)];
        fail(gateway, fault);
        long since = world.now();
        site.run(isIdle ? choices.among(0, 5, 10) : 0);
        List<Future<MessageId>> copies =
            site.devices.stream().map(traffic::publishWithCopy).toList();
        site.runUntil(() -> copies.stream().allMatch(Future::isComplete), 120);
        long millis = (world.now() - since) / SimNet.MILLI;
        String result = "a hub's copy takes until " + millis + " ms after " + fault;
        world.note(709, () -> result);
        // Without its uplink a gateway first waits for its hub, and then the hub for the old
        // circuit.
        site.require("FO3", millis <= (fault == Fault.UPLINK ? 20_000 : 15_000), result);
        traffic.setSteady(true);
        site.run(3);
        traffic.awaitDelivery(25);
        checkLoss(gateway);
      }
    }

    private void fail(ReplicaHost gateway, Fault fault) {
      faults.put(gateway, fault);
      if (fault != Fault.UPLINK) {
        disturbed.add(id(gateway));
      }
      switch (fault) {
        case KILL -> gateway.crash(false);
        case POWER_CUT -> gateway.crash(true);
        case WIPE -> {
          gateway.crash(true);
          gateway.loseFolder();
        }
        case FREEZE -> {
          gateway.freeze(FREEZE_SECONDS * SECOND);
          thawedAt = world.now() + FREEZE_SECONDS * SECOND;
        }
        case UPLINK -> site.cutUplink(gateway, true);
      }
    }

    /** FO6: each device shows the lost gateway, and whether it uses the hubs. */
    private void checkLoss(ReplicaHost gateway) {
      boolean isFallback = faults.size() == site.gateways.size();
      boolean mayHaveThawed =
          faults.containsValue(Fault.FREEZE) && world.now() > thawedAt - 35 * SECOND;
      for (ReplicaHost device : mayHaveThawed ? List.<ReplicaHost>of() : site.devices) {
        awaitHealth(
            "FO6",
            device,
            30,
            health -> Boolean.valueOf(isFallback).equals(health.get("fallback"))
                && (Integer) health.getOrDefault("gatewaysLost", 0) >= faults.size()
                && String.valueOf(health.get("problem"))
                    .contains(SimNet.address(gateway.address).toString()));
      }
    }

    /** FO4: the devices return, and leave the hubs. That fails no request. */
    private void heal(long seconds) {
      site.run(16); // until the requests that a fault has hit are over
      long failed = traffic.failedRequests();
      faults.forEach((gateway, fault) -> {
        site.cutUplink(gateway, false);
        gateway.start();
      });
      faults.clear();
      world.runUntil(Math.max(thawedAt, world.now()));
      awaitGateway(seconds);
      traffic.awaitDelivery(25);
      site.run(20);
      traffic.setSteady(false);
      traffic.awaitDelivery(25);
      {
        site.require("FO4", traffic.failedRequests() == failed, "the return has failed requests");
        for (ReplicaHost device : site.devices) {
          site.require(
              "FO4",
              site.runUntil(() -> !isHubPeer(device), 90),
              device + " stays connected to a hub, and shows " + site.health(device));
        }
      }
      disturbed.clear();
    }

    /**
     * A connection that was made for requests is on another server than those to the gateways, and carries no gossip. A
     * connection also stays while circuits pass it.
     */
    private boolean isHubPeer(ReplicaHost device) {
      List<PeerConnection> direct =
          connections(device).stream().filter(one -> !one.address().isThrough()).toList();
      boolean hasOtherRelay = site.devices.stream()
          .flatMap(one -> connections(one).stream())
          .anyMatch(one -> one.address().isThrough()
              && site.gateways.stream()
                  .noneMatch(gateway -> id(gateway).equals(one.address().relay())));
      return !hasOtherRelay
          && direct.stream()
              .filter(one -> one.peer().equals(id(site.gateways.get(0))))
              .anyMatch(gateway -> direct.stream()
                  .anyMatch(one -> one.token().serverId().equals(gateway.token().serverId())
                      && site.hubs.stream().anyMatch(hub -> id(hub).equals(one.peer()))));
    }

    private List<PeerConnection> connections(ReplicaHost device) {
      Future<List<PeerStatus>> peers = site.call(device, PeerNetwork::peers);
      site.runUntil(peers::isComplete, 5);
      return peers.succeeded()
          ? peers.result().stream().map(PeerStatus::connection).toList()
          : List.of();
    }

    /** FO7: without gateways and uplink, discovered neighbours exchange messages and requests. */
    private void isolate() {
      if (!site.isDiscovered) {
        return;
      }
      ReplicaHost author = site.devices.get(0);
      ReplicaHost neighbour = site.devices.get(1);
      Set<MessageId> received = new HashSet<>();
      onApp(
          neighbour,
          () -> app(neighbour)
              .peers()
              .subscribe("orders.local")
              .exceptionHandler(traffic::failed)
              .handler(message -> received.add(message.id())));
      site.run(2);
      site.devices.forEach(device -> site.cutUplink(device, true));
      site.gateways.forEach(
          gateway -> fail(gateway, choices.oneIn(2) ? Fault.KILL : Fault.POWER_CUT));
      site.run(20);
      Future<MessageId> sent = site.call(
          author,
          peers -> peers.publish(
              "orders.local", site.network.ledger.newBody(id(author), "orders.local")));
      Future<Buffer> reply =
          site.call(author, peers -> peers.request(id(neighbour), "stock", Buffer.buffer("?")));
      site.require(
          "FO7",
          site.runUntil(() -> reply.succeeded() && received.contains(sent.result()), 10),
          "the neighbour has " + received + ", and replies " + reply);
      {
        awaitHealth(
            "FO6",
            author,
            10,
            health -> "none".equals(health.get("via"))
                && site.hubs.stream()
                    .allMatch(hub -> String.valueOf(health.get("problem"))
                        .contains(SimNet.address(hub.address).toString())));
      }
      site.devices.forEach(device -> site.cutUplink(device, false));
      traffic.setSteady(true);
    }
  }
}
