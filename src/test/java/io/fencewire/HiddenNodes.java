package io.fencewire;

import static io.fencewire.Ear.await;

import io.fencewire.app.admin.AdminVerticle;
import io.fencewire.options.AdminOptions;
import io.fencewire.peer.ListenAddress;
import io.vertx.core.Future;
import io.vertx.core.Vertx;
import io.vertx.core.buffer.Buffer;
import io.vertx.core.json.JsonObject;
import java.util.List;

/**
 * A hub, and two nodes that are connected to it alone and that nobody can dial: alice and bob. They
 * answer on the topic "sum".
 */
public final class HiddenNodes implements AutoCloseable {
  public final Vertx vertx = Vertx.vertx();
  public final Node hub;
  public final Node alice;
  public final Node bob;

  /** All three with the defaults. */
  public HiddenNodes() {
    this(new JsonObject(), new JsonObject());
  }

  /** With these wishes for the hub, and for alice. */
  public HiddenNodes(JsonObject forHub, JsonObject forAlice) {
    hub = await(Fencewire.start(vertx, new FencewireOptions(forHub).setName("hub")));
    alice = hidden("alice", forAlice);
    bob = hidden("bob", new JsonObject());
  }

  private Node hidden(String name, JsonObject wishes) {
    Node node = await(Fencewire.start(
        vertx,
        new FencewireOptions(wishes)
            .setName(name)
            .setBootstrap(hub.address())
            .set("peers.inbound", 0)
            .set("peers.outbound", 1)));
    await(node.network().connect(hub.address()));
    await(node.network()
        .handle("sum", request -> Future.succeededFuture(Buffer.buffer(name + ": 42"))));
    return node;
  }

  /** Alice asks bob. */
  public Future<String> ask() {
    return alice
        .network()
        .request(bob.identity(), "sum", Buffer.buffer("6 * 7"))
        .map(Buffer::toString);
  }

  /** Opens an admin port for all, of which alice is the first; where it listens. */
  public ListenAddress openAdmin() {
    AdminVerticle admin =
        new AdminVerticle(AdminOptions.at(0), List.of("alice", "bob", "hub"), new JsonObject());
    await(vertx.deployVerticle(admin));
    return new ListenAddress("127.0.0.1", admin.port());
  }

  @Override
  public void close() {
    await(vertx.close());
  }
}
