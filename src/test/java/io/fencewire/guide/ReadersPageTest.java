package io.fencewire.guide;

import static io.fencewire.Ear.await;
import static org.assertj.core.api.Assertions.assertThat;

import io.fencewire.Fencewire;
import io.fencewire.api.Message;
import io.fencewire.api.MessageRejectedException;
import io.fencewire.api.PeerNetwork;
import io.fencewire.api.ReaderAdmin;
import io.fencewire.api.ReaderOptions;
import io.fencewire.peer.MessageId;
import io.fencewire.storm.Patience;
import io.vertx.core.Future;
import io.vertx.core.Vertx;
import io.vertx.core.buffer.Buffer;
import java.time.Duration;
import java.time.Instant;
import java.util.List;
import java.util.Set;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.CopyOnWriteArrayList;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.stream.Stream;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Test;

/** The code of the section on readers in docs/how-to/persistence.md. */
class ReadersPageTest {
  private final Vertx vertx = Vertx.vertx().exceptionHandler(problem -> {});
  private final PeerNetwork network = await(Fencewire.start(vertx)).network();
  private final List<MessageId> inserted = new CopyOnWriteArrayList<>();
  private final List<MessageId> mailed = new CopyOnWriteArrayList<>();
  private final Set<String> articles = ConcurrentHashMap.newKeySet();
  private final Set<String> booked = ConcurrentHashMap.newKeySet();
  private final AtomicInteger attempts = new AtomicInteger();

  @AfterEach
  void close() {
    await(vertx.close());
  }

  private Future<Void> book(Message<Buffer> order) {
    attempts.incrementAndGet();
    if (!articles.contains(order.body().toString())) {
      throw new MessageRejectedException("no such article: " + order.body());
    }
    return insert(order);
  }

  private Future<Void> insert(Message<Buffer> order) {
    booked.add(order.body().toString());
    return Future.succeededFuture();
  }

  @Test
  void anOrderIsGivenUpRetriedAndReadAgain() {
    await(network.publish("orders", Buffer.buffer("tea")));

    ReaderOptions how = new ReaderOptions()
        .setBackoff(Duration.ofMillis(100), Duration.ofSeconds(10))
        .setHandlerTimeout(Duration.ofSeconds(30));
    network.read("orders", "billing", how, order -> book(order));

    Patience.until(() -> attempts.get() == 1, attempts::toString);
    ReaderAdmin admin = network.reader("orders", "billing");
    Patience.until(() -> await(admin.deadLetters()).size() == 1, () -> "no dead letter");
    assertThat(attempts).hasValue(1);
    assertThat(booked).isEmpty();
    articles.add("tea");

    ReaderAdmin billing = network.reader("orders", "billing");
    billing.deadLetters().onSuccess(all -> all.forEach(System.out::println));
    billing.retryAll().onSuccess(count -> System.out.println(count + " will be retried"));

    Patience.until(() -> await(billing.deadLetters()).isEmpty(), () -> "it is not retried");
    assertThat(attempts).hasValue(2);

    billing.seek(Instant.now().minus(Duration.ofHours(1)));

    Patience.until(() -> attempts.get() == 3, attempts::toString);
  }

  private Future<Void> insert(List<Message<Buffer>> orders) {
    orders.forEach(order -> inserted.add(order.id()));
    return Future.succeededFuture();
  }

  private Future<Void> mail(Message<Buffer> order) {
    mailed.add(order.id());
    return Future.succeededFuture();
  }

  @Test
  void ordersAreReadInBatchesAndConcurrently() {
    List<MessageId> ids = Stream.of("tea", "milk")
        .map(text -> await(network.publish("orders", Buffer.buffer(text))))
        .toList();

    network
        .topic("orders")
        .readBatch("billing", new ReaderOptions().setMaxBatchSize(500), orders -> insert(orders));
    network.read("orders", "mailer", new ReaderOptions().setConcurrency(64), order -> mail(order));

    Patience.until(() -> inserted.equals(ids) && mailed.equals(ids), () -> inserted + " " + mailed);
  }
}
