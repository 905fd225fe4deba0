package io.fencewire.protocol.identity.ed25519;

import static org.assertj.core.api.Assertions.assertThat;

import java.math.BigInteger;
import java.util.Arrays;
import java.util.HexFormat;
import java.util.Random;
import org.bouncycastle.math.ec.rfc8032.Ed25519;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvFileSource;
import org.junit.jupiter.params.provider.ValueSource;

/** What is confirmed, and that Bouncy Castle accepts it. */
class PrecomputedVerifierTest {
  private static final HexFormat HEX = HexFormat.of();

  private final Random random = new Random(32);
  private final OddSigner signer = new OddSigner(random);
  private final PrecomputedVerifier check = new PrecomputedVerifier(signer.key());

  @ParameterizedTest(name = "{0}")
  @CsvFileSource(resources = "/io/fencewire/protocol/identity/ed25519-rfc8032.csv", delimiter = '|')
  void theVectorsOfTheSpecificationAreConfirmed(
      String name, String seed, String key, String message, String signed) {
    PrecomputedVerifier author = new PrecomputedVerifier(HEX.parseHex(key));
    byte[] signature = HEX.parseHex(signed);
    assertThat(author.confirms(HEX.parseHex(message), signature)).isTrue();
    assertThat(author.confirms(HEX.parseHex(message + "00"), signature)).isFalse();
    for (int bit = 0; bit < signature.length * Byte.SIZE; bit++) {
      byte[] flipped = signature.clone();
      flipped[bit / Byte.SIZE] ^= (byte) (1 << bit % Byte.SIZE);
      assertThat(author.confirms(HEX.parseHex(message), flipped))
          .as("bit %d", bit)
          .isFalse();
    }
  }

  /** With order 8, 4 or 2. Bouncy Castle accepts these, so others do; it must be asked. */
  @ParameterizedTest
  @ValueSource(ints = {1, 2, 3, 4, 5, 6, 7})
  void anRWithAPartOfSmallOrderIsLeftToBouncyCastle(int timesOfOrder8) {
    for (int i = 0; i < 20; i++) {
      byte[] message = message();
      byte[] signature = signer.signWithSmallOrder(message, timesOfOrder8);
      assertThat(check.confirms(message, signature)).isFalse();
      assertThat(isAccepted(message, signature)).isTrue();
    }
  }

  /** Each y that can be written in two ways, and the sign that x = 0 has not. */
  @Test
  void anRThatIsWrittenInAnotherWayIsNeverConfirmedAlone() {
    int confirmed = 0;
    for (int y = 0; y < 19; y++) {
      for (BigInteger written :
          new BigInteger[] {BigInteger.valueOf(y), BigInteger.valueOf(y).add(FieldElement.MODULUS)
          }) {
        for (int sign = 0; sign < 2; sign++) {
          byte[] r = OddSigner.bytes(sign == 0 ? written : written.setBit(255));
          byte[] message = message();
          // S is right if R is the neutral point, as it is for y = 1.
          byte[] signature = signer.sign(message, r, BigInteger.ZERO);
          if (check.confirms(message, signature)) {
            confirmed++;
            assertThat(isAccepted(message, signature)).as(HEX.formatHex(r)).isTrue();
          }
        }
      }
    }
    assertThat(confirmed).as("y = 1 with the sign 0").isOne();
  }

  @Test
  void anSThatIsNotBelowTheOrderIsNotConfirmed() {
    byte[] message = message();
    byte[] signature = signer.sign(message);
    assertThat(check.confirms(message, signature)).isTrue();
    BigInteger s = OddSigner.number(Arrays.copyOfRange(signature, 32, 64));
    for (int times = 1; times < 15; times++) {
      s = s.add(OddSigner.ORDER);
      System.arraycopy(OddSigner.bytes(s), 0, signature, 32, 32);
      assertThat(check.confirms(message, signature)).as("S + %d L", times).isFalse();
      assertThat(isAccepted(message, signature)).as("S + %d L", times).isFalse();
    }
  }

  /** So there is never a table for one: only keys of genuine signatures get that far. */
  @ParameterizedTest
  @ValueSource(ints = {1, 2, 3, 4, 5, 6, 7})
  void aKeyWithAPartOfSmallOrderIsNoneForBouncyCastle(int timesOfOrder8) {
    byte[] key = signer.keyOfMixedOrder(timesOfOrder8);
    assertThat(Ed25519.validatePublicKeyFullExport(key, 0)).isNull();
    assertThat(Ed25519.validatePublicKeyFullExport(signer.key(), 0)).isNotNull();
  }

  private byte[] message() {
    byte[] message = new byte[random.nextInt(100)];
    random.nextBytes(message);
    return message;
  }

  private boolean isAccepted(byte[] message, byte[] signature) {
    return Ed25519.verify(signature, 0, signer.key(), 0, message, 0, message.length);
  }
}
