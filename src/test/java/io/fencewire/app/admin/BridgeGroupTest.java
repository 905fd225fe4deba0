package io.fencewire.app.admin;

import static io.fencewire.Ear.await;
import static org.assertj.core.api.Assertions.assertThat;

import io.fencewire.Fencewire;
import io.fencewire.FencewireOptions;
import io.fencewire.Node;
import io.fencewire.api.Envelope;
import io.fencewire.storm.Patience;
import io.vertx.core.Vertx;
import io.vertx.core.buffer.Buffer;
import io.vertx.core.json.JsonArray;
import io.vertx.core.json.JsonObject;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** WebSocket clients as instances of consumer groups. One attempt makes a dead letter. */
@Tag("slow")
class BridgeGroupTest {
  private static final String BILLING = "{'do':'consume','topic':'orders','group':'billing'}";
  private static final JsonObject ACK = new JsonObject();

  private BridgeFixture node;
  private BridgeClient operator;
  private String hub;

  private record Instance(BridgeClient client, String address) {
    JsonObject next() {
      return client.next(address);
    }

    JsonObject acknowledge() {
      JsonObject frame = next();
      client.reply(frame, ACK);
      return frame.getJsonObject("body");
    }
  }

  @BeforeEach
  void start(@TempDir Path folder) {
    FencewireOptions options =
        new FencewireOptions().setKeyFile(folder.resolve("key").toString());
    Vertx first = Vertx.vertx();
    hub = await(Fencewire.start(first, options)).identity().toString();
    await(first.close());
    node = new BridgeFixture(
        Duration.ofSeconds(30),
        options
            .set("storage.directory", folder.resolve("messages").toString())
            .set(
                "groups",
                JsonArray.of(
                    json("{'name':'billing','topic':'orders','maxAttempts':1}"),
                    json("{'name':'scans','topic':'parcels','timeout':'2s','backoff':'1m'}"),
                    json("{'name':'audit','pattern':'logs.*','backoff':'10ms'}"))));
    operator = node.connect();
  }

  @AfterEach
  void close() {
    node.close();
  }

  @Test
  void eachClientIsAnInstanceAndLeavesAfterItsAnswer() {
    Instance first = join(json(BILLING));
    String id =
        call("{'do':'publish','topic':'orders','text':'tea','key':'a','headers':{'shop':'north'}}")
            .getString("id");
    JsonObject held = first.next();
    assertThat(held.getJsonObject("body").getMap())
        .containsAllEntriesOf(Map.of(
            "id", id, "author", hub, "key", "a", "headers", Map.of("shop", List.of("north"))));
    Instance second = join(json(BILLING).put("hubs", hub));
    awaitGroup(2, 1, 0);
    assertThat(new Http(node.vertx, node.port).get("/metrics").text())
        .contains(
            "# HELP fencewire_group_members Instances",
            "# HELP fencewire_group_lag Unack",
            "fencewire_group_members{group=\"billing\",node=\"alpha\"} 2.0",
            "fencewire_group_members{group=\"audit\",node=\"alpha\"} 0.0",
            "fencewire_group_lag{group=\"billing\",node=\"alpha\"} 1.0");

    JsonObject leave = JsonObject.of("do", "leave", "address", first.address);
    assertThat(second.client.call(leave).getString("error")).contains("no instance");
    first.client.send("left", leave);
    call("{'do':'publish','topic':'orders','text':'milk','key':'b'}");
    assertThat(second.acknowledge().getString("text")).isEqualTo("milk");
    assertThat(first.client.at("left")).isEmpty();
    first.client.reply(held, ACK);
    assertThat(first.client.nextBody("left")).isEmpty();
    awaitGroup(1, 0, 0);
    node.awaitGauge("admin", "websocket_addresses", 1);
    second.client.close();
    awaitGroup(0, 0, 0);
    node.awaitGauge("admin", "websocket_addresses", 0);
  }

  @Test
  void onlyARefusalOrAThirdCrashUsesAnAttempt() {
    node.publish("orders", "tea");
    Instance closing = join(json(BILLING));
    closing.next();
    closing.client.close();
    for (int i = 0; i < 3; i++) {
      Instance crashing = join(json(BILLING));
      crashing.next();
      crashing.client.abort();
    }
    awaitGroup(0, 0, 1);
    assertThat(call("{'do':'deadLetters','group':'billing'}").encode())
        .contains("instance", "crashed or was cut off");

    Instance last = join(json(BILLING));
    call("{'do':'retry','group':'billing','all':true}");
    last.acknowledge();
    awaitGroup(1, 0, 0);
    node.publish("orders", "milk");
    last.client.reply(last.next(), json("{'error':'no paper'}"));
    awaitGroup(1, 0, 1);
    assertThat(call("{'do':'deadLetters','group':'billing'}").encode()).contains("no paper");
  }

  @Test
  void aFailureBlocksAndIsListedAndARejectionMakesADeadLetter() {
    Instance one = join(json("{'do':'consume','pattern':'logs.*','group':'audit'}"));
    String id =
        call("{'do':'publish','topic':'logs.eu','text':'bad','key':'a'}").getString("id");
    call("{'do':'publish','topic':'logs.eu','text':'good','key':'a'}");
    one.client.reply(one.next(), json("{'error':'no paper','reject':false}"));
    JsonObject second = one.next();
    JsonObject group =
        call("{'do':'groups','group':'audit'}").getJsonArray("groups").getJsonObject(0);
    assertThat(group.getInteger("blockedAuthors")).isOne();
    JsonObject blocked = group.getJsonArray("blocked").getJsonObject(0);
    assertThat(blocked.getMap())
        .containsAllEntriesOf(
            Map.of("id", id, "author", hub, "topic", "logs.eu", "key", "a", "attempts", 1));
    assertThat(blocked.getString("cause")).contains("no paper");

    one.client.reply(second, json("{'reject':'no such user'}"));
    assertThat(one.acknowledge().getString("text")).isEqualTo("good");
    JsonObject letter =
        call("{'do':'deadLetters','group':'audit'}").getJsonArray("deadLetters").getJsonObject(0);
    assertThat(letter.getString("reason")).isEqualTo("failed");
    assertThat(letter.getString("cause")).contains("no such user");
  }

  @Test
  void aReaderOnTheBusRejectsToo() {
    var bus = node.vertx.eventBus();
    String address = await(bus.<JsonObject>request(
            BridgeClient.COMMANDS, json("{'do':'startReader','topic':'mail','as':'post'}")))
        .body()
        .getString("address");
    bus.consumer(address, message -> message.reply(json("{'error':'no street','reject':true}")));
    node.publish("mail", "hello");
    String list = "{'do':'deadLetters','topic':'mail','as':'post'}";
    Patience.until(
        () -> call(list).encode().contains("no street"), () -> call(list).encode());
  }

  @Test
  void theMessageOfASilentClientGoesToAnother() {
    JsonObject audit = json("{'do':'consume','pattern':'logs.*','group':'audit'}");
    Instance silent = join(audit);
    node.publish("logs.eu", "login");
    silent.next();
    silent.client.pause(); // it may still answer one ping
    node.passSeconds(2 * BridgeSocket.SILENT_SECONDS);

    assertThat(join(audit).acknowledge().getString("topic")).isEqualTo("logs.eu");
  }

  @Test
  void aBusConsumerThatIsGoneUsesNoAttempt() {
    var bus = node.vertx.eventBus();
    String address = await(bus.<JsonObject>request(BridgeClient.COMMANDS, json(BILLING)))
        .body()
        .getString("address");
    var consumer = bus.consumer(address, message -> message.reply(ACK));
    node.publish("orders", "tea");
    Patience.until(
        () -> call("{'do':'groups'}").encode().contains("\"handled\":1"), () -> "not handled");
    await(consumer.unregister());
    node.publish("orders", "milk");

    awaitGroup(0, 1, 0);
    assertThat(join(json(BILLING)).acknowledge().getString("text")).isEqualTo("milk");
  }

  @Test
  void batchesStayWithinTheSocketsLimits() {
    for (int i = 0; i < 100; i++) {
      await(node.network
          .topic("orders")
          .withHeaders()
          .publish(Envelope.of(Buffer.buffer(new byte[20_000])).setKey("k" + i % 8)));
    }
    Instance one =
        join(json(BILLING).put("maxBatchSize", 100).put("concurrency", 8).put("maxBatchWait", 0));
    List<Integer> numbers = new ArrayList<>();
    int batches = 0;
    for (; numbers.size() < 100; batches++) {
      one.acknowledge()
          .getJsonArray("messages")
          .forEach(message -> numbers.add(((JsonObject) message).getInteger("number")));
    }

    assertThat(numbers).doesNotHaveDuplicates();
    assertThat(numbers.stream().filter(number -> number % 8 == 0)).isSorted();
    assertThat(batches).isLessThan(50);
    awaitGroup(1, 0, 0);
  }

  @Test
  void aRemoteHubPassesOverAConsumerThatHasNotRegistered(@TempDir Path folder) {
    Node remote = await(Fencewire.start(
        node.vertx,
        new FencewireOptions()
            .setName("beta")
            .setListen("127.0.0.1", 0)
            .setKeyFile(folder.resolve("key").toString())
            .set("storage.directory", folder.resolve("messages").toString())
            .set(
                "groups",
                JsonArray.of(
                    json("{'name':'mail','topic':'letters','maxAttempts':1,'timeout':'5s'}")
                        .put("instances", JsonArray.of(hub))))));
    await(node.network.connect(remote.address()));
    JsonObject mail = json("{'do':'consume','topic':'letters','group':'mail'}")
        .put("hubs", JsonArray.of(remote.identity().toString()));
    await(node.vertx.eventBus().request(BridgeClient.COMMANDS, mail));
    await(remote.network().publish("letters", Buffer.buffer("hello")));
    Patience.until(
        () -> await(remote.network().groups()).get(0).members().get(0).inFlight() == 1,
        () -> "no call");

    assertThat(join(mail).acknowledge().getString("text")).isEqualTo("hello");
  }

  @Test
  void noPartOfABatchIsSentAfterItsTimeout() {
    for (int i = 0; i < 4; i++) {
      await(node.network.publish("parcels", Buffer.buffer(new byte[100_000])));
    }
    JsonObject scans = json("{'do':'consume','topic':'parcels','group':'scans'}");
    Instance slow = join(scans.copy().put("maxBatchSize", 4).put("maxBatchWait", "5s"));
    JsonObject part = slow.next();
    assertThat(part.getJsonObject("body").getJsonArray("messages")).hasSizeLessThan(4);
    for (int number = 1;
        number <= 4;
        number++) { // after the timeout, the hub retries each message alone
      JsonArray retried = slow.acknowledge().getJsonArray("messages");
      assertThat(retried).hasSize(1);
      assertThat(retried.getJsonObject(0).getInteger("number")).isEqualTo(number);
    }

    slow.client.reply(part, ACK);
    slow.client.call(json("{'do':'groups'}"));
    assertThat(slow.client.at(slow.address).size()).isZero();
  }

  @Test
  void errorsReachTheClient() {
    assertThat(operator.call(json(BILLING).put("group", "biling")).getString("error"))
        .contains("billing", "hubs");
    assertThat(operator.call(json(BILLING).put("topic", "order")).getString("error"))
        .contains("'orders'");
    assertThat(operator.call(json(BILLING).put("maxBatchWait", "5ms")).getString("error"))
        .contains("needs maxBatchSize");
    JsonObject notice = join(json(BILLING).put("hubs", "ab".repeat(32))).next();
    assertThat(notice.getJsonObject("body").getString("error"))
        .contains("can't join group 'billing' at hub abab");
    assertThat(notice.containsKey("replyAddress")).isFalse();
  }

  private Instance join(JsonObject command) {
    BridgeClient client = node.connect();
    JsonObject reply = client.call(command);
    assertThat(reply.getString("error")).isNull();
    return new Instance(client, reply.getString("address"));
  }

  private void awaitGroup(int members, int lag, int deadLetters) {
    List<Integer> expected = List.of(members, lag, deadLetters);
    Patience.until(() -> counts().equals(expected), () -> counts() + " is not " + expected);
  }

  private List<Integer> counts() {
    JsonObject group =
        call("{'do':'groups','group':'billing'}").getJsonArray("groups").getJsonObject(0);
    return List.of(
        group.getJsonArray("members").size(),
        group.getInteger("lag"),
        group.getInteger("deadLetters"));
  }

  private JsonObject call(String command) {
    return operator.call(json(command));
  }

  private static JsonObject json(String text) {
    return new JsonObject(text.replace('\'', '"'));
  }
}
