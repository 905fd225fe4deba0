package io.fencewire.api;

import static io.fencewire.Ear.await;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.fencewire.Ear;
import io.fencewire.TestCluster;
import io.fencewire.TwoNodes;
import io.fencewire.bus.NodeBus;
import io.fencewire.bus.message.BusRecord;
import io.fencewire.bus.message.Holding;
import io.fencewire.bus.message.RoleAnswer.ServersAnswer;
import io.fencewire.bus.message.RoleMessage.Snapshot;
import io.fencewire.bus.message.ServerAnswer.Replied;
import io.fencewire.bus.message.ServerCommand;
import io.fencewire.peer.ConnectionState;
import io.fencewire.peer.ConnectionToken;
import io.fencewire.peer.Direction;
import io.fencewire.peer.Failure;
import io.fencewire.peer.Lease;
import io.fencewire.peer.ListenAddress;
import io.fencewire.peer.NodeType;
import io.fencewire.peer.PeerConnection;
import io.fencewire.peer.PeerId;
import io.fencewire.peer.PeerTraits;
import io.fencewire.peer.Role;
import io.fencewire.peer.ServerId;
import io.fencewire.protocol.handshake.HandshakeSettings;
import io.fencewire.protocol.wire.TopicMessage;
import io.fencewire.protocol.wire.WireLimits;
import io.vertx.core.Future;
import io.vertx.core.Promise;
import io.vertx.core.Vertx;
import io.vertx.core.buffer.Buffer;
import io.vertx.core.eventbus.MessageConsumer;
import io.vertx.core.internal.VertxInternal;
import java.time.Duration;
import java.util.List;
import java.util.concurrent.CopyOnWriteArrayList;
import java.util.concurrent.atomic.AtomicReference;
import java.util.stream.IntStream;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

/** One peer asks another, through two whole nodes. */
class RequestTest {
  private static final Buffer QUESTION = Buffer.buffer("e4");

  /** For requests that wait behind many others: on a busy CPU they need more than the default. */
  private static final Duration QUEUED_TIMEOUT = Duration.ofMinutes(1);

  private final TwoNodes nodes = new TwoNodes();
  private final PeerNetwork alpha = PeerNetwork.of(nodes.vertx, "alpha");
  private final PeerNetwork beta = PeerNetwork.of(nodes.vertx, "beta");
  private final Promise<Buffer> slow = Promise.promise();

  @AfterEach
  void stop() {
    slow.complete(QUESTION); // else the close would wait for it
    nodes.close();
  }

  private ConnectionToken connect() {
    return await(alpha.connect(nodes.betaAddress())).token();
  }

  @Test
  void theAnswerComesBackAndTheHandlerKnowsWhoAsks() {
    connect();
    List<PeerRequest> asked = new CopyOnWriteArrayList<>();
    await(beta.handle("chess", request -> {
      asked.add(request);
      return Future.succeededFuture(Buffer.buffer(request.body() + " e5"));
    }));

    Buffer answer = await(alpha.request(nodes.betaId(), "chess", QUESTION));

    assertThat(answer.toString()).isEqualTo("e4 e5");
    assertThat(asked).extracting(PeerRequest::from).containsExactly(nodes.alphaId());
  }

  @Test
  void aCallerWhoseTimeIsUpBeforeAWayIsFoundIsToldSo() {
    Duration patience = Duration.ofSeconds(1); // a card of the peer is awaited for longer
    assertThatThrownBy(() -> await(alpha.request(nodes.betaId(), "chess", QUESTION, patience)))
        .hasMessageContaining("NOT_CONNECTED")
        .hasMessageMatching(".*route lookup timed out after [0-9]+ ms");
  }

  @Test
  void eachOfManyRequestsGetsItsOwnAnswer() {
    connect();
    await(beta.handle("echo", request -> Future.succeededFuture(request.body())));

    List<Future<Buffer>> answers = IntStream.range(0, 60)
        .mapToObj(i -> alpha.request(nodes.betaId(), "echo", Buffer.buffer("no " + i)))
        .toList();

    for (int i = 0; i < answers.size(); i++) {
      assertThat(await(answers.get(i)).toString()).isEqualTo("no " + i);
    }
  }

  /** The peer has room for 64 at a time: the others wait for their turn. */
  @Test
  void aThousandRequestsAtOnceAreAllAnswered() {
    connect();
    await(beta.handle("echo", request -> Future.succeededFuture(request.body())));

    Promise<List<Future<Buffer>>> asked = Promise.promise();
    nodes.vertx.runOnContext(turn -> asked.complete(IntStream.range(0, 1_000)
        .mapToObj(i -> alpha.request(nodes.betaId(), "echo", QUESTION, QUEUED_TIMEOUT))
        .toList()));

    for (Future<Buffer> answer : await(asked.future())) {
      assertThat(await(answer, QUEUED_TIMEOUT)).isEqualTo(QUESTION);
    }
  }

  @Test
  void aHandlerOnAVirtualThreadMayWaitWhileOthersAreAnswered() {
    VertxInternal vertx = (VertxInternal) nodes.vertx;
    connect();
    Promise<Buffer> word = Promise.promise();
    Promise<Object> listening = Promise.promise();
    vertx
        .createVirtualThreadContext()
        .runOnContext(turn -> beta.handle("chess", request -> {
              if (request.body().equals(QUESTION)) {
                return Future.succeededFuture(word.future().await());
              }
              word.complete(request.body());
              return Future.succeededFuture(Buffer.buffer());
            })
            .<Object>mapEmpty()
            .onComplete(listening));
    await(listening.future());

    Future<Buffer> first = alpha.request(nodes.betaId(), "chess", QUESTION);
    await(alpha.request(nodes.betaId(), "chess", Buffer.buffer("d5")));

    assertThat(await(first).toString()).isEqualTo("d5");
  }

  @Test
  void whoseOwnNodeIsClosedIsToldSo() {
    connect();
    await(alpha.handle("echo", request -> Future.succeededFuture(request.body())));
    await(beta.request(nodes.alphaId(), "echo", QUESTION));
    await(nodes.stopBeta());

    assertThatThrownBy(() -> await(beta.request(nodes.alphaId(), "echo", QUESTION)))
        .hasMessageContaining("node 'beta' does not run in this Vert.x");
    assertThatThrownBy(() -> await(beta.openStream(nodes.alphaId(), "echo")))
        .hasMessageContaining("node 'beta' does not run in this Vert.x");
  }

  @Test
  void longAnswersWaitForEachOther() {
    connect();
    Buffer page = Buffer.buffer(new byte[128 * 1024]);
    await(beta.handle("long", request -> Future.succeededFuture(page)));

    List<Future<Buffer>> answers = IntStream.range(0, 60)
        .mapToObj(i -> alpha.request(nodes.betaId(), "long", QUESTION, QUEUED_TIMEOUT))
        .toList();

    answers.forEach(answer -> assertThat(await(answer, QUEUED_TIMEOUT)).isEqualTo(page));
  }

  @Test
  @Tag("slow")
  void whoIsNotConnectedCanNotBeAsked() {
    PeerId nobody = PeerId.of(new byte[PeerId.SIZE]);
    failsWith(Failure.NOT_CONNECTED, alpha.request(nobody, "chess", QUESTION));
  }

  /** As when a JVM of the node hangs. */
  @Test
  void aServerThatIsSilentKeepsNobodyFromThePeersOfOthers() {
    NodeBus bus = new NodeBus(nodes.vertx, "gamma");
    twoServers(bus);
    String silent = bus.addresses().server(new ServerId(7, 7));
    await(bus.listen(silent, message -> message.fail(500, "hangs")).completion());
    connected(bus, new ServerId(8, 8), "", nodes.betaId());
    PeerNetwork gamma = PeerNetwork.of(nodes.vertx, "gamma");

    assertThat(await(gamma.request(nodes.betaId(), "chess", QUESTION))).isEqualTo(QUESTION);
    failsWith(Failure.NOT_SENT, gamma.request(nodes.alphaId(), "chess", QUESTION));
  }

  @Test
  void whenTheJvmThatHadThePeerIsGoneHeIsFoundWhereHeIsNow() {
    PeerId peer = nodes.betaId();
    AtomicReference<ServerId> present = new AtomicReference<>(new ServerId(7, 7));
    NodeBus bus = new NodeBus(nodes.vertx, "gamma");
    await(bus.listen(
            bus.addresses().role(Role.GOSSIP),
            message -> NodeBus.answer(message, new ServersAnswer(List.of(present.get()))))
        .completion());
    MessageConsumer<BusRecord> first = connected(bus, present.get(), "another JVM", peer);
    PeerNetwork gamma = PeerNetwork.of(nodes.vertx, "gamma");
    assertThat(await(gamma.request(peer, "chess", QUESTION))).isEqualTo(QUESTION);

    await(first.unregister());
    present.set(new ServerId(8, 8));
    connected(bus, present.get(), "", peer);

    failsWith(Failure.TIMEOUT, gamma.request(peer, "chess", QUESTION)); // it may have been heard
    assertThat(await(gamma.request(peer, "chess", QUESTION))).isEqualTo(QUESTION);
  }

  @Test
  void whoAsksAPeerDoesNotWaitForAServerThatDoesNotHaveHim() {
    NodeBus bus = new NodeBus(nodes.vertx, "delta");
    twoServers(bus);
    connected(bus, new ServerId(7, 7), "", nodes.alphaId()).pause();
    connected(bus, new ServerId(8, 8), "", nodes.betaId());
    PeerNetwork delta = PeerNetwork.of(nodes.vertx, "delta");
    delta.request(nodes.alphaId(), "chess", QUESTION); // may be there

    assertThat(await(delta.request(nodes.betaId(), "chess", QUESTION))).isEqualTo(QUESTION);
  }

  @Test
  void theListOfPeersDoesNotWaitForAJvmThatHangsAndShowsWhatItHadLast() {
    try (TestCluster cluster = new TestCluster()) {
      Vertx here = cluster.join();
      NodeBus near = new NodeBus(here, "split");
      NodeBus far = new NodeBus(cluster.join(), "split");
      twoServers(near);
      connected(near, new ServerId(8, 8), near.jvm(), nodes.betaId());
      var hanging = connected(far, new ServerId(7, 7), far.jvm(), nodes.alphaId());
      PeerNetwork split = PeerNetwork.of(here, "split");
      List<PeerStatus> before = await(split.peers());
      assertThat(before).hasSize(2);

      hanging.pause();

      assertThat(await(split.peers())).isEqualTo(before);
    }
  }

  private static void twoServers(NodeBus bus) {
    var both = new ServersAnswer(List.of(new ServerId(7, 7), new ServerId(8, 8)));
    await(bus.listen(bus.addresses().role(Role.GOSSIP), message -> NodeBus.answer(message, both))
        .completion());
  }

  /** A server that is connected to this peer, who says what he is told. */
  private MessageConsumer<BusRecord> connected(
      NodeBus bus, ServerId server, String jvm, PeerId peer) {
    var address = ListenAddress.parse(nodes.betaAddress());
    var facts = new PeerConnection(
        new ConnectionToken(server, 1),
        peer,
        address,
        Direction.INBOUND,
        new PeerTraits(NodeType.CLIENT, 17, HandshakeSettings.EXTENSION_VERSION),
        1);
    var holding = new Holding(facts, ConnectionState.LIVE, Lease.NONE, false);
    MessageConsumer<BusRecord> consumer = bus.listen(
        bus.addresses().server(server),
        message -> NodeBus.answer(
            message,
            message.body() instanceof ServerCommand.Ask ask
                ? new Replied(null, ask.body(), 1)
                : new Snapshot(server, jvm, address, List.of(), List.of(holding), 1)));
    await(consumer.completion());
    return consumer;
  }

  @Test
  void aTopicWithoutAHandlerIsToldAtOnce() {
    connect();
    failsWith(Failure.NO_HANDLER, alpha.request(nodes.betaId(), "chess", QUESTION));
  }

  @Test
  void aHandlerThatFailsOrThrowsAnswersAtOnce() {
    connect();
    await(beta.handle("fails", request -> Future.failedFuture("not my turn")));
    await(beta.handle("throws", request -> {
      throw new IllegalStateException("no board");
    }));
    await(beta.handle("lacks", request -> {
      throw new NoClassDefFoundError("Board");
    }));
    await(beta.handle("forgets", request -> null));
    List<Throwable> reported = new CopyOnWriteArrayList<>();
    nodes.vertx.exceptionHandler(reported::add);

    assertThat(failsWith(Failure.REFUSED, alpha.request(nodes.betaId(), "fails", QUESTION)))
        .hasMessage("REFUSED: not my turn");
    assertThat(failsWith(Failure.REFUSED, alpha.request(nodes.betaId(), "throws", QUESTION)))
        .hasMessage("REFUSED: no board");
    assertThat(failsWith(Failure.REFUSED, alpha.request(nodes.betaId(), "lacks", QUESTION)))
        .hasMessage("REFUSED: Board");
    assertThat(failsWith(Failure.REFUSED, alpha.request(nodes.betaId(), "forgets", QUESTION)))
        .hasMessage("REFUSED: the handler's future must not be null");
    assertThat(reported).as("what was thrown, not what was refused").hasSize(3);
  }

  @Test
  void whatIsTooLongIsRefusedAtTheEndThatHasIt() {
    connect();
    Buffer large = Buffer.buffer(new byte[WireLimits.PRIVATE_BODY_MAX + 1]);
    Buffer largest = Buffer.buffer(new byte[WireLimits.PRIVATE_BODY_MAX]);
    await(beta.handle("echo", request -> Future.succeededFuture(request.body())));
    await(beta.handle("more", request -> Future.succeededFuture(large)));

    failsWith(Failure.TOO_LARGE, alpha.request(nodes.betaId(), "echo", large));
    assertThat(failsWith(Failure.REFUSED, alpha.request(nodes.betaId(), "more", QUESTION)))
        .hasMessageContaining("an answer has at most 131072 bytes, not 131073");
    assertThat(await(alpha.request(nodes.betaId(), "echo", largest))).isEqualTo(largest);
  }

  @Test
  void withoutAnAnswerItEndsByItsOwnPatience() {
    connect();
    await(beta.handle("slow", request -> slow.future()));

    PeerException late = failsWith(
        Failure.TIMEOUT, alpha.request(nodes.betaId(), "slow", QUESTION, Duration.ofMillis(200)));
    assertThat(late.mayHaveBeenProcessed()).isTrue();
    assertThat(late)
        .hasMessage("TIMEOUT: request on topic 'slow' to peer " + nodes.betaId().brief()
            + " timed out after 200 ms");
  }

  @Test
  void anErrorNamesAnInternalTopicWithoutItsControlCharacter() {
    connect();

    assertThat(failsWith(
            Failure.NO_HANDLER,
            alpha.request(nodes.betaId(), TopicMessage.OF_NODES + "none", QUESTION)))
        .hasMessageEndingWith("has no handler for 'fencewire.none'");
  }

  @Test
  void whenTheConnectionEndsTheRequestDoesToo() {
    ConnectionToken token = connect();
    Promise<Void> there = Promise.promise();
    await(beta.handle("slow", request -> {
      there.complete();
      return slow.future();
    }));
    Future<Buffer> answer = alpha.request(nodes.betaId(), "slow", QUESTION, Duration.ofMinutes(10));
    await(there.future());

    alpha.disconnect(token);

    assertThat(failsWith(Failure.PEER_GONE, answer)).hasMessageContaining("REQUESTED");
  }

  @Test
  void aTopicHasOneHandler() {
    PeerNetwork.Subscription first =
        await(beta.handle("chess", request -> Future.succeededFuture(QUESTION)));
    assertThatThrownBy(
            () -> await(beta.handle("chess", request -> Future.succeededFuture(QUESTION))))
        .rootCause()
        .hasMessage("node 'beta' has a handler for 'chess' in this JVM; cancel that one first");

    await(first.cancel());
    await(beta.handle("chess", request -> Future.succeededFuture(QUESTION)));
  }

  private static PeerException failsWith(Failure failure, Future<Buffer> answer) {
    Throwable problem = Ear.failure(answer);
    assertThat(problem).isInstanceOf(PeerException.class);
    assertThat(((PeerException) problem).failure()).isEqualTo(failure);
    return (PeerException) problem;
  }

  @Test
  void whoIsNotToldInTimeWhereThePeerIsHearsThatNothingWasSent() {
    NodeBus bus = new NodeBus(nodes.vertx, "gamma");
    Ear.asSilentRole(nodes.vertx, bus, Role.GOSSIP);

    Throwable late = Ear.failure(PeerNetwork.of(nodes.vertx, "gamma")
        .request(nodes.betaId(), "chess", QUESTION, Duration.ofMillis(1)));

    assertThat(((PeerException) late).failure()).isEqualTo(Failure.NOT_SENT);
  }
}
