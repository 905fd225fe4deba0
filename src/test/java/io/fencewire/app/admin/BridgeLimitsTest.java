package io.fencewire.app.admin;

import static io.fencewire.Ear.await;
import static org.assertj.core.api.Assertions.assertThat;

import io.fencewire.api.PeerRequestOptions;
import io.fencewire.storm.Patience;
import io.vertx.core.Future;
import io.vertx.core.Promise;
import io.vertx.core.buffer.Buffer;
import io.vertx.core.http.ClientWebSocket;
import io.vertx.core.json.JsonArray;
import io.vertx.core.json.JsonObject;
import java.time.Duration;
import java.util.List;
import java.util.concurrent.BlockingQueue;
import java.util.concurrent.CopyOnWriteArrayList;
import java.util.concurrent.LinkedBlockingQueue;
import java.util.concurrent.TimeUnit;
import java.util.stream.IntStream;
import java.util.stream.Stream;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

/** Slow clients, large messages and long pipelines on the WebSocket. */
class BridgeLimitsTest {
  private static final JsonObject SUBSCRIBE = JsonObject.of("do", "subscribe", "topic", "frames");
  private static final String LARGE = "x".repeat(100_000);

  private final BridgeFixture node = new BridgeFixture(Duration.ofSeconds(2));

  @AfterEach
  void close() {
    node.close();
  }

  @Test
  @Tag("slow")
  void aSlowSubscriberGetsAGapAndAnotherOneEveryMessage() {
    BridgeClient slow = node.connect();
    BridgeClient fast = node.connect();
    String address = slow.start(SUBSCRIBE);
    fast.start(SUBSCRIBE);
    slow.pause();

    int count = 200;
    for (long number = 1; number <= count; number++) {
      node.publish("frames", LARGE);
      assertThat(fast.nextBody(address).getLong("number")).isEqualTo(number);
    }
    assertThat(node.gauge("admin", "websocket_bytes")).as("one message").isLessThan(750_000);

    slow.resume();
    int gaps = 0;
    for (long next = 1; next <= count; ) {
      JsonObject body = slow.nextBody(address);
      gaps += body.containsKey("id") ? 0 : 1;
      assertThat(body.getLong("number", body.getLong("from"))).isEqualTo(next);
      next = body.getLong("number", body.getLong("to")) + 1;
    }
    assertThat(gaps).isPositive();
  }

  @Test
  @Tag("slow")
  void aClientWithManyTopicsMayPause() {
    BridgeClient client = node.connect();
    List<String> addresses = IntStream.range(0, 80)
        .mapToObj(i -> client.start(JsonObject.of("do", "subscribe", "topic", "t" + i)))
        .toList();
    client.pause();
    for (int i = 0; i < 80 * 60; i++) {
      node.publish("t" + i % 80, "x".repeat(1_000));
    }
    client.resume();

    for (String address : addresses) {
      for (long next = 1; next <= 60; ) {
        JsonObject body = client.nextBody(address);
        assertThat(body.getLong("number", body.getLong("from"))).isEqualTo(next);
        next = body.getLong("number", body.getLong("to")) + 1;
      }
    }
  }

  @Test
  @Tag("slow")
  void aClientWhoseRepliesPileUpIsClosedWithAReason() {
    List<Promise<Buffer>> jobs = new CopyOnWriteArrayList<>();
    await(node.network.handle("render", request -> Future.future(jobs::add)));
    BridgeClient client = node.connect();
    client.pause();
    for (int i = 0; i < 40; i++) {
      client.send(
          "film", JsonObject.of("do", "request", "topic", "render", "text", "", "seconds", 30));
    }
    Patience.until(() -> jobs.size() == 40, () -> jobs.size() + " jobs");

    jobs.forEach(job -> job.complete(Buffer.buffer(new byte[100_000])));
    node.awaitCounter("websockets_dropped", 1);
    client.resume();

    assertThat(client.closeReason()).startsWith("1013 the client reads too slowly");
    node.awaitGauge("admin", "websocket_bytes", 0);
  }

  @Test
  @Tag("slow")
  void aClientThatOnlyWritesIsClosed() {
    node.publish("frames", LARGE);
    BridgeClient client = node.connect();
    client.pause();
    for (int i = 0; i < 6_000; i++) {
      client.send("page", JsonObject.of("do", "replay", "topic", "frames"));
    }

    node.awaitCounter("websockets_dropped", 1);
    node.awaitGauge("admin", "websockets", 0);
  }

  @Test
  @Tag("slow")
  void everyPipelinedCommandIsAnsweredAndRunsInOrder() {
    BridgeClient client = node.connect();
    int count = 10_000;
    for (int i = 1; i <= count; i++) {
      client.send("published " + i, JsonObject.of("do", "publish", "topic", "frames", "text", "t"));
    }

    for (int i = 1; i <= count; i++) {
      assertThat(client.nextBody("published " + i).getString("id")).endsWith("." + i);
    }
  }

  @Test
  void theLongestTopicAndTheLargestEscapedBodyPass() {
    String topic = "t".repeat(255);
    String text = "\u0001".repeat(128 * 1024);
    BridgeClient client = node.connect();
    String address = client.start(JsonObject.of("do", "subscribe", "topic", topic));

    client.call(JsonObject.of("do", "publish", "topic", topic, "text", text));

    assertThat(client.nextBody(address).getString("text")).isEqualTo(text);
  }

  @Test
  void pagesFitAMillionBytesAfterEncoding() {
    for (int i = 0; i < 100; i++) {
      node.publish(
          "prices",
          JsonObject.of("article", "a" + (100 + i), "note", "я\n".repeat(2_000)).encode());
    }
    BridgeClient client = node.connect();

    JsonObject page = client.call(JsonObject.of("do", "replay", "topic", "prices"));
    JsonArray first = page.getJsonArray("messages");
    String last = first.getJsonObject(first.size() - 1).getString("id");
    JsonObject rest = client.call(JsonObject.of("do", "replay", "topic", "prices", "after", last));
    JsonObject table =
        client.call(JsonObject.of("do", "latest", "topic", "prices", "key", "article"));

    assertThat(page.getBoolean("isAll")).isFalse();
    assertThat(rest.getJsonArray("messages").getJsonObject(0).getInteger("number"))
        .isEqualTo(first.size() + 1);
    assertThat(table.getBoolean("isAll")).isFalse();
    assertThat(table.getJsonObject("values").size()).isBetween(40, 60);
  }

  @Test
  @Tag("slow")
  void aMessageAboveTheLimitClosesWithTooBig() {
    BridgeClient fragmented = node.connect();
    fragmented.send("reply", JsonObject.of("text", "x".repeat(BridgeSocket.MESSAGE_BYTES_MAX)));
    Promise<Void> closed = Promise.promise();
    ClientWebSocket whole = node.clients.webSocket().closeHandler(closed::complete);
    await(whole.connect(node.port, "127.0.0.1", "/bus/text"));
    var _ = whole.writeFinalTextFrame("x".repeat(BridgeSocket.MESSAGE_BYTES_MAX + 1));
    await(closed.future());

    assertThat(fragmented.closeReason()).startsWith("1009 ");
    assertThat(whole.closeStatusCode()).isEqualTo(BridgeSocket.TOO_BIG);
  }

  @Test
  void anInvalidMessageIsAnErrorAndTheSocketStays() {
    BridgeClient client = node.connect();
    for (String text :
        List.of("{", "[]", "{}", "{\"type\": \"send\"}", "{\"type\": 1, \"address\": \"a\"}")) {
      client.write(text);
    }

    assertThat(Stream.generate(() -> client.next("").getString("body")).limit(5))
        .containsExactly(
            "invalid_json", "invalid_json", "missing_type", "missing_address", "invalid_type");
    assertThat(client.call(JsonObject.of("do", "peers")).getJsonArray("peers")).isEmpty();
  }

  @Test
  void aStoppingNodeSaysSoAndWaitsForNoClient() {
    BridgeClient idle = node.connect();
    BridgeClient stalled = node.connect();
    stalled.start(SUBSCRIBE);
    stalled.pause();
    Patience.until(
        () -> {
          node.publish("frames", LARGE);
          return node.gauge("admin", "websocket_bytes") > 0;
        },
        () -> "nothing is queued");

    await(node.vertx.undeploy(node.deployment));

    assertThat(idle.closeReason()).isEqualTo("1001 the node is stopping");
  }

  @Test
  void sockJsFramesAreServed() throws InterruptedException {
    BlockingQueue<String> frames = new LinkedBlockingQueue<>();
    ClientWebSocket socket = node.clients.webSocket().textMessageHandler(frames::add);
    await(socket.connect(node.port, "127.0.0.1", "/bus/123/abcdefgh/websocket"));
    JsonObject peers = JsonObject.of(
        "type",
        "send",
        "address",
        BridgeClient.COMMANDS,
        "replyAddress",
        "r",
        "body",
        JsonObject.of("do", "peers"));
    await(socket.writeTextMessage(
        JsonArray.of("{\"type\":\"ping\"}", peers.encode()).encode()));

    assertThat(frames.poll(20, TimeUnit.SECONDS)).isEqualTo("o");
    assertThat(frames.poll(20, TimeUnit.SECONDS))
        .isEqualTo("a"
            + JsonArray.of("{\"type\":\"rec\",\"address\":\"r\",\"body\":{\"peers\":[]}}")
                .encode());
  }

  @Test
  @Tag("slow")
  void anAnswerPassesMoreSlowCommandsThanTheNodeQueues() {
    await(node.network.handle("hangs", request -> Promise.<Buffer>promise().future()));
    BridgeClient client = node.connect();
    String address = client.start(JsonObject.of("do", "handle", "topic", "render"));
    Future<Buffer> answer = node.network.request(
        "render", Buffer.buffer("?"), new PeerRequestOptions().setTimeout(Duration.ofSeconds(15)));
    JsonObject job = client.next(address);
    for (int i = 0; i < 100; i++) {
      client.send(
          "slow", JsonObject.of("do", "request", "topic", "hangs", "text", LARGE, "seconds", 60));
    }

    client.reply(job, JsonObject.of("text", "done"));

    assertThat(await(answer)).hasToString("done");
    assertThat(client.nextBody("slow").getString("error")).contains("has not run");
  }

  @Test
  @Tag("slow")
  void aPublishPassesQueriesThatWaitForTheirTurn() {
    BridgeClient client = node.connect();
    for (int i = 0; i < 4; i++) {
      client.send(
          "page", JsonObject.of("do", "presence", "witnesses", JsonArray.of("ab".repeat(32))));
    }

    assertThat(client
            .call(JsonObject.of("do", "publish", "topic", "alarms", "text", "fire"))
            .getString("id"))
        .isNotNull();
    assertThat(client.at("page")).isEmpty();
  }
}
