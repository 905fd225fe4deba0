package io.fencewire.service.reach;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.fencewire.Fencewire;
import io.fencewire.FencewireOptions;
import io.fencewire.Node;
import io.fencewire.api.PeerException;
import io.fencewire.api.PeerStatus;
import io.fencewire.api.PeerStream;
import io.fencewire.peer.Failure;
import io.fencewire.peer.PeerId;
import io.fencewire.protocol.wire.TopicMessage;
import io.vertx.core.Future;
import io.vertx.core.Promise;
import io.vertx.core.Vertx;
import io.vertx.core.buffer.Buffer;
import java.time.Duration;
import java.util.List;
import java.util.concurrent.ExecutionException;
import java.util.concurrent.TimeUnit;
import java.util.stream.IntStream;
import java.util.stream.Stream;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

/** Requests to nodes that are no peers of the caller. */
class ReachTest {
  private static final Buffer QUESTION = Buffer.buffer("6 * 7");
  private static final Duration BUSY_MACHINE = Duration.ofSeconds(25);

  private final Vertx vertx = Vertx.vertx();
  private final Node hub = await(Fencewire.start(vertx));

  private static <T> T await(Future<T> future) {
    try {
      return future.toCompletionStage().toCompletableFuture().get(30, TimeUnit.SECONDS);
    } catch (ExecutionException problem) {
      if (problem.getCause() instanceof PeerException known) {
        throw known;
      }
      throw new AssertionError(problem);
    } catch (Exception problem) {
      throw new AssertionError(problem);
    }
  }

  @AfterEach
  void close() {
    await(vertx.close());
  }

  /** A node with one peer, that no other can dial. */
  private Node hidden(Node peer) {
    return beside(peer, 0);
  }

  private Node beside(Node peer, int inbound) {
    Node node = await(Fencewire.start(
        vertx,
        new FencewireOptions()
            .setBootstrap(peer.address())
            .set("server.handshake", "20s") // many at once, on a busy machine
            .set("peers.inbound", inbound)
            .set("peers.outbound", 1)));
    await(node.network().connect(peer.address()));
    await(node.network()
        .handle("sum", request -> Future.succeededFuture(Buffer.buffer("42 " + request.from()))));
    return node;
  }

  private static String ask(Node node, Node other) {
    return await(node.network().request(other.identity(), "sum", QUESTION, BUSY_MACHINE))
        .toString();
  }

  private static List<PeerStatus> connections(Node node, Node other) {
    return await(node.network().peers()).stream()
        .filter(peer -> peer.connection().peer().equals(other.identity()))
        .toList();
  }

  @Test
  void aNodeThatNobodyCanDialIsAskedThroughACommonPeer() {
    Node alice = hidden(hub);
    Node bob = hidden(hub);

    assertThat(ask(alice, bob)).isEqualTo("42 " + alice.identity());
    assertThat(ask(bob, alice)).isEqualTo("42 " + bob.identity());
    assertThat(connections(alice, bob))
        .singleElement()
        .matches(peer -> peer.connection().address().isThrough(hub.identity()));
  }

  @Test
  void aNodeWithoutACommonPeerIsFoundByAQuestionToTheNetwork() {
    Node other = beside(hub, 30);
    Node alice = hidden(hub);
    Node bob = hidden(other);

    assertThat(ask(alice, bob)).isEqualTo("42 " + alice.identity());
    assertThat(connections(alice, bob))
        .singleElement()
        .matches(peer -> peer.connection().address().isThrough(other.identity()));
  }

  @Test
  @Tag("slow")
  void aNodeThatCanBeDialledIsDialled() {
    Node alice = hidden(hub);
    Node bob = beside(hub, 30);
    for (int poll = 0; poll < 200; poll++) {
      await(alice
          .network()
          .request(bob.identity(), TopicMessage.OF_KEEPERS + "sync", QUESTION, BUSY_MACHINE));
    }
    assertThat(connections(alice, bob))
        .as("sync alone stays on the relay")
        .singleElement()
        .matches(peer -> peer.connection().address().isThrough());

    assertThat(ask(alice, bob)).isEqualTo("42 " + alice.identity());
    long deadline = System.nanoTime() + 10_000_000_000L;
    while (connections(alice, bob).stream()
        .allMatch(peer -> peer.connection().address().isThrough())) {
      assertThat(System.nanoTime() - deadline).as("past the 10 s it may take").isNegative();
    }
    assertThat(ask(alice, bob)).isEqualTo("42 " + alice.identity());
    assertThat(ask(bob, alice)).isEqualTo("42 " + bob.identity());

    Promise<Void> heard = Promise.promise();
    await(bob.network().onStream("film", film -> film.handler(piece -> heard.tryComplete())));
    PeerStream film = await(alice.network().openStream(bob.identity(), "film"));
    await(hub.close());
    await(film.write(QUESTION));
    await(heard.future()); // it does not need the hub
  }

  @Test
  @Tag("slow")
  void syncReachesMoreNodesThanARelayHasStreamsForOnePeer() {
    Node alice = hidden(hub);
    List<Node> others = IntStream.rangeClosed(0, RelayService.STREAMS_PER_PEER_MAX)
        .mapToObj(i -> hidden(hub))
        .toList();
    List<Future<Buffer>> replies = others.stream()
        .map(other -> alice
            .network()
            .request(
                other.identity(),
                TopicMessage.OF_KEEPERS + "sync",
                QUESTION,
                Duration.ofMinutes(1)))
        .toList();
    assertThat(replies).allMatch(reply -> await(reply).length() > 0);
  }

  /** So both ends of each pair look for the other at the same time. */
  @Test
  void allNodesMayAskAllOthersAtOnce() {
    List<Node> nodes = Stream.generate(() -> hidden(hub)).limit(5).toList();
    List<Future<Buffer>> answers = nodes.stream()
        .flatMap(asker -> nodes.stream()
            .filter(other -> other != asker)
            .map(other -> asker.network().request(other.identity(), "sum", QUESTION, BUSY_MACHINE)))
        .toList();

    assertThat(answers)
        .allSatisfy(answer -> assertThat(await(answer).toString()).startsWith("42"));
  }

  @Test
  @Tag("slow")
  void aNodeThatIsNowhereIsNotConnected() {
    Node alice = hidden(hub);
    PeerId nobody = PeerId.of(new byte[PeerId.SIZE]);

    assertThatThrownBy(() -> await(alice.network().request(nobody, "sum", QUESTION, BUSY_MACHINE)))
        .isInstanceOf(PeerException.class)
        .hasMessage("NOT_CONNECTED: there is no connection to 00000000: no route was found");
  }

  @Test
  @Tag("slow")
  void aRequestWhoseRelayGoesAwayMayHaveBeenProcessed() {
    Node alice = hidden(hub);
    Node bob = hidden(hub);
    Promise<Void> asked = Promise.promise();
    await(bob.network().handle("slow", request -> {
      asked.complete();
      return Promise.<Buffer>promise().future();
    }));

    Future<Buffer> answer = alice.network().request(bob.identity(), "slow", QUESTION, BUSY_MACHINE);
    await(asked.future());
    await(hub.close());

    assertThatThrownBy(() -> await(answer)).isInstanceOfSatisfying(PeerException.class, problem -> {
      assertThat(problem.mayHaveBeenProcessed()).isTrue();
      assertThat(problem.failure()).isNotEqualTo(Failure.TIMEOUT);
    });
  }
}
