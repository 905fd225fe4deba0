package io.fencewire.protocol.identity.aleo;

import static org.assertj.core.api.Assertions.assertThat;

import io.fencewire.peer.PeerId;
import io.fencewire.protocol.wire.Bytes;
import java.nio.charset.StandardCharsets;
import java.security.SecureRandom;
import org.junit.jupiter.api.Test;

class AleoIdentityTest {
  private final SecureRandom random = new SecureRandom();
  private final AleoIdentity alice = new AleoIdentity(AleoAccount.generate(random), random);
  private final AleoIdentity bob = new AleoIdentity(AleoAccount.generate(random), random);
  private final byte[] message = "sixteen bytes ..".getBytes(StandardCharsets.UTF_8);

  @Test
  void othersKnowASignatureByTheAddress() {
    Bytes signature = alice.sign(message);
    assertThat(signature.size()).isEqualTo(AleoSignature.SIZE);
    assertThat(bob.verify(alice.peerId(), message, signature)).isTrue();
    assertThat(alice.verify(alice.peerId(), message, signature)).isTrue();
    assertThat(bob.verify(bob.peerId(), message, signature)).isFalse();
    message[15] ^= 1;
    assertThat(bob.verify(alice.peerId(), message, signature)).isFalse();
  }

  @Test
  void noNonceIsUsedTwice() {
    assertThat(alice.sign(message)).isNotEqualTo(alice.sign(message));
  }

  @Test
  void noTurnedBitLeavesASignatureValid() {
    byte[] signature = alice.sign(message).toArray();
    for (int bit = 0; bit < signature.length * Byte.SIZE; bit += 7) {
      byte[] turned = signature.clone();
      turned[bit / Byte.SIZE] ^= (byte) (1 << bit % Byte.SIZE);
      assertThat(bob.verify(alice.peerId(), message, Bytes.wrap(turned)))
          .as("bit %d", bit)
          .isFalse();
    }
  }

  @Test
  void whatIsMalformedIsFalse() {
    Bytes signature = alice.sign(message);
    assertThat(bob.verify(alice.peerId(), message, Bytes.EMPTY)).isFalse();
    assertThat(bob.verify(alice.peerId(), message, signature.slice(0, 127))).isFalse();
    PeerId nobody = PeerId.of(LittleEndian.encode(AleoFieldElement.MODULUS, PeerId.SIZE));
    assertThat(bob.verify(nobody, message, signature)).isFalse();
    assertThat(bob.verify(PeerId.of(new byte[PeerId.SIZE]), message, signature)).isFalse();
  }
}
