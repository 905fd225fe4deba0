package io.fencewire.protocol.identity.aleo;

import java.util.List;

/**
 * The public key that checks an account's signatures: two points, from which its address follows.
 * Each signature carries it.
 */
final class ComputeKey {
  /** Length of an encoded key, in bytes. */
  static final int SIZE = 2 * AleoFieldElement.SIZE;

  private final AleoPoint signing;
  private final AleoFieldElement signingX;
  private final AleoFieldElement randomizerX;
  private final AleoPoint address;

  private ComputeKey(
      AleoPoint signing,
      AleoFieldElement signingX,
      AleoPoint randomizer,
      AleoFieldElement randomizerX) {
    this.signing = signing;
    this.signingX = signingX;
    this.randomizerX = randomizerX;
    AleoScalar prf = PoseidonHash.RATE_4.hashToScalar(List.of(signingX, randomizerX));
    this.address = signing.plus(randomizer).plus(GeneratorTable.times(prf));
  }

  /** The key with these two points, pk_sig and pr_sig. */
  static ComputeKey of(AleoPoint signing, AleoPoint randomizer) {
    return new ComputeKey(signing, signing.affineX(), randomizer, randomizer.affineX());
  }

  /**
   * Reads 64 bytes from an offset.
   *
   * @throws EncodingException if they are not the x-coordinates of two points of prime order
   */
  static ComputeKey decode(byte[] bytes, int offset) throws EncodingException {
    AleoFieldElement signingX = AleoFieldElement.decode(bytes, offset);
    AleoFieldElement randomizerX = AleoFieldElement.decode(bytes, offset + AleoFieldElement.SIZE);
    return new ComputeKey(
        AleoPoint.decode(signingX), signingX, AleoPoint.decode(randomizerX), randomizerX);
  }

  /** The x-coordinates of both points. */
  byte[] encode() {
    byte[] bytes = new byte[SIZE];
    System.arraycopy(signingX.encode(), 0, bytes, 0, AleoFieldElement.SIZE);
    System.arraycopy(randomizerX.encode(), 0, bytes, AleoFieldElement.SIZE, AleoFieldElement.SIZE);
    return bytes;
  }

  /** The address that follows from the key. */
  AleoAddress address() {
    return AleoAddress.of(address);
  }

  /** Whether that address is this one; cheaper than to work it out. */
  boolean belongsTo(AleoAddress other) {
    return address.hasX(other.x());
  }

  /** The point of which the account knows the secret that signs. */
  AleoPoint signing() {
    return signing;
  }

  AleoFieldElement signingX() {
    return signingX;
  }

  AleoFieldElement randomizerX() {
    return randomizerX;
  }
}
