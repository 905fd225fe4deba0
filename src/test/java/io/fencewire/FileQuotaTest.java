package io.fencewire;

import static io.fencewire.FileFixture.TOPIC;
import static io.fencewire.FileFixture.assertFetches;
import static io.fencewire.FileFixture.copyAt;
import static io.fencewire.FileFixture.failure;
import static io.fencewire.FileFixture.files;
import static io.fencewire.FileFixture.publish;
import static io.fencewire.FileFixture.publishing;
import static io.fencewire.FileFixture.storedNames;
import static io.fencewire.PrivateNetworkFixture.await;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.fencewire.api.FileFetchOptions;
import io.fencewire.api.FilePublishOptions;
import io.fencewire.api.FileReference;
import io.fencewire.api.FileTopic;
import io.fencewire.api.FileTransferException;
import io.fencewire.api.FileTransferException.Reason;
import io.fencewire.api.Key;
import io.fencewire.api.Latest;
import io.fencewire.api.NotReplicatedException;
import io.fencewire.api.PublishOptions;
import io.fencewire.api.ReaderAdmin;
import io.fencewire.api.ReaderOptions;
import io.fencewire.bus.TableService;
import io.fencewire.storm.Patience;
import io.vertx.core.Future;
import io.vertx.core.buffer.Buffer;
import io.vertx.core.json.JsonArray;
import io.vertx.core.json.JsonObject;
import java.io.IOException;
import java.lang.reflect.InvocationHandler;
import java.lang.reflect.Proxy;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import java.util.Set;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.CopyOnWriteArrayList;
import java.util.concurrent.atomic.AtomicBoolean;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** What the quota of files evicts and keeps, on real nodes. Three files of the tests fill it. */
class FileQuotaTest {
  private static final int SIZE = 340_000;
  private static final Duration LONG = Duration.ofSeconds(30);

  @TempDir
  Path folder;

  private FileFixture net;

  @BeforeEach
  void open() {
    net = new FileFixture(folder);
  }

  @AfterEach
  void close() {
    net.close();
  }

  private FencewireOptions small(String name) {
    return net.stored(name).set("files.maxBytes", "1MiB");
  }

  private static JsonArray refusing(JsonObject... readers) {
    return JsonArray.of(JsonObject.of(
        "topic", TOPIC, "keep", "4MiB", "whenFull", "refuse", "readers", JsonArray.of((Object[])
            readers)));
  }

  private static JsonArray retaining() {
    return JsonArray.of(JsonObject.of("topic", TOPIC, "keep", "1MiB"));
  }

  private static void assertRefuses(Node node) {
    assertRefuses(node, "needed by");
  }

  private static void assertRefuses(Node node, String cause) {
    FileTransferException refusal =
        failure(publishing(node, "more", SIZE, new FilePublishOptions()));
    assertThat(refusal.reason()).isEqualTo(Reason.QUOTA);
    assertThat(refusal).hasMessageContainingAll("files.maxBytes is 1048576 bytes", cause);
  }

  private static void awaitRoom(Node node) {
    Patience.until(
        () -> await(publishing(node, "more", SIZE, new FilePublishOptions())
            .future()
            .map(true)
            .otherwise(false)),
        () -> "there is no room");
  }

  @Test
  void cachedContentGoesFirstAndThenTheOldest() {
    Node other = net.start(net.options("other"));
    Node node = net.start(small("node").set("gossip.edge", true), other);
    publish(node, "old", SIZE);
    publish(node, "new", SIZE);
    assertFetches(node, publish(other, "cached", SIZE));
    Patience.until(() -> storedNames(node).size() == 3, () -> "not stored");

    publish(node, "newer", SIZE);
    assertThat(storedNames(node)).containsExactlyInAnyOrder("old", "new", "newer");
    publish(node, "newest", SIZE);
    assertThat(storedNames(node)).containsExactlyInAnyOrder("new", "newer", "newest");
    assertThat(net.onDisk("node", ".content")).hasSize(3);

    assertThat(failure(publishing(node, "huge", 1_100_000, new FilePublishOptions())))
        .hasMessageContaining("exceeds files.maxBytes");
    assertThat(
            failure(files(node).fetch(publish(other, "huge", 1_100_000), folder.resolve("huge"))))
        .hasMessageContaining("exceeds files.maxBytes");
    assertThat(storedNames(node)).hasSize(3);
  }

  @Test
  @Tag("slow")
  void aTableValueStaysAlsoWhileItsTableIsClosed() {
    Node node = net.start(small("node"));
    Latest<FileReference> table = files(node).references().latest(file -> Key.of(file.name()));
    List.of("a", "b", "c").forEach(name -> publish(node, name, SIZE));
    Patience.until(() -> table.keys().size() == 3, () -> "the table lacks values");
    assertRefuses(node);

    publish(node, "b", 10);
    Patience.until(() -> table.get("b").size() == 10, () -> "the table lacks the change");
    await(node.close());
    Node restarted = net.start(small("node"));
    publish(restarted, "d", SIZE);

    assertThat(storedNames(restarted)).containsExactlyInAnyOrder("a", "b", "c", "d");
  }

  @Test
  @Tag("slow")
  void aDeadLetterStaysUntilItIsDiscarded() {
    Node node = net.start(small("node"));
    await(files(node)
        .references()
        .read(
            "player",
            new ReaderOptions().setMaxAttempts(1),
            message -> Future.failedFuture("no screen")));
    ReaderAdmin player = files(node).references().reader("player");
    List.of("a", "b", "c").forEach(name -> publish(node, name, SIZE));
    Patience.until(() -> await(player.deadLetters()).size() == 3, () -> "no dead letters");
    assertRefuses(node);

    await(player.discardAll());

    awaitRoom(node);
  }

  @Test
  @Tag("slow")
  void aFullHubKeepsWhatItsReaderHasNotHandledAndSaysSo() {
    Node hub =
        net.start(small("hub").set("gossip.retention", refusing(JsonObject.of("name", "archive"))));
    Node device = net.start(net.stored("device").set("gossip.edge", true), hub);
    List.of("a", "b", "c")
        .forEach(name -> await(publishing(device, name, SIZE, copyAt(hub, LONG)).future()));

    assertThatThrownBy(() -> await(
            publishing(device, "d", SIZE, copyAt(hub, Duration.ofSeconds(3))).future()))
        .isInstanceOf(NotReplicatedException.class)
        .hasMessageContainingAll("has 0 of 1 copies", "files.maxBytes");
    PublishOptions atHub = new PublishOptions().setReplicas(hub.identity());
    assertThatThrownBy(() -> await(device.network().flush(atHub.setTimeout(Duration.ofSeconds(1)))))
        .as("a flush of all topics")
        .isInstanceOf(NotReplicatedException.class);
    assertThat(await(hub.health()).toJson().encode()).contains("can't be stored", "files.maxBytes");

    List<String> handled = new CopyOnWriteArrayList<>();
    await(files(hub)
        .references()
        .read(
            "archive",
            new ReaderOptions().setBackoff(Duration.ofMillis(200), Duration.ofMillis(200)),
            message -> files(hub)
                .fetch(message.body(), folder.resolve("archived"))
                .future()
                .onSuccess(done -> handled.add(message.body().name()))));

    await(files(device).flush(atHub.setTimeout(LONG)));
    Patience.until(() -> handled.equals(List.of("a", "b", "c", "d")), handled::toString);
    assertThat(storedNames(hub)).containsExactlyInAnyOrder("b", "c", "d");
  }

  @Test
  @Tag("slow")
  void anAuthorWithARefusingRuleKeepsItsFilesUntilAHubHasThem() {
    FencewireOptions options =
        small("device").set("gossip.edge", true).set("gossip.retention", refusing());
    Node offline = net.start(options);
    List.of("a", "b", "c").forEach(name -> publish(offline, name, SIZE));
    assertRefuses(offline, "until they are delivered");
    await(offline.close());

    Node hub = net.start(net.stored("hub").set("gossip.retention", retaining()));
    Node device = net.start(options, hub);
    await(files(device).references().flush());

    awaitRoom(device);
    assertThat(storedNames(hub)).contains("a", "b", "c");
  }

  @Test
  @Tag("slow")
  void aFlushReportsAFileThatWasEvictedWithoutACopy() {
    Node offline = net.start(small("device"));
    List.of("a", "b", "c", "d").forEach(name -> publish(offline, name, SIZE));
    await(offline.close());
    Node hub = net.start(net.stored("hub"));
    Node device = net.start(small("device"), hub);
    PublishOptions atHub = new PublishOptions().setReplicas(hub.identity());

    for (int flush = 0; flush < 2; flush++) {
      assertThatThrownBy(() -> await(files(device).flush(atHub.setAcceptLoss(false))))
          .isInstanceOfSatisfying(
              NotReplicatedException.class,
              failure -> assertThat(failure.abandoned()).isEqualTo(1));
    }
    await(files(device).flush(atHub.setAcceptLoss(true)));
    assertThat(storedNames(hub)).containsExactlyInAnyOrder("b", "c", "d");
  }

  @Test
  @Tag("slow")
  void contentEndsWithItsMessageUnlessATableHasThat() {
    Node node = net.start(net.stored("node")
        .set(
            "gossip.retention", JsonArray.of(JsonObject.of("topic", TOPIC + "*", "keep", "1MiB"))));
    Latest<FileReference> table = files(node).references().latest(file -> Key.of("current"));
    publish(node, "old", SIZE);
    FileReference current = publish(node, "current", SIZE);
    Patience.until(() -> current.equals(table.get("current")), () -> "the table lacks the value");

    for (int left = 14; left > 0; left--) {
      await(node.network().publish(TOPIC + "/thumbnails", Buffer.buffer(new byte[100_000])));
    }
    Patience.until(() -> net.onDisk("node", ".content").size() == 1, () -> "the old content stays");

    assertFetches(node, current);
  }

  @Test
  @Tag("slow")
  void laterFilesLeaveRoomForTheOneThatAReaderNeedsFirst() {
    Node device = net.start(net.stored("device").set("gossip.edge", true));
    publish(device, "first", 2 * SIZE);
    List.of("second", "third", "fourth").forEach(name -> publish(device, name, SIZE));
    JsonArray rules = refusing(JsonObject.of("name", "archive"));
    rules.getJsonObject(0).put("requireCopy", false);
    Node hub = net.start(small("hub").set("gossip.retention", rules));
    publish(hub, "own", 2 * SIZE);
    await(device.network().connect(hub.address()));
    awaitProblems(hub, "no room", 4);
    assertThat(storedNames(hub)).containsExactly("own");

    Set<String> handled = ConcurrentHashMap.newKeySet();
    await(files(hub)
        .references()
        .read(
            "archive",
            new ReaderOptions().setBackoff(Duration.ofMillis(200), Duration.ofMillis(200)),
            message -> files(hub)
                .fetch(message.body(), folder.resolve(message.body().hash()))
                .future()
                .onSuccess(done -> handled.add(message.body().name()))));

    Patience.until(() -> handled.size() == 5, handled::toString);
  }

  @Test
  void publishingTheSameContentAgainIsNoLoss() {
    Node node = net.start(small("node"));
    publish(node, "large", 2 * SIZE);
    publish(node, "large", 2 * SIZE);
    Node hub = net.start(net.stored("hub"), node);

    await(files(node).flush(new PublishOptions().setReplicas(hub.identity())));

    assertThat(storedNames(hub)).containsExactly("large");
  }

  @Test
  @Tag("slow")
  void aFlushSendsAgainWhatAHubHasLostButNotWhatItHasEvicted() throws IOException {
    Node hub = net.start(small("hub"));
    Node device = net.start(net.stored("device").set("gossip.edge", true), hub);
    List.of("a", "b", "c", "d")
        .forEach(name -> await(publishing(device, name, SIZE, copyAt(hub, LONG)).future()));
    await(hub.close());
    for (Path content : net.onDisk("hub", ".content")) {
      Files.delete(content);
    }
    await(device.close());

    Node restored = net.start(small("hub"));
    Node back = net.start(net.stored("device").set("gossip.edge", true), restored);
    await(files(back).flush(new PublishOptions().setReplicas(hub.identity())));

    assertThat(storedNames(restored)).containsExactlyInAnyOrder("b", "c", "d");
  }

  @Test
  @Tag("slow")
  void filesThatExistNowhereKeepNoRoomAtAHub() {
    Node device = net.start(small("device").set("gossip.edge", true));
    List.of("a", "b", "c", "d", "e", "f", "g").forEach(name -> publish(device, name, SIZE));

    Node hub = net.start(
        small("hub").set("gossip.retention", refusing(JsonObject.of("name", "archive"))), device);

    Patience.until(
        () -> storedNames(hub).size() == 3,
        () -> "the hub has " + await(hub.network().files()));
    assertThat(storedNames(hub)).containsExactlyInAnyOrder("e", "f", "g");
  }

  @Test
  @Tag("slow")
  void aFlushReportsOnceThatAGatewayHasLostTheLastCopy() {
    Node gateway = net.start(net.stored("gateway").set("gossip.gateway", true));
    Node device = net.start(small("device").set("gossip.edge", true), gateway);
    await(publishing(device, "first", 2 * SIZE, copyAt(gateway, LONG)).future());
    await(gateway.close());
    publish(device, "second", 2 * SIZE);
    Node hub = net.start(net.stored("hub"), device);
    PublishOptions atHub =
        new PublishOptions().setReplicas(hub.identity()).setTimeout(Duration.ofSeconds(5));

    assertThatThrownBy(() -> await(device.network().flush(atHub)))
        .hasMessageContaining("messages 1 of 'videos'")
        .hasMessageContaining("were evicted here");

    await(device.network().flush(atHub));
    assertThat(storedNames(hub)).containsExactly("second");
  }

  @Test
  @Tag("slow")
  void aFileKeepsItsRoomWhileItsAuthorIsOffline() {
    JsonArray rules = refusing(JsonObject.of("name", "archive"));
    rules.getJsonObject(0).put("requireCopy", false);
    Node hub =
        net.start(net.stored("hub").set("files.maxBytes", "2MiB").set("gossip.retention", rules));
    publish(hub, "own", 4 * SIZE);
    FencewireOptions smaller = small("other").set("gossip.retention", retaining());
    Node other = net.start(smaller, hub);
    Node device = net.start(net.stored("device").set("gossip.edge", true), hub);
    publish(device, "first", 4 * SIZE);
    await(publishing(device, "later", SIZE, copyAt(other, LONG)).future());
    await(other.close());
    await(device.close());
    awaitProblems(hub, "the author", 2);

    net.start(smaller, hub);

    awaitProblems(hub, "no room", 1);
    assertThat(storedNames(hub)).containsExactly("own");
  }

  private static void awaitProblems(Node node, String text, int count) {
    Patience.until(
        () -> await(node.network().files()).stream()
                .filter(file -> file.problem().contains(text))
                .count()
            == count,
        () -> "it has " + await(node.network().files()));
  }

  @Test
  @Tag("slow")
  void aFlushThatTimesOutCountsNothingAsLostThatAGatewayHolds() {
    Node hub = net.start(net.stored("hub"));
    PublishOptions atHub =
        new PublishOptions().setReplicas(hub.identity()).setTimeout(Duration.ofSeconds(1));
    await(hub.close());
    Node gateway = net.start(net.stored("gateway").set("gossip.gateway", true));
    Node device = net.start(small("device").set("gossip.edge", true), gateway);
    List.of("a", "b")
        .forEach(name ->
            await(publishing(device, name, 2 * SIZE, copyAt(gateway, LONG)).future()));

    assertThatThrownBy(() -> await(files(device).flush(atHub)))
        .isInstanceOfSatisfying(
            NotReplicatedException.class,
            failure -> assertThat(failure.abandoned()).isZero());
  }

  @Test
  @Tag("slow")
  void aFlushDoesNotMakeAHubFetchWhatItHasEvicted() {
    Node hub = net.start(small("hub").set("gossip.retention", retaining()));
    Node gateway = net.start(net.stored("gateway").set("gossip.gateway", true), hub);
    Node device = net.start(net.stored("device").set("gossip.edge", true), gateway);
    for (String name : List.of("a", "b", "c", "d")) {
      publish(device, name, SIZE);
      Patience.until(() -> storedNames(hub).contains(name), () -> "the hub lacks " + name);
    }

    await(files(device).flush(new PublishOptions().setReplicas(hub.identity())));

    assertThat(storedNames(hub)).containsExactlyInAnyOrder("b", "c", "d");
  }

  @Test
  @Tag("slow")
  void aLoweredQuotaEvictsFirstWhatCanNeverFit() {
    Node node = net.start(net.stored("node"));
    publish(node, "small", SIZE);
    publish(node, "large", 4 * SIZE);
    await(node.close());

    Node restarted = net.start(small("node"));

    Patience.until(() -> !storedNames(restarted).contains("large"), () -> "the large file stays");
    assertThat(storedNames(restarted)).containsExactly("small");
  }

  @Test
  @Tag("slow")
  void aPurgeConfirmsNoCopyThatTheHubNeverHad() {
    Node hub =
        net.start(small("hub").set("gossip.retention", refusing(JsonObject.of("name", "archive"))));
    Node device = net.start(net.stored("device").set("gossip.edge", true), hub);
    await(publishing(device, "a", 3 * SIZE, copyAt(hub, LONG)).future());
    Future<?> deferred =
        publishing(device, "b", SIZE, copyAt(hub, Duration.ofSeconds(8))).future();
    awaitProblems(hub, "no room", 1);

    await(hub.network().purge(TOPIC));

    assertThatThrownBy(() -> await(deferred)).isInstanceOf(NotReplicatedException.class);
  }

  @Test
  @Tag("slow")
  void aFileThatAllHaveEvictedIsNotFoundUnlessAHolderIsOffline() {
    Node hub = net.start(small("hub"));
    Node author = net.start(small("author"), hub);
    FileReference old =
        await(publishing(author, "old", 2 * SIZE, copyAt(hub, LONG)).future()).reference();
    await(publishing(author, "new", 2 * SIZE, copyAt(hub, LONG)).future());
    FileTopic player = files(net.start(net.options("player"), author));
    Path target = folder.resolve("target");

    assertThat(failure(player.fetch(old, target, new FileFetchOptions().setTimeout(LONG)))
            .reason())
        .isEqualTo(Reason.NOT_FOUND);

    await(hub.close());
    assertThat(failure(
                player.fetch(old, target, new FileFetchOptions().setTimeout(Duration.ofSeconds(4))))
            .reason())
        .isEqualTo(Reason.TIMEOUT);
  }

  @Test
  @Tag("slow")
  void aNewTableBringsAnEvictedFileBackAlsoIfItsFirstScanFails() {
    Node hub = net.start(small("hub").set("gossip.retention", retaining()));
    Node device = net.start(net.stored("device").set("gossip.edge", true), hub);
    FileReference old =
        await(publishing(device, "old", 2 * SIZE, copyAt(hub, LONG)).future()).reference();
    await(publishing(device, "new", 2 * SIZE, copyAt(hub, LONG)).future());
    AtomicBoolean hasFailed = failFirstTableScan("hub");
    files(hub).references().latest(file -> file.equals(old) ? Key.of("old") : Key.removed("new"));

    Patience.until(
        () -> storedNames(hub).equals(List.of("old")), () -> "the hub lacks its table's file");
    assertThat(hasFailed).isTrue();
  }

  /** The node is told of only one change of its table, and the scan after that fails. */
  private AtomicBoolean failFirstTableScan(String node) {
    TableService real = TableService.all(net.vertx).get(node);
    AtomicBoolean hasFailed = new AtomicBoolean();
    InvocationHandler calls = (proxy, method, arguments) -> {
      if (method.getName().equals("forEachBatch")
          && arguments[1].equals(false)
          && !hasFailed.getAndSet(true)) {
        throw new IOException("the scan has failed");
      }
      return switch (method.getName()) {
        case "copy" -> proxy;
        case "takeChangedTopics" -> hasFailed.get() ? Set.of() : real.takeChangedTopics();
        default -> method.invoke(real, arguments);
      };
    };
    TableService.all(net.vertx).put(node, (TableService) Proxy.newProxyInstance(
        getClass().getClassLoader(), new Class<?>[] {TableService.class}, calls));
    return hasFailed;
  }

  @Test
  @Tag("slow")
  void theFileOfADamagedTableStays() throws IOException {
    Node node = net.start(small("node"));
    Latest<FileReference> table = files(node).references().latest(file -> Key.of("current"));
    FileReference current = publish(node, "current", 3 * SIZE);
    Patience.until(() -> current.equals(table.get("current")), () -> "the table lacks the value");
    assertRefuses(node);
    await(node.close());

    for (String suffix : List.of(".table", ".changes")) {
      for (Path file : net.onDisk("node", suffix)) {
        Files.writeString(file, "garbage");
      }
    }

    assertRefuses(net.start(small("node").setName("restarted")));
  }

  @Test
  @Tag("slow")
  void aRemovedMessageThatTheReadersHaveHandledNeedsNoCopyOfItsFile() throws IOException {
    Node hub =
        net.start(small("hub").set("gossip.retention", refusing(JsonObject.of("name", "archive"))));
    FileTopic logos = hub.network().files("logos");
    Latest<FileReference> table = logos.references().latest(file -> Key.of("current"));
    await(logos.publish(Files.write(folder.resolve("logo"), new byte[3 * SIZE])).future());
    Patience.until(() -> table.size() == 1, () -> "the table does not fill the quota");
    Node device = net.start(net.stored("device").set("gossip.edge", true), hub);
    Future<?> deferred = publishing(device, "b", SIZE, copyAt(hub, LONG)).future();
    awaitProblems(hub, "no room", 1);
    Set<FileReference> handled = ConcurrentHashMap.newKeySet();
    await(files(hub)
        .references()
        .read(
            "archive",
            message -> Future.succeededFuture(handled.add(message.body())).mapEmpty()));
    Patience.until(() -> !handled.isEmpty(), () -> "the reader has got nothing");
    assertThat(deferred.isComplete()).isFalse();

    await(hub.network().purge(TOPIC));

    await(deferred);
    assertThat(storedNames(hub)).containsExactly("logo");
  }
}
