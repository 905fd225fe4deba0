package io.fencewire;

import static io.fencewire.Ear.await;
import static io.fencewire.storm.Patience.until;
import static org.assertj.core.api.Assertions.assertThat;

import io.fencewire.api.Codec;
import io.fencewire.api.Key;
import io.fencewire.api.Latest;
import io.fencewire.peer.Judgement;
import io.vertx.core.Future;
import io.vertx.core.Promise;
import io.vertx.core.Vertx;
import io.vertx.core.buffer.Buffer;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.concurrent.CopyOnWriteArrayList;
import java.util.concurrent.atomic.AtomicBoolean;
import java.util.stream.Stream;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/** What readers and tables of whole nodes see of validation and deduplication. */
@Tag("slow")
class DroppedMessagesTest {
  private static final Codec<String> TEXT = Codec.of(Buffer::buffer, Buffer::toString);

  @TempDir
  private Path folder;

  private final Vertx vertx = Vertx.vertx();

  @AfterEach
  void close() {
    await(vertx.close());
  }

  private Node start(String name, FencewireOptions options) {
    return await(Fencewire.start(
        vertx, options.set("storage.directory", folder.resolve(name).toString())));
  }

  private Node start(String name) {
    return start(name, new FencewireOptions());
  }

  private void publishBatch(Node node, String topic, String... texts) {
    Promise<Void> done = Promise.promise();
    vertx.runOnContext(turn -> Future.all(Stream.of(texts)
            .map(text -> node.network().publish(topic, Buffer.buffer(text)))
            .toList())
        .<Void>mapEmpty()
        .onComplete(done));
    await(done.future());
  }

  private static List<String> read(Node node, String topic, String name) {
    List<String> texts = new CopyOnWriteArrayList<>();
    await(node.network().read(topic, name, message -> {
      texts.add(message.body().toString());
      return Future.succeededFuture();
    }));
    return texts;
  }

  private static Latest<String> table(Node node) {
    Latest<String> table = node.network().topic("orders", TEXT).latest(Key::of);
    await(table.complete());
    return table;
  }

  private static void awaitTexts(List<String> texts, String... expected) {
    until(() -> texts.size() >= expected.length, texts::toString);
    assertThat(texts).containsExactly(expected);
  }

  @Test
  void aRefusedMessageReachesNoReaderOrTableAndIsNoLag() {
    Node till = start("till");
    Node shop = start("shop");
    List<String> asked = new CopyOnWriteArrayList<>();
    await(shop.network().topic("orders", TEXT).validate(order -> {
      asked.add(order.body());
      return Future.succeededFuture(
          order.body().equals("bad") ? Judgement.REJECT : Judgement.ACCEPT);
    }));
    await(shop.network().connect(till.address()));
    publishBatch(till, "orders", "a", "bad", "b", "bad");
    awaitTexts(read(shop, "orders", "first"), "a", "b");
    until(() -> await(shop.network().readers()).get(0).lag() == 0, () -> "lag");
    assertThat(table(shop).keys()).containsExactlyInAnyOrder("a", "b");
    assertThat(asked).hasSize(4);
    await(shop.close());
    await(till.close());

    Node restarted = start("shop");
    awaitTexts(read(restarted, "orders", "second"), "a", "b");
    assertThat(table(restarted).keys()).containsExactlyInAnyOrder("a", "b");
    Node behind = start("behind");
    await(behind.network().connect(restarted.address()));
    assertThat(table(behind).keys()).isEmpty();
  }

  @Test
  void theSampleOfAMixedBatchIsRead() throws IOException {
    Path shop = Files.createDirectory(folder.resolve("shop"));
    try (Stream<Path> files = Files.list(Path.of("src/test/resources/released/files/verdicts"))) {
      for (Path file : files.toList()) {
        Files.copy(file, shop.resolve(file.getFileName()));
      }
    }
    Node node = start("shop");
    awaitTexts(read(node, "orders", "billing"), "a", "b");
  }

  @Test
  void aMessageWithoutAVerdictIsAGapAndComesWhenTheValidatorRecovers() {
    Node till = start("till");
    Node shop = start("shop", new FencewireOptions().set("gossip.validationRetry", "100ms"));
    AtomicBoolean isDown = new AtomicBoolean(true);
    await(shop.network()
        .topic("orders", TEXT)
        .validate(order -> order.body().equals("b") && isDown.get()
            ? Future.failedFuture("the database is down")
            : Future.succeededFuture(Judgement.ACCEPT)));
    await(shop.network().connect(till.address()));
    Latest<String> table = table(shop);
    List<String> texts = read(shop, "orders", "billing");
    publishBatch(till, "orders", "a", "b", "c");
    awaitTexts(texts, "a", "c");
    assertThat(await(shop.network().skipped("orders", "billing")))
        .singleElement()
        .matches(gap -> gap.from() == 2 && gap.to() == 2);
    until(() -> table.keys().size() == 2 && !table.isComplete(), () -> "an incomplete table");

    isDown.set(false);
    shop.network().replay("orders").handler(message -> {}); // sooner than the background
    until(
        () -> await(shop.network().reader("orders", "billing").deadLetters()).size() == 1,
        () -> "a dead letter");
    until(() -> table.keys().size() == 3 && table.isComplete(), () -> "a complete table");
  }

  @ParameterizedTest
  @ValueSource(booleans = {false, true})
  void equalTransactionsAreDroppedWithAWarningUnlessThatIsTurnedOff(boolean isOneBatch) {
    try (LoggedWarnings log = new LoggedWarnings()) {
      Node all = start("all", new FencewireOptions().set("gossip.deduplicate", false));
      if (isOneBatch) {
        publishBatch(all, "transactions", "a", "a", "b");
      } else {
        Stream.of("a", "a", "b").forEach(text -> publishBatch(all, "transactions", text));
      }
      awaitTexts(read(all, "transactions", "billing"), "a", "a", "b");
      assertThat(log.lines().toString()).doesNotContain("gossip.deduplicate");

      Node usual = start("usual");
      await(usual.network().connect(all.address()));
      awaitTexts(read(usual, "transactions", "billing"), "a", "b");
      until(() -> log.lines().toString().contains("gossip.deduplicate"), log.lines()::toString);
    }
  }
}
