package io.fencewire.bench.growth;

import io.fencewire.Fencewire;
import io.fencewire.FencewireOptions;
import io.fencewire.Node;
import io.fencewire.api.MessageStream;
import io.vertx.core.Future;
import io.vertx.core.Promise;
import io.vertx.core.Vertx;
import io.vertx.core.VertxOptions;
import io.vertx.core.buffer.Buffer;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.Comparator;
import java.util.Objects;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.TimeoutException;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.function.IntFunction;
import java.util.stream.IntStream;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/** A hub with a folder, and the nodes that dial it, for one measurement on loopback. */
final class HubNetwork implements AutoCloseable {
  static final String TOPIC = "orders";

  final Vertx vertx = Vertx.vertx(new VertxOptions().setEventLoopPoolSize(2));
  final Path root;
  final FencewireOptions hubOptions;
  private @Nullable Node hub;

  HubNetwork() throws IOException {
    root = Files.createTempDirectory("fencewire-growth");
    hubOptions = replica("hub");
  }

  Node hub() {
    return Objects.requireNonNull(hub);
  }

  void startHub() {
    hub = start(hubOptions);
  }

  void closeHub() {
    await(hub().close());
    hub = null;
  }

  /** A node without files. It dials nobody to fill its peer slots. */
  static FencewireOptions options(String name) {
    return new FencewireOptions()
        .setName(name)
        .setListen("127.0.0.1", 0)
        .set("server.handshake", "15s")
        .set("peers.outbound", 0);
  }

  FencewireOptions withKey(String name) {
    return options(name).setKeyFile(root.resolve(name + ".key").toString());
  }

  FencewireOptions replica(String name) {
    return withKey(name).set("storage.directory", root.resolve(name).toString());
  }

  Node start(FencewireOptions options) {
    return await(Fencewire.start(vertx, options));
  }

  Node join(FencewireOptions options) {
    Node node = start(options);
    await(node.network().connect(hub().address()));
    return node;
  }

  /**
   * A node joins, publishes one message, and closes once the hub has received it. It is an edge
   * node. Any other would also get, and verify, what the hub has cached of all earlier ones.
   */
  Future<Void> visit(FencewireOptions options) {
    return Fencewire.start(vertx, options.set("gossip.edge", true))
        .compose(node -> node.network()
            .connect(hub().address())
            .compose(connection -> node.network().publish(TOPIC, body(0)))
            .compose(id -> node.close()));
  }

  /** A body of 100 bytes that starts with the number. */
  static Buffer body(int number) {
    return Buffer.buffer(new byte[100]).setInt(0, number);
  }

  /** Makes so many calls, a group at a time. */
  static void repeat(int count, int atOnce, IntFunction<Future<?>> call) {
    for (int i = 0; i < count; i += atOnce) {
      await(Future.all(
          IntStream.range(i, Math.min(count, i + atOnce)).mapToObj(call).toList()));
    }
  }

  /** Replays a topic until it has caught up, and fails unless it had so many messages. */
  Future<Void> replay(Node node, String topic, int expected) {
    return count(node, topic)
        .compose(count -> count == expected
            ? Future.succeededFuture()
            : Future.failedFuture(
                "a replay of '%s' had %d of %d messages".formatted(topic, count, expected)));
  }

  Future<Integer> count(Node node, String topic) {
    Promise<Integer> done = Promise.promise();
    vertx.runOnContext(now -> {
      AtomicInteger count = new AtomicInteger();
      MessageStream<Buffer> stream = node.network().replay(topic);
      stream
          .exceptionHandler(done::tryFail)
          .caughtUpHandler(all -> stream.cancel().onComplete(end -> done.tryComplete(count.get())))
          .handler(message -> count.incrementAndGet());
    });
    return done.future();
  }

  static <T> T await(Future<T> future) {
    try {
      return future.await(90, TimeUnit.SECONDS);
    } catch (TimeoutException late) {
      throw new IllegalStateException("no result in 90 s", late);
    }
  }

  void pause(long millis) {
    await(vertx.timer(millis));
  }

  /** The length of the hub's files. */
  double diskKibibytes() {
    try (Stream<Path> files = Files.walk(root)) {
      return files
              .filter(file -> root.relativize(file).toString().startsWith("hub"))
              .filter(Files::isRegularFile)
              .mapToLong(file -> file.toFile().length())
              .sum()
          / 1_024.0;
    } catch (IOException problem) {
      throw new UncheckedIOException(problem);
    }
  }

  @Override
  public void close() throws IOException {
    await(vertx.close());
    try (Stream<Path> files = Files.walk(root)) {
      for (Path file : files.sorted(Comparator.reverseOrder()).toList()) {
        Files.delete(file);
      }
    }
  }
}
