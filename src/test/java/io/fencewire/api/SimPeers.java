package io.fencewire.api;

import io.fencewire.bus.NodeBus;
import io.fencewire.bus.RuntimeEnvironment;
import io.fencewire.bus.message.DirectMessage.Asked;
import io.fencewire.bus.message.DirectMessage.Handled;
import io.fencewire.bus.message.DirectMessage.Offered;
import io.fencewire.peer.PeerId;
import io.fencewire.protocol.wire.Bytes;
import io.fencewire.sim.Actor;
import io.vertx.core.Future;
import io.vertx.core.Handler;
import io.vertx.core.Vertx;
import io.vertx.core.buffer.Buffer;
import java.time.Duration;
import java.util.concurrent.atomic.AtomicLong;
import java.util.function.Function;

/** Requests and streams of this room for the simulator: their clock is an actor's. */
public final class SimPeers {
  /** Too little for all streams, and each world has its own: else its course would not be its own. */
  private static final long SPARE = 4 << 20;

  private final NodeBus bus;
  private final RequestClient requests;
  private final StreamClient streams;

  /** The real ones, on simulated ground. */
  public SimPeers(Vertx vertx, NodeBus bus, Actor actor) {
    ServerDirectory servers = new ServerDirectory(vertx.getOrCreateContext(), bus, actor::nanoTime);
    PeerDirectory peers = new PeerDirectory(vertx, bus, servers, actor::nanoTime);
    this.bus = bus;
    this.requests = new RequestClient(
        vertx,
        bus,
        peers,
        new DeadlineGuard(servers, RuntimeEnvironment.of(vertx)),
        actor::nanoTime);
    this.streams = new StreamClient(vertx, bus, peers, actor::nanoTime, new AtomicLong(SPARE));
  }

  /** Asks a peer. */
  public Future<Buffer> request(PeerId peer, String topic, Buffer body, Duration patience) {
    return requests.ask(peer, topic, body, patience);
  }

  /** Answers peers. */
  public void handle(String topic, Function<String, Future<String>> handler) {
    bus.listen(
        bus.addresses().handler(topic),
        Asked.class,
        message -> handler
            .apply(Buffer.buffer(message.body().body().toArray()).toString())
            .onSuccess(answer -> NodeBus.answer(
                message, new Handled(Bytes.wrap(Buffer.buffer(answer).getBytes()))))
            .onFailure(problem -> message.fail(500, problem.getMessage())));
  }

  /** Opens a stream. */
  public Future<PeerStream> open(PeerId peer, String topic) {
    return streams.open(peer, topic);
  }

  /** Takes the streams of peers. */
  public void take(String topic, Handler<PeerStream> taker) {
    bus.listen(
        bus.addresses().streams(topic), Offered.class, message -> streams.offered(message, taker));
  }
}
