package io.fencewire.app.admin;

import static io.fencewire.Ear.await;
import static io.fencewire.Ear.failure;
import static org.assertj.core.api.Assertions.assertThat;

import io.fencewire.api.PeerException;
import io.fencewire.api.PeerRequestOptions;
import io.fencewire.api.ReaderStatus;
import io.fencewire.options.AdminOptions;
import io.fencewire.storm.Patience;
import io.vertx.core.Future;
import io.vertx.core.buffer.Buffer;
import io.vertx.core.json.JsonObject;
import java.time.Duration;
import java.util.List;
import java.util.stream.Stream;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

/** What a WebSocket client holds ends with its socket, and nothing of other clients does. */
@Tag("slow")
class BridgeOwnershipTest {
  private static final String JOBS = "fencewire.alpha.json.handle.resize";
  private static final String ORDERS = "fencewire.alpha.json.continue.orders.billing";
  private static final JsonObject HANDLE =
      JsonObject.of("do", "handle", "topic", "resize", "atOnce", 1);
  private static final JsonObject CONTINUE =
      JsonObject.of("do", "startReader", "topic", "orders", "as", "billing", "maxAttempts", 1);
  private static final JsonObject SUBSCRIBE = JsonObject.of("do", "subscribe", "topic", "prices");
  private static final JsonObject DRAIN = JsonObject.of("do", "drain", "topic", "resize");
  private static final JsonObject DONE = JsonObject.of("text", "done");

  private final BridgeFixture node = new BridgeFixture(Duration.ofSeconds(2));

  @AfterEach
  void close() {
    node.close();
  }

  private BridgeClient client(String address, JsonObject command) {
    BridgeClient client = node.connect();
    client.register(address);
    assertThat(client.call(command).getString("address")).isEqualTo(address);
    return client;
  }

  private Future<Buffer> job(boolean isRepeatable) {
    return node.network.request(
        "resize",
        Buffer.buffer("photo"),
        new PeerRequestOptions().setTimeout(Duration.ofSeconds(20)).setIdempotent(isRepeatable));
  }

  private boolean isReading() {
    return await(node.network.readers()).stream().anyMatch(ReaderStatus::isReading);
  }

  @Test
  void clientsComeAndGoBeyondTheLimit() {
    long subscriptions = node.gauge("gossip", "subscriptions");
    for (int i = 0; i < 2 * AdminOptions.USUAL_CLIENTS; i++) {
      BridgeClient client = client(JOBS, HANDLE);
      client.start(SUBSCRIBE);
      client.close();
    }

    node.awaitGauge("admin", "websockets", 0);
    node.awaitGauge("admin", "websocket_addresses", 0);
    node.awaitGauge("admin", "websocket_bytes", 0);
    node.awaitGauge("gossip", "subscriptions", subscriptions + 1); // the shared one stays
  }

  @Test
  void theJobOfAWorkerThatDisconnectsFailsAtOnceAndFreesItsSlot() {
    BridgeClient first = client(JOBS, HANDLE);
    Future<Buffer> lost = job(false);
    first.next(JOBS);
    first.close();

    assertThat(failure(lost))
        .hasMessageContaining("disconnected")
        .isInstanceOfSatisfying(
            PeerException.class,
            failed -> assertThat(failed.mayHaveBeenProcessed()).isTrue());
    BridgeClient second = client(JOBS, HANDLE);
    Future<Buffer> next = job(false);
    second.reply(second.next(JOBS), DONE);
    assertThat(await(next)).hasToString("done");
  }

  @Test
  void aRepeatableJobGoesToAnotherWorker() {
    BridgeClient first = client(JOBS, HANDLE);
    Future<Buffer> answer = job(true);
    first.next(JOBS);
    BridgeClient second = client(JOBS, HANDLE);
    first.close();

    second.reply(second.next(JOBS), DONE);
    assertThat(await(answer)).hasToString("done");
  }

  @Test
  void eachWorkerHasItsOwnSlotsAndDrainsAlone() {
    BridgeClient first = client(JOBS, HANDLE);
    BridgeClient second = client(JOBS, HANDLE);
    List<Future<Buffer>> answers = List.of(job(false), job(false));
    JsonObject running = first.next(JOBS);
    second.reply(second.next(JOBS), DONE);

    first.send("drained", JsonObject.of("do", "drain", "topic", "resize"));
    first.call(JsonObject.of("do", "peers"));
    assertThat(first.at("drained")).isEmpty();
    first.reply(running, DONE);
    assertThat(first.nextBody("drained")).isEqualTo(JsonObject.of("topic", "resize"));
    await(Future.all(answers));

    for (int i = 0; i < 3; i++) {
      Future<Buffer> later = job(false);
      second.reply(second.next(JOBS), DONE);
      await(later);
    }
  }

  @Test
  void aDrainedWorkerGetsNoJobWhenAnotherOneStarts() {
    BridgeClient old = client(JOBS, HANDLE);
    old.call(DRAIN);
    BridgeClient successor = client(JOBS, HANDLE);

    for (int i = 0; i < 2; i++) {
      answers(successor);
    }
  }

  @Test
  void theJobsOfADrainingWorkerTakeNoSlotOfAnother() {
    BridgeClient draining = client(JOBS, HANDLE);
    Future<Buffer> slow = job(false);
    JsonObject running = draining.next(JOBS);
    BridgeClient other = client(JOBS, HANDLE);
    draining.write(JsonObject.of("type", "unregister", "address", JOBS));
    draining.send("drained", DRAIN);
    draining.call(JsonObject.of("do", "peers"));

    answers(other);
    draining.reply(running, DONE);
    await(slow);
    draining.next("drained");
    answers(other);
  }

  private void answers(BridgeClient worker) {
    Future<Buffer> answer = job(false);
    worker.reply(worker.next(JOBS), DONE);
    assertThat(await(answer)).hasToString("done");
  }

  @Test
  void theOldSocketOfAClientEndsNothingOfItsNewOne() {
    JsonObject named = SUBSCRIBE.copy().put("as", "board");
    BridgeClient old = client(ORDERS, CONTINUE);
    old.start(named);
    BridgeClient current = client(ORDERS, CONTINUE);
    String board = current.start(named);

    old.call(JsonObject.of("do", "stopReader", "topic", "orders", "as", "billing"));
    old.close();
    node.awaitGauge("admin", "websockets", 1);
    node.publish("prices", "price");
    node.publish("orders", "order");

    assertThat(current.nextBody(board).getString("text")).isEqualTo("price");
    assertThat(current.nextBody(ORDERS).getString("text")).isEqualTo("order");
  }

  @Test
  void attemptsThatHaveTimedOutLeaveRoomForLaterMessages() {
    node.publish("orders", "x".repeat(100_000));
    node.publish("orders", "small");
    BridgeClient client = client(
        ORDERS,
        CONTINUE
            .copy()
            .put("maxAttempts", 12)
            .put("timeout", "100ms")
            .put("backoff", "1ms")
            .put("maxBackoff", "1ms"));

    assertThat(Stream.generate(() -> client.nextBody(ORDERS).getString("text")).limit(13))
        .contains("small");
  }

  @Test
  void aScriptMayStartAHandlerForAnotherClient() {
    BridgeClient worker = node.connect();
    worker.register(JOBS);
    BridgeClient script = node.connect();
    script.call(HANDLE);
    script.close();
    node.awaitGauge("admin", "websockets", 1);

    Future<Buffer> answer = job(false);
    worker.reply(worker.next(JOBS), DONE);
    assertThat(await(answer)).hasToString("done");
    worker.close();
    node.awaitGauge("admin", "websocket_addresses", 0);
  }

  @Test
  void aReaderEndsWithItsSocketAndItsMessageIsNoFailedAttempt() {
    node.publish("orders", "1");
    BridgeClient first = client(ORDERS, CONTINUE);
    first.next(ORDERS);
    first.close();
    Patience.until(() -> !isReading(), () -> "the reader still runs");

    assertThat(await(node.network.reader("orders", "billing").deadLetters())).isEmpty();
    assertThat(client(ORDERS, CONTINUE).nextBody(ORDERS).getString("text")).isEqualTo("1");
  }

  @Test
  void aReaderGoesToItsLatestClientAndBackWhenThatLeaves() {
    BridgeClient old = client(ORDERS, CONTINUE);
    BridgeClient latest = client(ORDERS, CONTINUE);
    for (int i = 1; i <= 3; i++) {
      node.publish("orders", "order " + i);
    }
    latest.reply(latest.next(ORDERS), new JsonObject());
    latest.reply(latest.next(ORDERS), new JsonObject());
    latest.next(ORDERS);
    latest.close();

    assertThat(old.nextBody(ORDERS).getString("text")).isEqualTo("order 3");
  }

  @Test
  void aCancelledReaderCanBeDeleted() {
    BridgeClient client = client(ORDERS, CONTINUE);
    JsonObject reader = JsonObject.of("topic", "orders", "as", "billing");

    assertThat(client.call(reader.copy().put("do", "stopReader"))).isEqualTo(reader);
    assertThat(client.call(reader.copy().put("do", "deleteReader")))
        .isEqualTo(JsonObject.of("deadLetters", 0));
  }

  @Test
  void dotsDoNotMakeTwoReadersOne() {
    node.publish("orders", "all");
    node.publish("orders.eu", "europe");
    BridgeClient client = node.connect();

    String all =
        client.start(JsonObject.of("do", "startReader", "topic", "orders", "as", "eu.billing"));
    String europe =
        client.start(JsonObject.of("do", "startReader", "topic", "orders.eu", "as", "billing"));

    assertThat(all).isEqualTo("fencewire.alpha.json.continue.orders.eu.billing");
    assertThat(client.nextBody(all).getString("text")).isEqualTo("all");
    assertThat(client.nextBody(europe).getString("text")).isEqualTo("europe");
  }

  @Test
  void aClientUnsubscribesOnlyItself() {
    BridgeClient leaving = node.connect();
    BridgeClient staying = node.connect();
    String address = leaving.start(SUBSCRIBE);
    staying.start(SUBSCRIBE);

    leaving.call(JsonObject.of("do", "unsubscribe", "topic", "prices"));
    node.publish("prices", "1");
    assertThat(staying.nextBody(address).getString("text")).isEqualTo("1");
    leaving.call(SUBSCRIBE);
    leaving.call(JsonObject.of("do", "publish", "topic", "prices", "text", "2"));

    assertThat(leaving.nextBody(address).getString("text")).isEqualTo("2");
  }

  @ParameterizedTest
  @CsvSource({"1000, 0", "1001, 0", "1011, 1", "4000, 1", "1006, 1"})
  void onlyAnAbnormalCloseIsAnAttempt(int code, int letters) {
    node.publish("orders", "first");
    node.publish("orders", "second");
    BridgeClient client = client(ORDERS, CONTINUE);
    client.next(ORDERS);
    if (code == 1006) {
      client.abort();
    } else {
      client.close(code);
    }
    Patience.until(() -> !await(node.network.readers()).get(0).isReading(), () -> "it still reads");

    assertThat(client(ORDERS, CONTINUE).nextBody(ORDERS).getString("text"))
        .isEqualTo(letters == 0 ? "first" : "second");
    // On a busy loop the first reader only saves the attempt, and the next one adds the letter.
    assertThat(await(node.network.reader("orders", "billing").deadLetters())).hasSize(letters);
  }

  @Test
  void aSilentClientsReaderMovesToAWaitingOne() {
    BridgeClient waiting = client(ORDERS, CONTINUE);
    BridgeClient silent = client(ORDERS, CONTINUE);
    node.publish("orders", "tea");
    silent.next(ORDERS);

    node.passSeconds(30);
    waiting.call(JsonObject.of("do", "peers"));
    assertThat(waiting.at(ORDERS)).isEmpty();
    node.passSeconds(15);

    assertThat(waiting.nextBody(ORDERS).getString("text")).isEqualTo("tea");
  }
}
