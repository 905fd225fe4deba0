package io.fencewire.bench.fleet;

import io.vertx.core.json.JsonArray;
import io.vertx.core.json.JsonObject;
import java.io.IOException;
import java.lang.management.ManagementFactory;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.Collections;
import java.util.HashMap;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.function.ToLongFunction;
import java.util.regex.Pattern;
import java.util.stream.Collectors;

/** Measures traffic, CPU time, heap and counters, and prints them as {@code key=value}. */
final class FleetMeter {
  private final FleetSettings settings;
  private final FleetLauncher launcher;

  FleetMeter(FleetSettings settings, FleetLauncher launcher) {
    this.settings = settings;
    this.launcher = launcher;
  }

  /** The sum of the first group of all matches. */
  static long sum(String pattern, String text) {
    return Pattern.compile(pattern)
        .matcher(text)
        .results()
        .mapToLong(match -> Long.parseLong(match.group(1)))
        .sum();
  }

  /** All bytes on loopback, with TCP/IP headers. Each packet is to or from a hub. */
  static long wireBytes() throws IOException {
    return sum("lo:\\s*(\\d+)", Files.readString(Path.of("/proc/net/dev")));
  }

  /** After a full GC. For Go this includes the goroutines' stacks. */
  long heapKib(FleetProcess process, String label) throws IOException {
    long bytes = settings.isNats()
        ? sum(
            "# (?:HeapAlloc|Stack) = (\\d+)",
            FleetLauncher.get(6060, "/debug/pprof/heap?gc=1&debug=1", ""))
        : ((Number) process.ask("heap", process.name + "-" + label + ".histogram")).longValue();
    return bytes / 1024;
  }

  void show(String measure, JsonObject figures) {
    JsonObject line = JsonObject.of(
            "mode", settings.mode(), "size", settings.size(), "measure", measure)
        .mergeIn(figures)
        .put("load", ManagementFactory.getOperatingSystemMXBean().getSystemLoadAverage());
    System.out.println(line.stream()
        .map(one -> one.getKey() + "=" + text(one.getValue()))
        .collect(Collectors.joining(" ")));
  }

  private static String text(Object value) {
    if (value instanceof Boolean flag) {
      return flag ? "True" : "False";
    }
    return value instanceof Double number
        ? String.format(Locale.ROOT, number < 1 ? "%.3f" : "%.2f", number).replaceFirst("0$", "")
        : value.toString();
  }

  private List<FleetProcess> agents() {
    return launcher.running().stream().filter(one -> !one.isHub()).toList();
  }

  Measure begin(String name) throws IOException {
    return new Measure(name);
  }

  /** Prints what has changed between its start and its close. */
  final class Measure implements AutoCloseable {
    private final String name;
    private final List<FleetProcess> profiled = new ArrayList<>();
    private final Map<FleetProcess, JsonObject> counts = new HashMap<>();
    private final Map<FleetProcess, Double> cpuMillis = new HashMap<>();
    private final Map<FleetProcess, Double> loopMillis = new HashMap<>();
    private final JsonObject extra = new JsonObject();
    private final long bytes;
    private final long begun;
    private String unit = "";
    private ToLongFunction<JsonObject> units = events -> 1;

    private Measure(String name) throws IOException {
      this.name = name;
      for (FleetProcess one : launcher.running()) {
        profile(one);
      }
      takeLatencies();
      for (FleetProcess one : agents()) {
        counts.put(one, one.counts());
      }
      for (FleetProcess one : launcher.running()) {
        cpuMillis.put(one, one.cpuMillis());
        loopMillis.put(one, one.loopMillis());
      }
      bytes = wireBytes();
      begun = System.nanoTime();
    }

    /** Also prints the bytes and the hubs' CPU time for each of so many units. */
    void per(String unitName, long number) {
      unit = unitName;
      units = events -> number;
    }

    /** The same for each increment of a counter. */
    void per(String unitName, String counter) {
      unit = unitName;
      units = events -> events.getLong(counter, 1L);
    }

    /** Profiles a process from now on, if that is wanted. */
    void profile(FleetProcess process) throws IOException {
      if (JvmProfiler.isWanted(process.name, name)) {
        process.ask("record");
        profiled.add(process);
      }
    }

    Measure put(String key, Object value) {
      extra.put(key, value);
      return this;
    }

    double seconds() {
      return (System.nanoTime() - begun) / 1e9;
    }

    @Override
    public void close() throws IOException {
      JsonObject figures = JsonObject.of("s", seconds(), "bytes", wireBytes() - bytes);
      for (FleetProcess one : launcher.running()) {
        figures.put(
            one.name + "_cpu_ms", Math.round(one.cpuMillis() - cpuMillis.getOrDefault(one, 0.0)));
        if (one.isHub() && !settings.isNats()) {
          figures.put(
              one.name + "_loop_ms",
              Math.round(one.loopMillis() - loopMillis.getOrDefault(one, 0.0)));
        }
      }
      JsonObject events = events();
      for (String key : List.copyOf(figures.fieldNames())) {
        if (!unit.isEmpty() && (key.equals("bytes") || key.startsWith("hub"))) {
          figures.put(
              key + "_per_" + unit,
              figures.getDouble(key) / Math.max(1, units.applyAsLong(events)));
        }
      }
      List<Long> millis = takeLatencies();
      if (!millis.isEmpty()) {
        figures
            .put("p50_ms", millis.get(millis.size() / 2))
            .put("p99_ms", millis.get(millis.size() * 99 / 100));
      }
      show(name, figures.mergeIn(extra).mergeIn(events));
      saveFiles();
    }

    private JsonObject events() throws IOException {
      JsonObject events = new JsonObject();
      for (FleetProcess one : agents()) {
        JsonObject now = one.counts();
        for (String counter : now.fieldNames()) {
          long more = now.getLong(counter)
              - counts.getOrDefault(one, new JsonObject()).getLong(counter, 0L);
          if (more > 0) {
            events.put(counter, events.getLong(counter, 0L) + more);
          }
        }
      }
      return events;
    }

    private List<Long> takeLatencies() throws IOException {
      List<Long> millis = new ArrayList<>();
      for (FleetProcess one : agents()) {
        ((JsonArray) one.ask("millis")).forEach(value -> millis.add(((Number) value).longValue()));
      }
      Collections.sort(millis);
      return millis;
    }

    private void saveFiles() throws IOException {
      for (FleetProcess one : profiled) {
        one.ask("profile", one.name + "-" + name + ".profile");
      }
      if (FleetSettings.isSet("KEEP")
          && !settings.isNats()
          && launcher.running().stream().anyMatch(FleetProcess::isHub)) {
        try {
          Files.writeString(Path.of(name + ".metrics"), FleetLauncher.admin("/metrics"));
        } catch (IOException problem) {
          System.err.println("the hub gave no metrics after " + name + ": " + problem);
        }
      }
    }
  }
}
