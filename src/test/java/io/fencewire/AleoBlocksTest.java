package io.fencewire;

import static io.fencewire.Ear.await;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.fencewire.RawAleoPeer.Said;
import io.fencewire.api.Blocks;
import io.fencewire.api.JsonCommands;
import io.fencewire.peer.NodeType;
import io.fencewire.protocol.identity.aleo.AleoNetwork;
import io.fencewire.protocol.wire.AleoBlockLocators;
import io.fencewire.protocol.wire.Bytes;
import io.fencewire.protocol.wire.Ping;
import io.fencewire.protocol.wire.Pong;
import io.fencewire.protocol.wire.SampleChain;
import io.vertx.core.Vertx;
import io.vertx.core.json.JsonObject;
import java.io.IOException;
import org.jspecify.annotations.Nullable;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

/** What an application that has the chain adds to a node, over real sockets. */
class AleoBlocksTest {
  private static final AleoNetwork TESTNET = AleoNetwork.TESTNET;
  private static final Said USUAL = Said.usual(TESTNET);
  private static final JsonObject EAGER =
      new JsonObject("{\"heartbeat\":{\"interval\":\"50ms\",\"jitter\":0}}");
  private static final JsonObject SLOW =
      new JsonObject("{\"heartbeat\":{\"interval\":\"1h\"},\"server\":{\"idleTimeout\":\"3h\"}}");
  private static final AleoBlockLocators FIRST = SampleChain.upTo(0, TESTNET.firstBlock());

  private final Vertx vertx = Vertx.vertx();

  @AfterEach
  void stop() {
    await(vertx.close());
  }

  @Test
  void pingsNameTheBlocksThatAnApplicationTellsOfAndTheFirstAloneWhenItWithdraws()
      throws IOException {
    AleoNode node = new AleoNode(vertx, "alpha", EAGER);
    Blocks blocks = node.network().blocks();
    try (RawAleoPeer peer = RawAleoPeer.dial(node.listening(), USUAL)) {
      peer.initiate();
      assertThat(peer.await(Ping.class).locators()).isEqualTo(FIRST);
      for (long height : new long[] {23_000_000, 23_000_001}) {
        await(blocks.tell(height, SampleChain.hashes(TESTNET.firstBlock())));
        awaitPing(peer, SampleChain.upTo(height, TESTNET.firstBlock()));
      }
      await(blocks.withdraw());
      awaitPing(peer, FIRST);
    }
  }

  /** The heartbeat would not ping for an hour. */
  @Test
  @Tag("slow")
  void peersAreToldOfANewBlockAtOnceAndOfTheSameOneNotAgain() throws IOException {
    AleoNode node = new AleoNode(vertx, "alpha", SLOW);
    Blocks blocks = node.network().blocks();
    try (RawAleoPeer peer = RawAleoPeer.dial(node.listening(), USUAL)) {
      peer.initiate();
      assertThat(peer.await(Ping.class).locators()).isEqualTo(FIRST);
      for (long height = 7; height < 10; height++) {
        await(blocks.tell(height, SampleChain.hashes(TESTNET.firstBlock())));
        await(blocks.tell(height, SampleChain.hashes(TESTNET.firstBlock())));
        assertThat(peer.await(Ping.class).locators())
            .isEqualTo(SampleChain.upTo(height, TESTNET.firstBlock()));
      }
    }
  }

  @Test
  void aPeerOfTheNextVersionMayNameTheOldestBlockThatItGives() throws IOException {
    AleoNode node = new AleoNode(vertx, "alpha", EAGER);
    AleoBlockLocators chain = SampleChain.upTo(1_234_567, TESTNET.firstBlock());
    try (RawAleoPeer peer =
        RawAleoPeer.dial(node.listening(), USUAL.with(34, NodeType.VALIDATOR))) {
      peer.initiate();
      node.nextConnection();
      peer.send(new Ping(34, NodeType.VALIDATOR, chain, 1_134_567L));
      peer.await(Pong.class);
      assertThat(height(node)).isEqualTo(1_234_567);
    }
  }

  @Test
  void theListOfPeersHasTheHeightThatAPeersPingsName() throws IOException {
    AleoNode node = new AleoNode(vertx, "alpha", EAGER);
    try (RawAleoPeer peer = RawAleoPeer.dial(node.listening(), USUAL)) {
      peer.initiate();
      node.nextConnection();
      assertThat(height(node)).isNull();
      for (long height : new long[] {1_234_567, 1_234_568}) {
        AleoBlockLocators chain = SampleChain.upTo(height, TESTNET.firstBlock());
        peer.send(new Ping(17, NodeType.CLIENT, chain));
        peer.await(Pong.class);
        assertThat(height(node)).isEqualTo(height);
      }
      JsonObject json =
          await(new JsonCommands(node.network()).execute(new JsonObject().put("do", "peers")));
      assertThat(json.getJsonArray("peers").getJsonObject(0).getLong("height"))
          .isEqualTo(1_234_568);
    }
  }

  private static @Nullable Long height(AleoNode node) {
    return await(node.network().peers()).get(0).height();
  }

  @Test
  void aProverNamesNoneAndSaysSo() throws IOException {
    JsonObject prover =
        EAGER.copy().mergeIn(new JsonObject("{\"network\":{\"nodeType\":\"prover\"}}"), true);
    AleoNode node = new AleoNode(vertx, "alpha", prover);
    try (RawAleoPeer peer = RawAleoPeer.dial(node.listening(), USUAL)) {
      peer.initiate();
      assertThatThrownBy(() ->
              await(node.network().blocks().tell(0, SampleChain.hashes(TESTNET.firstBlock()))))
          .hasMessageContaining("cannot advertise blocks");
      assertThat(peer.await(Ping.class).locators()).isNull();
    }
  }

  @Test
  void blocksOfAnotherNetworkAreRefused() {
    AleoNode node = new AleoNode(vertx, "alpha", EAGER);
    Bytes other = Bytes.parse("ab".repeat(32));
    assertThatThrownBy(() -> await(node.network().blocks().tell(7, SampleChain.hashes(other))))
        .hasMessageContaining("the block of height 0 is abab")
        .hasMessageContaining(TESTNET.firstBlock() + ", the genesis block of this network");
  }

  /** Pings that were on their way may still name other blocks; not more than a few are. */
  private static void awaitPing(RawAleoPeer peer, AleoBlockLocators blocks) throws IOException {
    for (int i = 0; i < 20; i++) {
      if (blocks.equals(peer.await(Ping.class).locators())) {
        return;
      }
    }
    throw new AssertionError("20 Pings and none named the blocks up to " + blocks.height());
  }
}
