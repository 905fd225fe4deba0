package io.fencewire.routers;

import io.fencewire.NetworkOwner;
import io.vertx.core.Future;
import io.vertx.core.Vertx;
import io.vertx.core.json.JsonObject;
import java.io.IOException;
import java.net.ServerSocket;
import java.net.Socket;
import java.util.HashMap;
import java.util.Map;
import java.util.Objects;

/** A process with any number of {@link RoutedNode}s. A command names its node in {@code node}. */
public final class NodeHost {
  private static final int PLAIN_PORT = 5201;

  private final Vertx vertx = Vertx.vertx();
  private final Map<String, RoutedNode> nodes = new HashMap<>();

  private NodeHost() {}

  /** Takes no arguments. */
  public static void main(String[] args) {
    NodeHost host = new NodeHost();
    CommandReader.start(host.vertx.getOrCreateContext(), "host", host::obey, host::closeAll);
  }

  private Future<JsonObject> obey(JsonObject command) {
    return switch (command.getString("do")) {
      case "start" -> start(command.getJsonObject("configuration"));
      case "closeAll" -> closeAll();
      case "createNetwork" ->
        NetworkOwner.create(
                vertx, command.getString("folder"), "sites", 2, command.getString("bootstrap"))
            .map(invitation -> new JsonObject().put("invitation", invitation));
      case "receivePlain" -> vertx.executeBlocking(NodeHost::receivePlain);
      case "sendPlain" ->
        vertx.executeBlocking(() -> sendPlain(command.getString("host"), command.getLong("bytes")));
      default -> Objects.requireNonNull(nodes.get(command.getString("node"))).obey(command);
    };
  }

  private Future<JsonObject> start(JsonObject configuration) {
    return RoutedNode.start(vertx, configuration).map(node -> {
      nodes.put(configuration.getString("node"), node);
      return new JsonObject().put("identity", node.identity().toString());
    });
  }

  private Future<JsonObject> closeAll() {
    JsonObject close = new JsonObject().put("do", "close");
    Future<?> all =
        Future.join(nodes.values().stream().map(node -> node.obey(close)).toList());
    nodes.clear();
    return all.map(closed -> new JsonObject());
  }

  /** Reads one plain connection to its end. */
  private static JsonObject receivePlain() throws IOException {
    try (ServerSocket server = new ServerSocket(PLAIN_PORT);
        Socket socket = server.accept()) {
      byte[] piece = new byte[RoutedNode.PIECE];
      long bytes = 0;
      for (int read = 0; read >= 0; read = socket.getInputStream().read(piece)) {
        bytes += read;
      }
      return new JsonObject().put("bytes", bytes);
    }
  }

  /** Measures from the first byte until the receiver has read all and closed the connection. */
  private static JsonObject sendPlain(String host, long bytes) throws IOException {
    try (Socket socket = new Socket(host, PLAIN_PORT)) {
      long begun = System.nanoTime();
      byte[] piece = new byte[RoutedNode.PIECE];
      for (long left = bytes; left > 0; left -= piece.length) {
        socket.getOutputStream().write(piece, 0, (int) Math.min(left, piece.length));
      }
      socket.shutdownOutput();
      socket.getInputStream().readAllBytes();
      return new JsonObject().put("seconds", (System.nanoTime() - begun) / 1e9);
    }
  }
}
