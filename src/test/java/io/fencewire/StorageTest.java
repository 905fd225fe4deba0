package io.fencewire;

import static io.fencewire.Ear.await;
import static io.fencewire.storm.Patience.until;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.fencewire.api.Codec;
import io.fencewire.api.JsonCommands;
import io.fencewire.api.Key;
import io.fencewire.api.Latest;
import io.fencewire.api.MessageStream;
import io.fencewire.api.NotStoredException;
import io.fencewire.peer.Judgement;
import io.fencewire.storm.Patience;
import io.vertx.core.Future;
import io.vertx.core.Promise;
import io.vertx.core.Vertx;
import io.vertx.core.buffer.Buffer;
import java.io.IOException;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.Set;
import java.util.TreeSet;
import java.util.concurrent.Callable;
import java.util.concurrent.CopyOnWriteArrayList;
import java.util.concurrent.ExecutorService;
import java.util.concurrent.Executors;
import java.util.concurrent.atomic.AtomicBoolean;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.function.Predicate;
import java.util.function.Supplier;
import java.util.stream.Stream;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** A whole node with a folder: disk failures, deleted topics, and another network's files. */
@Tag("slow")
class StorageTest {
  private static final Codec<String> TEXT = Codec.of(Buffer::buffer, Buffer::toString);

  @TempDir
  private Path folder;

  private final Vertx vertx = Vertx.vertx();
  private final LoggedWarnings log = new LoggedWarnings();

  @AfterEach
  void close() {
    log.close();
    await(vertx.close());
  }

  private static FencewireOptions in(Path path) {
    return new FencewireOptions()
        .set("storage.directory", path.toString())
        .set("cache.maxBytes", "1MiB");
  }

  private Future<Node> start(FencewireOptions options, Predicate<String> fails) {
    NodeVerticle verticle = new NodeVerticle(options);
    verticle.wrapDisk(disk -> FaultyDisk.wrap(disk, fails));
    return vertx.deployVerticle(verticle).map(id -> new Node(vertx, verticle.name(), verticle, id));
  }

  private Node start(FencewireOptions options) {
    return await(Fencewire.start(vertx, options));
  }

  private static Future<?> publish(Node node, String topic, String text) {
    return node.network().publish(topic, Buffer.buffer(text));
  }

  /** Afterwards earlier messages have to be read from disk. */
  private static void fillMemory(Node node) {
    for (int i = 0; i < 9; i++) {
      await(publish(node, "filler", " ".repeat(125_000)));
    }
  }

  private static List<String> replay(Node node, String topic) {
    List<String> all = new CopyOnWriteArrayList<>();
    Promise<Void> end = Promise.promise();
    MessageStream<Buffer> stream = node.network()
        .replay(topic)
        .caughtUpHandler(end::tryComplete)
        .handler(one -> all.add(one.body().toString()));
    await(end.future());
    await(stream.cancel());
    return all;
  }

  private static Future<Latest<String>> table(Node node, String topic) {
    Latest<String> table = node.network().topic(topic, TEXT).latest(Key::of);
    return table.complete().map(table);
  }

  private static List<Path> files(Path path) throws IOException {
    try (Stream<Path> files = Files.list(path)) {
      return files.filter(file -> !file.endsWith("lock")).toList();
    }
  }

  private static void copy(Path from, Path to) throws IOException {
    Files.createDirectories(to);
    for (Path file : files(from)) {
      Files.copy(file, to.resolve(file.getFileName()));
    }
  }

  private static void assertNoFileHas(Path path, String text) throws IOException {
    for (Path file : files(path)) {
      assertThat(Files.readString(file, StandardCharsets.ISO_8859_1).contains(text))
          .as("%s has %s", file, text)
          .isFalse();
    }
  }

  /** One life of a node, in which one operation of one step fails once. */
  private final class FaultRun {
    private final String fault;
    private final Path path;
    private final List<String> operations = new CopyOnWriteArrayList<>();
    private final List<Throwable> errors = new CopyOnWriteArrayList<>();
    private final AtomicBoolean hasFailed = new AtomicBoolean();
    private volatile String step = "";

    private FaultRun(String fault) {
      this.fault = fault;
      this.path = folder.resolve(fault + " run");
    }

    private boolean fails(String operation) {
      String name = step + " " + operation;
      operations.add(name);
      return name.equals(fault) && !hasFailed.getAndSet(true);
    }

    private <T> T withRetry(String name, Supplier<Future<T>> call) {
      step = name;
      return await(call.get().recover(problem -> {
        errors.add(problem);
        return call.get();
      }));
    }

    private boolean run() throws IOException {
      copy(folder.resolve("seed"), path);
      Node node = withRetry("start", () -> start(in(path), this::fails));
      List<String> acknowledged = new ArrayList<>(List.of("old"));
      for (String text : List.of("first", "second")) {
        step = "publish " + text;
        if (await(
            publish(node, "orders", text).onFailure(errors::add).map(true).otherwise(false))) {
          acknowledged.add(text);
        }
      }
      Path crashed = folder.resolve(fault + " crash");
      if (fault.startsWith("publish")) { // before a retry can store what was acknowledged too early
        copy(path, crashed);
      }
      step = "replay";
      assertThat(replay(node, "orders")).containsAll(acknowledged).doesNotHaveDuplicates();
      List<String> read = new CopyOnWriteArrayList<>();
      var reader = withRetry(
          "read",
          () -> node.network().read("orders", "new", one -> {
            read.add(one.body().toString());
            return Future.succeededFuture();
          }));
      until(() -> read.containsAll(acknowledged), read::toString);
      await(reader.cancel());
      Latest<String> table = withRetry("latest", () -> table(node, "orders"));
      assertThat(table.keys()).containsAll(acknowledged);
      withRetry("latest", table::close);
      withRetry("purge", () -> node.network().purge("people"));
      step = "close";
      await(node.close().onFailure(errors::add).otherwiseEmpty());

      assertNoFileHas(path, "private");
      Node again = start(in(Files.exists(crashed) ? crashed : path));
      assertThat(replay(again, "orders")).containsAll(acknowledged).doesNotHaveDuplicates();
      await(again.close());
      if (hasFailed.get()) {
        assertThat(Stream.concat(
                errors.stream().map(Throwable::toString),
                log.lines().stream().filter(line -> line.contains(path.toString()))))
            .anyMatch(line -> line.contains(FaultyDisk.ERROR));
      }
      return hasFailed.get();
    }
  }

  @Test
  void eachFailedOperationIsReportedAndLosesNoAcknowledgedMessage() throws Exception {
    Node seed = start(in(folder.resolve("seed")));
    await(publish(seed, "orders", "old"));
    await(publish(seed, "people", "private"));
    await(seed.network().read("orders", "old", one -> Future.succeededFuture()));
    await(Future.all(table(seed, "orders"), table(seed, "people")));
    fillMemory(seed);
    await(seed.close());
    FaultRun healthy = new FaultRun("none");
    healthy.run();
    assertThat(healthy.errors).isEmpty();
    Set<String> faults = new TreeSet<>(healthy.operations);
    List<String> injected = new CopyOnWriteArrayList<>();
    List<String> wrong = new CopyOnWriteArrayList<>();
    ExecutorService threads = Executors.newFixedThreadPool(16);
    try {
      threads.invokeAll(faults.stream()
          .<Callable<Boolean>>map(fault -> () -> {
            try {
              return new FaultRun(fault).run() && injected.add(fault);
            } catch (AssertionError | IOException | RuntimeException problem) {
              return wrong.add(fault + ": " + problem);
            }
          })
          .toList());
    } finally {
      threads.shutdown();
    }
    System.out.println(injected.size() + " of " + faults.size() + " faults were injected");
    assertThat(wrong).isEmpty();
    assertThat(injected)
        .contains(
            "publish second fsync log",
            "replay read log",
            "read replace reader",
            "latest readAll table",
            "latest replace table",
            "purge rename draft");
  }

  @Test
  void aFailedFsyncFailsThePublishWithCauseAndId() {
    Node node = await(start(in(folder), "fsync log"::equals));
    assertThatThrownBy(() -> await(publish(node, "orders", "one")))
        .cause()
        .isInstanceOfSatisfying(NotStoredException.class, problem -> {
          assertThat(problem)
              .hasMessageContainingAll(
                  FaultyDisk.ERROR, problem.id().toString(), "peers may still get it");
          assertThat(JsonCommands.error(problem).getString("id"))
              .isEqualTo(problem.id().toString());
        });
  }

  @Test
  void withoutRequireDiskThatPublishSucceeds() {
    Node node = await(start(in(folder).set("gossip.requireDisk", false), "fsync log"::equals));
    await(publish(node, "orders", "one"));
    assertThat(replay(node, "orders")).containsExactly("one");
  }

  @Test
  void aReplayReportsAReadErrorAndCatchesUpOnlyAfterIt() {
    AtomicBoolean isBroken = new AtomicBoolean();
    Node node = await(start(in(folder), call -> isBroken.get() && call.equals("read log")));
    await(publish(node, "orders", "one"));
    fillMemory(node);
    isBroken.set(true);
    List<String> events = new CopyOnWriteArrayList<>();
    node.network()
        .replay("orders")
        .exceptionHandler(problem -> {
          events.add(problem.getMessage());
          isBroken.set(false);
        })
        .caughtUpHandler(all -> events.add("caught up"))
        .handler(one -> events.add(one.body().toString()));
    until(() -> events.contains("caught up"), events::toString);
    assertThat(events.get(0)).contains(FaultyDisk.ERROR);
    assertThat(events).endsWith("one", "caught up");
  }

  @Test
  void forgetPurgesMemoryAndOpenTables() throws IOException {
    Node node = start(in(folder));
    await(publish(node, "orders", "one"));
    await(publish(node, "people", "private"));
    Latest<String> table = await(table(node, "people"));
    await(node.network().purge("people"));
    assertThat(table.keys()).isEmpty();
    await(publish(node, "people", "later"));
    assertThat(replay(node, "people")).containsExactly("later");
    assertThat(replay(node, "orders")).containsExactly("one");
    await(node.close());
    assertNoFileHas(folder, "private");
  }

  @Test
  void anotherNetworkGetsNothingFromAReleasedFolderAndDestroysNothing() throws IOException {
    copy(Path.of("src/test/resources/released/files/journal"), folder);
    Node other = start(in(folder).setNetwork("production"));
    await(publish(other, "orders", "real"));
    assertThat(replay(other, "orders")).containsExactly("real");
    assertThat(await(table(other, "prices")).keys()).isEmpty();
    await(other.close());
    assertThat(log.lines())
        .anyMatch(line -> line.contains("belong to another network"))
        .anyMatch(line -> line.contains("'prices' has messages of another network"));
    assertThat(files(folder))
        .filteredOn(file -> file.toString().endsWith(".table"))
        .hasSize(2);
    assertThat(replay(start(in(folder).setNetwork("released")), "orders"))
        .containsExactly("one", "two", "three");
  }

  @Test
  void aRetryDoesNotWriteAgainWhatTheLastOneHasStored() throws IOException {
    AtomicInteger segments = new AtomicInteger();
    Node node = await(start(
        in(folder).set("storage.maxBytes", "1MiB"),
        call -> call.equals("create log") && segments.getAndDecrement() <= 0));
    for (String text : List.of("first-order", "second-order")) { // each fills a segment
      Ear.failure(publish(node, "orders", text + " ".repeat(70_000)));
    }
    segments.set(1);
    Patience.until(
        () -> {
          Ear.failure(publish(node, "orders", "retry"));
          return segments.get() < 0;
        },
        () -> "no retry");
    segments.set(Integer.MAX_VALUE);
    await(node.close());
    StringBuilder all = new StringBuilder();
    for (Path file : files(folder)) {
      all.append(Files.readString(file, StandardCharsets.ISO_8859_1));
    }
    assertThat(all.toString().replaceAll("[^a-z-]", ""))
        .containsOnlyOnce("first-order")
        .containsOnlyOnce("second-order");
  }

  @Test
  void aSearchDoesNotDependOnTheDisk() {
    Node full = await(start(in(folder), "fsync log"::equals));
    Node asker = start(new FencewireOptions());
    await(asker.network().connect(full.address()));
    Ear.failure(publish(full, "orders", "one"));
    assertThat(Ear.failure(asker.network().request("nobody", Buffer.buffer("job"))))
        .hasMessageContaining("NO_HANDLER");
    assertThat(log.lines()).noneMatch(line -> line.contains("a lookup message"));
  }

  @Test
  void aTableThatReplacesAnOpenOneHasItsValuesAndIsSaved() throws IOException {
    Node node = start(in(folder));
    await(publish(node, "prices", "old"));
    await(table(node, "prices"));
    node = restartWithoutSegments(node);
    Latest<String> first = await(table(node, "prices"));
    Latest<String> second = await(table(node, "prices"));
    assertThat(second.keys()).containsExactly("old");
    await(first.close());
    await(publish(node, "prices", "new"));
    Patience.until(() -> second.size() == 2, () -> "keys: " + second.keys());
    assertThat(await(table(restartWithoutSegments(node), "prices")).keys())
        .containsExactly("new", "old");
  }

  private Node restartWithoutSegments(Node node) throws IOException {
    await(node.close());
    for (Path file : files(folder)) {
      if (!file.toString().endsWith(".table")) {
        Files.delete(file);
      }
    }
    return start(in(folder));
  }

  @Test
  void aReadErrorOfAPeerIsReportedToTheReplay() {
    AtomicBoolean isBroken = new AtomicBoolean();
    Node keeper = await(start(in(folder), call -> isBroken.get() && call.equals("read log")));
    await(publish(keeper, "orders", "one"));
    fillMemory(keeper);
    isBroken.set(true);
    assertThat(replayError(start(new FencewireOptions()), keeper))
        .hasMessageContaining("could not read its disk");
  }

  @Test
  void aValidatorTimeoutOnAFetchedBatchIsReportedToTheReplay() {
    Node keeper = start(in(folder));
    await(publish(keeper, "orders", "one"));
    fillMemory(keeper);
    Node asker = start(new FencewireOptions().set("gossip.validationTimeout", "200ms"));
    await(asker.network().validate("orders", one -> Promise.<Judgement>promise().future()));
    assertThat(replayError(asker, keeper)).hasMessageContaining("validator");
  }

  @Test
  void aTableIsCompleteOnlyOnceItsPeerCanReadItsDisk() {
    AtomicBoolean isBroken = new AtomicBoolean();
    Node keeper = await(start(in(folder), call -> isBroken.get() && call.equals("read log")));
    await(publish(keeper, "orders", "one"));
    fillMemory(keeper);
    isBroken.set(true);
    Node asker = start(new FencewireOptions());
    await(asker.network().connect(keeper.address()));
    Latest<String> table = asker
        .network()
        .topic("orders", Codec.<String>of(Buffer::buffer, Buffer::toString))
        .latest(Key::of);
    until(() -> log.lines().toString().contains("could not read its disk"), log.lines()::toString);
    assertThat(table.complete().isComplete()).isFalse();
    assertThat(table.isComplete()).isFalse();

    isBroken.set(false);
    await(table.complete());
    assertThat(table.keys()).containsExactly("one");
  }

  private static Throwable replayError(Node asker, Node keeper) {
    await(asker.network().connect(keeper.address()));
    Promise<Void> end = Promise.promise();
    asker
        .network()
        .replay("orders")
        .exceptionHandler(end::tryFail)
        .caughtUpHandler(end::tryComplete)
        .handler(one -> {});
    return Ear.failure(end.future());
  }

  @Test
  @Tag("slow")
  void aFailingDiskDegradesTheNodeUntilItWorksAgain() {
    AtomicBoolean isFull = new AtomicBoolean(true);
    Node node =
        await(start(in(folder), operation -> isFull.get() && operation.equals("fsync log")));
    Ear.failure(publish(node, "orders", "one"));
    NodeHealthTest.awaitCauses(node, "disk");
    isFull.set(false);
    Patience.until(
        () -> await(publish(node, "orders", "two").map(true).otherwise(false)), () -> "no write");
    NodeHealthTest.awaitCauses(node);
  }

  @Test
  @Tag("slow")
  void unsavedOffsetsDegradeTheNodeUntilTheyAreSaved() {
    AtomicBoolean isFull = new AtomicBoolean();
    Node node =
        await(start(in(folder), operation -> isFull.get() && operation.endsWith(" reader")));
    await(node.network().read("orders", "billing", order -> Future.succeededFuture()));
    isFull.set(true);
    await(publish(node, "orders", "one"));
    NodeHealthTest.awaitCauses(node, "disk");
    isFull.set(false);
    NodeHealthTest.awaitCauses(node);
  }

  @Test
  @Tag("slow")
  void anUnsavedTableDegradesTheNodeUntilItIsSaved() {
    AtomicBoolean isFull = new AtomicBoolean(true);
    Node node =
        await(start(in(folder), operation -> isFull.get() && operation.equals("replace table")));
    node.network().topic("prices").latest(price -> Key.of("tea"));
    await(publish(node, "prices", "one"));
    NodeHealthTest.awaitCauses(node, "disk");
    isFull.set(false);
    NodeHealthTest.awaitCauses(node);
  }
}
