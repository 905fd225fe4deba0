package io.fencewire.sim;

import static io.fencewire.sim.CustomerNetwork.NEWS;
import static io.fencewire.sim.CustomerNetwork.ORDERS;
import static io.fencewire.sim.CustomerNetwork.PRICES;
import static io.fencewire.sim.CustomerNetwork.SALES;
import static io.fencewire.sim.FleetSchedule.app;
import static io.fencewire.sim.ReplicaNetwork.SECOND;

import io.fencewire.api.Codec;
import io.fencewire.api.Key;
import io.fencewire.api.Latest;
import io.fencewire.api.PeerNetwork;
import io.fencewire.api.PublishOptions;
import io.fencewire.api.ReaderOptions;
import io.fencewire.api.TopicPattern;
import io.fencewire.peer.MessageId;
import io.fencewire.peer.SyncStatus;
import io.fencewire.sim.CustomerNetwork.Kind;
import io.vertx.core.Future;
import io.vertx.core.buffer.Buffer;
import java.util.Collections;
import java.util.HashSet;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Set;
import org.jspecify.annotations.Nullable;

/** Two customers share hubs while their rights change. docs/internals/testing.md states the rules, RR1 to RR3. */
public final class ReadRightsSchedule implements Schedule {
  @Override
  public String name() {
    return "reads";
  }

  @Override
  public @Nullable Violation run(Choices choices, Trace trace) {
    World world = new World(choices, trace);
    CustomerRun run = new CustomerRun(new CustomerNetwork(world));
    for (Runnable step : List.<Runnable>of(run.net::start, run::change, run::change, run::check)) {
      if (world.violation() == null) {
        step.run();
      }
    }
    return world.violation();
  }

  private static final class CustomerRun {
    private final CustomerNetwork net;
    private final World world;
    private final Choices choices;
    private final ReplicaHost hub;
    private final ReplicaHost office;
    private final ReplicaHost till;
    private final ReplicaHost south;
    private final Map<ReplicaHost, Set<MessageId>> handled = new LinkedHashMap<>();

    private CustomerRun(CustomerNetwork net) {
      this.net = net;
      world = net.world;
      choices = world.choices();
      int layout = choices.pick(5);
      hub = net.add("hub", layout == 4 ? Kind.TWO_JVMS : Kind.DEFAULT, "*", "*");
      ReplicaHost second = layout == 3
          ? net.add("second", Kind.DEFAULT, "*", "*", hub)
          : net.replicas.hosts.get(layout == 4 ? 1 : 0);
      office =
          net.add("office", choices.oneIn(2) ? Kind.GATEWAY : anyKind(), PRICES, "north/*", hub);
      till = net.add("till", anyKind(), ORDERS, PRICES, office.isGateway ? office : second);
      south = choices.oneIn(2)
          ? net.add("south", anyKind(), SALES, "south/*", second, office)
          : net.add("south", anyKind(), SALES, "south/*", second);
      net.replicas.net.hideFrom(till.address);
      for (int other = 0; office.isGateway && other < office.address; other++) {
        net.replicas.net.cut(till.address, other, true);
      }
      // A copy counts only in a JVM that uses the topic.
      second.onStart = app -> app.peers().replay(ORDERS).handler(message -> {});
      for (ReplicaHost host : List.of(hub, office, till, south)) {
        handled.put(host, new HashSet<>());
        host.memoryBytes = choices.among(1 << 20, 8 << 10);
        host.onStart = app -> read(host, app.peers());
      }
    }

    private Kind anyKind() {
      return choices.oneIn(2) ? Kind.EDGE : Kind.DEFAULT;
    }

    private void read(ReplicaHost host, PeerNetwork peers) {
      peers
          .topics(TopicPattern.of("*"))
          .read(
              "all",
              new ReaderOptions().setGapHandler(gap -> world.fail("RR2", host + " has " + gap)),
              message -> {
                handled.get(host).add(message.id());
                return Future.succeededFuture();
              })
          .onFailure(problem -> world.fail("crash", host + " can't read: " + problem));
    }

    private void publish() {
      net.publish(till, ORDERS);
      net.publish(office, PRICES);
      net.publish(south, SALES);
      net.publish(hub, NEWS);
    }

    private void change() {
      publish();
      ReplicaHost victim = List.of(office, till, south, hub).get(choices.pick(4));
      int fault = choices.pick(5);
      victim.dialled.forEach(
          peer -> net.replicas.net.cut(victim.address, peer.address, fault == 1));
      if (fault == 2) {
        FaultInjector.reset(net.replicas, victim);
      }
      String shared = choices.oneIn(2) ? NEWS : "none";
      net.setReads(office, "north/*", choices.oneIn(4) ? "*" : shared);
      net.setReads(till, PRICES, shared);
      net.setReads(south, "south/*", List.of("none", NEWS, "*").get(choices.pick(3)));
      net.announce(choices.oneIn(3) ? south : hub);
      publish();
      if (fault == 3 && !victim.node.cluster().isClustered()) {
        victim.crash(false);
        world.after(SECOND / 2, victim::start);
      }
      net.run(2);
      victim.dialled.forEach(peer -> net.replicas.net.cut(victim.address, peer.address, false));
    }

    private void check() {
      net.announce(hub); // a crash may have lost it
      publish();
      for (ReplicaHost host : handled.keySet()) {
        if (!net.await(() -> missing(host).isEmpty())) {
          world.fail("RR2", host + " lacks " + missing(host));
          return;
        }
      }
      Latest<Buffer> table = net.get(
          till,
          peers -> Future.succeededFuture(peers
              .topic(PRICES, Codec.<Buffer>of(body -> body, body -> body))
              .latest(body -> Key.of(String.valueOf(MessageLedger.serial(body))))));
      if (!net.await(() -> table.isComplete())
          || table.keys().size() != Collections.frequency(net.published.values(), PRICES)) {
        world.fail("RR3", "the table is incomplete or wrong");
        return;
      }
      net.get(
          till, peers -> peers.publish(ORDERS, net.newBody(till, ORDERS), new PublishOptions()));
      net.get(till, PeerNetwork::flush);
      for (ReplicaHost host : handled.keySet()) {
        if (!net.await(
            () -> net.call(host, PeerNetwork::syncStatus).map(SyncStatus::state).result()
                == SyncStatus.State.IN_SYNC)) {
          world.fail("RR3", host + " is not in sync");
        }
      }
      if (office.isGateway && net.relayedFrames == 0) {
        world.fail("RR3", "the till has not compared with a hub");
      }
    }

    private List<Map.Entry<MessageId, String>> missing(ReplicaHost host) {
      return net.published.entrySet().stream()
          .filter(
              one -> net.mayRead(host, one.getValue()) && !handled.get(host).contains(one.getKey()))
          .toList();
    }
  }
}
