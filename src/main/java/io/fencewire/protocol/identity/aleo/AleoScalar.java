package io.fencewire.protocol.identity.aleo;

import java.math.BigInteger;
import java.security.SecureRandom;

/**
 * An integer modulo {@link #MODULUS}, the prime order of the group that accounts live in. Its
 * arithmetic is that of BigInteger, whose time depends on the values.
 *
 * @param value from 0 to below the modulus
 */
record AleoScalar(BigInteger value) {
  /** The prime r. */
  static final BigInteger MODULUS = new BigInteger(
      "2111115437357092606062206234695386632838870926408408195193685246394721360383");

  /** Length of an encoded scalar, in bytes. */
  static final int SIZE = 32;

  /** How many bits a hash is cut to, so that it is below the modulus. */
  private static final int HASH_BITS = MODULUS.bitLength() - 1;

  /** Checks the range. */
  AleoScalar {
    if (value.signum() < 0 || value.compareTo(MODULUS) >= 0) {
      throw new IllegalArgumentException("a scalar must be at least 0 and below " + MODULUS);
    }
  }

  /** One of all scalars, each as likely as the others. */
  static AleoScalar random(SecureRandom random) {
    return new AleoScalar(UniformSampler.below(MODULUS, random));
  }

  /** The lowest 250 bits of a field element: cut, not reduced. */
  static AleoScalar cut(AleoFieldElement hash) {
    BigInteger mask = BigInteger.ONE.shiftLeft(HASH_BITS).subtract(BigInteger.ONE);
    return new AleoScalar(hash.toBigInteger().and(mask));
  }

  /**
   * Reads 32 bytes from an offset, the lowest first.
   *
   * @throws EncodingException if the number is not below the modulus
   */
  static AleoScalar decode(byte[] bytes, int offset) throws EncodingException {
    BigInteger value = LittleEndian.decode(bytes, offset, SIZE);
    if (value.compareTo(MODULUS) >= 0) {
      throw new EncodingException("a scalar is not below " + MODULUS);
    }
    return new AleoScalar(value);
  }

  /** The number in 32 bytes, the lowest first. */
  byte[] encode() {
    return LittleEndian.encode(value, SIZE);
  }

  AleoScalar minus(AleoScalar other) {
    return new AleoScalar(value.subtract(other.value).mod(MODULUS));
  }

  AleoScalar times(AleoScalar other) {
    return new AleoScalar(value.multiply(other.value).mod(MODULUS));
  }

  /** Says nothing about the value: most scalars are secret. */
  @Override
  public String toString() {
    return "a scalar";
  }
}
