package io.fencewire.acceptance;

import static io.fencewire.Ear.await;
import static io.fencewire.acceptance.Inbox.until;
import static org.assertj.core.api.Assertions.assertThat;

import io.fencewire.FencewireOptions;
import io.fencewire.Node;
import io.fencewire.RawAleoPeer;
import io.fencewire.acceptance.AcceptanceCase.Nodes;
import io.fencewire.api.Blocks;
import io.fencewire.api.PeerNetwork;
import io.fencewire.api.PeerNetwork.Subscription;
import io.fencewire.api.PeerQuestion;
import io.fencewire.peer.ListenAddress;
import io.fencewire.peer.NodeType;
import io.fencewire.peer.Outcome;
import io.fencewire.protocol.identity.aleo.AleoKeyFormat;
import io.fencewire.protocol.identity.aleo.AleoNetwork;
import io.fencewire.protocol.wire.AleoBlockRequest;
import io.fencewire.protocol.wire.AleoBlockResponse;
import io.fencewire.protocol.wire.AleoNoBlocksResponse;
import io.fencewire.protocol.wire.AleoPuzzleRequest;
import io.fencewire.protocol.wire.AleoPuzzleResponse;
import io.fencewire.protocol.wire.Bytes;
import io.fencewire.protocol.wire.Ping;
import io.fencewire.protocol.wire.Pong;
import io.fencewire.protocol.wire.SampleChain;
import java.io.IOException;
import java.util.List;

/** A node of an Aleo network in the fleet's layout. Such a network has no presets and no members. */
final class AleoCases {
  private static final AleoNetwork TESTNET = AleoNetwork.TESTNET;

  /** The first version of snarkOS's protocol in which a node can say that it lacks blocks. */
  private static final long VERSION = 34;

  private AleoCases() {}

  @AcceptanceCase(feature = Feature.ALEO, nodes = Nodes.HUB)
  static void anApplicationAdvertisesAndServesBlocks(List<Caller> apps) throws IOException {
    Fleet fleet = apps.get(0).fleet();
    List<Node> node = fleet.start(
        "aleo",
        AleoKeyFormat.FORM,
        jvm -> new FencewireOptions()
            .set("network.protocol", "aleo-testnet")
            .set("heartbeat.interval", "100ms")
            .set("peers.outbound", 0));
    ListenAddress server = ListenAddress.parse(fleet.lastServer(node).address());
    for (Caller.Place place : fleet.places(node.get(0), false)) {
      try (RawAleoPeer peer = RawAleoPeer.dial(
          server, RawAleoPeer.Said.usual(TESTNET).with(VERSION, NodeType.CLIENT))) {
        peer.initiate();
        PeerNetwork network = PeerNetwork.of(place.vertx(), place.node());
        until(() -> assertThat(await(network.peers()))
            .anyMatch(one -> one.connection().peer().equals(peer.peerId())));
        serve(network.blocks(), peer);
      }
    }
    node.forEach(Node::closeAndWait);
  }

  private static void serve(Blocks blocks, RawAleoPeer peer) throws IOException {
    Inbox<PeerQuestion> asked = new Inbox<>();
    Subscription listener = blocks.onQuestion(asked::add);
    await(blocks.tell(50, SampleChain.hashes(TESTNET.firstBlock())));
    awaitHeight(peer, 50);

    peer.send(new AleoBlockRequest(7, 12));
    assertThat(await(blocks.answer((PeerQuestion.ForBlocks) asked.next(), new byte[] {9}, 1)))
        .isEqualTo(Outcome.WRITTEN);
    assertThat(peer.await(AleoBlockResponse.class).start()).isEqualTo(7);
    peer.send(new AleoBlockRequest(1, 3));
    await(blocks.answerPruned((PeerQuestion.ForBlocks) asked.next(), 7));
    assertThat(peer.await(AleoNoBlocksResponse.class).why())
        .isEqualTo(AleoNoBlocksResponse.Why.PRUNED);
    peer.send(new AleoBlockRequest(60, 62));
    await(blocks.answerNotYet((PeerQuestion.ForBlocks) asked.next(), 50));
    assertThat(peer.await(AleoNoBlocksResponse.class).why())
        .isEqualTo(AleoNoBlocksResponse.Why.NOT_YET);
    peer.send(new AleoPuzzleRequest());
    await(blocks.answer(
        (PeerQuestion.ForPuzzle) asked.next(), new byte[32], TESTNET.genesis().toArray()));
    assertThat(peer.await(AleoPuzzleResponse.class))
        .isEqualTo(new AleoPuzzleResponse(Bytes.of(new byte[32]), TESTNET.genesis()));

    await(blocks.withdraw());
    awaitHeight(peer, 0);
    await(listener.cancel());
  }

  private static void awaitHeight(RawAleoPeer peer, long height) throws IOException {
    for (int ping = 0; ping < 100; ping++) {
      Ping got = peer.await(Ping.class);
      peer.send(new Pong(Pong.Fork.NONE));
      if (SampleChain.upTo(height, TESTNET.firstBlock()).equals(got.locators())) {
        return;
      }
    }
    throw new AssertionError("no ping has named the height " + height);
  }
}
