package io.fencewire.service.history;

import static io.fencewire.Ear.await;
import static org.assertj.core.api.Assertions.assertThat;

import io.fencewire.Fencewire;
import io.fencewire.FencewireOptions;
import io.fencewire.Node;
import io.fencewire.api.Codec;
import io.fencewire.api.Key;
import io.fencewire.api.Latest;
import io.fencewire.api.Latest.Change;
import io.fencewire.api.Topic;
import io.fencewire.bus.TableService;
import io.fencewire.bus.message.SyncMessage;
import io.fencewire.peer.LogId;
import io.fencewire.peer.PeerId;
import io.fencewire.protocol.wire.Bytes;
import io.fencewire.protocol.wire.LogRange;
import io.fencewire.service.table.TableStore;
import io.fencewire.storage.file.DirectoryGuard;
import io.fencewire.storage.file.StorageDirectory;
import io.fencewire.storage.journal.NetworkBatchFilter;
import io.fencewire.storm.Patience;
import io.vertx.core.Future;
import io.vertx.core.Vertx;
import io.vertx.core.json.JsonObject;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.List;
import java.util.Map;
import java.util.concurrent.BlockingQueue;
import java.util.concurrent.LinkedBlockingQueue;
import java.util.concurrent.TimeUnit;
import java.util.stream.LongStream;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** The current price of every article. */
class LatestTest {
  @TempDir
  private Path folder;

  private final Vertx vertx = Vertx.vertx();

  @AfterEach
  void close() {
    await(vertx.close());
  }

  private Node keeping(String name) {
    return await(Fencewire.start(
        vertx,
        new FencewireOptions()
            .setName(name)
            .setKeyFile(folder.resolve(name + ".key").toString())
            .set("storage.directory", folder.resolve(name).toString())));
  }

  private static Topic<JsonObject> prices(Node node) {
    return node.network().topic("prices", Codec.json());
  }

  private static Latest<JsonObject> table(Node node) {
    Latest<JsonObject> table = prices(node)
        .latest(price -> price.getBoolean("ended", false)
            ? Key.removed(price.getString("article"))
            : Key.of(price.getString("article")));
    await(table.complete());
    return table;
  }

  private static void say(Node node, String article, int cents) {
    await(prices(node).publish(new JsonObject().put("article", article).put("cents", cents)));
  }

  private static void end(Node node, String article) {
    await(prices(node).publish(new JsonObject().put("article", article).put("ended", true)));
  }

  private static Integer cents(Latest<JsonObject> table, String article) {
    JsonObject price = table.get(article);
    return price == null ? null : price.getInteger("cents");
  }

  @Test
  void itHasTheLastPriceOfEveryArticleAndTellsOfThatAndOfChanges() throws Exception {
    Node shop = keeping("shop");
    say(shop, "tea", 300);
    say(shop, "milk", 120);
    say(shop, "tea", 320);
    end(shop, "milk");
    Latest<JsonObject> table = table(shop);
    assertThat(cents(table, "tea")).isEqualTo(320);
    assertThat(table.get("milk")).isNull();
    assertThat(table.keys()).containsExactly("tea");

    BlockingQueue<Change<JsonObject>> changes = new LinkedBlockingQueue<>();
    table.onChange(changes::add);
    assertThat(changes.poll(10, TimeUnit.SECONDS).value().getInteger("cents")).isEqualTo(320);
    say(shop, "milk", 130);
    end(shop, "tea");
    assertThat(changes.poll(10, TimeUnit.SECONDS).value().getInteger("cents")).isEqualTo(130);
    assertThat(changes.poll(10, TimeUnit.SECONDS)).isEqualTo(new Change<JsonObject>("tea", null));
    assertThat(table.size()).isEqualTo(1);
  }

  @Test
  void itIsThereAtOnceAfterARestartWithWhatCameMeanwhile() {
    Node shop = keeping("shop");
    Latest<JsonObject> table = table(shop);
    List<Future<?>> all = new ArrayList<>();
    for (int i = 0; i < 1_000; i++) {
      all.add(
          prices(shop).publish(new JsonObject().put("article", "a" + i % 100).put("cents", i)));
    }
    await(Future.all(all));
    await(table.close());
    say(shop, "a0", 5);
    await(shop.close());

    Latest<JsonObject> again = table(keeping("shop"));
    assertThat(again.size()).isEqualTo(100);
    assertThat(cents(again, "a99")).isEqualTo(999);
    assertThat(cents(again, "a0")).isEqualTo(5);
  }

  /** An upgraded table knows only the batches that it holds, so it has a hole for each key. */
  @Test
  @Tag("slow")
  void aTableWithMoreHolesThanACatalogNamesIsCopied() throws Exception {
    int holes = 50_000;
    LogId log = new LogId(PeerId.of(new byte[PeerId.SIZE]), 1);
    List<LogRange> covered = LongStream.rangeClosed(1, holes)
        .mapToObj(i -> new LogRange(log, 2 * i, 2 * i))
        .toList();
    List<LogRange> none = List.of();
    TableService.Coverage coverage = new TableService.Coverage(
        none,
        covered,
        none,
        none,
        none,
        Map.of(),
        SyncMessage.Compaction.NO_HORIZON,
        0,
        List.of(),
        none,
        none,
        Bytes.EMPTY);
    try (StorageDirectory disk = StorageDirectory.folder(folder.resolve("shop"))) {
      new TableStore(disk, DirectoryGuard.withoutClocks(disk), NetworkBatchFilter.any())
          .save("prices", "", () -> new TableService.Saved(List.of(), coverage));
    }
    Node shop = keeping("shop");
    table(shop);
    Node till = keeping("till");
    await(till.network().connect(shop.address()));

    Latest<JsonObject> copy = table(till);

    assertThat(copy.uncovered()).hasSize(holes);
    assertThat(copy.isComplete()).isTrue();
  }

  @Test
  void aRestartBeforeItHasReadAllLosesNothing() throws Exception {
    Node shop = keeping("shop");
    say(shop, "tea", 300);
    say(shop, "milk", 120);
    BlockingQueue<Change<JsonObject>> changes = new LinkedBlockingQueue<>();
    Latest<JsonObject> table =
        prices(shop).latest(price -> Key.of(price.getString("article"))).onChange(changes::add);
    await(shop.network().peers()); // it listens by now, and looks for other nodes' tables
    say(shop, "salt", 90);
    while (!changes.poll(10, TimeUnit.SECONDS).key().equals("salt")) {}
    await(table.close());
    await(shop.close());

    assertThat(table(keeping("shop")).keys()).containsExactly("milk", "salt", "tea");
  }

  @Test
  void aListenerIsToldOfTheValuesFromDisk() throws Exception {
    Node shop = keeping("shop");
    Latest<JsonObject> table = table(shop);
    say(shop, "tea", 300);
    await(table.close());
    await(shop.close());

    BlockingQueue<Change<JsonObject>> changes = new LinkedBlockingQueue<>();
    prices(keeping("shop"))
        .latest(price -> Key.of(price.getString("article")))
        .onChange(changes::add);
    assertThat(changes.poll(10, TimeUnit.SECONDS).value().getInteger("cents")).isEqualTo(300);
  }

  @Test
  void aNewcomerGetsWhatNobodyHasInItsJournalAnyMore() throws Exception {
    Node shop = keeping("shop");
    Latest<JsonObject> table = table(shop);
    say(shop, "tea", 300);
    Patience.until(() -> table.size() == 1, () -> "no price");
    await(table.close());
    await(shop.close());
    try (var segments = Files.newDirectoryStream(folder.resolve("shop"), "*.{log,sum}")) {
      for (Path segment : segments) {
        Files.delete(segment);
      }
    }
    shop = keeping("shop");
    assertThat(cents(table(shop), "tea")).isEqualTo(300);

    Node newcomer = await(Fencewire.start(vertx, new FencewireOptions()));
    await(newcomer.network().connect(shop.address()));
    Latest<JsonObject> his = table(newcomer);
    assertThat(cents(his, "tea")).isEqualTo(300);
    assertThat(his.isComplete()).isTrue();
  }

  @Test
  void theApplicationDecidesBetweenAuthorsIfItHasARule() {
    Node shop = keeping("shop");
    Node other = keeping("other");
    await(other.network().connect(shop.address()));
    say(shop, "tea", 300);
    say(other, "tea", 320);
    Latest<JsonObject> cheapest = prices(shop)
        .latest(
            "cheapest",
            price -> Key.of(price.getString("article")),
            Comparator.comparingInt(price -> -price.body().getInteger("cents")));
    await(cheapest.complete());
    assertThat(cents(cheapest, "tea")).isEqualTo(300);
    assertThat(cheapest.message("tea").author()).isEqualTo(shop.identity());
  }

  @Test
  void whatHasNoKeyIsNoPartOfIt() {
    Node shop = keeping("shop");
    await(prices(shop).publish(new JsonObject().put("hello", "world")));
    say(shop, "tea", 300);
    assertThat(table(shop).keys()).containsExactly("tea");
  }
}
