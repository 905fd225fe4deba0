package io.fencewire.api;

import io.fencewire.api.client.EnvelopeCodec;
import io.fencewire.api.subscription.MessageSubscription;
import io.fencewire.bus.NodeBus;
import io.fencewire.sim.Actor;
import io.vertx.core.Vertx;
import io.vertx.core.buffer.Buffer;

/** Makes the stream of this room for the simulator: its clocks and its number are an actor's. */
public final class SimStream {
  private SimStream() {}

  /** The real stream, on simulated ground. */
  public static MessageStream<Buffer> of(Vertx vertx, NodeBus bus, String topic, Actor actor) {
    long id = actor.world().generator().nextLong();
    return new MessageStream<>(new MessageSubscription<>(
        vertx, bus, topic, null, EnvelopeCodec.BYTES, null, id, actor::nanoTime));
  }
}
