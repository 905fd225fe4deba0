package io.fencewire.bench.growth;

import static io.fencewire.bench.growth.ProcessMeter.cpuMillis;
import static io.fencewire.bench.growth.ProcessMeter.heapKibibytes;

import ch.qos.logback.classic.Level;
import ch.qos.logback.classic.Logger;
import io.fencewire.FencewireOptions;
import java.io.IOException;
import java.util.ArrayList;
import java.util.List;
import java.util.Locale;
import java.util.function.BiFunction;
import org.slf4j.LoggerFactory;

/** Runs each job at a usual size and at ten times that, and prints the costs with their ratios. */
public final class GrowthBenchmark {
  private static final int IDLE_SECONDS = 3;

  private record GrowthDimension(
      String name, int size, BiFunction<HubNetwork, Integer, GrowthJob> job) {}

  private static final List<GrowthDimension> DIMENSIONS = List.of(
      new GrowthDimension("topics", 1_000, GrowthJob.TopicJob::new),
      new GrowthDimension("authors", 20, GrowthJob.AuthorJob::new),
      new GrowthDimension("restarts", 10, GrowthJob.RestartJob::new),
      new GrowthDimension("readers", 100, GrowthJob.ReaderJob::new),
      new GrowthDimension("keys", 10_000, GrowthJob.KeyJob::new),
      new GrowthDimension("members", 5, GrowthJob.MemberJob::new));

  private GrowthBenchmark() {}

  /** Takes the parts to run, such as {@code topics} or {@code topics=500}; else runs all. */
  public static void main(String[] args) throws IOException {
    for (String name : List.of(Logger.ROOT_LOGGER_NAME, "io.fencewire")) {
      ((Logger) LoggerFactory.getLogger(name)).setLevel(Level.ERROR);
    }
    System.out.println("| job | work, ms | restart, ms | newcomer, ms | idle, ms a second"
        + " | heap, KiB | heap after the restart | disk, KiB |");
    System.out.println("|---|--:|--:|--:|--:|--:|--:|--:|");
    List<String> parts = new ArrayList<>(List.of(args));
    if (parts.isEmpty()) {
      DIMENSIONS.forEach(dimension -> parts.add(dimension.name()));
      parts.addAll(List.of("release", "limits"));
    }
    boolean hasFailed = false;
    for (String part : parts) {
      try {
        run(part);
      } catch (Exception problem) {
        hasFailed = true;
        System.out.println(part + " FAILED");
        problem.printStackTrace(System.out);
      }
    }
    System.exit(hasFailed ? 1 : 0);
  }

  private static void run(String part) throws IOException {
    String[] words = part.split("=", -1);
    switch (words[0]) {
      case "release" -> ReleaseProbe.run(size(words, 10_000));
      case "limits" -> LimitProbe.run();
      default -> compare(words);
    }
  }

  private static int size(String[] words, int usual) {
    return words.length > 1 ? Integer.parseInt(words[1]) : usual;
  }

  private static void compare(String[] words) throws IOException {
    GrowthDimension dimension = DIMENSIONS.stream()
        .filter(one -> one.name().equals(words[0]))
        .findFirst()
        .orElseThrow(() -> new IllegalArgumentException("there is no part '" + words[0] + "'"));
    int size = size(words, dimension.size());
    measure(dimension, size); // the JIT's warm-up
    double[] usual = measure(dimension, size);
    print("%,d %s", size, dimension.name(), "%,.0f", usual);
    double[] tenfold = measure(dimension, 10 * size);
    print("%,d %s", 10 * size, dimension.name(), "%,.0f", tenfold);
    double[] ratios = new double[usual.length];
    for (int i = 0; i < ratios.length; i++) {
      ratios[i] = tenfold[i] / usual[i];
    }
    print("ratio", size, "", "**%.1f**", ratios);
  }

  /** The heap is what the hub holds beyond an empty one. Idle is the hub with the newcomer. */
  private static double[] measure(GrowthDimension dimension, int size) throws IOException {
    try (HubNetwork net = new HubNetwork()) {
      GrowthJob job = dimension.job().apply(net, size);
      net.startHub();
      double empty = heapKibibytes();
      double work = cpuMillis(job::work);
      net.pause(1_500); // until offsets and other nodes' messages are written
      double heap = heapKibibytes() - empty;
      double restart = cpuMillis(() -> {
        job.closeAll();
        net.closeHub();
      });
      double disk = net.diskKibibytes();
      restart += cpuMillis(() -> {
        net.startHub();
        job.resume();
      });
      double restartedHeap = heapKibibytes() - empty;
      FencewireOptions options = job.newcomer();
      double newcomer = cpuMillis(() -> job.replay(net.join(options)));
      net.pause(1_500);
      double idle = cpuMillis(() -> net.pause(IDLE_SECONDS * 1_000L)) / IDLE_SECONDS;
      return new double[] {work, restart, newcomer, idle, heap, restartedHeap, disk};
    }
  }

  private static void print(String label, int size, String name, String format, double[] cells) {
    StringBuilder row = new StringBuilder("| " + String.format(Locale.ROOT, label, size, name));
    for (double cell : cells) {
      row.append(" | ").append(String.format(Locale.ROOT, format, cell));
    }
    System.out.println(row + " |");
  }
}
