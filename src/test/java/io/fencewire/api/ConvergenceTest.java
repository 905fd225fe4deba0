package io.fencewire.api;

import static io.fencewire.Ear.await;
import static io.fencewire.Ear.failure;
import static org.assertj.core.api.Assertions.assertThat;

import io.fencewire.Fencewire;
import io.fencewire.FencewireOptions;
import io.fencewire.Node;
import io.fencewire.api.PeerNetwork.Subscription;
import io.fencewire.bus.NodeBus;
import io.fencewire.bus.message.RoleAnswer.RoleStats;
import io.fencewire.bus.message.RoleQuestion.AskStats;
import io.fencewire.peer.Gap;
import io.fencewire.peer.LogId;
import io.fencewire.peer.SyncStatus;
import io.fencewire.protocol.wire.ByteWriter;
import io.fencewire.storm.Patience;
import io.vertx.core.Future;
import io.vertx.core.Vertx;
import io.vertx.core.buffer.Buffer;
import io.vertx.core.json.JsonObject;
import java.io.IOException;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.Collections;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Set;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.CopyOnWriteArrayList;
import java.util.function.Function;
import java.util.function.Supplier;
import java.util.stream.Stream;
import java.util.zip.CRC32C;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/** Tables, readers and replays of real nodes that were apart, through the public API. */
class ConvergenceTest {
  private static final Codec<String> TEXT = Codec.of(Buffer::buffer, Buffer::toString);

  @TempDir
  private Path folder;

  private final Vertx vertx = Vertx.vertx();
  private final Map<Node, List<Latest<String>>> tables = new HashMap<>();
  private final List<String> handled = new CopyOnWriteArrayList<>();

  @AfterEach
  void stop() {
    await(vertx.close());
  }

  @ParameterizedTest
  @ValueSource(booleans = {false, true})
  @Tag("slow")
  void aStaleNodeBringsNoRemovedKeyBack(boolean removesAgain) throws IOException {
    Node shop = start("shop");
    Node till = connect(start("till"), shop);
    Latest<String> before = table(shop);
    await(Future.all(prices(shop).publish("tea=1"), prices(shop).publish("milk=1")));
    awaitKeys(table(till), "milk", "tea");
    till = expire(till, "till");
    publish(shop, "tea");
    dropTombstones(shop);
    publish(shop, "rice=1");
    awaitKeys(before, "milk", "rice");
    shop = expire(shop, "shop");
    Latest<String> current = table(shop);

    Latest<String> returned = table(connect(till, shop));
    until(returned::staleKeys, Set.of("tea"));
    till = expire(till, "till");
    Latest<String> stale = table(till);
    assertThat(stale.isComplete()).isFalse();
    assertThat(failure(stale.rebuild())).hasMessageContaining("1 stale keys");
    Node newcomer = connect(start("new"), till);
    Latest<String> fresh = table(newcomer);
    assertThat(fresh.keys()).doesNotContain("tea");
    connect(newcomer, shop);
    connect(till, shop);
    awaitKeys(fresh, "milk", "rice");
    awaitKeys(current, "milk", "rice");

    if (removesAgain) {
      publish(shop, "tea");
    } else {
      await(stale.rebuild());
    }
    awaitKeys(stale, "milk", "rice");
    await(shop.close());
    await(newcomer.close());
    awaitKeys(table(connect(start("last"), till)), "milk", "rice");
  }

  @Test
  @Tag("slow")
  void aNewTableIsIncompleteWhileOnlyStaleTablesHaveItsKeys() throws IOException {
    Node shop = start("shop");
    Latest<String> before = table(shop);
    publish(shop, "tea=1", "milk=1");
    List<String> names = List.of("till", "kiosk");
    Map<String, Node> away = new HashMap<>();
    for (String name : names) {
      Node node = connect(start(name), shop);
      awaitKeys(table(node), "milk", "tea");
      away.put(name, expire(node, name));
    }
    publish(shop, "tea");
    dropTombstones(shop);
    publish(shop, "rice=1");
    awaitKeys(before, "milk", "rice");
    shop = expire(shop, "shop");
    table(shop);
    for (String name : names) {
      Node node = connect(Objects.requireNonNull(away.get(name)), shop);
      until(table(node)::staleKeys, Set.of("tea"));
      close(node);
    }
    Node till = start("till");
    Node kiosk = connect(start("kiosk"), till);
    List<Latest<String>> stale = List.of(table(till), table(kiosk));
    stale.forEach(one -> assertThat(failure(one.rebuild())).hasMessageContaining("1 stale keys"));

    Node newcomer = connect(start("new"), till);
    Latest<String> fresh = table(newcomer);
    assertThat(fresh.keys()).isEmpty();
    assertThat(fresh.isComplete()).isFalse();
    assertThat(fresh.status().state()).isEqualTo(SyncStatus.State.SYNCING);
    assertThat(fresh.status().missingBatches()).isPositive();
    assertThat(table(newcomer, "other", Key::of).isComplete()).isTrue();

    connect(till, shop);
    connect(kiosk, shop);
    await(Future.all(stale.stream().map(Latest::rebuild).toList()));
    stale.forEach(one -> awaitKeys(one, "milk", "rice"));
    awaitKeys(fresh, "milk", "rice");
  }

  @Test
  @Tag("slow")
  void aLateValueLosesToADroppedTombstoneThatALogStillHas() {
    Node laptop = start("laptop");
    publish(laptop, "tea=1", "milk=1");
    Node shop = start("shop");
    Latest<String> table = table(shop);
    publish(shop, "tea");
    dropTombstones(shop);
    connect(laptop, shop);
    awaitKeys(table, "milk");
  }

  @Test
  void aNewNodeGetsEachOfTwoNamedTables() throws IOException {
    Node shop = start("shop");
    publish(shop, "tea=1", "tea=2", "milk=2");
    Function<String, Key> byPrice = text -> Key.of(text.substring(text.indexOf('=') + 1));
    table(shop);
    table(shop, "by price", byPrice);
    shop = expire(shop, "shop");
    table(shop);
    table(shop, "by price", byPrice);
    Node till = connect(start("till"), shop);
    assertThat(table(till).keys()).containsExactly("milk", "tea");
    assertThat(table(till, "by price", byPrice).keys()).containsExactly("1", "2");
    assertThat(table(till, "third", byPrice).keys()).isEmpty();
  }

  @Test
  @Tag("slow")
  void aRangeThatTurnsUpLateIsAppliedByATableAndRememberedByAReader() throws IOException {
    Node shop = start("shop");
    Node archive = connect(start("archive"), shop);
    LogId log = await(prices(shop).publish("tea=1")).log();
    awaitKeys(table(archive), "tea");
    close(archive);
    await(shop.network().purge("prices"));
    publish(shop, "milk=1");
    Node till = connect(start("till"), shop);
    assertThat(table(till).uncovered()).containsExactly(new BatchRange(log, 1, 1));
    Subscription reader = read(till, new ReaderOptions());
    until(() -> handled, List.of("milk=1"));
    assertThat(page(till, new JsonObject()).getJsonArray("gaps")).hasSize(1);
    NodeBus bus = new NodeBus(vertx, "till");
    RoleStats stats =
        await(bus.ask(bus.addresses().history(bus.jvm()), new AskStats(), 10_000, RoleStats.class));
    assertThat(stats.counters()).containsEntry("skipped", 1L);
    await(reader.cancel());
    close(till);

    till = start("till");
    Latest<String> table = table(till);
    connect(start("archive"), till);
    awaitKeys(table, "milk", "tea");
    assertThat(table.uncovered()).isEmpty();
    assertThat(await(till.network().skipped("prices", "billing")))
        .containsExactly(new Gap(log, 1, 1, Gap.Reason.LOST));
    await(till.network().deleteReader("prices", "billing"));
    assertThat(files("till", "reader|cursor")).isEmpty();
    assertThat(failure(till.network().skipped("prices", "billing")))
        .hasMessageContaining("no reader");
  }

  @Test
  void aReleasedTableWhoseOffsetPassedAMessageHeals() throws IOException {
    Node shop = start("shop");
    LogId log = await(prices(shop).publish("tea=1")).log();
    table(shop);
    close(shop);
    ByteWriter wrong = new ByteWriter(128)
        .bytes("fwtables".getBytes(StandardCharsets.US_ASCII))
        .u32(1)
        .u32(1)
        .bytes(log.author().toBytes())
        .u64(log.run())
        .u64(2)
        .u64(2)
        .u32(0);
    CRC32C checksum = new CRC32C();
    checksum.update(wrong.toArray());
    Files.write(files("shop", "table").get(0), wrong.u32(checksum.getValue()).toArray());
    assertThat(table(start("shop")).keys()).containsExactly("tea");
  }

  @Test
  @Tag("slow")
  void aTableDoesNotFetchWhatItsNodeForgot() {
    Node shop = start("shop");
    table(shop);
    publish(shop, "tea=1");
    Node till = connect(start("till"), shop);
    Latest<String> table = table(till);
    await(till.network().purge("prices"));
    publish(shop, "milk=1");
    awaitKeys(table, "milk");
    close(till);
    assertThat(table(connect(start("till"), shop)).keys()).containsExactly("milk");
  }

  @Test
  @Tag("slow")
  void aReaderFromNowSkipsWhatWasPublishedBeforeItsFirstStart() {
    Node shop = start("shop");
    publish(shop, "old=1", "old=2");
    long published = System.currentTimeMillis();
    Node first = start("till");
    // An age lacks its transit time, and in doubt a message is delivered.
    until(() -> System.currentTimeMillis() > published + 2_000, true);
    await(read(first, new ReaderOptions().setFromNow(true)).cancel());
    close(first);
    publish(shop, "new=1");
    Node till = start("till");
    read(till, new ReaderOptions().setFromNow(true));
    connect(till, shop);
    until(() -> handled, List.of("new=1"));
    until(() -> await(till.network().readers()).get(0).lag(), 0L);
    assertThat(await(till.network().skipped("prices", "billing"))).isEmpty();
  }

  @Test
  void everyStatusGoesFromAloneToInSync() {
    Map<String, SyncStatus> seen = new ConcurrentHashMap<>();
    PeerNetwork network = PeerNetwork.of(vertx, "till");
    network.onSyncStatus(status -> seen.put("node", status));
    assertThat(failure(network.syncStatus())).hasMessageContaining("does not run");
    Node till = start("till");
    table(till).onStatus(status -> seen.put("table", status));
    prices(till).replay().statusHandler(status -> seen.put("replay", status));
    read(till, new ReaderOptions().setStatusHandler(status -> seen.put("reader", status)));
    until(() -> List.copyOf(seen.values()), Collections.nCopies(4, SyncStatus.ALONE));
    connect(till, start("shop"));
    SyncStatus inSync = new SyncStatus(SyncStatus.State.IN_SYNC, 1, 0);
    until(() -> List.copyOf(seen.values()), Collections.nCopies(4, inSync));
    until(() -> await(network.syncStatus()), inSync);
    await(till.close());
    until(() -> List.copyOf(seen.values()), Collections.nCopies(4, SyncStatus.ALONE));
  }

  @Test
  void jsonPagesSkipNothingThatArrivesLate() {
    Node laptop = start("laptop");
    Node shop = start("shop");
    publish(laptop, "a", "b", "c");
    await(Future.all(Stream.of("d", "e", "f", "g").map(prices(shop)::publish).toList()));
    List<String> ids = new ArrayList<>();
    JsonObject command = new JsonObject().put("most", 2);
    JsonObject page;
    do {
      page = page(shop, command);
      page.getJsonArray("messages").forEach(one -> ids.add(((JsonObject) one).getString("id")));
      command.put("after", ids.get(ids.size() - 1));
      connect(shop, laptop);
    } while (!page.getBoolean("isAll") && ids.size() < 20);
    assertThat(ids).hasSize(7).doesNotHaveDuplicates();
    assertThat(page.getBoolean("isAlone")).isFalse();
  }

  private static JsonObject page(Node node, JsonObject command) {
    return await(new JsonCommands(node.network())
        .execute(command.put("do", "replay").put("topic", "prices")));
  }

  private Node start(String name) {
    return await(Fencewire.start(
        vertx,
        new FencewireOptions()
            .setName(name)
            .setListen("127.0.0.1", 0)
            .setKeyFile(folder.resolve(name + ".key").toString())
            .set("storage.directory", folder.resolve(name).toString())
            .set("tables.maxBytes", "1MiB")));
  }

  private static Node connect(Node node, Node other) {
    await(node.network().connect(other.address()));
    return node;
  }

  private void close(Node node) {
    tables.getOrDefault(node, List.of()).forEach(table -> await(table.close()));
    await(node.close());
  }

  /** Restarts a node without its logs. */
  private Node expire(Node node, String name) throws IOException {
    close(node);
    for (Path file : files(name, "log|sum")) {
      Files.delete(file);
    }
    return start(name);
  }

  private List<Path> files(String node, String endings) throws IOException {
    try (Stream<Path> files = Files.list(folder.resolve(node))) {
      return files
          .filter(one -> one.toString().matches(".*[.](" + endings + ")"))
          .toList();
    }
  }

  private static Topic<String> prices(Node node) {
    return node.network().topic("prices", TEXT);
  }

  private static void publish(Node node, String... texts) {
    for (String text : texts) {
      await(prices(node).publish(text));
    }
  }

  private static void dropTombstones(Node node) {
    for (int i = 0; i < 15; i++) {
      publish(node, i + " ".repeat(100_000));
    }
  }

  /** A table in which "key=value" sets a key, and "key" removes it. */
  private Latest<String> table(Node node) {
    return table(
        node,
        "",
        text -> text.contains("=")
            ? Key.of(text.substring(0, text.indexOf('=')))
            : Key.removed(text.strip()));
  }

  private Latest<String> table(Node node, String name, Function<String, Key> key) {
    Latest<String> table = prices(node).latest(name, key);
    tables.computeIfAbsent(node, none -> new ArrayList<>()).add(table);
    await(table.complete());
    return table;
  }

  private Subscription read(Node node, ReaderOptions how) {
    return await(prices(node).read("billing", how, message -> {
      handled.add(message.body());
      return Future.succeededFuture();
    }));
  }

  private static void awaitKeys(Latest<String> table, String... keys) {
    Patience.until(
        () -> table.isComplete() && table.keys().equals(Set.of(keys)),
        () -> table.keys() + ", stale " + table.staleKeys() + ", " + table.status());
  }

  private static <V> void until(Supplier<V> actual, V expected) {
    Patience.until(() -> expected.equals(actual.get()), () -> actual.get() + ", not " + expected);
  }
}
