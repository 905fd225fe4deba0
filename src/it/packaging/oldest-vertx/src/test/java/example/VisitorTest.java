package example;

import static org.junit.jupiter.api.Assertions.assertEquals;

import io.fencewire.api.EventBusBridge;
import io.fencewire.api.EventBusBridgeOptions;
import io.fencewire.junit5.FencewireTest;
import io.fencewire.junit5.Net;
import io.vertx.core.Future;
import io.vertx.core.buffer.Buffer;

/** The test kit runs on this Vert.x, too. */
class VisitorTest {
  @FencewireTest
  void isGreetedAfterACut(Net net) {
    net.await(net.node(0).network().handle("greet", who -> Future.succeededFuture(who.body())));
    net.cut(0, 1);
    net.awaitApart(0, 1);
    net.heal(0, 1);
    net.awaitConnected();

    Buffer name = Buffer.buffer("Ada");
    assertEquals(
        name, net.await(net.node(1).network().request(net.node(0).identity(), "greet", name)));
  }

  /** The bridge uses internals of Vert.x. */
  @FencewireTest
  void isGreetedOverTheEventBus(Net net) {
    net.await(
        net.node(0).network().handle("eventbus/greet", who -> Future.succeededFuture(who.body())));
    net.await(EventBusBridge.start(
        net.node(1).network(), new EventBusBridgeOptions().addOutbound("greet")));

    Buffer name = Buffer.buffer("Ada");
    assertEquals(name, net.await(net.vertx(1).eventBus().request("greet", name)).body());
  }
}
