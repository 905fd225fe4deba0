package io.fencewire.mqtt;

import static io.fencewire.PrivateNetworkFixture.await;
import static org.assertj.core.api.Assertions.assertThat;

import io.fencewire.Fencewire;
import io.fencewire.FencewireOptions;
import io.fencewire.Node;
import io.fencewire.PortAllocator;
import io.fencewire.TestCluster;
import io.fencewire.protocol.identity.Ed25519Identity;
import io.fencewire.protocol.identity.KeyFile;
import io.vertx.core.Vertx;
import io.vertx.core.shareddata.AsyncMap;
import io.vertx.mqtt.MqttServer;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.security.SecureRandom;
import java.util.List;
import java.util.concurrent.BlockingQueue;
import java.util.concurrent.LinkedBlockingQueue;
import java.util.concurrent.TimeUnit;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.io.TempDir;

/** Bridges with one client id in several JVMs. Each JVM's name is its user name at the broker. */
@Tag("cluster")
@Timeout(240)
class ClusteredBridgeTest {
  private final Vertx vertx = Vertx.vertx();
  private final TestCluster cluster = new TestCluster();
  private final BlockingQueue<String> events = new LinkedBlockingQueue<>();
  private final MqttServer broker = await(MqttServer.create(vertx)
      .endpointHandler(client -> {
        String jvm = client.auth().getUsername();
        events.add(jvm + " connects");
        client
            .publishAutoAck(true)
            .publishHandler(probe -> {})
            .subscribeHandler(request -> client.subscribeAcknowledge(
                request.messageId(),
                List.of(request.topicSubscriptions().get(0).qualityOfService())))
            .pingHandler(ping -> events.add(jvm + " pings"))
            .disconnectHandler(end -> events.add(jvm + " leaves"))
            .accept(false);
      })
      .listen(0, "127.0.0.1"));

  @TempDir
  Path folder;

  @AfterEach
  void stop() {
    cluster.close();
    await(vertx.close());
  }

  private Node startNode(String name, String jvm) throws IOException {
    Path key = folder.resolve(name + ".key");
    if (!Files.exists(key)) {
      KeyFile.make(key, Ed25519Identity.KEY_FORM, new SecureRandom());
    }
    return await(Fencewire.start(
        cluster.join(),
        new FencewireOptions()
            .setName(name)
            .setKeyFile(key.toString())
            .setListen("127.0.0.1", 0)
            .setStorageDirectory(folder.resolve(jvm).toString())
            .set("gossip.linger", "0s")));
  }

  private MqttBridge startBridge(Node node, String jvm) {
    return await(MqttBridge.start(
        node.network(),
        new MqttBridgeOptions("127.0.0.1:" + broker.actualPort())
            .setCredentials(jvm, "secret")
            .addOutbound("commands", "cmd/#")));
  }

  private String next() throws InterruptedException {
    return events.poll(60, TimeUnit.SECONDS);
  }

  private void assertNextBesidesPings(String expected) throws InterruptedException {
    String event = next();
    for (int i = 0; i < 10 && event != null && event.endsWith("pings"); i++) {
      event = next();
    }
    assertThat(event).isEqualTo(expected);
  }

  @Test
  void oneJvmOfANodeRunsTheBridgeAndAnotherTakesOver() throws Exception {
    Node first = startNode("oslo", "a");
    Node second = startNode("oslo", "b");
    MqttBridge running = startBridge(first, "a");
    assertThat(next()).isEqualTo("a connects");
    startBridge(second, "b");
    // Longer than a lease.
    assertThat(List.of(next(), next(), next())).containsOnly("a pings");

    await(running.close());
    assertNextBesidesPings("a leaves");
    assertNextBesidesPings("b connects");
  }

  /** As after a pause or a network partition, in which another JVM has taken the lease. That JVM then dies. */
  @Test
  void aBridgeThatHasLostItsLeaseStopsUntilTheLeaseExpires() throws Exception {
    Node node = startNode("oslo", "a");
    startBridge(node, "a");
    assertThat(next()).isEqualTo("a connects");

    AsyncMap<String, String> leases =
        await(node.network().vertx().sharedData().getAsyncMap(BridgeLease.MAP));
    String key = await(leases.keys()).iterator().next();
    assertThat(await(leases.get(key)))
        .as("a holder is unique also among real JVMs")
        .matches("[0-9a-f-]{36} .+");
    // A renewal that is under way may overwrite the first attempt.
    String event = null;
    for (int i = 0; i < 20 && !"a leaves".equals(event); i++) {
      await(leases.put(key, "another JVM", 4_000));
      event = events.poll(1, TimeUnit.SECONDS);
    }
    assertThat(event).isEqualTo("a leaves");
    assertThat(next()).isEqualTo("a connects");
  }

  @Test
  void aStandbySaysSoIfNobodyBridgesItsBroker() throws Exception {
    startBridge(startNode("oslo", "a"), "a");
    assertThat(next()).isEqualTo("a connects");
    Node second = startNode("oslo", "b");
    MqttBridge standby = startBridge(second, "b");
    assertThat(await(second.health()).causes()).doesNotContainKey("mqtt");
    await(standby.close());

    await(MqttBridge.start(
        second.network(),
        new MqttBridgeOptions("127.0.0.1:" + PortAllocator.reserve())
            .addOutbound("commands", "cmd/#")));
    assertThat(await(second.health()).causes().get("mqtt")).contains("is not bridged");
  }

  @Test
  void twoNodesOfOneClusterEachRunTheirBridge() throws Exception {
    startBridge(startNode("oslo", "a"), "a");
    assertThat(next()).isEqualTo("a connects");
    startBridge(startNode("bergen", "b"), "b");
    assertNextBesidesPings("b connects");
  }
}
