package io.fencewire.bench;

import ch.qos.logback.classic.Level;
import ch.qos.logback.classic.Logger;
import io.fencewire.Fencewire;
import io.fencewire.FencewireOptions;
import io.fencewire.Node;
import io.fencewire.api.Codec;
import io.fencewire.api.Key;
import io.fencewire.api.Latest;
import io.fencewire.api.Topic;
import io.vertx.core.Future;
import io.vertx.core.Vertx;
import io.vertx.core.buffer.Buffer;
import io.vertx.core.json.JsonObject;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.HashSet;
import java.util.List;
import java.util.Set;
import java.util.concurrent.CountDownLatch;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicLong;
import java.util.stream.Stream;
import org.slf4j.LoggerFactory;

/** Times what applications make of kept messages: tables, and readers with a name. */
public final class Prices {
  private static final int AT_ONCE = 256;
  private static final int NODES = 50;
  private static final int ROUNDS = 8;
  private static final List<Integer> HOLDERS = List.of(10, 20, 30);

  private Prices() {}

  /** Takes what is to be timed: {@code reader}, {@code newcomer}, {@code restart}; else all. */
  public static void main(String[] args) throws Exception {
    ((Logger) LoggerFactory.getLogger("io.fencewire")).setLevel(Level.WARN);
    Path folder = Files.createTempDirectory("fencewire-prices");
    Vertx vertx = Vertx.vertx();
    try {
      List<String> parts =
          args.length == 0 ? List.of("reader", "newcomer", "restart") : List.of(args);
      if (parts.contains("reader")) {
        reader(vertx, folder.resolve("reader"));
      }
      if (parts.contains("newcomer")) {
        newcomer(vertx);
      }
      if (parts.contains("restart")) {
        restart(vertx, folder.resolve("full"));
      }
    } finally {
      vertx.close().await();
      try (Stream<Path> files = Files.walk(folder)) {
        for (Path file : files.sorted(Comparator.reverseOrder()).toList()) {
          Files.delete(file);
        }
      }
    }
  }

  private static Topic<JsonObject> prices(Node node) {
    return node.network().topic("prices", Codec.json());
  }

  private static Latest<JsonObject> table(Node node) {
    return prices(node).latest(price -> Key.of(price.getString("article")));
  }

  /** So many articles have a price each. */
  private static void publish(Node node, int articles) throws InterruptedException {
    Topic<JsonObject> prices = prices(node);
    all(
        articles,
        i -> prices.publish(new JsonObject().put("article", "article " + i).put("cents", i)));
  }

  private interface Call {
    Future<?> begin(int number);
  }

  private static void all(int count, Call call) throws InterruptedException {
    CountDownLatch done = new CountDownLatch(AT_ONCE);
    AtomicLong next = new AtomicLong();
    for (int i = 0; i < AT_ONCE; i++) {
      again(count, call, next, done);
    }
    done.await();
  }

  private static void again(int count, Call call, AtomicLong next, CountDownLatch done) {
    long number = next.getAndIncrement();
    if (number >= count) {
      done.countDown();
    } else {
      call.begin((int) number).onComplete(end -> again(count, call, next, done));
    }
  }

  private static long millis(long since) {
    return (System.nanoTime() - since) / 1_000_000;
  }

  private static void restart(Vertx vertx, Path folder) throws Exception {
    Disk.fill(folder);
    Node first = Disk.node(vertx, folder);
    Latest<JsonObject> before = table(first);
    publish(first, 100_000);
    before.complete().await();
    first.close().await();
    for (int round = 0; round < 3; round++) {
      long begun = System.nanoTime();
      Node node = Disk.node(vertx, folder);
      Latest<JsonObject> table = table(node);
      while (table.size() < 100_000) {
        Thread.onSpinWait();
      }
      long readable = millis(begun);
      table.complete().await();
      System.out.printf(
          "a table of 100,000 keys, beside 1 GiB: readable %d ms after the start, complete %d ms%n",
          readable, millis(begun));
      node.close().await();
    }
  }

  private static void newcomer(Vertx vertx) throws Exception {
    List<Node> nodes = new ArrayList<>();
    for (int i = 0; i < NODES; i++) {
      FencewireOptions options = new FencewireOptions().set("cache.maxBytes", "1MiB");
      nodes.add(Fencewire.start(
              vertx, i == 0 ? options : options.setBootstrap(nodes.get(i - 1).address()))
          .await());
    }
    List<Latest<JsonObject>> tables =
        HOLDERS.stream().map(holder -> table(nodes.get(holder))).toList();
    publish(nodes.get(0), 10_000);
    for (Latest<JsonObject> table : tables) {
      table.complete().await();
      while (table.size() < 10_000) {
        TimeUnit.MILLISECONDS.sleep(10);
      }
    }
    Buffer other = Buffer.buffer(new byte[1_000]);
    all(5_000, i -> nodes.get(0).network().publish("others", other)); // no journal has them now
    for (int round = 0; round < 3; round++) {
      FencewireOptions options = new FencewireOptions()
          .set("peers.outbound", 1)
          .set("cache.maxBytes", "1MiB")
          .setBootstrap(nodes.get(1 + round).address());
      Node newcomer = Fencewire.start(vertx, options).await();
      long begun = System.nanoTime();
      Latest<JsonObject> table = table(newcomer);
      table.complete().await();
      long took = millis(begun);
      Set<Object> peers = new HashSet<>();
      newcomer
          .network()
          .peers()
          .await()
          .forEach(peer -> peers.add(peer.connection().peer()));
      long direct = HOLDERS.stream()
          .filter(one -> peers.contains(nodes.get(one).identity()))
          .count();
      System.out.printf(
          "a newcomer among 50 nodes: %,d current values after %d ms; %d of %d peers had them%n",
          table.size(), took, direct, peers.size());
      newcomer.close().await();
    }
    Future.all(nodes.stream().map(Node::close).toList()).await();
  }

  private static void reader(Vertx vertx, Path folder) throws Exception {
    Node author = Fencewire.start(vertx, new FencewireOptions()).await();
    Node node = Disk.node(vertx, folder);
    node.network().connect(author.address()).await();
    int count = 200_000;
    Buffer body = Buffer.buffer(new byte[200]);
    for (int round = 0; round < ROUNDS; round++) {
      double[] micros = new double[2];
      for (int how = 0; how < 2; how++) {
        String topic = "orders " + round + how;
        CountDownLatch done = new CountDownLatch(count);
        if (how == 0) {
          node.network().subscribe(topic).handler(order -> done.countDown());
        } else {
          node.network()
              .read(topic, "billing", order -> {
                done.countDown();
                return Future.succeededFuture();
              })
              .await();
        }
        TimeUnit.SECONDS.sleep(1); // the author hears of it
        Machine before = Machine.now();
        all(count, i -> author.network().publish(topic, body));
        done.await();
        micros[how] = Machine.now().since(before).cpuNanos() / 1_000.0 / count;
      }
      System.out.printf(
          "a reader with a name takes %.2f µs of processor a message, a subscription %.2f: %.2f times%n",
          micros[1], micros[0], micros[1] / micros[0]);
    }
    Future.all(author.close(), node.close()).await();
  }
}
