package io.fencewire.policy;

import io.fencewire.peer.PeerId;
import io.fencewire.protocol.identity.SigningIdentity;
import io.fencewire.protocol.wire.Batch;
import io.fencewire.protocol.wire.ByteReader;
import io.fencewire.protocol.wire.ByteWriter;
import io.fencewire.protocol.wire.Bytes;
import io.fencewire.protocol.wire.WireException;
import org.jspecify.annotations.Nullable;

/**
 * An invitation key's signature over a node key, and the node's own signature over that. Batches
 * carry only the first part: their signature covers it.
 *
 * @param grant the invitation key and its signature
 * @param acceptance shows that the node uses this certificate. Anyone with the invitation can make
 *     a grant for any key
 */
public record MemberCertificate(Bytes grant, Bytes acceptance) {
  /** That of a node which the policy lists by its own key. */
  public static final MemberCertificate NONE = new MemberCertificate(
      Bytes.wrap(new byte[Batch.CERTIFICATE_SIZE]),
      Bytes.wrap(new byte[PolicyCodec.SIGNATURE_SIZE]));

  /** Certifies a node with an invitation's key. */
  public static MemberCertificate issue(
      PrivateNetwork network, SigningIdentity issuer, SigningIdentity node) {
    Bytes signature = issuer.sign(network.digest("member", node.peerId().toBytes()));
    byte[] grant = new ByteWriter(Batch.CERTIFICATE_SIZE)
        .bytes(issuer.peerId().toBytes())
        .bytes(signature)
        .toArray();
    return new MemberCertificate(Bytes.wrap(grant), node.sign(network.digest("accept", grant)));
  }

  /** The invitation key; null for {@link #NONE}. */
  public @Nullable PeerId issuer() {
    return equals(NONE) ? null : issuerOf(grant);
  }

  static PeerId issuerOf(Bytes grant) {
    return PeerId.of(grant.slice(0, PeerId.SIZE).unwrap());
  }

  static boolean isGranted(PrivateNetwork network, PeerId node, Bytes grant, SignatureCheck check) {
    return check.verify(
        issuerOf(grant),
        network.digest("member", node.toBytes()),
        grant.slice(PeerId.SIZE, grant.size()));
  }

  /** Whether both signatures are right for this node. */
  public boolean isAuthentic(PrivateNetwork network, PeerId node, SignatureCheck check) {
    return equals(NONE)
        || (isGranted(network, node, grant, check)
            && check.verify(node, network.digest("accept", grant.toArray()), acceptance));
  }

  /** Writes 160 bytes. */
  public void encode(ByteWriter out) {
    out.bytes(grant).bytes(acceptance);
  }

  /** Reads what {@link #encode} has written. */
  public static MemberCertificate decode(ByteReader in) throws WireException {
    return new MemberCertificate(
        in.bytes(Batch.CERTIFICATE_SIZE, "certificate"),
        in.bytes(PolicyCodec.SIGNATURE_SIZE, "acceptance"));
  }
}
