package io.fencewire.protocol.handshake;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.catchThrowableOfType;

import io.fencewire.peer.CloseReason;
import io.fencewire.peer.NodeType;
import io.fencewire.peer.PeerId;
import io.fencewire.protocol.identity.Ed25519Identity;
import io.fencewire.protocol.identity.SigningIdentity;
import io.fencewire.protocol.wire.Bytes;
import io.fencewire.protocol.wire.ChallengeRequest;
import io.fencewire.protocol.wire.ChallengeResponse;
import io.fencewire.protocol.wire.Frame;
import io.fencewire.protocol.wire.FrameDecoder;
import io.fencewire.protocol.wire.WireLimits;
import io.fencewire.protocol.wire.WireMessage;
import java.util.Random;
import org.junit.jupiter.api.Test;

class SignatureComputationTest {
  private static final PeerId BOB = HandshakePair.BOB.identity().peerId();

  @Test
  void nobodyIsProvenByAWrongSignatureAndNothingOfOursIsSigned() {
    SignatureComputation.Claim wrong =
        new SignatureComputation.Claim(BOB, Bytes.wrap(new byte[16]), Bytes.wrap(new byte[64]));
    HandshakeComputation.Result result = new SignatureComputation(
            HandshakePair.ALICE.identity(), wrong, Bytes.wrap(new byte[16]))
        .run();
    assertThat(result.failure()).hasMessageContaining(BOB.toString());
    assertThat(result.product()).isNull();
  }

  @Test
  void whatCostsNothingIsCheckedBeforeAnySignature() throws Exception {
    HandshakeSettings terms = new HandshakeSettings(
        new Untouchable(), NetworkParameters.ofPrivate("test"), 4130, NodeType.CLIENT);
    PeerId self = terms.identity().peerId();
    WireMessage elsewhere = new ChallengeResponse(
        Bytes.wrap(new byte[280]), Bytes.wrap(new byte[32]), Bytes.wrap(new byte[64]), 3);

    ends(dialed(terms), request(17, self), CloseReason.SELF_CONNECTION);
    ends(dialed(terms), request(16, BOB), CloseReason.OUTDATED_VERSION);
    ends(terms.begin(true, new Random(1)), elsewhere, CloseReason.OTHER_NETWORK);
    Handshake challenged = dialed(terms);
    take(challenged, request(17, BOB));
    challenged.goOn(HandshakeComputation.Result.of(Bytes.wrap(new byte[64])));
    ends(challenged, elsewhere, CloseReason.OTHER_NETWORK);
  }

  private static Handshake dialed(HandshakeSettings terms) {
    return terms.begin(false, new Random(1));
  }

  private static ChallengeRequest request(long version, PeerId peer) {
    return new ChallengeRequest(version, 4131, NodeType.CLIENT, peer, 7);
  }

  /** The signatures of this step are neither verified nor made. */
  private static void take(Handshake side, WireMessage message) throws Exception {
    FrameDecoder stream = new FrameDecoder(WireLimits.PRIVATE);
    stream.feed(Frame.encode(message));
    side.take(stream);
  }

  private static void ends(Handshake side, WireMessage message, CloseReason reason) {
    HandshakeException end =
        catchThrowableOfType(HandshakeException.class, () -> take(side, message));
    assertThat(end.reason()).isEqualTo(reason);
  }

  /** An identity whose owner does not want to be bothered. */
  private static final class Untouchable implements SigningIdentity {
    @Override
    public PeerId peerId() {
      return Ed25519Identity.fromSeed(new byte[32]).peerId();
    }

    @Override
    public Bytes sign(byte[] message) {
      throw new AssertionError("a signature was made");
    }

    @Override
    public boolean verify(PeerId signer, byte[] message, Bytes signature) {
      throw new AssertionError("a signature was verified");
    }
  }
}
