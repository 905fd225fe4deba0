package io.fencewire.protocol.identity.ed25519;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import java.math.BigInteger;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.List;
import java.util.Random;
import org.bouncycastle.math.ec.rfc8032.Ed25519;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/** Points and their multiples, against doubling and adding. */
class PointMultiplesTest {
  private final Random random = new Random(8);

  @ParameterizedTest
  @ValueSource(ints = {6, 12})
  void aMultipleIsThatOfDoublingAndAdding(int teeth) {
    Ed25519Point point = OddSigner.times(OddSigner.base(), new BigInteger(252, random));
    PointMultiples multiples = new PointMultiples(point, teeth);
    PointMultiples base = new PointMultiples(OddSigner.base(), 6);
    for (BigInteger factor : factors()) {
      BigInteger other = new BigInteger(253, random);
      Ed25519Point product = PointMultiples.sum(factor, multiples, other, base);
      assertThat(product.encode())
          .as("times %s", factor.toString(16))
          .isEqualTo(OddSigner.times(point, factor)
              .plus(OddSigner.times(OddSigner.base(), other))
              .encode());
    }
  }

  @Test
  void theOrderTimesTheBasePointIsNeutral() {
    PointMultiples base = new PointMultiples(OddSigner.base(), 6);
    Ed25519Point product = PointMultiples.sum(OddSigner.ORDER, base, BigInteger.ZERO, base);
    assertThat(product.encode()).isEqualTo(new Ed25519Point().encode());
  }

  @Test
  void aPointAndItsOppositeAreNeutral() {
    Ed25519Point point = OddSigner.times(OddSigner.base(), new BigInteger(252, random));
    assertThat(point.plus(point.negated()).encode()).isEqualTo(new Ed25519Point().encode());
  }

  @Test
  void aKeyIsReadAndWritten() {
    for (int i = 0; i < 200; i++) {
      byte[] seed = new byte[Ed25519.SECRET_KEY_SIZE];
      random.nextBytes(seed);
      byte[] key = new byte[Ed25519.PUBLIC_KEY_SIZE];
      Ed25519.generatePublicKey(seed, 0, key, 0);
      assertThat(Ed25519Point.decode(key).encode()).isEqualTo(key);
    }
  }

  @Test
  void whatIsNoPointIsRefused() {
    assertThatThrownBy(() -> Ed25519Point.decode(OddSigner.bytes(BigInteger.TWO)))
        .isInstanceOf(IllegalArgumentException.class)
        .hasMessage("the curve has no point with y = 2");
  }

  /** The smallest and the largest; such with the same digit everywhere; and any. */
  private List<BigInteger> factors() {
    List<BigInteger> factors = new ArrayList<>();
    for (int i = 0; i < 20; i++) {
      factors.add(BigInteger.valueOf(i));
      factors.add(OddSigner.ORDER.subtract(BigInteger.valueOf(i + 1)));
      factors.add(new BigInteger(253, random));
    }
    for (int digit : new int[] {0x77, 0x78, 0x7f, 0x80, 0x81, 0x87, 0x88, 0x89, 0xf8, 0xff}) {
      byte[] digits = new byte[32];
      Arrays.fill(digits, (byte) digit);
      digits[31] = 0x0f;
      factors.add(OddSigner.number(digits));
    }
    return factors;
  }
}
