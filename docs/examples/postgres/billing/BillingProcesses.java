package billing;

import static org.assertj.core.api.Assertions.assertThat;

import io.fencewire.Fencewire;
import io.fencewire.FencewireOptions;
import io.fencewire.Node;
import io.fencewire.peer.PeerId;
import io.vertx.core.Vertx;
import io.vertx.core.json.JsonArray;
import io.vertx.core.json.JsonObject;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;

/** A hub and three instances, each in its own JVM. */
final class BillingProcesses {
  static final String HUB = "hub";
  static final List<String> INSTANCES = List.of("a", "b", "c");
  private static final int KILLED = 128 + 9;

  private final Path folder;
  private final Map<String, ChildProgram> running = new HashMap<>();
  private final int port = ChildProgram.freePort();
  private final PostgresServer postgres;
  private final PeerId hub;
  private final JsonArray identities = new JsonArray();
  private int starts;

  BillingProcesses(Vertx vertx, Path folder, PostgresServer postgres) throws IOException {
    this.folder = folder;
    this.postgres = postgres;
    hub = createKey(vertx, HUB);
    INSTANCES.forEach(name -> identities.add(createKey(vertx, name).toString()));
  }

  /** The options of an edge node of the hub. */
  FencewireOptions edge(String name) {
    return options(name)
        .set("gossip.edge", true)
        .set("peers.trusted", JsonArray.of(hub + "@127.0.0.1:" + port));
  }

  void startAll() throws Exception {
    start(HUB);
    for (String name : INSTANCES) {
      start(name);
    }
  }

  void start(String name) throws Exception {
    String run = name + "-" + ++starts;
    List<String> command = new ArrayList<>(List.of(
        Path.of(System.getProperty("java.home"), "bin", "java").toString(),
        "-Xmx256m",
        "-XX:TieredStopAtLevel=1",
        "-XX:+UseSerialGC"));
    JsonObject config;
    if (name.equals(HUB)) {
      JsonObject group =
          JsonObject.of("name", "billing", "topic", "orders", "instances", identities);
      config = options(HUB)
          .setListen("127.0.0.1", port)
          .setStorageDirectory("hub")
          .set("admin.enabled", false)
          .set("groups", JsonArray.of(group))
          .toJson();
      command.addAll(
          List.of("-jar", Path.of("target/fencewire.jar").toAbsolutePath().toString(), "-conf"));
    } else {
      config = JsonObject.of(
          "database",
          postgres.uri(run),
          "hub",
          hub.toString(),
          "node",
          edge(name).toJson());
      command.addAll(
          List.of("-cp", System.getProperty("java.class.path"), BillingVerticle.class.getName()));
    }
    command.add(
        Files.writeString(folder.resolve(name + ".json"), config.encode()).toString());
    running.put(name, ChildProgram.start(run, folder, command));
  }

  void awaitStarted() throws Exception {
    running.get(HUB).awaitOutput(" listens at ");
    for (String name : INSTANCES) {
      running.get(name).awaitOutput("billing has started");
    }
  }

  /** The running instances among these clients of the database. */
  List<String> instancesAmong(List<String> clients) {
    return INSTANCES.stream()
        .filter(name -> clients.contains(running.get(name).name()))
        .toList();
  }

  void kill(String name) throws InterruptedException {
    assertThat(running.get(name).kill()).as("the exit code of " + name).isEqualTo(KILLED);
  }

  void stop() throws InterruptedException {
    for (ChildProgram program : running.values()) {
      program.kill();
    }
  }

  private FencewireOptions options(String name) {
    return new FencewireOptions()
        .setName(name)
        .setListen("127.0.0.1", 0)
        .setKeyFile(folder.resolve(name + ".key").toString());
  }

  private PeerId createKey(Vertx vertx, String name) {
    Node node = Fencewire.start(vertx, options(name)).await();
    node.close().await();
    return node.identity();
  }
}
