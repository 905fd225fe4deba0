package io.fencewire.bench.fleet;

import static io.fencewire.bench.fleet.FleetSettings.WAIT_SECONDS;

import io.fencewire.policy.Invitation;
import io.fencewire.protocol.identity.Ed25519Identity;
import io.vertx.core.json.JsonArray;
import io.vertx.core.json.JsonObject;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.Objects;
import java.util.concurrent.TimeUnit;
import java.util.stream.IntStream;
import java.util.stream.Stream;

/**
 * Sets up a hub with an enroller as the guide does, and drives its thin devices. Each step throws
 * if it fails.
 */
final class EnrolmentDriver {
  /** The role of enrolled and of listed devices. */
  static final String ROLE = "station";

  static final String PREFIX = "acme/";

  private static final String ENROLLER = "north";
  private static final String READS = "prices,cmd.*";
  private static final boolean HAS_OWN_TOPICS = !FleetSettings.isSet("ONE_TOPIC");
  private static final int JOINING_MAX = 30;
  private static final int DEVICES_PER_SITE = 100;

  /** The names of one request must fit into the admin port's limit of a body. */
  private static final int CODES_MAX = 5_000;

  /** {@link FleetLauncher#edgeHost} has so many addresses. */
  private static final int HOSTS = 64_000;

  private final FleetLauncher launcher;
  private final int slots;
  private final FleetProcess owner;
  private final String hubInvitation;
  private final String enrollerKey;
  private final String enrollerId;
  private final String image;
  private final FleetProcess devices;
  private FleetProcess hub;
  private int deviceCount;

  /** Thin devices with consecutive numbers. The end is exclusive. */
  record DeviceRange(int from, int to) {
    int size() {
      return to - from;
    }
  }

  /** The hub gets slots for so many devices. */
  EnrolmentDriver(FleetLauncher launcher, int slots) throws IOException, InterruptedException {
    if (FleetSettings.HUBS != 1 || FleetLauncher.HAS_INGRESS) {
      throw new IllegalArgumentException("the modes of enrolment take neither HUBS nor INGRESS");
    }
    this.launcher = launcher;
    this.slots = slots;
    String address = FleetLauncher.ADDRESSES.get(0);
    owner = launcher.startDeviceAgent("owner", "256m");
    hubInvitation = owner.ask("create", address, 3).toString();
    hub = launcher.startEnrollerHub(hubInvitation, "", slots);
    owner.ask("role", ROLE, topic("{name}"), READS);
    enrollerKey = owner.ask("enroller", ENROLLER, ROLE, PREFIX, 3).toString();
    enrollerId = identityOf(enrollerKey);
    image = owner.ask("invite", "applicant").toString();
    launcher.stop(hub);
    hub = startHub();
    devices = launcher.startThinDevices();
    devices.ask("network", image, address, 0);
    devices.ask("enroller", ENROLLER, PREFIX, enrollerId);
  }

  private static String identityOf(String key) {
    Invitation text = Invitation.parse(key, Invitation.Kind.ENROLLER_KEY);
    return Ed25519Identity.fromSeed(Objects.requireNonNull(text.seed()).toArray())
        .peerId()
        .toString();
  }

  /** Returns when the enroller can grant names. */
  private FleetProcess startHub() throws IOException, InterruptedException {
    FleetProcess started = launcher.startEnrollerHub(hubInvitation, enrollerKey, slots);
    await(
        "the enroller's start",
        () -> !FleetLauncher.admin("/health/ready").contains("\"enrolment\""));
    return started;
  }

  static void await(String what, FleetCondition condition)
      throws IOException, InterruptedException {
    if (!condition.await(20)) {
      throw new IOException(what + " has not ended within " + WAIT_SECONDS + " s");
    }
  }

  FleetProcess hub() {
    return hub;
  }

  FleetProcess devices() {
    return devices;
  }

  String image() {
    return image;
  }

  static String topic(String name) {
    return HAS_OWN_TOPICS ? "orders/" + name : "orders";
  }

  /** The size and the hash of the policy that the hub sends to a new device. */
  JsonObject policy() throws IOException {
    return (JsonObject) devices.ask("policy");
  }

  /** How many enrolled devices the hub's device list has. */
  static int enrolledRows() throws IOException {
    return new JsonObject(FleetLauncher.admin("/api/v1/devices?most=1&members=" + PREFIX + "*"))
        .getInteger("matching");
  }

  static List<String> createCodes(List<String> names) throws IOException {
    return strings(FleetLauncher.admin("/api/v1/enroller/codes", JsonObject.of("names", names))
        .getJsonArray("codes"));
  }

  private static List<String> strings(Object array) {
    return ((JsonArray) array).stream().map(String.class::cast).toList();
  }

  /** Adds devices that have the image and a code. Only those that dial get a TLS certificate. */
  DeviceRange addApplicants(int count, boolean dial) throws IOException {
    int from = deviceCount;
    for (int left = count; left > 0; left -= CODES_MAX) {
      List<String> names = nextNames(PREFIX, Math.min(left, CODES_MAX));
      add(names, createCodes(names), dial);
    }
    return new DeviceRange(from, deviceCount);
  }

  /** Adds devices that the policy names, each with an invitation of its own. Their names are as long as those of enrolled ones. */
  DeviceRange addListed(int count) throws IOException {
    return addMembers(ROLE, nextNames("shop/", count));
  }

  /** Adds and connects a member that may pass on the batches of all devices. */
  DeviceRange addForwarder() throws IOException, InterruptedException {
    owner.ask("role", "forwarder", "orders*", READS + ",orders*");
    DeviceRange forwarder = addMembers("forwarder", List.of("forwarder"));
    connect(forwarder);
    return forwarder;
  }

  private DeviceRange addMembers(String role, List<String> names) throws IOException {
    add(names, strings(owner.ask("members", role, String.join(",", names))), true);
    return new DeviceRange(deviceCount - names.size(), deviceCount);
  }

  private List<String> nextNames(String prefix, int count) {
    return IntStream.range(deviceCount, deviceCount + count)
        .mapToObj(number -> prefix + "site" + number / DEVICES_PER_SITE + "/" + number)
        .toList();
  }

  private void add(List<String> names, List<String> secrets, boolean dial) throws IOException {
    List<String> lines = new ArrayList<>();
    for (int index = 0; index < names.size(); index++) {
      String name = names.get(index);
      String host = dial ? host(deviceCount + index) : "";
      lines.add(String.join(" ", name, topic(name), secrets.get(index), host));
    }
    Path list = Files.write(Path.of("devices.list"), lines);
    devices.ask("list", list);
    Files.delete(list);
    deviceCount += names.size();
  }

  private static String host(int number) {
    return FleetLauncher.edgeHost(number % HOSTS);
  }

  /** Each device applies in a handshake of its own, and so many at a time. */
  void enrol(DeviceRange range, int concurrency) throws IOException, InterruptedException {
    enrol("enrol", range, concurrency);
  }

  /** The forwarder sends the applications over its one connection. */
  void enrolThrough(DeviceRange forwarder, DeviceRange range)
      throws IOException, InterruptedException {
    enrol("forward-applications", range, forwarder.from());
  }

  private void enrol(String command, DeviceRange range, int argument)
      throws IOException, InterruptedException {
    long target = devices.count("enrolled") + range.size();
    devices.ask(command, range.from(), range.to(), argument);
    // Each device gives up after some attempts, so this needs no timeout.
    while (devices.count("enrolled") < target) {
      if (devices.count("enrolled_failed") > 0) {
        List<String> log = Files.readAllLines(devices.log());
        throw new IOException("an enrolment has failed: " + log.get(log.size() - 1));
      }
      TimeUnit.MILLISECONDS.sleep(10);
    }
  }

  /** Returns when each device has an acknowledged message. */
  void connect(DeviceRange range) throws IOException, InterruptedException {
    long before = devices.count("started");
    for (int index = 0; index < range.size(); index++) {
      long least = before + index - JOINING_MAX;
      await("the join of a device", () -> devices.count("started") >= least);
      devices.ask("device", range.from() + index, host(range.from() + index));
    }
    await("the join", () -> devices.count("started") == before + range.size());
  }

  /** The devices take turns for so long. Returns the number of their messages, when all are acknowledged. */
  long publish(DeviceRange range, int perSecond, int seconds)
      throws IOException, InterruptedException {
    long before = devices.count("copied");
    devices.ask("rate", perSecond, range.from(), range.to());
    TimeUnit.SECONDS.sleep(seconds);
    devices.ask("rate", 0);
    await(
        "the wait for acknowledgements",
        () -> devices.count("copied") == devices.count("copied_sent"));
    return devices.count("copied") - before;
  }

  /** Counts failed calls, lost connections and the errors in the hub's log. */
  JsonObject failures() throws IOException {
    JsonObject failures = new JsonObject();
    for (FleetProcess agent : launcher.running()) {
      if (!agent.isHub()) {
        JsonObject counts = agent.counts();
        counts.fieldNames().stream()
            .filter(name -> name.endsWith("_failed") || name.startsWith("closed_"))
            .forEach(name -> failures.put(agent.name + "_" + name, counts.getLong(name)));
      }
    }
    long errors = hubLogLines("ERROR");
    return errors > 0 ? failures.put("hub_errors", errors) : failures;
  }

  long hubLogLines(String level) throws IOException {
    try (Stream<String> lines = Files.lines(hub.log())) {
      return lines.filter(line -> line.contains(" " + level + " ")).count();
    }
  }

  /** Ends the thin devices, kills the hub, and loads its ledger. */
  JsonObject killAndLoadLedger() throws IOException, InterruptedException {
    hub.kill();
    launcher.stop(hub);
    launcher.stop(devices);
    try (Stream<Path> files = Files.walk(Path.of("hub"))) {
      return FleetLauncher.loadLedger(files
          .filter(file -> file.endsWith(enrollerId + ".ledger"))
          .findAny()
          .orElseThrow(() -> new IOException("the hub has no ledger")));
    }
  }

  void restartHub() throws IOException, InterruptedException {
    hub = startHub();
  }
}
