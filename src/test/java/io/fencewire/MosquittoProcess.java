package io.fencewire;

import static io.fencewire.PrivateNetworkFixture.await;
import static org.assertj.core.api.Assertions.assertThat;

import io.netty.handler.codec.mqtt.MqttProperties;
import io.netty.handler.codec.mqtt.MqttQoS;
import io.vertx.core.Future;
import io.vertx.core.Promise;
import io.vertx.core.Vertx;
import io.vertx.core.buffer.Buffer;
import io.vertx.mqtt.MqttClient;
import io.vertx.mqtt.MqttClientOptions;
import io.vertx.mqtt.messages.MqttPublishMessage;
import io.vertx.mqtt.messages.codes.MqttPubAckReasonCode;
import java.io.IOException;
import java.net.InetAddress;
import java.net.Socket;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.concurrent.CopyOnWriteArrayList;
import java.util.concurrent.Semaphore;
import java.util.concurrent.TimeUnit;
import java.util.function.IntFunction;
import java.util.stream.Stream;

/** Debian's Mosquitto on loopback, with the files of {@code deploy/} or with its defaults. */
final class MosquittoProcess {
  static final String PASSWORD = "sesame opens";

  final int port = PortAllocator.reserve();

  private final Vertx vertx;
  private final Path folder;
  private final List<Process> processes = new CopyOnWriteArrayList<>();

  MosquittoProcess(Vertx vertx, Path folder) throws IOException, InterruptedException {
    this.vertx = vertx;
    this.folder = Files.createDirectories(folder);
    Files.copy(Path.of("deploy/mosquitto.acl"), folder.resolve("mosquitto.acl"));
    Path passwords = Files.writeString(
        folder.resolve("mosquitto.passwords"),
        "fencewire:" + PASSWORD + "\ndoor:" + PASSWORD + "\n");
    assertThat(new ProcessBuilder(program("mosquitto_passwd"), "-U", passwords.toString())
            .start()
            .waitFor())
        .isZero();
  }

  private static String program(String name) {
    Path system = Path.of("/usr/sbin", name);
    return Files.isExecutable(system)
        ? system.toString()
        : Program.onPath(List.of(name), "mosquitto").toString();
  }

  String url() {
    return "mqtt://127.0.0.1:" + port;
  }

  /** Starts it with {@code deploy/mosquitto.conf}. */
  void startAsShipped() throws IOException {
    start(Files.readAllLines(Path.of("deploy/mosquitto.conf")).stream()
        .filter(line -> !line.startsWith("listener ")));
  }

  /** Starts it without persistence, passwords or limits of ours, and with these lines. */
  void startWithDefaults(String... lines) throws IOException {
    start(Stream.concat(Stream.of("allow_anonymous true"), Stream.of(lines)));
  }

  private void start(Stream<String> lines) throws IOException {
    Stream<String> own = Stream.of(
        "user " + System.getProperty("user.name"),
        "sys_interval 1",
        "listener " + port + " 127.0.0.1");
    Files.write(folder.resolve("mosquitto.conf"), Stream.concat(own, lines).toList());
    Process process = new ProcessBuilder(program("mosquitto"), "-c", "mosquitto.conf")
        .directory(folder.toFile())
        .redirectErrorStream(true)
        .redirectOutput(ProcessBuilder.Redirect.appendTo(folder.resolve("log").toFile()))
        .start();
    processes.add(process);
    while (!listens()) {
      assertThat(process.isAlive()).as(log()).isTrue();
      await(vertx.timer(20));
    }
  }

  private boolean listens() {
    try (Socket socket = new Socket(InetAddress.getLoopbackAddress(), port)) {
      return socket.isConnected();
    } catch (IOException notYet) {
      return false;
    }
  }

  String log() throws IOException {
    return Files.readString(folder.resolve("log"));
  }

  /** Lets it save its snapshot, and exit. */
  void stop() {
    processes.forEach(Process::destroy);
    processes.forEach(process -> process.onExit().join());
  }

  void kill() {
    processes.forEach(process -> process.destroyForcibly().onExit().join());
  }

  /** Sends its process a signal such as {@code STOP}. */
  void signal(String name) throws IOException, InterruptedException {
    String pid = Long.toString(processes.get(processes.size() - 1).pid());
    assertThat(new ProcessBuilder("kill", "-" + name, pid).start().waitFor()).isZero();
  }

  /** Connects the sensor {@code door}. */
  Sensor connect() {
    return new Sensor();
  }

  /** A client that publishes with QoS 1, and collects what it receives. */
  final class Sensor {
    private static final int WINDOW = 16;

    final List<MqttPublishMessage> received = new CopyOnWriteArrayList<>();

    private final Semaphore window = new Semaphore(WINDOW);
    private final List<MqttPubAckReasonCode> refusals = new CopyOnWriteArrayList<>();
    private final MqttClient client;

    private Sensor() {
      MqttClientOptions options = new MqttClientOptions()
          .setUsername("door")
          .setPassword(PASSWORD)
          .setMaxInflightQueue(WINDOW);
      options.setVersion(5);
      client = MqttClient.create(vertx, options)
          .publishHandler(received::add)
          .publishAckMessageHandler(reply -> {
            if (reply.code().isError()) {
              refusals.add(reply.code());
            }
            window.release();
          });
      await(client.connect(port, "127.0.0.1"));
    }

    Sensor subscribe(String filter) {
      Promise<Void> granted = Promise.promise();
      client.subscribeCompletionHandler(reply -> granted.complete());
      await(Future.all(client.subscribe(filter, 1), granted.future()));
      return this;
    }

    /** Publishes the numbers of a range as texts, and waits until the broker has acknowledged them. */
    void count(String topic, int from, int to) throws InterruptedException {
      count(from, to, number -> topic);
    }

    void count(int from, int to, IntFunction<String> topics) throws InterruptedException {
      for (int number = from; number < to; number++) {
        begin(
            topics.apply(number),
            Buffer.buffer(Integer.toString(number)),
            false,
            MqttProperties.NO_PROPERTIES);
      }
      awaitAcknowledgements();
    }

    /** The broker has read them when it acknowledges a later message. */
    void publishWithQos0(String topic, String body, int count) {
      for (int i = 0; i < count; i++) {
        await(client.publish(topic, Buffer.buffer(body), MqttQoS.AT_MOST_ONCE, false, false));
      }
    }

    void publish(String topic, Buffer body, boolean isRetained, MqttProperties properties)
        throws InterruptedException {
      begin(topic, body, isRetained, properties);
      awaitAcknowledgements();
    }

    private void begin(String topic, Buffer body, boolean isRetained, MqttProperties properties)
        throws InterruptedException {
      assertThat(window.tryAcquire(60, TimeUnit.SECONDS))
          .as("the broker acknowledges")
          .isTrue();
      client
          .publish(topic, body, MqttQoS.AT_LEAST_ONCE, false, isRetained, properties)
          .onFailure(problem -> refusals.add(MqttPubAckReasonCode.UNSPECIFIED_ERROR));
    }

    private void awaitAcknowledgements() throws InterruptedException {
      assertThat(window.tryAcquire(WINDOW, 60, TimeUnit.SECONDS))
          .as("the broker acknowledges")
          .isTrue();
      window.release(WINDOW);
      assertThat(refusals).isEmpty();
    }
  }
}
