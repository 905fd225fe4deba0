package io.fencewire.policy;

import io.fencewire.peer.PeerId;
import io.fencewire.protocol.wire.Batch;
import io.fencewire.protocol.wire.ByteReader;
import io.fencewire.protocol.wire.ByteWriter;
import io.fencewire.protocol.wire.WireException;

/**
 * A node of a private network, as it presents itself in a handshake.
 *
 * @param isReplica whether it stores messages on disk. That claim is unsigned
 */
public record MemberNode(PeerId identity, MemberCertificate certificate, boolean isReplica) {
  /** Whether its certificate is an enroller's. */
  public boolean isEnrolled() {
    return certificate.grant().size() > Batch.CERTIFICATE_SIZE;
  }

  /** Writes all but the identity. */
  public void encodeClaims(ByteWriter out) {
    certificate.encode(isReplica, out);
  }

  /** Reads what {@link #encodeClaims} has written. */
  public static MemberNode decodeClaims(PeerId identity, ByteReader in) throws WireException {
    return MemberCertificate.decode(identity, in);
  }

  /** Writes 193 bytes, and the naming of an enroller's grant. */
  public void encode(ByteWriter out) {
    encodeClaims(out.bytes(identity.toBytes()));
  }

  /** Reads what {@link #encode} has written. */
  public static MemberNode decode(ByteReader in) throws WireException {
    return decodeClaims(PolicyCodec.key(in), in);
  }
}
