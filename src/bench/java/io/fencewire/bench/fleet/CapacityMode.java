package io.fencewire.bench.fleet;

import static io.fencewire.bench.fleet.FleetCondition.until;
import static io.fencewire.bench.fleet.FleetSettings.WAIT_SECONDS;
import static java.util.concurrent.TimeUnit.SECONDS;

import io.fencewire.bench.fleet.FleetMeter.Measure;
import io.vertx.core.json.JsonObject;
import java.io.IOException;
import java.io.Writer;
import java.nio.file.Files;
import java.util.DoubleSummaryStatistics;
import java.util.List;
import java.util.Objects;
import java.util.regex.Pattern;
import java.util.stream.Stream;

/** The modes {@code capacity} and {@code nats-capacity}: how many single messages a hub acknowledges in a second. */
final class CapacityMode {
  private static final int UNLIMITED = 1_000_000;
  private static final int STEP_SECONDS = FleetSettings.number("WINDOW", 10);
  private static final int RUN_MILLIS = 50;
  private static final int PAUSE_MILLIS = 150;

  /** The milliseconds of a pause in the JVM's GC log, or of the two pauses of a cycle in Go's. */
  private static final Pattern GC_PAUSE =
      Pattern.compile("Pause .* ([\\d.]+)ms|([\\d.]+)\\+[\\d.]+\\+([\\d.]+) ms clock");

  private final FleetSettings settings;
  private final FleetLauncher launcher;
  private final FleetMeter meter;
  private final FleetProcess edges;
  private final String invitation;
  private final FleetProcess hub;

  CapacityMode(FleetSettings settings, FleetLauncher launcher, FleetMeter meter) throws Exception {
    this.settings = settings;
    this.launcher = launcher;
    this.meter = meter;
    edges = launcher.startAgent("edges", (500 + 3 * settings.size()) + "m");
    invitation = edges.ask("create", FleetLauncher.ADDRESSES.get(0)).toString();
    hub = launcher.startHub(0, invitation, false);
  }

  void run() throws Exception {
    join();
    step("warm", UNLIMITED, FleetSettings.number("WARM", settings.isNats() ? 10 : 90));
    pin(hub, FleetSettings.text("HUB_CPUS", "0"));
    pin(
        edges,
        FleetSettings.text("EDGE_CPUS", "1-" + (Runtime.getRuntime().availableProcessors() - 1)));
    for (String rate :
        FleetSettings.text("RATES", "500,1000,2000,unlimited,saturated").split(",")) {
      switch (rate) {
        case "unlimited", "saturated" -> step(rate, UNLIMITED, 2 * STEP_SECONDS);
        default -> step("rate" + rate, Integer.parseInt(rate), STEP_SECONDS);
      }
    }
    checkStored();
  }

  private void join() throws Exception {
    if (settings.isNats()) {
      edges.ask("node", "{}"); // creates the stream
    }
    try (Measure line = meter.begin("join")) {
      line.per("edge", settings.size());
      for (int number = 0; number < settings.size(); number++) {
        awaitAuthors(number - 30);
        JsonObject keys = FleetLauncher.behindNat(
            "edge" + number,
            FleetLauncher.edgeHost(number),
            invitation,
            1,
            FleetLauncher.ADDRESSES.subList(0, 1),
            FleetLauncher.edgeKeys());
        if (!FleetSettings.isSet("DIRECTORIES")) {
          keys.remove("storage");
        }
        edges.ask("author", keys);
      }
      awaitAuthors(settings.size());
    }
  }

  private void awaitAuthors(int count) throws Exception {
    if (!until(() -> edges.count("started") >= count, WAIT_SECONDS, 20)) {
      throw new IOException("fewer than " + count + " authors have joined: " + edges.counts());
    }
  }

  private static void pin(FleetProcess process, String cpus) throws IOException {
    FleetLauncher.output(List.of("taskset", "-acp", cpus, String.valueOf(process.pid())));
  }

  private void step(String name, int rate, int seconds) throws Exception {
    edges.ask("rate", rate);
    SECONDS.sleep(2);
    int logged = Files.readString(hub.log()).length();
    try (Measure line = meter.begin(name)) {
      long copiedBefore = edges.count("copied");
      double cpuBefore = hub.cpuMillis();
      double begun = line.seconds();
      double paused = 0;
      if (name.equals("saturated")) {
        paused = throttleHub(line, seconds);
      } else {
        SECONDS.sleep(seconds);
        putGcPauses(line, Files.readString(hub.log()).substring(logged));
      }
      long copied = edges.count("copied") - copiedBefore;
      double cpuMillis = hub.cpuMillis() - cpuBefore;
      double running = line.seconds() - begun - paused;
      line.put("hub_running_s", running)
          .put("messages_per_s", Math.round(copied / running))
          .put("hub_cpu_us_per_message", Math.round(1_000 * cpuMillis / Math.max(1, copied)))
          .put("hub_busy_cores", cpuMillis / 1_000 / running)
          .put("rss_kib", hub.rssKib());
    }
  }

  private static void putGcPauses(Measure line, String log) {
    DoubleSummaryStatistics millis = GC_PAUSE
        .matcher(log)
        .results()
        .flatMap(match -> Stream.of(match.group(1), match.group(2), match.group(3)))
        .filter(Objects::nonNull)
        .mapToDouble(Double::parseDouble)
        .summaryStatistics();
    line.put("gc_pauses", millis.getCount())
        .put("gc_ms", millis.getSum())
        .put("gc_max_ms", Math.max(0, millis.getMax()));
  }

  /**
   * Suspends the hub again and again, so that the authors keep ahead of it even on a small machine.
   * Returns for how many seconds it was suspended.
   */
  private double throttleHub(Measure line, int seconds) throws Exception {
    Process shell = new ProcessBuilder("sh", "-e").start();
    double paused = 0;
    try (Writer commands = shell.outputWriter()) {
      while (line.seconds() < seconds) {
        commands.append("kill -STOP " + hub.pid() + "\n").flush();
        double since = line.seconds();
        Thread.sleep(PAUSE_MILLIS);
        paused += line.seconds() - since;
        commands.append("kill -CONT " + hub.pid() + "\n").flush();
        Thread.sleep(RUN_MILLIS);
      }
    }
    return paused;
  }

  /** Kills the hub after its last acknowledgement. The authors end before it starts again, so they can't repair a loss. */
  private void checkStored() throws Exception {
    edges.ask("rest");
    until(
        () -> edges.count("copied", "copied_failed") == edges.count("copied_sent"),
        WAIT_SECONDS,
        10);
    hub.kill();
    long acknowledged = edges.count("copied");
    long sent = edges.count("copied_sent");
    edges.kill();
    launcher.startHub(0, invitation, false);
    long stored = settings.isNats()
        ? ((Number) launcher.startAgent("backend", "").ask("stored")).longValue()
        : FleetMeter.sum(
            "\"topic\":\"orders\"[^}]*?\"messages\":(\\d+)",
            FleetLauncher.admin("/api/v1/topics").replaceAll("\\s", ""));
    meter.show(
        "total", JsonObject.of("published", sent, "acknowledged", acknowledged, "stored", stored));
    if (stored < acknowledged) {
      throw new IOException(
          "the hub has stored " + stored + " of " + acknowledged + " acknowledged messages");
    }
  }
}
