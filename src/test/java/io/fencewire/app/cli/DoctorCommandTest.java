package io.fencewire.app.cli;

import static io.fencewire.Ear.await;
import static org.assertj.core.api.Assertions.assertThat;
import static org.junit.jupiter.api.Assumptions.assumeTrue;

import io.fencewire.PortAllocator;
import io.fencewire.api.PeerNetwork;
import io.fencewire.common.PrivateFiles;
import io.fencewire.house.TestCertificate;
import io.fencewire.options.DataDirectory;
import io.fencewire.options.NodeOptions;
import io.fencewire.options.NodeSettings;
import io.fencewire.storm.Patience;
import io.vertx.core.DeploymentOptions;
import io.vertx.core.Vertx;
import io.vertx.core.buffer.Buffer;
import io.vertx.core.json.JsonObject;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.attribute.FileTime;
import java.nio.file.attribute.PosixFilePermissions;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.stream.Collectors;
import java.util.stream.Stream;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.condition.DisabledOnOs;
import org.junit.jupiter.api.condition.OS;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

/** The doctor on configurations, and on a network that follows its advice. */
class DoctorCommandTest {
  /** The test's nodes listen on loopback, and its directory may be on any disk. */
  private static final List<String> OF_THIS_MACHINE =
      List.of("loopback-only", "disk-too-small", "disk-volatile");

  private final int hubPort = PortAllocator.reserve();

  @TempDir
  private Path directory;

  @ParameterizedTest
  @CsvSource(
      delimiter = '|',
      quoteCharacter = '"',
      value = {
        "no-preset | 'preset':null",
        "open-network | 'preset':'hub'",
        "loopback-only | 'preset':'hub'",
        "no-inbound-slots | 'preset':'hub','peers':{'inbound':0}",
        "no-bootstrap | 'preset':'device'",
        "no-storage | 'preset':'hub','storage':{'directory':''}",
        "memory-only | 'preset':'device','storage':{'directory':''}",
        "plain-transport | 'listen':{'transport':'plain'}",
        "unsafe-setting | 'preset':'device','storage':{'outbox':false}",
        "short-retention | 'storage':{'maxAge':'6m'}",
        "disk-too-small | 'storage':{'maxBytes':'900TiB'}",
        "unlimited-attempts | 'groups':[{'name':'g','topic':'a'}]",
        "group-no-standby | 'groups':[{'name':'g','topic':'a'}]",
        "no-author-limit | 'gossip':{'retention':[{'topic':'a','keep':'9MiB','whenFull':'refuse','readers':[]}]}",
        "rule-bypasses-outbox | 'preset':'device','gossip':{'retention':[{'topic':'a','keep':'9MiB'}]}",
        "rule-ignores-group | 'groups':[{'name':'g','topic':'*/b'}],'gossip':{'retention':[{'topic':'a*','keep':'9MiB'}]}",
        "short-retention | 'gossip':{'retention':[{'topic':'a','keep':'9MiB','keepFor':'5m','whenFull':'refuse','readers':[]}]}",
        "rule-ignores-group | 'groups':[{'name':'g','topic':'a'}],'gossip':{'retention':[{'topic':'a','keep':'9MiB','whenFull':'refuse','readers':[{'name':'g','node':'e'}]}]}",
        "default-name | 'admin':{'metricsTokenFile':'m'}",
        "insecure-cluster | 'cluster':{'insecure':true}",
        "admin-no-token | 'admin':{'enabled':true}",
        "admin-no-tls | 'admin':{'enabled':true,'exposed':true,'host':'0.0.0.0'}"
      })
  void aConfigurationIsCheckedWithoutWritingAnything(String id, String fields) {
    JsonObject conf =
        new JsonObject("{" + fields.replace('\'', '"') + "}").put("data", path("node"));

    CommandRun run = CommandRun.of(Map.of(), "doctor", "-conf", conf.encode());

    assertThat(run.out())
        .as(run.err())
        .contains(" " + id + ": ", "  fix: ", "skipped: connections, heap, health");
    assertThat(run.code()).isEqualTo(1);
    assertThat(directory).isEmptyDirectory();
  }

  @Test
  void theEnvironmentAndTheFlagsCountAndWrongInputIsAUsageError() {
    assertThat(CommandRun.of(
                Map.of("FENCEWIRE_CLUSTER_INSECURE", "true"),
                "doctor",
                "--offline",
                "--admin",
                "4180")
            .out())
        .contains("insecure-cluster", "admin-no-token");
    assertThat(CommandRun.of(Map.of(), "doctor", "--offline", "--accept", "one-hob")
            .err())
        .contains("one-hub");
    assertThat(CommandRun.of(Map.of(), "doctor", "--owner", path("")).err())
        .contains("no owner.key");
    assertThat(CommandRun.of(Map.of(), "doctor", "-conf", "{\"pears\":1}").code())
        .isEqualTo(2);
  }

  @Test
  void aPolicyThatCannotBeReadIsNotAPass() throws IOException {
    Files.writeString(
        Files.createDirectories(directory.resolve("fencewire.key.network")).resolve("membership"),
        "damaged");

    JsonObject report = doctor("--preset", "hub", "--data", path(""));

    assertThat(ids(report)).isEmpty();
    assertThat(report.getBoolean("isReady")).isFalse();
    assertThat(report.encode()).contains("\"check\":\"policy\",\"status\":\"unknown\"");
  }

  @Test
  void anUnusableKeyFileIsAnError() throws IOException {
    succeed("keygen --out " + path("fencewire.key"));
    assertThat(unusableFiles(new JsonObject())).isEmpty();

    Files.writeString(directory.resolve("fencewire.key"), "");

    assertThat(unusableFiles(new JsonObject())).singleElement().asString().contains("holds no key");
  }

  @Test
  @DisabledOnOs(OS.WINDOWS)
  void anUnusableKeyIsReportedWithoutProbingItsDirectory() throws IOException {
    succeed("keygen --out " + path("fencewire.key"));
    Files.setPosixFilePermissions(
        directory.resolve("fencewire.key"), PosixFilePermissions.fromString("rw-r--r--"));
    Files.setLastModifiedTime(directory, FileTime.fromMillis(0));

    assertThat(unusableFiles(new JsonObject())).singleElement().asString().contains("chmod 600");
    assertThat(Files.getLastModifiedTime(directory).toMillis()).isZero();
  }

  @Test
  void anUnusableTokenIsAnErrorButAMissingOneIsNot() throws IOException {
    JsonObject admin = JsonObject.of("enabled", true, "metricsTokenFile", path("metrics"));
    assertThat(unusableFiles(admin)).isEmpty();
    assertThat(directory).isEmptyDirectory();

    Files.writeString(directory.resolve("admin.token"), "secret");
    assertThat(unusableFiles(admin))
        .singleElement()
        .asString()
        .contains("admin.tokenFile", "16 to")
        .doesNotContain("secret");
    assertThat(unusableFiles(JsonObject.of("enabled", false))).isEmpty();

    Files.writeString(directory.resolve("admin.token"), "a".repeat(16));
    Files.writeString(directory.resolve("metrics"), "a".repeat(16));
    assertThat(unusableFiles(admin)).singleElement().asString().contains("has all rights");
  }

  @Test
  void anUnusableCertificateOrTlsKeyIsAnError() throws Exception {
    JsonObject admin = JsonObject.of(
        "enabled", true, "certificateFile", path("tls/certificate"), "keyFile", path("tls/key"));
    assertThat(unusableFiles(admin)).singleElement().asString().contains("admin.certificateFile");

    TestCertificate tls = TestCertificate.create(directory.resolve("tls"), "-1d");
    assertThat(unusableFiles(admin)).isEmpty();

    TestCertificate.writePem(tls.key(), "PRIVATE KEY", new byte[32]);
    assertThat(unusableFiles(admin)).singleElement().asString().contains("admin.keyFile");
  }

  @Test
  @Tag("slow")
  void aMemberNeedsBothItsKeyAndItsMembership() throws IOException {
    runHubOnce();
    Path key = directory.resolve("hub1").resolve(DataDirectory.KEY);
    Path membership = key.resolveSibling(DataDirectory.MEMBERSHIP);
    String[] hub = {"--preset", "hub", "--data", path("hub1")};
    assertThat(ids(doctor(hub))).doesNotContain("unusable-file");

    Files.move(membership, directory.resolve("moved"));
    assertThat(doctor(hub).encode()).contains("unusable-file", "has no membership");
    Files.move(directory.resolve("moved"), membership);

    Files.delete(key);
    assertThat(doctor(hub).encode()).contains("unusable-file", "is missing");
    assertThat(key).doesNotExist();

    succeed("keygen --out " + key);
    assertThat(doctor(hub).encode()).contains("unusable-file", "has another key");
  }

  @Test
  @Tag("slow")
  void aSoleHubOnAPortThatIsNotAnnouncedGetsOnlyANote() {
    runHubOnce();
    String data = path("hub1");
    assertThat(ids(doctor("--preset", "hub", "--data", data, "--listen", ":" + hubPort)))
        .doesNotContain("port-not-announced");

    String otherPort = ":" + PortAllocator.reserve();
    assertThat(findings(doctor("--preset", "hub", "--data", data, "--listen", otherPort)))
        .filteredOn(one -> one.getString("id").equals("port-not-announced"))
        .singleElement()
        .satisfies(one -> {
          assertThat(one.getString("severity")).isEqualTo("note");
          assertThat(one.getString("problem")).contains("127.0.0.1:" + hubPort);
        });
  }

  @Test
  @Tag("slow")
  void aNetworkIsCleanAfterThePrintedFixes() throws IOException {
    Vertx vertx = Vertx.vertx();
    try {
      String invitation = succeed("network create shops --bootstrap 127.0.0.1:" + hubPort);
      for (String preset : List.of("hub", "gateway", "device", "peer")) {
        assertThat(
                ids(doctor("--preset", preset, "--data", path("new"), "--invitation", invitation)))
            .isEmpty();
      }
      MainVerticle first = start(vertx, "hub1", "hub", invitation);
      String[] hub = {
        "--admin",
        "127.0.0.1:" + first.adminPort(),
        "--data",
        path("hub1"),
        "--owner",
        path("shops")
      };
      expect(
          hub,
          "no-peers",
          "policy-format",
          "open-invitation",
          "role-all-rights",
          "no-hub-role",
          "root-key-online");
      assertThat(ids(doctor("--owner", path("shops"))))
          .contains("policy-format", "root-key-online");

      fix(hub, "policy-format");
      fix(hub, "no-hub-role");
      Files.move(directory.resolve("shops/root.key"), directory.resolve("offline.key"));
      String second = fix(hub, "one-hub");
      expect(hub, "no-peers", "open-invitation", "one-hub-address", "hub-never-seen");
      succeed("network bootstrap 127.0.0.1:" + hubPort + " 127.0.0.1:" + PortAllocator.reserve());
      MainVerticle standby = start(vertx, "hub2", "hub", second);
      succeed("role set till --publish orders");
      MainVerticle device =
          start(vertx, "anna", "device", succeed("member invite anna --role till"));
      String[] till = {"--admin", String.valueOf(device.adminPort()), "--data", path("anna")};
      expect(till, "open-invitation", "role-reads-all");
      expect(hub, "open-invitation", "role-reads-all");
      succeed("role set till --publish orders --read prices");
      fix(hub, "open-invitation");
      // A device's invitation may be that of a factory image, so no printed command ends it.
      assertThat(doctor(hub).encode()).contains("can still join: anna.", "factory image");
      succeed("member pin anna");

      expect(hub);
      expect(till);
      assertThat(doctor("--preset", "hub", "--data", path("hub1")).getBoolean("isReady"))
          .isTrue();
      await(PeerNetwork.of(vertx, "anna").publish("orders", Buffer.buffer("tea")));
      Patience.until(
          () -> doctor(hub).encode().contains("\"peer-clocks\",\"status\":\"passed\""),
          () -> doctor(hub).encode());
      await(vertx.undeploy(standby.deploymentID()));
      expect(hub, "machine-missing");
    } finally {
      await(vertx.close());
    }
  }

  @Test
  @Tag("slow")
  void aPeerOnALanNeedsNoAddressButMustReadEverything() {
    assertThat(CommandRun.in(directory, "network", "create", "race").err())
        .contains("--bootstrap", "--lan");
    String first = succeed("network create race --format 2 --lan");
    assertThat(CommandRun.in(directory, "publish", "times", "1", "--invitation", first)
            .err())
        .contains("add --lan");
    succeed("role set timing --offline --publish times --read times");
    Vertx vertx = Vertx.vertx();
    try {
      start(vertx, "finish", "peer", succeed("member invite finish --offline --role timing"));

      JsonObject report = doctor("--preset", "peer", "--data", path("finish"));

      assertThat(ids(report)).contains("role-reads-too-little");
      assertThat(report.encode()).contains("--read '*' --handle fencewire.presence");
    } finally {
      await(vertx.close());
    }
  }

  @Test
  @Tag("slow")
  void aDeviceThatIsSuspendedOrWasNeverAdmittedIsNotReady() {
    Vertx vertx = Vertx.vertx();
    try {
      start(
          vertx,
          "hub1",
          "hub",
          succeed("network create shops --format 2 --hub-role --bootstrap 127.0.0.1:" + hubPort));
      start(vertx, "anna", "device", succeed("member invite anna"));
      String otherKey = succeed("keygen --out " + path("other.key"));
      start(vertx, "ben", "device", succeed("member add " + otherKey + " ben"));
      Patience.until(
          () -> !await(PeerNetwork.of(vertx, "anna").peers()).isEmpty()
              && !ids(ofDevice("anna")).contains("not-admitted"),
          () -> ofDevice("anna").encode());

      succeed("member suspend anna");

      assertThat(ofDevice("ben").encode()).contains("no member has admitted it");
      Patience.until(
          () -> ofDevice("anna").encode().contains("suspended or removed this node"),
          () -> ofDevice("anna").encode());
    } finally {
      await(vertx.close());
    }
  }

  /** The problems of that finding, for a hub in the test's directory with these admin settings. */
  private List<String> unusableFiles(JsonObject admin) {
    JsonObject conf = JsonObject.of("preset", "hub", "data", path(""), "admin", admin);
    return findings(doctor("--conf", conf.encode()))
        .filter(one -> one.getString("id").equals("unusable-file"))
        .map(one -> one.getString("problem"))
        .toList();
  }

  /** Leaves the data directory of a network's only hub in {@code hub1}. */
  private void runHubOnce() {
    Vertx vertx = Vertx.vertx();
    try {
      start(
          vertx,
          "hub1",
          "hub",
          succeed("network create shops --format 2 --hub-role --bootstrap 127.0.0.1:" + hubPort));
    } finally {
      await(vertx.close());
    }
  }

  private JsonObject ofDevice(String name) {
    return doctor("--preset", "device", "--data", path(name));
  }

  private MainVerticle start(Vertx vertx, String name, String preset, String invitation) {
    NodeSettings settings = NodeSettings.read(JsonObject.of(
        "node",
        name,
        "preset",
        preset,
        "data",
        path(name),
        "network",
        JsonObject.of("invitation", invitation),
        "listen",
        JsonObject.of("host", "127.0.0.1", "port", name.equals("hub1") ? hubPort : 0),
        "discovery",
        JsonObject.of("lan", false, "direct", false),
        "admin",
        JsonObject.of("enabled", true, "port", 0)));
    DataDirectory.create(settings);
    MainVerticle node = new MainVerticle(NodeOptions.of(settings), settings.admin(), false);
    await(
        vertx.deployVerticle(node, new DeploymentOptions().setConfig(settings.toConfiguration())));
    return node;
  }

  /** Runs the commands of a finding as a shell would, and returns what the last one prints. */
  private String fix(String[] node, String id) {
    String printed = "";
    for (Object command : findings(doctor(node))
        .filter(one -> one.getString("id").equals(id))
        .findFirst()
        .orElseThrow()
        .getJsonArray("commands")) {
      printed = succeed(command.toString().replaceAll("^fencewire |'| > .*", ""));
    }
    return printed;
  }

  private String succeed(String line) {
    CommandRun run = CommandRun.in(directory, line.split(" ", -1));
    assertThat(run.code()).as(line + ": " + run.err()).isZero();
    return run.out().strip();
  }

  private String path(String name) {
    return directory.resolve(name).toString();
  }

  private static void expect(String[] node, String... ids) {
    Patience.until(
        () -> {
          JsonObject report = doctor(node);
          return ids(report).equals(Set.of(ids))
              && report.getBoolean("isReady") == (ids.length == 0);
        },
        () -> List.of(ids) + " are not the findings of " + doctor(node));
  }

  private static JsonObject doctor(String... options) {
    CommandRun run = CommandRun.of(
        Map.of(),
        Stream.concat(
                Stream.of("doctor", "--json", "--accept", String.join(",", OF_THIS_MACHINE)),
                Stream.of(options))
            .toArray(String[]::new));
    assertThat(run.err()).isEmpty();
    JsonObject report = new JsonObject(run.out());
    assertThat(run.code()).isEqualTo(report.getBoolean("isReady") ? 0 : 1);
    return report;
  }

  private static Set<String> ids(JsonObject report) {
    return findings(report)
        .filter(one -> !one.getBoolean("isAccepted"))
        .map(one -> one.getString("id"))
        .collect(Collectors.toSet());
  }

  private static Stream<JsonObject> findings(JsonObject report) {
    return report.getJsonArray("findings").stream().map(JsonObject.class::cast);
  }

  @Test
  void aTlsKeyThatEveryUserCanReadIsReported() throws IOException {
    Path key = Files.writeString(directory.resolve("admin.pem"), "");
    assumeTrue(PrivateFiles.isPosix(key));
    String conf = JsonObject.of(
            "data",
            path("node"),
            "admin",
            JsonObject.of("enabled", true, "certificateFile", key.toString()))
        .encode();

    Files.setPosixFilePermissions(key, PosixFilePermissions.fromString("rw-r--r--"));
    assertThat(CommandRun.of(Map.of(), "doctor", "-conf", conf).out())
        .contains("admin-key-readable");

    Files.setPosixFilePermissions(key, PosixFilePermissions.fromString("rw-r-----"));
    assertThat(CommandRun.of(Map.of(), "doctor", "-conf", conf).out())
        .doesNotContain("admin-key-readable");
  }
}
