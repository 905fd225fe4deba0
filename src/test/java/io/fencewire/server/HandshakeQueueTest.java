package io.fencewire.server;

import static io.fencewire.Ear.await;
import static org.assertj.core.api.Assertions.assertThat;

import io.fencewire.RawPeer;
import io.fencewire.bus.NodeBus;
import io.fencewire.bus.ServerClient;
import io.fencewire.bus.VertxInternals;
import io.fencewire.bus.message.BusRecord;
import io.fencewire.bus.message.ServerAnswer.ConnectAnswer;
import io.fencewire.bus.message.ServerAnswer.ServerStats;
import io.fencewire.bus.message.ServerCommand;
import io.fencewire.peer.CloseReason;
import io.fencewire.peer.ConnectionState;
import io.fencewire.peer.ListenAddress;
import io.fencewire.peer.NodeType;
import io.fencewire.peer.PeerId;
import io.fencewire.peer.Transport;
import io.fencewire.protocol.identity.Ed25519Identity;
import io.fencewire.protocol.identity.TlsIdentity;
import io.fencewire.protocol.wire.Bytes;
import io.fencewire.protocol.wire.ChallengeRequest;
import io.fencewire.protocol.wire.ChallengeResponse;
import io.fencewire.protocol.wire.Frame;
import io.fencewire.protocol.wire.WireMessage;
import io.fencewire.server.net.HandshakeWorkers;
import io.vertx.core.Future;
import io.vertx.core.Vertx;
import io.vertx.core.WorkerExecutor;
import java.io.IOException;
import java.net.Socket;
import java.nio.ByteBuffer;
import java.time.Duration;
import java.time.InstantSource;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.List;
import java.util.Objects;
import java.util.concurrent.Callable;
import java.util.concurrent.CountDownLatch;
import java.util.concurrent.TimeUnit;
import java.util.function.ToLongFunction;
import javax.net.ssl.SSLEngine;
import org.jspecify.annotations.Nullable;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Test;

/**
 * What waits for the threads of handshakes is bounded; further peers are refused, and told so.
 */
class HandshakeQueueTest {
  private static final Ed25519Identity PEER = RawPeer.identity(7);
  private static final int HANDSHAKE = 0x16;

  private final Vertx vertx = Vertx.vertx();
  private final NodeBus bus = new NodeBus(vertx, "node");
  private final CountDownLatch release = new CountDownLatch(1);
  private final List<Socket> sockets = new ArrayList<>();
  private PeerServerVerticle server;

  @AfterEach
  void stop() throws IOException {
    release.countDown();
    for (Socket socket : sockets) {
      socket.close();
    }
    await(vertx.close());
  }

  @Test
  void aSurplusSocketIsRefusedAndTheQueuedHandshakesGoOn() throws Exception {
    int slots = HandshakeWorkers.BUSY_STEPS + 40;
    byte[] hello = clientHello();
    start(options(Transport.TLS)
        .withAdmission(new ServerOptions.AdmissionLimits(slots, 10, Duration.ofSeconds(10))));
    for (int i = 1; i <= slots; i++) {
      say(hello);
      awaitFigure(stats -> stats.gauges().getOrDefault("pending", 0L), i);
    }
    Socket surplus = new Socket(server.listening().ip(), server.listening().port());
    sockets.add(surplus);
    surplus.setSoTimeout(20_000);
    awaitRefused(1);
    release.countDown();

    List<Integer> answers = new ArrayList<>();
    for (Socket socket : sockets) {
      answers.add(socket.getInputStream().read());
    }
    assertThat(answers.subList(0, slots)).containsOnly(HANDSHAKE);
    assertThat(answers.get(slots)).as("the surplus").isEqualTo(0x15);
    assertThat(surplus.getInputStream().readAllBytes())
        .as("the rest of the alert, and the wait")
        .containsExactly(3, 3, 0, 2, 2, 49, 4, 0);
  }

  @Test
  void aDiallerLearnsHowLongABusyNodeAsksItToWait() throws Exception {
    int slots = HandshakeWorkers.BUSY_STEPS + 1;
    byte[] hello = clientHello();
    start(options(Transport.TLS)
        .withAdmission(new ServerOptions.AdmissionLimits(slots, 1_000, Duration.ofSeconds(10))));
    for (int i = 1; i <= slots; i++) {
      say(hello);
      awaitFigure(stats -> stats.gauges().getOrDefault("pending", 0L), i);
    }
    Vertx other = Vertx.vertx(); // it needs handshake threads of its own
    try {
      PeerServerVerticle dialler = new PeerServerVerticle("device", options(Transport.TLS), PEER);
      await(other.deployVerticle(dialler));

      ServerClient client = new ServerClient(new NodeBus(other, "device"), System::nanoTime);
      await(client.inspect(dialler.serverId()));

      ConnectAnswer answer = await(client.connect(dialler.serverId(), server.listening()));

      assertThat(answer.refusal()).as("%s", answer).isEqualTo(CloseReason.PENDING_FULL);
      assertThat(answer.waitMillis()).isPositive();
    } finally {
      await(other.close());
    }
  }

  @Test
  void aNewHandshakeDisplacesAQueuedOneAndNoneThatHasBegun() {
    ToyNetwork network = new ToyNetwork();
    PeerServer hub = new ToyServer(network, 1).server();
    List<ServerConnection> all = new ArrayList<>();
    while (all.stream().allMatch(one -> one.is(ConnectionState.HANDSHAKING))) {
      ListenAddress remote = new ListenAddress("127.0.0.1", 1 + all.size());
      all.add(Objects.requireNonNull(
          hub.accepted(new IdleSocket(!all.isEmpty()), remote, network.now())));
    }

    assertThat(all)
        .filteredOn(one -> !one.is(ConnectionState.HANDSHAKING))
        .containsExactly(all.get(1));
  }

  @Test
  void aHandshakeThatHasWaitedForHalfOfItsTimeoutIsNotBegun() {
    ToyNetwork network = new ToyNetwork();
    ToyServer hub = new ToyServer(network, 1);
    ServerConnection connection = Objects.requireNonNull(hub.server()
        .accepted(new IdleSocket(true), new ListenAddress("127.0.0.1", 1), network.now()));

    assertThat(hub.server().dequeued(connection, network.now() + 1_400_000_000L))
        .isTrue();
    assertThat(hub.server().dequeued(connection, network.now() + 1_600_000_000L))
        .isFalse();
    assertThat(connection.ending().reason()).isEqualTo(CloseReason.PENDING_FULL);
  }

  @Test
  void theDialsOfAClosedNodeHoldUpNoOthers() {
    Callable<Boolean> step = () -> release.await(20, TimeUnit.SECONDS);
    for (int run = 0; run < 2; run++) {
      String node = await(vertx.deployVerticle(context -> {
        HandshakeWorkers workers = new HandshakeWorkers(context);
        for (int i = 0; i < HandshakeWorkers.BUSY_STEPS; i++) {
          if (workers.tryDial(VertxInternals::isUndeployed, () -> workers.call(step)) == null) {
            return Future.failedFuture("dial " + i + " waits");
          }
        }
        return Future.succeededFuture();
      }));
      await(vertx.undeploy(node));
    }
  }

  private record IdleSocket(boolean isQueued) implements SocketPort {

    @Override
    public void ownedBy(ServerConnection connection) {}

    @Override
    public void write(List<byte[]> frames) {}

    @Override
    public void pause() {}

    @Override
    public void resume() {}

    @Override
    public void close() {}

    @Override
    public @Nullable PeerId channelPeer() {
      return null;
    }

    @Override
    public void arm(long atNanos) {}

    @Override
    public void disarm() {}
  }

  private void start(ServerOptions options) throws InterruptedException {
    server = new PeerServerVerticle("node", options, RawPeer.identity(1));
    await(vertx.deployVerticle(server));
    occupyTheThreads();
  }

  @Test
  void whoFindsNoRoomForASignatureIsRefusedAndTheOthersGoOn() throws Exception {
    byte[] request =
        Frame.encode(new ChallengeRequest(17, 4130, NodeType.CLIENT, PEER.peerId(), 111));
    crowd(Transport.PLAIN, request);

    WireMessage answer = new ChallengeResponse(
        Bytes.wrap(new byte[ChallengeResponse.GENESIS_SIZE]),
        Bytes.wrap(new byte[ChallengeResponse.RESTRICTIONS_SIZE]),
        Bytes.wrap(new byte[64]),
        0);
    allButOneAreAnswered(Frame.encode(answer)[0] & 0xff, request);
  }

  /** As many peers as there is room for say something, and one more. */
  private void crowd(Transport transport, byte[] hello) throws Exception {
    start(options(transport));
    for (int i = 0; i <= HandshakeWorkers.STEPS_MAX; i++) {
      say(hello);
    }
    awaitRefused(1);
  }

  private void allButOneAreAnswered(int firstByte, byte[] hello) throws IOException {
    release.countDown();
    int served = 0;
    for (Socket socket : sockets) {
      served += socket.getInputStream().read() == firstByte ? 1 : 0;
    }
    assertThat(served).as("all but one").isEqualTo(HandshakeWorkers.STEPS_MAX);
    assertThat(say(hello).getInputStream().read()).as("there is room again").isEqualTo(firstByte);
  }

  private void occupyTheThreads() throws InterruptedException {
    CountDownLatch occupied = new CountDownLatch(HandshakeWorkers.THREADS);
    WorkerExecutor threads =
        vertx.createSharedWorkerExecutor(HandshakeWorkers.POOL, HandshakeWorkers.THREADS);
    for (int i = 0; i < HandshakeWorkers.THREADS; i++) {
      threads.executeBlocking(
          () -> {
            occupied.countDown();
            release.await();
            return null;
          },
          false);
    }
    occupied.await();
  }

  private Socket say(byte[] hello) throws IOException {
    Socket socket = new Socket(server.listening().ip(), server.listening().port());
    sockets.add(socket);
    socket.setSoTimeout(20_000);
    socket.getOutputStream().write(hello);
    return socket;
  }

  private static byte[] clientHello() throws IOException {
    SSLEngine engine = TlsIdentity.of(PEER, InstantSource.system()).initiator();
    ByteBuffer hello = ByteBuffer.allocate(engine.getSession().getPacketBufferSize());
    engine.wrap(ByteBuffer.allocate(0), hello);
    return Arrays.copyOf(hello.array(), hello.position());
  }

  private void awaitRefused(long expected) {
    awaitFigure(stats -> stats.counters().getOrDefault("closes.pending_full", 0L), expected);
  }

  private void awaitFigure(ToLongFunction<ServerStats> figure, long expected) {
    long end = System.nanoTime() + 20_000_000_000L;
    long actual = -1;
    while (actual != expected && System.nanoTime() - end < 0) {
      actual = figure.applyAsLong(await(ask(new ServerCommand.AskStats(), ServerStats.class)));
    }
    assertThat(actual).isEqualTo(expected);
  }

  private <T extends BusRecord> Future<T> ask(ServerCommand command, Class<T> type) {
    return bus.ask(bus.addresses().server(server.serverId()), command, 20_000, type);
  }

  private static ServerOptions options(Transport transport) {
    ServerOptions usual =
        ServerOptions.at(new ListenAddress("127.0.0.1", 0)).withTransport(transport);
    return usual
        .withAdmission(new ServerOptions.AdmissionLimits(1_000, 10, Duration.ofSeconds(10)))
        .withTime(ServerOptions.Time.HANDSHAKE, Duration.ofSeconds(30));
  }
}
