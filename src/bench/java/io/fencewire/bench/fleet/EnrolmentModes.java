package io.fencewire.bench.fleet;

import static io.fencewire.bench.fleet.EnrolmentDriver.await;
import static io.fencewire.bench.fleet.FleetSettings.WAIT_SECONDS;
import static io.fencewire.bench.fleet.FleetSettings.WINDOW_SECONDS;
import static java.util.concurrent.TimeUnit.MILLISECONDS;
import static java.util.concurrent.TimeUnit.SECONDS;

import io.fencewire.bench.fleet.EnrolmentDriver.DeviceRange;
import io.fencewire.bench.fleet.FleetMeter.Measure;
import io.vertx.core.json.JsonObject;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;

/** The modes whose names begin with {@code enrolled-}: what enrolment costs a hub, and other devices. */
final class EnrolmentModes {
  /** A hub lets 32 applicants wait. */
  private static final int APPLYING = FleetSettings.number("APPLYING", 16);

  private static final int RATE = FleetSettings.number("RATE", 500);
  private static final int PAGE_SIZE = 100;
  private static final int PAGE_REPEATS = 5;

  private final FleetLauncher launcher;
  private final FleetMeter meter;
  private final int size;

  EnrolmentModes(FleetSettings settings, FleetLauncher launcher, FleetMeter meter) {
    this.launcher = launcher;
    this.meter = meter;
    size = settings.size();
  }

  /** A network with many named devices, of which some are connected. */
  void size() throws Exception {
    int connectedCount = Math.min(size, FleetSettings.number("CONNECTED", 1_000));
    EnrolmentDriver fleet = new EnrolmentDriver(launcher, connectedCount);
    DeviceRange forwarder = fleet.addForwarder();
    JsonObject policy = fleet.policy();
    showMemory(fleet, "empty");
    DeviceRange connected;
    DeviceRange absent;
    try (Measure line = meter.begin("codes")) {
      connected = fleet.addApplicants(connectedCount, true);
      absent = fleet.addApplicants(size - connectedCount, false);
      line.put("codes", size);
    }
    try (Measure line = meter.begin("forwarded_grants")) {
      fleet.enrolThrough(forwarder, absent);
      putEnrolments(line, absent);
    }
    long forwarded = forwardBatches(fleet, forwarder, absent);
    try (Measure line = meter.begin("handshake_grants")) {
      fleet.enrol(connected, APPLYING);
      putEnrolments(line, connected);
    }
    try (Measure line = meter.begin("join")) {
      line.per("edge", connectedCount);
      fleet.connect(connected);
    }
    try (Measure line = meter.begin("publish")) {
      line.per("message", "copied");
      line.put(
          "messages_per_s",
          Math.round(fleet.publish(connected, RATE, WINDOW_SECONDS) / line.seconds()));
    }
    int rows = EnrolmentDriver.enrolledRows();
    showPage("worst", rows);
    showPage("name", rows);
    showMemory(fleet, "full");
    checkPolicy(policy, fleet.policy());
    meter.show(
        "devices",
        JsonObject.of(
            "named",
            size,
            "connected",
            connectedCount,
            "with_forwarded_batch",
            forwarded,
            "in_device_list",
            rows));
    checkFailures(fleet);
    check(
        rows == forwarded + connectedCount,
        "the device list has " + rows + " enrolled devices, not " + (forwarded + connectedCount));
    checkLedger(fleet, size);
    try (Measure line = meter.begin("restart")) {
      fleet.restartHub();
      line.put("enroller_ready_s", line.seconds())
          .put("in_device_list", EnrolmentDriver.enrolledRows());
    }
    check(fleet.failures().isEmpty(), "the hub has logged an error after its restart");
  }

  /** Returns how many authors' batches were sent, when the device list has them all. */
  private long forwardBatches(EnrolmentDriver fleet, DeviceRange forwarder, DeviceRange authors)
      throws Exception {
    int seconds = FleetSettings.number("FORWARD", 90);
    FleetProcess devices = fleet.devices();
    try (Measure line = meter.begin("forwarded_batches")) {
      line.per("batch", "forwarded");
      devices.ask("forward-batches", authors.from(), authors.to(), forwarder.from(), seconds + "s");
      check(
          FleetCondition.until(
              () -> devices.count("forwarding_ended") > 0, seconds + WAIT_SECONDS, 100),
          "the hub no longer acknowledges the forwarder's messages");
      long forwarded = devices.count("forwarded");
      check(
          FleetCondition.until(
              () -> EnrolmentDriver.enrolledRows() >= forwarded, WAIT_SECONDS, 1_000),
          "the device list lacks some of the " + forwarded + " authors of forwarded batches");
      return forwarded;
    }
  }

  private void showMemory(EnrolmentDriver fleet, String label) throws IOException {
    FleetProcess hub = fleet.hub();
    meter.show(
        "memory_" + label,
        JsonObject.of("rss_kib", hub.rssKib(), "heap_kib", meter.heapKib(hub, label)));
  }

  private void showPage(String order, int enrolled) throws IOException {
    List<Double> millis = new ArrayList<>();
    for (int repeat = 0; repeat < PAGE_REPEATS; repeat++) {
      long begun = System.nanoTime();
      String page = FleetLauncher.admin("/api/v1/devices?most=" + PAGE_SIZE + "&sort=" + order);
      millis.add((System.nanoTime() - begun) / 1e6);
      int rows = new JsonObject(page).getJsonArray("devices").size();
      check(rows >= Math.min(PAGE_SIZE, enrolled), "a page has only " + rows + " devices");
    }
    meter.show(
        "page",
        JsonObject.of("sort", order, "first_ms", millis.get(0), "median_ms", median(millis)));
  }

  /** The traffic of a real device while others enrol and connect, and for the same time before and after. */
  void bystander() throws Exception {
    int connectedCount = FleetSettings.number("CONNECTED", 50);
    EnrolmentDriver fleet = new EnrolmentDriver(launcher, connectedCount + size + 1);
    // A hub with few peers asks each of them for other handlers of the enroller's topic.
    DeviceRange connected = fleet.addApplicants(connectedCount, true);
    fleet.enrol(connected, APPLYING);
    fleet.connect(connected);
    DeviceRange others = fleet.addApplicants(size, true);
    JsonObject policy = fleet.policy();
    FleetProcess bystander = launcher.startDeviceAgent("bystander", "256m");
    String name = EnrolmentDriver.PREFIX + "site0/bystander";
    String code = EnrolmentDriver.createCodes(List.of(name)).get(0);
    bystander.ask("network", fleet.image());
    bystander.ask("applicant", size, "127.0.0.2", code, EnrolmentDriver.topic(name));
    await("the bystander's enrolment", () -> bystander.count("started") == 1);
    SECONDS.sleep(FleetSettings.number("WARM", 20));
    SocketMeter sockets = new SocketMeter(bystander);
    long before = windowBytes("idle_before", sockets, () -> {});
    long during = windowBytes("enrolments", sockets, () -> {
      fleet.enrol(others, APPLYING);
      fleet.connect(others);
    });
    long after = windowBytes("idle_after", sockets, () -> {});
    // This shows that the bystander is still served, and that the meter sees its traffic.
    long beforeMessage = sockets.bytes();
    bystander.ask("flush");
    await("the bystander's message", () -> bystander.count("flushed") == 1);
    long ofMessage = sockets.bytes() - beforeMessage;
    check(ofMessage > 0, "the meter has missed the bystander's message");
    meter.show(
        "bystander",
        JsonObject.of(
                "idle_before_bytes", before, "enrolments_bytes", during, "idle_after_bytes", after)
            .put("connected_before", connectedCount)
            .put("own_message_bytes", ofMessage)
            .put("bytes_per_enrolment", (double) (during - Math.min(before, after)) / size));
    checkPolicy(policy, fleet.policy());
    checkFailures(fleet);
  }

  private interface WindowTask {
    void run() throws IOException, InterruptedException;
  }

  private long windowBytes(String name, SocketMeter sockets, WindowTask task) throws Exception {
    try (Measure line = meter.begin(name)) {
      long before = sockets.bytes();
      task.run();
      double taken = line.seconds();
      check(
          taken < WINDOW_SECONDS,
          "the enrolments have taken " + Math.round(taken) + " s; raise WINDOW, or lower the size");
      MILLISECONDS.sleep(Math.round(1_000 * (WINDOW_SECONDS - taken)));
      long bytes = sockets.bytes() - before;
      line.put("busy_s", taken).put("bystander_bytes", bytes);
      return bytes;
    }
  }

  /** Enrolments with codes, each in its own handshake. Those that come one at a time share no fsync. */
  void rate() throws Exception {
    EnrolmentDriver fleet = new EnrolmentDriver(launcher, APPLYING);
    JsonObject policy = fleet.policy();
    for (String name : List.of("concurrent", "one_at_a_time")) {
      int concurrency = name.equals("concurrent") ? APPLYING : 1;
      DeviceRange applicants = fleet.addApplicants(size, true);
      String fileSystem = Files.getFileStore(Path.of("hub")).type();
      try (Measure line = meter.begin(name)) {
        fleet.enrol(applicants, concurrency);
        putEnrolments(line, applicants);
        line.put("applying", concurrency).put("file_system", fileSystem);
      }
    }
    checkPolicy(policy, fleet.policy());
    checkFailures(fleet);
    checkLedger(fleet, 2 * size);
  }

  /** The hub's CPU time for a message of an enrolled device, against that of a listed one. Both kinds stay connected. */
  void cpu() throws Exception {
    int seconds = FleetSettings.number("WINDOW", 8);
    int rounds = FleetSettings.number("ROUNDS", 5);
    check(rounds > 0 && seconds > 0 && RATE > 0, "ROUNDS, WINDOW and RATE must be positive");
    EnrolmentDriver fleet = new EnrolmentDriver(launcher, 2 * size);
    DeviceRange listed = fleet.addListed(size);
    DeviceRange enrolled = fleet.addApplicants(size, true);
    try (Measure line = meter.begin("join")) {
      line.per("edge", 2 * size);
      fleet.enrol(enrolled, APPLYING);
      fleet.connect(listed);
      fleet.connect(enrolled);
    }
    // The JIT compiler must see both kinds from the start.
    fleet.publish(
        new DeviceRange(listed.from(), enrolled.to()), 2 * RATE, FleetSettings.number("WARM", 30));
    List<Double> ratios = new ArrayList<>();
    for (int round = 1; round <= rounds; round++) {
      // The kinds take turns to begin, so that a trend favours neither.
      double ofListed;
      double ofEnrolled;
      if (round % 2 == 1) {
        ofListed = messageMicros(fleet, "listed" + round, listed, seconds);
        ofEnrolled = messageMicros(fleet, "enrolled" + round, enrolled, seconds);
      } else {
        ofEnrolled = messageMicros(fleet, "enrolled" + round, enrolled, seconds);
        ofListed = messageMicros(fleet, "listed" + round, listed, seconds);
      }
      ratios.add(ofEnrolled / ofListed);
      meter.show(
          "round" + round,
          JsonObject.of(
              "listed_us", ofListed, "enrolled_us", ofEnrolled, "ratio", ofEnrolled / ofListed));
    }
    try (Measure line = meter.begin("idle")) {
      line.put("connected", 2 * size);
      SECONDS.sleep(seconds);
    }
    meter.show(
        "cpu", JsonObject.of("rate", RATE, "rounds", rounds, "median_ratio", median(ratios)));
    checkFailures(fleet);
  }

  /** The hub's CPU time for one acknowledged message. */
  private double messageMicros(EnrolmentDriver fleet, String name, DeviceRange authors, int seconds)
      throws Exception {
    try (Measure line = meter.begin(name)) {
      double cpuBefore = fleet.hub().cpuMillis();
      long messages = fleet.publish(authors, RATE, seconds);
      double micros = 1_000 * (fleet.hub().cpuMillis() - cpuBefore) / messages;
      long perSecond = Math.round(messages / line.seconds());
      line.put("messages_per_s", perSecond).put("hub_cpu_us_per_message", micros);
      // The cost of a message depends on the rate, so rounds at other rates can't be compared.
      check(
          perSecond >= 0.9 * RATE,
          "the hub has acknowledged " + perSecond + " of " + RATE
              + " messages a second; lower RATE");
      return micros;
    }
  }

  private static void putEnrolments(Measure line, DeviceRange range) {
    line.per("enrolment", range.size());
    line.put("enrolments_per_s", range.size() / line.seconds());
  }

  private void checkPolicy(JsonObject before, JsonObject after) throws IOException {
    meter.show(
        "policy",
        JsonObject.of(
            "bytes_before",
            before.getLong("bytes"),
            "bytes_after",
            after.getLong("bytes"),
            "unchanged",
            before.equals(after)));
    check(before.equals(after), "the policy has changed from " + before + " to " + after);
  }

  private void checkFailures(EnrolmentDriver fleet) throws IOException {
    JsonObject failures = fleet.failures();
    long sum = failures.fieldNames().stream().mapToLong(failures::getLong).sum();
    meter.show(
        "total",
        JsonObject.of("failures", sum)
            .mergeIn(failures)
            .put("enrolment_retries", fleet.devices().count("enrolled_retries"))
            .put("hub_warnings", fleet.hubLogLines("WARN")));
    check(sum == 0, "the run has had failures: " + failures + "; set KEEP to get the logs");
  }

  private void checkLedger(EnrolmentDriver fleet, int grants) throws Exception {
    JsonObject figures = fleet.killAndLoadLedger();
    meter.show("ledger", figures);
    int stored = figures.getInteger("grants");
    check(stored == grants, "the ledger has " + stored + " grants, not " + grants);
  }

  private static void check(boolean holds, String problem) throws IOException {
    if (!holds) {
      throw new IOException(problem);
    }
  }

  private static double median(List<Double> values) {
    List<Double> sorted = values.stream().sorted().toList();
    return (sorted.get((sorted.size() - 1) / 2) + sorted.get(sorted.size() / 2)) / 2;
  }
}
