package io.fencewire.bench.files;

import static java.nio.charset.StandardCharsets.UTF_8;

import io.fencewire.Fencewire;
import io.fencewire.FencewireOptions;
import io.vertx.core.Future;
import io.vertx.core.Vertx;
import io.vertx.core.json.JsonObject;
import java.io.BufferedReader;
import java.io.IOException;
import java.io.InputStreamReader;
import java.lang.management.ManagementFactory;
import java.lang.management.MemoryType;
import java.nio.file.Path;
import java.util.Map;
import java.util.concurrent.ConcurrentHashMap;

/**
 * A process with nodes, which src/bench/files/run controls. Each line of its input is a command in JSON. Each reply is a line
 * that begins with "=", and has the command's {@code id}. Commands run concurrently.
 */
public final class FileAgent {
  private final Vertx vertx = Vertx.vertx();
  private final Map<String, FileNode> nodes = new ConcurrentHashMap<>();

  private FileAgent() {}

  /** Runs until its input ends. */
  public static void main(String[] args) throws IOException {
    FileAgent agent = new FileAgent();
    BufferedReader in = new BufferedReader(new InputStreamReader(System.in, UTF_8));
    for (String line = in.readLine(); line != null; line = in.readLine()) {
      JsonObject command = new JsonObject(line);
      Future.succeededFuture().compose(begun -> agent.run(command)).onComplete(end -> {
        JsonObject reply = end.succeeded()
            ? JsonObject.of("result", end.result())
            : JsonObject.of("error", end.cause().toString());
        System.out.println("= " + reply.put("id", command.getLong("id")));
      });
    }
    Runtime.getRuntime().halt(0);
  }

  private Future<?> run(JsonObject command) {
    return switch (command.getString("op")) {
      case "start" -> start(new FencewireOptions(command.getJsonObject("options")));
      case "heap" -> Future.succeededFuture(liveHeapBytes());
      case "serve" -> PlainTransfer.serve(command.getString("host"), command.getLong("bytes"));
      case "download" ->
        PlainTransfer.download(
            command.getString("host"), command.getString("server"), command.getInteger("port"));
      default -> run(nodes.get(command.getString("node")), command);
    };
  }

  private static Future<?> run(FileNode node, JsonObject command) {
    Path path = Path.of(command.getString("path", ""));
    String file = command.getString("file");
    return switch (command.getString("op")) {
      case "peers" -> node.peers();
      case "publish" -> node.publish(path, command.getString("replica"));
      case "await" -> node.reference(file).mapEmpty();
      case "fetch" -> node.fetch(file, path);
      case "progress" -> Future.succeededFuture(node.progressBytes());
      case "send" -> node.messages.send(path);
      case "receive" -> node.messages.receive(path, command.getLong("bytes"));
      case "probe" -> node.probe.start(command.getString("peer"), command.getBoolean("large"));
      case "stop" -> node.probe.stop();
      case "latencies" -> Future.succeededFuture(node.probe.takeLatencies());
      default -> Future.failedFuture("there is no command " + command.getString("op"));
    };
  }

  private Future<String> start(FencewireOptions options) {
    return Fencewire.start(vertx, options).compose(node -> {
      FileNode started = new FileNode(vertx, node.network());
      nodes.put(node.name(), started);
      return started.listen().map(node.identity().toString());
    });
  }

  /** The usage at the end of the collection, because a transfer allocates again at once. */
  private static long liveHeapBytes() {
    ManagementFactory.getMemoryMXBean().gc();
    return ManagementFactory.getMemoryPoolMXBeans().stream()
        .filter(pool -> pool.getType() == MemoryType.HEAP)
        .mapToLong(pool -> pool.getCollectionUsage().getUsed())
        .sum();
  }
}
