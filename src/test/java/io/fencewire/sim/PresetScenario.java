package io.fencewire.sim;

import static io.fencewire.sim.ReplicaNetwork.SECOND;
import static org.assertj.core.api.Assertions.assertThat;

import io.fencewire.peer.PeerId;
import io.vertx.core.Future;
import io.vertx.core.Promise;
import java.util.ArrayList;
import java.util.List;
import java.util.Objects;
import java.util.function.BooleanSupplier;
import java.util.function.Consumer;
import java.util.function.Function;
import org.jspecify.annotations.Nullable;

/** The machines of the schedule {@code presets} for a direct test: usually two hubs with the group {@code billing}, an office and an instance. */
final class PresetScenario implements AutoCloseable {

  final World world;
  final PresetFleet fleet;
  final PresetLayout layout;
  final List<PresetHost> hubs = new ArrayList<>();
  final PresetHost office;
  final PresetHost instance;
  final ConsumerHistory billing =
      new ConsumerHistory(PresetTopic.BILLING, PresetTopic.ORDERS, null);
  private final Silence silence = new Silence();

  PresetScenario(boolean isPrivate) {
    this(isPrivate, PresetFleet.ADDRESSES);
  }

  PresetScenario(boolean isPrivate, int addresses) {
    this(isPrivate, addresses, 1);
  }

  PresetScenario(boolean isPrivate, int addresses, long seed) {
    this(isPrivate, addresses, seed, 2);
  }

  PresetScenario(boolean isPrivate, int addresses, long seed, int hubCount) {
    world = new World(new SeededChoices(seed), Trace.silent());
    fleet = new PresetFleet(world, isPrivate, addresses);
    layout = new PresetLayout(fleet);
    fleet.ledger.consumers.add(billing);
    for (int address = 0; address < hubCount; address++) {
      hubs.add(layout.add(PresetHost.Kind.HUB, "hub" + address, address, null));
    }
    hubs.forEach(hub -> hub.groups.add(billing.name));
    office = layout.addHidden(PresetHost.Kind.OFFICE, "office", null);
    instance = layout.addHidden(PresetHost.Kind.INSTANCE, "instance", null);
  }

  /** Adds a device or a gateway. Call it before {@link #start}. */
  PresetHost add(PresetHost.Kind kind, @Nullable SimLan lan) {
    return layout.addHidden(kind, "node" + fleet.hosts.size(), lan);
  }

  /** Starts all machines, and gives them time to settle. */
  void start() {
    start(host -> {});
  }

  /** The same after a change to the configuration of each. */
  void start(Consumer<PresetHost> change) {
    layout.configureAll();
    fleet.hosts.forEach(change);
    fleet.hosts.forEach(PresetHost::start);
    run(30);
  }

  void run(long seconds) {
    world.runUntil(world.now() + seconds * SECOND);
  }

  /** Runs until a condition holds, which must be within so many seconds. */
  void expectWithin(long seconds, String what, BooleanSupplier condition) {
    long end = world.now() + seconds * SECOND;
    while (world.now() < end && !condition.getAsBoolean()) {
      world.runUntil(world.now() + SECOND / 4);
    }
    assertThat(condition.getAsBoolean()).as("%s within %d s", what, seconds).isTrue();
  }

  /** Runs an action of an application until it has ended. */
  <T> Future<T> call(PresetHost host, Function<PresetApplication, Future<T>> action) {
    Promise<T> result = Promise.promise();
    PresetApplication application = Objects.requireNonNull(host.application());
    application.run(() -> action.apply(application).onComplete(result));
    expectWithin(120, "a call of " + host + " ends", result.future()::isComplete);
    return result.future();
  }

  /** Begins to publish a small message. The ledger has it once it is accepted. */
  Publication send(PresetHost author, PresetTopic topic) {
    Publication item = fleet.ledger.create(author, topic, 500, false, world.now());
    author.onApplication(application -> application.publish(item, false));
    return item;
  }

  /** A device publishes an order on each of so many topics, waits until the group has handled them, and restarts. */
  List<Publication> finishLogs(PresetHost device, int count) {
    List<Publication> orders = new ArrayList<>();
    for (int topic = 0; topic < count; topic++) {
      Publication order = fleet.ledger.create(device, PresetTopic.ORDERS, 20, false, world.now());
      String name = PresetTopic.ORDERS.of(device.member) + "/" + topic;
      device.onApplication(application -> application.publish(order, name, false));
      orders.add(order);
    }
    expectWithin(
        120,
        "the orders are handled",
        () -> orders.stream()
            .allMatch(one -> one.acceptedAt() != Long.MAX_VALUE && billing.isDoneWith(one)));
    run(3);
    restart(device);
    return orders;
  }

  void restart(PresetHost host) {
    host.stop(host::start);
    run(10);
  }

  void cut(PresetHost one, PresetHost other, boolean isCut) {
    fleet.net.cut(one.address, other.address, isCut);
  }

  @Override
  public void close() {
    silence.close();
    assertThat(world.violation()).isNull();
  }

  /** The hubs to which a node has a direct connection. */
  List<PresetHost> hubsOf(PresetHost node) {
    List<PeerId> peers = call(node, application -> application.peers.peers()).result().stream()
        .filter(peer -> !peer.connection().address().isThrough())
        .map(peer -> peer.connection().peer())
        .toList();
    return hubs.stream().filter(hub -> peers.contains(hub.id())).toList();
  }
}
