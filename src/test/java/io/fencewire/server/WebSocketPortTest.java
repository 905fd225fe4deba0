package io.fencewire.server;

import static io.fencewire.Ear.await;
import static org.assertj.core.api.Assertions.assertThat;

import io.fencewire.Ear;
import io.fencewire.RawPeer;
import io.fencewire.RawTls;
import io.fencewire.bus.NodeBus;
import io.fencewire.bus.message.BusRecord;
import io.fencewire.bus.message.ServerAnswer.Answer;
import io.fencewire.bus.message.ServerAnswer.ServerStats;
import io.fencewire.bus.message.ServerCommand;
import io.fencewire.peer.CloseReason;
import io.fencewire.peer.Lease;
import io.fencewire.peer.ListenAddress;
import io.fencewire.peer.Outcome;
import io.fencewire.peer.PeerConnection;
import io.fencewire.peer.PeerEvent;
import io.fencewire.peer.Transport;
import io.fencewire.protocol.identity.Certificates;
import io.fencewire.protocol.identity.Ed25519Identity;
import io.fencewire.protocol.wire.Bytes;
import io.fencewire.protocol.wire.UnconfirmedSolution;
import io.fencewire.protocol.wire.WireMessage;
import io.vertx.core.Vertx;
import io.vertx.core.http.WebSocketClient;
import io.vertx.core.http.WebSocketConnectOptions;
import io.vertx.core.net.NetServer;
import java.io.IOException;
import java.io.OutputStream;
import java.net.InetAddress;
import java.net.Socket;
import java.net.SocketException;
import java.nio.charset.StandardCharsets;
import java.time.Duration;
import java.util.ArrayList;
import java.util.HexFormat;
import java.util.List;
import java.util.Objects;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

/** A server's WebSocket port. Raw peers reach it through Vert.x's own WebSocket client. */
@SuppressWarnings("try") // a peer only has to stay connected
class WebSocketPortTest {
  private static final Ed25519Identity PEER = RawPeer.identity(7);
  private static final String UPGRADE = """
      GET /any HTTP/1.1\r
      Upgrade: websocket\r
      Sec-WebSocket-Version: 13\r
      Sec-WebSocket-Key: dGhlIHNhbXBsZSBub25jZQ==\r
      """;

  private final Vertx vertx = Vertx.vertx();
  private final NodeBus bus = new NodeBus(vertx, "node");
  private final WebSocketClient client = vertx.createWebSocketClient();
  private final Ear events = Ear.at(bus, bus.addresses().events());

  @AfterEach
  void stop() {
    await(vertx.close());
  }

  private PeerServerVerticle start(String... proxies) {
    ListenAddress any = new ListenAddress("127.0.0.1", 0);
    PeerServerVerticle server = new PeerServerVerticle(
        "node",
        ServerOptions.at(any)
            .withTransport(Transport.TLS)
            .withTime(ServerOptions.Time.HANDSHAKE, Duration.ofMinutes(1))
            .withTime(ServerOptions.Time.STALL, Duration.ofSeconds(2))
            .withAdmission(new ServerOptions.AdmissionLimits(128, 2, Duration.ofHours(1)))
            .withWebSocket(new WebSocketSettings(any, List.of(proxies), "", null)),
        RawPeer.identity(1));
    await(vertx.deployVerticle(server));
    return server;
  }

  private static int port(PeerServerVerticle server) {
    return Objects.requireNonNull(server.webSocketAddress()).port();
  }

  private RawPeer join(PeerServerVerticle server, String forwardedFor) throws IOException {
    NetServer bridge = await(vertx
        .createNetServer()
        .connectHandler(from -> {
          from.pause();
          client
              .connect(new WebSocketConnectOptions()
                  .setAbsoluteURI("ws://127.0.0.1:" + port(server) + "/")
                  .setAllowOriginHeader(false)
                  .addHeader("X-Forwarded-For", forwardedFor))
              .onSuccess(to -> {
                to.pipeTo(from);
                from.pipeTo(to);
              });
        })
        .listen(0, "127.0.0.1"));

    RawTls tls = RawTls.with(PEER, Certificates.good(PEER));
    RawPeer peer =
        RawPeer.over(tls.dial(new ListenAddress("127.0.0.1", bridge.actualPort())), PEER);
    peer.shakeHands();
    return peer;
  }

  private static Socket send(PeerServerVerticle server, String text) throws IOException {
    Socket socket = new Socket(InetAddress.getLoopbackAddress(), port(server));
    socket.setSoTimeout(8_000); // less than the port waits for a request
    socket.getOutputStream().write(text.getBytes(StandardCharsets.ISO_8859_1));
    return socket;
  }

  private static String readHead(Socket socket) throws IOException {
    StringBuilder head = new StringBuilder();
    while (head.indexOf("\r\n\r\n") < 0) {
      int next = socket.getInputStream().read();
      assertThat(next).isNotNegative();
      head.append((char) next);
    }
    return head.toString();
  }

  /** Returns once the server has closed it; fails if that does not happen. */
  private static void awaitEnd(Socket socket) throws IOException {
    try {
      socket.getInputStream().transferTo(OutputStream.nullOutputStream());
    } catch (SocketException reset) {
      // It had unread input.
    }
  }

  private <T extends BusRecord> T ask(
      PeerServerVerticle server, ServerCommand command, Class<T> answer) {
    return await(bus.ask(bus.addresses().server(server.serverId()), command, 20_000, answer));
  }

  private Outcome write(PeerServerVerticle server, PeerConnection connection, long id, int bytes) {
    WireMessage message = new UnconfirmedSolution(id, Bytes.wrap(new byte[bytes]));
    long deadline = System.nanoTime() + 20_000_000_000L;
    return ask(
            server,
            new ServerCommand.Send(connection.token(), Lease.NONE, deadline, message),
            Answer.class)
        .outcome();
  }

  @Test
  void aStaleTokenWritesNoByte() throws IOException {
    PeerServerVerticle server = start();
    PeerConnection old;
    try (RawPeer _ = join(server, "")) {
      old = events.next(PeerEvent.Connected.class).connection();
    }
    events.next(PeerEvent.Disconnected.class);
    try (RawPeer peer = join(server, "")) {
      PeerConnection current = events.next(PeerEvent.Connected.class).connection();

      assertThat(write(server, old, 1, 10)).isEqualTo(Outcome.STALE);
      assertThat(write(server, current, 2, 100_000)).isEqualTo(Outcome.WRITTEN);

      assertThat(peer.await(UnconfirmedSolution.class))
          .isEqualTo(new UnconfirmedSolution(2, Bytes.wrap(new byte[100_000])));
    }
  }

  @Test
  @Tag("slow")
  void aPeerThatReadsNothingFillsItsQueueAndIsClosed() throws IOException {
    PeerServerVerticle server = start();
    try (RawPeer _ = join(server, "")) {
      PeerConnection connection = events.next(PeerEvent.Connected.class).connection();
      Outcome outcome = Outcome.WRITTEN;
      for (int taken = 0; outcome == Outcome.WRITTEN || outcome == Outcome.FULL; ) {
        outcome = write(server, connection, 1, 100_000);
        taken += outcome == Outcome.WRITTEN ? 1 : 0;
        assertThat(taken).as("messages that all buffers have taken").isLessThan(1_000);
      }
      assertThat(events.next(PeerEvent.Disconnected.class).reason()).isEqualTo(CloseReason.STALLED);
    }
  }

  @ParameterizedTest
  @CsvSource(
      delimiter = '|',
      value = {
        "127.0.0.1 | 6.6.6.6, 11.0.0.7 | 11.0.0.7:0",
        "127.0.0.0/8 | 6.6.6.6, [2a00::7]:51234, 127.0.0.2 | [2a00:0:0:0:0:0:0:7]:0",
        "127.0.0.1 | 6.6.6.6, unknown | localhost:0",
        "10.0.0.1 | 6.6.6.6 | localhost:0"
      })
  void onlyAListedProxyNamesTheClientAndItsPortIsNeverBelieved(
      String proxy, String forwardedFor, String address) throws IOException {
    try (RawPeer _ = join(start(proxy), forwardedFor)) {
      assertThat(events.next(PeerEvent.Connected.class).connection().address())
          .hasToString(address);
    }
  }

  @ParameterizedTest
  @CsvSource(
      delimiter = '|',
      value = {
        "127.0.0.1 | 11.0.0.# | 0",
        "127.0.0.1 | 11.0.0.#, 12.0.0.1 | 3",
        "10.0.0.1 | 11.0.0.# | 3",
        "127.0.0.1 | 127.0.0.# | 3"
      })
  void aForgedHeaderEscapesNoAttemptLimit(String proxy, String forwardedFor, long refused)
      throws IOException {
    PeerServerVerticle server = start(proxy);
    for (int i = 1; i <= 5; i++) {
      try (Socket socket = send(
          server, UPGRADE + "X-Forwarded-For: " + forwardedFor.replace("#", "" + i) + "\r\n\r\n")) {
        assertThat(readHead(socket))
            .contains(" 101 ", "s3pPLMBiTxaQ9kYGzzhZRbK+xOo="); // RFC 6455, 1.3
      }
    }
    assertThat(ask(server, new ServerCommand.AskStats(), ServerStats.class)
            .counters()
            .getOrDefault("closes.too_many_attempts", 0L))
        .isEqualTo(refused);
  }

  @ParameterizedTest
  @CsvSource({"GET /health/live", "HEAD /peers/health/live?from=balancer", "OPTIONS /health/live/"})
  void aLoadBalancersHealthCheckPasses(String request) throws IOException {
    try (Socket probe = send(start(), request + " HTTP/1.0\r\nHost: hub.example.org\r\n\r\n")) {
      assertThat(readHead(probe)).startsWith("HTTP/1.1 200");
      awaitEnd(probe);
    }
  }

  @Test
  void otherRequestsAndBrowsersAreRefused() throws IOException {
    PeerServerVerticle server = start();
    try (Socket plain = send(server, "GET / HTTP/1.1\r\n\r\n");
        Socket browser = send(server, UPGRADE + "Origin: https://example.org\r\n\r\n");
        Socket endless = send(server, UPGRADE + "a".repeat(17_000))) {
      assertThat(readHead(plain)).startsWith("HTTP/1.1 426");
      assertThat(readHead(browser)).startsWith("HTTP/1.1 403");
      awaitEnd(browser);
      awaitEnd(endless);
    }
  }

  @ParameterizedTest
  @CsvSource({
    "82ff000000000004000100000000, 1", // one byte over the limit
    "898000000000, 100", // pings
    "818000000000, 1", // text
    "888000000000, 1" // close
  })
  void theseFramesCloseTheSocket(String frame, int count) throws IOException {
    try (Socket socket = send(start(), UPGRADE + "\r\n")) {
      readHead(socket);
      socket.getOutputStream().write(HexFormat.of().parseHex(frame.repeat(count)));
      awaitEnd(socket);
    }
  }

  @Test
  void aPingIsAnswered() throws IOException {
    try (Socket socket = send(start(), UPGRADE + "\r\n")) {
      readHead(socket);
      socket.getOutputStream().write(HexFormat.of().parseHex("89810000000007"));
      assertThat(socket.getInputStream().readNBytes(3)).asHexString().isEqualTo("8A0107");
    }
  }

  @Test
  void silentSocketsMakeRoomForAPeer() throws IOException {
    PeerServerVerticle server = start();
    List<Socket> silent = new ArrayList<>();
    try {
      while (silent.size() < 256) {
        silent.add(send(server, ""));
      }
      try (RawPeer _ = join(server, "")) {
        events.next(PeerEvent.Connected.class);
        awaitEnd(silent.get(0));
      }
    } finally {
      for (Socket socket : silent) {
        socket.close();
      }
    }
  }
}
