package io.fencewire.app.cli;

import static io.fencewire.PrivateNetworkFixture.await;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.fencewire.Fencewire;
import io.fencewire.FencewireOptions;
import io.fencewire.app.admin.AdminVerticle;
import io.fencewire.bus.NodeBus;
import io.fencewire.house.TestCertificate;
import io.fencewire.monitor.DegradationProbe;
import io.fencewire.options.AdminOptions;
import io.fencewire.options.NodeSettings;
import io.fencewire.storm.Patience;
import io.vertx.core.Vertx;
import io.vertx.core.buffer.Buffer;
import io.vertx.core.http.HttpClient;
import io.vertx.core.http.HttpClientOptions;
import io.vertx.core.http.HttpClientResponse;
import io.vertx.core.http.HttpMethod;
import io.vertx.core.http.RequestOptions;
import io.vertx.core.http.WebSocketClient;
import io.vertx.core.http.WebSocketClientOptions;
import io.vertx.core.http.WebSocketConnectOptions;
import io.vertx.core.json.JsonObject;
import io.vertx.core.net.PemTrustOptions;
import io.vertx.core.net.SocketAddress;
import java.io.IOException;
import java.net.InetAddress;
import java.net.Socket;
import java.nio.file.Files;
import java.nio.file.Path;
import java.security.KeyPairGenerator;
import java.time.Duration;
import java.time.Instant;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.function.Supplier;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

/** An admin port with TLS, and its clients. */
@Tag("slow")
class AdminTlsTest {
  @TempDir
  static Path folder;

  private final Vertx vertx = Vertx.vertx();

  @BeforeAll
  static void makeCertificate() throws Exception {
    TestCertificate.create(folder, "-1d");
    writePem(
        "other",
        "PRIVATE KEY",
        KeyPairGenerator.getInstance("EC").generateKeyPair().getPrivate().getEncoded());
    writePem("encrypted", "ENCRYPTED PRIVATE KEY", new byte[9]);
    writePem("damaged", "CERTIFICATE", new byte[9]);
  }

  private static void writePem(String name, String label, byte[] content) throws IOException {
    TestCertificate.writePem(folder.resolve(name), label, content);
  }

  private static String path(String name) {
    return folder.resolve(name).toString();
  }

  @AfterEach
  void stop() {
    await(vertx.close());
  }

  private int open(String certificate, String key) {
    JsonObject keys = JsonObject.of(
        "enabled", true, "port", 0, "certificateFile", path(certificate), "keyFile", path(key));
    AdminVerticle admin = new AdminVerticle(
        NodeSettings.read(JsonObject.of("admin", keys)).admin(), List.of("node"), new JsonObject());
    await(vertx.deployVerticle(admin));
    return admin.port();
  }

  @Test
  void aTokenAndOneFileWithKeyAndCertificateExposeAPortUnderItsNames() throws IOException {
    Files.writeString(
        folder.resolve("both"),
        Files.readString(folder.resolve("key")) + "\n"
            + Files.readString(folder.resolve("certificate")));
    JsonObject keys =
        JsonObject.of("enabled", true, "host", "192.0.2.1", "tokenFile", path("token"));
    Supplier<AdminOptions> options =
        () -> NodeSettings.read(JsonObject.of("admin", keys)).admin();
    assertThatThrownBy(options::get).hasMessageContaining("clear text");
    keys.put("certificateFile", path("both"));
    assertThat(options.get().keyFile()).isEqualTo(path("both"));
    keys.put("exposed", false);
    assertThatThrownBy(options::get).hasMessageContaining("admin.exposed");
    keys.put("tokenFile", "").remove("exposed");
    assertThatThrownBy(options::get).hasMessageContaining("no authentication");

    SocketAddress port = SocketAddress.inetSocketAddress(open("both", "both"), "127.0.0.1");
    HttpClient client = vertx.createHttpClient(new HttpClientOptions()
        .setSsl(true)
        .setVerifyHost(false)
        .setTrustOptions(new PemTrustOptions().addCertPath(path("certificate"))));
    assertThat(List.of("Hub.test", "a.sites.test", "a.b.sites.test", "other.test"))
        .map(host -> await(client
            .request(new RequestOptions()
                .setServer(port)
                .setHost(host)
                .setPort(port.port())
                .setURI("/api/v1/nodes"))
            .compose(request -> request.send().map(HttpClientResponse::statusCode))))
        .containsExactly(200, 200, 421, 421);
  }

  @Test
  void anUploadTrustsTheSameCertificates() {
    await(Fencewire.start(vertx, new FencewireOptions().setName("node").setListen("127.0.0.1", 0)));
    String admin = "--admin=127.0.0.1:" + open("certificate", "key");

    assertThat(CommandRun.of(
            Map.of(), "file", "put", "a", path("other"), admin, "--ca-file=" + path("certificate")))
        .matches(put -> put.code() == 0);
  }

  @Test
  void aCommandTrustsAFileThatAlsoHasTheKey() throws IOException {
    String admin = "--admin=https://127.0.0.1:" + open("certificate", "key");
    Files.writeString(
        Path.of(path("both")),
        Files.readString(Path.of(path("key"))) + Files.readString(Path.of(path("certificate"))));

    CommandRun run = CommandRun.of(Map.of(), "log", admin, "--ca-file=" + path("both"));

    assertThat(run.code()).as(run.err()).isZero();
  }

  @Test
  void aCommandVerifiesTheIssuerAndTheHost() {
    int port = open("certificate", "key");
    String ca = "--ca-file=" + path("certificate");

    assertThat(CommandRun.of(Map.of(), "log", "--admin=https://127.0.0.1:" + port + "/", ca)
            .code())
        .isZero();
    assertThat(
            CommandRun.of(Map.of(), "log", "--admin=https://127.0.0.1:" + port).err())
        .contains("TLS with", "--ca-file");
    assertThat(CommandRun.of(Map.of(), "log", "--admin=https://localhost:" + port, ca)
            .err())
        .contains("TLS with");
    assertThat(CommandRun.of(Map.of(), "log", "--admin=127.0.0.1:" + port).err())
        .contains("needs https://");
  }

  @Test
  void eventsAndWebSocketsWorkForThePortsOwnOrigin() throws IOException {
    int port = open("certificate", "key");
    List<String> events = new ArrayList<>();
    new AdminClient(
            AdminAddress.parse("127.0.0.1:" + port, true),
            folder.resolve("certificate"),
            null,
            null,
            Duration.ofSeconds(30))
        .events(
            "/events?figures=true", (kind, event) -> events.add(kind) && !kind.equals("figures"));
    WebSocketClient sockets = vertx.createWebSocketClient(new WebSocketClientOptions()
        .setSsl(true)
        .setTrustOptions(new PemTrustOptions().addCertPath(path("certificate"))));
    WebSocketConnectOptions page =
        new WebSocketConnectOptions().setHost("127.0.0.1").setPort(port).setURI("/bus/text");

    assertThat(events).contains("figures");
    assertThat(await(sockets.connect(page.putHeader("Origin", "https://127.0.0.1:" + port)))
            .isSsl())
        .isTrue();
    assertThatThrownBy(
            () -> await(sockets.connect(page.putHeader("Origin", "http://127.0.0.1:" + port))))
        .hasMessageContaining("403");
  }

  @ParameterizedTest
  @CsvSource({
    "certificate, other, key of the first certificate",
    "certificate, encrypted, it is encrypted",
    "key, certificate, BEGIN CERTIFICATE",
    "store, key, not PEM",
    "damaged, key, is damaged",
    "certificate, certificate, needs admin.keyFile",
    "certificate, absent, be read"
  })
  void aWrongFileFailsTheStart(String certificate, String key, String cause) {
    assertThatThrownBy(() -> open(certificate, key)).hasMessageContaining(cause);
  }

  @Test
  void aPortAloneMeansLoopback() {
    assertThat(AdminAddress.parse("4181", false))
        .isEqualTo(new AdminAddress("127.0.0.1:4181", false, ""))
        .isEqualTo(AdminAddress.parse(":4181", false));
    assertThat(AdminAddress.parse("4181", true).isTls()).isTrue();
    assertThatThrownBy(() -> AdminAddress.parse("0", false)).hasMessageContaining("1 to 65535");
  }

  @Test
  void port443AlwaysHasTls() {
    assertThat(AdminAddress.parse("hub.test:443", false))
        .isEqualTo(AdminAddress.parse("HTTPS://hub.test/", false));
    assertThat(AdminAddress.parse("https://[::1]/hub/", false))
        .isEqualTo(new AdminAddress("[::1]:443", true, "/hub"));
    assertThatThrownBy(() -> AdminAddress.parse("http://hub.test:443", false))
        .hasMessageContaining("clear text");
    assertThatThrownBy(() -> AdminAddress.parse("https://a:secret@hub.test", false))
        .hasMessageNotContaining("secret");
  }

  @Test
  void silentClientsAreLimitedBeforeTheirHandshake() throws IOException {
    int port = open("certificate", "key");
    List<Socket> silent = new ArrayList<>();
    try {
      for (int i = 0; i < 200; i++) {
        silent.add(new Socket(InetAddress.getLoopbackAddress(), port));
      }
      silent.get(0).setSoTimeout(4_000); // less than the handshake's timeout

      assertThat(silent.get(0).getInputStream().read()).isEqualTo(-1);
      assertThat(CommandRun.of(
                  Map.of(),
                  "log",
                  "--admin=https://127.0.0.1:" + port,
                  "--ca-file=" + path("certificate"))
              .code())
          .isZero();
    } finally {
      for (Socket one : silent) {
        one.close();
      }
    }
  }

  @Test
  void anExpiredCertificateShowsInHealthUntilBothFilesAreRenewed() throws Exception {
    TestCertificate used = TestCertificate.create(folder.resolve("old"), "-20d");
    int port = open("old/certificate", "old/key");
    Supplier<String> cause = () ->
        await(DegradationProbe.causes(new NodeBus(vertx, "node"))).getOrDefault("certificate", "");
    assertThat(cause.get()).contains("expired at");

    Files.write(used.key(), Files.readAllBytes(folder.resolve("key")));
    Patience.until(() -> cause.get().contains("keeps its last certificate"), cause);
    Files.write(used.certificate(), Files.readAllBytes(folder.resolve("certificate")));
    Patience.until(() -> cause.get().isEmpty(), cause);

    HttpClient client = vertx.createHttpClient(new HttpClientOptions()
        .setSsl(true)
        .setTrustOptions(new PemTrustOptions().addCertPath(path("certificate"))));
    Buffer metrics = await(client
        .request(HttpMethod.GET, port, "127.0.0.1", "/metrics")
        .compose(request -> request.send().compose(HttpClientResponse::body)));
    assertThat(metrics
            .toString()
            .lines()
            .filter(line -> line.startsWith("fencewire_admin_certificate_expiry_seconds"))
            .map(line ->
                Double.valueOf(line.replaceAll(".* ", "")) - Instant.now().getEpochSecond()))
        .singleElement()
        .matches(left -> Math.round(left / 86_400) == 9);
    await(client.close());
  }
}
