package io.fencewire.server;

import static io.fencewire.Ear.await;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatCode;

import io.fencewire.Fencewire;
import io.fencewire.FencewireOptions;
import io.fencewire.Node;
import io.fencewire.PortAllocator;
import io.fencewire.bus.NodeBus;
import io.fencewire.bus.message.ServerAnswer.ConnectAnswer;
import io.fencewire.bus.message.ServerCommand;
import io.fencewire.house.Platform;
import io.fencewire.peer.CloseReason;
import io.fencewire.peer.DialTarget;
import io.fencewire.peer.HostAddress;
import io.fencewire.peer.ListenAddress;
import io.fencewire.peer.Transport;
import io.fencewire.peer.WebSocketUrl;
import io.fencewire.protocol.identity.Ed25519Identity;
import io.fencewire.server.net.HostResolver;
import io.vertx.core.Future;
import io.vertx.core.Handler;
import io.vertx.core.Vertx;
import io.vertx.core.buffer.Buffer;
import io.vertx.core.net.NetClient;
import io.vertx.core.net.NetSocket;
import java.io.IOException;
import java.net.InetAddress;
import java.net.UnknownHostException;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.List;
import java.util.Map;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.CountDownLatch;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/** Dials of host names, over real sockets on loopback, with a name server of its own. */
class HostNameDialTest {
  private final Vertx vertx = Vertx.vertx();
  private final NodeBus bus = new NodeBus(vertx, "asker");
  private final Map<String, String[]> zone = new ConcurrentHashMap<>();
  private final PeerServerVerticle asker =
      new PeerServerVerticle("asker", options(), identity(1), this::lookUp);
  private final PeerServerVerticle other =
      new PeerServerVerticle("other", options(), identity(2), this::lookUp);

  @BeforeEach
  void start() {
    await(vertx.deployVerticle(asker));
    await(vertx.deployVerticle(other));
  }

  @AfterEach
  void stop() {
    await(vertx.close());
  }

  @Test
  void theAddressesOfANameAreTriedInTurnOfBothKinds() {
    zone.put("peer.example.org", new String[] {"::1", "127.0.0.2", "127.0.0.1"});

    assertThat(dial("peer.example.org").token()).isNotNull();
  }

  @Test
  void aNameIsLookedUpAnewAtEachDial() throws IOException {
    zone.put("peer.example.org", new String[] {"127.0.0.2"});
    ConnectAnswer before = dial("peer.example.org");
    assertThat(before.refusal()).isEqualTo(CloseReason.DIAL_FAILED);
    assertThat(before.detail()).contains("127.0.0.2:" + port());

    zone.put("peer.example.org", new String[] {"127.0.0.1"});
    assertThat(dial("peer.example.org").token()).isNotNull();
  }

  @Test
  void aPeerThatIsConnectedIsNotDialledTwice() {
    zone.put("peer.example.org", new String[] {"127.0.0.1"});
    ConnectAnswer first = dial("peer.example.org");

    assertThat(dial("peer.example.org").token()).isEqualTo(first.token()).isNotNull();
  }

  @Test
  void anUnknownNameIsAFailedDialThatSaysSo() {
    ConnectAnswer answer = dial("nobody.example.org");

    assertThat(answer.refusal()).isEqualTo(CloseReason.DIAL_FAILED);
    assertThat(answer.detail())
        .isEqualTo("nobody.example.org:" + port() + ": no address is known for this host name");
  }

  @Test
  void everyFailureOfANameIsTold() {
    zone.put("peer.example.org", new String[] {"127.0.0.3", "127.0.0.2"});
    int free = PortAllocator.reserve();
    ConnectAnswer answer = dial("peer.example.org", free);

    assertThat(answer.refusal()).isEqualTo(CloseReason.DIAL_FAILED);
    assertThat(answer.detail()).contains("127.0.0.3:" + free).contains("127.0.0.2:" + free);
  }

  @Test
  void anAddressWithNobodyBehindItIsNotTried() {
    zone.put("peer.example.org", new String[] {"0.0.0.0", "224.0.0.1", "ff02::1"});

    assertThat(dial("peer.example.org").detail()).contains("no dialable address in");
  }

  @Test
  void ourOwnAddressIsPassedOver() {
    Platform.assumeLoopbackAliases();
    zone.put("nodes.example.org", new String[] {"127.0.0.1", "127.0.0.2"});
    PeerServerVerticle beside = new PeerServerVerticle(
        "beside",
        ServerOptions.at(new ListenAddress("127.0.0.2", asker.listening().port()))
            .withTransport(Transport.TLS),
        identity(3));
    await(vertx.deployVerticle(beside));

    ConnectAnswer answer = dial("nodes.example.org", asker.listening().port());

    assertThat(answer.token()).as(answer.detail()).isNotNull();
    assertThat(answer.peer()).isEqualTo(identity(3).peerId());
  }

  @Test
  void theAddressesThatWereNotNeededAreToldToWhoeverAsked() {
    zone.put("nodes.example.org", new String[] {"127.0.0.1", "127.0.0.7", "127.0.0.8"});

    assertThat(dial("nodes.example.org").others())
        .containsExactly(
            new ListenAddress("127.0.0.7", port()), new ListenAddress("127.0.0.8", port()));
  }

  @Test
  void aNameThatIsOurOwnIsASelfConnection() {
    zone.put("peer.example.org", new String[] {"127.0.0.1"});
    ConnectAnswer answer = dial("peer.example.org", asker.listening().port());

    assertThat(answer.refusal()).isEqualTo(CloseReason.SELF_CONNECTION);
  }

  private ConnectAnswer dial(String name) {
    return dial(name, port());
  }

  private ConnectAnswer dial(String name, int port) {
    return dial(new HostAddress(name, port));
  }

  private ConnectAnswer dial(DialTarget target) {
    long deadline = System.nanoTime() + 5_000_000_000L;
    return await(bus.ask(
        bus.addresses().server(asker.serverId()),
        new ServerCommand.Connect(target, deadline, false),
        20_000,
        ConnectAnswer.class));
  }

  private int port() {
    return other.listening().port();
  }

  private InetAddress[] lookUp(String name) throws UnknownHostException {
    String[] ips = zone.get(name);
    if (ips == null) {
      throw new UnknownHostException(name);
    }
    return Arrays.stream(ips)
        .map(ip -> new ListenAddress(ip, 0).inetAddress())
        .toArray(InetAddress[]::new);
  }

  private static ServerOptions options() {
    return ServerOptions.at(new ListenAddress("127.0.0.1", 0)).withTransport(Transport.TLS);
  }

  private static Ed25519Identity identity(int key) {
    byte[] seed = new byte[32];
    seed[0] = (byte) key;
    return Ed25519Identity.fromSeed(seed);
  }

  /** The first address of the name accepts, and then does this. The second leads to the peer. */
  private void assertSecondAddressIsTried(boolean isWebSocket, Handler<NetSocket> first) {
    Platform.assumeLoopbackAliases();
    Node hub = await(Fencewire.start(vertx, new FencewireOptions().set("webSocket.port", 0)));
    int port = isWebSocket
        ? WebSocketUrl.parse(hub.webSocketUrl().orElseThrow()).host().port()
        : port();
    await(vertx.createNetServer().connectHandler(first).listen(port, "127.0.0.2"));
    zone.put("peer.example.org", new String[] {"127.0.0.2", "127.0.0.1"});

    ConnectAnswer answer = isWebSocket
        ? dial(ListenAddress.webSocket(WebSocketUrl.parse("ws://peer.example.org:" + port)))
        : dial("peer.example.org");

    assertThat(answer.token()).as(answer.detail()).isNotNull();
  }

  @Tag("slow")
  @ParameterizedTest
  @ValueSource(booleans = {false, true})
  void aSilentAddressLeavesTimeForTheNext(boolean isWebSocket) {
    assertSecondAddressIsTried(isWebSocket, socket -> {});
  }

  @ParameterizedTest
  @ValueSource(booleans = {false, true})
  void theNextAddressIsTriedAfterAnHttpError(boolean isWebSocket) {
    assertSecondAddressIsTried(
        isWebSocket,
        socket -> socket.handler(
            request -> socket.end(Buffer.buffer("HTTP/1.1 502 Bad Gateway\r\n\r\n"))));
  }

  @Test
  void theNextAddressOfAUrlIsTriedAfterAFailedHandshake() {
    Platform.assumeLoopbackAliases();
    Node hub = await(Fencewire.start(vertx, new FencewireOptions().set("webSocket.port", 0)));
    int port = WebSocketUrl.parse(hub.webSocketUrl().orElseThrow()).host().port();
    await(vertx
        .createHttpServer()
        .webSocketHandler(socket -> socket.handler(hello -> socket.close()))
        .listen(port, "127.0.0.2"));
    zone.put("peer.example.org", new String[] {"127.0.0.2", "127.0.0.1"});

    ConnectAnswer answer =
        dial(ListenAddress.webSocket(WebSocketUrl.parse("ws://peer.example.org:" + port)));

    assertThat(answer.peer()).as(answer.detail()).isEqualTo(hub.identity());
  }

  @Tag("slow")
  @Test
  void aSlowAddressHasItsTimeAfterHandshakesHaveHung() {
    Platform.assumeLoopbackAliases();
    Node hub = await(Fencewire.start(vertx, new FencewireOptions().set("webSocket.port", 0)));
    int port = WebSocketUrl.parse(hub.webSocketUrl().orElseThrow()).host().port();
    for (String silent : List.of("127.0.0.2", "127.0.0.3", "127.0.0.4")) {
      await(vertx.createHttpServer().webSocketHandler(socket -> {}).listen(port, silent));
    }
    NetClient client = vertx.createNetClient();
    await(vertx
        .createNetServer()
        .connectHandler(near -> {
          near.pause();
          vertx
              .timer(700)
              .compose(late -> client.connect(port, "127.0.0.1"))
              .compose(far -> Future.join(near.pipeTo(far), far.pipeTo(near)))
              .onFailure(problem -> near.close());
        })
        .listen(port, "127.0.0.5"));
    zone.put("peer.example.org", new String[] {"127.0.0.2", "127.0.0.3", "127.0.0.4", "127.0.0.5"});

    ConnectAnswer answer =
        dial(ListenAddress.webSocket(WebSocketUrl.parse("ws://peer.example.org:" + port)));

    assertThat(answer.peer()).as(answer.detail()).isEqualTo(hub.identity());
  }

  @Test
  void hangingLookupsStopNoOtherName() {
    CountDownLatch answers = new CountDownLatch(1);
    HostResolver resolver = new HostResolver(
        vertx,
        name -> {
          if (name.startsWith("hangs")) {
            assertThatCode(answers::await).doesNotThrowAnyException();
          }
          return new InetAddress[] {InetAddress.getLoopbackAddress()};
        },
        null);
    List<Future<?>> hanging = new ArrayList<>();
    try {
      for (int port = 1; port <= 2 * HostResolver.PENDING_MAX; port++) {
        hanging.add(resolver.resolve(new HostAddress("hangs" + port % 8 + ".example.org", port)));
      }

      assertThat(await(resolver.resolve(new HostAddress("peer.example.org", 1))))
          .hasSize(1);
    } finally {
      answers.countDown();
    }
    await(Future.all(hanging));
  }
}
