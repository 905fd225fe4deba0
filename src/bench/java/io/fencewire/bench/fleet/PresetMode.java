package io.fencewire.bench.fleet;

import static io.fencewire.bench.fleet.FleetCondition.until;
import static io.fencewire.bench.fleet.FleetSettings.HUBS;
import static io.fencewire.bench.fleet.FleetSettings.WAIT_SECONDS;
import static io.fencewire.bench.fleet.FleetSettings.WINDOW_SECONDS;
import static java.util.concurrent.TimeUnit.SECONDS;

import io.fencewire.bench.fleet.FleetMeter.Measure;
import io.vertx.core.json.JsonObject;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;

/** The mode {@code presets}: the layout that the manual recommends, with real or thin devices. */
final class PresetMode {
  private static final int JOINING_MAX = 60;
  private static final boolean HAS_GROUP = FleetSettings.number("GROUP", HUBS - 1) > 0;

  private final FleetLauncher launcher;
  private final FleetMeter meter;
  private final int size;
  private final FleetProcess backend;
  private final FleetProcess devices;
  private final String hubInvitation;
  private final List<FleetProcess> hubs = new ArrayList<>();
  private final List<Process> busy = new ArrayList<>();
  private long capacity;

  PresetMode(FleetSettings settings, FleetLauncher launcher, FleetMeter meter) throws IOException {
    this.launcher = launcher;
    this.meter = meter;
    size = settings.size();
    backend = launcher.startDeviceAgent("backend", "1g");
    devices = FleetSettings.text("DEVICES", "thin").equals("thin")
        ? launcher.startThinDevices()
        : launcher.startDeviceAgent("edges", (500 + 5 * size) + "m");
    hubInvitation =
        backend.ask("create", String.join(",", FleetLauncher.ADDRESSES)).toString();
  }

  void run() throws Exception {
    for (int index = 0; index < HUBS; index++) {
      hubs.add(launcher.startPresetHub(index, hubInvitation, HAS_GROUP));
    }
    devices.ask(
        "network",
        backend.ask("invite", "device"),
        String.join(",", FleetLauncher.ADDRESSES),
        size);
    if (HAS_GROUP) {
      backend.ask("network", backend.ask("invite", "member"));
      backend.ask("consume");
    }
    join();
    for (String phase : FleetSettings.text("PHASES", "rate:500,restart:500").split(",")) {
      String[] words = phase.strip().split(":");
      int number = words.length > 1 ? Integer.parseInt(words[1]) : 0;
      int seconds = words.length > 2 ? Integer.parseInt(words[2]) : WINDOW_SECONDS;
      switch (words[0]) {
        case "rate" -> load("rate" + number, number, seconds);
        case "capacity" -> measureCapacity();
        case "overload" -> load("overload", number * capacity, seconds);
        case "busy" -> setBusyProcesses(number);
        case "restart" -> restart(number);
        case "kill" -> kill(number);
        case "memory" -> memory();
        case "", "none" -> {}
        default -> throw new IllegalArgumentException("PHASES: there is no phase '" + phase + "'");
      }
    }
    total();
  }

  private void join() throws Exception {
    try (Measure line = meter.begin("join")) {
      line.per("edge", size);
      for (int started = 0; started < size; ) {
        long mayStart = Math.min(size, devices.count("connects") + JOINING_MAX);
        while (started < mayStart) {
          devices.ask("device", started, FleetLauncher.edgeHost(started++));
        }
        Thread.sleep(25);
      }
      line.put("done", until(() -> devices.count("started") == size, WAIT_SECONDS, 50));
    }
  }

  private void load(String name, long rate, int seconds) throws Exception {
    devices.ask("rate", rate);
    SECONDS.sleep(2);
    long sentBefore = devices.count("copied_sent");
    long begun = System.nanoTime();
    long held = measureRate(name, seconds);
    if (name.equals("overload")) {
      long sent = devices.count("copied_sent") - sentBefore;
      long offered = Math.round(sent * 1e9 / (System.nanoTime() - begun));
      meter.show(
          "overload_ratio",
          JsonObject.of("offered_per_s", offered, "of_capacity", (double) held / capacity));
    }
    if (held < rate * 0.95) {
      try (Measure line = meter.begin("drain")) {
        line.put("done", drain());
      }
    }
  }

  private void measureCapacity() throws Exception {
    devices.ask("saturate");
    SECONDS.sleep(3);
    capacity = measureRate("capacity", WINDOW_SECONDS);
    drain();
  }

  /** Returns the acknowledged messages of a second. */
  private long measureRate(String name, int seconds) throws Exception {
    try (Measure line = meter.begin(name)) {
      line.per("message", "copied");
      long before = devices.count("copied");
      SECONDS.sleep(seconds);
      long rate = Math.round((devices.count("copied") - before) / line.seconds());
      line.put("messages_per_s", rate).put("rss_kib", hubs.get(0).rssKib());
      return rate;
    }
  }

  private boolean drain() throws Exception {
    devices.ask("rate", 0);
    return until(
        () -> devices.count("copied", "copied_failed") == devices.count("copied_sent"),
        WAIT_SECONDS,
        100);
  }

  private void setBusyProcesses(int count) throws IOException {
    while (busy.size() > count) {
      busy.remove(0).destroy();
    }
    while (busy.size() < count) {
      busy.add(new ProcessBuilder("sh", "-c", "while :; do :; done").start());
    }
  }

  /** Ends when each device has the copies of a message that it published during the outage. */
  private void restart(int rate) throws Exception {
    devices.ask("rate", rate);
    launcher.stop(hubs.get(0));
    FleetCondition flushed = devices.expect("flushed", size);
    FleetCondition hasInstance =
        backend.expect("instance_connects", HAS_GROUP && HUBS == 1 ? 1 : 0);
    long socketsBefore = acceptedSockets();
    try (Measure line = meter.begin("restart")) {
      line.per("edge", size);
      devices.ask("flush");
      hubs.set(0, launcher.startPresetHub(0, hubInvitation, HAS_GROUP));
      line.put("listens_s", line.seconds());
      line.profile(hubs.get(0));
      if (HAS_GROUP && HUBS == 1 && hasInstance.await(50)) {
        line.put("instance_s", line.seconds());
      }
      line.put("done", flushed.await(50));
      line.put("sockets_per_edge", (double) (acceptedSockets() - socketsBefore) / size);
    }
  }

  /** Kills the group's active hub. It ends when each device has a copy of a later message. */
  private void kill(int rate) throws Exception {
    if (hubs.size() < 2 || !HAS_GROUP) {
      throw new IllegalArgumentException("the phase 'kill' needs HUBS=2 and a group");
    }
    devices.ask("rate", rate);
    SECONDS.sleep(5);
    String self = new JsonObject(FleetLauncher.admin("/api/v1/node")).getString("identity");
    boolean isFirstActive = FleetLauncher.admin("/api/v1/groups")
        .replaceAll("\\s", "")
        .contains(self + "\",\"active\":true");
    FleetProcess victim = hubs.remove(isFirstActive ? 0 : 1);
    FleetCondition flushed = devices.expect("flushed", size);
    backend.ask("pause");
    victim.kill();
    launcher.stop(victim);
    long socketsBefore = acceptedSockets();
    try (Measure line = meter.begin("kill")) {
      devices.ask("flush");
      line.put("done", flushed.await(50)).put("moved_s", line.seconds());
      line.put("sockets", acceptedSockets() - socketsBefore);
      backend.expect("handled", 1).await(50);
      line.put("group_pause_ms", backend.ask("pause"));
    }
  }

  /** The connections that the kernel has accepted in this network namespace. */
  private static long acceptedSockets() throws IOException {
    List<List<String>> rows = Files.readAllLines(Path.of("/proc/net/snmp")).stream()
        .filter(row -> row.startsWith("Tcp:"))
        .map(row -> List.of(row.split(" ")))
        .toList();
    return Long.parseLong(rows.get(1).get(rows.get(0).indexOf("PassiveOpens")));
  }

  private void memory() throws IOException {
    for (FleetProcess hub : hubs) {
      meter.show(
          "memory",
          JsonObject.of(
              "of", hub.name, "rss_kib", hub.rssKib(), "heap_kib", meter.heapKib(hub, "full")));
    }
  }

  private void total() throws Exception {
    setBusyProcesses(0);
    drain();
    long sent = devices.count("started_sent", "copied_sent", "flushed_sent");
    JsonObject figures = JsonObject.of(
        "published", sent, "acknowledged", devices.count("started", "copied", "flushed"));
    if (HAS_GROUP) {
      until(() -> backend.count("handled") >= sent, WAIT_SECONDS, 200);
      figures.put("handled", backend.count("handled")).put("repeated", backend.count("repeated"));
    }
    meter.show("total", figures);
  }
}
