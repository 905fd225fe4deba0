package io.fencewire.app.cli;

import static io.fencewire.PrivateNetworkFixture.await;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.fencewire.Fencewire;
import io.fencewire.FencewireOptions;
import io.fencewire.NetworkOwner;
import io.fencewire.Node;
import io.fencewire.OwnThread;
import io.fencewire.PortAllocator;
import io.fencewire.PrivateNetworkFixture;
import io.fencewire.api.OwnerOptions;
import io.fencewire.api.RoleOptions;
import io.fencewire.app.launcher.LaunchCheck.Surroundings;
import io.fencewire.bus.PolicyRegistry;
import io.fencewire.house.TestCertificate;
import io.fencewire.peer.DialTarget;
import io.fencewire.service.members.MembershipFolder;
import io.fencewire.storage.file.DirectoryGuard;
import io.fencewire.storage.file.DirectoryVersion;
import io.vertx.core.Future;
import io.vertx.core.Vertx;
import io.vertx.core.buffer.Buffer;
import io.vertx.core.http.HttpServer;
import io.vertx.core.net.NetClient;
import io.vertx.core.net.NetServer;
import io.vertx.core.net.NetServerOptions;
import io.vertx.core.net.PemKeyCertOptions;
import io.vertx.core.net.ProxyOptions;
import java.io.PrintWriter;
import java.io.Writer;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.concurrent.CompletableFuture;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.junit.jupiter.params.provider.ValueSource;

/** The commands dial as a node does. No name here resolves, except at the mock proxy. */
@Timeout(120)
class DialCommandsTest {
  private static final String PASSWORD = "sesame";

  @TempDir
  private Path folder;

  private final Vertx vertx = Vertx.vertx();
  private final int port = PortAllocator.reserve();
  private final Map<String, String> environment = new HashMap<>();

  @AfterEach
  void close() {
    await(vertx.close());
  }

  /** Starts a proxy that leads every name to loopback, and returns its port. */
  private int startProxy() {
    NetClient client = vertx.createNetClient();
    return await(vertx
        .createHttpServer()
        .requestHandler(request -> {
          if (!"Basic dGlsbDpzZXNhbWU=".equals(request.getHeader("Proxy-Authorization"))) {
            request.response().setStatusCode(407).end();
            return;
          }
          client
              .connect(DialTarget.parse(request.uri()).port(), "127.0.0.1")
              .compose(to -> request.toNetSocket().andThen(from -> {
                from.result().pipeTo(to);
                to.pipeTo(from.result());
              }))
              .onFailure(problem -> request.response().setStatusCode(502).end());
        })
        .listen(0, "127.0.0.1")
        .map(HttpServer::actualPort));
  }

  private void useProxy() {
    environment.put("FENCEWIRE_PROXY_URL", "http://127.0.0.1:" + startProxy());
    environment.put("FENCEWIRE_PROXY_USERNAME", "till");
    environment.put("FENCEWIRE_PROXY_PASSWORD", PASSWORD);
  }

  private CommandRun run(String line) {
    CommandRun run = CommandRun.in(folder, environment, line.split(" "));
    assertThat(run.out() + run.err()).doesNotContain(PASSWORD);
    return run;
  }

  private String succeed(String line) {
    CommandRun run = run(line);
    assertThat(run.code()).as(run.toString()).isZero();
    return run.out().strip();
  }

  private Node startHub(String invitation, FencewireOptions options) {
    Node hub = await(Fencewire.start(
        vertx,
        options
            .setInvitation(invitation)
            .setStorageDirectory(folder.resolve("hub").toString())
            .set("peers.outbound", 0)
            .set("server.attempts", 100)));
    await(hub.network().handle("stock", request -> Future.succeededFuture(Buffer.buffer("7"))));
    return hub;
  }

  /** The life of a member, in a network whose hub has only this address. */
  private void inviteUseAndRemove(String address, FencewireOptions listening) {
    Node hub =
        startHub(succeed("network create shops --format 2 --bootstrap " + address), listening);
    CommandRun invited = run("member invite anna");
    assertThat(invited.err()).doesNotContain("No member has the new policy");
    String data = " --data " + folder.resolve("anna");

    succeed("publish orders milk --invitation " + invited.out().strip() + data);
    assertThat(succeed("subscribe orders --from-start --once" + data)).contains("milk");
    String asAnna = " --invitation " + invited.out().strip();
    assertThat(succeed("request --topic stock milk" + asAnna)).isEqualTo("7");
    assertThat(succeed("request " + address + " stock milk" + asAnna)).isEqualTo("7");
    assertThat(succeed("peer crawl --full " + address + asAnna))
        .contains(hub.identity().toString());

    assertThat(succeed("member remove anna")).contains("anna is removed", "answered: first");
    assertThat(run("publish orders tea" + data).code()).isEqualTo(1);
  }

  /** Sends a file to a receiver with these options, at this address. */
  private void sendFile(String options, String address) throws Exception {
    Path file = Files.writeString(folder.resolve("a.txt"), "milk");
    Path there = Files.createDirectory(folder.resolve("there"));
    CompletableFuture<String> code = new CompletableFuture<>();
    PrintWriter out = new PrintWriter(Writer.nullWriter()) {
      @Override
      public void println(String line) {
        if (line.contains("@")) {
          code.complete(line.replaceAll(".* (\\w+)@.*", "$1"));
        }
      }
    };
    CompletableFuture<Integer> receiving = OwnThread.supply(
        () -> CommandParser.commandLine(new Surroundings(Map.of(), Map.of(), ""), launch -> -1)
            .setOut(out)
            .execute(("receive --to " + there + " " + options).split(" ")));

    succeed("send-file " + code.get() + "@" + address + " " + file);

    assertThat(receiving.get()).isZero();
    assertThat(there.resolve("a.txt")).hasContent("milk");
  }

  @Test
  @Tag("slow")
  void theCommandsOfOwnerAndMemberUseTheProxy() {
    useProxy();
    inviteUseAndRemove("hub.invalid:" + port, new FencewireOptions().setListen("127.0.0.1", port));
  }

  @Test
  @Tag("slow")
  void aFileIsSentThroughTheProxy() throws Exception {
    useProxy();
    sendFile("--listen 127.0.0.1:" + port, "laptop.invalid:" + port);
  }

  private FencewireOptions withWebSocket() {
    return new FencewireOptions().set("webSocket.port", port);
  }

  /** Starts an ingress with TLS in front of the WebSocket port, and returns its URL. */
  private String startIngress() throws Exception {
    TestCertificate pem = TestCertificate.create(folder, "-1d");
    Files.copy(pem.certificate(), folder.resolve("ca.pem"));
    NetClient client = vertx.createNetClient();
    NetServer ingress = await(vertx
        .createNetServer(new NetServerOptions()
            .setSsl(true)
            .setKeyCertOptions(new PemKeyCertOptions()
                .setCertPath(pem.certificate().toString())
                .setKeyPath(pem.key().toString())))
        .connectHandler(from -> {
          from.pause();
          client.connect(port, "127.0.0.1").onFailure(problem -> from.close()).onSuccess(to -> {
            from.pipeTo(to);
            to.pipeTo(from);
          });
        })
        .listen(0, "127.0.0.1"));
    return "wss://127.0.0.1:" + ingress.actualPort() + "/peers";
  }

  @ParameterizedTest
  @ValueSource(booleans = {false, true})
  @Tag("slow")
  void theCommandsOfOwnerAndMemberNeedOnlyAWebSocket(boolean isProxied) {
    inviteUseAndRemove(url(isProxied), withWebSocket());
  }

  @ParameterizedTest
  @ValueSource(booleans = {false, true})
  @Tag("slow")
  void aFileIsSentOverAWebSocket(boolean isProxied) throws Exception {
    sendFile("--listen 127.0.0.1:0 --websocket 127.0.0.1:" + port, url(isProxied));
  }

  private String url(boolean isProxied) {
    if (isProxied) {
      useProxy();
    }
    return "ws://" + (isProxied ? "hub.invalid" : "127.0.0.1") + ":" + port + "/peers";
  }

  @Test
  @Tag("slow")
  void aPrivateCertificateIsTrustedByOptionOrVariable() throws Exception {
    String url = startIngress();
    String invitation = succeed("network create shops --bootstrap " + url);
    startHub(invitation, withWebSocket());
    String request = "request --topic stock milk --invitation " + invitation;

    assertThat(run(request).code()).isEqualTo(1);
    assertThat(run(request + " --ca-file ca.pem").err()).contains("--wss-ca-file");
    assertThat(succeed(request + " --wss-ca-file " + folder.resolve("ca.pem"))).isEqualTo("7");
    environment.put("FENCEWIRE_WEB_SOCKET_CA_FILE", folder.resolve("ca.pem").toString());
    assertThat(run("member invite anna").err()).doesNotContain("No member has the new policy");
  }

  @Test
  @Tag("slow")
  void aUrlOutlastsARestartAndARecovery() throws Exception {
    String url = url(false);
    String closed = "127.0.0.1:" + PortAllocator.reserve();
    Node hub =
        startHub(succeed("network create shops --format 2 --bootstrap " + closed), withWebSocket());

    assertThat(run("network bootstrap " + closed + "," + url).err())
        .doesNotContain("no member was reached");
    succeed("network recover --root shops/root.key");
    String invitation = succeed("member invite anna");

    assertThat(invitation).startsWith("fwinv2");
    assertThat(Objects.requireNonNull(PolicyRegistry.ofNode(vertx, hub.name()))
            .current()
            .policy())
        .extracting(policy -> policy.bootstrap())
        .isEqualTo(List.of(DialTarget.parse(closed), DialTarget.parse(url)));
    FencewireOptions anna =
        new FencewireOptions().setKeyFile(folder.resolve("anna.key").toString());
    for (FencewireOptions start :
        List.of(new FencewireOptions(anna).setInvitation(invitation), anna)) {
      Node node = await(Fencewire.start(vertx, start));
      while (!PrivateNetworkFixture.peers(node).contains(hub.identity())) {
        await(vertx.timer(10));
      }
      assertThat(await(node.network().request(hub.identity(), "stock", Buffer.buffer())))
          .hasToString("7");
      await(node.close());
    }
    assertThat(DirectoryVersion.read(
            DirectoryGuard.withoutClocks(MembershipFolder.at(folder.resolve("shops")))))
        .isEqualTo(5);
  }

  @Test
  @Tag("slow")
  void aHubMayHaveBothKindsOfAddress() {
    int tcp = PortAllocator.reserve();
    String invitation =
        succeed("network create shops --format 2 --bootstrap " + url(false) + ",127.0.0.1:" + tcp);
    startHub(invitation, withWebSocket().setListen("127.0.0.1", tcp));

    for (int round = 0; round < 3; round++) {
      assertThat(run("member invite m" + round).err())
          .doesNotContain("No member has the new policy");
      assertThat(succeed("request --topic stock milk --invitation " + invitation))
          .isEqualTo("7");
      succeed("publish orders milk --invitation " + invitation);
    }
  }

  @Test
  @Tag("slow")
  void anOwnerInJavaUsesTheProxy() {
    String address = "hub.invalid:" + port;
    startHub(
        await(NetworkOwner.create(vertx, folder.toString(), "shops", address)),
        new FencewireOptions().setListen("127.0.0.1", port));
    NetworkOwner owner = await(NetworkOwner.open(vertx, folder.toString()));
    OwnerOptions options = new OwnerOptions()
        .setProxy(new ProxyOptions().setHost("127.0.0.1").setPort(startProxy()).setUsername("till"))
        .setDialKey("proxy.password", PASSWORD);

    assertThat(await(owner.with(options).setRole(new RoleOptions("till"))).isDelivered())
        .isTrue();
    assertThatThrownBy(
            () -> await(owner.with(options.setDialKey("peers.inbound", 1)).list()))
        .isInstanceOf(IllegalArgumentException.class)
        .hasMessageContaining("'peers.inbound' is no key for dials");
  }

  @Test
  void theOptionWinsOverTheVariable() {
    environment.put("FENCEWIRE_PROXY_URL", "socks5://127.0.0.1:" + port);

    assertThat(run("request hub.invalid:443 stock milk --proxy 127.0.0.1:" + startProxy())
            .err())
        .contains("407 Proxy Authentication Required");
  }

  @ParameterizedTest
  @CsvSource({
    "request hub.invalid:1 a b --proxy http://till:sesame@127.0.0.1:1, FENCEWIRE_PROXY_PASSWORD",
    "member list --proxy 127.0.0.1:1:till:sesame, FENCEWIRE_PROXY_PASSWORD",
    "member list --proxy-password sesame, FENCEWIRE_PROXY_PASSWORD",
    "role list --proxy http://till:sesame@127.0.0.1:1, Unknown option",
    "peer crawl hub.invalid:1 --proxy 127.0.0.1, has no port",
    "request --topic a b --proxy 127.0.0.1:1, --proxy has no effect",
    "publish a b --proxy 127.0.0.1:1, give --bootstrap",
    "network create shops --bootstrap wss://till:sesame@hub.invalid, no user name",
    "publish a b --bootstrap wss://till:sesame@hub.invalid, no user name",
    "network create shops --bootstrap https://hub.invalid, wss://host/path",
    "receive --websocket 127.0.0.1, needs a port",
  })
  void aWrongOptionIsNamedWithoutThePassword(String line, String words) {
    CommandRun run = run(line);

    assertThat(run.code()).isEqualTo(2);
    assertThat(run.err()).contains(words);
  }
}
