package io.fencewire.app.admin;

import static io.fencewire.Ear.await;

import io.fencewire.Fencewire;
import io.fencewire.FencewireOptions;
import io.fencewire.MemoryStreams;
import io.fencewire.Node;
import io.fencewire.api.FilePublishOptions;
import io.fencewire.api.FileReference;
import io.fencewire.options.AdminOptions;
import io.fencewire.storm.Patience;
import io.vertx.core.Vertx;
import io.vertx.core.json.JsonObject;
import java.nio.file.Path;
import java.time.Duration;
import java.util.List;

/** The admin port of a node with a directory and a quota of 32 MiB, for the tests of files. */
public final class FilePort implements AutoCloseable {
  public static final String TOPIC = "videos";
  public static final int MIB = 1 << 20;

  public final Node node;
  final Vertx vertx = Vertx.vertx();
  final Http http;
  private final Path folder;

  public FilePort(Path folder) {
    this.folder = folder;
    this.node = start("near");
    this.http = open(Duration.ofSeconds(30));
  }

  /** Another port of the node, with this timeout for slow clients. */
  Http open(Duration timeout) {
    var admin = new AdminVerticle(AdminOptions.at(0), List.of("near"), new JsonObject(), timeout);
    await(vertx.deployVerticle(admin));
    return new Http(vertx, admin.port());
  }

  public int port() {
    return http.port();
  }

  private Node start(String name) {
    return await(Fencewire.start(
        vertx,
        new FencewireOptions()
            .setName(name)
            .setListen("127.0.0.1", 0)
            .setStorageDirectory(folder.resolve(name).toString())
            .set("files.maxBytes", "32MiB")
            .set("peers.outbound", 0)
            .set("gossip.linger", "100ms")));
  }

  /** Starts a second node, which is connected to the first. */
  public Node startPeer() {
    Node peer = start("far");
    await(node.network().connect(peer.address()));
    Patience.until(
        () -> http.get("/api/v1/topics").json().getJsonObject("sync").getInteger("replicas") > 0,
        () -> "the nodes have not compared their stores");
    return peer;
  }

  public static FileReference publish(Node author, String name, byte[] bytes) {
    return await(author
            .network()
            .files(TOPIC)
            .publish(new MemoryStreams.Source(bytes), new FilePublishOptions().setName(name))
            .future())
        .reference();
  }

  @Override
  public void close() {
    await(vertx.close());
  }
}
