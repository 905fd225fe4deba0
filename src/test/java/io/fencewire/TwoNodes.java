package io.fencewire;

import static io.fencewire.Ear.await;

import io.fencewire.app.admin.AdminVerticle;
import io.fencewire.bus.NodeBus;
import io.fencewire.heartbeat.HeartbeatOptions;
import io.fencewire.options.AdminOptions;
import io.fencewire.options.NodeOptions;
import io.fencewire.peer.ListenAddress;
import io.fencewire.peer.PeerConnection;
import io.fencewire.peer.PeerEvent;
import io.fencewire.peer.PeerId;
import io.fencewire.protocol.identity.Ed25519Identity;
import io.fencewire.server.ServerOptions;
import io.vertx.core.Future;
import io.vertx.core.Vertx;
import io.vertx.core.json.JsonObject;
import java.time.Duration;
import java.util.List;

/** Two whole nodes in one Vert.x, alpha and beta, that do not dial by themselves. */
public final class TwoNodes implements AutoCloseable {
  private static final Duration PATIENCE = Duration.ofSeconds(15);

  public final Vertx vertx = Vertx.vertx();
  private final Ear events = Ear.at(new NodeBus(vertx, "alpha"), "fencewire.alpha.events");
  private final NodeVerticle alpha = node("alpha", 1);
  private final NodeVerticle beta = node("beta", 2);
  private final String betaDeployment;

  /** Deploys both. */
  public TwoNodes() {
    await(vertx.deployVerticle(alpha));
    betaDeployment = await(vertx.deployVerticle(beta));
  }

  /** Stops beta in good order. */
  public Future<Void> stopBeta() {
    return vertx.undeploy(betaDeployment);
  }

  /** Where beta listens. */
  public String betaAddress() {
    return beta.listening().toString();
  }

  /** The identity of alpha. */
  public PeerId alphaId() {
    return identity(1).peerId();
  }

  /** The identity of beta. */
  public PeerId betaId() {
    return identity(2).peerId();
  }

  /** Alpha's next connection to beta. */
  public PeerConnection nextConnection() {
    return events.next(PeerEvent.Connected.class).connection();
  }

  /** How alpha's next connection to beta ends. */
  public PeerEvent.Disconnected nextEnd() {
    return events.next(PeerEvent.Disconnected.class);
  }

  /** Opens an admin port for both; where it listens. */
  public ListenAddress openAdmin(JsonObject configuration) {
    AdminVerticle admin =
        new AdminVerticle(AdminOptions.at(0), List.of("alpha", "beta"), configuration);
    await(vertx.deployVerticle(admin));
    return new ListenAddress("127.0.0.1", admin.port());
  }

  @Override
  public void close() {
    await(vertx.close());
  }

  private static NodeVerticle node(String name, int key) {
    NodeOptions options = IdleNode.options(
        name,
        patient(ServerOptions.at(new ListenAddress("127.0.0.1", 0))),
        new HeartbeatOptions(Duration.ofMillis(50), 0));
    return new NodeVerticle(options, identity(key));
  }

  /** A busy machine may need longer for a handshake than a good network. */
  private static ServerOptions patient(ServerOptions server) {
    return server
        .withTime(ServerOptions.Time.DIAL, PATIENCE)
        .withTime(ServerOptions.Time.HANDSHAKE, PATIENCE);
  }

  private static Ed25519Identity identity(int key) {
    byte[] seed = new byte[32];
    seed[0] = (byte) key;
    return Ed25519Identity.fromSeed(seed);
  }
}
