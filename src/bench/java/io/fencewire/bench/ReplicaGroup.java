package io.fencewire.bench;

import io.fencewire.Fencewire;
import io.fencewire.FencewireOptions;
import io.fencewire.Node;
import io.fencewire.api.MessageStream;
import io.fencewire.bus.message.DirectMessage;
import io.vertx.core.Future;
import io.vertx.core.Promise;
import io.vertx.core.Vertx;
import io.vertx.core.VertxOptions;
import io.vertx.core.buffer.Buffer;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.Comparator;
import java.util.concurrent.CountDownLatch;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicLong;
import java.util.function.IntFunction;
import java.util.stream.IntStream;
import java.util.stream.Stream;

/** Nodes with folders for one measurement. They dial nobody to fill their peer slots. */
final class ReplicaGroup implements AutoCloseable {
  private final Vertx vertx = Vertx.vertx(new VertxOptions().setEventLoopPoolSize(2));
  private final Path root;

  ReplicaGroup() throws IOException {
    root = Files.createTempDirectory("fencewire-replication");
  }

  /** Starts a node, or restarts a closed one. Settings are keys and values in turn. */
  Node start(String name, String... settings) {
    FencewireOptions options = new FencewireOptions()
        .setName(name)
        .setKeyFile(root.resolve(name + ".key").toString())
        .set("storage.directory", root.resolve(name).toString())
        .set("cache.maxBytes", "1MiB")
        .set("replication.rateLimit", "1GiB")
        .set("server.handshake", "15s")
        .set("peers.outbound", 0);
    for (int i = 0; i < settings.length; i += 2) {
      options.set(settings[i], settings[i + 1]);
    }
    return Fencewire.start(vertx, options).await();
  }

  static void connect(Node node, Node... peers) {
    Future.all(
            Stream.of(peers).map(peer -> node.network().connect(peer.address())).toList())
        .await();
  }

  /** Makes so many calls, a group at a time. */
  static void repeat(int count, int atOnce, IntFunction<Future<?>> call) {
    for (int i = 0; i < count; i += atOnce) {
      Future.all(IntStream.range(i, Math.min(count, i + atOnce)).mapToObj(call).toList())
          .await();
    }
  }

  /** A body of 1 KiB that starts with the number. */
  static Buffer body(int number) {
    return Buffer.buffer(new byte[1_024]).setInt(0, number);
  }

  static void publish(Node node, String topic, int count) {
    repeat(count, 256, i -> node.network().publish(topic, body(i)));
  }

  /** Milliseconds until a replay has so many messages, and if asked for has caught up too. */
  double replay(Node node, String topic, int count, boolean untilCaughtUp) {
    CountDownLatch missing = new CountDownLatch(count);
    CountDownLatch caughtUp = new CountDownLatch(untilCaughtUp ? 1 : 0);
    Promise<MessageStream<Buffer>> stream = Promise.promise();
    long begun = System.nanoTime();
    vertx.runOnContext(now -> stream.complete(node.network()
        .replay(topic)
        .caughtUpHandler(all -> caughtUp.countDown())
        .handler(message -> missing.countDown())));
    await(missing, "messages of a replay");
    await(caughtUp, "caught-up signals");
    double millis = (System.nanoTime() - begun) / 1e6;
    stream.future().compose(MessageStream::cancel).await();
    return millis;
  }

  /** Fails after 30 s without progress. */
  static void await(CountDownLatch missing, String what) {
    try {
      for (long before = missing.getCount();
          !missing.await(30, TimeUnit.SECONDS);
          before = missing.getCount()) {
        if (missing.getCount() == before) {
          throw new IllegalStateException(before + " " + what + " are missing");
        }
      }
    } catch (InterruptedException interrupted) {
      Thread.currentThread().interrupt();
      throw new IllegalStateException(interrupted);
    }
  }

  /** Waits for two seconds in which loopback carries next to nothing. */
  static void awaitQuiet() throws InterruptedException {
    for (int attempt = 0; attempt < 60; attempt++) {
      Machine before = Machine.now();
      TimeUnit.SECONDS.sleep(2);
      if (Machine.now().since(before).bytes() < 2_000) {
        return;
      }
    }
    throw new IllegalStateException("loopback stays busy; is this a network namespace of its own?");
  }

  @Override
  public void close() throws IOException {
    vertx.close().await();
    try (Stream<Path> files = Files.walk(root)) {
      for (Path file : files.sorted(Comparator.reverseOrder()).toList()) {
        Files.delete(file);
      }
    }
  }

  /** Counts the requests that nodes get from their peers from now on. All sync traffic is requests. */
  AtomicLong countRequests() {
    AtomicLong count = new AtomicLong();
    vertx.eventBus().addOutboundInterceptor(delivery -> {
      if (delivery.body() instanceof DirectMessage.Asked) {
        count.incrementAndGet();
      }
      delivery.next();
    });
    return count;
  }
}
