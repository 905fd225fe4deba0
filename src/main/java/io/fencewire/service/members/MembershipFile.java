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
 * @param hasFormerGrant whether an enroller has replaced an earlier grant of this node
 */
public record MembershipFile(
    PrivateNetwork network,
    List<DialTarget> addresses,
    MemberNode self,
    PolicyVersion lowest,
    Bytes policy,
    boolean hasFormerGrant) {
  /** The file's name. */
  public static final String NAME = "membership";

  private static final String HEAD = "fwmember";

  /** It stands before the policy, whose first byte is a small format number. */
  private static final int FORMER_GRANT = 255;

  MembershipFile(
      PrivateNetwork network,
      List<DialTarget> addresses,
      MemberNode self,
      PolicyVersion lowest,
      Bytes policy) {
    this(network, addresses, self, lowest, policy, false);
  }

  byte[] encode() {
    ByteWriter out = StateFileCodec.begin(HEAD);
    network.encode(out);
    Invitation.encodeAddresses(addresses, out);
    self.encode(out);
    lowest.encode(out);
    return StateFileCodec.finish((hasFormerGrant ? out.u8(FORMER_GRANT) : out).bytes(policy));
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
    PrivateNetwork network = PrivateNetwork.decode(in);
    List<DialTarget> addresses = Invitation.decodeAddresses(in);
    MemberNode self = MemberNode.decode(in);
    PolicyVersion lowest = PolicyVersion.decode(in);
    Bytes rest = in.bytes(in.remaining(), "policy");
    boolean hasFormerGrant = rest.size() > 0 && ByteReader.of(rest).u8("mark") == FORMER_GRANT;
    return new MembershipFile(
        network,
        addresses,
        self,
        lowest,
        rest.slice(hasFormerGrant ? 1 : 0, rest.size()),
        hasFormerGrant);
  }

  MembershipFile with(Bytes other) {
    return new MembershipFile(network, addresses, self, lowest, other, hasFormerGrant);
  }
}
