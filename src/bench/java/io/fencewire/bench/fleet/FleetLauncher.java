package io.fencewire.bench.fleet;

import io.vertx.core.json.JsonArray;
import io.vertx.core.json.JsonObject;
import java.io.IOException;
import java.io.InputStream;
import java.io.OutputStream;
import java.net.URI;
import java.net.URLConnection;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.Set;
import java.util.stream.IntStream;
import java.util.stream.Stream;

/** Configures and starts the processes of a run. An empty invitation means an open network. */
final class FleetLauncher {
  private static final int PORT = 4130;
  private static final int ADMIN_PORT = 4180;
  private static final int START_SECONDS = 1_800;
  private static final String CLASS_PATH = System.getProperty("java.class.path");
  private static final String TOOL_FLAGS =
      "-XX:+UseSerialGC -XX:+UnlockDiagnosticVMOptions -XX:-BytecodeVerificationRemote";
  private static final String QUICK_FLAGS = TOOL_FLAGS + " -XX:TieredStopAtLevel=1";

  /**
   * The nodes of a JVM share their handshake threads and a limit on dials, which real devices don't.
   * Both grow with the number of processors. Handshakes also need the full JIT.
   */
  private static final String EDGE_FLAGS =
      TOOL_FLAGS + " -XX:CICompilerCount=2 -XX:ActiveProcessorCount="
          + Math.max(8, Runtime.getRuntime().availableProcessors()) + " "
          + FleetSettings.text("EDGE_FLAGS", "");

  private static final boolean HAS_PRESETS = FleetSettings.isSet("PRESETS");

  static final boolean HAS_INGRESS = FleetSettings.isSet("INGRESS");

  static final List<String> ADDRESSES = HAS_INGRESS
      ? List.of("wss://localhost/peers")
      : IntStream.range(0, FleetSettings.HUBS)
          .mapToObj(index -> "127.0.0.1:" + (PORT + index))
          .toList();

  private final FleetSettings settings;
  private final List<FleetProcess> running = new ArrayList<>();

  FleetLauncher(FleetSettings settings) {
    this.settings = settings;
  }

  List<FleetProcess> running() {
    return List.copyOf(running);
  }

  private FleetProcess start(String name, List<String> command) throws IOException {
    FleetProcess process = new FleetProcess(name, command);
    running.add(process);
    return process;
  }

  void stop(FleetProcess process) throws InterruptedException {
    running.remove(process);
    process.stop();
  }

  private static List<String> words(String text) {
    return Stream.of(text.split("\\s+")).filter(word -> !word.isEmpty()).toList();
  }

  /** The script has set the variables from the hub's systemd unit, unless the caller has. */
  private static List<String> hubJava(Class<?> main, String... arguments) {
    List<String> command = new ArrayList<>(words("env " + FleetSettings.text("HUB_ENV", "")));
    String jar = FleetSettings.isSet("HUB_JAR") ? ":" + FleetSettings.text("HUB_JAR", "") : "";
    command.addAll(
        java("-Xlog:gc " + FleetSettings.text("HUB_FLAGS", ""), CLASS_PATH + jar, main, arguments));
    return command;
  }

  private static List<String> java(
      String flags, String classPath, Class<?> main, String... arguments) {
    List<String> command = new ArrayList<>(
        List.of("java", "-XX:MarkSweepDeadRatio=0", "-XX:-UsePerfData", "-cp", classPath));
    command.addAll(words(flags));
    if (HAS_INGRESS) {
      command.addAll(List.of(
          "-Djavax.net.ssl.trustStore=trust.p12", "-Djavax.net.ssl.trustStorePassword=throwaway"));
    }
    command.add(main.getName());
    command.addAll(List.of(arguments));
    return command;
  }

  private static List<String> nice(List<String> command) {
    return Stream.concat(Stream.of("nice", "-n", FleetSettings.text("NICE", "5")), command.stream())
        .toList();
  }

  /** Runs a program to its end, and returns its output. */
  static String output(List<String> command) throws IOException {
    Process process = new ProcessBuilder(command).redirectErrorStream(true).start();
    String text = new String(process.getInputStream().readAllBytes(), StandardCharsets.UTF_8);
    if (process.onExit().join().exitValue() != 0) {
      throw new IOException(command + " failed: " + text);
    }
    return text;
  }

  FleetProcess startAgent(String name, String heap) throws IOException {
    String flags = name.equals("edges") ? EDGE_FLAGS + " -Xms" + heap : QUICK_FLAGS;
    return start(
        name,
        nice(
            settings.isNats()
                ? List.of(settings.tools() + "/clients")
                : java(flags + " -Xmx" + heap, CLASS_PATH, FleetAgent.class)));
  }

  FleetProcess startDeviceAgent(String name, String heap) throws IOException {
    String flags = name.equals("edges") ? EDGE_FLAGS : QUICK_FLAGS;
    return start(name, nice(java(flags + " -Xmx" + heap, CLASS_PATH, DeviceAgent.class)));
  }

  FleetProcess startThinDevices() throws IOException {
    return start("edges", nice(List.of("env", "GOGC=400", settings.tools() + "/thin")));
  }

  /** A hub as the manual sets it up. Beyond the preset's slots it gets more, as the sizing guide says. */
  private static JsonObject presetHub(String name, int index, String invitation, int devices) {
    JsonObject keys = JsonObject.of("preset", "hub", "data", name)
        .put("listen", JsonObject.of("port", PORT + index))
        .put("network", JsonObject.of("invitation", invitation))
        .put("storage", JsonObject.of("maxBytes", "8GiB"))
        .put("admin", JsonObject.of("enabled", true, "port", ADMIN_PORT + index));
    if (devices > 1_000) {
      keys.put("peers", JsonObject.of("inbound", devices * 6 / 5));
    }
    return keys;
  }

  FleetProcess startPresetHub(int index, String invitation, boolean hasGroup)
      throws IOException, InterruptedException {
    String name = index == 0 ? "hub" : "hub" + (index + 1);
    JsonObject keys = presetHub(name, index, invitation, settings.size());
    if (hasGroup) {
      keys.put(
          "groups",
          JsonArray.of(JsonObject.of("name", "billing", "topic", "orders", "hubRole", "hub")));
    }
    return startHub(name, keys, index);
  }

  /** The first hub with its preset, an enroller, and slots for so many devices. With an empty key it has no enroller. */
  FleetProcess startEnrollerHub(String invitation, String enrollerKey, int devices)
      throws IOException, InterruptedException {
    JsonObject keys = presetHub("hub", 0, invitation, devices);
    if (!enrollerKey.isEmpty()) {
      keys.getJsonObject("network").put("enrollerKey", enrollerKey);
    }
    return startHub("hub", keys, 0);
  }

  /** Loads a ledger in a new JVM with the hub's options, and returns the figures of {@link LedgerProbe}. */
  static JsonObject loadLedger(Path file) throws IOException {
    Path figures = Path.of("ledger.json");
    output(hubJava(LedgerProbe.class, file.toString(), figures.toString()));
    return new JsonObject(Files.readString(figures));
  }

  FleetProcess startAgentAsHub(String name) throws IOException {
    return start(name, hubJava(FleetAgent.class));
  }

  void writeHistory(String name) throws IOException {
    System.err.print(output(nice(java(
        QUICK_FLAGS + " -Xmx1g",
        CLASS_PATH,
        HistoryWriter.class,
        storage(name, false).encode(),
        settings.mode(),
        String.valueOf(settings.size())))));
  }

  /** As in {@code deploy/hub/hub.json}. */
  JsonObject storage(String name, boolean expires) {
    JsonObject prices = JsonObject.of("topic", "prices", "keep", "256MiB");
    if (expires && settings.mode().equals("age")) {
      prices.put("keepFor", "1m");
    }
    JsonObject orders =
        JsonObject.of("topic", "orders*", "keep", "6GiB", "keepFor", expires ? "1m" : "90d");
    return JsonObject.of(
            "storage", JsonObject.of("directory", name + "/messages", "maxBytes", "8GiB"))
        .put("gossip", JsonObject.of("retention", JsonArray.of(prices, orders)))
        .put(
            "tables",
            JsonObject.of(
                "definitions",
                JsonArray.of(
                    JsonObject.of("topic", "prices", "key", "sku", "removed", "deleted"))));
  }

  private static JsonObject node(String name, String invitation) throws IOException {
    Files.createDirectories(Path.of(name));
    return JsonObject.of("key", name + "/key")
        .put(
            "network",
            invitation.isEmpty() ? new JsonObject() : JsonObject.of("invitation", invitation))
        .put(
            "server",
            FleetSettings.isSet("BUSY")
                ? JsonObject.of("handshake", "30s", "prepare", "20s", "connectTimeout", "20s")
                : new JsonObject());
  }

  FleetProcess startHub(int index, String invitation, boolean expires)
      throws IOException, InterruptedException {
    String name = index == 0 ? "hub" : "hub" + (index + 1);
    if (settings.isNats()) {
      Files.writeString(Path.of("nats.conf"), """
          listen: "127.0.0.1:4130"
          prof_port: 6060
          jetstream { store_dir: "hub", sync_interval: "always" }
          tls { cert_file: "cert.pem", key_file: "key.pem", timeout: 20 }
          """);
      return listening(
          start(
              name,
              List.of(
                  "env",
                  "GODEBUG=gctrace=1",
                  FleetSettings.text("NATS_SERVER", settings.tools() + "/nats-server"),
                  "-c",
                  "nats.conf")),
          PORT);
    }
    int edges =
        Set.of("size", "evicted", "capacity").contains(settings.mode()) ? settings.size() : 0;
    JsonObject keys = node(name, invitation)
        .put("node", "hub")
        .put("listen", JsonObject.of("host", "0.0.0.0", "port", PORT + index))
        .put(
            "peers",
            JsonObject.of(
                "inbound", Math.max(1_000, edges + 10), "addressBook", name + "/book.json"))
        .put(
            "admin",
            JsonObject.of(
                "enabled", true, "port", ADMIN_PORT + index, "tokenFile", name + "/admin.token"))
        .mergeIn(storage(name, expires));
    if (HAS_PRESETS) {
      keys.put("preset", "hub").getJsonObject("peers").remove("inbound");
      keys.getJsonObject("gossip").remove("retention");
    } else {
      keys.getJsonObject("server").put("attempts", 100);
    }
    if (HAS_INGRESS) {
      keys.put("webSocket", JsonObject.of("port", 4140, "proxies", "127.0.0.1"));
    }
    return startHub(name, keys, index);
  }

  private FleetProcess startHub(String name, JsonObject keys, int index)
      throws IOException, InterruptedException {
    Path file = Files.writeString(Path.of(name + ".json"), keys.encode());
    return listening(
        start(
            name,
            hubJava(
                CommandServer.class,
                "-conf=" + file,
                "--startup-timeout-seconds=" + START_SECONDS)),
        PORT + index,
        ADMIN_PORT + index);
  }

  /** Starts nginx with the files that the script has made. */
  static FleetProcess startIngress() throws IOException, InterruptedException {
    return listening(
        new FleetProcess("nginx", List.of("nginx", "-e", "stderr", "-p", ".", "-c", "nginx.conf")),
        443);
  }

  private static FleetProcess listening(FleetProcess hub, int... ports)
      throws IOException, InterruptedException {
    FleetCondition.until(
        () -> {
          if (!hub.isAlive()) {
            throw hub.ended();
          }
          String sockets = output(List.of("ss", "-Hltn"));
          return IntStream.of(ports).allMatch(port -> sockets.contains(":" + port + " "));
        },
        START_SECONDS,
        200);
    return hub;
  }

  /** The configuration of a node that can't be dialled. */
  static JsonObject behindNat(
      String name,
      String host,
      String invitation,
      int dialled,
      List<String> bootstrap,
      JsonObject keys)
      throws IOException {
    return node(name, invitation)
        .put("listen", JsonObject.of("host", host))
        .put("storage", JsonObject.of("directory", name + "/messages"))
        .put("peers", JsonObject.of("inbound", 0, "outbound", dialled, "bootstrap", bootstrap))
        .mergeIn(keys, true);
  }

  /** The keys of an edge node with a small cache. */
  static JsonObject edgeKeys() {
    return JsonObject.of(
        "gossip", JsonObject.of("edge", true), "cache", JsonObject.of("maxBytes", "1MiB"));
  }

  static String edgeHost(int number) {
    if (FleetSettings.isSet("ONE_ADDRESS")) {
      return "10.77.0.1"; // a loopback address has no limit of attempts
    }
    return "127." + (1 + number % 250) + "." + number / 250 + ".1";
  }

  static void startEdge(FleetProcess edges, int number, String invitation) throws IOException {
    JsonObject keys = behindNat(
        "edge" + number,
        edgeHost(number),
        invitation,
        FleetSettings.number("DIALLED", FleetSettings.HUBS),
        ADDRESSES,
        edgeKeys());
    edges.ask("edge", number, HAS_PRESETS ? keys.put("preset", "device") : keys);
  }

  /** A page of the first hub's admin port. */
  static String admin(String path) throws IOException {
    return get(ADMIN_PORT, path, adminToken());
  }

  /** Posts to the first hub's admin port, and returns the reply. */
  static JsonObject admin(String path, JsonObject body) throws IOException {
    URLConnection connection = open(ADMIN_PORT, path, adminToken());
    connection.setRequestProperty("Content-Type", "application/json");
    connection.setDoOutput(true);
    try (OutputStream out = connection.getOutputStream()) {
      out.write(body.toBuffer().getBytes());
    }
    return new JsonObject(read(connection));
  }

  private static String adminToken() throws IOException {
    return Files.readString(Path.of("hub/admin.token")).strip();
  }

  static String get(int port, String path, String token) throws IOException {
    return read(open(port, path, token));
  }

  private static URLConnection open(int port, String path, String token) throws IOException {
    URLConnection connection =
        URI.create("http://127.0.0.1:" + port + path).toURL().openConnection();
    connection.setRequestProperty("Authorization", "Bearer " + token);
    connection.setRequestProperty("Connection", "close");
    connection.setReadTimeout(30_000);
    return connection;
  }

  private static String read(URLConnection connection) throws IOException {
    try (InputStream in = connection.getInputStream()) {
      return new String(in.readAllBytes(), StandardCharsets.UTF_8);
    }
  }
}
