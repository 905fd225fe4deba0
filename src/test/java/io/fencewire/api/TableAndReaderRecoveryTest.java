package io.fencewire.api;

import static io.fencewire.Ear.await;
import static io.fencewire.Ear.failure;
import static org.assertj.core.api.Assertions.assertThat;

import io.fencewire.Fencewire;
import io.fencewire.FencewireOptions;
import io.fencewire.Node;
import io.fencewire.api.PeerNetwork.Subscription;
import io.fencewire.storm.Patience;
import io.vertx.core.DeploymentOptions;
import io.vertx.core.Future;
import io.vertx.core.Promise;
import io.vertx.core.ThreadingModel;
import io.vertx.core.Vertx;
import io.vertx.core.buffer.Buffer;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.concurrent.CopyOnWriteArrayList;
import java.util.function.Supplier;
import java.util.stream.Stream;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.EnumSource;
import org.junit.jupiter.params.provider.ValueSource;

/** Tables and named readers lose nothing through redeploys, node restarts and lack of space. */
@Tag("slow")
class TableAndReaderRecoveryTest {
  private static final Codec<String> TEXT = Codec.of(Buffer::buffer, Buffer::toString);
  private static final String LARGE = "x".repeat(100_000);

  @TempDir
  private Path folder;

  private final Vertx vertx = Vertx.vertx();
  private final Topic<String> prices = prices("shop");
  private final List<String> handled = new CopyOnWriteArrayList<>();

  @AfterEach
  void stop() {
    await(vertx.close());
  }

  @ParameterizedTest
  @EnumSource(names = {"EVENT_LOOP", "WORKER"})
  void quickRedeploysLeaveNoNameTaken(ThreadingModel model) throws IOException {
    Node node = start("shop", "1MiB");
    for (int i = 0; i < 30; i++) {
      publish(i + "=1");
      await(vertx
          .deployVerticle(
              context -> {
                table();
                read();
                return Future.succeededFuture();
              },
              new DeploymentOptions().setThreadingModel(model))
          .compose(vertx::undeploy));
    }
    await(read());
    Latest<String> table = completeTable();
    publish("last=1");

    awaitHandled("last=1");
    awaitKey(table, "last");
    assertThat(handled).hasSize(31).doesNotHaveDuplicates();
    await(node.close());
    deleteSegments();
    start("shop", "1MiB");
    assertThat(completeTable().size()).isEqualTo(31);
  }

  @Test
  void aReaderOutlivesRestartsOfItsNode() {
    Node node = start("shop", "1MiB");
    Subscription reader = await(read());
    for (int i = 0; i < 3; i++) {
      publish("tea=" + i);
      awaitHandled("tea=" + i);
      await(node.close());
      node = start("shop", "1MiB");
    }
    assertThat(await(node.network().readers())).singleElement().matches(ReaderStatus::isReading);
    assertThat(failure(node.network().deleteReader("prices", "billing")))
        .hasMessageContaining("cancel that first");
    await(reader.cancel());
    await(read());
    publish("tea=3");

    awaitHandled("tea=3");
    assertThat(handled).containsExactly("tea=0", "tea=1", "tea=2", "tea=3");
  }

  @Test
  void aWaitingReaderTakesOverAtTheOffsetAfterARestart() {
    Node node = start("shop", "1MiB");
    Subscription first = await(read());
    publish("tea=0");
    awaitHandled("tea=0");
    await(read());
    await(node.close());
    start("shop", "1MiB");
    publish("tea=1");
    awaitHandled("tea=1");

    await(first.cancel());
    publish("tea=2");

    awaitHandled("tea=2");
    assertThat(handled).containsExactly("tea=0", "tea=1", "tea=2");
  }

  @Test
  void aTableThatOutlivesItsNodeIsSavedByTheNextOne() throws IOException {
    Node node = start("shop", "1MiB");
    Latest<String> table = completeTable();
    for (int i = 0; i < 3; i++) {
      publish(i + "=1");
      awaitKey(table, String.valueOf(i));
      await(node.close());
      node = start("shop", "1MiB");
    }
    await(table.close());
    await(node.close());
    deleteSegments();

    start("shop", "1MiB");
    assertThat(completeTable().keys()).containsExactly("0", "1", "2");
  }

  @ParameterizedTest
  @ValueSource(booleans = {false, true})
  void forgetEmptiesAnOpenTableForGood(boolean restartsFirst) {
    Node node = start("shop", "1MiB");
    Latest<String> table =
        completeTable().onChange(change -> handled.add(change.key() + ": " + change.value()));
    if (restartsFirst) {
      await(node.close());
      node = start("shop", "1MiB");
    }
    publish("tea=1");
    awaitKey(table, "tea");

    await(node.network().purge("prices"));

    assertThat(table.keys()).isEmpty();
    awaitHandled("tea: null");
    publish("milk=1");
    awaitKey(table, "milk");
    await(table.close());
    await(node.close());
    start("shop", "1MiB");
    assertThat(completeTable().keys()).containsExactly("milk");
  }

  @ParameterizedTest
  @ValueSource(booleans = {false, true})
  void aFullTableGetsWhatItRefusedOnceItHasSpace(boolean staysOpen) {
    Node node = start("shop", "1MiB");
    for (int i = 0; i < 15; i++) {
      publish(i + "=" + LARGE);
    }
    publish("0");
    publish("14");
    await(completeTable().close());
    await(node.close());
    node = start("shop", "1MiB");
    Latest<String> full = completeTable();
    assertThat(full.isComplete()).isFalse();
    assertThat(full.keys()).doesNotContain("0", "14");
    if (!staysOpen) {
      await(full.close());
    }
    await(node.close());

    start("shop", "10MiB");
    Latest<String> table = staysOpen ? full : table();

    Patience.until(table::isComplete, () -> "keys: " + table.keys());
    assertThat(table.keys()).hasSize(13).doesNotContain("0", "14");
  }

  @Test
  void keysThatAnotherAuthorRemovedMakeRoomAndStayRemoved() {
    Node node = start("shop", "1MiB");
    Latest<String> table = completeTable();
    await(start("till", "1MiB").network().connect(node.address()));
    for (int i = 0; i < 25; i++) {
      String key = String.valueOf(i);
      await(prices("till").publish(key + "=" + LARGE));
      awaitKey(table, key);
      long written = System.currentTimeMillis();
      Patience.until(() -> System.currentTimeMillis() > written, () -> "the clock stands still");
      publish(key);
      Patience.until(() -> table.size() == 0, () -> "keys: " + table.keys());
    }
    assertThat(table.isComplete()).isTrue();
    await(table.close());
    await(node.close());

    start("shop", "1MiB");
    assertThat(completeTable().keys()).isEmpty();
    assertThat(completeTable().keys()).as("a second table").isEmpty();
  }

  @Test
  void aReaderWhoseSubscriptionWasNotKeptEndsWithItsVerticle() {
    start("shop", "1MiB");
    String deployment = await(vertx.deployVerticle(context -> read().mapEmpty()));
    publish("tea=0");
    awaitHandled("tea=0");
    System.gc();
    await(vertx.undeploy(deployment));

    await(read());
    publish("tea=1");

    awaitHandled("tea=1");
  }

  @Test
  void forgetReachesATableThatWasIdleSinceARestart() {
    Node node = start("shop", "1MiB");
    publish("tea=1");
    Latest<String> table = completeTable();
    Latest<String> second = completeTable();
    await(node.close());

    await(start("shop", "1MiB").network().purge("prices"));

    assertThat(second.keys()).isEmpty();
    assertThat(table.keys()).isEmpty();
    publish("milk=1");
    awaitKey(table, "milk");
    assertThat(table.keys()).containsExactly("milk");
  }

  @ParameterizedTest
  @ValueSource(booleans = {false, true})
  void forgetAlsoDropsWhatABusyTableHasNotAppliedYet(boolean isLoaded) {
    Node node = start("shop", "1MiB");
    publish("tea=1");
    await(completeTable().close());
    Promise<Latest<String>> busy = Promise.promise();
    Promise<Void> forgotten = Promise.promise();
    vertx.deployVerticle(
        context -> {
          Latest<String> table = table();
          return (isLoaded ? table.complete() : Future.succeededFuture()).onSuccess(ready -> {
            busy.complete(table);
            await(forgotten.future());
          });
        },
        new DeploymentOptions().setThreadingModel(ThreadingModel.WORKER));
    Latest<String> table = await(busy.future());
    publish("rice=1");

    await(node.network().purge("prices").onComplete(forgotten));

    publish("milk=1");
    awaitKey(table, "milk");
    await(table.complete());
    assertThat(table.keys()).containsExactly("milk");
  }

  @Test
  void aTableThatOverlapsItsPredecessorTakesOverItsValuesAndItsFile() throws IOException {
    Node node = start("shop", "1MiB");
    publish("tea=1");
    await(completeTable().close());
    await(node.close());
    deleteSegments();
    node = start("shop", "1MiB");

    Latest<String> old = completeTable();
    Latest<String> next = completeTable();
    await(old.close());
    publish("milk=1");

    awaitKey(next, "milk");
    assertThat(next.keys()).containsExactly("milk", "tea");
    await(node.close());
    deleteSegments();
    start("shop", "1MiB");
    assertThat(completeTable().keys()).containsExactly("milk", "tea");
  }

  @Test
  void anOpenTableIsSavedSoThatACrashLosesNoValueThatHasLeftTheJournal() throws IOException {
    start("shop", "1MiB");
    completeTable();
    publish("tea=1");
    Path shop = folder.resolve("shop");
    Supplier<String[]> files = () -> shop.toFile().list((parent, name) -> name.endsWith(".table"));
    Patience.until(() -> files.get().length > 0, () -> "the table is not saved");

    String file = files.get()[0];
    Files.copy(
        shop.resolve(file), Files.createDirectory(folder.resolve("crashed")).resolve(file));
    start("crashed", "1MiB");
    Latest<String> table = prices("crashed").latest(text -> Key.of(text.split("=", -1)[0]));
    await(table.complete());
    assertThat(table.keys()).containsExactly("tea");
  }

  private Node start(String name, String tableSize) {
    return await(Fencewire.start(
        vertx,
        new FencewireOptions()
            .setName(name)
            .setListen("127.0.0.1", 0)
            .setKeyFile(folder.resolve(name + ".key").toString())
            .set("storage.directory", folder.resolve(name).toString())
            .set("tables.maxBytes", tableSize)));
  }

  private Topic<String> prices(String node) {
    return PeerNetwork.of(vertx, node).topic("prices", TEXT);
  }

  private void publish(String text) {
    await(prices.publish(text));
  }

  /** A table in which "key=value" sets a key, and "key" removes it. */
  private Latest<String> table() {
    return prices.latest(text ->
        text.contains("=") ? Key.of(text.substring(0, text.indexOf('='))) : Key.removed(text));
  }

  private Latest<String> completeTable() {
    Latest<String> table = table();
    await(table.complete());
    return table;
  }

  private Future<Subscription> read() {
    return prices.read("billing", message -> {
      handled.add(message.body());
      return Future.succeededFuture();
    });
  }

  private void awaitHandled(String text) {
    Patience.until(() -> handled.contains(text), () -> text + " is not in " + handled);
  }

  private static void awaitKey(Latest<String> table, String key) {
    Patience.until(() -> table.get(key) != null, () -> key + " is not in " + table.keys());
  }

  /** Leaves the table file as the only source. */
  private void deleteSegments() throws IOException {
    try (Stream<Path> files = Files.list(folder.resolve("shop"))) {
      for (Path file :
          files.filter(one -> one.toString().matches(".*[.](log|sum)")).toList()) {
        Files.delete(file);
      }
    }
  }
}
