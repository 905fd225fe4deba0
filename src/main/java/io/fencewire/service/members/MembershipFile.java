package io.fencewire.service.members;

import io.fencewire.peer.DialTarget;
import io.fencewire.policy.Invitation;
import io.fencewire.policy.MemberNode;
import io.fencewire.policy.PolicyVersion;
import io.fencewire.policy.PrivateNetwork;
import io.fencewire.protocol.wire.ByteReader;
import io.fencewire.protocol.wire.ByteWriter;
import io.fencewire.protocol.wire.Bytes;
import io.fencewire.protocol.wire.StateFileCodec;
import io.fencewire.protocol.wire.WireException;
import java.util.List;

/**
 * The content of the file {@code membership}. It has no secret. docs/internals/formats.md has the format.
 *
 * @param self in an owner's folder, the owner key without a certificate
 * @param lowest no older policy is taken
 * @param policy empty if none has arrived
 */
public record MembershipFile(
    PrivateNetwork network,
    List<DialTarget> addresses,
    MemberNode self,
    PolicyVersion lowest,
    Bytes policy) {
  /** The file's name. */
  public static final String NAME = "membership";

  private static final String HEAD = "fwmember";

  byte[] encode() {
    ByteWriter out = StateFileCodec.begin(HEAD);
    network.encode(out);
    Invitation.encodeAddresses(addresses, out);
    self.encode(out);
    lowest.encode(out);
    return StateFileCodec.finish(out.bytes(policy));
  }

  static MembershipFile decode(byte[] bytes) throws WireException {
    return decode(StateFileCodec.open(bytes, HEAD));
  }

  /** Ignores the header and the checksum, so no field can be trusted. */
  static MembershipFile decodeUnchecked(byte[] bytes) throws WireException {
    ByteReader in = new ByteReader(bytes, 0, Math.max(0, bytes.length - Integer.BYTES));
    in.part(StateFileCodec.HEADER_SIZE, "header");
    return decode(in);
  }

  private static MembershipFile decode(ByteReader in) throws WireException {
    return new MembershipFile(
        PrivateNetwork.decode(in),
        Invitation.decodeAddresses(in),
        MemberNode.decode(in),
        PolicyVersion.decode(in),
        in.bytes(in.remaining(), "policy"));
  }

  MembershipFile with(Bytes other) {
    return new MembershipFile(network, addresses, self, lowest, other);
  }
}
