package io.fencewire.protocol.identity.ed25519;

import java.math.BigInteger;
import org.bouncycastle.util.Arrays;

/**
 * A point of the curve -x² + y² = 1 + dx²y², as X, Y, Z and T with x = X / Z, y = Y / Z and xy = T /
 * Z. One formula adds any two points (Hisil, Wong, Carter, Dawson: "Twisted Edwards curves
 * revisited", 2008), and Z is never 0.
 */
final class Ed25519Point {
  private static final BigInteger P = FieldElement.MODULUS;
  private static final BigInteger D = BigInteger.valueOf(-121_665)
      .multiply(BigInteger.valueOf(121_666).modInverse(P))
      .mod(P);
  private static final BigInteger ROOT_OF_MINUS_ONE = BigInteger.TWO.modPow(P.shiftRight(2), P);
  private static final FieldElement D2 = FieldElement.of(D.shiftLeft(1));

  final FieldElement x = new FieldElement();
  final FieldElement y = new FieldElement();
  final FieldElement z = new FieldElement();
  private final FieldElement t = new FieldElement();

  // What a sum is made of; they keep nothing from one sum to the next.
  private final FieldElement a = new FieldElement();
  private final FieldElement b = new FieldElement();
  private final FieldElement c = new FieldElement();
  private final FieldElement d = new FieldElement();
  private final FieldElement e = new FieldElement();

  /** The neutral one: x = 0, y = 1. */
  Ed25519Point() {
    y.set(1, 0, 0, 0, 0);
    z.set(1, 0, 0, 0, 0);
  }

  private Ed25519Point(BigInteger affineX, BigInteger affineY) {
    x.set(FieldElement.of(affineX));
    y.set(FieldElement.of(affineY));
    z.set(1, 0, 0, 0, 0);
    t.setProduct(x, y);
  }

  /**
   * The point that RFC 8032 writes as these 32 bytes: y, the lowest byte first, and the last bit of
   * x at the very top.
   *
   * @throws IllegalArgumentException if there is none
   */
  static Ed25519Point decode(byte[] encoded) {
    BigInteger all = new BigInteger(1, Arrays.reverse(encoded));
    BigInteger y = all.clearBit(255);
    BigInteger yy = y.multiply(y);
    BigInteger xx = yy.subtract(BigInteger.ONE)
        .multiply(D.multiply(yy).add(BigInteger.ONE).modInverse(P))
        .mod(P);
    BigInteger x = xx.modPow(P.shiftRight(3).add(BigInteger.ONE), P); // this, or this * √-1
    if (!x.multiply(x).mod(P).equals(xx)) {
      x = x.multiply(ROOT_OF_MINUS_ONE).mod(P);
    }
    if (!x.multiply(x).mod(P).equals(xx)) {
      throw new IllegalArgumentException("the curve has no point with y = " + y);
    }
    return new Ed25519Point(x.testBit(0) == all.testBit(255) ? x : x.negate(), y);
  }

  /** The one way to write it that RFC 8032 allows. */
  byte[] encode() {
    ModularInverse.invert(a, z);
    b.setProduct(x, a);
    b.reduce();
    c.setProduct(y, a);
    c.reduce();
    byte[] encoded = c.encode();
    encoded[FieldElement.SIZE - 1] |= (byte) ((b.limb0 & 1) << 7);
    return encoded;
  }

  Ed25519Point negated() {
    Ed25519Point opposite = new Ed25519Point();
    FieldElement zero = new FieldElement();
    opposite.x.setDifference(zero, x);
    opposite.y.set(y);
    opposite.z.set(z);
    opposite.t.setDifference(zero, t);
    return opposite;
  }

  Ed25519Point plus(Ed25519Point other) {
    Ed25519Point sum = new Ed25519Point();
    sum.a.setDifference(y, x);
    sum.b.setDifference(other.y, other.x);
    sum.a.setProduct(sum.a, sum.b);
    sum.b.setSum(y, x);
    sum.c.setSum(other.y, other.x);
    sum.b.setProduct(sum.b, sum.c);
    sum.c.setProduct(t, other.t);
    sum.c.setProduct(sum.c, D2);
    sum.d.setProduct(z, other.z);
    sum.d.setSum(sum.d, sum.d);
    sum.finish();
    return sum;
  }

  /** Sets this one to its sum with a point that {@link #store} has stored, or with its opposite. */
  void add(long[] from, int at, boolean opposite) {
    int second = at + FieldElement.LIMBS;
    a.setDifference(y, x);
    a.setProduct(a, from, opposite ? at : second);
    b.setSum(y, x);
    b.setProduct(b, from, opposite ? second : at);
    c.setProduct(t, from, second + FieldElement.LIMBS);
    if (opposite) {
      c.set(-c.limb0, -c.limb1, -c.limb2, -c.limb3, -c.limb4);
    }
    d.setSum(z, z);
    finish();
  }

  /** Doubles this one. */
  void twice() {
    a.setProduct(x, x);
    b.setProduct(y, y);
    c.setProduct(z, z);
    e.setProduct(x, y);
    e.setSum(e, e);
    d.setDifference(b, a);
    b.setSum(b, a);
    a.setSum(c, c);
    a.setDifference(a, d);
    setCoordinates();
  }

  private void finish() {
    e.setDifference(b, a);
    b.setSum(b, a);
    a.setDifference(d, c);
    d.setSum(d, c);
    setCoordinates();
  }

  /** Sets x to e / d, and y to b / a. */
  private void setCoordinates() {
    x.setProduct(e, a);
    y.setProduct(d, b);
    t.setProduct(e, b);
    z.setProduct(a, d);
  }

  /**
   * Stores what a sum needs of it: y + x, y - x and 2dxy.
   *
   * @param oneByZ 1 / Z
   */
  void store(FieldElement oneByZ, long[] to, int at) {
    a.setSum(y, x);
    a.setProduct(a, oneByZ);
    a.store(to, at);
    b.setDifference(y, x);
    b.setProduct(b, oneByZ);
    b.store(to, at + FieldElement.LIMBS);
    c.setProduct(t, oneByZ);
    c.setProduct(c, D2);
    c.store(to, at + 2 * FieldElement.LIMBS);
  }
}
