package io.fencewire.bench.links;

import static io.fencewire.bench.links.LinkSettings.TIME;
import static io.fencewire.bench.links.MeasureClock.now;
import static io.fencewire.bench.links.MeasureClock.sleep;

import io.fencewire.Node;
import io.fencewire.api.MessageStream;
import io.fencewire.api.PeerStream;
import io.vertx.core.Future;
import io.vertx.core.Vertx;
import io.vertx.core.buffer.Buffer;
import java.util.List;
import java.util.Locale;
import java.util.concurrent.ThreadLocalRandom;
import java.util.concurrent.atomic.AtomicLong;
import java.util.function.IntFunction;
import java.util.stream.IntStream;

/** Sends requests, streams and messages between nodes, and counts their failures. */
final class TrafficGenerator {
  private static final int BATCH_MESSAGES = 32;

  private final Vertx vertx;
  private final FailureCounter failures;
  private volatile boolean stopped;

  TrafficGenerator(Vertx vertx, FailureCounter failures) {
    this.vertx = vertx;
    this.failures = failures;
  }

  /** Random bytes that begin with the current time. */
  static Buffer body(int size) {
    byte[] bytes = new byte[size];
    ThreadLocalRandom.current().nextBytes(bytes);
    return Buffer.buffer(bytes).setDouble(0, now());
  }

  /** A JSON message of 50 bytes, with a key of its own. */
  static Buffer price(int i) {
    return Buffer.buffer(String.format(
        Locale.ROOT,
        "{\"article\":\"a%06d\",\"cents\":%d,\"currency\":\"EUR\"}",
        i,
        100 + i * 37 % 900));
  }

  /** Subscribes, and discards the messages. */
  static void subscribe(Node node, String topic) {
    node.network().subscribe(topic).handler(message -> {});
  }

  /** Retries a request for TIME seconds. Returns the time from the start to the first answer. */
  double firstAnswer(Node from, Node to, double start) {
    double end = now() + TIME;
    while (now() < end) {
      try {
        echo(from, to).await();
        return now() - start;
      } catch (Exception problem) {
        failures.add("first_", problem);
      }
      sleep(.5);
    }
    return Double.POSITIVE_INFINITY;
  }

  /** Sends two requests a second, with the default timeout, until they are reported. */
  LatencyRecorder requests(Node from, Node to) {
    LatencyRecorder latencies = new LatencyRecorder();
    vertx.setPeriodic(500, tick -> {
      if (!latencies.isReported()) {
        latencies.time(echo(from, to).onFailure(problem -> failures.add("", problem)));
      }
    });
    return latencies;
  }

  /** Writes to a stream as fast as it accepts data. Returns the counter of received bytes. */
  AtomicLong stream(Node from, Node to) {
    AtomicLong received = new AtomicLong();
    to.network()
        .onStream(
            "bulk",
            stream -> stream
                .exceptionHandler(problem -> {})
                .handler(part -> received.addAndGet(part.length())))
        .await();
    PeerStream stream = from.network().openStream(to.identity(), "bulk").await();
    stream.exceptionHandler(problem -> failures.add("stream_", problem));
    for (int i = 0; i < 4; i++) {
      keepWriting(stream, body(65_536));
    }
    return received;
  }

  Future<?> publish(Node node, String topic, Buffer body) {
    return node.network()
        .publish(topic, body)
        .onFailure(problem -> failures.add("publish_failed", 1));
  }

  /** Publishes in batches, as fast as the node accepts them. */
  void publishAll(Node node, String topic, int count, IntFunction<Buffer> bodies) {
    for (int first = 0; first < count; first += BATCH_MESSAGES) {
      List<Buffer> batch = IntStream.range(first, Math.min(count, first + BATCH_MESSAGES))
          .mapToObj(bodies)
          .toList();
      Future.join(batch.stream().map(body -> publish(node, topic, body)).toList())
          .otherwiseEmpty()
          .await();
    }
  }

  /** Subscribes, and records the latency of each message. */
  LatencyRecorder listen(Node node, String topic) {
    LatencyRecorder latencies = new LatencyRecorder();
    listen(node.network().subscribe(topic), latencies);
    return latencies;
  }

  void listen(MessageStream<Buffer> stream, LatencyRecorder latencies) {
    stream
        .gapHandler(gap -> failures.add(gap.reason().name(), gap.to() - gap.from() + 1))
        .handler(message -> latencies.addAge(message.body()));
  }

  void stop() {
    stopped = true;
  }

  private static Future<Buffer> echo(Node from, Node to) {
    return from.network().request(to.identity(), "echo", body(50));
  }

  private void keepWriting(PeerStream stream, Buffer part) {
    if (!stopped) {
      stream
          .write(part)
          .onSuccess(written -> vertx.runOnContext(next -> keepWriting(stream, part)));
    }
  }
}
