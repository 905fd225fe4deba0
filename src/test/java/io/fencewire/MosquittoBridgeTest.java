package io.fencewire;

import static io.fencewire.MqttSiteFixture.firstNumbers;
import static io.fencewire.MqttSiteFixture.route;
import static io.fencewire.PrivateNetworkFixture.await;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.fencewire.MosquittoProcess.Sensor;
import io.fencewire.api.DeadLetter;
import io.fencewire.api.Envelope;
import io.fencewire.api.Message;
import io.fencewire.house.TestCertificate;
import io.fencewire.mqtt.MqttBridge;
import io.fencewire.mqtt.MqttBridgeOptions;
import io.fencewire.peer.MessageId;
import io.netty.handler.codec.mqtt.MqttProperties;
import io.netty.handler.codec.mqtt.MqttProperties.BinaryProperty;
import io.netty.handler.codec.mqtt.MqttProperties.IntegerProperty;
import io.netty.handler.codec.mqtt.MqttProperties.StringPair;
import io.netty.handler.codec.mqtt.MqttProperties.StringProperty;
import io.netty.handler.codec.mqtt.MqttProperties.UserProperty;
import io.vertx.core.buffer.Buffer;
import io.vertx.core.json.JsonArray;
import io.vertx.mqtt.messages.MqttPublishMessage;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import java.util.stream.IntStream;
import java.util.stream.Stream;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.io.TempDir;

/** The MQTT bridge between a real Mosquitto and real nodes with presets. */
@Tag("mosquitto")
@Timeout(300)
class MosquittoBridgeTest {
  private MqttSiteFixture site;
  private MosquittoProcess broker;
  private Path folder;
  private Path stateFile;
  private Node gateway;
  private volatile boolean isDiskFull;

  @BeforeEach
  void createSite(@TempDir Path directory) throws Exception {
    folder = directory;
    site = new MqttSiteFixture(folder);
    broker = site.broker;
    stateFile = folder.resolve("oslo/messages/application/mqtt-fencewire.json");
  }

  @AfterEach
  void stop() {
    isDiskFull = false;
    site.close();
  }

  private void startGateway() {
    gateway = FaultyDisk.start(
        site.fleet.vertx, site.gateway, operation -> isDiskFull && operation.startsWith("write"));
  }

  private void startSubscribed() {
    startGateway();
    site.untilSubscribed(stateFile, 1);
    untilHealthy();
  }

  private String finding() {
    return await(gateway.health()).causes().getOrDefault("mqtt", "");
  }

  private void untilFinding(String... parts) {
    try {
      site.fleet.until("health", () -> Stream.of(parts).allMatch(finding()::contains));
    } catch (AssertionError late) {
      assertThat(finding()).contains(parts);
    }
  }

  private void untilHealthy() {
    try {
      site.fleet.until("health", () -> finding().isEmpty());
    } catch (AssertionError late) {
      assertThat(finding()).isEmpty();
    }
  }

  private void untilCounted(List<Message<Envelope<Buffer>>> messages, int count) {
    site.fleet.until("all arrive", () -> firstNumbers(messages).size() >= count);
    assertThat(firstNumbers(messages))
        .isEqualTo(IntStream.range(0, count).boxed().toList());
  }

  /** The pings of the outbound connection, which come every 5 s. */
  private long pingCount() {
    try {
      return broker
          .log()
          .lines()
          .filter(line -> line.endsWith("PINGREQ from fencewire"))
          .count();
    } catch (IOException unreadable) {
      throw new UncheckedIOException(unreadable);
    }
  }

  private static Envelope<Buffer> command(String key) {
    return Envelope.of(Buffer.buffer("open")).setKey(key);
  }

  @Test
  void topicsPropertiesAndExpiryPassInBothDirections() throws Exception {
    broker.startAsShipped();
    Sensor sensor = broker.connect().subscribe("cmd/door/#");
    MqttProperties properties = new MqttProperties();
    properties.add(new IntegerProperty(MqttProperties.PUBLICATION_EXPIRY_INTERVAL, 3_600));
    properties.add(new StringProperty(MqttProperties.CONTENT_TYPE, "text/plain"));
    properties.add(new StringProperty(MqttProperties.RESPONSE_TOPIC, "cmd/door/reply"));
    properties.add(new BinaryProperty(MqttProperties.CORRELATION_DATA, new byte[] {0, -1}));
    List<StringPair> pairs = List.of(
        new StringPair("unit", "°C"),
        new StringPair("unit", "K"),
        new StringPair("fw-version", "7"),
        new StringPair("größe", "2"),
        new StringPair("mqtt-retain", "no"));
    pairs.forEach(pair -> properties.add(new UserProperty(pair.key, pair.value)));
    sensor.publish("sensors/door/tür", Buffer.buffer("21"), true, properties);

    List<Message<Envelope<Buffer>>> readings = site.collect("readings/oslo");
    startSubscribed();
    site.fleet.until("the retained message arrives", () -> readings.size() == 1);
    Envelope<Buffer> reading = readings.get(0).body();
    assertThat(reading.key()).isEqualTo("sensors/door/tür");
    assertThat(reading.timeToLive()).isBetween(Duration.ofMinutes(55), Duration.ofHours(1));
    assertThat(reading.headers().entries().stream().map(one -> one.getKey() + "=" + one.getValue()))
        .containsExactly(
            "mqtt-retain=true",
            "mqtt-content-type=text/plain",
            "mqtt-response-topic=cmd/door/reply",
            "mqtt-correlation-data=AP8=",
            "unit=°C",
            "unit=K",
            "mqtt-property-fw-version=7",
            "mqtt-property-gr%C3%B6%C3%9Fe=2",
            "mqtt-property-mqtt-retain=no");

    MessageId id = await(site.commands().publish(reading.setKey("cmd/door/echo")));
    site.fleet.until("the command arrives", () -> sensor.received.size() == 1);
    MqttProperties echoed = sensor.received.get(0).properties();
    assertThat(echoed.getProperties(MqttProperties.USER_PROPERTY).stream()
            .<Object>map(one -> one.value()))
        .containsExactlyElementsOf(
            Stream.concat(Stream.of(new StringPair("fw-id", id.toString())), pairs.stream())
                .toList());
    assertThat(echoed.getProperty(MqttProperties.CORRELATION_DATA).value())
        .isEqualTo(new byte[] {0, -1});
    assertThat((Integer)
            echoed.getProperty(MqttProperties.PUBLICATION_EXPIRY_INTERVAL).value())
        .isBetween(3_000, 3_599);
    Sensor late = broker.connect().subscribe("cmd/door/#");
    site.fleet.until("the command is retained", () -> late.received.size() == 1);

    await(gateway.close());
    startSubscribed();
    sensor.publish("sensors/door/empty", Buffer.buffer(), false, MqttProperties.NO_PROPERTIES);
    site.fleet.until("the empty message arrives", () -> readings.size() >= 2);
    assertThat(readings.get(1).body().key())
        .as("a restart repeats no retained message")
        .isEqualTo("sensors/door/empty");
  }

  @Test
  void oversizedMessagesAreReportedAndDelayNoOtherAtADefaultBroker() throws Exception {
    broker.startWithDefaults();
    startSubscribed();
    List<Message<Envelope<Buffer>>> readings = site.collect("readings/oslo");
    Sensor sensor = broker.connect();
    sensor.count("sensors/door/a", 0, 1);
    untilCounted(readings, 1);

    long begun = System.nanoTime();
    sensor.publish(
        "sensors/door/photo",
        Buffer.buffer(new byte[2_000_000]),
        false,
        MqttProperties.NO_PROPERTIES);
    sensor.count("sensors/door/a", 1, 300);
    untilCounted(readings, 300);
    System.out.println(
        "299 messages behind one of 2 MB took " + (System.nanoTime() - begun) / 1_000_000 + " ms");
    assertThat(finding()).contains("can't take 1 message", "sensors/door/photo", "128 KiB");

    for (int size : List.of(20_000_000, 131_040)) {
      sensor.publish(
          "sensors/door/video", Buffer.buffer(new byte[size]), false, MqttProperties.NO_PROPERTIES);
    }
    MqttProperties many = new MqttProperties();
    IntStream.range(0, 4_000).forEach(number -> many.add(new UserProperty("a", "b")));
    sensor.publish("sensors/door/many", Buffer.buffer(), false, many);
    sensor.count("sensors/door/a", 300, 600);
    untilCounted(readings, 600);
    assertThat(finding()).contains("can't take 3 messages", "sensors/door/many", "64");
    assertThat(broker.log().lines().filter(line -> line.contains(" as fencewire-")))
        .as("its connections")
        .hasSize(1);
  }

  @Test
  void healthNamesAMissingBrokerADropAndALostSession() throws Exception {
    startGateway();
    untilFinding("no connection to the broker " + broker.url(), "Connection refused");
    broker.startWithDefaults();
    site.untilSubscribed(stateFile, 1);
    untilHealthy();

    await(gateway.close());
    broker.connect().count("sensors/door/a", 0, 1_200);
    startGateway();
    untilFinding("the broker has dropped 201 messages"); // with the probe
    untilCounted(site.collect("readings/oslo"), 1_000);

    await(gateway.close());
    broker.kill();
    broker.startWithDefaults();
    startGateway();
    untilFinding("the broker has lost 1 session,", "sensors/#");
    assertThat(finding()).as("the drops of an earlier run").doesNotContain("dropped");
  }

  @Test
  void healthNamesAQueueThatWasFullBeforeTheBrokerRestarted() throws Exception {
    broker.startWithDefaults("persistence true");
    startSubscribed();
    await(gateway.close());
    broker.connect().count("sensors/door/a", 0, 1_200);
    broker.stop();
    broker.startWithDefaults("persistence true");
    startGateway();

    untilFinding("the broker has dropped 1 message:", "before its last start");
    List<Message<Envelope<Buffer>>> readings = site.collect("readings/oslo");
    untilCounted(readings, 1_000);
    assertThat(readings).hasSize(1_000);
  }

  /** Mosquitto 2.0.11 counts queued messages with QoS 0 against the window, until the next connection. */
  private void queueReadingsBehindAWindowOfQos0() throws Exception {
    broker.startWithDefaults("queue_qos0_messages true", "max_queued_messages 0");
    startSubscribed();
    await(gateway.close());
    Sensor sensor = broker.connect();
    sensor.publishWithQos0("sensors/door/a", "0", 2_900);
    sensor.count("sensors/door/a", 0, 100);
  }

  @Test
  void aSessionThatTheBrokerHasStalledGoesOn() throws Exception {
    queueReadingsBehindAWindowOfQos0();
    startGateway();
    untilCounted(site.collect("readings/oslo"), 100);
    untilHealthy();
  }

  @Test
  void aStalledSessionOfAFormerFilterIsNotTakenForEmpty() throws Exception {
    queueReadingsBehindAWindowOfQos0();
    site.gateway.set("mqtt.in", JsonArray.of(route("sensors/+/a", "readings/{name}")));
    startGateway();
    site.fleet.until(
        "the old session is deleted",
        () -> MqttSiteFixture.sessions(stateFile).equals(JsonArray.of("sensors/+/a")));
    untilCounted(site.collect("readings/oslo"), 100);
  }

  @Test
  void healthNamesASessionThatGetsNoProbe() throws Exception {
    Files.writeString(
        folder.resolve("mosquitto/mosquitto.acl"), "user fencewire\ntopic write fencewire/probe\n");
    broker.startAsShipped();
    startGateway();
    untilFinding("sends no message with QoS 1", "sensors/#", "access list");
  }

  @Test
  void healthNamesAWrongPasswordAndAFrozenBroker() throws Exception {
    broker.startAsShipped();
    Path password = folder.resolve("mqtt.pass");
    Files.writeString(password, "wrong");
    startGateway();
    untilFinding("it refuses the user name or the password");
    await(gateway.close());

    Files.writeString(password, MosquittoProcess.PASSWORD);
    startSubscribed();
    Sensor sensor = broker.connect().subscribe("cmd/door/#");
    broker.signal("STOP");
    await(site.commands().publish(command("cmd/door/a")));
    untilFinding("it has not answered");
    broker.signal("CONT");
    untilHealthy();
    site.fleet.until("the command arrives", () -> !sensor.received.isEmpty());
  }

  @Test
  void aForbiddenRouteLosesNothingAndDelaysNoOther() throws Exception {
    broker.startWithDefaults("max_queued_messages 0", "log_type all");
    site.gateway
        .set(
            "mqtt.in",
            JsonArray.of(route("meters/#", "meters/{name}"), route("sensors/#", "readings/{name}")))
        .set(
            "mqtt.out",
            JsonArray.of(route("secrets/#", "secrets"), route("cmd/#", "commands/{name}")));
    startGateway();
    site.untilSubscribed(stateFile, 2);
    Sensor sensor = broker.connect().subscribe("cmd/#");
    sensor.count("meters/1", 0, 1_000);
    sensor.count("sensors/door/a", 0, 1_000);
    await(site.commands().publish(command("cmd/door")));

    untilCounted(site.collect("readings/oslo"), 1_000);
    site.fleet.until("the command arrives", () -> sensor.received.size() == 1);
    untilFinding(
        "the messages of 'meters/#' wait at the broker",
        "may not publish",
        "the route of 'secrets' can't read",
        "may not read");
    // An idle session pings once a second, so by then the blocked one would have seemed stalled.
    site.fleet.until("the outbound connection has pinged", () -> pingCount() >= 4);
    assertThat(finding()).doesNotContain("QoS 1");

    site.setRights("readings/{name}", "meters/{name}");
    untilCounted(site.collect("meters/oslo"), 1_000);
    assertThat(finding()).doesNotContain("meters");
  }

  @Test
  void aFullDiskAcknowledgesNothingAndRepeatsNothing() throws Exception {
    broker.startAsShipped();
    startSubscribed();
    List<Message<Envelope<Buffer>>> readings = site.collect("readings/oslo");
    Sensor sensor = broker.connect();
    isDiskFull = true;
    sensor.count("sensors/door/a", 0, 500);
    untilFinding("wait at the broker", "could not be stored");
    isDiskFull = false;
    untilCounted(readings, 500);
    assertThat(readings).hasSize(500);
    untilHealthy();

    // The hubs are away, so only the broker can keep these across the restart.
    site.fleet.hubs.forEach(hub -> await(hub.close()));
    isDiskFull = true;
    sensor.count("sensors/door/a", 500, 1_000);
    untilFinding("could not be stored");
    await(gateway.close().otherwiseEmpty());
    isDiskFull = false;
    site.fleet.restartHubs();
    startGateway();
    site.fleet.until("all arrive", () -> firstNumbers(readings).size() == 1_000);
  }

  @Test
  void aCommandThatMustNotArriveIsADeadLetterOrExpiresAndDelaysNoOther() throws Exception {
    Files.writeString(
        folder.resolve("mosquitto/mosquitto.acl"),
        "topic read #\nuser door\ntopic read #\nuser fencewire\ntopic read sensors/#\ntopic write cmd/door/#\n");
    startGateway();
    await(
        site.commands().publish(command("cmd/door/expired").setTimeToLive(Duration.ofMillis(200))));
    untilFinding("Connection refused");
    await(site.fleet.vertx.timer(300));
    broker.startAsShipped();
    Sensor sensor = broker.connect().subscribe("#");
    Map<String, Envelope<Buffer>> wrong = Map.of(
        "is 'other/door'", command("other/door"),
        "is 'cmd/door/#'", command("cmd/door/#"),
        "is missing", Envelope.of(Buffer.buffer()),
        "access list", command("cmd/safe"),
        "control character", command("cmd/door/a").addHeader("note", "two\nlines"),
        "no message of 125000 bytes",
            Envelope.of(Buffer.buffer(new byte[125_000])).setKey("cmd/door/a"),
        "closed the connection", command("cmd/door" + "/a".repeat(300)));
    wrong.values().forEach(message -> await(site.commands().publish(message)));
    await(site.commands().publish(command("cmd/door/good")));

    site.fleet.until("the good command arrives", () -> !sensor.received.isEmpty());
    assertThat(sensor.received)
        .extracting(MqttPublishMessage::topicName)
        .containsExactly("cmd/door/good");
    List<DeadLetter> letters =
        await(gateway.network().reader("commands/oslo", "mqtt-fencewire").deadLetters());
    assertThat(letters).hasSameSizeAs(wrong.values());
    wrong
        .keySet()
        .forEach(cause ->
            assertThat(letters).as(cause).anyMatch(letter -> letter.cause().contains(cause)));
    assertThat(finding()).contains("the broker has refused 3 messages");
  }

  @Test
  void aChangedFilterGetsWhatWaitsInTheOldSession() throws Exception {
    broker.startAsShipped();
    startSubscribed();
    await(gateway.close());
    Sensor sensor = broker.connect();
    sensor.count("sensors/door/wanted", 0, 600);
    sensor.count("sensors/door/unwanted", 5_000, 5_010);

    site.gateway.set("mqtt.in", JsonArray.of(route("sensors/+/wanted", "readings/{name}")));
    startGateway();
    List<Message<Envelope<Buffer>>> readings = site.collect("readings/oslo");
    site.fleet.until(
        "the old session is deleted",
        () -> MqttSiteFixture.sessions(stateFile).equals(JsonArray.of("sensors/+/wanted")));
    sensor.count("sensors/door/wanted", 600, 700);
    untilCounted(readings, 700);
    assertThat(readings).hasSize(700);
    assertThat(finding()).isEmpty();
  }

  @Test
  void aBrokersCertificateIsChecked() throws Exception {
    TestCertificate certificate = TestCertificate.create(folder.resolve("tls"), "-1d");
    int port = PortAllocator.reserve();
    broker.startWithDefaults(
        "listener " + port + " 127.0.0.1",
        "certfile " + certificate.certificate(),
        "keyfile " + certificate.key());
    site.gateway.set("mqtt.broker", "mqtts://127.0.0.1:" + port);
    startGateway();
    untilFinding("trusted certificate");
    await(gateway.close());

    site.gateway.set("mqtt.caFile", certificate.certificate().toString());
    startSubscribed();
    broker.connect().count("sensors/door/a", 0, 10);
    untilCounted(site.collect("readings/oslo"), 10);
  }

  @Test
  void anApplicationStartsABridgeAndIsToldOfARivalWithItsClientId() throws Exception {
    broker.startWithDefaults();
    site.gateway.set("mqtt.in", null).set("mqtt.out", null).set("mqtt.broker", null);
    startGateway();
    MqttBridgeOptions options =
        new MqttBridgeOptions(broker.url()).addInbound("sensors/#", "readings/{name}");
    MqttBridge bridge = await(MqttBridge.start(gateway.network(), options));
    assertThatThrownBy(() -> await(MqttBridge.start(gateway.network(), options)))
        .hasMessageContaining("has the client id 'fencewire'");
    site.untilSubscribed(stateFile, 1);
    broker.connect().count("sensors/door/a", 0, 10);
    untilCounted(site.collect("readings/oslo"), 10);

    await(MqttBridge.start(site.fleet.join("bergen", "site").network(), options));
    untilFinding("give it another client id");
    await(bridge.close());
    assertThat(finding()).isEmpty();
    assertThat(bridge.lostCount()).isZero();
  }
}
