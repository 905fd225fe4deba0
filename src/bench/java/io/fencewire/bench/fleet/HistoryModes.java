package io.fencewire.bench.fleet;

import static io.fencewire.bench.fleet.FleetCondition.until;
import static io.fencewire.bench.fleet.FleetSettings.WAIT_SECONDS;
import static java.util.concurrent.TimeUnit.SECONDS;

import io.fencewire.bench.fleet.FleetMeter.Measure;
import io.vertx.core.json.JsonObject;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.regex.Pattern;
import java.util.stream.Stream;

/** The modes that measure the cost of the past, in an open network. */
record HistoryModes(FleetSettings settings, FleetLauncher launcher, FleetMeter meter) {
  private static final Pattern COMPLETE = Pattern.compile("[cC]omplete\"\\s*:\\s*true");

  private static List<Path> files(String node) throws IOException {
    try (Stream<Path> all = Files.list(Path.of(node, "messages"))) {
      return all.toList();
    }
  }

  private static long bytes(String node, String suffix) throws IOException {
    return files(node).stream()
        .filter(file -> file.toString().endsWith(suffix))
        .mapToLong(file -> file.toFile().length())
        .sum();
  }

  private static boolean isTableComplete() throws IOException {
    return COMPLETE.matcher(FleetLauncher.admin("/api/v1/tables")).find();
  }

  /** Each past run has published one order and one of 100 prices. All of it is read, and then expires. */
  void age() throws Exception {
    launcher.writeHistory("hub");
    FleetLauncher.output(List.of("cp", "-a", "hub", "backend"));
    Files.deleteIfExists(Path.of("backend/messages/store.state"));
    FleetProcess backend = launcher.startAgent("backend", "2g");
    FleetProcess edges = launcher.startAgent("edges", "4g");
    FleetProcess hub;
    try (Measure line = meter.begin("read")) {
      FleetCondition read = backend.expect("read", settings.size());
      hub = launcher.startHub(0, "", false);
      startReader(backend, false);
      line.put("done", until(() -> read.holds() && isTableComplete(), 2L * WAIT_SECONDS, 1_000));
    }
    showState("stored", hub, backend);
    backend.ask("close");
    launcher.stop(backend);
    launcher.stop(hub);
    try (Measure line = meter.begin("restart")) {
      backend = launcher.startAgent("backend", "2g");
      hub = launcher.startHub(0, "", true);
      startReader(backend, true);
      line.put("done", until(HistoryModes::isTableComplete, WAIT_SECONDS, 1_000));
    }
    showState("expired", hub, backend);
    launcher.stop(backend);
    joinTwice(hub, edges);
  }

  private void startReader(FleetProcess backend, boolean expires) throws IOException {
    JsonObject storage = launcher.storage("backend", expires);
    storage.remove("tables");
    backend.ask("node", FleetLauncher.behindNat("backend", "127.0.0.2", "", 1, List.of(), storage));
    backend.ask("read", "billing");
  }

  private void showState(String name, FleetProcess hub, FleetProcess backend) throws IOException {
    meter.show(
        name,
        JsonObject.of("hub_heap_kib", meter.heapKib(hub, name))
            .put("backend_heap_kib", meter.heapKib(backend, name))
            .put("segments", bytes("hub", ".log"))
            .put("store_state", bytes("hub", "store.state"))
            .put("table_file", bytes("hub", ".table"))
            .put("reader_file", bytes("backend", ".reader")));
  }

  private void joinTwice(FleetProcess hub, FleetProcess edges) throws Exception {
    int count = FleetSettings.number("EDGES", 2);
    long hubKib = meter.heapKib(hub, "alone");
    long edgesKib = meter.heapKib(edges, "empty");
    join("join", edges, count);
    meter.show(
        "memory",
        JsonObject.of("hub_kib_per_edge", (double) (meter.heapKib(hub, "edges") - hubKib) / count)
            .put("edge_kib", (double) (meter.heapKib(edges, "full") - edgesKib) / count));
    edges.ask("close");
    join("rejoin", edges, count);
  }

  private void join(String name, FleetProcess edges, int count) throws Exception {
    try (Measure line = meter.begin(name)) {
      line.per("edge", count);
      FleetCondition tables = edges.expect("tables", count);
      for (int number = 0; number < count; number++) {
        FleetLauncher.startEdge(edges, number, "");
      }
      line.put("done", tables.await()).put("table_s", line.seconds());
      SECONDS.sleep(8);
    }
  }

  /** One real device starts many times, and publishes an order and a price each time. */
  void runs() throws Exception {
    FleetProcess hub = launcher.startHub(0, "", false);
    FleetProcess edges = launcher.startAgent("edges", "1g");
    for (int run = 1; run <= settings.size(); run++) {
      if (run == 2 || run == settings.size() / 10 || run == settings.size()) {
        try (Measure line = meter.begin("run" + run)) {
          runDevice(edges, 5);
          line.put("files", files("edge0").size())
              .put("copies_state", bytes("edge0", "copies.state"))
              .put("table_file", bytes("edge0", ".table"));
        }
        meter.show("memory", JsonObject.of("run", run, "hub_heap_kib", meter.heapKib(hub, "runs")));
      } else {
        runDevice(edges, 0);
      }
    }
  }

  private static void runDevice(FleetProcess edges, int seconds) throws Exception {
    FleetCondition started = edges.expect("started", 1);
    FleetCondition copied = edges.expect("copied", 1);
    FleetLauncher.startEdge(edges, 0, "");
    started.await(10);
    edges.ask("prices", 1);
    edges.ask("publish");
    copied.await(10);
    SECONDS.sleep(seconds);
    edges.ask("close");
  }

  /** Megabytes of orders. The node has the hub's storage settings, and is embedded so that it can read. */
  void store() throws Exception {
    launcher.writeHistory("store");
    long seconds =
        HistoryWriter.batchesIn(settings.size()) * HistoryWriter.ORDER_INTERVAL_MILLIS / 1_000;
    meter.show(
        "folder",
        JsonObject.of("segments", bytes("store", ".log"))
            .put("indexes", bytes("store", ".idx"))
            .put("hours", seconds / 3_600.0));
    Measure start = meter.begin("start");
    FleetProcess node = launcher.startAgentAsHub("store");
    node.ask("node", launcher.storage("store", false));
    start.close();
    meter.show("memory", JsonObject.of("heap_kib", meter.heapKib(node, "started")));
    try (Measure line = meter.begin("last10")) {
      FleetCondition caughtUp = node.expect("caught_up", 1);
      node.ask("replay", 10);
      line.put("done", caughtUp.await(20));
    }
    node.ask("read", "billing", "now");
    SECONDS.sleep(2);
    try (Measure line =
        meter.begin("seek")) { // to the middle of the history, until the first message
      FleetCondition read = node.expect("read", 1);
      node.ask("seek", "billing", seconds / 2);
      line.put("done", read.await(20));
    }
    Measure backlog = meter.begin("backlog");
    SECONDS.sleep(10);
    backlog.close();
  }
}
