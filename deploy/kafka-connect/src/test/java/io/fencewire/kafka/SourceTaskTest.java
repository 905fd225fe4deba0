package io.fencewire.kafka;

import static org.assertj.core.api.Assertions.assertThat;

import io.fencewire.Fencewire;
import io.fencewire.FencewireOptions;
import io.fencewire.NetworkOwner;
import io.fencewire.Node;
import io.fencewire.Preset;
import io.fencewire.api.OwnerOptions;
import io.fencewire.api.RoleOptions;
import io.vertx.core.Vertx;
import io.vertx.core.buffer.Buffer;
import io.vertx.core.json.JsonArray;
import io.vertx.core.json.JsonObject;
import java.io.IOException;
import java.net.InetAddress;
import java.net.ServerSocket;
import java.nio.charset.StandardCharsets;
import java.nio.file.Path;
import java.util.List;
import java.util.Map;
import java.util.concurrent.TimeUnit;
import org.apache.kafka.connect.source.SourceRecord;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.io.TempDir;

/** A task and a hub in this JVM. The test takes the place of Connect. */
@Timeout(180)
class SourceTaskTest {
  private final Vertx vertx = Vertx.vertx();
  private FencewireSourceTask task = new FencewireSourceTask();
  private Node site;
  private String invitation;

  @BeforeEach
  void startHub(@TempDir Path folder) throws IOException {
    int port;
    try (ServerSocket free = new ServerSocket(0, 1, InetAddress.getLoopbackAddress())) {
      port = free.getLocalPort();
    }
    String directory = folder.resolve("owner").toString();
    String first = NetworkOwner.createWithHubRole(vertx, directory, "sites", 2, "127.0.0.1:" + port)
        .await();
    NetworkOwner owner =
        NetworkOwner.open(vertx, directory).await().with(new OwnerOptions().setOffline(true));
    owner.setRole(new RoleOptions("kafka").addHandle("groups/*").addRead("*")).await();
    owner.setRole(new RoleOptions("site").addPublish("*")).await();
    invitation = owner.invite("connector", "kafka").await();
    String device = owner.invite("oslo", "site").await();
    JsonObject group = JsonObject.of("name", "kafka", "topic", "doors", "hubRole", "hub");
    Fencewire.start(
            vertx,
            options(folder, "hub", Preset.HUB, first)
                .setListen("127.0.0.1", port)
                .set("groups", JsonArray.of(group)))
        .await();
    site =
        Fencewire.start(vertx, options(folder, "oslo", Preset.DEVICE, device)).await();
  }

  private static FencewireOptions options(Path folder, String name, Preset preset, String text) {
    return new FencewireOptions()
        .setName(name)
        .setPreset(preset)
        .setDataDirectory(folder.resolve(name).toString())
        .setInvitation(text)
        .setListen("127.0.0.1", 0)
        .setLanDiscovery(false)
        .set("gossip.linger", "0s");
  }

  @AfterEach
  void stop() {
    task.stop();
    vertx.close().await();
  }

  private void restartTask() {
    task.stop();
    task = new FencewireSourceTask();
    task.start(Map.of(
        SourceSettings.INVITATION, invitation,
        SourceSettings.GROUP, "kafka",
        SourceSettings.TOPIC, "doors",
        SourceSettings.KAFKA_TOPIC, "doors"));
  }

  private SourceRecord take(String body) throws InterruptedException {
    long deadline = System.nanoTime() + TimeUnit.SECONDS.toNanos(60);
    List<SourceRecord> records = List.of();
    while (records.isEmpty() && System.nanoTime() - deadline < 0) {
      records = task.poll();
    }
    assertThat(records)
        .map(one -> new String((byte[]) one.value(), StandardCharsets.UTF_8))
        .containsExactly(body);
    return records.get(0);
  }

  @Test
  void aMessageComesAgainUntilKafkaHasCommittedItsRecord() throws InterruptedException {
    restartTask();
    site.network().publish("doors", Buffer.buffer("open")).await();
    take("open");

    restartTask();
    task.commitRecord(take("open"), null);

    // The group keeps an author's order, so this one waits for the acknowledgement.
    site.network().publish("doors", Buffer.buffer("shut")).await();
    take("shut");
  }
}
