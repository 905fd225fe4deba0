package io.fencewire.server;

import static io.fencewire.Ear.await;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.fencewire.Fencewire;
import io.fencewire.FencewireOptions;
import io.fencewire.Node;
import io.fencewire.PortAllocator;
import io.fencewire.api.PeerNetwork;
import io.fencewire.api.PeerPath;
import io.fencewire.house.TestCertificate;
import io.fencewire.peer.PathKind;
import io.fencewire.peer.PeerConnection;
import io.vertx.core.Promise;
import io.vertx.core.Vertx;
import io.vertx.core.buffer.Buffer;
import io.vertx.core.http.HttpServer;
import io.vertx.core.http.HttpServerOptions;
import io.vertx.core.http.WebSocketClient;
import io.vertx.core.http.WebSocketConnectOptions;
import io.vertx.core.net.NetClient;
import io.vertx.core.net.PemKeyCertOptions;
import java.nio.file.Path;
import java.util.List;
import java.util.concurrent.CopyOnWriteArrayList;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** Nodes over WebSocket. The ingress is Vert.x's own WebSocket server and client. */
class WebSocketTest {

  private final Vertx vertx = Vertx.vertx();
  private final WebSocketClient upstream = vertx.createWebSocketClient();
  private final NetClient client = vertx.createNetClient();
  private final List<String> requests = new CopyOnWriteArrayList<>();

  @AfterEach
  void close() {
    await(vertx.close());
  }

  private Node start(FencewireOptions options) {
    return await(Fencewire.start(
        vertx, options.set("server.handshake", "20s").set("server.connectTimeout", "20s")));
  }

  private Node hub(FencewireOptions options) {
    return start(options.set("webSocket.port", 0));
  }

  private static String url(Node hub) {
    return hub.webSocketUrl().orElseThrow();
  }

  /** Starts an ingress that says that its client is 198.51.100.7, and returns its port. */
  private int ingress(Node hub, HttpServerOptions options) {
    return await(vertx
            .createHttpServer(options)
            .webSocketHandler(from -> {
              requests.add(from.uri());
              from.pause();
              upstream
                  .connect(new WebSocketConnectOptions()
                      .setAbsoluteURI(url(hub) + "/")
                      .setAllowOriginHeader(false)
                      .addHeader("X-Forwarded-For", "198.51.100.7"))
                  .onSuccess(to -> {
                    to.pipeTo(from);
                    from.pipeTo(to);
                  });
            })
            .listen(0, "127.0.0.1"))
        .actualPort();
  }

  @Test
  void aNodeDialsAUrlOnEveryLoop() {
    Node hub = hub(new FencewireOptions().set("server.loops", 2));
    for (int i = 0; i < 2; i++) {
      PeerNetwork till = start(new FencewireOptions()).network();

      PeerConnection connection = await(till.connect(url(hub)));

      assertThat(connection.peer()).isEqualTo(hub.identity());
      assertThat(connection.address()).hasToString(url(hub));
      assertThat(await(till.connect(url(hub))).token()).isEqualTo(connection.token());
      assertThat(await(till.paths()))
          .extracting(PeerPath::kind)
          .containsExactly(PathKind.WEB_SOCKET);
    }
    assertThat(await(hub.network().paths()))
        .extracting(PeerPath::kind)
        .containsOnly(PathKind.WEB_SOCKET);
  }

  @Test
  void aBootstrapUrlCarriesMessagesWhenTcpIsClosed() {
    Node hub = hub(new FencewireOptions());
    await(hub.network().publish("prices", Buffer.buffer("tea")));
    String closed = "127.0.0.1:" + PortAllocator.reserve();
    String url = "ws://127.0.0.1:" + ingress(hub, new HttpServerOptions()) + "/peers";
    Promise<Buffer> received = Promise.promise();

    start(new FencewireOptions().set("peers.bootstrap", List.of(closed, url)))
        .network()
        .replay("prices")
        .handler(message -> received.tryComplete(message.body()));

    assertThat(await(received.future())).hasToString("tea");
  }

  @Test
  void aFailedUpgradeNamesItsCause() {
    HttpServer site = await(vertx
        .createHttpServer()
        .requestHandler(request -> request
            .response()
            .setStatusCode(Integer.parseInt(request.path().substring(1)))
            .end("no"))
        .listen(0, "127.0.0.1"));
    String url = "://127.0.0.1:" + site.actualPort();
    PeerNetwork till = start(new FencewireOptions()).network();
    PeerNetwork plain =
        start(new FencewireOptions().set("listen.transport", "plain")).network();

    assertThatThrownBy(() -> await(till.connect("ws" + url + "/404")))
        .hasMessageContainingAll("404 Not Found", "path");
    assertThatThrownBy(() -> await(till.connect("ws" + url + "/502")))
        .hasMessageContaining("webSocket.port");
    assertThatThrownBy(() -> await(plain.connect("ws" + url)))
        .hasMessageContaining("listen.transport = tls");
    assertThatThrownBy(() -> hub(new FencewireOptions().set("listen.transport", "plain")))
        .hasMessageContaining("listen.transport = tls");
  }

  @Test
  @Tag("slow")
  void theOuterTlsIsVerifiedAndPassesAProxy(@TempDir Path folder) throws Exception {
    TestCertificate pem = TestCertificate.create(folder, "-1d");
    Node hub = hub(new FencewireOptions());
    int port = ingress(
        hub,
        new HttpServerOptions()
            .setSsl(true)
            .setKeyCertOptions(new PemKeyCertOptions()
                .setCertPath(pem.certificate().toString())
                .setKeyPath(pem.key().toString())));
    HttpServer proxy = await(vertx
        .createHttpServer()
        .requestHandler(request -> {
          requests.add(request.uri());
          request.pause();
          client
              .connect(port, "127.0.0.1")
              .onSuccess(to -> request.toNetSocket().onSuccess(from -> {
                from.pipeTo(to);
                to.pipeTo(from);
              }));
        })
        .listen(0, "127.0.0.1"));
    String url = "wss://127.0.0.1:" + port + "/A//b/?c=%20";
    PeerNetwork wary = start(new FencewireOptions()).network();
    PeerNetwork till = start(new FencewireOptions()
            .set("webSocket.caFile", pem.certificate().toString())
            .set("proxy.url", "127.0.0.1:" + proxy.actualPort())
            .set("proxy.bypass", List.of()))
        .network();

    assertThatThrownBy(() -> await(wary.connect(url))).hasMessageContaining("webSocket.caFile");
    assertThatThrownBy(() -> await(till.connect("wss://hub.invalid")))
        .hasMessageContaining("hub.invalid found");
    assertThat(await(till.connect(url)).peer()).isEqualTo(hub.identity());
    assertThat(requests).containsExactly("hub.invalid:443", "127.0.0.1:" + port, "/A//b/?c=%20");
    assertThatThrownBy(
            () -> start(new FencewireOptions().set("webSocket.caFile", pem.key().toString())))
        .hasMessageContaining("no PEM certificate");
  }
}
