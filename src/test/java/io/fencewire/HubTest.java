package io.fencewire;

import static io.fencewire.Ear.await;
import static io.fencewire.storm.Patience.until;
import static org.assertj.core.api.Assertions.assertThat;

import io.fencewire.api.Codec;
import io.fencewire.api.Key;
import io.fencewire.api.Latest;
import io.fencewire.api.MessageStream;
import io.fencewire.api.PublishOptions;
import io.vertx.core.Future;
import io.vertx.core.Promise;
import io.vertx.core.Vertx;
import io.vertx.core.buffer.Buffer;
import io.vertx.core.json.JsonObject;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.CopyOnWriteArrayList;
import java.util.stream.IntStream;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** A node without application code stores what its configuration names, for nodes that come later. */
class HubTest {
  private static final Codec<String> TEXT = Codec.of(Buffer::buffer, Buffer::toString);
  private static final String TABLE =
      "{\"topic\": \"prices\", \"key\": \"sku\", \"removed\": \"deleted\"}";

  @TempDir
  private Path folder;

  private final Vertx vertx = Vertx.vertx();
  private final LoggedWarnings log = new LoggedWarnings();

  @AfterEach
  void close() {
    log.close();
    await(vertx.close());
  }

  private FencewireOptions hub() {
    return new FencewireOptions()
        .set("storage.directory", folder.toString())
        .set("storage.maxBytes", "2MiB")
        .set("cache.maxBytes", "1MiB");
  }

  private Node start(FencewireOptions options) {
    return await(Fencewire.start(vertx, options));
  }

  private Node join(Node hub) {
    return start(new FencewireOptions().setBootstrap(hub.address()));
  }

  private static String price(int sku) {
    return JsonObject.of("sku", "sku-" + sku, "cents", sku).encode();
  }

  /** Topics in use compete for the same space, unless they have a rule. */
  private static void use(Node hub, String topic) {
    MessageStream<Buffer> stream = hub.network().replay(topic);
    await(Future.<Void>future(done -> stream.caughtUpHandler(done::complete).handler(any -> {})));
    await(stream.cancel());
  }

  /** The hub stores each message before the next is published. */
  private static void publish(Node author, Node hub, String topic, List<String> bodies) {
    PublishOptions copy = new PublishOptions().setReplicas(hub.identity());
    bodies.forEach(body -> await(author.network().publish(topic, Buffer.buffer(body), copy)));
  }

  /** The prices, 6 MB of orders and one more price. Then all stop. */
  private void trade(FencewireOptions options, List<String> prices) {
    Node hub = start(options);
    use(hub, "prices");
    use(hub, "orders");
    Node office = join(hub);
    publish(office, hub, "hello", List.of("connected")); // so that the rest arrives live
    publish(office, hub, "prices", prices);
    publish(
        office,
        hub,
        "orders",
        IntStream.range(0, 120).mapToObj(i -> i + " ".repeat(50_000)).toList());
    publish(office, hub, "prices", List.of(price(100)));
    await(office.close());
    await(hub.close());
  }

  private static List<String> hundredPrices() {
    return new ArrayList<>(IntStream.range(0, 100).mapToObj(HubTest::price).toList());
  }

  /** The application also reads an older format, which is no JSON, and another field. */
  private static Key key(String body) {
    if (!body.startsWith("{")) {
      return Key.of(body.split(";", -1)[0]);
    }
    JsonObject json = new JsonObject(body);
    String sku = json.getString("sku", json.getString("ean"));
    return json.getBoolean("deleted", false) ? Key.removed(sku) : Key.of(sku);
  }

  private Latest<String> newTill(Node hub) {
    Latest<String> prices = join(hub).network().topic("prices", TEXT).latest(HubTest::key);
    await(prices.complete());
    return prices;
  }

  private static List<String> replay(Node node, String topic) {
    List<String> all = new CopyOnWriteArrayList<>();
    Promise<Void> end = Promise.promise();
    node.network()
        .replay(topic)
        .caughtUpHandler(end::tryComplete)
        .handler(one -> all.add(one.body().toString()));
    await(end.future());
    return all;
  }

  @Test
  @Tag("slow")
  void withoutARuleOrdersEvictThePrices() {
    trade(hub(), hundredPrices());

    assertThat(newTill(start(hub())).size()).isBetween(1, 50);
  }

  @Test
  @Tag("slow")
  void withARuleANewTillGetsAllPrices() {
    FencewireOptions options =
        hub().set("gossip.retention", "{\"topic\": \"prices\", \"keep\": \"1MiB\"}");
    trade(options, hundredPrices());

    assertThat(newTill(start(options)).size()).isEqualTo(101);
  }

  @Test
  @Tag("slow")
  void aTableServesWhatTheLogHasLost() {
    FencewireOptions options = hub().set("tables.definitions", TABLE);
    List<String> prices = hundredPrices();
    prices.addAll(
        List.of("old;5", "{\"ean\": \"4001\"}", "{\"sku\": \"sku-7\", \"deleted\": true}"));
    trade(options, prices);
    Node hub = start(options);

    Latest<String> till = newTill(hub);

    assertThat(replay(hub, "prices")).hasSizeBetween(1, 50);
    assertThat(till.keys()).hasSize(102).contains("old", "4001").doesNotContain("sku-7");
    assertThat(till.isComplete()).isTrue();
    assertThat(log.lines())
        .anyMatch(line -> line.contains("not a JSON object with a key in the field 'sku'"));
    JsonObject latest = JsonObject.of(
        "do", "latest", "topic", "prices", "key", "sku", "removed", "deleted", "most", 200);
    JsonObject answer = await(
            vertx.eventBus().<JsonObject>request("fencewire." + hub.name() + ".json", latest))
        .body();
    assertThat(answer.getJsonObject("values")).hasSize(100);

    await(hub.network().purge("prices"));
    assertThat(
            await(vertx.eventBus().<JsonObject>request("fencewire." + hub.name() + ".json", latest))
                .body()
                .getJsonObject("values"))
        .isEmpty();
  }

  @Test
  @Tag("slow")
  void aMistypedKeyFieldLosesNothing() {
    trade(hub().set("tables.definitions", TABLE.replace("sku", "SKU")), hundredPrices());

    assertThat(newTill(start(hub().set("tables.definitions", TABLE))).size()).isEqualTo(101);
  }

  @Test
  @Tag("slow")
  void aFullTableLeavesItsReadersIncomplete() {
    FencewireOptions options =
        hub().set("tables.definitions", TABLE).set("tables.maxBytes", "1MiB");
    List<String> prices = hundredPrices();
    IntStream.range(0, 25).forEach(i -> prices.add("old-" + i + ";" + " ".repeat(50_000)));
    trade(options, prices);

    assertThat(newTill(start(options)).isComplete()).isFalse();
    assertThat(log.lines()).anyMatch(line -> line.contains("raise tables.maxBytes"));
  }

  @Test
  void aFullHubWarnsOfPeersThatHaveNoOtherNode() {
    Node hub = start(hub().set("peers.inbound", 1));
    FencewireOptions till =
        new FencewireOptions().set("peers.inbound", 0).setBootstrap(hub.address());
    for (int i = 0; i < 4; i++) {
      start(till);
    }

    until(
        () -> log.lines().stream().anyMatch(line -> line.contains("peers.inbound")),
        () -> "no warning");
    assertThat(log.lines()).filteredOn(line -> line.contains("peers.inbound")).hasSize(1);
  }
}
