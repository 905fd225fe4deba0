package io.fencewire;

import static io.fencewire.Ear.await;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.fencewire.api.Codec;
import io.fencewire.api.Key;
import io.fencewire.api.Latest;
import io.fencewire.api.MessageStream;
import io.fencewire.api.NotStoredException;
import io.vertx.core.Future;
import io.vertx.core.Promise;
import io.vertx.core.Vertx;
import io.vertx.core.buffer.Buffer;
import java.io.IOException;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.concurrent.CopyOnWriteArrayList;
import java.util.function.Predicate;
import java.util.stream.Stream;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** A whole node with a folder: disk failures, deleted topics, and another network's files. */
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
    return new FencewireOptions().set("gossip.folder", path.toString());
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

  @Test
  void aFailedFsyncFailsThePublishWithCauseAndId() {
    Node node = await(start(in(folder), "force log"::equals));
    assertThatThrownBy(() -> await(publish(node, "orders", "one")))
        .cause()
        .isInstanceOfSatisfying(NotStoredException.class, problem -> {
          assertThat(problem)
              .hasMessageContainingAll(
                  FaultyDisk.ERROR, problem.id().toString(), "peers may still get it");
        });
  }

  @Test
  void withoutRequireDiskThatPublishSucceeds() {
    Node node = await(start(in(folder).set("gossip.requireDisk", false), "force log"::equals));
    await(publish(node, "orders", "one"));
    assertThat(replay(node, "orders")).containsExactly("one");
  }

  @Test
  void forgetPurgesMemoryAndTableFiles() throws IOException {
    Node node = start(in(folder));
    await(publish(node, "orders", "one"));
    await(publish(node, "people", "private"));
    await(await(table(node, "people")).close());
    await(node.network().forget("people"));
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
}
