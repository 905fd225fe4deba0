package io.fencewire.server;

import static io.fencewire.Ear.await;
import static org.assertj.core.api.Assertions.assertThat;

import io.fencewire.PortAllocator;
import io.fencewire.bus.message.ServerAnswer.ConnectAnswer;
import io.fencewire.bus.message.SocketEnds;
import io.fencewire.peer.CloseReason;
import io.fencewire.peer.Direction;
import io.fencewire.peer.ListenAddress;
import io.fencewire.peer.PeerConnection;
import io.fencewire.peer.PeerId;
import io.fencewire.peer.Transport;
import io.fencewire.protocol.identity.Ed25519Identity;
import io.vertx.core.Future;
import io.vertx.core.Promise;
import io.vertx.core.Vertx;
import io.vertx.core.buffer.Buffer;
import io.vertx.core.net.NetClient;
import io.vertx.core.net.NetClientOptions;
import io.vertx.core.net.NetServer;
import io.vertx.core.net.NetSocket;
import io.vertx.core.net.SocketAddress;
import io.vertx.core.net.TcpClientConfig;
import java.io.IOException;
import java.net.InetAddress;
import java.net.InetSocketAddress;
import java.net.ServerSocket;
import java.net.Socket;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Objects;
import java.util.concurrent.CopyOnWriteArrayList;
import java.util.concurrent.ExecutorService;
import java.util.concurrent.Executors;
import java.util.stream.IntStream;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

/**
 * Two servers that both dial make one connection over TLS. On loopback two dials never meet, so a server joins them, as
 * two routers would. deploy/routers.sh has real ones.
 */
class PunchTest {
  private static final long TIMEOUT_NANOS = 20_000_000_000L;

  private final Vertx vertx = Vertx.vertx();
  private final List<Socket> met = new ArrayList<>();
  private final ExecutorService forwarders = Executors.newCachedThreadPool();
  private final NetServer relay =
      await(vertx.createNetServer().connectHandler(socket -> {}).listen(0, "127.0.0.1"));
  private final List<NetClient> clients = new CopyOnWriteArrayList<>();
  private final int port = PortAllocator.reserve();

  @AfterEach
  void close() throws IOException {
    clients.forEach(client -> await(client.close()));
    await(vertx.close());
    for (Socket socket : met) {
      socket.close();
    }
    forwarders.shutdown();
  }

  @Test
  void bothEndsDialFromThePortOfAnOpenConnectionAndOneActsAsTheServer() throws IOException {
    ListenAddress first = portInUse();
    ListenAddress second = portInUse();
    Future<ConnectAnswer> one = punch(1, first, 2);
    Future<ConnectAnswer> other =
        punch(2, second, 1); // the first is refused meanwhile, and dials again
    join();

    List<PeerConnection> ends = List.of(
        Objects.requireNonNull(await(one).connection()),
        Objects.requireNonNull(await(other).connection()));
    assertThat(ends)
        .extracting(PeerConnection::direction)
        .containsExactlyInAnyOrder(Direction.INBOUND, Direction.OUTBOUND);
    assertThat(ends)
        .extracting(PeerConnection::session)
        .containsOnly(ends.get(0).session());
    assertThat(ends).extracting(end -> end.address().port()).containsOnly(0);
    assertThat(met)
        .extracting(Socket::getPort)
        .containsExactlyInAnyOrder(first.port(), second.port());
  }

  /** Whichever of them begins the handshake. */
  @ParameterizedTest
  @CsvSource({"1, 2", "2, 1"})
  void anotherNodeAtThatAddressIsRefused(int key, int stranger) throws IOException {
    PeerId self = identity(key).peerId();
    boolean isClient = self.compareTo(identity(stranger).peerId()) < 0;
    int expected = IntStream.iterate(3, next -> next + 1)
        .filter(next -> self.compareTo(identity(next).peerId()) < 0 == isClient)
        .findFirst()
        .orElseThrow();
    Future<ConnectAnswer> answer = punch(key, portInUse(), expected);
    Future<ConnectAnswer> strangers = punch(stranger, portInUse(), key);
    join();

    assertThat(await(answer).refusal()).isEqualTo(CloseReason.NOT_ADMITTED);
    assertThat(await(strangers).connection()).isNull();
  }

  /** The peer would accept both, at different servers, and the later one could win the tie-break. */
  @Test
  void aPunchThatOpensLateHasNoHandshake() {
    PeerServerVerticle server = start(1);
    PeerId peer = identity(2).peerId();
    Promise<Buffer> hello = Promise.promise();
    NetServer silent = await(vertx
        .createNetServer()
        .connectHandler(socket -> socket.handler(hello::tryComplete))
        .listen(0, "127.0.0.1"));
    Future<ConnectAnswer> first =
        server.visit(new ListenAddress("127.0.0.1", silent.actualPort()), peer);
    await(hello.future());
    await(vertx.createNetServer().connectHandler(NetSocket::close).listen(port, "127.0.0.1"));

    ConnectAnswer late = await(server.punch(
        new SocketEnds(portInUse(), new ListenAddress("127.0.0.1", port)), peer, TIMEOUT_NANOS));

    assertThat(late.refusal()).isEqualTo(CloseReason.ALREADY_CONNECTED);
    assertThat(first.isComplete()).isFalse();
  }

  /** The OS may share an ephemeral port with a socket of another test, and that one could forbid a second bind. */
  private ListenAddress portInUse() {
    int local = PortAllocator.reserve();
    NetClient client =
        vertx.createNetClient(new TcpClientConfig(new NetClientOptions().setReuseAddress(true))
            .setLocalAddress(SocketAddress.inetSocketAddress(
                new InetSocketAddress(InetAddress.getLoopbackAddress(), local))));
    clients.add(client); // Vert.x closes a client that is unreachable
    await(client.connect(relay.actualPort(), "127.0.0.1"));
    return new ListenAddress("127.0.0.1", local);
  }

  private static Ed25519Identity identity(int key) {
    byte[] seed = new byte[32];
    seed[0] = (byte) key;
    return Ed25519Identity.fromSeed(seed);
  }

  private PeerServerVerticle start(int key) {
    ServerOptions options = ServerOptions.at(new ListenAddress("127.0.0.1", 0))
        .withTransport(Transport.TLS)
        .withTime(ServerOptions.Time.HANDSHAKE, Duration.ofNanos(TIMEOUT_NANOS));
    PeerServerVerticle server = PeerServerVerticle.forGuests(
        "node" + key, options, identity(key), ServerOptions.Purpose.VISITS);
    await(vertx.deployVerticle(server));
    return server;
  }

  private Future<ConnectAnswer> punch(int key, ListenAddress from, int peer) {
    return start(key)
        .punch(
            new SocketEnds(from, new ListenAddress("127.0.0.1", port)),
            identity(peer).peerId(),
            TIMEOUT_NANOS);
  }

  /**
   * Opens the port that both are dialling already, and joins their sockets. A Vert.x server would drop a socket that
   * arrives just after its bind, and a punch does not dial again once its socket was open.
   */
  private void join() throws IOException {
    try (ServerSocket listener = new ServerSocket(port, 2, InetAddress.getLoopbackAddress())) {
      listener.setSoTimeout((int) Duration.ofNanos(TIMEOUT_NANOS).toMillis());
      met.add(listener.accept());
      met.add(listener.accept());
    }
    forward(met.get(0), met.get(1));
    forward(met.get(1), met.get(0));
  }

  private void forward(Socket from, Socket to) {
    forwarders.execute(() -> {
      try (to) {
        from.getInputStream().transferTo(to.getOutputStream());
      } catch (IOException closed) {
        // One end is gone, and the other learns of it by the close.
      }
    });
  }
}
