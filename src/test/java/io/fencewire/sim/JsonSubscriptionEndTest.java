package io.fencewire.sim;

import static io.fencewire.sim.FleetSchedule.app;
import static io.fencewire.sim.FleetSchedule.onApp;
import static io.fencewire.sim.ReplicaNetwork.SECOND;
import static org.assertj.core.api.Assertions.assertThat;

import io.fencewire.api.JsonGateway;
import io.fencewire.storage.journal.JournalOptions;
import io.vertx.core.Future;
import io.vertx.core.Vertx;
import io.vertx.core.eventbus.DeliveryOptions;
import io.vertx.core.json.JsonObject;
import java.util.ArrayList;
import java.util.HashSet;
import java.util.List;
import java.util.Set;
import java.util.concurrent.Callable;
import org.junit.jupiter.api.Assertions;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/** A consumer on the event bus can outlive its node, and has no socket that closes. */
class JsonSubscriptionEndTest {
  private final World world = new World(new SeededChoices(1), Trace.silent());
  private final ReplicaHost host =
      FleetSchedule.add(new ReplicaNetwork(world, 1, Set.of()), false, JournalOptions.NONE);

  @ParameterizedTest
  @ValueSource(booleans = {false, true})
  void itIsToldWhenTheGatewayStops(boolean isNamed) {
    host.plan = new ReplicaApp.Plan(List.of(), List.of(), List.of());
    host.start();
    world.runUntil(world.now() + 5 * SECOND);
    Vertx vertx = app(host).vertx();
    JsonGateway gateway = new JsonGateway(host.node.name());
    JsonObject command = JsonObject.of("do", "subscribe", "topic", "prices");
    List<Object> received = new ArrayList<>();

    call(() -> gateway.deploy(vertx.getOrCreateContext()));
    // The node has a gateway of its own at that address, and each command goes to either.
    Set<String> addresses = new HashSet<>();
    for (int left = 20; left > 0; left--) {
      call(() -> vertx
          .eventBus()
          .<JsonObject>request(
              "fencewire." + host.node.name() + ".json",
              isNamed ? command.put("as", "board") : command,
              new DeliveryOptions())
          .map(reply -> reply.body().getString("address"))
          .onSuccess(address -> {
            if (addresses.add(address)) {
              vertx.eventBus().consumer(address, message -> received.add(message.body()));
            }
          }));
    }
    call(() -> gateway.undeploy(vertx.getOrCreateContext()));

    assertThat(received)
        .containsExactly(JsonObject.of(
            "topic", "prices", "error", "the subscription has ended: the node has stopped"));
  }

  private void call(Callable<Future<?>> action) {
    List<Future<?>> results = new ArrayList<>();
    onApp(host, () -> results.add(Assertions.assertDoesNotThrow(action::call)));
    world.runUntil(world.now() + SECOND);
    assertThat(world.violation()).isNull();
    assertThat(results).singleElement().matches(Future::succeeded);
  }
}
