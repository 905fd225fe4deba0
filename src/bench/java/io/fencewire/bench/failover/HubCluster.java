package io.fencewire.bench.failover;

import io.fencewire.Fencewire;
import io.fencewire.FencewireOptions;
import io.fencewire.NetworkOwner;
import io.fencewire.api.ConsumerOptions;
import io.fencewire.api.Envelope;
import io.fencewire.api.OwnerOptions;
import io.fencewire.api.PeerNetwork;
import io.fencewire.api.PublishOptions;
import io.fencewire.api.Topic;
import io.vertx.core.Future;
import io.vertx.core.Vertx;
import io.vertx.core.buffer.Buffer;
import io.vertx.core.json.JsonArray;
import io.vertx.core.json.JsonObject;
import java.io.IOException;
import java.net.URI;
import java.net.http.HttpClient;
import java.net.http.HttpRequest;
import java.net.http.HttpResponse;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.concurrent.CompletionStage;
import java.util.function.LongConsumer;
import org.jspecify.annotations.Nullable;

/** Two hubs of a private network, which the publisher and the instance name by their role. */
final class HubCluster implements GroupCluster {
  private static final List<String> HUBS = List.of("hub0", "hub1");
  private static final int PORT = 4130;
  private static final int ADMIN_PORT = 4180;

  private final Vertx vertx = Vertx.vertx();
  private final HttpClient admin = HttpClient.newHttpClient();
  private final Map<String, MachineProcess> servers = new HashMap<>();
  private final PublishOptions copies = new PublishOptions()
      .setReplicaRole("hub")
      .setCopies(2)
      .setMinCopies(1)
      .setTimeout(Duration.ofSeconds(60));
  private @Nullable Topic<Envelope<Buffer>> orders;

  @Override
  public void start(LongConsumer handler) throws Exception {
    String first = NetworkOwner.createWithHubRole(
            vertx, "owner", "trial", 2, "127.0.0.1:" + PORT, "127.0.0.1:" + (PORT + 1))
        .await();
    NetworkOwner owner =
        NetworkOwner.open(vertx, "owner").await().with(new OwnerOptions().setOffline(true));
    String client = owner.invite("client", "member").await();
    List<String> invitations = List.of(first, owner.invite("second", "hub").await());
    for (int i = 0; i < HUBS.size(); i++) {
      JsonObject config = FleetTrial.hubConfig(invitations.get(i))
          .put("listen", JsonObject.of("host", "127.0.0.1", "port", PORT + i))
          .put(
              "admin",
              JsonObject.of("enabled", true, "port", ADMIN_PORT + i, "tokenFile", "admin.token"));
      Files.writeString(
          Files.createDirectories(Path.of(HUBS.get(i))).resolve("node.json"), config.encode());
      startHub(HUBS.get(i));
    }
    orders = startEdge("publisher", client).topic("orders").withHeaders();
    startEdge("instance", client)
        .topic("orders")
        .consumeBatch(
            "billing", new ConsumerOptions().setHubRole("hub").setConcurrency(4), batch -> {
              batch.forEach(order -> handler.accept(order.body().getLong(0)));
              return Future.succeededFuture();
            })
        .await();
    awaitStandby();
  }

  private PeerNetwork startEdge(String name, String invitation) {
    return Fencewire.start(
            vertx,
            new FencewireOptions()
                .setName(name)
                .setInvitation(invitation)
                .set("gossip.edge", true)
                .set("peers.inbound", 0))
        .await()
        .network();
  }

  private void startHub(String name) throws IOException {
    servers.put(
        name, MachineProcess.start(name, MachineProcess.fencewire("run", "-conf", "node.json")));
  }

  @Override
  public CompletionStage<?> publish(long number) {
    return Objects.requireNonNull(orders)
        .publish(
            Envelope.of(Buffer.buffer(GroupCluster.body(number))).setKey("k" + number % 100),
            copies)
        .toCompletionStage();
  }

  /** Empty while the hub does not answer. */
  private JsonObject status(String hub) throws InterruptedException {
    try {
      HttpResponse<String> reply = admin.send(
          HttpRequest.newBuilder(URI.create(
                  "http://127.0.0.1:" + (ADMIN_PORT + HUBS.indexOf(hub)) + "/api/v1/groups"))
              .header(
                  "Authorization",
                  "Bearer " + Files.readString(Path.of(hub, "admin.token")).strip())
              .build(),
          HttpResponse.BodyHandlers.ofString());
      return reply.statusCode() == 200
          ? new JsonObject(reply.body()).getJsonArray("groups").getJsonObject(0)
          : new JsonObject();
    } catch (IOException starting) {
      return new JsonObject();
    }
  }

  private void awaitStandby() throws Exception {
    for (String hub : HUBS) {
      MachineProcess.await(
          hub + " replicates the group",
          () -> status(hub).getJsonArray("hubs", new JsonArray()).stream()
                  .filter(one -> ((JsonObject) one).getBoolean("replicating"))
                  .count()
              == HUBS.size());
    }
  }

  @Override
  public MachineProcess deliveringServer() throws InterruptedException {
    for (String hub : HUBS) {
      if (!status(hub).getJsonArray("members", new JsonArray()).isEmpty()) {
        return Objects.requireNonNull(servers.get(hub));
      }
    }
    throw new IllegalStateException("no hub has the instance");
  }

  @Override
  public void restart(MachineProcess server) throws Exception {
    startHub(server.name());
    awaitStandby();
  }

  @Override
  public void stop() throws InterruptedException {
    vertx.close().await();
    for (MachineProcess server : servers.values()) {
      server.end(true);
    }
  }
}
