package io.fencewire.policy;

import static io.fencewire.policy.PolicySamples.CHECK;
import static io.fencewire.policy.PolicySamples.FLEET;
import static io.fencewire.policy.PolicySamples.MEMBER;
import static io.fencewire.policy.PolicySamples.NETWORK;
import static io.fencewire.policy.PolicySamples.NODE;
import static io.fencewire.policy.PolicySamples.OTHER_NETWORK;
import static io.fencewire.policy.PolicySamples.SOLO;
import static io.fencewire.policy.PolicySamples.STRANGER;
import static io.fencewire.policy.PolicySamples.batch;
import static io.fencewire.policy.PolicySamples.flipped;
import static io.fencewire.policy.PolicySamples.id;
import static io.fencewire.policy.PolicySamples.state;
import static io.fencewire.policy.PolicySamples.written;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.fencewire.protocol.wire.Batch;
import io.fencewire.protocol.wire.ByteReader;
import io.fencewire.protocol.wire.Bytes;
import io.fencewire.protocol.wire.Issuer;
import io.fencewire.protocol.wire.WireException;
import java.util.List;
import org.junit.jupiter.api.Test;

class MemberCertificateTest {
  private static final MemberCertificate GOOD = MEMBER.certificate();

  private final PolicyState state = state(PolicyVersion.NONE);

  @Test
  void aCertificateHoldsForOneNodeInOneNetwork() {
    assertThat(GOOD.issuer()).isEqualTo(Issuer.of(FLEET.peerId()));
    assertThat(GOOD.isAuthentic(NETWORK, NODE.peerId(), CHECK)).isTrue();
    assertThat(GOOD.isAuthentic(NETWORK, STRANGER.peerId(), CHECK)).isFalse();
    assertThat(GOOD.isAuthentic(OTHER_NETWORK, NODE.peerId(), CHECK)).isFalse();
    assertThat(GOOD.isAuthentic(new PrivateNetwork(NETWORK.name(), id(1)), NODE.peerId(), CHECK))
        .isFalse();
  }

  @Test
  void aNodeCannotAcceptTheGrantOfAnother() {
    Bytes acceptance = STRANGER.sign(NETWORK.digest("accept", GOOD.grant().toArray()));
    assertThat(new MemberCertificate(GOOD.grant(), acceptance)
            .isAuthentic(NETWORK, STRANGER.peerId(), CHECK))
        .isFalse();
  }

  @Test
  void aGrantThatTheNodeHasNotAcceptedIsRefused() {
    Bytes otherGrant = MemberCertificate.issue(NETWORK, STRANGER, NODE).grant();
    assertThat(new MemberCertificate(otherGrant, GOOD.acceptance())
            .isAuthentic(NETWORK, NODE.peerId(), CHECK))
        .isFalse();
  }

  @Test
  void noCertificateNamesNoIssuer() {
    assertThat(MemberCertificate.NONE.issuer()).isNull();
    assertThat(MemberCertificate.NONE.isAuthentic(NETWORK, SOLO.peerId(), CHECK))
        .isTrue();
  }

  @Test
  void aKnownNodeIsCheckedAgainWithEveryChangedByte() throws WireException {
    state.met(MEMBER);
    Bytes bytes = written(MEMBER::encode);
    assertThat(state.isAuthentic(MemberNode.decode(ByteReader.of(bytes)))).isTrue();
    for (int at = 0; at < bytes.size() - 1; at++) {
      assertThat(state.isAuthentic(MemberNode.decode(ByteReader.of(flipped(bytes, at)))))
          .as("byte %d", at)
          .isFalse();
    }
  }

  @Test
  void theGrantInABatchMustBeForItsAuthorAlsoAfterAGoodOne() {
    Bytes grant = MemberCertificate.issue(NETWORK, FLEET, SOLO).grant();
    assertThat(state.hasAuthenticCertificate(batch(SOLO, Bytes.EMPTY, "t", 1))).isTrue();
    assertThat(state.hasAuthenticCertificate(batch(SOLO, grant, "t", 1))).isTrue();
    for (Bytes wrong : List.of(
        GOOD.grant(),
        flipped(grant, 95),
        MemberCertificate.issue(OTHER_NETWORK, FLEET, SOLO).grant())) {
      assertThat(state.hasAuthenticCertificate(batch(SOLO, wrong, "t", 2))).isFalse();
      assertThat(state.hasAuthenticCertificate(batch(SOLO, wrong, "t", 2)))
          .as("again")
          .isFalse();
    }
    assertThat(state.hasAuthenticCertificate(batch(STRANGER, grant, "t", 1))).isFalse();
    assertThat(state.issuerOf(SOLO.peerId())).isEqualTo(Issuer.of(FLEET.peerId()));
    assertThat(state.issuerOf(STRANGER.peerId())).isNull();
  }

  @Test
  void theSignatureOfABatchCoversItsCertificate() throws WireException {
    Batch batch = batch(NODE, GOOD.grant(), "t", 1);
    Bytes bytes = written(batch::encode);
    assertThat(batch.bodyBytes()).isEqualTo(2);
    assertThat(batch.aged(5).issuer()).isEqualTo(Issuer.of(FLEET.peerId()));
    Bytes stripped = bytes.slice(0, bytes.size() - Batch.CERTIFICATE_SIZE);
    for (Bytes each : List.of(bytes, stripped, flipped(bytes, bytes.size() - 1))) {
      Batch read = Batch.decode(ByteReader.of(each));
      assertThat(CHECK.verify(NODE.peerId(), read.digest(NETWORK.id()), read.signature()))
          .isEqualTo(each.equals(bytes));
    }
  }

  @Test
  void aTrailerOfAnotherLengthIsMalformed() {
    Batch batch = batch(NODE, Bytes.EMPTY, "t", 1);
    for (int length : List.of(1, 95, 97, 192)) {
      Bytes bytes = written(out -> out.bytes(written(batch::encode)).bytes(new byte[length]));
      assertThatThrownBy(() -> Batch.decode(ByteReader.of(bytes)))
          .isInstanceOf(WireException.class);
    }
  }
}
