package io.fencewire.protocol.identity;

import io.fencewire.common.BoundedMap;
import io.fencewire.peer.PeerId;
import io.fencewire.protocol.identity.ed25519.SignatureVerifierCache;
import io.fencewire.protocol.wire.Bytes;
import org.bouncycastle.math.ec.rfc8032.Ed25519;
import org.bouncycastle.math.ec.rfc8032.Ed25519.PublicPoint;
import org.jspecify.annotations.Nullable;

/** An Ed25519 key pair (RFC 8032), whose public key is the identity. */
public final class Ed25519Identity implements SigningIdentity {
  /** How a key file has it: {@code fencewire-ed25519} and the seed in 64 hexadecimal digits. */
  public static final KeyFormat KEY_FORM = new Ed25519KeyFormat();

  /** Length of the seed that the whole key pair follows from, in bytes. */
  public static final int SEED_SIZE = Ed25519.SECRET_KEY_SIZE;

  /** The checked keys of signers, for all nodes of the JVM. Each takes about 300 bytes. */
  private static final BoundedMap<PeerId, PublicPoint> POINTS = new BoundedMap<>(4_096, true);

  /** For all nodes of the JVM: most of their messages are by the same authors. */
  private static final SignatureVerifierCache FREQUENT_SIGNERS = new SignatureVerifierCache();

  private static volatile @Nullable Ed25519Accelerator accelerator;

  private final byte[] seed;
  private final byte[] publicKey = new byte[Ed25519.PUBLIC_KEY_SIZE];
  private final PeerId peerId;
  private volatile Ed25519Accelerator.@Nullable Signer fastSigner;

  private Ed25519Identity(byte[] seed) {
    this.seed = seed;
    Ed25519.generatePublicKey(seed, 0, publicKey, 0);
    this.peerId = PeerId.of(publicKey);
  }

  /**
   * The key pair of this seed (RFC 8032 calls it the private key).
   *
   * @throws IllegalArgumentException if it has not exactly {@value #SEED_SIZE} bytes
   */
  public static Ed25519Identity fromSeed(byte[] seed) {
    if (seed.length != SEED_SIZE) {
      throw new IllegalArgumentException(
          "an Ed25519 seed must have " + SEED_SIZE + " bytes, not " + seed.length);
    }
    return new Ed25519Identity(seed.clone());
  }

  /** Lets the caches of keys grow with the number of signers, as far as a heap of this size allows. */
  public static void fitHeap(long heapBytes) {
    int tables = FREQUENT_SIGNERS.fitHeap(heapBytes);
    synchronized (POINTS) {
      POINTS.growTo(2 * tables);
    }
  }

  /** Sets the accelerator for all identities of the JVM. */
  static void accelerate(@Nullable Ed25519Accelerator loaded) {
    accelerator = loaded;
  }

  /** A copy of the private half, for TLS in this room. */
  byte[] seed() {
    return seed.clone();
  }

  @Override
  public PeerId peerId() {
    return peerId;
  }

  @Override
  public Bytes sign(byte[] message) {
    byte[] signature = signFast(message);
    if (signature == null) {
      signature = new byte[Ed25519.SIGNATURE_SIZE];
      Ed25519.sign(seed, 0, publicKey, 0, message, 0, message.length, signature, 0);
    }
    return Bytes.wrap(signature);
  }

  private byte @Nullable [] signFast(byte[] message) {
    Ed25519Accelerator fast = accelerator;
    if (fast == null) {
      return null;
    }
    Ed25519Accelerator.Signer signer = fastSigner;
    if (signer == null) {
      signer = fast.signer(seed);
      fastSigner = signer;
    }
    return signer.sign(message);
  }

  /**
   * Strict: besides a wrong signature it refuses a public key that is not canonical or does not lie
   * in the subgroup of prime order (with such a key one signature can fit many messages, and one
   * seed many identities), and an S that is not below the order of that subgroup.
   */
  @Override
  public boolean verify(PeerId signer, byte[] message, Bytes signature) {
    if (signature.size() != Ed25519.SIGNATURE_SIZE) {
      return false;
    }
    byte[] signed = signature.toArray();
    if (FREQUENT_SIGNERS.confirms(signer, message, signed)) {
      return true;
    }
    PublicPoint point = point(signer);
    if (point == null) { // before the accelerator, which takes keys of any order
      return false;
    }
    Ed25519Accelerator fast = accelerator;
    boolean isConfirmed = fast != null && fast.confirms(signer.toBytes(), message, signed);
    if (!isConfirmed && !Ed25519.verify(signed, 0, point, message, 0, message.length)) {
      return false;
    }
    if (!signer.equals(peerId)) { // ours are checked by a node that warms up, and hardly after that
      FREQUENT_SIGNERS.noteGenuine(signer);
    }
    return true;
  }

  /**
   * The key of a signer, which is checked once and remembered: the check costs as much as a
   * signature.
   */
  private static @Nullable PublicPoint point(PeerId signer) {
    synchronized (POINTS) {
      PublicPoint known = POINTS.get(signer);
      if (known != null) {
        return known;
      }
    }
    PublicPoint point = Ed25519.validatePublicKeyFullExport(signer.toBytes(), 0);
    if (point != null) {
      synchronized (POINTS) {
        POINTS.put(signer, point);
      }
    }
    return point;
  }

  /** The public half only: this text may end up in a log. */
  @Override
  public String toString() {
    return "ed25519:" + peerId;
  }
}
