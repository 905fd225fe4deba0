package io.fencewire.protocol.wire;

import io.fencewire.peer.NodeType;
import io.fencewire.peer.PeerId;

/**
 * The first message of each side of the challenge handshake.
 *
 * @param version the message version (u32)
 * @param listenPort the sender's listen port; 0 for none
 * @param nodeType the sender's claimed node type
 * @param address the sender's claimed identity; authenticated by its {@link ChallengeResponse}
 * @param nonce to be signed by the other side
 */
public record ChallengeRequest(
    long version, int listenPort, NodeType nodeType, PeerId address, long nonce)
    implements WireMessage {
  /** Newer nodes of snarkOS append the revision they were built from: 40 bytes of ASCII. */
  private static final int REVISION = 40;

  /** Checks the ranges. */
  public ChallengeRequest {
    FieldRangeCheck.u32(version, "version");
    FieldRangeCheck.u16(listenPort, "listener port");
  }

  @Override
  public void encode(ByteWriter out) {
    out.u32(version).u16(listenPort).constant(nodeType);
    out.bytes(address.toBytes()).u64(nonce);
  }

  static ChallengeRequest decode(ByteReader in) throws WireException {
    ChallengeRequest request = new ChallengeRequest(
        in.u32("version"),
        in.u16("listener port"),
        in.constant(NodeType.values(), "node type"),
        PeerId.of(in.array(PeerId.SIZE, "address")),
        in.u64("nonce"));
    if (in.remaining() == REVISION) {
      in.array(REVISION, "revision"); // nothing here depends on it
    }
    return request;
  }
}
