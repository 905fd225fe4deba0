package io.fencewire.policy;

import io.fencewire.peer.PeerId;
import io.fencewire.protocol.identity.SigningIdentity;
import io.fencewire.protocol.wire.Batch;
import io.fencewire.protocol.wire.ByteReader;
import io.fencewire.protocol.wire.ByteWriter;
import io.fencewire.protocol.wire.Bytes;
import io.fencewire.protocol.wire.Issuer;
import io.fencewire.protocol.wire.WireException;
import org.jspecify.annotations.Nullable;

/**
 * An invitation's or an enroller's signature over a node key, and the node's own signature over that. Batches
 * carry only the first part: their signature covers it.
 *
 * @param grant the issuer's key, its signature, and an enroller's {@link Issuer#naming}
 * @param acceptance shows that the node uses this certificate. Anyone with the invitation can make
 *     a grant for any key
 */
public record MemberCertificate(Bytes grant, Bytes acceptance) {
  private static final int REPLICA = 1;
  private static final int NAMED = 2;

  /** That of a node which the policy lists by its own key. */
  public static final MemberCertificate NONE = new MemberCertificate(
      Bytes.wrap(new byte[Batch.CERTIFICATE_SIZE]),
      Bytes.wrap(new byte[PolicyCodec.SIGNATURE_SIZE]));

  /** Certifies a node with an invitation's key. */
  public static MemberCertificate issue(
      PrivateNetwork network, SigningIdentity issuer, SigningIdentity node) {
    return accept(network, grant(network, issuer, Issuer.of(issuer.peerId()), node.peerId()), node);
  }

  /** Signs the first part for a node. */
  public static Bytes grant(
      PrivateNetwork network, SigningIdentity key, Issuer issuer, PeerId node) {
    return Bytes.wrap(new ByteWriter(Batch.CERTIFICATE_SIZE)
        .bytes(key.peerId().toBytes())
        .bytes(key.sign(digest(network, issuer, node)))
        .bytes(issuer.naming())
        .toArray());
  }

  /** Adds the node's own signature to its grant. */
  public static MemberCertificate accept(
      PrivateNetwork network, Bytes grant, SigningIdentity node) {
    return new MemberCertificate(grant, node.sign(network.digest("accept", grant.toArray())));
  }

  /** What the issuer signs. A seal lists these hashes. */
  public static byte[] digest(PrivateNetwork network, Issuer issuer, PeerId node) {
    return issuer.isNamed()
        ? network.digest(
            "named member",
            new ByteWriter(128)
                .bytes(node.toBytes())
                .bytes(Issuer.toBytes(issuer))
                .toArray())
        : network.digest("member", node.toBytes());
  }

  /** What it says; null for {@link #NONE}. */
  public @Nullable Issuer issuer() {
    return equals(NONE) ? null : issuerOf(grant);
  }

  /** The grant has been decoded before, or was made here. */
  static Issuer issuerOf(Bytes grant) {
    try {
      return Batch.issuerOf(ByteReader.of(grant));
    } catch (WireException malformed) {
      throw new IllegalArgumentException(malformed);
    }
  }

  /** Whether the issuer's signature in a well-formed grant is right for this node. */
  public static boolean isGranted(
      PrivateNetwork network, PeerId node, Bytes grant, SignatureCheck check) {
    Issuer issuer = issuerOf(grant);
    return check.verify(
        issuer.key(),
        digest(network, issuer, node),
        grant.slice(PeerId.SIZE, Batch.CERTIFICATE_SIZE));
  }

  /** Whether both signatures are right for this node. */
  public boolean isAuthentic(PrivateNetwork network, PeerId node, SignatureCheck check) {
    return equals(NONE)
        || (isGranted(network, node, grant, check)
            && check.verify(node, network.digest("accept", grant.toArray()), acceptance));
  }

  /** Writes 160 bytes, a byte of flags, and the naming of an enroller's grant. */
  void encode(boolean isReplica, ByteWriter out) {
    Bytes naming = grant.slice(Batch.CERTIFICATE_SIZE, grant.size());
    out.bytes(grant.slice(0, Batch.CERTIFICATE_SIZE))
        .bytes(acceptance)
        .u8((isReplica ? REPLICA : 0) | (naming.size() > 0 ? NAMED : 0))
        .bytes(naming);
  }

  /** Reads what {@link #encode} has written. */
  static MemberNode decode(PeerId node, ByteReader in) throws WireException {
    Bytes signed = in.bytes(Batch.CERTIFICATE_SIZE, "certificate");
    Bytes acceptance = in.bytes(PolicyCodec.SIGNATURE_SIZE, "acceptance");
    int flags = in.u8("flags");
    if (flags > (REPLICA | NAMED)) {
      throw new WireException("a certificate has the unknown flags " + flags);
    }
    ByteWriter grant = new ByteWriter(Batch.CERTIFICATE_SIZE).bytes(signed);
    if ((flags & NAMED) != 0) {
      grant.bytes(Issuer.readNaming(issuerOf(signed).key(), in).naming());
    }
    return new MemberNode(
        node,
        new MemberCertificate(Bytes.wrap(grant.toArray()), acceptance),
        (flags & REPLICA) != 0);
  }
}
