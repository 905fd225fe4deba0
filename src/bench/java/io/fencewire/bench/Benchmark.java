package io.fencewire.bench;

import ch.qos.logback.classic.Level;
import ch.qos.logback.classic.Logger;
import io.vertx.core.json.JsonObject;
import java.io.IOException;
import java.lang.management.CompilationMXBean;
import java.lang.management.ManagementFactory;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.concurrent.Callable;
import java.util.function.Supplier;
import org.slf4j.LoggerFactory;
import picocli.CommandLine;
import picocli.CommandLine.Command;
import picocli.CommandLine.Option;

/**
 * Times whole networks in one process: Fencewire's nodes beside plain sockets, in turns, so that a
 * busy machine meets all of them alike. Ratios between the columns count; the figures themselves
 * change from machine to machine.
 */
@Command(
    name = "benchmarks",
    mixinStandardHelpOptions = true,
    description = "Times 50 Fencewire nodes beside plain sockets.")
public final class Benchmark implements Callable<Integer> {
  /** Warmed up is who leaves the compiler no more than this share of the time. */
  private static final double COMPILING = 0.1;

  private static final int WARM_UPS = 10;

  @Option(names = "--nodes", description = "Nodes of each network (default: ${DEFAULT-VALUE})")
  private int nodes = 50;

  @Option(names = "--rounds", description = "Rounds; medians are shown (default: ${DEFAULT-VALUE})")
  private int rounds = 3;

  @Option(
      names = "--seconds",
      description = "Length of each measurement (default: ${DEFAULT-VALUE})")
  private double seconds = 3;

  @Option(names = "--size", description = "Bytes of a payload (default: ${DEFAULT-VALUE})")
  private int size = 1024;

  @Option(
      names = "--outstanding",
      description = "Payloads under way when saturated (default: ${DEFAULT-VALUE})")
  private int outstanding = 512;

  @Option(
      names = "--only",
      split = ",",
      description = "Of star, flood, plain, disk, tls, members and ten, these alone")
  private List<String> only = List.of("star", "flood", "plain", "disk", "tls", "members", "ten");

  @Option(names = "--report", description = "Writes all figures as JSON into this file")
  private Path report;

  private final Map<String, Map<String, List<Double>>> figures = new LinkedHashMap<>();

  /** Runs it. */
  public static void main(String[] args) {
    ((Logger) LoggerFactory.getLogger("io.fencewire")).setLevel(Level.WARN);
    System.exit(new CommandLine(new Benchmark()).execute(args));
  }

  @Override
  public Integer call() throws Exception {
    Map<String, Supplier<Network>> networks = new LinkedHashMap<>();
    networks.put("star", () -> new RawSockets(true));
    networks.put("flood", () -> new RawSockets(false));
    networks.put("plain", () -> new FencewireNodes("plain", 8));
    networks.put("disk", () -> new FencewireNodes("plain", 8, true));
    networks.put("tls", () -> new FencewireNodes("tls", 8));
    networks.put("members", () -> new FencewireNodes("tls", 8).invited());
    networks.put("ten", () -> new FencewireNodes("plain", 8));
    networks.keySet().retainAll(only);
    for (int round = 0; round <= rounds; round++) { // the first one warms up
      for (Map.Entry<String, Supplier<Network>> each : networks.entrySet()) {
        System.err.printf("round %d of %d: %s%n", round, rounds, each.getKey());
        measure(each.getKey(), each.getValue().get(), round > 0);
      }
    }
    if (only.contains("plain")) {
      measureIdle();
    }
    System.out.print(table());
    System.out.print(Target.table(this::median));
    if (report != null) {
      Files.writeString(report, json().encodePrettily());
    }
    return 0;
  }

  private void measure(String name, Network network, boolean counts) throws Exception {
    int count = name.equals("ten") ? 10 : nodes;
    Load load = new Load(count, size);
    network.start(count, load);
    try {
      warmUp(load, network);
      note(counts, name, "saturated", load.saturated(network, outstanding, seconds));
      note(counts, name, "paced", load.paced(network, 20, seconds));
      if (counts && name.equals("plain") && network instanceof FencewireNodes ours) {
        note(true, name, "unrest", load.unrest(ours, Math.min(20, count), 20, 4 * seconds));
      }
    } finally {
      network.stop();
    }
  }

  /** Keeps it busy until the JVM has compiled most of what it does, but not for ever. */
  private void warmUp(Load load, Network network) throws InterruptedException {
    CompilationMXBean compiler = ManagementFactory.getCompilationMXBean();
    double quiet = COMPILING * seconds * 1_000;
    int times = 0;
    long before;
    do {
      before = compiler.getTotalCompilationTime();
      load.saturated(network, outstanding, seconds);
      times++;
    } while (compiler.getTotalCompilationTime() - before > quiet && times < WARM_UPS);
  }

  /** Nodes with ten links each that have nothing to say, once the JVM has compiled what they do. */
  private void measureIdle() throws Exception {
    System.err.println("nobody says anything");
    FencewireNodes network = new FencewireNodes("plain", 5);
    Load load = new Load(nodes, size);
    network.start(nodes, load);
    try {
      warmUp(load, network);
      note(true, "plain", "idle", Load.idle(seconds));
    } finally {
      network.stop();
    }
  }

  private void note(boolean counts, String network, String phase, Map<String, Double> measured) {
    if (counts) {
      System.err.print("  " + phase + ":");
      measured.forEach(
          (figure, value) -> System.err.printf(Locale.ROOT, " %s %.2f", figure, value));
      System.err.println();
      measured.forEach((figure, value) -> figures
          .computeIfAbsent(phase + " " + figure, none -> new LinkedHashMap<>())
          .computeIfAbsent(network, none -> new ArrayList<>())
          .add(value));
    }
  }

  private static double median(List<Double> values) {
    return values.stream().sorted().toList().get(values.size() / 2);
  }

  /** The median of one figure; not a number if it was not measured. */
  private double median(String network, String figure) {
    List<Double> values = figures.getOrDefault(figure, Map.of()).get(network);
    return values == null ? Double.NaN : median(values);
  }

  private String table() {
    StringBuilder table = new StringBuilder();
    table.append(String.format(Locale.ROOT, "%-36s", "medians of " + rounds + " rounds"));
    only.forEach(name -> table.append(String.format(Locale.ROOT, "%12s", name)));
    figures.forEach((figure, byNetwork) -> {
      table.append(String.format(Locale.ROOT, "%n%-36s", figure.replace('_', ' ')));
      only.forEach(name -> table.append(
          byNetwork.containsKey(name)
              ? String.format(Locale.ROOT, "%12.2f", median(byNetwork.get(name)))
              : " ".repeat(12)));
    });
    return table.append(System.lineSeparator()).toString();
  }

  private JsonObject json() throws IOException {
    JsonObject all = new JsonObject()
        .put("nodes", nodes)
        .put("payload_bytes", size)
        .put("outstanding", outstanding)
        .put("processors", Runtime.getRuntime().availableProcessors())
        .put("java", System.getProperty("java.version"))
        .put("load", Files.readString(Path.of("/proc/loadavg")).trim());
    figures.forEach((figure, byNetwork) -> all.put(figure.replace(' ', '.'), byNetwork));
    return all;
  }
}
