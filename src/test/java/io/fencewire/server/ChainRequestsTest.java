package io.fencewire.server;

import static org.assertj.core.api.Assertions.assertThat;

import io.fencewire.peer.CloseReason;
import io.fencewire.peer.ConnectionState;
import io.fencewire.peer.ListenAddress;
import io.fencewire.peer.NodeType;
import io.fencewire.peer.Outcome;
import io.fencewire.protocol.handshake.NetworkParameters;
import io.fencewire.protocol.handshake.ProtocolFamily;
import io.fencewire.protocol.wire.AleoBlockLocators;
import io.fencewire.protocol.wire.AleoBlockRequest;
import io.fencewire.protocol.wire.AleoBlockResponse;
import io.fencewire.protocol.wire.AleoNoBlocksResponse;
import io.fencewire.protocol.wire.AleoPuzzleRequest;
import io.fencewire.protocol.wire.AleoPuzzleResponse;
import io.fencewire.protocol.wire.Bytes;
import io.fencewire.protocol.wire.Frame;
import io.fencewire.protocol.wire.Ping;
import io.fencewire.protocol.wire.SampleChain;
import io.fencewire.protocol.wire.WireMessage;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import org.junit.jupiter.api.Test;

/** Requests that an application alone can answer, in a server of an Aleo network. */
class ChainRequestsTest {
  private static final Bytes HASH = Bytes.wrap(new byte[32]);
  private static final WireMessage PUZZLE = new AleoPuzzleResponse(HASH, Bytes.wrap(new byte[280]));
  private static final NetworkParameters ALEO =
      new NetworkParameters("aleo", ProtocolFamily.ALEO, Bytes.wrap(new byte[280]), HASH, null);

  private final ToyNetwork network = new ToyNetwork();

  @Test
  void anAnswerGoesOutThroughTheFenceOnceAndAStaleOneHarmsNobody() {
    ToyServer a = server(1, ALEO);
    ToyServer b = server(2, ALEO);
    ServerConnection first = a.dial(b);
    MessageSender.Permit old = a.permit(first);
    ask(a, first, new AleoBlockRequest(7, 8));
    a.server().close(old, io.fencewire.peer.CloseReason.REQUESTED, a.now());
    network.settle();
    ServerConnection second = a.dial(b);
    ask(a, second, new AleoBlockRequest(7, 8));
    assertThat(a.send(old, response(7, 10))).isEqualTo(Outcome.STALE);
    assertThat(a.send(a.permit(second), response(9, 10))).isEqualTo(Outcome.UNSUPPORTED);
    assertThat(second.state()).isEqualTo(ConnectionState.LIVE);
    assertThat(second.protocol().open(a.now())).isEqualTo(1);
    assertThat(a.send(a.permit(second), PUZZLE)).isEqualTo(Outcome.UNSUPPORTED);
    assertThat(a.send(a.permit(second), new AleoBlockRequest(1, 2))).isEqualTo(Outcome.UNSUPPORTED);
  }

  @Test
  void whatCanNeverLeaveIsTooLargeAndMayBeAnsweredWithLess() {
    ToyServer a = server(1, ALEO);
    ServerConnection connection = a.dial(server(2, ALEO));
    ask(a, connection, new AleoBlockRequest(7, 8));
    int most = 256 * 1024 - 4 - 2 - 8 - 5;
    assertThat(a.send(a.permit(connection), response(7, most + 1))).isEqualTo(Outcome.TOO_LARGE);
    assertThat(send(a, connection, response(7, most))).isEqualTo(Outcome.WRITTEN);
    assertThat(send(a, connection, response(7, 1))).isEqualTo(Outcome.UNSUPPORTED);
  }

  @Test
  void everyBoundHasItsCounter() {
    ToyServer a = server(1, ALEO);
    ServerConnection connection = a.dial(server(2, ALEO));
    for (int i = 1; i <= 20; i++) {
      ask(a, connection, new AleoBlockRequest(i, i + 1));
    }
    ask(a, connection, new AleoBlockRequest(1, 100));
    a.server().unheard(connection, new AleoBlockRequest(1, 2));
    network.advance(Duration.ofSeconds(20));
    ask(a, connection, new AleoPuzzleRequest());
    assertThat(connection.protocol().open(a.now())).isEqualTo(1);
    Map<String, Long> counted = a.server().counted();
    assertThat(counted)
        .containsEntry("requests_asked", 17L)
        .containsEntry("requests_refused", 5L)
        .containsEntry("requests_unheard", 1L)
        .containsEntry("requests_unanswered", 15L)
        .containsEntry("ignored", 0L);
    assertThat(connection.state()).isEqualTo(ConnectionState.LIVE);
  }

  @Test
  void aPeersPingsAreToldToTheHeartbeatWithoutTheirBlocks() {
    ToyServer a = server(1, ALEO);
    ServerConnection connection = a.dial(server(2, ALEO));
    a.received.clear();
    AleoBlockLocators chain = SampleChain.upTo(1_234_567, HASH);
    ask(a, connection, new Ping(33, NodeType.CLIENT, chain, 7L));
    assertThat(a.received).containsExactly(new Ping(33, NodeType.CLIENT, null));
    assertThat(connection.protocol().height()).isEqualTo(1_234_567);
    assertThat(connection.protocol().landmarks()).isEqualTo(chain.landmarks());

    ToyServer own = server(3, NetworkParameters.ofPrivate("ours"));
    ServerConnection private_ = own.dial(server(4, NetworkParameters.ofPrivate("ours")));
    own.received.clear();
    ask(own, private_, new Ping(17, NodeType.CLIENT, null));
    assertThat(own.received).as("in a private network").isEmpty();
  }

  @Test
  void whatNobodyKnowsOrAskedForEndsTheConnectionAndTheReasonNamesIt() {
    byte[] marked = Frame.encode(new Ping(34, NodeType.CLIENT, null));
    marked[marked.length - 1] = 3;
    refuses(marked, "block locators at byte 5 of the body is 3; expected 0 to 2");
    refuses(Frame.encode(response(7, 1)), "BLOCK_RESPONSE");
    refuses(
        Frame.encode(new AleoNoBlocksResponse(7, 8, AleoNoBlocksResponse.Why.PRUNED, 9)),
        "BLOCK_RESPONSE");
  }

  private static void refuses(byte[] frame, String why) {
    ToyNetwork own = new ToyNetwork();
    ToyServer a = server(own, 1, ALEO);
    ServerConnection connection = a.dial(server(own, 2, ALEO));
    a.server().received(connection, frame, a.now());
    assertThat(a.endings).singleElement().satisfies(end -> {
      assertThat(end.reason()).isEqualTo(CloseReason.PROTOCOL_VIOLATION);
      assertThat(end.why()).contains(why);
    });
  }

  @Test
  void peersAreCountedByWhatTheySayOfThemselves() {
    ToyServer a = server(1, ALEO);
    PeerVersionStats census = new PeerVersionStats(33);
    for (int i = 2; i <= 6; i++) {
      assertThat(census.isOutdated(a.server().table().listLive())).isFalse();
      ServerConnection connection = a.dial(server(i, ALEO.announcing(i < 4 ? 33 : 34)));
      Bytes first = Bytes.parse((i == 2 ? "ee" : "ab").repeat(32));
      ask(a, connection, new Ping(33, NodeType.CLIENT, SampleChain.upTo(0, first)));
    }
    List<ServerConnection> live = a.server().table().listLive();
    assertThat(census.isOutdated(live)).as("three are newer").isTrue();
    assertThat(census.isOutdated(live)).as("said once").isFalse();
    assertThat(census.figures(live))
        .containsEntry("peers_type.client", 5L)
        .containsEntry("peers_type.validator", 0L)
        .containsEntry("peers_version.33", 2L)
        .containsEntry("peers_version.newer", 3L)
        .containsEntry("peers_other_chain", 1L);
  }

  @Test
  void inAPrivateNetworkARequestIsPassedOverAndNobodyAnswersOne() {
    ToyServer a = server(1, NetworkParameters.ofPrivate("ours"));
    ServerConnection connection = a.dial(server(2, NetworkParameters.ofPrivate("ours")));
    ask(a, connection, new AleoPuzzleRequest());
    assertThat(a.server().counted())
        .containsEntry("ignored", 1L)
        .containsEntry("requests_asked", 0L);
    assertThat(a.send(a.permit(connection), PUZZLE)).isEqualTo(Outcome.UNSUPPORTED);
    assertThat(connection.state()).isEqualTo(ConnectionState.LIVE);
    ask(a, connection, new AleoBlockRequest(1, 2));
    assertThat(connection.state()).as("as ever").isNotEqualTo(ConnectionState.LIVE);
  }

  /** The toy at the other end takes no blocks, so nothing of what is sent is carried there. */
  private static Outcome send(ToyServer server, ServerConnection connection, WireMessage message) {
    return server
        .server()
        .send(server.permit(connection), message, Frame.encode(message), server.now());
  }

  private static void ask(ToyServer server, ServerConnection connection, WireMessage request) {
    server.server().received(connection, Frame.encode(request), server.now());
  }

  private static AleoBlockResponse response(long height, int size) {
    return new AleoBlockResponse(height, height + 1, Bytes.wrap(new byte[size]));
  }

  private ToyServer server(int number, NetworkParameters profile) {
    return server(network, number, profile);
  }

  private static ToyServer server(ToyNetwork network, int number, NetworkParameters profile) {
    ListenAddress address = new ListenAddress("127.0.0.1", 4000 + number);
    return new ToyServer(
        network, number, number, ServerOptions.at(address).withProfile(profile, NodeType.CLIENT));
  }
}
