package io.fencewire.protocol.handshake;

import static io.fencewire.protocol.handshake.HandshakePair.messages;
import static io.fencewire.protocol.handshake.HandshakePair.tell;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.fencewire.peer.CloseReason;
import io.fencewire.peer.NodeType;
import io.fencewire.peer.PeerId;
import io.fencewire.protocol.identity.SigningIdentity;
import io.fencewire.protocol.identity.aleo.AleoNetwork;
import io.fencewire.protocol.wire.AleoBlockLocators;
import io.fencewire.protocol.wire.AleoBlockLocators.Locator;
import io.fencewire.protocol.wire.Bytes;
import io.fencewire.protocol.wire.ChallengeRequest;
import io.fencewire.protocol.wire.ChallengeResponse;
import io.fencewire.protocol.wire.Ping;
import io.fencewire.protocol.wire.WireMessage;
import java.util.List;
import java.util.Random;
import org.jspecify.annotations.Nullable;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.junit.jupiter.params.provider.ValueSource;

/** The handshake of an Aleo network: what it says, and what it refuses before it costs anything. */
class AleoHandshakeTest {
  private static final SigningIdentity ALICE = Impostor.account();
  private static final SigningIdentity BOB = Impostor.account();
  private static final NetworkParameters TESTNET =
      NetworkParameters.ofAleo("aleo", AleoNetwork.TESTNET);

  @Test
  void twoAccountsShakeHandsWithoutAVerdict() {
    HandshakePair pair = pair(TESTNET, NodeType.CLIENT, TESTNET, NodeType.VALIDATOR);
    assertThat(pair.initiator.isComplete()).isTrue();
    assertThat(pair.responder.isComplete()).isTrue();
    assertThat(pair.initiator.proven().peer()).isEqualTo(BOB.peerId());
    assertThat(pair.responder.proven().peer()).isEqualTo(ALICE.peerId());
    assertThat(pair.fromResponder).hasSize(2);
    assertThat(pair.fromInitiator).hasSize(2);
    ChallengeRequest request = (ChallengeRequest) messages(pair.fromInitiator).get(0);
    ChallengeResponse response =
        (ChallengeResponse) messages(pair.fromResponder).get(0);
    assertThat(request.version()).isEqualTo(33);
    assertThat(response.genesis()).isEqualTo(AleoNetwork.TESTNET.genesis());
    assertThat(response.restrictionsId()).isEqualTo(AleoNetwork.TESTNET.restrictionsId());
    assertThat(response.signature().size()).isEqualTo(128);
  }

  /** Two bytes of each header stand where a private network has its extension version. */
  @Test
  void noGenesisHeaderIsTakenForExtensions() {
    byte[] header = AleoNetwork.TESTNET.genesis().toArray();
    header[32] = 1;
    header[33] = 0;
    NetworkParameters devnet = new NetworkParameters(
        "devnet", ProtocolFamily.ALEO, Bytes.of(header), TESTNET.restrictionsId(), null);
    HandshakePair pair = pair(devnet, NodeType.CLIENT, devnet, NodeType.CLIENT);
    for (Handshake side : List.of(pair.initiator, pair.responder)) {
      assertThat(side.proven().traits().extensions()).isZero();
      assertThat(side.isComplete()).isTrue();
    }
  }

  @ParameterizedTest
  @ValueSource(ints = {0, 31, 32, 33, 34, 150, 279})
  void everyByteOfTheHeaderCounts(int at) {
    byte[] header = AleoNetwork.TESTNET.genesis().toArray();
    header[at] ^= 1;
    NetworkParameters other = new NetworkParameters(
        "other", ProtocolFamily.ALEO, Bytes.of(header), TESTNET.restrictionsId(), null);
    HandshakePair pair = pair(TESTNET, NodeType.CLIENT, other, NodeType.CLIENT);
    assertRefused(pair, CloseReason.OTHER_NETWORK, "genesis header SHA-256 ");
  }

  @ParameterizedTest
  @CsvSource({
    "CLIENT, CLIENT, false",
    "CLIENT, VALIDATOR, false",
    "CLIENT, BOOTSTRAP_CLIENT, false",
    "PROVER, CLIENT, true",
    "CLIENT, PROVER, true",
    "PROVER, VALIDATOR, true"
  })
  void restrictionsCountUnlessOneEndIsAProver(NodeType dialer, NodeType dialed, boolean passes) {
    NetworkParameters other = new NetworkParameters(
        "other", ProtocolFamily.ALEO, TESTNET.genesis(), Bytes.wrap(new byte[32]), null);
    HandshakePair pair = pair(TESTNET, dialer, other, dialed);
    if (passes) {
      assertThat(pair.initiator.isComplete()).isTrue();
      assertThat(pair.responder.isComplete()).isTrue();
    } else {
      assertRefused(pair, CloseReason.OTHER_NETWORK, "its restrictions id is 00");
    }
  }

  @ParameterizedTest
  @CsvSource({"16, OUTDATED_VERSION", "0, OUTDATED_VERSION", "17,", "31,", "4000000000,"})
  void versionsFromSeventeenOnAreAccepted(long version, @Nullable CloseReason refusal)
      throws HandshakeException {
    refuses(new ChallengeRequest(version, 4130, NodeType.CLIENT, BOB.peerId(), 1), refusal);
  }

  @Test
  void ourOwnAddressAndWhatIsNoneAreRefusedBeforeAnythingIsSigned() throws HandshakeException {
    refuses(
        new ChallengeRequest(17, 4130, NodeType.CLIENT, ALICE.peerId(), 1),
        CloseReason.SELF_CONNECTION);
    byte[] none = BOB.peerId().toBytes();
    while (ALICE.canBe(PeerId.of(none))) {
      none[0]++;
    }
    refuses(
        new ChallengeRequest(17, 4130, NodeType.CLIENT, PeerId.of(none), 1),
        CloseReason.PROTOCOL_VIOLATION);
    none[31] = (byte) 0xff; // beyond the field
    refuses(
        new ChallengeRequest(17, 4130, NodeType.CLIENT, PeerId.of(none), 1),
        CloseReason.PROTOCOL_VIOLATION);
  }

  @Test
  void aClientSaysThatItHasTheFirstBlockAndAProverSaysNothing() {
    Locator first = new Locator(0, AleoNetwork.TESTNET.firstBlock());
    AleoBlockLocators locators = new AleoBlockLocators(List.of(first), List.of(first));
    assertThat(TESTNET.ping(NodeType.CLIENT)).isEqualTo(new Ping(33, NodeType.CLIENT, locators));
    assertThat(TESTNET.ping(NodeType.PROVER)).isEqualTo(new Ping(33, NodeType.PROVER, null));
    assertThat(NetworkParameters.ofPrivate("any").ping(NodeType.CLIENT))
        .isEqualTo(new Ping(17, NodeType.CLIENT, null));
  }

  @Test
  void whoOnlyClaimsAnAddressIsRefused() {
    HandshakeSettings claimed = terms(Impostor.of(BOB.peerId()), TESTNET, NodeType.CLIENT);
    HandshakePair pair = new HandshakePair(terms(ALICE, TESTNET, NodeType.CLIENT), claimed, 7);
    assertRefused(
        pair.run(), CloseReason.INVALID_CHALLENGE_RESPONSE, BOB.peerId().toString());
  }

  private static void assertRefused(HandshakePair pair, CloseReason reason, String why) {
    assertThat(pair.failureOf(pair.initiator))
        .hasMessageContaining(why)
        .extracting(HandshakeException::reason)
        .isEqualTo(reason);
  }

  private static void refuses(WireMessage request, @Nullable CloseReason reason)
      throws HandshakeException {
    Handshake responder = terms(ALICE, TESTNET, NodeType.CLIENT).begin(false, new Random(1));
    if (reason == null) {
      assertThat(tell(responder, request)).hasSize(2);
    } else {
      assertThatThrownBy(() -> tell(responder, request))
          .isInstanceOfSatisfying(
              HandshakeException.class, e -> assertThat(e.reason()).isEqualTo(reason));
    }
  }

  private static HandshakePair pair(
      NetworkParameters dialer,
      NodeType dialerType,
      NetworkParameters dialed,
      NodeType dialedType) {
    return new HandshakePair(terms(ALICE, dialer, dialerType), terms(BOB, dialed, dialedType), 7)
        .run();
  }

  private static HandshakeSettings terms(
      SigningIdentity identity, NetworkParameters profile, NodeType type) {
    return new HandshakeSettings(identity, profile, 4130, type);
  }
}
