package io.fencewire.soak;

import static java.util.Objects.requireNonNull;

import io.fencewire.NetworkOwner;
import io.fencewire.api.OwnerOptions;
import io.fencewire.api.RoleOptions;
import io.fencewire.blackbox.NetworkNamespace;
import io.fencewire.blackbox.NodeProcess;
import io.vertx.core.Vertx;
import io.vertx.core.json.JsonArray;
import io.vertx.core.json.JsonObject;
import java.io.IOException;
import java.io.InputStream;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.concurrent.ConcurrentHashMap;

/** The chain's processes, links and disks, in a namespace of their own. So fixed ports are free. */
final class RetailChain {
  static final List<String> NODES = List.of(
      "hub-a",
      "hub-b",
      "gateway",
      "office",
      "billing-a",
      "billing-b",
      "till-a",
      "till-b",
      "till-c");

  /** These are killed only early in a run, so that a leak has time to show. */
  static final List<String> LONG_LIVED =
      List.of("hub-a", "gateway", "office", "billing-a", "till-a");

  /** This till is removed during the run. It is the only one without a gateway. */
  static final String STOLEN = "till-c";

  /** The storage of the till that relies on its outbox. The outbox gets 2 MiB, which orders fill in 26 s. */
  private static final long TILL_BYTES = 3 << 20;

  private static final String CONTENT = "*.content";

  // A dial without a route is repeated from 127.0.0.1, which would get around a partition.
  private static final String DETOUR = " pref 10 to 127.0.0.1 ipproto tcp sport 4130 blackhole";

  private final NetworkNamespace network = new NetworkNamespace();
  private final Map<String, NodeProcess> processes = new ConcurrentHashMap<>();
  private final Set<String> cutMembers = new HashSet<>();
  private final Path jar;
  private final Path folder;
  private final long keepBytes;
  private final HistoryRecorder history;
  private long starts;

  RetailChain(Path jar, Path folder, long keepBytes, HistoryRecorder history) throws IOException {
    this.jar = jar;
    this.folder = folder;
    this.keepBytes = keepBytes;
    this.history = history;
  }

  /** The share of a hub's retention that {@code storage.retainAll} gives to the group. */
  static long orderBytes(long keepBytes) {
    return keepBytes - Math.max(1 << 20, keepBytes / 4);
  }

  void install() throws IOException, InterruptedException {
    // Only this class, so that no test resource changes the program.
    String name = ChainProgram.class.getName().replace('.', '/') + ".class";
    Path copy = folder.resolve("classes").resolve(name);
    Files.createDirectories(copy.getParent());
    try (InputStream in = requireNonNull(ChainProgram.class.getResourceAsStream("/" + name))) {
      Files.copy(in, copy);
    }
    // The cluster and the monitor use 127.0.0.1.
    shell("ip rule del pref 10 && ip rule add" + DETOUR
        + " && ip link set lo mtu 1500 && tc qdisc add dev lo root handle 1: htb");
    Map<String, String> invitations = invite();
    for (String node : NODES) {
      Files.createDirectories(file(node, "disk"));
      network.run(
          "mount", "-t", "tmpfs", "-o", "size=" + (3 * keepBytes + (8 << 20)), "none", disk(node));
      Files.writeString(
          file(node, "node.json"),
          configuration(node, requireNonNull(invitations.get(member(node)))).encodePrettily());
      if (role(node).equals("till")) {
        putBehindSlowNat(node);
      }
    }
    String key = disk("billing-a") + "/fencewire.key";
    fencewire("keygen", "--out", key);
    network.run("cp", "-p", key, disk("billing-b"));
  }

  private Map<String, String> invite() {
    Vertx vertx = Vertx.vertx();
    try {
      String path = folder.resolve("owner").toString();
      String first = NetworkOwner.createWithHubRole(
              vertx, path, "shops", 2, host("hub-a") + ":4130", host("hub-b") + ":4130")
          .await();
      NetworkOwner owner =
          NetworkOwner.open(vertx, path).await().with(new OwnerOptions().setOffline(true));
      owner
          .setRole(new RoleOptions("till")
              .addPublish("orders", "documents")
              .addRequest("stock")
              .addRead("prices", "documents"))
          .await();
      Map<String, String> invitations = new HashMap<>(Map.of("hub-a", first));
      // The second hub is last, so that its invitation carries the whole policy.
      for (int i = NODES.size() - 1; i >= 0; i--) {
        String role = Map.of("hub", "hub", "gateway", "relay", "till", "till")
            .getOrDefault(role(NODES.get(i)), "member");
        invitations.computeIfAbsent(
            member(NODES.get(i)), name -> owner.invite(name, role).await());
      }
      return invitations;
    } finally {
      vertx.close().await();
    }
  }

  private JsonObject configuration(String node, String invitation) {
    JsonObject all = JsonObject.of(
        "preset", isPlainProgram(node) ? role(node) : "device",
        "data", disk(node),
        "network", JsonObject.of("invitation", invitation),
        "node", member(node),
        "listen", JsonObject.of("host", host(node), "port", 4130));
    // The default sizes take hours to fill, and could hide a leak.
    all.put(
            "storage",
            JsonObject.of(
                "maxBytes", node.equals(ChainProgram.OUTBOX_TILL) ? TILL_BYTES : keepBytes))
        .put("files", JsonObject.of("maxBytes", keepBytes))
        .put("cache", JsonObject.of("maxBytes", "2MiB"))
        .put("flight", JsonObject.of("entries", 256));
    if (role(node).equals("till") && !node.equals(STOLEN)) {
      // A preset leaves LAN discovery off on a loopback address.
      all.put("peers", JsonObject.of("trusted", JsonArray.of(host("gateway") + ":4130")));
    }
    if (role(node).equals("hub")) {
      JsonObject shipping = JsonObject.of("name", "shipping", "topic", "orders", "hubRole", "hub");
      JsonObject prices = JsonObject.of("topic", "prices", "key", "sku");
      all.put("groups", JsonArray.of(shipping));
      all.put("tables", JsonObject.of("definitions", JsonArray.of(prices)));
    }
    if (isPlainProgram(node)) {
      all.put(
          "admin",
          JsonObject.of(
              "enabled",
              true,
              "exposed",
              true,
              "host",
              host(node),
              "port",
              ChainProgram.ADMIN_PORT));
    }
    return all;
  }

  private void putBehindSlowNat(String node) throws IOException, InterruptedException {
    shell("ip rule add pref 10 to " + host(node) + " ipproto tcp dport 4130 blackhole");
    for (String end : List.of("src", "dst")) {
      String link = "1:" + NODES.indexOf(node) + (end.equals("src") ? 1 : 2);
      shell("tc class add dev lo parent 1: classid " + link + " htb rate 4mbit quantum 1500"
          + " && tc filter add dev lo parent 1: u32 match ip " + end + " " + host(node)
          + " flowid " + link);
    }
  }

  void start(String node) throws IOException {
    List<String> words = java(role(node).equals("billing") ? "128m" : "96m");
    String configuration = file(node, "node.json").toString();
    starts++;
    words.addAll(
        isPlainProgram(node)
            ? List.of("-jar", jar.toString(), "-conf", configuration)
            : List.of(
                "-cp",
                jar + ":" + folder.resolve("classes"),
                ChainProgram.class.getName(),
                node,
                configuration,
                host(node),
                Long.toString(starts * 1_000_000_000)));
    NodeProcess process = new NodeProcess(network.command(words));
    process.recordTo(line -> history.record(node, line));
    processes.put(node, process);
  }

  /** Tills and head office publish after "publish". After "quiet" they report their tables. */
  void send(String node, String command) throws IOException {
    if (!isPlainProgram(node)) {
      requireNonNull(processes.get(node)).send(command);
    }
  }

  void kill(String node) throws InterruptedException {
    requireNonNull(processes.get(node)).kill();
  }

  void setPaused(String node, boolean isPaused) throws IOException, InterruptedException {
    shell("kill -" + (isPaused ? "STOP " : "CONT ") + pid(node));
  }

  /** Cuts a member off from all others. Billing's JVMs still reach each other. */
  void setCut(String node, boolean isCut) throws IOException, InterruptedException {
    if (!(isCut ? cutMembers.add(member(node)) : cutMembers.remove(member(node)))) {
      return;
    }
    for (String own : NODES) {
      for (String other : NODES) {
        // The routes to a member that is cut off itself stay as they are.
        boolean isOpen = !member(other).equals(member(node)) && !cutMembers.contains(member(other));
        if (member(own).equals(member(node)) && isOpen) {
          network.setDropping(host(own), host(other), isCut);
          network.setDropping(host(other), host(own), isCut);
        }
      }
    }
  }

  void setDiskFull(String node, boolean isFull) throws IOException, InterruptedException {
    String command = isFull ? "! cat /dev/zero > \"$0\"" : "rm \"$0\"";
    network.run("sh", "-c", command, disk(node) + "/filler");
  }

  /** Runs the owner's command, which dials from 127.0.0.1. The node is paused, or it would leave its partition that way too. */
  void remove(String node) throws IOException, InterruptedException {
    setPaused(node, true);
    shell("ip rule del" + DETOUR);
    try {
      fencewire("member", "remove", node, "--owner", folder.resolve("owner").toString());
    } finally {
      shell("ip rule add" + DETOUR);
      setPaused(node, false);
    }
  }

  /** Fails unless the node answers with 200. */
  String get(String node, String path) throws IOException, InterruptedException {
    String token =
        isPlainProgram(node) ? network.run("cat", disk(node) + "/admin.token").strip() : "none";
    return network.run(
        "curl",
        "-sSf",
        "-m",
        "5",
        "--noproxy",
        "*",
        "-H",
        "Authorization: Bearer " + token,
        "http://" + host(node) + ":" + ChainProgram.ADMIN_PORT + path);
  }

  /** The live objects after a full collection. */
  long heapBytes(String node) throws IOException, InterruptedException {
    String histogram = network
        .run(
            "timeout",
            "10",
            tool("jcmd"),
            "-J-XX:TieredStopAtLevel=1",
            "-J-XX:+UseSerialGC",
            Long.toString(pid(node)),
            "GC.class_histogram")
        .strip();
    return Long.parseLong(histogram.substring(histogram.lastIndexOf(' ') + 1));
  }

  /** Files come and go meanwhile, so the exit code of grep says nothing. */
  boolean hasOnDisk(String node, String text) throws IOException, InterruptedException {
    return !network
        .run("sh", "-c", "grep -rlsF \"$0\" \"$1\" | head -1", text, disk(node) + "/messages")
        .isBlank();
  }

  /** What the directory of messages takes besides the content of files. */
  long diskBytes(String node) throws IOException, InterruptedException {
    String usage = network.run("du", "-sB1", "--exclude=" + CONTENT, disk(node) + "/messages");
    return Long.parseLong(usage.split("\t", 2)[0]);
  }

  long contentBytes(String node) throws IOException, InterruptedException {
    return network
        .run("find", disk(node), "-ignore_readdir_race", "-name", CONTENT, "-printf", "%s\n")
        .lines()
        .mapToLong(Long::parseLong)
        .sum();
  }

  long pid(String node) {
    return requireNonNull(processes.get(node)).pid();
  }

  void close() throws InterruptedException {
    for (NodeProcess process : processes.values()) {
      process.kill();
    }
    network.close();
  }

  private String fencewire(String... arguments) throws IOException, InterruptedException {
    List<String> words = new ArrayList<>(List.of("timeout", "120"));
    words.addAll(java("96m"));
    words.addAll(List.of("-jar", jar.toString()));
    words.addAll(List.of(arguments));
    return network.run(words.toArray(String[]::new));
  }

  private List<String> java(String heap) {
    return new ArrayList<>(List.of(
        tool("java"),
        "-Xmx" + heap,
        "-XX:+UseSerialGC",
        "-XX:TieredStopAtLevel=1",
        "-XX:MarkSweepDeadRatio=0", // else a full collection leaves garbage
        "-XX:-UsePerfData",
        "-XX:+StartAttachListener",
        "-XX:+ExitOnOutOfMemoryError",
        "-ea:io.fencewire...",
        "-Djava.io.tmpdir=" + folder));
  }

  private void shell(String script) throws IOException, InterruptedException {
    network.run("sh", "-c", script);
  }

  private Path file(String node, String name) {
    return folder.resolve(node).resolve(name);
  }

  private String disk(String node) {
    return file(node, "disk").toString();
  }

  private static String tool(String name) {
    return Path.of(System.getProperty("java.home"), "bin", name).toString();
  }

  private static boolean isPlainProgram(String node) {
    return role(node).equals("hub") || node.equals("gateway");
  }

  static String role(String node) {
    return node.split("-", 2)[0];
  }

  static String member(String node) {
    return role(node).equals("billing") ? "billing" : node;
  }

  private static String host(String node) {
    return "127.0.0." + (10 + NODES.indexOf(node));
  }
}
