package io.fencewire.server;

import static io.fencewire.Ear.await;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.fencewire.Fencewire;
import io.fencewire.FencewireOptions;
import io.fencewire.Node;
import io.fencewire.api.PeerNetwork;
import io.fencewire.house.TestCertificate;
import io.fencewire.options.NodeOptions;
import io.fencewire.options.NodeSettings;
import io.fencewire.peer.DialTarget;
import io.fencewire.peer.HostAddress;
import io.fencewire.peer.ListenAddress;
import io.fencewire.peer.PeerConnection;
import io.fencewire.server.net.HostResolver;
import io.fencewire.server.net.ProxyRules;
import io.vertx.core.Future;
import io.vertx.core.Promise;
import io.vertx.core.Vertx;
import io.vertx.core.buffer.Buffer;
import io.vertx.core.http.HttpServer;
import io.vertx.core.json.JsonObject;
import io.vertx.core.net.ClientSSLOptions;
import io.vertx.core.net.NetClient;
import io.vertx.core.net.NetServer;
import io.vertx.core.net.NetServerOptions;
import io.vertx.core.net.NetSocket;
import io.vertx.core.net.PemKeyCertOptions;
import io.vertx.core.net.PemTrustOptions;
import io.vertx.core.net.ProxyOptions;
import io.vertx.core.net.ProxyType;
import java.net.InetAddress;
import java.nio.charset.StandardCharsets;
import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import java.util.concurrent.CopyOnWriteArrayList;
import java.util.function.Supplier;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

/** Dials through mock proxies. They lead every name to the hub. */
class ProxyTest {
  private static final String TARGET = "hub.invalid:443";

  private final Vertx vertx = Vertx.vertx();
  private final NetClient client = vertx.createNetClient();
  private final List<String> requests = new CopyOnWriteArrayList<>();
  private final Promise<String> clientHello = Promise.promise();

  @AfterEach
  void close() {
    await(vertx.close());
  }

  private Node start(FencewireOptions options) {
    return await(Fencewire.start(
        vertx, options.set("server.handshake", "20s").set("server.connectTimeout", "20s")));
  }

  private void tunnel(NetSocket from, Node hub) {
    from.pause();
    client
        .connect(ListenAddress.parse(hub.address()).port(), "127.0.0.1")
        .onFailure(clientHello::tryFail)
        .onSuccess(to -> {
          to.pipeTo(from);
          from.handler(bytes -> {
                clientHello.tryComplete(bytes.toString(StandardCharsets.ISO_8859_1));
                to.write(bytes);
              })
              .resume();
        });
  }

  private Future<Integer> http(Node hub) {
    return vertx
        .createHttpServer()
        .requestHandler(request -> {
          requests.add(request.uri());
          if ("Basic dGlsbDpzZXNhbWXigqw="
              .equals(request.getHeader("Proxy-Authorization"))) { // till:sesame€
            request.toNetSocket().onSuccess(socket -> tunnel(socket, hub));
          } else {
            request.response().setStatusCode(407).end();
          }
        })
        .listen(0, "127.0.0.1")
        .map(HttpServer::actualPort);
  }

  private Future<Integer> socks(Node hub) {
    return vertx
        .createNetServer()
        .connectHandler(socket -> socket.handler(bytes -> {
          if (bytes.getByte(0) == 1) { // credentials
            socket.write(Buffer.buffer(
                new byte[] {1, (byte) (bytes.toString().endsWith("till\11sesame€") ? 0 : 1)}));
          } else if (bytes.length() < 6) { // methods
            socket.write(Buffer.buffer(new byte[] {5, 2}));
          } else {
            requests.add(bytes.getString(5, bytes.length() - 2) + ":"
                + bytes.getUnsignedShort(bytes.length() - 2));
            socket.write(Buffer.buffer(new byte[] {5, 0, 0, 1, 0, 0, 0, 0, 0, 0}));
            tunnel(socket, hub);
          }
        }))
        .listen(0, "127.0.0.1")
        .map(NetServer::actualPort);
  }

  private FencewireOptions behind(ProxyType type, Node hub, String password) {
    int port = await(type == ProxyType.HTTP ? http(hub) : socks(hub));
    return new FencewireOptions()
        .setProxy(new ProxyOptions()
            .setType(type)
            .setHost("127.0.0.1")
            .setPort(port)
            .setUsername("till")
            .setPassword(password));
  }

  @ParameterizedTest
  @CsvSource({"HTTP", "SOCKS5"})
  void theProxyGetsTheNameAndTlsSendsIt(ProxyType type) {
    Node hub = start(new FencewireOptions());
    PeerNetwork till = start(behind(type, hub, "sesame€")).network();
    PeerConnection connection = await(till.connect(TARGET));

    assertThat(connection.peer()).isEqualTo(hub.identity());
    assertThat(connection.address()).hasToString(TARGET);
    assertThat(await(till.connect(TARGET)).token()).isEqualTo(connection.token());
    assertThat(requests).containsExactly(TARGET);
    assertThat(await(clientHello.future())).contains("hub.invalid");
  }

  @ParameterizedTest
  @CsvSource({"HTTP, 407 Proxy Authentication Required", "SOCKS5, authStatus"})
  void aRefusalNamesTheAnswerAndANeighbourNeedsNoProxy(ProxyType type, String answer) {
    Node hub = start(new FencewireOptions());
    PeerNetwork till = start(behind(type, hub, "barley")).network();

    assertThatThrownBy(() -> await(till.connect(TARGET)))
        .hasMessageContainingAll("the proxy", answer)
        .hasMessageNotContaining("barley");
    assertThat(await(till.connect(hub.address())).peer()).isEqualTo(hub.identity());
  }

  @ParameterizedTest
  @CsvSource({
    "local, 192.168.1.7:1, false",
    "local, 192.0.2.7:1, true",
    "local, hub.local:1, true",
    "10.1.0.0/16, 10.1.2.3:1, false",
    "10.1.0.0/16, 10.2.2.3:1, true",
    "fd00::/8, [fd00::1]:1, false",
    "::1, [::1]:1, false",
    "localhost, localhost:1, false",
    "*.shop.test, a.shop.test:1, false",
    "Shop.test, shop.test:1, false",
    ".shop.test, workshop.test:1, true"
  })
  void bypassEntriesMatch(String entry, String target, boolean isProxied) {
    assertThat(new ProxyRules("proxy.test:3128", "", "", "", "", List.of(entry))
            .covers(DialTarget.parse(target)))
        .isEqualTo(isProxied);
  }

  @Test
  void aTimeoutNamesASilentProxy() {
    NetServer silent =
        await(vertx.createNetServer().connectHandler(socket -> {}).listen(0, "127.0.0.1"));
    Node till = await(Fencewire.start(
        vertx,
        new FencewireOptions()
            .set("listen.transport", "plain")
            .set("server.connectTimeout", "500ms")
            .set("proxy.url", "127.0.0.1:" + silent.actualPort())));
    assertThatThrownBy(() -> await(till.network().connect(TARGET)))
        .hasMessageContaining("the proxy 127.0.0.1");
    await(silent.close());
  }

  @Test
  void theAddressesOfABypassedNameAreDialledDirectly() {
    ProxyRules rules = new ProxyRules("proxy.test:3128", "", "", "", "", List.of("shop.test"));
    HostResolver resolver = new HostResolver(
        vertx, name -> new InetAddress[] {InetAddress.getLoopbackAddress()}, rules);
    assertThat(await(resolver.resolve(new HostAddress("a.shop.test", 1))))
        .isNotEmpty()
        .noneMatch(rules::covers);
  }

  @ParameterizedTest
  @CsvSource({
    "proxy.url, http://till:sesame@proxy.test:1, belong in proxy.username",
    "proxy, http://till:sesame@proxy.test:1, a group",
    "proxy.url, proxy.test:1:till:sesame, belong in proxy.username",
    "proxy.bypass, 10.0.0.1:4130, no port",
    "proxy.bypass, 192.168.*, no CIDR block",
    "proxy.bypass, 10.0.0.0/255.0.0.0, no CIDR block",
    "proxy.pass, sesame, no such key",
    "proxy.url, ftp://proxy.test:1, the scheme is",
    "proxy.authorization, Bearer sesame€, ASCII",
    "proxy.url, http://proxy.test, has no port",
    "proxy.bypass, 10.0.0.0/40, subnet prefix"
  })
  void anErrorNamesItsCauseAndNoPassword(String key, String value, String cause) {
    assertThatThrownBy(() -> new FencewireOptions().set(key, value))
        .hasMessageContaining(cause)
        .hasMessageNotContaining("sesame");
  }

  @Test
  void theConfigurationMasksThePassword() {
    NodeSettings settings = NodeSettings.read(JsonObject.of(
        "proxy",
        JsonObject.of(
            "url",
            "proxy.test:1",
            "username",
            "till",
            "password",
            "sesame",
            "authorization",
            "Bearer sesame")));
    assertThat(settings.toJson() + settings.explain("proxy.password") + NodeOptions.of(settings))
        .contains("***")
        .doesNotContain("sesame");
  }

  @Test
  @Tag("slow")
  void anHttpsProxyIsVerifiedGetsTheHeaderAndMayAnswerAny2xx(@TempDir Path folder)
      throws Exception {
    Node hub = start(new FencewireOptions());
    TestCertificate pem = TestCertificate.create(folder, "-1d");
    NetServer proxy = await(vertx
        .createNetServer(new NetServerOptions()
            .setSsl(true)
            .setKeyCertOptions(new PemKeyCertOptions()
                .setCertPath(pem.certificate().toString())
                .setKeyPath(pem.key().toString())))
        .connectHandler(socket -> socket.handler(request -> {
          requests.add(request.toString());
          socket.write("HTTP/1.1 100 Continue\r\n\r\nHTTP/1.0 204 No Content\r\n\r\n");
          tunnel(socket, hub);
        }))
        .listen(0, "127.0.0.1"));
    ProxyOptions options = new ProxyOptions()
        .setType(ProxyType.HTTPS)
        .setHost("127.0.0.1")
        .setPort(proxy.actualPort())
        .setProxyAuthorization("Bearer sesame");
    Supplier<PeerConnection> dial =
        () -> await(start(new FencewireOptions().setProxy(options)).network().connect(TARGET));

    assertThatThrownBy(dial::get).hasMessageContaining("proxy.caFile");
    options.setSslOptions(new ClientSSLOptions().setTrustAll(true));
    assertThatThrownBy(dial::get).hasMessageContaining("may only have");
    options.setSslOptions(new ClientSSLOptions()
        .setTrustOptions(new PemTrustOptions().addCertPath(pem.key().toString())));
    assertThatThrownBy(() -> start(new FencewireOptions().setProxy(options)))
        .hasMessageContaining("no PEM certificate");
    options.setSslOptions(new ClientSSLOptions()
        .setTrustOptions(new PemTrustOptions().addCertPath(pem.certificate().toString())));
    assertThat(dial.get().peer()).isEqualTo(hub.identity());
    options.setHost("localhost");
    assertThatThrownBy(dial::get).hasMessageContaining("name matching localhost");
    assertThat(requests)
        .singleElement()
        .asString()
        .contains("Proxy-Authorization: Bearer sesame\r\n");
  }

  @Test
  void theConnectTimeoutIsKept() {
    FencewireOptions options = new FencewireOptions()
        .setProxy(new ProxyOptions().setConnectTimeout(Duration.ofSeconds(25)));

    assertThat(
            NodeOptions.of(NodeSettings.read(options.toJson())).server().times().dial())
        .hasSeconds(25);
  }
}
