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
 * The items of a run: published at random nodes at an even rate, and counted where they are
 * delivered. It uses what any application uses, and lives on one event loop.
 */
final class PublishGenerator {
  private static final long TICK_MILLIS = 10;

  /** Nobody waits for longer than this. */
  private static final long SETTLED_MILLIS = 600_000;

  private final Vertx vertx;
  private final List<PeerNetwork> networks;
  private final DevnetPayloads items;
  private final RandomGenerator random;
  private final DeliveryLedger book;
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
    this.book = new DeliveryLedger(networks.size());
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
    book.delivered(DevnetPayloads.number(body), node, body, deliveredAt);
  }

  /** Publishes, until there are no more items, for this time; completes when it is over. */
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
    while (book.published() < due && items.has(book.published())) {
      publish(book.published());
    }
  }

  private void publish(int number) {
    int node = random.nextInt(networks.size());
    Bytes body = items.body(number);
    book.published(number, node, body, System.nanoTime());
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
   * Waits until everything is delivered, or nothing has been for this long: what comes late on a
   * busy machine is not lost. True if everything is.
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
    return book.delivered() == book.expected();
  }

  /** Who was given what. */
  DeliveryLedger book() {
    return book;
  }

  /** Items that a node refused to publish. */
  int refused() {
    return refused;
  }

  /** The first of them and why, or null if there was none. */
  @Nullable
  String refusal() {
    return refusal;
  }
}
