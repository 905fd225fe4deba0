package io.fencewire.service.history;

import io.fencewire.common.Sha256;
import io.fencewire.peer.PeerId;
import io.fencewire.protocol.wire.ByteReader;
import io.fencewire.protocol.wire.ByteWriter;
import io.fencewire.protocol.wire.Bytes;
import io.fencewire.protocol.wire.NodeKind;
import io.fencewire.protocol.wire.WireException;
import java.util.Arrays;
import java.util.HashSet;
import java.util.List;
import java.util.Set;

/** The wire format of a topology probe: "do you have a peer that I lack?" */
final class TopologyProbeCodec {
  /** A node with more peers does not probe. */
  static final int PEERS_MAX = 16;

  private static final int VERSION = 1;
  private static final int HASH_BYTES = 8;

  private TopologyProbeCodec() {}

  /**
   * The reply to a probe.
   *
   * @param isJoining whether it is about to get another peer
   */
  record ProbeReply(boolean hasOtherPeers, boolean isReplica, boolean isJoining, NodeKind kind) {}

  /**
   * A probe. Without peers it is a notice.
   *
   * @param isOfEdge whether the sender leaves the search to a hub
   */
  record Probe(Set<Bytes> peers, boolean isOfEdge) {}

  /** Stands for a peer without naming it. */
  static Bytes hash(PeerId peer) {
    return Bytes.wrap(Arrays.copyOf(Sha256.of(peer.toBytes()), HASH_BYTES));
  }

  /** Without peers it is a notice: the sender has a new peer since it was probed. */
  static byte[] encodeProbe(List<PeerId> peers, boolean isOfEdge) {
    ByteWriter out = new ByteWriter(64).u8(VERSION).u8(peers.size());
    peers.forEach(peer -> out.bytes(hash(peer)));
    return (isOfEdge ? out.u8(1) : out).toArray();
  }

  static Probe decodeProbe(byte[] body) throws WireException {
    ByteReader in = new ByteReader(body, 0, body.length);
    if (in.u8("version") != VERSION) {
      throw new WireException("the probe has an unknown version");
    }
    Set<Bytes> hashes = new HashSet<>();
    for (int left = in.u8("peers"); left > 0; left--) {
      hashes.add(in.bytes(HASH_BYTES, "hash"));
    }
    return new Probe(hashes, in.remaining() > 0 && in.flag("edge node"));
  }

  static byte[] encodeReply(ProbeReply reply) {
    return new ByteWriter(4)
        .u8(reply.hasOtherPeers ? 1 : 0)
        .u8(reply.isReplica ? 1 : 0)
        .u8(reply.isJoining ? 1 : 0)
        .u8(reply.kind.ordinal())
        .toArray();
  }

  static ProbeReply decodeReply(byte[] body) throws WireException {
    ByteReader in = new ByteReader(body, 0, body.length);
    return new ProbeReply(
        in.flag("other peers"), in.flag("replica"), in.flag("joining"), NodeKind.read(in));
  }
}
