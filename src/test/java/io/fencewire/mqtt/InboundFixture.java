package io.fencewire.mqtt;

import io.fencewire.api.Envelope;
import io.fencewire.peer.MessageId;
import io.vertx.core.Future;
import io.vertx.core.buffer.Buffer;
import java.util.List;
import java.util.concurrent.Executor;
import java.util.function.Function;
import java.util.function.LongSupplier;

/** The inbound half of the MQTT bridge without its socket, for the simulator. */
public final class InboundFixture {
  private static final MqttRoute ROUTE = new MqttRoute(new MqttFilter("sensors/#"), "readings");

  private final InboundPublisher publisher;

  /** The function publishes a batch. */
  public InboundFixture(
      Function<List<Envelope<Buffer>>, List<Future<MessageId>>> node,
      Executor context,
      LongSupplier millis) {
    publisher = new InboundPublisher(
        (route, batch) -> node.apply(batch),
        route -> Future.succeededFuture(),
        context,
        (task, delay) -> {},
        millis,
        new LossReporter(millis),
        () -> {});
  }

  /** The broker has sent a message with QoS 1. */
  public void receive(Buffer body, Runnable acknowledgement) {
    publisher.add(ROUTE, Envelope.of(body).setKey("sensors/1"), body.length(), acknowledgement);
  }

  /** A new connection has begun, and the broker still has the session. */
  public void reconnect() {
    publisher.reconnect(true);
  }

  /** Call it every second. */
  public void tick() {
    publisher.tick();
  }
}
