package io.fencewire.server;

import static org.assertj.core.api.Assertions.assertThat;

import io.fencewire.peer.CloseReason;
import io.fencewire.peer.ConnectionState;
import io.fencewire.peer.ListenAddress;
import io.fencewire.peer.NodeType;
import io.fencewire.peer.Outcome;
import io.fencewire.peer.Role;
import io.fencewire.protocol.handshake.NetworkParameters;
import io.fencewire.protocol.handshake.ProtocolFamily;
import io.fencewire.protocol.wire.AddressRequest;
import io.fencewire.protocol.wire.AddressResponse;
import io.fencewire.protocol.wire.Batches;
import io.fencewire.protocol.wire.Bytes;
import io.fencewire.protocol.wire.UnconfirmedSolution;
import io.fencewire.protocol.wire.UnconfirmedTransaction;
import io.fencewire.protocol.wire.WireMessage;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import org.junit.jupiter.api.Test;

/**
 * What a snarkOS node would drop or ban us for is not done, whatever roles and applications ask.
 */
class AleoRatesTest {
  /** A snarkOS node drops a peer after more than so many messages within 5 s. */
  private static final int SNARKOS_MESSAGES = 500;

  /** The same after more than so many solutions within 60 s. */
  private static final int SNARKOS_SOLUTIONS = 64;

  /** It leaves an IP address outside after more than so many attempts within 10 s. */
  private static final int SNARKOS_ATTEMPTS = 10;

  private static final long SECOND = 1_000_000_000L;
  private static final Bytes BYTES = Bytes.wrap(new byte[32]);
  private static final WireMessage ITEM = new UnconfirmedTransaction(BYTES, BYTES);
  private static final NetworkParameters ALEO =
      new NetworkParameters("aleo", ProtocolFamily.ALEO, Bytes.wrap(new byte[280]), BYTES, null);

  private final ToyNetwork network = new ToyNetwork();
  private final ToyServer a = server(1);
  private final ToyServer b = server(2);

  @Test
  void whatIsTooMuchForAPeerIsRefusedAsFullAndGoesLater() {
    ServerConnection dialled = a.dial(b);
    List<Outcome> outcomes = new ArrayList<>();
    for (int i = 0; i < SNARKOS_MESSAGES; i++) {
      outcomes.add(a.send(gossip(dialled), ITEM));
    }
    assertThat(outcomes).filteredOn(Outcome.WRITTEN::equals).hasSize(200);
    assertThat(outcomes.get(SNARKOS_MESSAGES - 1)).isEqualTo(Outcome.FULL);
    assertThat(dialled.state()).isEqualTo(ConnectionState.LIVE);
    network.advance(Duration.ofSeconds(5));
    assertThat(a.send(gossip(dialled), ITEM)).isEqualTo(Outcome.WRITTEN);
  }

  @Test
  void nobodyIsDialledOnlyToSeeWhoIsThere() {
    assertThat(a.server().dials().mayLook()).isFalse();
  }

  @Test
  void solutionsAreCountedApart() {
    ServerConnection dialled = a.dial(b);
    WireMessage solution = new UnconfirmedSolution(1, BYTES);
    int written = 0;
    for (int i = 0; i < SNARKOS_SOLUTIONS; i++) {
      written += a.send(gossip(dialled), solution) == Outcome.WRITTEN ? 1 : 0;
    }
    assertThat(written).isEqualTo(30);
    assertThat(a.send(gossip(dialled), ITEM)).isEqualTo(Outcome.WRITTEN);
    network.advance(Duration.ofSeconds(60));
    assertThat(a.send(gossip(dialled), solution)).isEqualTo(Outcome.WRITTEN);
  }

  @Test
  void anAddressIsDialledLessOftenThanItTolerates() {
    ListenAddress far = new ListenAddress("192.0.2.7", 4130);
    int dialled = 0;
    long begin = a.now();
    while (a.now() - begin < 9 * SECOND) {
      if (a.server().refusalToDial(far, a.now()) == null) {
        a.server().dial(far, a.now());
        dialled++;
      }
      network.advance(Duration.ofMillis(500));
    }
    assertThat(dialled).isEqualTo(8).isLessThan(SNARKOS_ATTEMPTS);
    assertThat(a.server().refusalToDial(far, a.now())).isEqualTo(CloseReason.TOO_MANY_ATTEMPTS);
    assertThat(a.server().refusalToDial(new ListenAddress("192.0.2.8", 4130), a.now()))
        .isNull();
    network.advance(Duration.ofSeconds(10));
    assertThat(a.server().refusalToDial(far, a.now())).isNull();
  }

  @Test
  void nobodyButGossipSendsItemsAndNobodySendsExtensions() {
    ServerConnection dialled = a.dial(b);
    assertThat(a.send(a.permit(dialled), ITEM)).isEqualTo(Outcome.UNSUPPORTED);
    assertThat(a.send(a.permit(dialled), new UnconfirmedSolution(1, BYTES)))
        .isEqualTo(Outcome.UNSUPPORTED);
    assertThat(a.send(gossip(dialled), Batches.of(1))).isEqualTo(Outcome.UNSUPPORTED);
  }

  /** Its decoders take an empty answer in the form of 2024, or in that of 2025, not in both. */
  @Test
  void anEmptyAnswerStaysUnwritten() {
    ServerConnection dialled = a.dial(b);
    a.send(a.permit(dialled), new AddressRequest());
    assertThat(b.send(b.permit(b.only()), new AddressResponse(List.of())))
        .isEqualTo(Outcome.UNSUPPORTED);
    AddressResponse one = new AddressResponse(List.of(a.address()));
    assertThat(b.send(b.permit(b.only()), one)).isEqualTo(Outcome.WRITTEN);
    assertThat(a.received).containsExactly(one);
  }

  private ToyServer server(int number) {
    ListenAddress address = new ListenAddress("127.0.0.1", 4000 + number);
    return new ToyServer(
        network, number, number, ServerOptions.at(address).withProfile(ALEO, NodeType.CLIENT));
  }

  private MessageSender.Permit gossip(ServerConnection connection) {
    return new MessageSender.Permit(
        connection.token(), connection.leases().lease(Role.GOSSIP), a.now() + 5 * SECOND);
  }
}
