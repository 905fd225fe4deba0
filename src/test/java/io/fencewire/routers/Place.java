package io.fencewire.routers;

import io.vertx.core.json.JsonObject;
import java.nio.file.Path;
import java.util.List;
import java.util.concurrent.CompletableFuture;

/** A network namespace with a node in it, which is told what to do. */
final class Place {
  private final String name;
  private final Kind kind;
  private final String host;
  private final NodeProcess process;

  /** What stands between a node and the others. */
  enum Kind {
    /** Nothing. */
    PUBLIC,
    /** A router that lets everybody in. */
    OPEN,
    /** A router that lets in what answers the node. */
    RESTRICTED,
    /** The same, with another port for each connection. */
    SYMMETRIC;

    /** Whether others can dial the node. */
    boolean isDialable() {
      return this == PUBLIC || this == OPEN;
    }
  }

  /** From a text such as {@code n1:public:11.0.1.2}. */
  Place(String text) {
    String[] parts = text.split(":");
    this.name = parts[0];
    this.kind = Kind.valueOf(parts[1].toUpperCase(java.util.Locale.ROOT));
    this.host = parts[2];
    this.process = new NodeProcess(name);
  }

  String name() {
    return name;
  }

  Kind kind() {
    return kind;
  }

  /** Where others dial it, if they can. */
  String address() {
    return host + ":4130";
  }

  /** The node's identity, once it has started. */
  String identity() {
    return process.awaitReady();
  }

  /** Whether the node has started, and does what it is told. */
  boolean isReady() {
    return process.isReady();
  }

  /** Starts the node; it is not ready yet. With a lower priority it takes no time from others. */
  void start(JsonObject configuration, Path folder, boolean lowPriority) {
    process.start(
        List.of(NodeProcess.COMPILED, RoutedNode.class.getName(), configuration.encode()),
        folder,
        lowPriority);
  }

  /** Has the node do something. */
  CompletableFuture<JsonObject> begin(String what, JsonObject more) {
    return process.begin(what, more);
  }

  /** Has the node do something, and waits for the end of it. */
  JsonObject ask(String what, JsonObject more) {
    return process.ask(what, more);
  }

  /** The node's LIVE connections. */
  List<JsonObject> peers() {
    return ask("peers", new JsonObject()).getJsonArray("peers").stream()
        .map(JsonObject.class::cast)
        .toList();
  }

  /** The sum of a metric over all servers of the node, since it has started. */
  double figure(String metric) {
    return ask("figures", new JsonObject()).getDouble(metric);
  }

  /** Ends the process at once. */
  void kill() {
    process.kill();
  }
}
