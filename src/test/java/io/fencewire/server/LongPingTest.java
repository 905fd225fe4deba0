package io.fencewire.server;

import static org.assertj.core.api.Assertions.assertThat;

import io.fencewire.peer.CloseReason;
import io.fencewire.peer.ConnectionState;
import io.fencewire.peer.ListenAddress;
import io.fencewire.peer.NodeType;
import io.fencewire.peer.Outcome;
import io.fencewire.peer.PeerTraits;
import io.fencewire.protocol.aleo.AleoProtocol;
import io.fencewire.protocol.handshake.HandshakeSettings;
import io.fencewire.protocol.handshake.NetworkParameters;
import io.fencewire.protocol.handshake.ProtocolFamily;
import io.fencewire.protocol.handshake.ProtocolSession;
import io.fencewire.protocol.wire.AleoBlockLocators;
import io.fencewire.protocol.wire.Bytes;
import io.fencewire.protocol.wire.Frame;
import io.fencewire.protocol.wire.SampleChain;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Random;
import org.junit.jupiter.api.Test;

/** Pings that name thousands of blocks do what short ones do. */
class LongPingTest {
  private static final Bytes FIRST = Bytes.parse("ab".repeat(32));
  private static final AleoBlockLocators MANY = SampleChain.upTo(23_000_000, FIRST);
  private static final NetworkParameters ALEO = new NetworkParameters(
      "aleo", ProtocolFamily.ALEO, Bytes.wrap(new byte[280]), Bytes.wrap(new byte[32]), FIRST);

  private final ToyNetwork network = new ToyNetwork();

  @Test
  void aProbeNamesTheBlocksAndItsAnswerKeepsTheOlderConnection() {
    ToyServer a = server(1, 1);
    ToyServer b = server(2, 2);
    ServerConnection older = b.dial(a);
    ServerConnection probed = a.only();
    assertThat(a.server().tellBlocks(MANY, a.now())).isEmpty();
    network.advance(Duration.ofSeconds(10));
    server(3, 2).dial(a);
    assertThat(older.protocol().height()).isEqualTo(23_000_000);
    assertThat(probed.state()).isEqualTo(ConnectionState.LIVE);
    assertThat(a.endings)
        .extracting(ServerPort.Ending::reason)
        .containsExactly(CloseReason.ALREADY_CONNECTED);
  }

  @Test
  void whereTheQueueIsFullAShortProbeGoesOutInItsPlace() {
    ToyServer a = server(1, 1);
    ToyServer b = server(2, 2);
    b.dial(a);
    ServerConnection probed = a.only();
    a.server().tellBlocks(MANY, a.now());
    network.advance(Duration.ofSeconds(10));
    a.socketOf(probed).stuck = true;
    assertThat(probed.queue().offer(SendQueue.Lane.GOSSIP, new byte[256 * 1024]))
        .isEqualTo(Outcome.WRITTEN);
    server(3, 2).dial(a);
    assertThat(probed.contender()).as("it is probed").isNotNull();
    int ping = Frame.encode(ALEO.ping(NodeType.CLIENT)).length;
    assertThat(probed.queue().bytes()).isEqualTo(256 * 1024 + ping);
  }

  /** At mainnet's height a Ping has twenty times what the control lane holds. */
  @Test
  void aLongPingGoesOutWithTheDataAndAShortOneWithControl() {
    ServerOptions.Queues queues =
        ServerOptions.at(new ListenAddress("127.0.0.1", 0)).queues();
    SendQueue queue = new SendQueue(queues, new ByteBudget(queues.totalBytes()));
    var terms =
        new HandshakeSettings(CheapIdentity.draw(new Random(1)), ALEO, 4130, NodeType.CLIENT);
    AleoProtocol network = new AleoProtocol(terms, queues.outboundBytes());
    ProtocolSession peer = network.with(new PeerTraits(NodeType.CLIENT, 33, 0));
    byte[] bare = Frame.encode(peer.ping(0, 0));
    network.tellBlocks(MANY, 0);
    byte[] full = Frame.encode(peer.ping(0, 0));
    assertThat(full).hasSizeGreaterThan(20 * queues.controlBytes());
    assertThat(queue.offerPing(full)).isEqualTo(Outcome.WRITTEN);
    assertThat(queue.offerPing(bare)).isEqualTo(Outcome.WRITTEN);
    List<byte[]> taken = new ArrayList<>();
    queue.takeAll(taken);
    assertThat(taken).containsExactly(bare, full);
    queue.offerPing(full);
    assertThat(queue.offer(SendQueue.Lane.GOSSIP, new byte[queues.outboundBytes() - full.length]))
        .as("the first one is in flight")
        .isEqualTo(Outcome.FULL);
  }

  private ToyServer server(int number, int key) {
    ListenAddress address = new ListenAddress("127.0.0.1", 4000 + number);
    return new ToyServer(
        network, number, key, ServerOptions.at(address).withProfile(ALEO, NodeType.CLIENT));
  }
}
