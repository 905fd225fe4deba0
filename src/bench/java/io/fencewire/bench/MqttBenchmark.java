package io.fencewire.bench;

import io.fencewire.Fencewire;
import io.fencewire.FencewireOptions;
import io.fencewire.NetworkOwner;
import io.fencewire.Node;
import io.fencewire.Preset;
import io.fencewire.api.OwnerOptions;
import io.fencewire.api.PublishOptions;
import io.fencewire.api.RoleOptions;
import io.fencewire.mqtt.MqttBridge;
import io.fencewire.mqtt.MqttBridgeOptions;
import io.netty.handler.codec.mqtt.MqttQoS;
import io.vertx.core.Future;
import io.vertx.core.Promise;
import io.vertx.core.Vertx;
import io.vertx.core.buffer.Buffer;
import io.vertx.mqtt.MqttClient;
import io.vertx.mqtt.MqttClientOptions;
import java.io.IOException;
import java.net.InetAddress;
import java.net.ServerSocket;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.stream.IntStream;

/**
 * The rate of the MQTT bridge beside that of a plain subscriber with QoS 1: {@code MqttBenchmark DIRECTORY [MESSAGES [ROUNDS]]}.
 *
 * <p>In turns, each drains a backlog of 100-byte messages from one Mosquitto, with the same window. The bridge's gateway fsyncs
 * them in the directory, and sends them to a hub in this JVM meanwhile.
 */
public final class MqttBenchmark {
  private static final int WINDOW = 2_048;
  private static final int SENSOR_WINDOW = 200;

  private final Vertx vertx = Vertx.vertx();
  private final Path folder;
  private final int messages;
  private final int port = freePort();

  /** Measures from the first message to the last. To be used on one context. */
  private final class RateMeter {
    private final Promise<Double> rate = Promise.promise();
    private long begun;
    private int count;

    void count() {
      if (count++ == 0) {
        begun = System.nanoTime();
      } else if (count == messages) {
        rate.complete(messages * 1e9 / (System.nanoTime() - begun));
      }
    }
  }

  private MqttBenchmark(Path folder, int messages) throws IOException {
    this.folder = folder;
    this.messages = messages;
  }

  /** Prints one line for each round, and the median of the later half. The compiler needs the earlier one. */
  public static void main(String[] arguments) throws IOException {
    Path folder = Files.createTempDirectory(Path.of(arguments[0]), "mqtt");
    MqttBenchmark benchmark =
        new MqttBenchmark(folder, arguments.length > 1 ? Integer.parseInt(arguments[1]) : 300_000);
    Process broker = benchmark.startBroker();
    Runtime.getRuntime().addShutdownHook(new Thread(broker::destroyForcibly));
    try {
      benchmark.run(arguments.length > 2 ? Integer.parseInt(arguments[2]) : 14);
    } finally {
      benchmark.vertx.close().await();
    }
  }

  private static int freePort() throws IOException {
    try (ServerSocket socket = new ServerSocket(0, 1, InetAddress.getLoopbackAddress())) {
      return socket.getLocalPort();
    }
  }

  /** Without snapshots, which would slow the baseline down too. */
  private Process startBroker() throws IOException {
    Path configuration = Files.write(
        folder.resolve("mosquitto.conf"),
        List.of(
            "listener " + port + " 127.0.0.1",
            "allow_anonymous true",
            "max_queued_messages 0",
            "max_inflight_messages " + SENSOR_WINDOW,
            "log_dest none"));
    return new ProcessBuilder("/usr/sbin/mosquitto", "-c", configuration.toString())
        .inheritIO()
        .start();
  }

  private Node startGateway() throws IOException {
    int hubPort = freePort();
    String directory = folder.resolve("owner").toString();
    String hub = NetworkOwner.createWithHubRole(
            vertx, directory, "bench", 2, "127.0.0.1:" + hubPort)
        .await();
    NetworkOwner owner =
        NetworkOwner.open(vertx, directory).await().with(new OwnerOptions().setOffline(true));
    owner
        .setRole(new RoleOptions("site").addPublish("readings").addRead("readings"))
        .await();
    String site = owner.invite("site", "site").await();
    start(Preset.HUB, hub, hubPort);
    return start(Preset.GATEWAY, site, 0);
  }

  private Node start(Preset preset, String invitation, int listenPort) {
    return Fencewire.start(
            vertx,
            new FencewireOptions()
                .setPreset(preset)
                .setDataDirectory(folder.resolve(preset.name()).toString())
                .setListen("127.0.0.1", listenPort)
                .setInvitation(invitation))
        .await();
  }

  private void run(int rounds) throws IOException {
    Node gateway = startGateway();
    MqttBridgeOptions options =
        new MqttBridgeOptions("127.0.0.1:" + port).addInbound("bridged/#", "readings");
    MqttBridge first = MqttBridge.start(gateway.network(), options).await();
    MqttClient subscriber = client("plain");
    subscriber
        .connect(port, "127.0.0.1")
        .compose(connected -> subscriber.subscribe("plain/#", 1))
        .await();
    vertx.timer(2_000).await(); // both subscribe meanwhile
    Future.all(subscriber.disconnect(), first.close()).await();

    List<Double> ratios = new ArrayList<>();
    for (int round = 1; round <= rounds; round++) {
      fill("plain/");
      RateMeter plain = new RateMeter();
      MqttClient client = client("plain").publishHandler(message -> plain.count());
      double baseline = client
          .connect(port, "127.0.0.1")
          .compose(connected -> plain.rate.future())
          .await();
      client.disconnect().await();

      fill("bridged/");
      RateMeter bridged = new RateMeter();
      var published = gateway.network().subscribe("readings").handler(message -> bridged.count());
      MqttBridge bridge = MqttBridge.start(gateway.network(), options).await();
      double rate = bridged.rate.future().await();
      Future.all(published.cancel(), bridge.close()).await();
      gateway
          .network()
          .flush(new PublishOptions().setTimeout(Duration.ofMinutes(2)))
          .await();
      System.out.printf(
          "round %d: plain subscriber %.0f, bridge %.0f messages a second; ratio %.2f%n",
          round, baseline, rate, rate / baseline);
      ratios.add(rate / baseline);
    }
    List<Double> warm = ratios.stream().skip(rounds / 2).sorted().toList();
    System.out.printf(
        "the median ratio of the last %d rounds is %.2f%n", warm.size(), warm.get(warm.size() / 2));
  }

  private MqttClient client(String id) {
    MqttClientOptions options = new MqttClientOptions()
        .setClientId(id)
        .setCleanSession(false)
        .setMaxInflightQueue(SENSOR_WINDOW);
    options.setVersion(5);
    options.setSessionExpireInterval(3_600L);
    options.setReceiveMaximum(WINDOW);
    return MqttClient.create(vertx, options);
  }

  /** Each acknowledgement lets the sensor publish the next message. */
  private void fill(String prefix) {
    Buffer body = Buffer.buffer(new byte[100]);
    MqttClient sensor = client("sensor");
    Promise<Void> filled = Promise.promise();
    AtomicInteger sent = new AtomicInteger();
    AtomicInteger acknowledged = new AtomicInteger();
    Runnable publish = () -> {
      int number = sent.getAndIncrement();
      if (number < messages) {
        sensor
            .publish(prefix + number % 100, body, MqttQoS.AT_LEAST_ONCE, false, false)
            .onFailure(filled::tryFail);
      }
    };
    sensor.publishCompletionHandler(id -> {
      publish.run();
      if (acknowledged.incrementAndGet() == messages) {
        filled.complete();
      }
    });
    sensor.connect(port, "127.0.0.1").await();
    IntStream.range(0, SENSOR_WINDOW).forEach(first -> publish.run());
    filled.future().eventually(sensor::disconnect).await();
  }
}
