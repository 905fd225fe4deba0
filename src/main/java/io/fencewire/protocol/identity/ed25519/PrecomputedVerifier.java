package io.fencewire.protocol.identity.ed25519;

import java.math.BigInteger;
import java.security.MessageDigest;
import java.security.NoSuchAlgorithmException;
import java.util.Arrays;
import org.bouncycastle.util.BigIntegers;

/** Confirms signatures of one public key; 61 KB large. Several threads may use it at once. */
final class PrecomputedVerifier {
  private static final int HALF = 32;

  /** The order of the group that the base point generates. */
  private static final BigInteger ORDER =
      BigInteger.ONE.shiftLeft(252).add(new BigInteger("27742317777372353535851937790883648493"));

  private static final PointMultiples BASE = new PointMultiples(Ed25519Point.decode(base()), 8);

  private final byte[] key;
  private final PointMultiples minusKey;

  /**
   * Takes half a millisecond; the first one in a JVM takes some more.
   *
   * @param key one that Bouncy Castle finds valid: canonical, and in the group of the base point
   */
  PrecomputedVerifier(byte[] key) {
    this.key = key.clone();
    this.minusKey = new PointMultiples(Ed25519Point.decode(key).negated(), 4);
  }

  /**
   * Whether the signature's R is, byte for byte, S times the base point minus the hash times the key.
   * Bouncy Castle accepts each of these. It also accepts an R that differs by a point of small order,
   * which only a signer that knows its key can make: so a no is not the last word.
   *
   * @param signature 64 bytes
   */
  boolean confirms(byte[] message, byte[] signature) {
    byte[] s = Arrays.copyOfRange(signature, HALF, 2 * HALF);
    if (number(s).compareTo(ORDER) >= 0) {
      return false;
    }
    Ed25519Point r = new Ed25519Point();
    BASE.addTo(r, s);
    minusKey.addTo(r, hash(message, signature));
    return Arrays.equals(r.encode(), 0, HALF, signature, 0, HALF);
  }

  private byte[] hash(byte[] message, byte[] signature) {
    try {
      MessageDigest digest = MessageDigest.getInstance("SHA-512");
      digest.update(signature, 0, HALF);
      digest.update(key);
      digest.update(message);
      return bytes(number(digest.digest()).mod(ORDER));
    } catch (NoSuchAlgorithmException e) {
      throw new IllegalStateException("this Java platform has no SHA-512", e);
    }
  }

  private static BigInteger number(byte[] lowestFirst) {
    return new BigInteger(1, org.bouncycastle.util.Arrays.reverse(lowestFirst));
  }

  private static byte[] bytes(BigInteger number) {
    return org.bouncycastle.util.Arrays.reverse(BigIntegers.asUnsignedByteArray(HALF, number));
  }

  /** As RFC 8032 writes it: y is 4/5, and x is even. */
  private static byte[] base() {
    byte[] base = new byte[HALF];
    Arrays.fill(base, (byte) 0x66);
    base[0] = 0x58;
    return base;
  }
}
