package io.fencewire.app.devnet;

import io.fencewire.api.Message;
import io.fencewire.api.PeerNetwork;
import io.fencewire.protocol.wire.Bytes;
import io.vertx.core.Future;
import io.vertx.core.Promise;
import io.vertx.core.Vertx;
import io.vertx.core.buffer.Buffer;
import java.time.Duration;
import java.util.List;
import java.util.random.RandomGenerator;
import org.jspecify.annotations.Nullable;

/**
 * Publishes messages from random nodes at a steady rate, and counts their deliveries. It uses only
 * the public API, and runs on one event loop.
 */
final class PublishGenerator {
  private static final long TICK_MILLIS = 10;

  /** The upper bound of the wait for deliveries. */
  private static final long SETTLED_MILLIS = 600_000;

  private final Vertx vertx;
  private final List<PeerNetwork> networks;
  private final DevnetPayloads items;
  private final RandomGenerator random;
  private final DeliveryLedger ledger;
  private long deliveredAt;
  private int refused;
  private @Nullable String refusal;

  /** Traffic between these nodes; call {@link #subscribe()} before anything is published. */
  PublishGenerator(
      Vertx vertx, List<PeerNetwork> networks, DevnetPayloads items, RandomGenerator random) {
    this.vertx = vertx;
    this.networks = List.copyOf(networks);
    this.items = items;
    this.random = random;
    this.ledger = new DeliveryLedger(networks.size());
  }

  /** Begins to count deliveries at every node. */
  void subscribe() {
    for (int i = 0; i < networks.size(); i++) {
      int node = i;
      for (String topic : DevnetPayloads.TOPICS) {
        networks.get(node).subscribe(topic).handler(message -> delivered(node, message));
      }
    }
  }

  private void delivered(int node, Message<Buffer> message) {
    Bytes body = Bytes.wrap(message.body().getBytes());
    deliveredAt = System.nanoTime();
    ledger.delivered(DevnetPayloads.number(body), node, body, deliveredAt);
  }

  /** Publishes for this time, or until the input is exhausted. Completes when the time is up. */
  Future<Void> run(Duration time, int rate) {
    Promise<Void> over = Promise.promise();
    long begun = System.nanoTime();
    vertx.setPeriodic(TICK_MILLIS, timer -> {
      long elapsed = Math.min(System.nanoTime() - begun, time.toNanos());
      publishUpTo(elapsed * rate / 1_000_000_000L);
      if (elapsed == time.toNanos()) {
        vertx.cancelTimer(timer);
        over.complete();
      }
    });
    return over.future();
  }

  private void publishUpTo(long due) {
    while (ledger.published() < due && items.has(ledger.published())) {
      publish(ledger.published());
    }
  }

  private void publish(int number) {
    int node = random.nextInt(networks.size());
    Bytes body = items.body(number);
    ledger.published(number, node, body, System.nanoTime());
    networks
        .get(node)
        .publish(items.topic(number), Buffer.buffer(body.toArray()))
        .onFailure(problem -> refused(number, node, problem));
  }

  private void refused(int number, int node, Throwable problem) {
    refused++;
    if (refusal == null) {
      refusal = "message " + number + " at node " + node + ": " + problem.getMessage();
    }
  }

  /**
   * Waits until all messages are delivered, or none was for {@code quietMillis}. So a late delivery
   * on a busy machine does not count as lost. True if all are delivered.
   */
  Future<Boolean> settle(long quietMillis) {
    deliveredAt = System.nanoTime();
    return ConditionPoller.isTrue(
            vertx, SETTLED_MILLIS, () -> isAllDelivered() || isQuiet(quietMillis))
        .map(over -> isAllDelivered());
  }

  private boolean isQuiet(long millis) {
    return System.nanoTime() - deliveredAt >= millis * 1_000_000;
  }

  private boolean isAllDelivered() {
    return ledger.delivered() == ledger.expected();
  }

  /** The deliveries so far. */
  DeliveryLedger ledger() {
    return ledger;
  }

  /** The number of failed publishes. */
  int refused() {
    return refused;
  }

  /** A description of the first failure, or null. */
  @Nullable
  String refusal() {
    return refusal;
  }
}
