package io.fencewire.bench;

import ch.qos.logback.classic.Level;
import ch.qos.logback.classic.Logger;
import io.fencewire.Fencewire;
import io.fencewire.FencewireOptions;
import io.fencewire.Node;
import io.vertx.core.Vertx;
import io.vertx.core.buffer.Buffer;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.Comparator;
import java.util.concurrent.CountDownLatch;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicLong;
import java.util.stream.Stream;
import org.slf4j.LoggerFactory;

/** Times the journal on disk of one node: {@code Disk [FOLDER]}. */
public final class Disk {
  private static final int SIZE = 1024;
  private static final int TOPICS = 200;
  private static final long SECONDS = 5;

  private Disk() {}

  /** Takes the place for a folder; else the usual one for temporary files. */
  public static void main(String[] args) throws Exception {
    ((Logger) LoggerFactory.getLogger("io.fencewire")).setLevel(Level.WARN);
    Path folder = args.length > 0
        ? Files.createTempDirectory(Path.of(args[0]), "fencewire-disk")
        : Files.createTempDirectory("fencewire-disk");
    Vertx vertx = Vertx.vertx();
    try {
      publish(vertx, folder.resolve("few"));
      Path full = folder.resolve("full");
      fill(full);
      start(vertx, full);
    } finally {
      vertx.close().await();
      try (Stream<Path> files = Files.walk(folder)) {
        for (Path file : files.sorted(Comparator.reverseOrder()).toList()) {
          Files.delete(file);
        }
      }
    }
  }

  static Node node(Vertx vertx, Path folder) {
    return Fencewire.start(
            vertx,
            new FencewireOptions()
                .set("storage.directory", folder.toString())
                .set("storage.maxBytes", "2GiB"))
        .await();
  }

  private static void publish(Vertx vertx, Path folder) throws Exception {
    Node node = node(vertx, folder);
    for (int callers : new int[] {64, 1, 16, 64}) { // the first one warms up
      AtomicLong count = new AtomicLong();
      long end = System.nanoTime() + TimeUnit.SECONDS.toNanos(SECONDS);
      CountDownLatch done = new CountDownLatch(callers);
      for (int i = 0; i < callers; i++) {
        publish(node, "topic " + i, count, end, done);
      }
      done.await();
      System.out.printf(
          "%d callers, %d bytes each: %,d messages a second, on disk before publish is done%n",
          callers, SIZE, count.get() / SECONDS);
    }
    node.close().await();
  }

  private static void publish(
      Node node, String topic, AtomicLong count, long end, CountDownLatch done) {
    node.network().publish(topic, Buffer.buffer(new byte[SIZE])).onComplete(published -> {
      count.incrementAndGet();
      if (published.succeeded() && System.nanoTime() - end < 0) {
        publish(node, topic, count, end, done);
      } else {
        done.countDown();
      }
    });
  }

  static void fill(Path folder) throws IOException {
    JournalIndex.fill(folder, SIZE, TOPICS, Long.MAX_VALUE);
  }

  private static void start(Vertx vertx, Path folder) {
    for (int round = 0; round < 3; round++) {
      long begun = System.nanoTime();
      Node node = node(vertx, folder);
      System.out.printf(
          "a node with 1 GiB starts in %d ms%n", (System.nanoTime() - begun) / 1_000_000);
      node.close().await();
    }
  }
}
