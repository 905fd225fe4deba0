package io.fencewire.kafka;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.fencewire.Node;
import io.fencewire.api.Envelope;
import io.fencewire.api.OwnerOptions;
import io.fencewire.api.Topic;
import io.fencewire.peer.MessageId;
import io.vertx.core.buffer.Buffer;
import io.vertx.core.http.HttpMethod;
import io.vertx.core.json.JsonObject;
import java.nio.charset.StandardCharsets;
import java.nio.file.Path;
import java.time.Duration;
import java.time.Instant;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.stream.Stream;
import org.apache.kafka.clients.consumer.ConsumerRecord;
import org.apache.kafka.clients.consumer.KafkaConsumer;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.MethodOrderer;
import org.junit.jupiter.api.Order;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.TestMethodOrder;
import org.junit.jupiter.api.Timeout;

/** The packaged plugin in stock workers. The processes' logs stay in {@code target/workers}. */
@Tag("kafka")
@Timeout(900)
@TestMethodOrder(MethodOrderer.OrderAnnotation.class)
class DistributedWorkersTest {
  private static final JsonObject NO_BODY = new JsonObject();
  private static final int MESSAGES = 100_000;

  private static PipelineFixture pipeline;

  @BeforeAll
  static void start() throws Exception {
    pipeline = new PipelineFixture(
        Path.of("target/workers").toAbsolutePath(),
        "-XX:TieredStopAtLevel=1 -XX:+UseSerialGC",
        List.of("doors", "restarts", "pauses", "faults"));
  }

  @AfterEach
  void deleteConnectors() {
    new JsonObject(pipeline.rest(HttpMethod.GET, "/connectors?expand=status", NO_BODY))
        .fieldNames()
        .forEach(name -> pipeline.rest(HttpMethod.DELETE, "/connectors/" + name, NO_BODY));
  }

  @AfterAll
  static void stop() {
    if (pipeline != null) {
      pipeline.close();
    }
  }

  private static List<ConsumerRecord<String, String>> read(String topic, int count) {
    List<ConsumerRecord<String, String>> records = new ArrayList<>();
    try (KafkaConsumer<String, String> consumer = pipeline.consume(topic)) {
      pipeline.until(count + " records on " + topic, 90, () -> {
        consumer.poll(Duration.ofMillis(100)).forEach(records::add);
        return records.stream().map(one -> header(one, "fw-id")).distinct().count() >= count;
      });
    }
    return records;
  }

  private static String header(ConsumerRecord<?, ?> record, String name) {
    return new String(record.headers().lastHeader(name).value(), StandardCharsets.UTF_8);
  }

  /** Returns the task's stack trace. */
  private static String untilFailed(String connector) {
    pipeline.until(
        "task 0 of " + connector + " fails",
        60,
        () -> pipeline.tasks(connector).stream()
            .anyMatch(task -> task.getString("state").equals("FAILED")));
    return pipeline.tasks(connector).get(0).getString("trace");
  }

  @Test
  @Order(1)
  void aRecordHasItsMessagesKeyAndHeadersAndARevocationHasItsId() {
    pipeline.create("doors", pipeline.connector("doors", "doors", 1));
    Node site = pipeline.join("oslo", "site");
    MessageId keyed = site.network()
        .topic("doors/oslo")
        .withHeaders()
        .publish(Envelope.of(Buffer.buffer("open"))
            .setKey("door/7")
            .addHeader("user", "Jörg")
            .addHeader("user", "\"anna\""))
        .await();
    MessageId plain = site.network().publish("doors/oslo", Buffer.buffer()).await();

    List<ConsumerRecord<String, String>> records = read("doors", 2);
    assertThat(records)
        .extracting(ConsumerRecord::key)
        .containsExactlyInAnyOrder("door/7", site.identity().toString());
    ConsumerRecord<String, String> record =
        records.stream().filter(one -> one.key().equals("door/7")).findFirst().orElseThrow();
    assertThat(record.value()).isEqualTo("open");
    assertThat(Stream.of(record.headers().toArray())
            .map(one -> one.key() + "=" + new String(one.value(), StandardCharsets.UTF_8)))
        .startsWith(
            "user=Jörg",
            "user=\"anna\"",
            "fw-id=" + keyed,
            "fw-topic=doors/oslo",
            "fw-member=oslo");
    assertThat(Instant.parse(header(record, "fw-time")))
        .isBetween(Instant.now().minusSeconds(600), Instant.now());

    site.close().await();
    pipeline
        .owner
        .with(new OwnerOptions().setPurge(true).setForce(true))
        .remove("oslo")
        .await();
    assertThat(read("doors.revoked", 2))
        .extracting(ConsumerRecord::value)
        .contains(keyed.toString(), plain.toString());
  }

  @Test
  @Order(2)
  void aRefusedTaskFailsAndSaysWhy() {
    JsonObject connector = pipeline.connector("refused", "doors", 1);
    assertThatThrownBy(
            () -> pipeline.create("lossy", connector.copy().put("errors.tolerance", "all")))
        .hasMessageContaining("would be lost");
    pipeline.create("unknown", connector.copy().put("fencewire.group", "none"));
    assertThat(untilFailed("unknown")).contains("no such group");

    pipeline.owner.pin("refused").await();
    long begun = System.nanoTime();
    pipeline.create("pinned", connector);
    assertThat(untilFailed("pinned")).contains("does not admit this node");
    System.out.println(
        "a task with a new key failed after " + (System.nanoTime() - begun) / 1_000_000_000 + " s");
  }

  @Test
  @Order(3)
  void twentyRestartsLeakNoThreadAndKeepTheKey() throws Exception {
    Topic<Envelope<Buffer>> topic =
        pipeline.join("bergen", "site").network().topic("restarts/bergen").withHeaders();
    pipeline.create(
        "restarts",
        pipeline.connector("restarts", "restarts", 1).put("fencewire.key.directory", "keys"));
    PipelineFixture.publish(topic, 0, 1);
    read("restarts", 1);
    pipeline.owner.pin("restarts").await();
    List<String> before = pipeline.workerThreads();

    for (int restart = 1; restart <= 20; restart++) {
      pipeline.rest(HttpMethod.POST, "/connectors/restarts/tasks/0/restart", NO_BODY);
      PipelineFixture.publish(topic, restart, restart + 1);
      read("restarts", restart + 1);
    }
    assertThat(ofNodes(pipeline.workerThreads()))
        .as("before: %s", ofNodes(before))
        .hasSizeLessThanOrEqualTo(ofNodes(before).size() + 4);

    pipeline.owner.with(new OwnerOptions().setForce(true)).suspend("restarts").await();
    assertThat(untilFailed("restarts")).contains("suspended");
    pipeline.rest(HttpMethod.DELETE, "/connectors/restarts", NO_BODY);
    pipeline.until("all threads of the nodes end", 60, () -> {
      try {
        return ofNodes(pipeline.workerThreads()).isEmpty();
      } catch (InterruptedException interrupted) {
        throw new AssertionError(interrupted);
      }
    });
  }

  private static List<String> ofNodes(List<String> threads) {
    return threads.stream()
        .filter(name -> name.matches("(?i).*(vert\\.?x|fencewire|netty|globalEventExecutor).*"))
        .toList();
  }

  @Test
  @Order(4)
  void aPausedConnectorLeavesItsGroupAndLosesNothing() {
    Topic<Envelope<Buffer>> topic =
        pipeline.join("molde", "site").network().topic("pauses/molde").withHeaders();
    pipeline.create("pauses", pipeline.connector("pauses", "pauses", 1));
    PipelineFixture.publish(topic, 0, 10);
    read("pauses", 10);
    pipeline.rest(HttpMethod.PUT, "/connectors/pauses/pause", NO_BODY);
    pipeline.until(
        "the task pauses",
        60,
        () -> pipeline.tasks("pauses").get(0).getString("state").equals("PAUSED"));
    PipelineFixture.publish(topic, 10, 1_000);
    pipeline.until(
        "the task leaves", 60, () -> pipeline.log("worker-1").contains("Leaving group 'pauses'"));

    pipeline.rest(HttpMethod.PUT, "/connectors/pauses/resume", NO_BODY);
    assertThat(read("pauses", 1_000).stream().map(ConsumerRecord::value).distinct())
        .hasSize(1_000);
  }

  @Test
  @Order(5)
  void everyMessageArrivesThroughTheKillsOfAWorkerTheActiveHubAndKafka() throws Exception {
    pipeline.startWorker("worker-2");
    Topic<Envelope<Buffer>> topic =
        pipeline.join("tromsø", "site").network().topic("faults/tromsø").withHeaders();
    pipeline.create("faults", pipeline.connector("faults", "faults", 2));
    pipeline.until(
        "each worker has a task",
        120,
        () -> pipeline.tasks("faults").stream()
                .map(task -> task.getString("worker_id"))
                .distinct()
                .count()
            == 2);
    try (KafkaConsumer<String, String> consumer = pipeline.consume("faults")) {
      OrderCheck check = new OrderCheck(consumer);
      PipelineFixture.publish(topic, 0, 25_000);
      check.until(1_000);
      pipeline.kill("worker-1");
      check.until(25_000);

      String active = pipeline
              .run("group", "list", "--data", "hub-1")
              .lines()
              .anyMatch(line -> line.matches("faults\\s+\\S+\\s+[1-9].*"))
          ? "hub-1"
          : "hub-2";
      PipelineFixture.publish(topic, 25_000, 50_000);
      check.until(26_000);
      pipeline.kill(active);
      check.until(50_000);
      pipeline.restart(active);

      PipelineFixture.publish(topic, 50_000, 75_000);
      pipeline.kill("kafka");
      PipelineFixture.publish(topic, 75_000, MESSAGES);
      pipeline
          .vertx
          .timer(1_000L * Integer.getInteger("kafka.outage", 180))
          .await(); // the outage is the fault
      pipeline.restart("kafka");
      check.until(MESSAGES);

      assertThat(check.ids).hasSize(MESSAGES);
      System.out.println(check.records + " records had " + check.ids.size()
          + " ids; the killed hub was " + active);
    }
  }

  /** Checks that each key's first deliveries have no hole. */
  private static final class OrderCheck {
    private final KafkaConsumer<String, String> consumer;
    private final Set<String> ids = new HashSet<>();
    private final Map<String, Integer> counts = new HashMap<>();
    private int records;

    private OrderCheck(KafkaConsumer<String, String> consumer) {
      this.consumer = consumer;
    }

    void until(int count) {
      pipeline.until(count + " ids", 240, () -> {
        for (ConsumerRecord<String, String> record : consumer.poll(Duration.ofMillis(100))) {
          records++;
          if (ids.add(header(record, "fw-id"))) {
            assertThat(Integer.parseInt(record.value().strip()) / 100)
                .as(record.key())
                .isEqualTo(counts.merge(record.key(), 1, Integer::sum) - 1);
          }
        }
        return ids.size() >= count;
      });
    }
  }
}
