package io.fencewire.kafka;

import static org.assertj.core.api.Assertions.assertThat;

import io.fencewire.Fencewire;
import io.fencewire.FencewireOptions;
import io.fencewire.NetworkOwner;
import io.fencewire.Node;
import io.fencewire.Preset;
import io.fencewire.api.Envelope;
import io.fencewire.api.OwnerOptions;
import io.fencewire.api.RoleOptions;
import io.fencewire.api.Topic;
import io.vertx.core.Future;
import io.vertx.core.Vertx;
import io.vertx.core.buffer.Buffer;
import io.vertx.core.http.HttpClient;
import io.vertx.core.http.HttpMethod;
import io.vertx.core.json.JsonArray;
import io.vertx.core.json.JsonObject;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.net.InetAddress;
import java.net.ServerSocket;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.concurrent.TimeUnit;
import java.util.function.BooleanSupplier;
import java.util.stream.IntStream;
import java.util.stream.Stream;
import org.apache.kafka.clients.admin.Admin;
import org.apache.kafka.clients.admin.NewTopic;
import org.apache.kafka.clients.consumer.KafkaConsumer;
import org.apache.kafka.common.TopicPartition;
import org.apache.kafka.common.serialization.StringDeserializer;

/** Two hubs, a Kafka broker and distributed Connect workers, each a process on loopback. Each group NAME reads {@code NAME/*}. */
final class PipelineFixture implements AutoCloseable {
  static final int PARTITIONS = 3;

  private static final Path KAFKA =
      Path.of(System.getProperty("kafka.home", "kafka.home is not set"));
  private static final String JAVA =
      Path.of(System.getProperty("java.home"), "bin", "java").toString();

  final Vertx vertx = Vertx.vertx();
  final NetworkOwner owner;

  private final Path folder;
  private final String jvmOptions;
  private final HttpClient http = vertx.createHttpClient();
  private final Map<String, Integer> ports =
      reservePorts("hub-1", "hub-2", "kafka", "controller", "worker-1", "worker-2");
  private final Map<String, List<String>> commands = new HashMap<>();
  private final Map<String, Process> processes = new HashMap<>();
  private String worker = "worker-1";

  /** Starts all but the second worker. */
  PipelineFixture(Path folder, String jvmOptions, List<String> groups) throws Exception {
    this.folder = Files.createDirectories(folder);
    this.jvmOptions = jvmOptions;
    try {
      startKafka();
      String directory = folder.resolve("owner").toString();
      String first = NetworkOwner.createWithHubRole(
              vertx, directory, "sites", 2, address("hub-1"), address("hub-2"))
          .await();
      owner = NetworkOwner.open(vertx, directory).await();
      NetworkOwner offline = owner.with(new OwnerOptions().setOffline(true));
      offline
          .setRole(new RoleOptions("site").addPublish("*").setRead(List.of()))
          .await();
      offline
          .setRole(new RoleOptions("kafka").addHandle("groups/*").addRead("*"))
          .await();
      startHubs(List.of(first, offline.invite("hub-2", "hub").await()), groups);
      startWorker("worker-1");
      createTopics(groups);
    } catch (Exception | AssertionError failed) {
      close();
      throw failed;
    }
  }

  private static Map<String, Integer> reservePorts(String... names) throws IOException {
    Map<String, Integer> ports = new HashMap<>();
    List<ServerSocket> sockets = new ArrayList<>();
    for (String name : names) {
      sockets.add(new ServerSocket(0, 1, InetAddress.getLoopbackAddress()));
      ports.put(name, sockets.get(sockets.size() - 1).getLocalPort());
    }
    for (ServerSocket socket : sockets) {
      socket.close();
    }
    return ports;
  }

  private String address(String name) {
    return "127.0.0.1:" + ports.get(name);
  }

  private void startKafka() throws Exception {
    Files.writeString(
        folder.resolve("server.properties"),
        Files.readString(KAFKA.resolve("config/server.properties"))
                .replaceAll("127.0.0.1:9092\\b", address("kafka"))
                .replaceAll("127.0.0.1:9093\\b", address("controller"))
            + "auto.create.topics.enable=false\n");
    start(
        "format",
        script("kafka-storage"),
        "format",
        "--standalone",
        "-t",
        "ZmVuY2V3aXJlLXRlc3RzIQ",
        "-c",
        "server.properties");
    assertThat(processes.get("format").waitFor()).as(log("format")).isZero();
    start("kafka", script("kafka-server-start"), "server.properties");
  }

  private void startHubs(List<String> invitations, List<String> groups) throws IOException {
    for (int i = 0; i < 2; i++) {
      String name = "hub-" + (i + 1);
      JsonObject configuration = JsonObject.of(
          "preset",
          "hub",
          "data",
          name,
          "node",
          name,
          "listen",
          JsonObject.of("host", "127.0.0.1", "port", ports.get(name)),
          "admin",
          JsonObject.of("enabled", true, "port", 0),
          "network",
          JsonObject.of("invitation", invitations.get(i)),
          "groups",
          new JsonArray(groups.stream()
              .map(group -> JsonObject.of("name", group, "topic", group + "/*", "hubRole", "hub"))
              .toList()));
      Files.writeString(folder.resolve(name + ".json"), configuration.encode());
      start(name, fencewire("run", "--conf", name + ".json"));
    }
    until(
        "the hubs start",
        120,
        () -> Stream.of("hub-1", "hub-2")
            .allMatch(hub -> alive(hub) && log(hub).contains("identity  ")));
  }

  private String[] fencewire(String... arguments) {
    return Stream.of(
            new String[] {JAVA, "-Xmx512m"},
            jvmOptions.split(" "),
            new String[] {"-jar", System.getProperty("fencewire.jar")},
            arguments)
        .flatMap(Stream::of)
        .toArray(String[]::new);
  }

  /** Runs a command of the program, and returns its output. */
  String run(String... arguments) throws InterruptedException {
    String name = "command-" + commands.size();
    start(name, fencewire(arguments));
    assertThat(processes.get(name).waitFor()).as(log(name)).isZero();
    return log(name);
  }

  void startWorker(String name) throws IOException {
    Files.write(
        folder.resolve(name + ".properties"),
        List.of(
            "bootstrap.servers=" + address("kafka"),
            "listeners=http://" + address(name),
            "group.id=workers",
            "plugin.path=" + Path.of("target/plugins").toAbsolutePath(),
            "plugin.discovery=service_load",
            "key.converter=org.apache.kafka.connect.storage.StringConverter",
            "value.converter=org.apache.kafka.connect.converters.ByteArrayConverter",
            "config.storage.topic=configs",
            "config.storage.replication.factor=1",
            "offset.storage.topic=offsets",
            "offset.storage.replication.factor=1",
            "offset.storage.partitions=1",
            "status.storage.topic=states",
            "status.storage.replication.factor=1",
            "status.storage.partitions=1"));
    start(name, script("connect-distributed"), name + ".properties");
    until(
        name + " starts",
        180,
        () -> alive(name)
            && request(name, HttpMethod.GET, "/health", new JsonObject()).succeeded());
  }

  private void createTopics(List<String> groups) throws Exception {
    try (Admin admin = Admin.create(Map.of("bootstrap.servers", address("kafka")))) {
      admin
          .createTopics(groups.stream()
              .flatMap(group -> Stream.of(group, group + ".revoked"))
              .map(topic -> new NewTopic(topic, PARTITIONS, (short) 1))
              .toList())
          .all()
          .get();
    }
  }

  private static String script(String name) {
    return KAFKA.resolve("bin/" + name + ".sh").toString();
  }

  private void start(String name, String... command) {
    commands.put(name, List.of(command));
    restart(name);
  }

  /** Starts a process that was killed. */
  void restart(String name) {
    ProcessBuilder builder = new ProcessBuilder(commands.get(name))
        .directory(folder.toFile())
        .redirectErrorStream(true)
        .redirectOutput(
            ProcessBuilder.Redirect.appendTo(folder.resolve(name + ".log").toFile()));
    builder
        .environment()
        .putAll(Map.of(
            "JAVA_HOME",
            System.getProperty("java.home"),
            "KAFKA_JVM_PERFORMANCE_OPTS",
            jvmOptions));
    try {
      processes.put(name, builder.start());
    } catch (IOException problem) {
      throw new UncheckedIOException(problem);
    }
  }

  void kill(String name) {
    processes.get(name).destroyForcibly().onExit().join();
    worker = name.equals(worker) ? (worker.equals("worker-1") ? "worker-2" : "worker-1") : worker;
  }

  private boolean alive(String name) {
    assertThat(processes.get(name).isAlive()).as(() -> log(name)).isTrue();
    return true;
  }

  String log(String name) {
    try {
      return Files.readString(folder.resolve(name + ".log"));
    } catch (IOException problem) {
      throw new UncheckedIOException(problem);
    }
  }

  /** The names of the threads of the worker that {@link #rest} asks. */
  List<String> workerThreads() throws InterruptedException {
    String name = "threads-" + commands.size();
    start(
        name,
        Path.of(JAVA).resolveSibling("jcmd").toString(),
        Long.toString(processes.get(worker).pid()),
        "Thread.print");
    assertThat(processes.get(name).waitFor()).as(log(name)).isZero();
    return log(name)
        .lines()
        .filter(line -> line.startsWith("\""))
        .map(line -> line.split("\"")[1])
        .toList();
  }

  /** Calls a living worker. It repeats the call while the workers rebalance. */
  String rest(HttpMethod method, String path, JsonObject body) {
    long deadline = System.nanoTime() + TimeUnit.SECONDS.toNanos(90);
    Future<String> reply = request(worker, method, path, body);
    while (reply.failed()
        && !String.valueOf(reply.cause().getMessage()).startsWith("400")
        && System.nanoTime() - deadline < 0) {
      vertx.timer(200).await();
      reply = request(worker, method, path, body);
    }
    return reply.await();
  }

  private Future<String> request(String name, HttpMethod method, String path, JsonObject body) {
    Future<String> reply = Future.future(result ->
        vertx.runOnContext(turn -> http.request(method, ports.get(name), "127.0.0.1", path)
            .compose(request -> request
                .putHeader("Content-Type", "application/json")
                .send(body.isEmpty() ? Buffer.buffer() : body.toBuffer()))
            .compose(response -> response
                .body()
                .compose(text -> response.statusCode() < 300
                    ? Future.succeededFuture(text.toString())
                    : Future.failedFuture(response.statusCode() + " " + text)))
            .onComplete(result)));
    reply.otherwiseEmpty().await();
    return reply;
  }

  /** The configuration of a connector for a group, with a new member. */
  JsonObject connector(String member, String group, int tasks) {
    return JsonObject.of(
        "connector.class",
        FencewireSourceConnector.class.getName(),
        "tasks.max",
        Integer.toString(tasks),
        "fencewire.invitation",
        owner.invite(member, "kafka").await(),
        "fencewire.group",
        group,
        "fencewire.topic",
        group + "/*",
        "kafka.topic",
        group);
  }

  void create(String name, JsonObject connector) {
    rest(HttpMethod.PUT, "/connectors/" + name + "/config", connector);
  }

  List<JsonObject> tasks(String connector) {
    return new JsonObject(
            rest(HttpMethod.GET, "/connectors/" + connector + "/status", new JsonObject()))
        .getJsonArray("tasks").stream().map(JsonObject.class::cast).toList();
  }

  /** Starts a device in this JVM. */
  Node join(String member, String role) {
    return Fencewire.start(
            vertx,
            new FencewireOptions()
                .setPreset(Preset.DEVICE)
                .setDataDirectory(folder.resolve(member).toString())
                .setListen("127.0.0.1", 0)
                .setInvitation(owner.invite(member, role).await()))
        .await();
  }

  /** Publishes the numbers of a range, as 100 bytes each and on 100 keys. */
  static void publish(Topic<Envelope<Buffer>> topic, int from, int to) {
    for (int first = from; first < to; first += 500) {
      Future.all(topic.publishAll(IntStream.range(first, Math.min(to, first + 500))
              .mapToObj(number -> Envelope.of(Buffer.buffer("%100d".formatted(number)))
                  .setKey("key-" + number % 100))
              .toList()))
          .await();
    }
  }

  /** A consumer at the start of a topic. */
  KafkaConsumer<String, String> consume(String topic) {
    KafkaConsumer<String, String> consumer = new KafkaConsumer<>(
        Map.of("bootstrap.servers", address("kafka"), "max.poll.records", 10_000),
        new StringDeserializer(),
        new StringDeserializer());
    consumer.assign(IntStream.range(0, PARTITIONS)
        .mapToObj(partition -> new TopicPartition(topic, partition))
        .toList());
    consumer.seekToBeginning(Set.of());
    return consumer;
  }

  void until(String what, long seconds, BooleanSupplier condition) {
    long deadline = System.nanoTime() + TimeUnit.SECONDS.toNanos(seconds);
    while (!condition.getAsBoolean()) {
      assertThat(System.nanoTime() - deadline)
          .as("%s within %d s; the logs are in %s", what, seconds, folder)
          .isNegative();
      vertx.timer(50).await();
    }
  }

  @Override
  public void close() {
    processes.values().forEach(process -> process.destroyForcibly().onExit().join());
    vertx.close().await();
  }
}
