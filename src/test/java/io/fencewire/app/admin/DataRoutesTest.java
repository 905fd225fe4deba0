package io.fencewire.app.admin;

import static io.fencewire.Ear.await;
import static java.nio.charset.StandardCharsets.UTF_8;
import static org.assertj.core.api.Assertions.assertThat;

import io.fencewire.Fencewire;
import io.fencewire.FencewireOptions;
import io.fencewire.Node;
import io.fencewire.api.Codec;
import io.fencewire.api.Key;
import io.fencewire.api.Latest;
import io.fencewire.api.ReaderOptions;
import io.fencewire.options.AdminOptions;
import io.fencewire.peer.Judgement;
import io.fencewire.peer.MessageId;
import io.fencewire.storm.Patience;
import io.vertx.core.Future;
import io.vertx.core.Promise;
import io.vertx.core.Vertx;
import io.vertx.core.buffer.Buffer;
import io.vertx.core.http.HttpMethod;
import io.vertx.core.json.JsonArray;
import io.vertx.core.json.JsonObject;
import java.net.URLEncoder;
import java.nio.file.Path;
import java.time.Duration;
import java.time.Instant;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.concurrent.atomic.AtomicBoolean;
import java.util.function.Predicate;
import java.util.function.Supplier;
import java.util.stream.IntStream;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** The routes for topics, readers and tables. */
@Tag("slow")
class DataRoutesTest {
  private static final List<String> ODD_NAMES =
      List.of("a b", "a/b", "a+b", "100%", "%2F", ".", "..", "../x", "a;b&c=d?e#f", "чай 🍵");

  private final Vertx vertx = Vertx.vertx();

  @TempDir
  private Path folder;

  private Http http;
  private Node node;

  @BeforeEach
  void open() {
    AdminVerticle admin = new AdminVerticle(AdminOptions.at(0), List.of("shop"), new JsonObject());
    await(vertx.deployVerticle(admin));
    http = new Http(vertx, admin.port());
  }

  @AfterEach
  void stop() {
    await(vertx.close());
  }

  @Test
  void aReplayThatIsNotCaughtUpIsListedWithItsReason() {
    start(withFolder());
    publish("orders", "tea");
    publish("orders", "milk");
    node.network().replay("orders").pause().handler(message -> {});

    Supplier<JsonArray> waits = () -> http.get("/api/v1/topics").json().getJsonArray("waits");
    Patience.until(
        () -> waits.get().encode().contains("subscriber"), () -> waits.get().encode());

    assertThat(waits.get()).hasSize(1);
    assertThat(waits.get().getJsonObject(0).getMap())
        .containsEntry("topic", "orders")
        .containsEntry("reason", "subscriber")
        .containsEntry("timeoutSeconds", null);
  }

  @Test
  void storedTopicsAreListedAfterARestart() {
    FencewireOptions options = withFolder()
        .set("storage.maxBytes", "64MiB")
        .set(
            "gossip.retention",
            JsonArray.of(JsonObject.of("topic", "ord*", "keep", "8MiB", "keepFor", "1h")));
    start(options);
    Instant first = Instant.now().minusMillis(1);
    publish("orders", "x".repeat(1_000));
    long one = list("topics").get(0).getLong("bytes");
    publish("orders", "x".repeat(1_000));
    publish("prices", "42");
    assertThat(one).isBetween(1_000L, 1_200L);
    assertThat(list("topics").get(0).getLong("bytes")).isEqualTo(2 * one);
    await(node.close());
    Instant last = Instant.now();
    start(options);

    List<JsonObject> topics = list("topics");
    assertThat(topics)
        .extracting(topic -> topic.getString("topic"))
        .containsExactly("orders", "prices");
    JsonObject orders = topics.get(0);
    assertThat(orders.getLong("messages")).isEqualTo(2);
    assertThat(orders.getLong("bytes")).isEqualTo(2 * one);
    assertThat(orders.getInstant("oldest")).isBetween(first, orders.getInstant("newest"));
    assertThat(orders.getInstant("newest")).isBeforeOrEqualTo(last);
    assertThat(orders.getJsonObject("retention"))
        .isEqualTo(JsonObject.of("rule", "ord*", "keepBytes", 8 << 20, "keepForSeconds", 3_600));
    assertThat(topics.get(1).getJsonObject("retention"))
        .isEqualTo(JsonObject.of("rule", null, "keepBytes", 56 << 20, "keepForSeconds", null));
    assertThat(orders.getJsonObject("sync"))
        .isEqualTo(JsonObject.of("state", "alone", "replicas", 0, "missingBatches", 0));
  }

  @Test
  void sizesFollowNewSegmentsAndEviction() {
    FencewireOptions options =
        withFolder().set("storage.maxBytes", "1MiB").set("cache.maxBytes", "1MiB");
    start(options);
    publish("orders", "x".repeat(20_000));
    long one = list("topics").get(0).getLong("bytes");
    for (int i = 0; i < 80; i++) {
      publish("orders", "x".repeat(20_000));
      assertThat(list("topics").get(0).getLong("bytes") % one).isZero();
    }
    await(node.close());
    start(options);

    JsonObject orders = list("topics").get(0);
    assertThat(orders.getLong("messages")).isBetween(30L, 53L);
    assertThat(orders.getLong("bytes")).isEqualTo(one * orders.getLong("messages"));
  }

  @Test
  void aNodeWithoutAFolderListsItsMemoryInPages() {
    start(options());
    await(Future.all(IntStream.range(0, 1_200)
        .mapToObj(i -> node.network().publish("t" + (10_000 + i), Buffer.buffer("x")))
        .toList()));

    JsonObject page = http.get("/api/v1/topics").json();
    assertThat(page.getJsonArray("topics")).hasSize(1_000);
    assertThat(page.getBoolean("isAll")).isFalse();
    assertThat(list("topics?after=t10999"))
        .hasSize(200)
        .allMatch(topic -> topic.getLong("messages") == 1 && topic.getLong("bytes") > 0);
    assertThat(http.get("/api/v1/topics?most=200&after=t10999").json().getBoolean("isAll"))
        .isTrue();
    assertThat(http.get("/api/v1/topics?most=0").status()).isEqualTo(400);
  }

  @Test
  void anyTopicCanBeDeletedByPathOrByQuery() {
    start(withFolder());
    for (String prefix : List.of("/api/v1/topics/", "/api/v1/topics?topic=")) {
      ODD_NAMES.forEach(name -> publish(name, "x"));
      List<String> left = new ArrayList<>(ODD_NAMES);
      for (String name : ODD_NAMES) {
        assertThat(delete(prefix + encode(name)).json()).isEqualTo(JsonObject.of("topic", name));
        left.remove(name);
        assertThat(list("topics"))
            .filteredOn(topic -> topic.getLong("messages") > 0)
            .extracting(topic -> topic.getString("topic"))
            .containsExactlyInAnyOrderElementsOf(left);
      }
    }
    assertThat(delete("/api/v1/topics/a+b").json().getString("topic")).isEqualTo("a+b");
    assertThat(delete("/api/v1/topics/%2E%2E?node=absent").status()).isEqualTo(404);
    assertThat(delete("/api/v1/topics").status()).isEqualTo(400);
  }

  @Test
  void deadLettersAreListedRetriedAndDiscardedAndAReaderIsMoved() {
    start(withFolder());
    String topic = "a b/c+d%";
    String one = publish(topic, "one").toString();
    String two = publish(topic, "two").toString();
    AtomicBoolean isFixed = new AtomicBoolean();
    node.network()
        .read(
            topic,
            "billing",
            new ReaderOptions().setMaxAttempts(1),
            order -> isFixed.get() ? Future.succeededFuture() : Future.failedFuture("no paper"));
    JsonObject reader = JsonObject.of("topic", topic, "as", "billing");
    String letters = "/api/v1/readers/dead-letters?as=billing&most=1&topic=" + encode(topic);
    awaitReader(status -> status.getInteger("deadLetters") == 2);

    assertThat(http.get(letters).json().getBoolean("isAll")).isFalse();
    JsonObject second =
        http.get(letters + "&after=" + one).json().getJsonArray("deadLetters").getJsonObject(0);
    assertThat(second.getString("text")).isEqualTo("two");
    assertThat(second.getString("cause")).contains("no paper");

    isFixed.set(true);
    assertThat(command("discard", reader.copy().put("id", one)))
        .isEqualTo(JsonObject.of("count", 1));
    assertThat(command("retry", reader.copy().put("id", two))).isEqualTo(JsonObject.of("count", 1));
    awaitReader(status -> status.getInteger("deadLetters") == 0);

    isFixed.set(false);
    assertThat(command("seek", reader.copy().put("to", "start"))).isEmpty();
    awaitReader(status -> status.getInteger("deadLetters") == 2);
    assertThat(command("seek", reader.copy().put("to", "soon")).getInteger("status"))
        .isEqualTo(400);
  }

  @Test
  void refusedMessagesAtTheEndOfALogAreNoLag() {
    start(withFolder());
    Node author = await(Fencewire.start(
        vertx, options().setName("till").setKeyFile(folder.resolve("till.key").toString())));
    Map<String, Promise<Void>> judged =
        Map.of("good", Promise.promise(), "bad", Promise.promise(), "worse", Promise.promise());
    await(node.network().validate("orders", order -> {
      String text = order.body().toString();
      judged.getOrDefault(text, Promise.promise()).tryComplete();
      return Future.succeededFuture(text.equals("good") ? Judgement.ACCEPT : Judgement.IGNORE);
    }));
    await(await(node.network().read("orders", "billing", order -> Future.succeededFuture()))
        .cancel());
    await(node.network().connect(author.address()));
    // When the third is judged, the verdict on the second is on its way.
    for (String text : List.of("good", "bad", "worse")) {
      await(author.network().publish("orders", Buffer.buffer(text)));
      await(judged.getOrDefault(text, Promise.promise()).future());
    }

    assertThat(list("readers").get(0).getLong("lag")).isEqualTo(1);
    await(node.network().read("orders", "billing", order -> Future.succeededFuture()));
    awaitReader(status -> status.getLong("lag") == 0);
  }

  @Test
  void openConfiguredAndStoredTablesAreListed() {
    FencewireOptions options = withFolder()
        .set("tables.definitions", JsonArray.of(JsonObject.of("topic", "stock", "key", "sku")));
    start(options);
    publish("prices", "{\"sku\": \"tea\"}");
    Latest<JsonObject> cheapest = node.network()
        .topic("prices", Codec.json())
        .latest("cheapest", price -> Key.of(price.getString("sku")));
    JsonObject open = awaitFirst("tables", table -> table.getLong("bytes") > 0);
    assertThat(open.getString("table")).isEqualTo("cheapest");
    assertThat(open.getInteger("keys")).isEqualTo(1);
    assertThat(open.getBoolean("isOpen")).isTrue();
    await(cheapest.close());
    await(node.close());
    start(options);

    List<JsonObject> tables = list("tables");
    assertThat(tables).hasSize(2);
    assertThat(tables.get(0))
        .isEqualTo(open.copy().put("isOpen", false).putNull("keys").putNull("isComplete"));
    assertThat(tables.get(1).getMap())
        .containsAllEntriesOf(
            Map.of("topic", "stock", "table", "", "isOpen", true, "isConfigured", true));

    delete("/api/v1/topics/prices");
    assertThat(list("tables")).hasSize(1);
  }

  @Test
  void aNodeThatDoesNotRunIsUnavailableAndNotEmpty() {
    for (String route :
        List.of("topics", "readers", "tables", "readers/dead-letters?topic=a&as=b")) {
      assertThat(http.get("/api/v1/" + route).status()).as(route).isEqualTo(503);
    }
  }

  private FencewireOptions options() {
    return new FencewireOptions()
        .setName("shop")
        .setListen("127.0.0.1", 0)
        .setKeyFile(folder.resolve("key").toString());
  }

  private FencewireOptions withFolder() {
    return options().set("storage.directory", folder.resolve("messages").toString());
  }

  private void start(FencewireOptions options) {
    node = await(Fencewire.start(vertx, options));
  }

  private MessageId publish(String topic, String text) {
    return await(node.network().publish(topic, Buffer.buffer(text)));
  }

  private List<JsonObject> list(String route) {
    return http
        .get("/api/v1/" + route)
        .json()
        .getJsonArray(route.replaceFirst("\\?.*", ""))
        .stream()
        .map(JsonObject.class::cast)
        .toList();
  }

  private void awaitReader(Predicate<JsonObject> condition) {
    awaitFirst("readers", condition);
  }

  private JsonObject awaitFirst(String route, Predicate<JsonObject> condition) {
    long end = System.nanoTime() + Duration.ofSeconds(30).toNanos();
    while (true) {
      List<JsonObject> all = list(route);
      if (!all.isEmpty() && condition.test(all.get(0))) {
        return all.get(0);
      }
      assertThat(end - System.nanoTime()).as("%s", all).isPositive();
    }
  }

  private JsonObject command(String name, JsonObject body) {
    return http.post("/api/v1/readers/" + name, body).json();
  }

  private Http.Answer delete(String path) {
    return http.ask(HttpMethod.DELETE, path, Map.of("Content-Type", "application/json"), "");
  }

  private static String encode(String name) {
    return URLEncoder.encode(name, UTF_8).replace("+", "%20");
  }
}
