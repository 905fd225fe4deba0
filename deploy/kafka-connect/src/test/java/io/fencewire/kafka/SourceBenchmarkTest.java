package io.fencewire.kafka;

import static org.assertj.core.api.Assertions.assertThat;

import io.fencewire.Node;
import io.fencewire.api.ConsumerOptions;
import io.fencewire.api.Envelope;
import io.fencewire.api.PeerNetwork.Subscription;
import io.fencewire.api.PublishOptions;
import io.fencewire.api.Topic;
import io.fencewire.api.TopicPattern;
import io.vertx.core.Future;
import io.vertx.core.buffer.Buffer;
import io.vertx.core.http.HttpMethod;
import io.vertx.core.json.JsonObject;
import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import java.util.concurrent.atomic.AtomicLong;
import java.util.function.LongSupplier;
import org.apache.kafka.clients.consumer.KafkaConsumer;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

/**
 * Prints the rate of one task beside that of a group's instance that does nothing. In turns, each drains a backlog of its own at the
 * same hubs. It asserts no speed.
 */
@Tag("benchmark")
class SourceBenchmarkTest {
  private static final int MESSAGES = Integer.getInteger("benchmark.messages", 300_000);
  private static final int ROUNDS = Integer.getInteger("benchmark.rounds", 5);

  @Test
  void bothDrainEveryBacklog() throws Exception {
    try (PipelineFixture pipeline = new PipelineFixture(
            Path.of("target/benchmark").toAbsolutePath(),
            "-XX:+UseSerialGC",
            List.of("source", "idle"));
        KafkaConsumer<String, String> kafka = pipeline.consume("source")) {
      Node site = pipeline.join("site", "site");
      Node idle = pipeline.join("idle", "kafka");
      JsonObject connector = pipeline.connector("source", "source", 1);
      AtomicLong handled = new AtomicLong();
      LongSupplier written = () -> kafka.endOffsets(kafka.assignment()).values().stream()
          .mapToLong(Long::longValue)
          .sum();
      for (int round = 0; round < ROUNDS; round++) {
        fill(site, "idle");
        long before = handled.get();
        Subscription instance = idle.network()
            .topics(TopicPattern.of("idle/*"))
            .withHeaders()
            .consumeBatch(
                "idle",
                new ConsumerOptions().setConcurrency(4),
                batch -> Future.succeededFuture(handled.addAndGet(batch.size())).mapEmpty())
            .await();
        double baseline = rate(pipeline, handled::get, before);
        instance.cancel().await();

        fill(site, "source");
        before = written.getAsLong();
        pipeline.create("source", connector);
        double source = rate(pipeline, written, before);
        pipeline.rest(HttpMethod.DELETE, "/connectors/source", new JsonObject());
        System.out.printf(
            "round %d: idle group %.0f, source %.0f messages a second; ratio %.2f%n",
            round + 1, baseline, source, source / baseline);
      }
      assertThat(List.of(handled.get(), written.getAsLong()))
          .allMatch(count -> count >= (long) ROUNDS * MESSAGES);
    }
  }

  private static void fill(Node site, String group) {
    Topic<Envelope<Buffer>> topic = site.network().topic(group + "/site").withHeaders();
    PipelineFixture.publish(topic, 0, MESSAGES);
    topic.flush(new PublishOptions().setTimeout(Duration.ofMinutes(5))).await();
  }

  /** It is timed from the first message on, so the start of a node does not count. */
  private static double rate(PipelineFixture pipeline, LongSupplier count, long before) {
    pipeline.until("the first message", 120, () -> count.getAsLong() > before);
    long begun = System.nanoTime();
    long first = count.getAsLong();
    pipeline.until("the last message", 600, () -> count.getAsLong() >= before + MESSAGES);
    return (before + MESSAGES - first) * 1e9 / (System.nanoTime() - begun);
  }
}
