package io.fencewire.service.reach;

import io.fencewire.api.PeerNetwork;
import io.fencewire.gossip.GossipOptions;
import io.fencewire.gossip.GossipVerticle;
import io.fencewire.peer.ListenAddress;
import io.fencewire.peer.PeerId;
import io.fencewire.peer.Transport;
import io.fencewire.protocol.identity.Ed25519Identity;
import io.fencewire.server.PeerServerVerticle;
import io.fencewire.server.ServerOptions;
import io.vertx.core.Future;
import io.vertx.core.Vertx;
import java.util.concurrent.TimeUnit;

/** A node that says to others what a test wants, where an honest one finds ways. */
record Outlaw(PeerNetwork network, PeerId identity, String address) {
  static Outlaw start(Vertx vertx, int key) {
    byte[] seed = new byte[32];
    seed[0] = (byte) key;
    Ed25519Identity identity = Ed25519Identity.fromSeed(seed);
    String name = "outlaw" + key;
    ServerOptions options =
        ServerOptions.at(new ListenAddress("127.0.0.1", 0)).withTransport(Transport.TLS);
    GossipOptions gossip = GossipOptions.of(options.profile().genesis().slice(0, 32));
    PeerServerVerticle server = new PeerServerVerticle(name, options, identity);
    await(vertx.deployVerticle(new GossipVerticle(name, gossip, identity, 1)));
    await(vertx.deployVerticle(server));
    return new Outlaw(
        PeerNetwork.of(vertx, name), identity.peerId(), server.listening().toString());
  }

  static <T> T await(Future<T> future) {
    try {
      return future.toCompletionStage().toCompletableFuture().get(30, TimeUnit.SECONDS);
    } catch (Exception problem) {
      throw new AssertionError(problem);
    }
  }
}
