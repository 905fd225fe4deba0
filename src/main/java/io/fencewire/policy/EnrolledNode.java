package io.fencewire.policy;

import io.fencewire.peer.PeerId;
import io.fencewire.protocol.wire.ByteReader;
import io.fencewire.protocol.wire.ByteWriter;
import io.fencewire.protocol.wire.Bytes;
import io.fencewire.protocol.wire.Issuer;
import io.fencewire.protocol.wire.WireException;
import java.nio.ByteBuffer;
import java.util.ArrayList;
import java.util.List;

/** A node and what its enroller's grant says. */
public record EnrolledNode(PeerId identity, Issuer grant) {
  /** Where a {@link #serialKey} has the serial. */
  static final int SERIAL_AT = PeerId.SIZE - Integer.BYTES;

  /** What a seal lists of it. */
  public Bytes digest(PrivateNetwork network) {
    return Bytes.wrap(MemberCertificate.digest(network, grant, identity));
  }

  /** Stands for its serial where the owner's history keeps keys: the start of its enroller's key, and the serial. */
  public PeerId serialKey() {
    return serialKey(grant.key(), (int) grant.serial());
  }

  static PeerId serialKey(PeerId enroller, int serial) {
    return PeerId.of(
        ByteBuffer.wrap(enroller.toBytes().clone()).putInt(SERIAL_AT, serial).array());
  }

  /** Writes nodes one after the other. */
  public static void encode(List<EnrolledNode> nodes, ByteWriter out) {
    nodes.forEach(node -> out.bytes(node.identity.toBytes()).bytes(Issuer.toBytes(node.grant)));
  }

  /** Reads nodes up to the end. */
  public static List<EnrolledNode> decode(ByteReader in) throws WireException {
    List<EnrolledNode> nodes = new ArrayList<>();
    while (in.remaining() > 0) {
      nodes.add(new EnrolledNode(PolicyCodec.key(in), Issuer.readNaming(PolicyCodec.key(in), in)));
    }
    return nodes;
  }
}
