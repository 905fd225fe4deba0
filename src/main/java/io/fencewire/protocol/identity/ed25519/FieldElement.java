package io.fencewire.protocol.identity.ed25519;

import java.math.BigInteger;
import java.nio.ByteBuffer;
import java.nio.ByteOrder;

/**
 * A number modulo p = 2^255 - 19, in five signed limbs of 51 bits. It changes in place: a check
 * multiplies a thousand times, and would spend its time on new objects.
 *
 * <p>Sums and differences don't carry; products do. So the factors of a product may be sums and
 * differences of up to four products, whose limbs are then within 2^53 + 2^15 of zero. Those of the
 * product are within 2^51 + 2^13 again.
 */
final class FieldElement {
  static final BigInteger MODULUS = BigInteger.ONE.shiftLeft(255).subtract(BigInteger.valueOf(19));

  /** How many bytes, and how many limbs, one has. */
  static final int SIZE = 32;

  static final int LIMBS = 5;
  static final int LIMB_BITS = 51;
  static final long LIMB_MASK = (1L << LIMB_BITS) - 1;

  long limb0;
  long limb1;
  long limb2;
  long limb3;
  long limb4;

  static FieldElement of(BigInteger number) {
    BigInteger n = number.mod(MODULUS);
    FieldElement element = new FieldElement();
    element.set(
        n.longValue() & LIMB_MASK,
        n.shiftRight(LIMB_BITS).longValue() & LIMB_MASK,
        n.shiftRight(2 * LIMB_BITS).longValue() & LIMB_MASK,
        n.shiftRight(3 * LIMB_BITS).longValue() & LIMB_MASK,
        n.shiftRight(4 * LIMB_BITS).longValue());
    return element;
  }

  void set(long l0, long l1, long l2, long l3, long l4) {
    limb0 = l0;
    limb1 = l1;
    limb2 = l2;
    limb3 = l3;
    limb4 = l4;
  }

  void set(FieldElement x) {
    set(x.limb0, x.limb1, x.limb2, x.limb3, x.limb4);
  }

  void setSum(FieldElement x, FieldElement y) {
    set(
        x.limb0 + y.limb0,
        x.limb1 + y.limb1,
        x.limb2 + y.limb2,
        x.limb3 + y.limb3,
        x.limb4 + y.limb4);
  }

  void setDifference(FieldElement x, FieldElement y) {
    set(
        x.limb0 - y.limb0,
        x.limb1 - y.limb1,
        x.limb2 - y.limb2,
        x.limb3 - y.limb3,
        x.limb4 - y.limb4);
  }

  void setProduct(FieldElement x, FieldElement y) {
    setProduct(x, y.limb0, y.limb1, y.limb2, y.limb3, y.limb4);
  }

  /** The second factor is read from an array, where {@link #store} has put it. */
  void setProduct(FieldElement x, long[] from, int at) {
    setProduct(x, from[at], from[at + 1], from[at + 2], from[at + 3], from[at + 4]);
  }

  void store(long[] to, int at) {
    to[at] = limb0;
    to[at + 1] = limb1;
    to[at + 2] = limb2;
    to[at + 3] = limb3;
    to[at + 4] = limb4;
  }

  /**
   * Each limb of the product is a sum of five products of limbs; those that stand for 2^255 and more
   * come back in at the bottom, 19 times. Such a product has two parts, above and below its 51st
   * bit. The upper one is what {@link Math#multiplyHigh} says when the factors are first shifted by 5
   * and 8 bits, as 64 - 13 = 51. The lower ones are what is left when the upper ones are taken from
   * the plain sum: that fits in a long, so it doesn't matter that the plain sum did not.
   */
  private void setProduct(FieldElement x, long y0, long y1, long y2, long y3, long y4) {
    long x0 = x.limb0;
    long x1 = x.limb1;
    long x2 = x.limb2;
    long x3 = x.limb3;
    long x4 = x.limb4;
    long w1 = 19 * x1;
    long w2 = 19 * x2;
    long w3 = 19 * x3;
    long w4 = 19 * x4;
    long sum0 = x0 * y0 + w1 * y4 + w2 * y3 + w3 * y2 + w4 * y1;
    long sum1 = x0 * y1 + x1 * y0 + w2 * y4 + w3 * y3 + w4 * y2;
    long sum2 = x0 * y2 + x1 * y1 + x2 * y0 + w3 * y4 + w4 * y3;
    long sum3 = x0 * y3 + x1 * y2 + x2 * y1 + x3 * y0 + w4 * y4;
    long sum4 = x0 * y4 + x1 * y3 + x2 * y2 + x3 * y1 + x4 * y0;
    x0 <<= 5;
    x1 <<= 5;
    x2 <<= 5;
    x3 <<= 5;
    x4 <<= 5;
    w1 <<= 5;
    w2 <<= 5;
    w3 <<= 5;
    w4 <<= 5;
    long z0 = y0 << 8;
    long z1 = y1 << 8;
    long z2 = y2 << 8;
    long z3 = y3 << 8;
    long z4 = y4 << 8;
    long upper0 = Math.multiplyHigh(x0, z0)
        + Math.multiplyHigh(w1, z4)
        + Math.multiplyHigh(w2, z3)
        + Math.multiplyHigh(w3, z2)
        + Math.multiplyHigh(w4, z1);
    long upper1 = Math.multiplyHigh(x0, z1)
        + Math.multiplyHigh(x1, z0)
        + Math.multiplyHigh(w2, z4)
        + Math.multiplyHigh(w3, z3)
        + Math.multiplyHigh(w4, z2);
    long upper2 = Math.multiplyHigh(x0, z2)
        + Math.multiplyHigh(x1, z1)
        + Math.multiplyHigh(x2, z0)
        + Math.multiplyHigh(w3, z4)
        + Math.multiplyHigh(w4, z3);
    long upper3 = Math.multiplyHigh(x0, z3)
        + Math.multiplyHigh(x1, z2)
        + Math.multiplyHigh(x2, z1)
        + Math.multiplyHigh(x3, z0)
        + Math.multiplyHigh(w4, z4);
    long upper4 = Math.multiplyHigh(x0, z4)
        + Math.multiplyHigh(x1, z3)
        + Math.multiplyHigh(x2, z2)
        + Math.multiplyHigh(x3, z1)
        + Math.multiplyHigh(x4, z0);
    set(
        sum0 - (upper0 << LIMB_BITS) + 19 * upper4,
        sum1 - (upper1 << LIMB_BITS) + upper0,
        sum2 - (upper2 << LIMB_BITS) + upper1,
        sum3 - (upper3 << LIMB_BITS) + upper2,
        sum4 - (upper4 << LIMB_BITS) + upper3);
    carryAtOnce();
  }

  /** Each limb gives what it has above its 51 bits to the next one, the last one to the first. */
  private void carryAtOnce() {
    set(
        (limb0 & LIMB_MASK) + 19 * (limb4 >> LIMB_BITS),
        (limb1 & LIMB_MASK) + (limb0 >> LIMB_BITS),
        (limb2 & LIMB_MASK) + (limb1 >> LIMB_BITS),
        (limb3 & LIMB_MASK) + (limb2 >> LIMB_BITS),
        (limb4 & LIMB_MASK) + (limb3 >> LIMB_BITS));
  }

  /**
   * Carries from limb to limb, and not around: the number itself stays what it is, with all limbs
   * but the last from 0 to 2^51 - 1. So the last one has the sign.
   */
  void carry() {
    limb1 += limb0 >> LIMB_BITS;
    limb0 &= LIMB_MASK;
    limb2 += limb1 >> LIMB_BITS;
    limb1 &= LIMB_MASK;
    limb3 += limb2 >> LIMB_BITS;
    limb2 &= LIMB_MASK;
    limb4 += limb3 >> LIMB_BITS;
    limb3 &= LIMB_MASK;
  }

  /** Carries from limb to limb, and from the last one to the first. */
  void carryAround() {
    carry();
    limb0 += 19 * (limb4 >> LIMB_BITS);
    limb4 &= LIMB_MASK;
  }

  /** Makes it the one number from 0 to p - 1 that it stands for. */
  void reduce() {
    carryAround();
    carryAround(); // now from 0 to 2^255 - 1
    limb0 += 19;
    carryAround(); // with 19 more, what was p or more goes around, and p less comes back
    limb0 -= 19;
    carry();
  }

  /** The 32 bytes of RFC 8032, the lowest first; only for one that is reduced. */
  byte[] encode() {
    byte[] encoded = new byte[SIZE];
    ByteBuffer.wrap(encoded)
        .order(ByteOrder.LITTLE_ENDIAN)
        .putLong(limb0 | limb1 << 51)
        .putLong(limb1 >> 13 | limb2 << 38)
        .putLong(limb2 >> 26 | limb3 << 25)
        .putLong(limb3 >> 39 | limb4 << 12);
    return encoded;
  }
}
