package io.fencewire.bench.fleet;

import static io.fencewire.bench.fleet.FleetCondition.until;
import static io.fencewire.bench.fleet.FleetSettings.HUBS;
import static io.fencewire.bench.fleet.FleetSettings.WAIT_SECONDS;
import static io.fencewire.bench.fleet.FleetSettings.WINDOW_SECONDS;
import static java.util.concurrent.TimeUnit.SECONDS;

import io.fencewire.bench.fleet.FleetMeter.Measure;
import io.vertx.core.json.JsonArray;
import io.vertx.core.json.JsonObject;
import java.io.IOException;
import java.util.ArrayList;
import java.util.List;
import java.util.stream.IntStream;

/** The modes {@code size}, {@code evicted} and {@code nats}: a fleet joins, and then runs through phases. */
final class FleetPhases {
  private static final String USUAL =
      "warm,idle,load,memory,update,commands,newcomer,requests,restart";
  private static final String EVICTED = "load,memory,expiry,load,newcomer,replay,memory";
  private static final int PRICES = 100;
  private static final int REQUESTS = 100;

  /** For the catalog reads that may follow a message. */
  private static final int SETTLE_SECONDS = 7;

  private final FleetLauncher launcher;
  private final FleetMeter meter;
  private final int size;
  private final boolean isNats;
  private final boolean expires;
  private final FleetProcess backend;
  private final FleetProcess edges;
  private final String hubInvitation;
  private final List<FleetProcess> hubs = new ArrayList<>();
  private final List<FleetProcess> ingress = new ArrayList<>();
  private final List<Long> emptyKib = new ArrayList<>();
  private String edgeInvitation = "";
  private List<?> ids = List.of();
  private int started;
  private boolean isLoaded;

  FleetPhases(FleetSettings settings, FleetLauncher launcher, FleetMeter meter) throws IOException {
    this.launcher = launcher;
    this.meter = meter;
    size = settings.size();
    isNats = settings.isNats();
    expires = settings.mode().equals("evicted");
    backend = launcher.startAgent("backend", "1g");
    edges = launcher.startAgent("edges", (500 + 5 * size) + "m");
    hubInvitation =
        backend.ask("create", String.join(",", FleetLauncher.ADDRESSES)).toString();
  }

  void run() throws Exception {
    List<String> phases =
        List.of(FleetSettings.text("PHASES", expires ? EVICTED : USUAL).split(","));
    for (int index = 0; index < HUBS; index++) {
      hubs.add(launcher.startHub(index, hubInvitation, expires));
    }
    if (FleetLauncher.HAS_INGRESS) {
      ingress.add(FleetLauncher.startIngress());
    }
    edgeInvitation =
        phases.contains("remove") ? backend.ask("invite", "devices").toString() : hubInvitation;
    startBackend();
    join();
    for (String phase : phases) {
      switch (phase.strip()) {
        case "warm" -> warm();
        case "idle" -> idle();
        case "load" -> load("load", WINDOW_SECONDS);
        case "expiry" -> load("expiry", 65 - WINDOW_SECONDS);
        case "memory" -> memory();
        case "update" -> update();
        case "commands" -> commands();
        case "newcomer" -> newcomer();
        case "requests" -> requests();
        case "restart" -> restart();
        case "ingress" -> restartIngress();
        case "replay" -> askBackend("caught_up", "replay");
        case "off" -> {
          setLoad(false);
          edges.ask("off", size / 3);
        }
        case "remove" -> askBackend("remove", "remove", ids.get(0));
        case "", "none" -> {}
        default -> throw new IllegalArgumentException("PHASES: there is no phase '" + phase + "'");
      }
    }
    total();
  }

  /** Beside an evicting hub, the backend keeps no more than the hub does. */
  private void startBackend() throws Exception {
    JsonObject keys = JsonObject.of(
        "gossip",
        JsonObject.of("edge", FleetSettings.isSet("EDGE_BACKEND")),
        "storage",
        JsonObject.of("maxAge", expires ? "1m" : ""));
    backend.ask(
        "node",
        FleetLauncher.behindNat(
            "backend", "127.0.0.2", hubInvitation, HUBS, FleetLauncher.ADDRESSES, keys));
    backend.ask("read", "billing");
    backend.ask("prices", PRICES);
    SECONDS.sleep(3);
    for (FleetProcess hub : hubs) {
      emptyKib.add(meter.heapKib(hub, "empty"));
    }
  }

  private void join() throws Exception {
    try (Measure line = meter.begin("join")) {
      line.per("edge", size);
      FleetCondition tables = edges.expect("tables", size);
      while (started < size) { // at most 30 are starting at a time
        until(
            () -> isNats
                || started % 10 != 0
                || Math.max(edges.count("connects"), edges.count("tables") + 10) >= started - 10,
            10,
            50);
        FleetLauncher.startEdge(edges, started++, edgeInvitation);
      }
      line.put(
          "done",
          until(
              () -> tables.holds() && edges.count("prices") >= (long) PRICES * size,
              WAIT_SECONDS,
              200));
    }
    ids = isNats
        ? IntStream.range(0, size).boxed().toList()
        : ((JsonArray) edges.ask("ids")).stream().toList();
  }

  private void setLoad(boolean isOn) throws Exception {
    if (isOn != isLoaded) {
      isLoaded = isOn;
      edges.ask(isOn ? "load" : "rest");
      SECONDS.sleep(isOn ? 10 : 6);
    }
  }

  /** For the JIT compiler. */
  private void warm() throws Exception {
    for (int round = 0; !isNats && round < 600 / size; round++) {
      FleetCondition copied = edges.expect("copied", started);
      edges.ask("publish");
      copied.await(50);
    }
  }

  private void idle() throws Exception {
    setLoad(false);
    SECONDS.sleep(15);
    try (Measure line = meter.begin("idle")) {
      line.per("edge_s", (long) size * WINDOW_SECONDS);
      SECONDS.sleep(WINDOW_SECONDS);
    }
  }

  private void load(String name, int seconds) throws Exception {
    setLoad(true);
    try (Measure line = meter.begin(name)) {
      line.per("message", "copied_sent");
      SECONDS.sleep(seconds);
    }
  }

  private void memory() throws IOException {
    for (int index = 0; index < HUBS; index++) {
      FleetProcess hub = hubs.get(index);
      long rss = hub.rssKib();
      long heap = meter.heapKib(hub, "full");
      meter.show(
          "memory",
          JsonObject.of("of", hub.name)
              .put("empty_kib", emptyKib.get(index))
              .put("heap_kib", heap)
              .put("kib_per_edge", (double) (heap - emptyKib.get(index)) / size)
              .put("rss_kib", rss));
    }
  }

  private void update() throws Exception {
    setLoad(false);
    try (Measure line = meter.begin("update")) {
      line.per("edge", size);
      FleetCondition arrived = edges.expect("prices", started);
      backend.ask("prices", 1);
      line.put("done", arrived.await(50)).put("all_s", line.seconds());
      SECONDS.sleep(SETTLE_SECONDS);
    }
  }

  private void commands() throws Exception {
    setLoad(false);
    try (Measure line = meter.begin("commands")) {
      line.per("edge", size);
      FleetCondition arrived = edges.expect("commands", size);
      for (int edge = 0; edge < size; edge++) {
        backend.ask("command", edge);
      }
      line.put("done", arrived.await()).put("all_s", line.seconds());
      SECONDS.sleep(SETTLE_SECONDS);
    }
  }

  private void newcomer() throws Exception {
    try (Measure line = meter.begin("newcomer")) {
      FleetCondition table = edges.expect("tables", 1);
      int number = started++;
      FleetLauncher.startEdge(edges, number, edgeInvitation);
      line.put("done", table.await()).put("table_s", line.seconds());
      SECONDS.sleep(3);
      String sockets =
          FleetLauncher.output(List.of("ss", "-Htin", "src", FleetLauncher.edgeHost(number)));
      line.put("own_bytes", FleetMeter.sum("bytes_(?:sent|received):(\\d+)", sockets));
    }
  }

  /** Ten a second, each to the next device. */
  private void requests() throws Exception {
    try (Measure line = meter.begin("requests")) {
      line.per("request", "requests");
      FleetCondition ended = backend.expect("requests", REQUESTS);
      for (int i = 0; i < REQUESTS; i++) {
        backend.ask("request", ids.get(i % size));
        Thread.sleep(100);
      }
      ended.await();
    }
  }

  /** Ends when each device has a copy of a message that it published during the outage. */
  private void restart() throws Exception {
    launcher.stop(hubs.get(0));
    FleetCondition flushed = edges.expect("flushed", started);
    try (Measure line = meter.begin("restart")) {
      line.per("edge", size);
      edges.ask("flush");
      double begun = line.seconds();
      hubs.set(0, launcher.startHub(0, hubInvitation, expires));
      line.put("listens_s", line.seconds() - begun).put("done", flushed.await());
    }
  }

  /** The same for nginx. */
  private void restartIngress() throws Exception {
    if (ingress.isEmpty()) {
      throw new IllegalArgumentException("the phase 'ingress' needs INGRESS=1");
    }
    ingress.remove(0).stop();
    FleetCondition flushed = edges.expect("flushed", started);
    try (Measure line = meter.begin("ingress")) {
      line.per("edge", size);
      edges.ask("flush");
      ingress.add(FleetLauncher.startIngress());
      line.put("done", flushed.await());
    }
  }

  private void askBackend(String counter, Object... command) throws Exception {
    try (Measure line = meter.begin(command[0].toString())) {
      FleetCondition ended = backend.expect(counter, 1);
      backend.ask(command);
      line.put("done", ended.await());
    }
  }

  private void total() throws Exception {
    if (isLoaded) {
      edges.ask("rest");
    }
    long sent = edges.count("copied_sent", "flushed_sent");
    until(() -> backend.count("read") >= sent, 15, 200);
    meter.show(
        "total",
        JsonObject.of("published", sent)
            .put("read", backend.count("read"))
            .put("gaps", backend.count("gaps"))
            .put("copy_failures", edges.count("copied_failed")));
  }
}
