package io.fencewire.mqtt;

import static io.fencewire.PrivateNetworkFixture.await;
import static org.assertj.core.api.Assertions.assertThat;

import io.fencewire.Fencewire;
import io.fencewire.FencewireOptions;
import io.fencewire.Node;
import io.vertx.core.Vertx;
import io.vertx.mqtt.MqttServer;
import java.nio.file.Path;
import java.util.List;
import java.util.concurrent.BlockingQueue;
import java.util.concurrent.LinkedBlockingQueue;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.io.TempDir;

@Timeout(60)
class DropMonitorTest {
  private final Vertx vertx = Vertx.vertx();

  @AfterEach
  void stop() {
    await(vertx.close());
  }

  /** A session that connects first would empty its queue, and the probe would fit. */
  @Test
  void theProbeComesBeforeAnySessionConnects(@TempDir Path folder) throws InterruptedException {
    BlockingQueue<String> events = new LinkedBlockingQueue<>();
    MqttServer broker = await(MqttServer.create(vertx)
        .endpointHandler(client -> {
          if (!client.isCleanSession()) {
            events.add("a session connects");
          }
          client
              .publishAutoAck(true)
              .publishHandler(message -> events.add(message.topicName()))
              .accept(false);
        })
        .listen(0, "127.0.0.1"));
    Node node = await(Fencewire.start(
        vertx,
        new FencewireOptions()
            .setStorageDirectory(folder.toString())
            .set("gossip.linger", "0s")
            .set("storage.outbox", true)));

    await(MqttBridge.start(
        node.network(),
        new MqttBridgeOptions("127.0.0.1:" + broker.actualPort())
            .addInbound("sensors/#", "readings")));

    assertThat(List.of(events.take(), events.take()))
        .containsExactly("fencewire/probe", "a session connects");
  }
}
