package io.fencewire.protocol.identity.ed25519;

import static io.fencewire.protocol.identity.ed25519.FieldElement.LIMB_BITS;
import static io.fencewire.protocol.identity.ed25519.FieldElement.LIMB_MASK;
import static io.fencewire.protocol.identity.ed25519.FieldElement.MODULUS;
import static org.assertj.core.api.Assertions.assertThat;

import java.math.BigInteger;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.List;
import java.util.Random;
import org.junit.jupiter.api.Test;

/** The field against BigInteger, up to the largest limbs that it allows. */
class FieldElementTest {
  /** How far from zero a limb of a product may be, and one of a factor. */
  private static final long PRODUCT_LIMIT = (1L << LIMB_BITS) + (1L << 13);

  private static final long FACTOR_LIMIT = 4 * PRODUCT_LIMIT;

  private final Random random = new Random(20_261_222);

  @Test
  void aProductIsThatOfBigIntegerAndItsLimbsAreSmallAgain() {
    List<FieldElement> factors = elements(FACTOR_LIMIT);
    FieldElement product = new FieldElement();
    for (FieldElement x : factors) {
      for (FieldElement y : factors) {
        product.setProduct(x, y);
        assertThat(number(product))
            .as(() -> text(x) + " times " + text(y))
            .isEqualTo(number(x).multiply(number(y)).mod(MODULUS));
        assertThat(largest(product)).isLessThanOrEqualTo(PRODUCT_LIMIT);
      }
    }
  }

  @Test
  void aFactorMayBeItsOwnProduct() {
    for (FieldElement x : elements(FACTOR_LIMIT)) {
      BigInteger square = number(x).multiply(number(x)).mod(MODULUS);
      x.setProduct(x, x);
      assertThat(number(x)).isEqualTo(square);
    }
  }

  @Test
  void sumsAndDifferencesAreThoseOfBigInteger() {
    FieldElement result = new FieldElement();
    for (FieldElement x : elements(PRODUCT_LIMIT)) {
      for (FieldElement y : elements(PRODUCT_LIMIT)) {
        result.setSum(x, y);
        assertThat(number(result)).isEqualTo(number(x).add(number(y)).mod(MODULUS));
        result.setDifference(x, y);
        assertThat(number(result)).isEqualTo(number(x).subtract(number(y)).mod(MODULUS));
      }
    }
  }

  @Test
  void eachNumberIsWrittenInOneWay() {
    for (FieldElement x : elements(FACTOR_LIMIT)) {
      BigInteger number = number(x);
      String text = text(x);
      x.reduce();
      assertThat(OddSigner.number(x.encode())).as(text).isEqualTo(number);
      assertThat(limbs(x)).as(text).isEqualTo(limbs(FieldElement.of(number)));
    }
  }

  @Test
  void aNumberTimesItsInverseIsOne() {
    FieldElement inverse = new FieldElement();
    for (FieldElement x : elements(PRODUCT_LIMIT)) {
      if (number(x).signum() != 0) {
        ModularInverse.invert(inverse, x);
        assertThat(number(inverse))
            .as(() -> "1 / " + text(x))
            .isEqualTo(number(x).modInverse(MODULUS));
        assertThat(largest(inverse)).isLessThanOrEqualTo(PRODUCT_LIMIT);
      }
    }
  }

  /** With each limb at either limit; p and its neighbours, written in several ways; and any. */
  private List<FieldElement> elements(long limit) {
    List<FieldElement> elements = new ArrayList<>();
    for (int signs = 0; signs < 32; signs++) {
      long[] limbs = new long[FieldElement.LIMBS];
      for (int i = 0; i < limbs.length; i++) {
        limbs[i] = (signs >> i & 1) == 0 ? limit : -limit;
      }
      elements.add(element(limbs));
    }
    for (int i = -2; i < 22; i += 2) {
      elements.add(element(new long[] {i, 0, 0, 0, 0}));
      elements.add(
          element(new long[] {LIMB_MASK - 18 + i, LIMB_MASK, LIMB_MASK, LIMB_MASK, LIMB_MASK}));
    }
    for (int bit = 1; bit < 255; bit += 25) {
      elements.add(FieldElement.of(BigInteger.ONE.shiftLeft(bit)));
      elements.add(FieldElement.of(BigInteger.ONE.shiftLeft(bit).subtract(BigInteger.ONE)));
    }
    for (int i = 0; i < 25; i++) {
      long[] limbs = new long[FieldElement.LIMBS];
      for (int j = 0; j < limbs.length; j++) {
        limbs[j] = random.nextLong() % (limit + 1);
      }
      elements.add(element(limbs));
      elements.add(FieldElement.of(new BigInteger(255, random)));
    }
    return elements;
  }

  private static BigInteger number(FieldElement x) {
    BigInteger number = BigInteger.ZERO;
    long[] limbs = limbs(x);
    for (int i = limbs.length - 1; i >= 0; i--) {
      number = number.shiftLeft(LIMB_BITS).add(BigInteger.valueOf(limbs[i]));
    }
    return number.mod(MODULUS);
  }

  private static FieldElement element(long[] limbs) {
    FieldElement element = new FieldElement();
    element.set(limbs[0], limbs[1], limbs[2], limbs[3], limbs[4]);
    return element;
  }

  private static long[] limbs(FieldElement x) {
    long[] limbs = new long[FieldElement.LIMBS];
    x.store(limbs, 0);
    return limbs;
  }

  private static long largest(FieldElement x) {
    return Arrays.stream(limbs(x)).map(Math::abs).max().orElseThrow();
  }

  private static String text(FieldElement x) {
    return Arrays.toString(limbs(x));
  }
}
