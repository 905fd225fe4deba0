package io.fencewire.routers;

import static java.nio.charset.StandardCharsets.UTF_8;

import io.vertx.core.json.JsonArray;
import io.vertx.core.json.JsonObject;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.locks.LockSupport;
import java.util.stream.IntStream;

/**
 * A hub and two sites, each with one JVM. The JVMs stay while the routers and nodes are replaced,
 * so that their code is compiled only once.
 */
final class SiteNetwork implements AutoCloseable {
  private static final long JOIN_SECONDS = 30;

  private final NodeProcess hub = new NodeProcess("hub");
  private final NodeProcess left = new NodeProcess("n1");
  private final NodeProcess right = new NodeProcess("n2");
  private final Path folder;
  private final Map<String, Object> shared = new HashMap<>();
  private String hubAddress = "";
  private String hubName = "";
  private boolean isHubKilled;
  private int names;

  /** A node of the first site and one of the second. */
  record NodePair(HostedNode left, HostedNode right) {}

  /** Only with {@code isCompiled} do the sites' JVMs use the second compiler, which TLS needs. */
  SiteNetwork(Path folder, boolean isCompiled) {
    this.folder = folder;
    start(hub, false);
    start(left, isCompiled);
    start(right, isCompiled);
    warmUp();
  }

  /** On shared cores, the first handshakes of a JVM take seconds. That says nothing about paths. */
  private void warmUp() {
    rebuild(RouterKind.DROP, RouterKind.DROP, false);
    pairs(4).forEach(pair -> NodeProcess.await(pair.left().upgrade(pair.right(), 5_000)));
  }

  private void start(NodeProcess host, boolean isCompiled) {
    String main = NodeHost.class.getName();
    host.start(isCompiled ? List.of(NodeProcess.COMPILED, main) : List.of(main), folder, false);
  }

  /** Closes all nodes, replaces the routers, and starts the hub of a new network. */
  void rebuild(RouterKind first, RouterKind second, boolean isPrivate) {
    reviveHubProcess();
    List<NodeProcess> hosts = List.of(left, right, hub);
    hosts.forEach(NodeProcess::awaitReady);
    hosts.forEach(host -> host.ask("closeAll", new JsonObject()));
    script("connect", first.label(), second.label());
    hubAddress = first == RouterKind.IPV6_FIREWALL ? "[2a00:0:0:9::2]:4130" : "11.0.9.2:4130";
    shared.clear();
    if (isPrivate) {
      JsonObject network = new JsonObject()
          .put("folder", folder.resolve("owner" + names).toString())
          .put("bootstrap", hubAddress);
      shared.put("network.invitation", hub.ask("createNetwork", network).getString("invitation"));
    }
    hubName = nextName();
    startHub();
  }

  /** Starts the hub, with the key that it had before. */
  void startHub() {
    reviveHubProcess();
    hub.awaitReady();
    // All nodes of a site have one IP address, which the hub must not take for a flood.
    startNode(
        hub,
        hubName,
        Map.of(
            "listen.host", "0.0.0.0",
            "listen.port", 4130,
            "peers.inbound", 200,
            "server.attempts", 1_000,
            "relay.maxCircuits", 1_000,
            "relay.maxCircuitsPerPeer", 100));
  }

  private void reviveHubProcess() {
    if (isHubKilled) {
      start(hub, false);
      isHubKilled = false;
    }
  }

  /** Starts one node with these settings in each site. */
  NodePair pair(Map<String, Object> first, Map<String, Object> second) {
    return new NodePair(join(left, 1, first).get(0), join(right, 1, second).get(0));
  }

  /** Starts one node in each site of a new open network. */
  NodePair pair(RouterKind first, RouterKind second) {
    rebuild(first, second, false);
    return pairs(1).get(0);
  }

  /** Starts as few nodes as give so many pairs. Consecutive pairs have different nodes. */
  List<NodePair> pairs(int count) {
    int side = (int) Math.ceil(Math.sqrt(count));
    List<HostedNode> lefts = join(left, side, Map.of());
    List<HostedNode> rights = join(right, side, Map.of());
    return IntStream.range(0, count)
        .mapToObj(i -> new NodePair(lefts.get(i % side), rights.get((i + i / side) % side)))
        .toList();
  }

  /** Starts nodes that dial only the hub, and waits until they are connected to it. */
  private List<HostedNode> join(NodeProcess host, int count, Map<String, Object> settings) {
    Map<String, Object> all = new HashMap<>();
    all.put("discovery.direct", true);
    all.put("listen.port", 0);
    all.put("peers.outbound", 1);
    all.put("peers.bootstrap", new JsonArray().add(hubAddress));
    all.putAll(settings);
    List<HostedNode> nodes = new ArrayList<>();
    for (int i = 0; i < count; i++) {
      nodes.add(startNode(host, nextName(), all));
    }
    long deadline = System.nanoTime() + TimeUnit.SECONDS.toNanos(JOIN_SECONDS);
    for (HostedNode node : nodes) {
      while (node.ask("peers", new JsonObject()).getJsonArray("peers").isEmpty()) {
        if (System.nanoTime() - deadline > 0) {
          throw new IllegalStateException(
              node.name() + " has no peer after " + JOIN_SECONDS + " s");
        }
        LockSupport.parkNanos(TimeUnit.MILLISECONDS.toNanos(50));
      }
    }
    return nodes;
  }

  private String nextName() {
    return "node" + names++;
  }

  private HostedNode startNode(NodeProcess host, String name, Map<String, Object> settings) {
    Map<String, Object> all = new HashMap<>(shared);
    all.putAll(settings);
    all.put("node", name);
    all.put("key", folder.resolve(name + ".key").toString());
    all.put("peers.addressBook", "");
    JsonObject started =
        host.ask("start", new JsonObject().put("configuration", Site.configuration(all)));
    return new HostedNode(host, name, started.getString("identity"));
  }

  /** Kills the hub's JVM. The next {@link #rebuild} or {@link #startHub} starts another. */
  void killHub() {
    hub.kill();
    isHubKilled = true;
  }

  /** Runs a command of {@code sites.sh}, and returns its output. */
  static String script(String... arguments) {
    List<String> command = new ArrayList<>(List.of("deploy/routers/sites.sh"));
    command.addAll(List.of(arguments));
    try {
      Process process = new ProcessBuilder(command).redirectErrorStream(true).start();
      String output = new String(process.getInputStream().readAllBytes(), UTF_8).strip();
      if (process.onExit().join().exitValue() != 0) {
        throw new IllegalStateException(command + " has failed: " + output);
      }
      return output;
    } catch (IOException problem) {
      throw new UncheckedIOException(problem);
    }
  }

  @Override
  public void close() {
    List.of(left, right, hub).forEach(NodeProcess::kill);
  }
}
