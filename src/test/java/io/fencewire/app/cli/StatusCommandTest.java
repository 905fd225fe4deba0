package io.fencewire.app.cli;

import static io.fencewire.PrivateNetworkFixture.await;
import static org.assertj.core.api.Assertions.assertThat;

import io.fencewire.options.DataDirectory;
import io.fencewire.options.NodeOptions;
import io.fencewire.options.NodeSettings;
import io.vertx.core.DeploymentOptions;
import io.vertx.core.Vertx;
import io.vertx.core.http.HttpServerRequest;
import io.vertx.core.json.JsonArray;
import io.vertx.core.json.JsonObject;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.stream.Stream;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** {@code status}, and how {@code --data} finds a node. */
class StatusCommandTest {
  private final Vertx vertx = Vertx.vertx();

  @TempDir
  private Path folder;

  @AfterEach
  void stop() {
    await(vertx.close());
  }

  /** Starts a node as the program does, and returns its deployment. */
  private String start(String name) {
    NodeSettings settings = NodeSettings.read(JsonObject.of(
        "data",
        folder.resolve(name).toString(),
        "node",
        name,
        "listen",
        JsonObject.of("port", 0),
        "admin",
        JsonObject.of(
            "enabled",
            true,
            "port",
            0,
            "tokenFile",
            folder.resolve(name + "/admin.token").toString())));
    DataDirectory.create(settings);
    return await(vertx.deployVerticle(
        new MainVerticle(NodeOptions.of(settings), settings.admin(), false),
        new DeploymentOptions().setConfig(settings.toConfiguration())));
  }

  private CommandRun status(String name, String... more) {
    return CommandRun.of(
        Map.of(),
        Stream.concat(
                Stream.of("status", "--data", folder.resolve(name).toString()), Stream.of(more))
            .toArray(String[]::new));
  }

  @Test
  void aNodeIsWellOnceItHasAPeer() throws IOException {
    start("alpha");
    CommandRun alone = status("alpha");
    assertThat(alone.code()).isEqualTo(1);
    assertThat(alone.out())
        .startsWith("alpha is degraded\n")
        .contains("The node is not connected", "  what to do: ");

    start("beta");
    String beta = new AdminClient(
            AdminAddress.parse(
                Objects.requireNonNull(AdminAddressFile.read(folder.resolve("beta"))), false),
            null,
            null,
            AdminToken.find(null, folder.resolve("beta"), Map.of()),
            Duration.ofSeconds(30))
        .get("/node")
        .getString("bootstrap");
    assertThat(CommandRun.of(
                Map.of(), "connect", beta, "--data", folder.resolve("alpha").toString())
            .code())
        .isZero();
    CommandRun joined = status("beta");
    assertThat(joined.out()).startsWith("beta is well\n").doesNotContain("unknown");
    assertThat(joined.code()).isZero();
    assertThat(new JsonObject(status("beta", "--json").out()).getString("verdict"))
        .isEqualTo("well");
  }

  @Test
  void aStoppedNodeIsNotRunning() {
    await(vertx.undeploy(start("alpha")));

    assertThat(status("alpha").out())
        .startsWith("the node is not running, or has no admin port: ")
        .hasLineCount(1);
  }

  @Test
  void theAddressThatTheSixthReleaseHasLeftSaysThatItsNodeHasStopped() throws IOException {
    Path sample = Path.of("src/test/resources/released/files/sixth/hub", AdminAddressFile.NAME);
    Path hub = Files.createDirectory(folder.resolve("hub"));
    Files.copy(sample, hub.resolve(AdminAddressFile.NAME));

    assertThat(AdminAddressFile.read(hub)).isNull();
    assertThat(status("hub").out()).startsWith("the node is not running, or has no admin port: ");
    AdminAddressFile.announce(hub, "http://127.0.0.1:4/").close();
    assertThat(hub.resolve(AdminAddressFile.NAME)).hasSameBinaryContentAs(sample);
  }

  @Test
  void aCopyOfADirectorySendsNothingToThePortThatItNames() throws IOException {
    AtomicInteger requests = new AtomicInteger();
    int port = await(vertx
            .createHttpServer()
            .requestHandler(request -> {
              requests.incrementAndGet();
              request.response().end("{\"topics\":[],\"isAll\":true}");
            })
            .listen(0, "127.0.0.1"))
        .actualPort();
    Path copy = Files.createDirectory(folder.resolve("copy"));
    Files.writeString(copy.resolve(AdminAddressFile.NAME), "http://127.0.0.1:" + port + "/\n");

    assertThat(status("copy").out()).startsWith("the node is not running, or has no admin port: ");
    assertThat(
            CommandRun.of(Map.of(), "topic", "list", "--data", copy.toString()).err())
        .contains("no node with an admin port runs in ");
    assertThat(requests).hasValue(0);
    assertThat(CommandRun.of(
                Map.of(), "topic", "list", "--data", copy.toString(), "--admin", "" + port)
            .code())
        .isZero();
  }

  @Test
  void aDirectoryWithoutAnAddressIsNotTakenForTheDefaultPort() throws IOException {
    Files.createDirectory(folder.resolve("empty"));

    assertThat(status("empty").out())
        .contains("no node has opened an admin port with the data directory");
  }

  @Test
  void aWrongTokenIsNamed() throws IOException {
    start("alpha");
    Files.writeString(folder.resolve("alpha/admin.token"), "x".repeat(32));

    assertThat(status("alpha").out()).startsWith("the node refuses the token: ");
  }

  @Test
  void aPortThatHangsIsNamed() throws IOException {
    int port = await(vertx
            .createHttpServer()
            .requestHandler(HttpServerRequest::pause)
            .listen(0, "127.0.0.1"))
        .actualPort();
    Files.createDirectory(folder.resolve("hung"));

    CommandRun run = status("hung", "--admin", "" + port, "--timeout", "100ms");
    assertThat(run.out()).startsWith("the node does not answer: ");
    assertThat(run.code()).isEqualTo(1);
  }

  @Test
  void aSilentPartIsUnknownAndNeverEmpty() {
    JsonObject passed = JsonObject.of("checks", new JsonArray(), "findings", new JsonArray());
    JsonObject status = new StatusReport(passed, Map.of(), Map.of("groups", "timeout")).toJson();

    assertThat(status.getBoolean("isWell")).isFalse();
    assertThat(StatusReport.text(status))
        .startsWith("the node is in an unknown state")
        .contains("groups   unknown", "has not reported on groups: timeout");
  }

  @Test
  void anAlmostFullDiskIsNotWellButAnotherFindingOnTheDiskIs() {
    for (String id : List.of("disk-almost-full", "disk-too-small")) {
      JsonObject finding =
          JsonObject.of("id", id, "check", "disk", "problem", "full", "fix", "free it");
      JsonObject doctor =
          JsonObject.of("checks", new JsonArray(), "findings", JsonArray.of(finding));

      assertThat(new StatusReport(doctor, Map.of(), Map.of()).toJson().getBoolean("isWell"))
          .isEqualTo(id.equals("disk-too-small"));
    }
  }

  @Test
  void aRuleThatIsAboutToRefuseIsNotWell() {
    for (int percent : List.of(59, 60)) {
      JsonObject rule = JsonObject.of(
          "rule",
          "groups/backend",
          "percent",
          percent,
          "summary",
          "'groups/backend' is " + percent + " % full");
      JsonObject status = report(Map.of("rules", JsonObject.of("rules", JsonArray.of(rule))));

      assertThat(status.getBoolean("isWell")).isEqualTo(percent < 60);
      assertThat(StatusReport.text(status).contains("'groups/backend' is 60 % full"))
          .isEqualTo(percent == 60);
    }
  }

  @Test
  void aHubIsNotWellAsSoonAsTheOtherIsGoneButADeviceIs() {
    for (String role : List.of("hub", "device")) {
      JsonObject other = JsonObject.of(
          "name",
          "hub-2",
          "role",
          "hub",
          "state",
          "active",
          "isSelf",
          false,
          "connected",
          new JsonArray());
      JsonObject members = JsonObject.of(
          "self", JsonObject.of("name", "one", "role", role), "members", JsonArray.of(other));

      assertThat(report(Map.of("members", members)).getBoolean("isWell"))
          .isEqualTo(role.equals("device"));
    }
  }

  @Test
  void aHubThatMayNotReadEveryTopicIsNotWell() {
    JsonObject finding = JsonObject.of(
        "id", "role-reads-too-little", "check", "policy", "problem", "too little", "fix", "more");
    JsonObject doctor = JsonObject.of("checks", new JsonArray(), "findings", JsonArray.of(finding));

    assertThat(new StatusReport(doctor, Map.of(), Map.of()).toJson().getBoolean("isWell"))
        .isFalse();
  }

  private static JsonObject report(Map<String, JsonObject> replies) {
    JsonObject passed = JsonObject.of("checks", new JsonArray(), "findings", new JsonArray());
    return new StatusReport(passed, replies, Map.of()).toJson();
  }

  @Test
  void aDeviceWhoseMessageGetsNoCopyIsNotWell() {
    JsonObject passed = JsonObject.of("checks", new JsonArray(), "findings", new JsonArray());
    JsonObject gauges = JsonObject.of("unreplicated", 1, "unreplicated_age_seconds", 74);
    JsonObject peer = JsonObject.of("state", "live", "peer", "8a".repeat(32), "member", "hub-1");
    Map<String, JsonObject> replies = Map.of(
        "config", JsonObject.of("storage", JsonObject.of("outbox", true)),
        "figures", JsonObject.of("gossip", JsonObject.of("gauges", gauges)),
        "peers", JsonObject.of("peers", JsonArray.of(peer, peer)));

    assertThat(StatusReport.text(new StatusReport(passed, replies, Map.of()).toJson()))
        .startsWith("the node is degraded")
        .contains("has had no copy for 1m", "1 connected: hub-1");
  }
}
