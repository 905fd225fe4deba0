package io.fencewire.app.admin;

import static io.fencewire.Ear.await;
import static org.assertj.core.api.Assertions.assertThat;

import io.fencewire.TestCluster;
import io.fencewire.app.check.FileFinding;
import io.fencewire.app.check.TreeCheck;
import io.fencewire.bus.message.TokenMessage;
import io.fencewire.options.AdminOptions;
import io.fencewire.storm.Patience;
import io.vertx.core.Vertx;
import io.vertx.core.http.HttpMethod;
import io.vertx.core.json.JsonObject;
import java.io.IOException;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.concurrent.CopyOnWriteArrayList;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** Tokens for all ports, at two admin ports of a cluster that have directories and admin tokens of their own. */
@Tag("cluster")
class SharedTokenClusterTest {
  private static final TestCluster CLUSTER = new TestCluster();
  private static final List<Vertx> JVMS = new ArrayList<>();
  private static final List<String> SENT = new CopyOnWriteArrayList<>();
  private static volatile boolean dropsMessages;

  @TempDir
  private Path directory;

  private Port first;
  private Port second;

  private final class Port {
    private final Vertx vertx;
    private final Path home;
    private final String adminToken;
    private AdminVerticle verticle;
    private Http http;

    Port(int jvm) throws IOException {
      vertx = JVMS.get(jvm);
      home = Files.createDirectory(directory.resolve("jvm" + jvm));
      adminToken = "the-admin-token-of-" + jvm;
      Files.writeString(home.resolve("admin.token"), adminToken);
      start();
    }

    private void start() {
      verticle = new AdminVerticle(
          AdminOptions.at(0).withTokenFile(home.resolve("admin.token").toString()),
          List.of("alpha"),
          new JsonObject());
      await(vertx.deployVerticle(verticle));
      http = new Http(vertx, verticle.port());
    }

    void stop() {
      await(vertx.undeploy(verticle.deploymentID()));
    }

    Path file() {
      return home.resolve("admin.token.shared");
    }

    String name() {
      return "127.0.0.1:" + http.port();
    }

    Http.Answer ask(HttpMethod method, String path, String token, String body) {
      return http.ask(
          method,
          path,
          Map.of("Authorization", "Bearer " + token, "Content-Type", HttpResponder.JSON),
          body);
    }

    Http.Answer create(String name, boolean isShared) {
      return ask(
          HttpMethod.POST,
          "/api/v1/tokens",
          adminToken,
          JsonObject.of("name", name, "read", "a", "allPorts", isShared).encode());
    }

    String share(String name) {
      return create(name, true).json().getString("token");
    }

    Http.Answer revoke(String name) {
      return ask(
          HttpMethod.POST,
          "/api/v1/tokens/revoke",
          adminToken,
          JsonObject.of("name", name).encode());
    }

    int status(String token) {
      return ask(HttpMethod.GET, "/bus/info", token, "").status();
    }
  }

  @BeforeAll
  static void join() {
    JVMS.add(CLUSTER.join());
    JVMS.add(CLUSTER.join());
    JVMS.forEach(jvm -> jvm.eventBus().addOutboundInterceptor(delivery -> {
      if (delivery.body() instanceof TokenMessage message) {
        SENT.add(message.toString());
        if (dropsMessages) {
          return;
        }
      }
      delivery.next();
    }));
  }

  @AfterAll
  static void leave() {
    CLUSTER.close();
  }

  @BeforeEach
  void start() throws IOException {
    first = new Port(0);
    second = new Port(1);
  }

  @AfterEach
  void stop() {
    dropsMessages = false;
    JVMS.forEach(jvm -> List.copyOf(jvm.deploymentIDs()).forEach(id -> await(jvm.undeploy(id))));
  }

  @Test
  void aTokenWorksAtEveryPortUntilAnyOfThemRevokesIt() throws IOException {
    String own = first.create("own", false).json().getString("token");
    assertThat(second.file()).doesNotExist();
    String token = first.share("job");
    BridgeClient client = new BridgeClient(first.http.port(), "?access_token=" + token);

    assertThat(List.of(second.status(token), second.status(own), first.status(own)))
        .containsExactly(200, 401, 200);
    assertThat(second
            .ask(HttpMethod.POST, "/api/v1/publish", token, "{\"topic\":\"a\"}")
            .status())
        .isEqualTo(403);
    assertThat(List.of(
            second.create("job", true), second.create("job", false), first.create("own", true)))
        .allMatch(answer -> answer.status() == 409);
    assertThat(second.revoke("job").status()).isEqualTo(200);

    assertThat(List.of(first.status(token), second.status(token))).containsOnly(401);
    assertThat(client.closeReason()).isEqualTo("1008 the token is revoked");
    assertThat(second.revoke("never").status()).isEqualTo(404);
    assertThat(SENT + Files.readString(second.file(), StandardCharsets.ISO_8859_1))
        .contains(ScopedToken.hashOf(token))
        .doesNotContain(token.substring(20), ScopedToken.hashOf(own));
    assertThat(first.status(second.share("job"))).isEqualTo(200);
    assertThat(first.status(token)).isEqualTo(401);
  }

  @Test
  void aChangeSendsNoOtherToken() {
    String other = ScopedToken.hashOf(first.share("other"));
    String job = ScopedToken.hashOf(first.share("job"));
    assertThat(second.revoke("job").status()).isEqualTo(200);

    // The reply to a poll may have both.
    assertThat(
            SENT.stream().filter(sent -> sent.startsWith("ExchangeTokens") && sent.contains(job)))
        .isNotEmpty()
        .noneMatch(sent -> sent.contains(other));
  }

  @Test
  void aPortThatWasDownIsNamedAndLearnsOfTheRevocationBeforeItServes() {
    String token = first.share("job");
    second.stop();
    first.stop();
    first.start();

    Http.Answer partly = first.revoke("job");
    assertThat(partly.status()).isEqualTo(504);
    assertThat(partly.json().getJsonArray("unreached")).hasSize(1);
    assertThat(partly.json().getString("detail")).contains("is revoked", second.name());
    // If the cluster still listed the stopped port at the start, this one says "retry later" until
    // its next poll.
    Patience.until(() -> first.status(token) != 503, () -> "the port still waits for the other");
    assertThat(first.status(token)).isEqualTo(401);

    first.stop();
    first.start();
    second.start();
    assertThat(second.status(token)).isEqualTo(401);
    assertThat(first.revoke("job").status()).isEqualTo(200);
  }

  @Test
  void aPortIsKnownAsSoonAsItHasAToken() {
    second.stop();
    String token = first.share("job");
    second.start();
    assertThat(second.status(token)).isEqualTo(200);
    second.stop();

    assertThat(first.revoke("job").text()).contains("504", second.name());
  }

  @Test
  void aBackupBringsNoTokenBack() throws IOException {
    String token = first.share("job");
    byte[] backup = Files.readAllBytes(second.file());
    second.revoke("job");
    first.stop();
    second.stop();
    Files.write(second.file(), backup);

    second.start();
    BridgeClient client = new BridgeClient(second.http.port(), "?access_token=" + token);
    first.start();
    assertThat(List.of(first.status(token), second.status(token))).containsOnly(401);
    assertThat(client.closeReason()).contains("revoked");

    first.stop();
    Files.write(second.file(), backup);
    second.stop();
    second.start();
    assertThat(second.status(token)).isEqualTo(401);
  }

  @Test
  void portsThatCannotTalkSaySoAndCatchUp() {
    String token = first.share("job");
    second.stop();
    dropsMessages = true;
    second.start();
    assertThat(second.status(token)).isEqualTo(503);

    assertThat(first.revoke("job").text()).contains("504", "did not answer");
    dropsMessages = false;

    Patience.until(
        () -> {
          int status = second.status(token);
          assertThat(status).isNotEqualTo(200);
          return status == 401;
        },
        () -> "the second port still waits");
  }

  @Test
  void aPortThatCannotSaveARevocationIsNamedAndSavesItLater() throws IOException {
    String token = first.share("job");
    Path lock = Path.of(second.file() + ".lock");
    Files.delete(lock);
    Files.createDirectory(lock);

    assertThat(first.revoke("job").json().getString("detail"))
        .contains(second.name(), "only in memory");
    assertThat(second.status(token)).isEqualTo(401);

    first.stop();
    Files.delete(lock);
    second.stop();
    second.start();
    assertThat(second.status(token)).isEqualTo(401);
  }

  @Test
  void aDamagedFileAdmitsNoSharedTokenAndIsRefilledOnceDeleted() throws IOException {
    String token = first.share("job");
    String own = second.create("own", false).json().getString("token");
    second.stop();
    Files.writeString(second.file(), "damaged");
    assertThat(new TreeCheck(second.home).run(done -> {}))
        .extracting(FileFinding::severity)
        .containsExactly(FileFinding.Severity.DAMAGED);

    second.start();
    assertThat(List.of(second.status(token), second.status(own))).containsExactly(503, 200);
    assertThat(second.http.get("/health/ready").text()).contains("damage", "admin.token.shared");

    Files.delete(second.file());
    Patience.until(
        () -> second.status(token) == 200 && Files.exists(second.file()),
        () -> "the token is still missing");
  }
}
