package io.fencewire.protocol.identity.aleo;

import io.fencewire.protocol.wire.Bytes;
import java.util.ArrayList;
import java.util.List;

/** A Schnorr signature over a message, with the compute key that checks it: 128 bytes. */
public final class AleoSignature {
  /** Length of an encoded signature, in bytes. */
  public static final int SIZE = 2 * AleoScalar.SIZE + ComputeKey.SIZE;

  private final AleoScalar challenge;
  private final AleoScalar response;
  private final ComputeKey key;

  private AleoSignature(AleoScalar challenge, AleoScalar response, ComputeKey key) {
    this.challenge = challenge;
    this.response = response;
    this.key = key;
  }

  /**
   * Signs. Somebody who learns the nonce, or sees two signatures with one nonce, knows the secret.
   *
   * @throws IllegalArgumentException if the message is too long
   */
  static AleoSignature make(AleoAccount account, byte[] message, AleoScalar nonce) {
    if (!MessageFields.areFew(message)) {
      throw new IllegalArgumentException("a message of " + message.length
          + " bytes is too long: the limit is " + MessageFields.COUNT_MAX + " field elements");
    }
    AleoFieldElement commitment = GeneratorTable.times(nonce).affineX();
    ComputeKey key = account.computeKey();
    AleoScalar challenge = challenge(commitment, key, account.address(), message);
    return new AleoSignature(challenge, nonce.minus(challenge.times(account.signingSecret())), key);
  }

  /**
   * Reads the first 128 bytes; what follows is ignored, as snarkVM does. What costs little is
   * looked at first.
   *
   * @throws EncodingException if there are fewer, or they are not two scalars and two points
   */
  public static AleoSignature decode(byte[] bytes) throws EncodingException {
    if (bytes.length < SIZE) {
      throw new EncodingException("a signature must have " + SIZE + " bytes, not " + bytes.length);
    }
    return new AleoSignature(
        AleoScalar.decode(bytes, 0),
        AleoScalar.decode(bytes, AleoScalar.SIZE),
        ComputeKey.decode(bytes, 2 * AleoScalar.SIZE));
  }

  /** The 128 bytes. */
  public Bytes encode() {
    byte[] bytes = new byte[SIZE];
    System.arraycopy(challenge.encode(), 0, bytes, 0, AleoScalar.SIZE);
    System.arraycopy(response.encode(), 0, bytes, AleoScalar.SIZE, AleoScalar.SIZE);
    System.arraycopy(key.encode(), 0, bytes, 2 * AleoScalar.SIZE, ComputeKey.SIZE);
    return Bytes.wrap(bytes);
  }

  /**
   * Whether the account with this address made it over this message. As in every implementation,
   * the same signature is valid for some messages that differ in zero bytes at the end.
   */
  public boolean isValid(AleoAddress signer, byte[] message) {
    if (!MessageFields.areFew(message) || !key.belongsTo(signer)) {
      return false;
    }
    AleoPoint commitment = GeneratorTable.times(response).plus(key.signing().times(challenge));
    return challenge(commitment.affineX(), key, signer, message).equals(challenge);
  }

  private static AleoScalar challenge(
      AleoFieldElement commitment, ComputeKey key, AleoAddress signer, byte[] message) {
    List<AleoFieldElement> inputs =
        new ArrayList<>(List.of(commitment, key.signingX(), key.randomizerX(), signer.x()));
    inputs.addAll(MessageFields.of(message));
    return PoseidonHash.RATE_8.hashToScalar(inputs);
  }
}
