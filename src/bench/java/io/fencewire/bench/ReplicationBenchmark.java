package io.fencewire.bench;

import static io.fencewire.bench.ReplicaGroup.await;
import static io.fencewire.bench.ReplicaGroup.awaitQuiet;
import static io.fencewire.bench.ReplicaGroup.body;
import static io.fencewire.bench.ReplicaGroup.connect;
import static io.fencewire.bench.ReplicaGroup.publish;
import static io.fencewire.bench.ReplicaGroup.repeat;

import ch.qos.logback.classic.Level;
import ch.qos.logback.classic.Logger;
import io.fencewire.Node;
import io.fencewire.api.Codec;
import io.fencewire.api.Key;
import io.vertx.core.Future;
import io.vertx.core.buffer.Buffer;
import java.io.File;
import java.io.IOException;
import java.nio.file.Files;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.List;
import java.util.Objects;
import java.util.Set;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.CountDownLatch;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicReference;
import java.util.function.Function;
import java.util.function.IntToDoubleFunction;
import java.util.stream.IntStream;
import java.util.stream.Stream;
import org.slf4j.LoggerFactory;

/**
 * Measures what replication costs. It uses the released API only, so it runs on the jar of the
 * second release too. Traffic is all that loopback carries: give it a network namespace.
 */
public final class ReplicationBenchmark {
  private static final String TOPIC = "orders";
  private static final List<String> PARTS =
      List.of("live", "replay", "caught-up", "transfer", "readers", "idle");

  private interface Measurement {
    String run(ReplicaGroup group) throws Exception;
  }

  private boolean hasFailed;

  private ReplicationBenchmark() {}

  /** Takes the names of the parts to run; without any it runs all. */
  public static void main(String[] args) throws IOException {
    ((Logger) LoggerFactory.getLogger("io.fencewire")).setLevel(Level.ERROR);
    ReplicationBenchmark benchmark = new ReplicationBenchmark();
    for (String part : args.length == 0 ? PARTS : List.of(args)) {
      benchmark.run(part);
    }
    System.exit(benchmark.hasFailed ? 1 : 0);
  }

  private void run(String part) throws IOException {
    switch (part) {
      case "live" -> {
        row("CPU per live delivery, subscriber", group -> live(group, false));
        row("CPU per live delivery, named reader", group -> live(group, true));
      }
      case "replay" -> row("replay of 32 MiB", ReplicationBenchmark::replay);
      case "caught-up" -> row("time to caught-up", ReplicationBenchmark::caughtUp);
      case "transfer" -> {
        row("new node, replay, history in memory", group -> transfer(group, false, "64MiB"));
        row("new node, replay, history beyond memory", group -> transfer(group, false, "1MiB"));
        row("new node, table, history in memory", group -> transfer(group, true, "64MiB"));
        row("new node, table, history beyond memory", group -> transfer(group, true, "1MiB"));
      }
      case "readers" -> {
        row("1,000 readers of a topic each, 6 MB", group -> readers(group, 1_000));
        row("1,000 readers of ten topics, 6 MB", group -> readers(group, 10));
      }
      case "idle" -> row("two idle nodes, 10,000 topics", ReplicationBenchmark::idle);
      default -> throw new IllegalArgumentException("'" + part + "' is none of " + PARTS);
    }
  }

  private void row(String name, Measurement measurement) throws IOException {
    Machine before = Machine.now();
    try (ReplicaGroup group = new ReplicaGroup()) {
      String result;
      try {
        result = measurement.run(group);
      } catch (Exception problem) {
        hasFailed = true;
        result = "FAILED: " + problem;
      }
      Machine used = Machine.now().since(before);
      System.out.printf(
          "%s: %s [%.0f s, other load %.0f %%]%n",
          name, result, used.wallNanos() / 1e9, used.foreignPercent());
    }
  }

  /** One author and two receivers, all with folders. The author's CPU time is included. */
  private static String live(ReplicaGroup group, boolean isNamed) throws InterruptedException {
    Node author = group.start("author", "cache.maxBytes", "64MiB");
    AtomicReference<CountDownLatch> missing = new AtomicReference<>(new CountDownLatch(0));
    Runnable delivered = () -> Objects.requireNonNull(missing.get()).countDown();
    for (String name : List.of("a", "b")) {
      Node node = group.start(name, "cache.maxBytes", "64MiB");
      connect(node, author);
      if (isNamed) {
        read(node, TOPIC, "billing", delivered).await();
      } else {
        node.network().subscribe(TOPIC).handler(message -> delivered.run());
      }
    }
    awaitQuiet();
    Buffer body = Buffer.buffer(new byte[200]);
    List<String> results = new ArrayList<>();
    for (int atOnce : new int[] {1, 256}) {
      int count = atOnce == 1 ? 1_000 : 120_000;
      double micros = median(5, 5, round -> {
        CountDownLatch all = new CountDownLatch(2 * count);
        missing.set(all);
        long before = Machine.now().cpuNanos() - compilerNanos();
        repeat(count, atOnce, i -> author.network().publish(TOPIC, body));
        await(all, "live messages");
        return (Machine.now().cpuNanos() - compilerNanos() - before) / 1e3 / (2 * count);
      });
      results.add("%.2f us with %d at a time".formatted(micros, atOnce));
    }
    return String.join(", ", results);
  }

  private static String replay(ReplicaGroup group) {
    int mebibytes = 32;
    int count = mebibytes * 1_024;
    Node author = group.start("author");
    publish(author, TOPIC, count);
    double own = median(2, 3, round -> group.replay(author, TOPIC, count, false));
    double remote = median(1, 3, round -> {
      Node node = group.start("new" + round);
      long begun = System.nanoTime();
      connect(node, author);
      group.replay(node, TOPIC, count, false);
      double millis = (System.nanoTime() - begun) / 1e6;
      node.close().await();
      return millis;
    });
    return "%.0f MiB/s from the own disk, %.0f MiB/s from a peer"
        .formatted(mebibytes * 1e3 / own, mebibytes * 1e3 / remote);
  }

  private static String caughtUp(ReplicaGroup group) throws InterruptedException {
    Node author = group.start("author");
    Node replica = group.start("replica");
    Node node = group.start("node");
    connect(author, replica, node);
    connect(node, replica);
    publish(author, TOPIC, 10);
    group.replay(replica, TOPIC, 10, true);
    group.replay(node, TOPIC, 10, true);
    awaitQuiet();
    double brief = median(0, 3, round -> group.replay(node, TOPIC, 10, true));
    double empty = median(0, 3, round -> group.replay(node, "empty" + round, 0, true));
    replica.close().await();
    // The first replay after the loss is the one that could wait for the replica.
    return "short topic %.1f ms, empty %.1f ms; with a replica off %.1f and %.1f ms"
        .formatted(
            brief,
            empty,
            group.replay(node, TOPIC, 10, true),
            group.replay(node, "empty", 0, true));
  }

  private static String transfer(ReplicaGroup group, boolean isTable, String memory)
      throws InterruptedException {
    int count = 8_192;
    Node[] replicas = Stream.of("a", "b", "c")
        .map(name -> group.start(name, "cache.maxBytes", memory))
        .toArray(Node[]::new);
    connect(replicas[0], replicas[1], replicas[2]);
    connect(replicas[1], replicas[2]);
    List<CountDownLatch> copies =
        Stream.of(replicas).map(node -> consume(node, isTable, count)).toList();
    awaitQuiet();
    repeat(count, 32, i -> replicas[0].network().publish(TOPIC, body(i)));
    copies.forEach(missing -> await(missing, "messages of a replica"));
    awaitQuiet();
    Machine before = Machine.now();
    Node node = group.start("new", "cache.maxBytes", memory);
    connect(node, replicas);
    await(consume(node, isTable, count), "messages of the new node");
    awaitQuiet();
    return "%.2f bytes per byte".formatted(Machine.now().since(before).bytes() / 1_024.0 / count);
  }

  /** Opens a replay or a table, and counts down for each different message that it gets. */
  private static CountDownLatch consume(Node node, boolean isTable, int count) {
    CountDownLatch missing = new CountDownLatch(count);
    Set<Integer> seen = ConcurrentHashMap.newKeySet();
    Function<Buffer, Key> take = body -> {
      if (seen.add(body.getInt(0))) {
        missing.countDown();
      }
      return Key.of("k" + body.getInt(0));
    };
    if (isTable) {
      node.network().topic(TOPIC, Codec.<Buffer>of(body -> body, body -> body)).latest(take);
    } else {
      node.network().replay(TOPIC).handler(message -> missing.countDown());
    }
    return missing;
  }

  private static String readers(ReplicaGroup group, int topics) throws InterruptedException {
    int count = 6_000;
    Node first = group.start("node");
    repeat(count, 250, i -> first.network().publish(TOPIC + i % topics, body(i)));
    CountDownLatch warm = new CountDownLatch(1); // loading classes reads the jar
    read(first, TOPIC + 0, "warm-up", warm::countDown).await();
    await(warm, "messages");
    first.close().await();
    long before = bytesRead();
    Node node = group.start("node");
    CountDownLatch missing = new CountDownLatch(1_000 * count / topics);
    repeat(1_000, 50, i -> read(node, TOPIC + i % topics, "reader" + i, missing::countDown));
    await(missing, "messages of readers");
    TimeUnit.SECONDS.sleep(3);
    long started = bytesRead();
    TimeUnit.SECONDS.sleep(30);
    return "%.1f MB read at the start, then %.3f MB/s"
        .formatted((started - before) / 1e6, (bytesRead() - started) / 30e6);
  }

  /** The smaller folder can't hold the history. Pings are turned down, since they would count. */
  private static String idle(ReplicaGroup group) throws InterruptedException {
    List<Node> nodes = Stream.of("1GiB", "8MiB")
        .map(keep -> group.start(
            "keep" + keep,
            "storage.maxBytes",
            keep,
            "heartbeat.interval",
            "10m",
            "server.idleTimeout",
            "30m"))
        .toList();
    repeat(10_000, 250, i -> nodes.get(0).network().publish(TOPIC + i, body(i)));
    // Gossip announces the logs in memory again, at doubling intervals. Leave it only one.
    publish(nodes.get(0), "other", 2_048);
    var requests = group.countRequests();
    Machine unconnected = Machine.now();
    connect(nodes.get(1), nodes.get(0));
    group.replay(nodes.get(1), TOPIC + 9_999, 1, true);
    awaitQuiet();
    Machine before = Machine.now();
    long toSync = requests.getAndSet(0);
    TimeUnit.SECONDS.sleep(70);
    return "%,d bytes and %d requests to get in sync, then %,d bytes and %d requests in 70 s; %d peer"
        .formatted(
            before.since(unconnected).bytes(),
            toSync,
            Machine.now().since(before).bytes(),
            requests.get(),
            nodes.get(0).network().peers().await().size());
  }

  private static Future<?> read(Node node, String topic, String name, Runnable delivered) {
    return node.network().read(topic, name, message -> {
      delivered.run();
      return Future.succeededFuture();
    });
  }

  private static double median(int warmUps, int rounds, IntToDoubleFunction round) {
    double[] all = IntStream.range(0, warmUps + rounds).mapToDouble(round).toArray();
    Arrays.sort(all, warmUps, all.length);
    return all[warmUps + rounds / 2];
  }

  /** What all read calls of this process have returned, from the page cache too. */
  private static long bytesRead() {
    return Long.parseLong(Machine.lines("/proc/self/io").get(0).substring("rchar: ".length()));
  }

  /** CPU time of the JIT compilers, which would dominate so short a run. */
  private static long compilerNanos() {
    long nanos = 0;
    for (File task : Objects.requireNonNull(new File("/proc/self/task").listFiles())) {
      try {
        if (Files.readString(task.toPath().resolve("comm")).contains("CompilerThre")) {
          String[] stat = Files.readString(task.toPath().resolve("stat"))
              .replaceFirst(".*\\) ", "")
              .split(" ", -1);
          nanos += (Long.parseLong(stat[11]) + Long.parseLong(stat[12])) * Machine.TICK_NANOS;
        }
      } catch (IOException ended) {
        // a worker thread has ended since the listing
      }
    }
    return nanos;
  }
}
