package io.fencewire.protocol.aleo;

import static org.assertj.core.api.Assertions.assertThat;

import io.fencewire.peer.NodeType;
import io.fencewire.protocol.handshake.HandshakeSettings;
import io.fencewire.protocol.handshake.NetworkParameters;
import io.fencewire.protocol.handshake.ProtocolFamily;
import io.fencewire.protocol.identity.Ed25519Identity;
import io.fencewire.protocol.wire.AleoBlockLocators;
import io.fencewire.protocol.wire.Bytes;
import io.fencewire.protocol.wire.Frame;
import io.fencewire.protocol.wire.Ping;
import io.fencewire.protocol.wire.SampleChain;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/** Which blocks Pings name: those an application tells of, and the first alone if none does. */
class AdvertisedBlocksTest {
  private static final long SECOND = 1_000_000_000L;
  private static final int QUEUE = 256 * 1024;
  private static final Bytes FIRST = Bytes.parse("ab".repeat(32));
  private static final NetworkParameters ALEO = new NetworkParameters(
      "aleo", ProtocolFamily.ALEO, Bytes.wrap(new byte[280]), Bytes.wrap(new byte[32]), FIRST);
  private static final AleoBlockLocators ONE = SampleChain.upTo(0, FIRST);
  private static final AleoBlockLocators MANY = SampleChain.upTo(23_000_000, FIRST);

  private final AdvertisedBlocks blocks = blocks(ALEO, NodeType.CLIENT, QUEUE);

  @Test
  void withoutAnApplicationThereIsTheFirstBlockAlone() {
    assertThat(blocks.ping(0)).isEqualTo(new Ping(33, NodeType.CLIENT, ONE));
    assertThat(blocks.height(0)).isZero();
  }

  @ParameterizedTest
  @ValueSource(longs = {0, Long.MAX_VALUE - 30 * SECOND})
  void aWordIsGoodForSixtySeconds(long now) {
    assertThat(blocks.tell(MANY, now)).isEmpty();
    assertThat(blocks.ping(now + 60 * SECOND - 1).locators()).isEqualTo(MANY);
    assertThat(blocks.height(now + 60 * SECOND - 1)).isEqualTo(23_000_000);
    assertThat(blocks.ping(now + 60 * SECOND).locators()).isEqualTo(ONE);
    assertThat(blocks.height(now + 60 * SECOND)).isZero();
    assertThat(blocks.lapsedCount()).isEqualTo(1);
  }

  @Test
  void aRepeatedWordIsGoodForAnotherSixtyAndTheLastOneCounts() {
    blocks.tell(MANY, 0);
    AleoBlockLocators next = SampleChain.upTo(120, FIRST);
    blocks.tell(next, 59 * SECOND);
    assertThat(blocks.ping(118 * SECOND).locators()).isEqualTo(next);
    assertThat(blocks.tell(null, 118 * SECOND)).isEmpty();
    assertThat(blocks.ping(118 * SECOND).locators()).isEqualTo(ONE);
    assertThat(blocks.lapsedCount()).isZero();
  }

  @Test
  void blocksOfAnotherChainAreRefusedAndChangeNothing() {
    blocks.tell(MANY, 0);
    Bytes other = Bytes.parse("cd".repeat(32));
    assertThat(blocks.tell(SampleChain.upTo(5, other), SECOND))
        .isEqualTo("the block of height 0 is %s; expected %s, the genesis block of this network"
            .formatted(other, FIRST));
    assertThat(blocks.ping(SECOND).locators()).isEqualTo(MANY);
    assertThat(blocks.ping(60 * SECOND).locators()).as("told at 0").isEqualTo(ONE);
  }

  @Test
  void whatAPeersQueueCanNotHoldIsRefused() {
    int size = Frame.encode(new Ping(33, NodeType.CLIENT, MANY)).length;
    assertThat(blocks(ALEO, NodeType.CLIENT, size).tell(MANY, 0)).isEmpty();
    assertThat(blocks(ALEO, NodeType.CLIENT, size - 1).tell(MANY, 0))
        .isEqualTo("a Ping with these blocks has %d bytes; the limit is %d (server.queue)"
            .formatted(size - 4, size - 5));
    AleoBlockLocators endless = SampleChain.upTo(300_000_000, FIRST);
    assertThat(blocks(ALEO, NodeType.CLIENT, 1 << 30).tell(endless, 0)).contains("1048576");
  }

  @Test
  void aProverAndAPrivateNetworkNameNone() {
    for (AdvertisedBlocks none : new AdvertisedBlocks[] {
      blocks(ALEO, NodeType.PROVER, QUEUE),
      blocks(NetworkParameters.ofPrivate("ours"), NodeType.CLIENT, QUEUE)
    }) {
      assertThat(none.tell(MANY, 0))
          .contains("cannot advertise blocks", "a client of an Aleo network");
      assertThat(none.ping(0).locators()).isNull();
    }
  }

  private AdvertisedBlocks blocks(NetworkParameters profile, NodeType type, int queue) {
    HandshakeSettings terms =
        new HandshakeSettings(Ed25519Identity.fromSeed(new byte[32]), profile, 4130, type);
    return new AdvertisedBlocks(terms, queue);
  }
}
