package io.fencewire.sim;

import static io.fencewire.sim.FleetSchedule.app;
import static io.fencewire.sim.ReplicaNetwork.MILLI;
import static io.fencewire.sim.ReplicaNetwork.SECOND;
import static org.assertj.core.api.Assertions.assertThat;

import io.fencewire.protocol.wire.TopicMessage;
import io.fencewire.storage.journal.JournalOptions;
import io.vertx.core.Future;
import io.vertx.core.buffer.Buffer;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Set;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

/** More nodes talk through a hub than it has circuits: 64, and 8 for one caller. */
@Tag("slow")
class RelayLimitTest {
  private static final int DEVICES_MAX = 72;
  private static final String INTERNAL = TopicMessage.OF_KEEPERS + "echo";
  private static final String SLOW_INTERNAL = TopicMessage.OF_KEEPERS + "slow";

  private final World world = new World(new SeededChoices(1), Trace.silent());
  private final ReplicaNetwork network = new ReplicaNetwork(world, 2 + DEVICES_MAX, Set.of());
  private final List<Future<Buffer>> replies = new ArrayList<>();

  @Test
  void aBackendPollsAllDevicesAndASlowRequestKeepsItsCircuit() {
    List<ReplicaHost> devices = start(20);
    ReplicaHost backend = network.hosts.get(1);

    request(0, backend, devices.get(0), "slow");
    for (int i = 1; i < 40; i++) {
      request(i * 250L * MILLI, backend, devices.get(1 + i % 19), "quick");
    }

    assertAnswered(40);
  }

  @Test
  void allDevicesCallOneBackend() {
    List<ReplicaHost> devices = start(DEVICES_MAX);

    devices.forEach(device -> request(0, device, network.hosts.get(1), "quick"));

    assertAnswered(DEVICES_MAX);
  }

  @Test
  void aRequestWaitsForACircuitUntilItsTimeout() {
    List<ReplicaHost> devices = takeAllCircuits();
    request(SECOND, network.hosts.get(1), devices.get(8), "quick", 12);
    assertAnswered(9);
  }

  @Test
  void aRequestThatGetsNoCircuitNamesTheLimit() {
    List<ReplicaHost> devices = takeAllCircuits();
    request(SECOND, network.hosts.get(1), devices.get(8), "quick", 5);
    world.runUntil(world.now() + 5_700 * MILLI);
    assertThat(replies.get(8).isComplete()).isFalse();

    world.runUntil(world.now() + 400 * MILLI);
    assertThat(replies.get(8).cause()).hasMessageContaining("relay.maxCircuits");
  }

  @Test
  void anInternalRequestGetsAReservedCircuit() {
    List<ReplicaHost> devices = takeAllCircuits();
    request(SECOND, network.hosts.get(1), devices.get(8), INTERNAL);
    world.runUntil(world.now() + 2 * SECOND);
    assertThat(replies.get(8).succeeded()).isTrue();
  }

  @Test
  void anApplicationGetsACircuitWhileInternalRequestsTakeAllThatTheyMay() {
    List<ReplicaHost> devices = takeAllInternalCircuits(SLOW_INTERNAL);
    ReplicaHost backend = network.hosts.get(1);
    world.runUntil(world.now() + 2 * SECOND);
    replies.clear();

    request(0, devices.get(0), backend, "quick");
    request(0, backend, devices.get(20), "quick");
    world.runUntil(world.now() + 2 * SECOND);

    assertThat(replies).hasSize(2).allMatch(Future::succeeded);
  }

  @Test
  void anApplicationDoesNotWaitForInternalCircuitsThatTheirEndsKeep() {
    List<ReplicaHost> devices = takeAllInternalCircuits(INTERNAL);
    ReplicaHost backend = network.hosts.get(1);
    devices.subList(0, 8).forEach(device -> request(SECOND, device, backend, "quick"));

    request(2 * SECOND, devices.get(8), backend, "quick");
    world.runUntil(world.now() + 3 * SECOND);

    assertThat(replies).hasSize(DEVICES_MAX + 9).allMatch(Future::succeeded);
  }

  @Test
  void internalRequestsGetTheLimitAndTheirReserve() {
    takeAllInternalCircuits(SLOW_INTERNAL);
    world.runUntil(world.now() + 14 * SECOND);
    assertThat(replies).hasSize(DEVICES_MAX).allMatch(Future::succeeded);
  }

  @Test
  void slowRequestsToAllDevicesTakeTurns() {
    start(40).forEach(device -> request(0, network.hosts.get(1), device, "slow", 65));
    world.runUntil(world.now() + 40 * SECOND);
    assertAnswered(40);
  }

  private List<ReplicaHost> takeAllInternalCircuits(String topic) {
    List<ReplicaHost> devices = start(DEVICES_MAX);
    for (int i = 0; i < DEVICES_MAX; i++) {
      request(0, devices.get(i), devices.get((i + 1) % DEVICES_MAX), topic);
    }
    return devices;
  }

  private List<ReplicaHost> takeAllCircuits() {
    List<ReplicaHost> devices = start(9);
    devices.subList(0, 8).forEach(device -> request(0, network.hosts.get(1), device, "slow"));
    return devices;
  }

  private List<ReplicaHost> start(int devices) {
    network.net.hideFrom(1);
    network.inboundMax = 100;
    for (int i = 0; i < 2 + devices; i++) {
      ReplicaHost host = FleetSchedule.add(network, i > 0, JournalOptions.NONE);
      host.plan = new ReplicaApp.Plan(List.of(), List.of(), List.of());
      host.onStart = app -> {
        var _ = Future.all(
            app.peers().handle(INTERNAL, request -> Future.succeededFuture(request.body())),
            app.peers()
                .handle(SLOW_INTERNAL, request -> app.vertx().timer(10_000).map(request.body())),
            app.peers().handle("quick", request -> Future.succeededFuture(request.body())),
            app.peers().handle("slow", request -> app.vertx().timer(10_000).map(request.body())));
      };
      host.start();
    }
    world.runUntil(10 * SECOND);
    return network.hosts.subList(2, 2 + devices);
  }

  private void request(long delay, ReplicaHost from, ReplicaHost to, String topic) {
    request(delay, from, to, topic, 15);
  }

  private void request(long delay, ReplicaHost from, ReplicaHost to, String topic, int seconds) {
    app(from)
        .after(
            delay,
            () -> replies.add(app(from)
                .peers()
                .request(
                    to.node.identity().peerId(),
                    topic,
                    Buffer.buffer("?"),
                    Duration.ofSeconds(seconds))));
  }

  private void assertAnswered(int count) {
    world.runUntil(world.now() + 25 * SECOND);
    assertThat(world.violation()).isNull();
    assertThat(replies).hasSize(count).allMatch(Future::succeeded);
  }
}
