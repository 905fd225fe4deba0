package released;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicReference;
import java.util.stream.Stream;
import released.Network.Member;
import released.Network.Version;

/**
 * The fifth release makes and uses a network with a full policy. This build takes it over, changes
 * it to policy format 3, and enrols a device. One device stays on the release until it is shut out.
 * The hub keeps its port, so that each node finds it by what it has stored.
 */
final class EnrolmentUpgrade {
  private static final int ORDERS_PER_SALE = 25;
  private static final String GROUP = "groups=[{\"name\":\"billing\",\"topic\":\"orders\","
      + "\"maxAttempts\":3,\"backoff\":\"10ms\",\"hubRole\":\"hub\"}]";
  private static final String ENROLLED_NAME = "acme/17";

  private final Network network;
  private final Path folder;
  private final Path ownerFolder;
  private final Version released;
  private final Version built;
  private final Map<String, String> identities = new HashMap<>();
  private final List<Integer> deadLetters = new ArrayList<>();
  private Member hub;
  private Member listed;
  private Member invited;
  private Member laggard;
  private String hubPort = "0";
  private int sold;
  private int booked;

  EnrolmentUpgrade(Network network, Path folder, Version released, Version built) {
    this.network = network;
    this.folder = folder.resolve("enrolment");
    this.ownerFolder = this.folder.resolve("owner");
    this.released = released;
    this.built = built;
  }

  void run() throws Exception {
    useRelease();
    upgradeNodes();
    keepFormat2();
    forceFormat3();
    startEnroller();
    upgradeLaggard();
    enrol();
    for (Member member : List.of(listed, invited, laggard, hub)) {
      member.stop();
    }
    refuseRollback();
    System.out.println("a network of " + released.name() + " with a full policy has changed to"
        + " policy format 3, has enrolled a device, and has kept all " + sold + " orders");
  }

  private void useRelease() throws Exception {
    Member founder = network.start("enrolment/founder", released);
    startHub(released, "network.invitation=" + founder.ask("create " + ownerFolder));
    founder.must("owner " + ownerFolder + " bootstrap " + hub.address, "ok");
    String identity =
        command(released, 0, "keygen", "--out", "" + keyOfListed()).strip();
    identities.put("listed", identity);
    listed = startListed(released, invitation(founder, "add", "listed member " + identity));
    invited = startDevice("invited", released, invitation(founder, "invite", "invited member"));
    laggard = startDevice("laggard", released, invitation(founder, "invite", "laggard member"));
    founder.must("station " + ownerFolder, "ok");
    founder.must("fill " + ownerFolder, "ok");
    founder.stop();

    listed.must("put " + folder.resolve("early.log"), "ok");
    sell(listed, invited, laggard);
    book(listed);
  }

  /** The hub stops with orders that are not booked, and one device with orders in its outbox. */
  private void upgradeNodes() throws Exception {
    sell(listed);
    hub.stop();
    sellWithoutCopy(invited);
    listed.stop();
    invited.stop();

    startHub(built);
    listed = startListed(built);
    invited = startDevice("invited", built);
    book(listed);
    hub.must("stored " + sold, sold);
    hub.must("files", 1);
  }

  private void keepFormat2() throws Exception {
    mustContain(owner(0, "network upgrade"), "the policy has format 2");

    // Until an upgraded device has reported its version, the refusal names it too.
    Network.awaitThat("the refusal of format 3 names no upgraded node", () -> {
      String refusal = owner(1, "network upgrade --format 3");
      mustContain(refusal, "nothing was changed");
      mustContain(refusal, "'laggard' (" + laggard.identity + ")");
      return Stream.of(hub, listed, invited).noneMatch(node -> refusal.contains(node.identity));
    });
    hub.must("format " + ownerFolder, 2);
    sell(listed, invited, laggard);
    book(laggard);
  }

  private void forceFormat3() throws Exception {
    Network.same("a complaint before format 3", false, laggard.log().contains("too old"));
    mustContain(owner(0, "network upgrade --format 3 --force"), "the policy has format 3");
    Network.awaitThat(
        laggard.name + " logs that it is too old", () -> laggard.log().contains("too old"));
    laggard.awaits("peers", 0);

    sell(listed, invited);
    book(invited);
    invited.must("stored " + sold, sold);
    invited.must(
        "get " + Files.createDirectories(folder.resolve("got")).resolve("early.log"), true);
  }

  private void startEnroller() throws Exception {
    String key = owner(0, "enroller add north --role station --prefix acme/").strip();
    hub.stop();
    startHub(built, "network.enrollerKey=" + key);
  }

  /** The new device reads all that the release has published. */
  private void enrol() throws Exception {
    Member device = startDevice(
        "enrolled",
        built,
        invitation(hub, "invite", "image applicant"),
        "network.enrolCode=" + createCode());
    device.awaits("name", ENROLLED_NAME);
    sell(device, listed, invited);
    book(listed);
    device.must("stored " + sold, sold);
    device.stop();
  }

  /** A new enroller makes no code until it has compared its ledger with the device list. */
  private String createCode() throws Exception {
    AtomicReference<String> reply = new AtomicReference<>("");
    Network.awaitThat("the enroller has compared its ledger", () -> {
      reply.set(hub.ask("code " + ENROLLED_NAME));
      return !reply.get().contains("has yet to compare its ledger");
    });
    mustContain(reply.get(), "fwcode1");
    return reply.get();
  }

  /** What it has published while it was shut out arrives after its upgrade. */
  private void upgradeLaggard() throws Exception {
    sellWithoutCopy(laggard);
    laggard.must("peers", 0);
    laggard.stop();
    laggard = startDevice("laggard", built);
    book(listed);
  }

  private void refuseRollback() throws Exception {
    Path data = folder.resolve("hub");
    Map<Path, Integer> before = hashes(data);
    mustContain(
        command(
            released, 2, "run", "--preset", "hub", "--listen", "127.0.0.1:0", "--data", "" + data),
        "a newer release has");
    Network.same("the hub's files after a start of " + released.name(), before, hashes(data));
  }

  private void sell(Member... devices) throws IOException {
    for (Member device : devices) {
      sellWithoutCopy(device);
      device.must("copies 1", "ok");
    }
  }

  private void sellWithoutCopy(Member device) throws IOException {
    device.must("sell " + sold + " " + (sold + ORDERS_PER_SALE), sold + ORDERS_PER_SALE);
    sold += ORDERS_PER_SALE;
  }

  /** The instance gets the new orders and no earlier one. The first becomes a dead letter. */
  private void book(Member instance) throws Exception {
    instance.must("join " + booked, "ok");
    instance.awaits("booked", sold - booked + " from " + booked + " to " + (sold - 1));
    deadLetters.add(booked);
    booked = sold;
    hub.awaits("letters", deadLetters);
    hub.awaits("lag", 0);
    instance.must("leave", "ok");
  }

  private String invitation(Member asker, String order, String arguments) throws IOException {
    return "network.invitation=" + asker.ask(order + " " + ownerFolder + " " + arguments);
  }

  private Path keyOfListed() {
    return folder.resolve("listed.key");
  }

  private void startHub(Version version, String... keys) throws IOException {
    hub = start("hub", version, keys, "preset=hub", "listen.port=" + hubPort, GROUP);
    hubPort = hub.address.substring(hub.address.lastIndexOf(':') + 1);
  }

  private Member startListed(Version version, String... keys) throws IOException {
    return start("listed", version, keys, "preset=device", "key=" + keyOfListed());
  }

  private Member startDevice(String name, Version version, String... keys) throws IOException {
    return start(name, version, keys, "preset=device");
  }

  private Member start(String name, Version version, String[] keys, String... usualKeys)
      throws IOException {
    List<String> all = new ArrayList<>(
        List.of("data=" + folder.resolve(name), "listen.host=127.0.0.1", "discovery.lan=false"));
    all.addAll(List.of(usualKeys));
    all.addAll(List.of(keys));
    Member member = network.start("enrolment/" + name, version, all.toArray(String[]::new));
    identities.putIfAbsent(name, member.identity);
    Network.same("the identity of " + member.name, identities.get(name), member.identity);
    return member;
  }

  /** Runs a command of this build on the owner's directory that the release has made. */
  private String owner(int exitCode, String arguments) throws Exception {
    return command(
        built,
        exitCode,
        Stream.concat(Stream.of(arguments.split(" ")), Stream.of("--owner", "" + ownerFolder))
            .toArray(String[]::new));
  }

  /** Returns standard output, and then standard error unless the command has succeeded. */
  private String command(Version version, int exitCode, String... arguments) throws Exception {
    List<String> command = HostPool.java(version.classPath(), "io.fencewire.cli.Main");
    command.addAll(List.of(arguments));
    Path out = folder.resolve("command.out");
    Path err = folder.resolve("command.err");
    Process process = new ProcessBuilder(command)
        .redirectOutput(out.toFile())
        .redirectError(err.toFile())
        .start();
    try {
      Object ended = process.waitFor(1, TimeUnit.MINUTES) ? process.exitValue() : "none";
      String all = Files.readString(out) + Files.readString(err);
      Network.same("the exit code of " + List.of(arguments) + ", after " + all, exitCode, ended);
      return exitCode == 0 ? Files.readString(out) : all;
    } finally {
      process.destroyForcibly();
    }
  }

  private static void mustContain(String output, String part) {
    if (!output.contains(part)) {
      throw new IllegalStateException("a command has not printed '" + part + "', but: " + output);
    }
  }

  private static Map<Path, Integer> hashes(Path directory) throws IOException {
    Map<Path, Integer> hashes = new TreeMap<>();
    try (Stream<Path> files = Files.walk(directory)) {
      for (Path file : files.filter(Files::isRegularFile).toList()) {
        hashes.put(directory.relativize(file), Arrays.hashCode(Files.readAllBytes(file)));
      }
    }
    return hashes;
  }
}
