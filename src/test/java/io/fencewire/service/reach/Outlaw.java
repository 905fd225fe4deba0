package io.fencewire.service.reach;

import static org.assertj.core.api.Assertions.assertThat;

import io.fencewire.api.PeerNetwork;
import io.fencewire.api.PeerStream;
import io.fencewire.gossip.GossipOptions;
import io.fencewire.gossip.GossipVerticle;
import io.fencewire.peer.ListenAddress;
import io.fencewire.peer.PeerId;
import io.fencewire.peer.Transport;
import io.fencewire.protocol.identity.Ed25519Identity;
import io.fencewire.server.PeerServerVerticle;
import io.fencewire.server.RelayCircuit;
import io.fencewire.server.ServerOptions;
import io.vertx.core.Future;
import io.vertx.core.Vertx;
import io.vertx.core.buffer.Buffer;
import java.util.SplittableRandom;
import java.util.concurrent.TimeUnit;
import java.util.function.UnaryOperator;

/** A node that says to others what a test wants, where an honest one finds ways. */
record Outlaw(PeerNetwork network, PeerId identity, String address, PeerServerVerticle relayed) {
  static Outlaw start(Vertx vertx, int key) {
    return start(vertx, "outlaw" + key, key, options -> options);
  }

  /** One with the identity of another, as a second JVM of a node has. */
  static Outlaw startSecondJvm(Vertx vertx, int key) {
    return start(vertx, "second" + key, key, options -> options);
  }

  /** One that accepts no direct connection. */
  static Outlaw startUndialable(Vertx vertx, int key) {
    return start(vertx, "outlaw" + key, key, options -> options.withInbound(0));
  }

  private static Outlaw start(
      Vertx vertx, String name, int key, UnaryOperator<ServerOptions> listener) {
    byte[] seed = new byte[32];
    seed[0] = (byte) key;
    Ed25519Identity identity = Ed25519Identity.fromSeed(seed);

    ServerOptions options =
        ServerOptions.at(new ListenAddress("127.0.0.1", 0)).withTransport(Transport.TLS);
    GossipOptions gossip = GossipOptions.of(options.profile().genesis().slice(0, 32));
    PeerServerVerticle server = new PeerServerVerticle(name, listener.apply(options), identity);
    await(vertx.deployVerticle(new GossipVerticle(
        name,
        gossip,
        identity,
        1,
        null,
        new SplittableRandom(),
        System::nanoTime,
        System::currentTimeMillis)));
    await(vertx.deployVerticle(server));
    return new Outlaw(
        PeerNetwork.of(vertx, name),
        identity.peerId(),
        server.listening().toString(),
        PeerServerVerticle.forGuests(name, options, identity, ServerOptions.Purpose.RELAYED));
  }

  /** Makes its one relayed connection. */
  void connectThrough(Vertx vertx, PeerId relay, PeerId peer) {
    await(vertx.deployVerticle(relayed));
    PeerStream stream = await(network.openStream(relay, ReachVerticle.PASS));
    await(stream.write(Buffer.buffer(peer.toBytes())));
    Runnable close = () -> stream.reset(0);
    assertThat(await(relayed.connect(new RelayCircuit(stream, stream, close, close), relay, peer))
            .refusal())
        .isNull();
  }

  static <T> T await(Future<T> future) {
    try {
      return future.toCompletionStage().toCompletableFuture().get(30, TimeUnit.SECONDS);
    } catch (Exception problem) {
      throw new AssertionError(problem);
    }
  }
}
