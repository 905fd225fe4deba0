package io.fencewire.bench.failover;

import java.util.ArrayList;
import java.util.BitSet;
import java.util.List;
import java.util.Locale;
import java.util.concurrent.Executors;
import java.util.concurrent.ScheduledExecutorService;
import java.util.concurrent.ScheduledFuture;
import java.util.concurrent.TimeUnit;
import java.util.function.ToDoubleFunction;
import org.jspecify.annotations.Nullable;

/** Measures how long a consumer group pauses, and how much it repeats, when its server is ended: {@code PauseBenchmark NATS_SERVER ROUNDS}. */
public final class PauseBenchmark {
  private static final int PER_SECOND = 1_000;
  private static final long SETTLE_MILLIS = 5_000;

  private final BitSet handled = new BitSet();
  private long published;
  private long repeats;
  private long lastNanos;
  private long longestNanos;
  private volatile @Nullable Throwable failure;

  private PauseBenchmark() {}

  /** What one end of a server has cost. */
  private record Interruption(double seconds, long repeats) {}

  public static void main(String[] args) throws Exception {
    int rounds = Integer.parseInt(args[1]);
    System.out.printf(
        Locale.ROOT,
        "%-22s%-10s%-28s%s%n",
        "",
        "signal",
        "pause in s: median (range)",
        "repeats: median (range)");
    try {
      new PauseBenchmark().run("Fencewire, two hubs", new HubCluster(), rounds);
      new PauseBenchmark().run("NATS, three servers", new NatsCluster(args[0]), rounds);
    } catch (IllegalStateException problem) {
      System.out.println("failed: " + problem.getMessage());
      System.exit(1);
    }
    System.exit(0);
  }

  /** Only a new message ends a pause. */
  private synchronized void handle(long number) {
    if (handled.get((int) number)) {
      repeats++;
    } else {
      handled.set((int) number);
      long now = System.nanoTime();
      longestNanos = Math.max(longestNanos, now - lastNanos);
      lastNanos = now;
    }
  }

  private synchronized long nextNumber() {
    return published++;
  }

  private synchronized long published() {
    return published;
  }

  private synchronized boolean hasHandled(long count) {
    if (failure != null) {
      throw new IllegalStateException("a publish has failed: " + failure, failure);
    }
    return handled.nextClearBit(0) >= count;
  }

  private synchronized Interruption takeInterruption() {
    Interruption result = new Interruption(longestNanos / 1e9, repeats);
    longestNanos = 0;
    repeats = 0;
    return result;
  }

  /** Waits until all that is published after a further few seconds is handled. */
  private void settle() throws Exception {
    Thread.sleep(SETTLE_MILLIS);
    long count = published();
    MachineProcess.await("the first " + count + " messages are handled", () -> hasHandled(count));
  }

  private void run(String name, GroupCluster cluster, int rounds) throws Exception {
    cluster.start(this::handle);
    ScheduledExecutorService clock = Executors.newSingleThreadScheduledExecutor();
    ScheduledFuture<?> load =
        clock.scheduleAtFixedRate(() -> publishSome(cluster), 0, 10, TimeUnit.MILLISECONDS);
    for (boolean isKill : List.of(true, false)) {
      List<Interruption> all = new ArrayList<>();
      for (int round = 0; round < rounds; round++) {
        settle();
        settle();
        MachineProcess server = cluster.deliveringServer();
        takeInterruption();
        server.end(isKill);
        settle();
        settle();
        all.add(takeInterruption());
        cluster.restart(server);
      }
      System.out.printf(
          Locale.ROOT,
          "%-22s%-10s%-28s%s%n",
          name,
          isKill ? "SIGKILL" : "SIGTERM",
          summary(all, Interruption::seconds, "%.1f"),
          summary(all, Interruption::repeats, "%.0f"));
    }
    load.cancel(false);
    clock.shutdown();
    settle();
    cluster.stop();
  }

  private void publishSome(GroupCluster cluster) {
    for (int left = PER_SECOND / 100; left > 0; left--) {
      cluster.publish(nextNumber()).exceptionally(problem -> {
        failure = problem;
        return null;
      });
    }
  }

  private static String summary(
      List<Interruption> all, ToDoubleFunction<Interruption> figure, String format) {
    double[] sorted = all.stream().mapToDouble(figure).sorted().toArray();
    return String.format(
        Locale.ROOT,
        "F (F to F)".replace("F", format),
        sorted[sorted.length / 2],
        sorted[0],
        sorted[sorted.length - 1]);
  }
}
