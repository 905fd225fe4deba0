package io.fencewire.api;

import static io.fencewire.PrivateNetworkFixture.await;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatIllegalArgumentException;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.fencewire.Fencewire;
import io.fencewire.FencewireOptions;
import io.fencewire.Node;
import io.fencewire.NodeMeterBinder;
import io.micrometer.core.instrument.simple.SimpleMeterRegistry;
import io.vertx.core.Future;
import io.vertx.core.Promise;
import io.vertx.core.Vertx;
import io.vertx.core.buffer.Buffer;
import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** What a connector needs of a node: a cause in its health, a message's remaining time, and a directory. */
class ConnectorApiTest {
  private final Vertx vertx = Vertx.vertx();
  private final Node node =
      await(Fencewire.start(vertx, new FencewireOptions().set("gossip.linger", "0s")));
  private final PeerNetwork network = node.network();
  private volatile String finding = "";

  @AfterEach
  void stop() {
    await(vertx.close());
  }

  @Test
  void anApplicationsCheckDegradesTheNodeUntilItsVerticleEnds() {
    String verticle = await(vertx.deployVerticle(
        context -> Future.succeededFuture(network.addHealthCheck("printer", () -> finding))));
    assertThat(await(node.health()).isDegraded()).isFalse();

    finding = "no paper";
    assertThat(await(node.health()).causes()).containsOnlyKeys("printer").containsValue("no paper");
    SimpleMeterRegistry registry = new SimpleMeterRegistry();
    try (NodeMeterBinder binder = new NodeMeterBinder(node)) {
      binder.bindTo(registry);
      await(binder.refresh());
      assertThat(registry
              .get("fencewire.health.degraded")
              .tag("cause", "printer")
              .gauge()
              .value())
          .isEqualTo(1);
    }

    await(vertx.undeploy(verticle));
    assertThat(await(node.health()).isDegraded()).isFalse();
  }

  @Test
  void aCheckThatThrowsIsAProblemAndChecksMayShareACause() {
    network.addHealthCheck("disk", () -> "the scanner's disk is full");
    network.addHealthCheck("disk", () -> {
      throw new IllegalStateException("no scanner");
    });
    assertThat(await(node.health()).causes().get("disk"))
        .contains("the scanner's disk is full", "no scanner");
    assertThatIllegalArgumentException()
        .isThrownBy(() -> network.addHealthCheck("My Printer", () -> ""))
        .withMessageContaining("lower-case");
  }

  @Test
  void subscribersAndReadersKnowHowLongAMessageHasLeft() {
    Duration hour = Duration.ofHours(1);
    Topic<Envelope<Buffer>> topic = network.topic("doors").withHeaders();
    Envelope<Buffer> sent = Envelope.of(Buffer.buffer("open")).setTimeToLive(hour);
    await(Future.all(topic.publishAll(List.of(sent, sent))));
    await(vertx.timer(50));

    Promise<Envelope<Buffer>> replayed = Promise.promise();
    Promise<Envelope<Buffer>> read = Promise.promise();
    Promise<Envelope<Buffer>> batched = Promise.promise();
    topic.replay().handler(message -> replayed.tryComplete(message.body()));
    await(topic.read(
        "one",
        message -> Future.succeededFuture(read.tryComplete(message.body())).mapEmpty()));
    await(topic.readBatch(
        "many",
        new ReaderOptions(),
        all -> Future.succeededFuture(
                batched.tryComplete(all.get(all.size() - 1).body()))
            .mapEmpty()));

    for (Promise<Envelope<Buffer>> received : List.of(replayed, read, batched)) {
      Envelope<Buffer> envelope = await(received.future());
      assertThat(envelope.remainingTimeToLive())
          .isBetween(hour.minusMinutes(5), hour.minusMillis(40));
      assertThat(envelope.setTimeToLive(hour).remainingTimeToLive()).isEqualTo(hour);
    }
    assertThat(sent.remainingTimeToLive()).isEqualTo(hour);
    assertThat(Envelope.of("").remainingTimeToLive()).isNull();
  }

  @Test
  void onlyANodeWithStorageHasADirectoryForItsApplication(@TempDir Path folder) {
    assertThatThrownBy(() -> await(network.applicationDirectory()))
        .hasMessageContaining("has no storage.directory");
    Node stored = await(
        Fencewire.start(vertx, new FencewireOptions().setStorageDirectory(folder.toString())));
    assertThat(await(stored.network().applicationDirectory()))
        .isEqualTo(folder.resolve("application"));
    await(stored.close());
  }
}
