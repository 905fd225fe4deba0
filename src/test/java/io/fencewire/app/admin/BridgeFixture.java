package io.fencewire.app.admin;

import static io.fencewire.Ear.await;

import io.fencewire.Fencewire;
import io.fencewire.FencewireOptions;
import io.fencewire.api.PeerNetwork;
import io.fencewire.options.AdminOptions;
import io.fencewire.storm.Patience;
import io.vertx.core.Vertx;
import io.vertx.core.buffer.Buffer;
import io.vertx.core.http.WebSocketClient;
import io.vertx.core.json.JsonObject;
import java.time.Duration;
import java.time.Instant;
import java.util.ArrayList;
import java.util.List;

/** A node with a cache of 2 MiB, and an admin port with the limits of a small heap. */
final class BridgeFixture implements AutoCloseable {
  final Vertx vertx = Vertx.vertx();
  final PeerNetwork network;
  final WebSocketClient clients = vertx.createWebSocketClient();
  final int port;
  final String deployment;
  private final AdminVerticle admin;
  private final Http http;
  private final List<BridgeClient> connected = new ArrayList<>();

  BridgeFixture(Duration timeout) {
    this(timeout, new FencewireOptions());
  }

  BridgeFixture(Duration timeout, FencewireOptions options) {
    network = await(Fencewire.start(vertx, options.setName("alpha").set("cache.maxBytes", "2MiB")))
        .network();
    admin = new AdminVerticle(
        AdminOptions.at(0), List.of("alpha"), new JsonObject(), timeout, 64 << 20);
    deployment = await(vertx.deployVerticle(admin));
    port = admin.port();
    http = new Http(vertx, port);
  }

  BridgeClient connect() {
    BridgeClient client = new BridgeClient(port);
    connected.add(client);
    return client;
  }

  void passSeconds(int seconds) {
    for (int left = seconds; left > 0; left--) {
      await(admin.tick(Instant.now()));
    }
  }

  void publish(String topic, String text) {
    await(network.publish(topic, Buffer.buffer(text)));
  }

  long gauge(String part, String name) {
    return http.get("/api/v1/figures")
        .json()
        .getJsonObject(part)
        .getJsonObject("gauges")
        .getLong(name);
  }

  void awaitGauge(String part, String name, long value) {
    Patience.until(
        () -> gauge(part, name) == value,
        () -> name + " is " + gauge(part, name) + ", not " + value);
  }

  void awaitCounter(String name, long value) {
    Patience.until(
        () -> http.get("/api/v1/figures")
                .json()
                .getJsonObject("admin")
                .getJsonObject("counters")
                .getLong(name)
            == value,
        () -> name + " is not " + value);
  }

  @Override
  public void close() {
    await(vertx.close());
    connected.forEach(BridgeClient::abort);
  }
}
