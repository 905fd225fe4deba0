package io.fencewire.mqtt;

import static io.fencewire.PrivateNetworkFixture.await;
import static org.assertj.core.api.Assertions.assertThat;

import io.netty.handler.codec.mqtt.MqttProperties;
import io.netty.handler.codec.mqtt.MqttQoS;
import io.netty.handler.codec.mqtt.MqttSubscriptionOption;
import io.vertx.core.Context;
import io.vertx.core.Future;
import io.vertx.core.Promise;
import io.vertx.core.Vertx;
import io.vertx.core.buffer.Buffer;
import io.vertx.mqtt.MqttEndpoint;
import io.vertx.mqtt.MqttServer;
import io.vertx.mqtt.MqttServerOptions;
import io.vertx.mqtt.messages.MqttPublishMessage;
import java.util.List;
import java.util.concurrent.BlockingQueue;
import java.util.concurrent.LinkedBlockingQueue;
import java.util.concurrent.Semaphore;
import java.util.function.Supplier;
import java.util.stream.IntStream;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;

/** One connection to a broker that answers nothing by itself. The test gives the ticks. */
@Timeout(60)
class BrokerConnectionTest {
  private static final int TIMEOUT_TICKS = 3;
  private static final int DISCONNECT = -1;

  private final Vertx vertx = Vertx.vertx();
  private final Context context = vertx.getOrCreateContext();
  private final BlockingQueue<MqttPublishMessage> received = new LinkedBlockingQueue<>();
  private final BlockingQueue<Integer> acknowledged = new LinkedBlockingQueue<>();
  private final Semaphore pings = new Semaphore(0);
  private MqttEndpoint broker;
  private BrokerConnection connection;

  @BeforeEach
  void connect() {
    Promise<MqttEndpoint> accepted = Promise.promise();
    MqttServer server = await(MqttServer.create(vertx, new MqttServerOptions())
        .endpointHandler(endpoint -> accepted.complete(endpoint
            .autoKeepAlive(false)
            .pingHandler(ping -> pings.release())
            .publishAcknowledgeHandler(acknowledged::add)
            .disconnectHandler(end -> acknowledged.add(DISCONNECT))
            .accept(false)))
        .listen(0, "127.0.0.1"));
    MqttBridgeOptions options = new MqttBridgeOptions("127.0.0.1:" + server.actualPort());
    connection = call(() -> new BrokerConnection(
        vertx, options, "gateway", true, TIMEOUT_TICKS, (from, message) -> received.add(message)));
    await(connection.opened());
    broker = await(accepted.future());
  }

  @AfterEach
  void stop() {
    await(vertx.close());
  }

  private <T> T call(Supplier<T> step) {
    return await(Future.future(done -> context.runOnContext(turn -> done.complete(step.get()))));
  }

  /** Returns whether the connection is still open. */
  private boolean tick(int count) {
    return call(() -> {
      IntStream.range(0, count).forEach(one -> connection.tick());
      return connection.isOpen();
    });
  }

  private MqttPublishMessage send(int packetId, MqttProperties properties)
      throws InterruptedException {
    await(broker.publish(
        "sensors/a",
        Buffer.buffer("1"),
        MqttQoS.AT_LEAST_ONCE,
        false,
        false,
        packetId,
        properties));
    return received.take();
  }

  private Future<Integer> subscribe() {
    return call(() -> connection.subscribe(
        MqttSubscriptionOption.onlyFromQos(MqttQoS.AT_LEAST_ONCE), new MqttFilter("sensors/#")));
  }

  private void assertAcknowledged(List<Integer> packetIds) throws InterruptedException {
    for (int packetId : packetIds) {
      assertThat(acknowledged.take()).isEqualTo(packetId);
    }
  }

  @Test
  void aSilentBrokerEndsTheConnectionAndFailsTheRequest() {
    Future<Integer> request = subscribe();
    assertThat(tick(TIMEOUT_TICKS)).isTrue();
    assertThat(tick(1)).isFalse();
    assertThat(connection.hasTimedOut()).isTrue();
    assertThat(request.cause()).hasMessage("it has not answered for 3 s");
  }

  @Test
  void anAnswerMayWaitBehindABacklog() throws InterruptedException {
    Future<Integer> request = subscribe();
    for (int packetId = 1; packetId <= 5; packetId++) {
      assertThat(tick(TIMEOUT_TICKS)).isTrue();
      send(packetId, MqttProperties.NO_PROPERTIES);
    }
    assertThat(request.isComplete()).isFalse();
  }

  private void ping(int count) throws InterruptedException {
    call(() -> {
      IntStream.range(0, count).forEach(one -> connection.ping());
      return count;
    });
    pings.acquire(count);
  }

  /** A message with QoS 0 follows the answers, so they are read when it has come. */
  private int idlePingsAfterAnswers(int count) throws InterruptedException {
    IntStream.range(0, count).forEach(one -> broker.pong());
    await(broker.publish("sensors/a", Buffer.buffer(), MqttQoS.AT_MOST_ONCE, false, false));
    received.take();
    return call(connection::idlePings);
  }

  @Test
  void aPingIsIdleOnlyIfItWasSentAfterTheLastMessageWithQos1() throws InterruptedException {
    ping(5);
    send(1, MqttProperties.NO_PROPERTIES);
    assertThat(idlePingsAfterAnswers(5)).isZero();
    ping(2);
    assertThat(idlePingsAfterAnswers(2)).isEqualTo(2);
  }

  @Test
  void aPauseIsNoSilenceOfTheBroker() {
    Future<Integer> request = call(() -> {
      connection.setPaused(true);
      return connection.unsubscribe(new MqttFilter("sensors/#"));
    });
    assertThat(tick(100 * TIMEOUT_TICKS)).isTrue();
    assertThat(request.isComplete()).isFalse();
  }

  @Test
  void aBatchIsAcknowledgedInOrderAlsoIfNoMessageFollows() throws InterruptedException {
    List<Integer> batch = IntStream.rangeClosed(1, 100).boxed().toList();
    call(() -> {
      batch.forEach(connection::acknowledge);
      return batch;
    });
    assertAcknowledged(batch);
  }

  @Test
  void aCloseSendsTheAcknowledgementsThatWaitAndNoLaterOne() throws InterruptedException {
    await(call(() -> {
      List.of(1, 2, 3).forEach(connection::acknowledge);
      Future<Void> closed = connection.close(false);
      connection.acknowledge(4);
      return closed;
    }));
    assertAcknowledged(List.of(1, 2, 3, DISCONNECT));
    assertThat(acknowledged).isEmpty();
  }

  @Test
  void thousandsOfPropertiesTakeNoMoreMemoryThanARefusalNeeds() throws InterruptedException {
    MqttProperties properties = new MqttProperties();
    IntStream.range(0, 5_000)
        .forEach(number -> properties.add(new MqttProperties.UserProperty("p" + number, "")));
    assertThat(MqttMessageMapper.toEnvelope(send(1, properties)).headers().entries())
        .hasSize(65);
  }
}
