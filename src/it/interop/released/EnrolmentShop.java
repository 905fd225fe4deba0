package released;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicReference;
import released.Network.Member;
import released.Network.Version;

/**
 * The release makes a network, and this build changes it to policy format 3 beside a hub and a device of the release. Then the hub
 * is the enroller, in each version on the same files, and enrols a device of the other. It keeps its port, so that each node finds it.
 */
final class EnrolmentShop {
  private static final int ORDERS_PER_SALE = 25;
  private static final String GROUP = "groups=[{\"name\":\"billing\",\"topic\":\"orders\","
      + "\"maxAttempts\":3,\"backoff\":\"10ms\",\"hubRole\":\"hub\"}]";

  private final Network network;
  private final Path folder;
  private final Path ownerFolder;
  private final Version released;
  private final Version built;
  private final Map<String, String> identities = new HashMap<>();
  private final List<Integer> deadLetters = new ArrayList<>();
  private Member hub;
  private Member office;
  private String hubPort = "0";
  private int sold;
  private int booked;

  EnrolmentShop(Network network, Path folder, Version released, Version built) {
    this.network = network;
    this.folder = folder.resolve("enrolment");
    this.ownerFolder = this.folder.resolve("owner");
    this.released = released;
    this.built = built;
  }

  void run() throws Exception {
    Member founder = network.start("enrolment/founder", released);
    startHub(released, "network.invitation=" + founder.ask("create " + ownerFolder));
    founder.must("owner " + ownerFolder + " bootstrap " + hub.address, "ok");
    office = startDevice("office", released, invitation(founder, "office member"));
    founder.must("station " + ownerFolder, "ok");
    founder.stop();
    sell(office);

    mustContain(owner("network upgrade --format 3"), "the policy has format 3");
    String key = "network.enrollerKey="
        + owner("enroller add north --role station --prefix acme/").strip();
    String image = invitation(hub, "image applicant");
    enrol("acme/1", released, built, key, image);
    enrol("acme/2", built, released, key, image);
    hub.awaits("version acme/1", List.of(built.name()));
    office.stop();
    hub.stop();
    System.out.println("enrollers of " + released.name() + " and " + built.name()
        + " have enrolled and listed each other's devices, and have kept all " + sold + " orders");
  }

  /** The new device reads all earlier orders. */
  private void enrol(String name, Version enroller, Version applicant, String key, String image)
      throws Exception {
    hub.stop();
    startHub(enroller, key);
    Member device = startDevice(name, applicant, image, "network.enrolCode=" + createCode(name));
    device.awaits("name", name);
    sell(device, office);
    book(office);
    device.must("stored " + sold, sold);
    hub.awaits("version " + name, List.of(applicant.name()));
    device.stop();
  }

  /** A new enroller makes no code until it has compared its ledger with the device list. */
  private String createCode(String name) throws Exception {
    AtomicReference<String> reply = new AtomicReference<>("");
    Network.awaitThat("the enroller has compared its ledger", () -> {
      reply.set(hub.ask("code " + name));
      return !reply.get().contains("has yet to compare its ledger");
    });
    mustContain(reply.get(), "fwcode1");
    return reply.get();
  }

  private void sell(Member... devices) throws IOException {
    for (Member device : devices) {
      device.must("sell " + sold + " " + (sold + ORDERS_PER_SALE), sold + ORDERS_PER_SALE);
      sold += ORDERS_PER_SALE;
      device.must("copies 1", "ok");
    }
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

  private String invitation(Member asker, String nameAndRole) throws IOException {
    return "network.invitation=" + asker.ask("invite " + ownerFolder + " " + nameAndRole);
  }

  private void startHub(Version version, String... keys) throws IOException {
    hub = start("hub", version, keys, "preset=hub", "listen.port=" + hubPort, GROUP);
    hubPort = hub.address.substring(hub.address.lastIndexOf(':') + 1);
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

  /** Runs a command of this build on the owner's directory that the release has made, and returns its standard output. */
  private String owner(String arguments) throws Exception {
    List<String> command = HostPool.java(built.classPath(), "io.fencewire.cli.Main");
    command.addAll(List.of(arguments.split(" ")));
    command.addAll(List.of("--owner", ownerFolder.toString()));
    Path out = folder.resolve("command.out");
    Path err = folder.resolve("command.err");
    Process process = new ProcessBuilder(command)
        .redirectOutput(out.toFile())
        .redirectError(err.toFile())
        .start();
    try {
      Object ended = process.waitFor(1, TimeUnit.MINUTES) ? process.exitValue() : "none";
      String all = Files.readString(out) + Files.readString(err);
      Network.same("the exit code of " + arguments + ", after " + all, 0, ended);
      return Files.readString(out);
    } finally {
      process.destroyForcibly();
    }
  }

  private static void mustContain(String output, String part) {
    if (!output.contains(part)) {
      throw new IllegalStateException("a command has not printed '" + part + "', but: " + output);
    }
  }
}
