package io.fencewire.api;

import static io.fencewire.Ear.await;
import static io.fencewire.storm.Patience.until;
import static org.assertj.core.api.Assertions.assertThat;

import io.fencewire.Fencewire;
import io.fencewire.FencewireOptions;
import io.fencewire.LoggedWarnings;
import io.fencewire.Node;
import io.vertx.core.Vertx;
import io.vertx.core.buffer.Buffer;
import io.vertx.core.json.JsonObject;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.Map;
import java.util.function.BiConsumer;
import java.util.function.Function;
import java.util.stream.IntStream;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

/** A table is incomplete while it lacks a value. */
@Tag("slow")
class MissingValuesTest {
  @TempDir
  private Path folder;

  private final Vertx vertx = Vertx.vertx();
  private volatile boolean isCodecOld = true;

  @AfterEach
  void close() {
    await(vertx.close());
  }

  private FencewireOptions stored(String name) {
    return new FencewireOptions()
        .setName(name)
        .set("storage.directory", folder.resolve(name).toString())
        .set("tables.maxBytes", "1MiB");
  }

  private Node start(FencewireOptions options) {
    return await(Fencewire.start(vertx, options));
  }

  private static void publish(Node node, JsonObject price) {
    await(node.network().publish("prices", price.toBuffer()));
  }

  private static Key bySku(JsonObject price) {
    return Key.of(price.getString("sku"));
  }

  private static Key byShop(JsonObject price) {
    return Key.of(price.getString("shop") + "/" + price.getString("sku"));
  }

  private JsonObject decode(Buffer bytes) {
    JsonObject price = new JsonObject(bytes);
    if (isCodecOld && price.containsKey("note")) {
      throw new IllegalArgumentException("unknown field 'note'");
    }
    return price;
  }

  private Latest<JsonObject> table(Node node, Function<JsonObject, Key> key) {
    Latest<JsonObject> table = node.network()
        .topic("prices", Codec.of(JsonObject::toBuffer, this::decode))
        .latest(key);
    await(table.complete());
    return table;
  }

  /** Only its table has prices: that of the second shop. */
  private Node hubWithoutLogs() throws IOException {
    return hubWithoutLogs(MissingValuesTest::publish);
  }

  private Node hubWithoutLogs(BiConsumer<Node, JsonObject> publisher) throws IOException {
    FencewireOptions options =
        stored("hub").set("tables.definitions", "{\"topic\": \"prices\", \"key\": \"sku\"}");
    Node hub = start(options);
    publisher.accept(hub, JsonObject.of("shop", "north", "sku", "tea", "cents", 1));
    publisher.accept(hub, JsonObject.of("shop", "south", "sku", "tea", "cents", 2));
    table(hub, MissingValuesTest::bySku);
    await(hub.close());
    try (var segments = Files.newDirectoryStream(folder.resolve("hub"), "*.{log,idx}")) {
      for (Path segment : segments) {
        Files.delete(segment);
      }
    }
    return start(options);
  }

  @Test
  void aKeyFunctionThatThrowsIsLoggedAtTheFirstAndTheTenthMessage() {
    Node node = start(stored("till"));
    try (LoggedWarnings warnings = new LoggedWarnings()) {
      Latest<JsonObject> table = table(node, MissingValuesTest::bySku);
      IntStream.range(0, 12).forEach(cents -> publish(node, JsonObject.of("cents", cents)));
      publish(node, JsonObject.of("sku", "tea"));
      until(() -> table.get("tea") != null, () -> "the table lacks the price with a key");

      assertThat(warnings.lines())
          .filteredOn(line -> line.contains("key function"))
          .hasSize(2)
          .allMatch(line -> line.contains("'prices'"));
    }
  }

  @Test
  void aCoarserKeyAtTheHubLeavesCopiesIncompleteUntilItIsDismissed() throws IOException {
    Node hub = hubWithoutLogs();
    Node till = start(stored("till").setBootstrap(hub.address()));
    Latest<JsonObject> first = table(till, MissingValuesTest::byShop);
    assertThat(first.keys()).containsExactly("south/tea");
    assertThat(first.isComplete()).isFalse();
    await(first.close());
    await(hub.close());
    await(till.close());

    till = start(stored("till"));
    Latest<JsonObject> table = table(till, MissingValuesTest::byShop);
    Latest<JsonObject> copy = table(
        start(new FencewireOptions().setBootstrap(till.address())), MissingValuesTest::byShop);
    for (Latest<JsonObject> one : List.of(table, copy)) {
      assertThat(one.keys()).containsExactly("south/tea");
      assertThat(one.isComplete()).isFalse();
      assertThat(one.missingValues().batches()).extracting(BatchRange::to).containsExactly(1L);
    }

    await(table.dismissMissing());
    until(() -> table.isComplete() && copy.isComplete(), () -> "lacks " + copy.missingValues());
  }

  @Test
  void aMessageThatIsLeftOutMayHaveReplacedAValueAtTheHub() throws IOException {
    Node till = start(new FencewireOptions().setBootstrap(hubWithoutLogs().address()));
    publish(till, JsonObject.of("shop", "north", "sku", "milk"));

    assertThat(table(till, price -> price.getString("shop").equals("north") ? bySku(price) : null)
            .isComplete())
        .isFalse();
  }

  @Test
  void aTableOnTheHubItselfIsIncompleteToo() throws IOException {
    Latest<JsonObject> table = table(hubWithoutLogs(), MissingValuesTest::byShop);

    assertThat(table.keys()).containsExactly("south/tea");
    assertThat(table.isComplete()).isFalse();
  }

  @Test
  void aKeyThatIsDerivedFromTheHubsKeyLacksNothing() throws IOException {
    Node till = start(new FencewireOptions().setBootstrap(hubWithoutLogs().address()));

    Latest<JsonObject> table = table(till, price -> Key.of("v2:" + price.getString("sku")));

    assertThat(table.keys()).containsExactly("v2:tea");
    assertThat(table.isComplete()).isTrue();
  }

  @Test
  void aDismissalIsSavedAndCoversNoLaterMessage() {
    Node till = start(stored("till"));
    publish(till, JsonObject.of("sku", "tea", "note", ""));
    publish(till, JsonObject.of("hello", "the key function throws"));
    Latest<JsonObject> before = table(till, MissingValuesTest::bySku);
    assertThat(before.missingValues().undecodable()).isOne();
    assertThat(before.isComplete()).isFalse();
    await(before.dismissMissing());
    await(before.close());

    Latest<JsonObject> table = table(till, MissingValuesTest::bySku);
    assertThat(table.isComplete()).isTrue();
    assertThat(table(till, MissingValuesTest::bySku).isComplete()).isTrue();
    publish(till, JsonObject.of("sku", "milk", "note", ""));
    until(() -> !table.isComplete(), () -> "still complete");
  }

  @Test
  void undecodableMessagesTakeNoValuesSpaceAndAreAllReadAgain() {
    Node till = start(stored("till"));
    for (int i = 0; i < 15; i++) {
      publish(till, JsonObject.of("sku", "tea", "cents", i, "note", " ".repeat(100_000)));
    }
    publish(till, JsonObject.of("sku", "milk", "pad", " ".repeat(100_000)));
    Latest<JsonObject> table = table(till, MissingValuesTest::bySku);
    assertThat(table.keys()).containsExactly("milk");
    assertThat(table.missingValues().undecodable()).isEqualTo(2);
    assertThat(table.missingValues().batches()).hasSize(1);

    isCodecOld = false;
    await(table.rebuild());

    until(table::isComplete, () -> "lacks " + table.missingValues());
    assertThat(table.get("tea").getInteger("cents")).isEqualTo(14);
  }

  @Test
  void itRebuildsAfterARestartBeforeItHadCaughtUp() {
    Node gone = start(new FencewireOptions());
    FencewireOptions options = stored("till").setBootstrap(gone.address());
    await(gone.close());
    Node till = start(options);
    Latest<JsonObject> table = PeerNetwork.of(vertx, "till")
        .topic("prices", Codec.json())
        .latest(MissingValuesTest::bySku);
    await(till.close());
    start(stored("till"));

    await(table.rebuild());

    assertThat(table.isComplete()).isTrue();
  }

  @ParameterizedTest
  @CsvSource({"shop, false", "sku, true"})
  void anEnvelopeKeyIsComparedWithTheHubsField(String key, boolean isComplete) throws IOException {
    Node hub = hubWithoutLogs((node, price) -> await(node.network()
        .topic("prices", Codec.json())
        .withHeaders()
        .publish(Envelope.of(JsonObject.of("sku", "tea")).setKey(price.getString(key)))));
    var table = start(new FencewireOptions().setBootstrap(hub.address()))
        .network()
        .topic("prices")
        .withHeaders()
        .latest(price -> Key.of("price/".concat(price.key())));
    await(table.complete());

    assertThat(table.keys()).hasSize(1);
    assertThat(table.isComplete()).isEqualTo(isComplete);
  }

  @ParameterizedTest
  @CsvSource({"author, true", "day, false", "number, false"})
  void aKeyFromTheMessageIsComparedWithTheHubsField(String part, boolean isComplete)
      throws IOException {
    Latest<JsonObject> table = start(
            new FencewireOptions().setBootstrap(hubWithoutLogs().address()))
        .network()
        .topic("prices", Codec.json())
        .latestByMessage(
            "",
            price -> Key.of(price.body().getString("sku") + "/"
                + Map.of(
                        "author",
                        price.author(),
                        "day",
                        price.time().getEpochSecond() / 86_400,
                        "number",
                        price.number())
                    .get(part)));
    await(table.complete());

    assertThat(table.keys()).hasSize(1);
    assertThat(table.isComplete()).isEqualTo(isComplete);
  }
}
