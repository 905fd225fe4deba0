package io.fencewire.blackbox;

import static java.util.Objects.requireNonNull;

import io.fencewire.blackbox.HistoryChecker.Violation;
import io.vertx.core.json.JsonObject;
import java.io.IOException;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.Collections;
import java.util.HashMap;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Random;
import java.util.Set;
import java.util.SplittableRandom;
import java.util.TreeMap;
import java.util.concurrent.CountDownLatch;
import java.util.concurrent.TimeUnit;
import java.util.stream.IntStream;
import java.util.stream.Stream;

/**
 * Three publishing nodes with folders, sometimes a fourth without one, and overlapping faults. The
 * seed decides the topology and the faults. The timing is the machine's.
 */
final class FaultSchedule {
  private static final int REPLICAS = 3;

  private interface Repair {
    void run() throws IOException, InterruptedException;
  }

  private final ProcessPool pool;
  private final Path folder;
  private final NetworkNamespace network;
  private final Random random;
  private final int size;
  private final boolean isMesh;
  private final boolean hasTls;
  private final long begunNanos = System.nanoTime();
  private final List<HistoryEvent> history = Collections.synchronizedList(new ArrayList<>());
  private final Map<Integer, NodeProcess> processes = new TreeMap<>();
  private final Map<Integer, Repair> repairs = new TreeMap<>();
  private final Map<List<Integer>, Integer> cuts = new HashMap<>();
  private final List<Path> copies = new ArrayList<>();
  private final CountDownLatch crashed = new CountDownLatch(1);
  private int starts;

  FaultSchedule(ProcessPool pool, Path folder, long seed) {
    this.pool = pool;
    this.folder = folder;
    this.network = pool.network;
    this.random = new Random(new SplittableRandom(seed).nextLong());
    this.size = random.nextInt(4) == 0 ? REPLICAS + 1 : REPLICAS;
    this.isMesh = random.nextInt(3) == 0;
    this.hasTls = random.nextInt(8) == 0;
  }

  /** Returns the history. It ends when the nodes have converged, or made no progress for so long. */
  List<HistoryEvent> run(int steps, int stepMillis, Duration timeout) throws InterruptedException {
    try {
      for (int node = 0; node < size; node++) {
        start(node, pool.take());
      }
      awaitTraffic();
      for (int step = 0; step < steps; step++) {
        runFor(random.nextInt(2 * stepMillis));
        step();
        sendToAll("step");
      }
      // A later message reveals a hole. Without one, only anti-entropy finds the tail of a log.
      boolean endsQuietly = random.nextBoolean();
      runFor(stepMillis);
      if (endsQuietly) {
        sendToAll("quiet");
      }
      for (Repair repair : repairs.values()) {
        repair.run();
      }
      sendToAll("step");
      runFor(endsQuietly ? 0 : 1_000);
      awaitConvergence(timeout);
      for (NodeProcess process : processes.values()) {
        pool.release(process);
      }
    } catch (IOException problem) {
      record(0, "crashed schedule: " + problem);
    }
    return List.copyOf(history);
  }

  /** Runs two nodes. One has this command and exits normally, so that it can archive its classes. */
  void warmUp(List<String> archiving) throws IOException, InterruptedException {
    start(0, pool.take());
    start(1, pool.launch(archiving));
    awaitTraffic();
    process(1).send("burst orders");
    runFor(3_000);
    process(1).exit();
  }

  /** Waits until each node has a peer and a message. */
  private void awaitTraffic() throws IOException, InterruptedException {
    for (NodeProcess process : processes.values()) {
      process.awaitReply();
    }
    long deadline = System.nanoTime() + TimeUnit.MINUTES.toNanos(2);
    while (Math.min(nodesWith("peers"), nodesWith("deliver")) < processes.size()) {
      if (System.nanoTime() - deadline > 0) {
        throw new IOException("the nodes have not connected in 2 minutes");
      }
      runFor(100);
    }
  }

  /** Lets the nodes run. How long a fault lasts is part of the schedule; a crash ends it early. */
  private void runFor(long millis) throws IOException, InterruptedException {
    if (crashed.await(millis, TimeUnit.MILLISECONDS)) {
      throw new IOException("a node has crashed");
    }
  }

  private long nodesWith(String kind) {
    return List.copyOf(history).stream()
        .filter(event -> event.kind().equals(kind))
        .map(HistoryEvent::node)
        .distinct()
        .count();
  }

  private void step() throws IOException, InterruptedException {
    int node = random.nextInt(size);
    Repair repair = repairs.remove(node);
    if (repair != null) {
      repair.run();
      return;
    }
    repairs.put(
        node,
        switch (random.nextInt(4)) {
          case 0 -> kill(node);
          case 1 -> pause(node);
          default -> partition(node);
        });
    NodeProcess author = processes.get(random.nextInt(REPLICAS));
    if (author != null) {
      author.send(random.nextBoolean() ? "burst orders" : "burst other");
    }
  }

  private void start(int node, NodeProcess process) throws IOException {
    boolean isReplica = node < REPLICAS;
    JsonObject options = new JsonObject()
        .put("key", folder.resolve(node + ".key").toString())
        .put("listen.host", host(node))
        .put("listen.port", 4130)
        .put("listen.transport", hasTls ? "tls" : "plain")
        .put("peers.outbound", isMesh ? 8 : 0)
        .put("server.handshake", "15s")
        .put("server.attempts", 1_000)
        .put("cache.maxBytes", "1MiB")
        .put("storage.directory", isReplica ? folder.resolve("store-" + node).toString() : "");
    record(node, isReplica ? "start folder" : "start memory");
    process.recordTo(line -> record(node, line));
    starts++;
    process.send("start " + (starts * 100_000) + " " + random.nextLong() + " " + options.encode());
    processes.put(node, process);
    for (int peer = isMesh ? 0 : Math.max(0, node - 1); peer < node; peer++) {
      process.send("dial " + address(peer));
    }
    if (isReplica) {
      process.send("read");
      process.send("publish");
    }
  }

  private Repair kill(int node) throws IOException, InterruptedException {
    requireNonNull(processes.remove(node)).kill();
    Path copy = folder.resolve("copy-" + node + "-" + copies.size());
    record(node, "killed " + copy.getFileName());
    if (node < REPLICAS) {
      network.run("cp", "-a", folder.resolve("store-" + node).toString(), copy.toString());
      copies.add(copy);
    }
    return () -> {
      start(node, pool.take());
      process(node).awaitReply();
    };
  }

  private Repair pause(int node) throws IOException, InterruptedException {
    signal(node, "STOP");
    return () -> signal(node, "CONT");
  }

  private void signal(int node, String name) throws IOException, InterruptedException {
    network.run("sh", "-c", "kill -" + name + " " + process(node).pid());
    record(node, "SIG" + name);
  }

  /** Cuts a node off from one or all others. Each end may notice, or keep a dead connection. */
  private Repair partition(int node) throws IOException, InterruptedException {
    List<Integer> others = random.nextInt(3) == 0
        ? List.of((node + 1 + random.nextInt(size - 1)) % size)
        : IntStream.range(0, size).filter(other -> other != node).boxed().toList();
    record(node, "partition " + others.stream().map(FaultSchedule::host).toList());
    List<List<Integer>> routes = others.stream()
        .flatMap(other -> Stream.of(List.of(node, other), List.of(other, node)))
        .toList();
    for (List<Integer> route : routes) {
      if (cuts.merge(route, 1, Integer::sum) == 1) {
        network.setDropping(host(route.get(0)), host(route.get(1)), true);
      }
    }
    for (List<Integer> route : routes) {
      if (random.nextInt(4) > 0 && processes.containsKey(route.get(0))) {
        process(route.get(0)).send("disconnect " + address(route.get(1)));
      }
    }
    return () -> {
      record(node, "heal");
      for (List<Integer> route : routes) {
        if (cuts.merge(route, -1, Integer::sum) == 0) {
          network.setDropping(host(route.get(0)), host(route.get(1)), false);
        }
      }
    };
  }

  private void awaitConvergence(Duration timeout) throws IOException, InterruptedException {
    sendToAll("quiet");
    record(0, "faults-ended");
    for (int i = 0; i < copies.size(); i++) {
      process(i % size).send("audit " + copies.get(i));
    }
    long since = System.nanoTime();
    Set<Violation> seen = new HashSet<>();
    // Twice in a row, because an audit may still be adding to what is known to be stored.
    for (int passed = 0; passed < 2 && System.nanoTime() - since < timeout.toNanos(); ) {
      sendToAll("table");
      runFor(400);
      List<Violation> violations = HistoryChecker.check(List.copyOf(history));
      if (seen.addAll(violations.stream().filter(FaultSchedule::mayHeal).toList())) {
        since = System.nanoTime(); // something has moved, and a slow machine is no fault
      }
      boolean isPending = violations.stream().anyMatch(FaultSchedule::mayHeal);
      passed = isPending ? 0 : passed + 1;
    }
  }

  private static boolean mayHeal(Violation violation) {
    return violation.rule() == HistoryChecker.Rule.NOT_CONVERGED
        || violation.rule() == HistoryChecker.Rule.LOST_ACK; // its audit may still run
  }

  private void sendToAll(String command) throws IOException {
    for (NodeProcess process : processes.values()) {
      process.send(command);
    }
  }

  private NodeProcess process(int node) {
    return requireNonNull(processes.get(node));
  }

  private void record(int node, String event) {
    history.add(HistoryEvent.parse(
        (System.nanoTime() - begunNanos) / 1_000_000 + " " + address(node) + " " + event));
    if (event.startsWith("crashed")) {
      crashed.countDown();
    }
  }

  private static String host(int node) {
    return "127.0.0." + (10 + node);
  }

  /** The port is free, because the namespace is new. */
  private static String address(int node) {
    return host(node) + ":4130";
  }
}
