package io.fencewire.service.members;

import io.fencewire.peer.ListenAddress;
import io.fencewire.peer.PeerId;
import io.fencewire.policy.LetterClaim;
import io.fencewire.policy.Manifest;
import io.fencewire.policy.MemberNode;
import io.fencewire.policy.NodeProfile;
import io.fencewire.policy.PolicyVersion;
import io.fencewire.protocol.wire.ByteReader;
import io.fencewire.protocol.wire.ByteWriter;
import io.fencewire.protocol.wire.Bytes;
import io.fencewire.protocol.wire.TopicMessage;
import io.fencewire.protocol.wire.WireException;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.List;
import java.util.TreeMap;

/** The requests between the members of a private network. docs/internals/protocol.md has the format. */
final class MemberCodec {
  static final String TOPIC = TopicMessage.OF_KEEPERS + "members";

  /** Asks for a part of a manifest. */
  static final int MANIFEST = 1;

  /** The owner asks for a {@link NodeStatus}. */
  static final int STATUS = 2;

  /** The owner asks for a page of the nodes that were met. */
  static final int NODES = 3;

  /** The owner asks for a page of their profiles. An empty one is the last. */
  static final int PROFILES = 4;

  /** The same for the claims of dead letters, by their hashes, after the hash of the request. */
  static final int LETTERS = 5;

  /** A {@link HubReport}, which has a layout of its own. */
  static final int HUBS = 6;

  /** Asks a hub for its own URL. The request has only this byte. The reply is empty if there is none. */
  static final int URL = 7;

  static final int LETTERS_PER_PAGE = 256;
  static final int PROFILE_PAGE_BYTES = 64 * 1024;

  static final int MANIFEST_PART_BYTES = 64 * 1024;
  static final int NODES_PER_PAGE = 512;
  static final int PEERS_MAX = 2_048;

  /** A request. Only those for a manifest and for letters have a hash; that for the status has no offset. */
  record Call(int kind, Bytes hash, long offset) {}

  /**
   * A node's connection.
   *
   * @param isDialled whether the node has dialled the address; else it is the peer's claim
   */
  record Neighbour(PeerId identity, ListenAddress address, boolean isDialled) {}

  /**
   * What a node tells the owner.
   *
   * @param isStored whether it has the policy and all its manifests, and has saved them
   */
  record NodeStatus(PolicyVersion version, boolean isStored, List<Neighbour> peers) {}

  private MemberCodec() {}

  static byte[] encode(Call call) {
    return new ByteWriter(40).u8(call.kind).u32(call.offset).bytes(call.hash).toArray();
  }

  static Call decodeCall(ByteReader in) throws WireException {
    int kind = in.u8("kind");
    if (kind < MANIFEST || kind > LETTERS) {
      throw new WireException("a member request of kind " + kind + " is unknown");
    }
    long offset = in.u32("offset");
    return new Call(
        kind,
        in.bytes(kind == MANIFEST || kind == LETTERS ? Manifest.DIGEST_SIZE : 0, "hash"),
        offset);
  }

  static byte[] encode(NodeStatus status) {
    ByteWriter out = new ByteWriter(256);
    status.version.encode(out);
    out.u8(status.isStored ? 1 : 0).u16(status.peers.size());
    status.peers.forEach(peer ->
        out.bytes(peer.identity.toBytes()).address(peer.address).u8(peer.isDialled ? 1 : 0));
    return out.toArray();
  }

  static NodeStatus decodeStatus(ByteReader in) throws WireException {
    PolicyVersion version = PolicyVersion.decode(in);
    boolean isStored = in.flag("stored");
    List<Neighbour> peers = new ArrayList<>();
    for (int left = in.u16("peers"); left > 0; left--) {
      peers.add(new Neighbour(
          PeerId.of(in.array(PeerId.SIZE, "identity")), in.address(), in.flag("dialled")));
    }
    return new NodeStatus(version, isStored, peers);
  }

  static byte[] encode(List<MemberNode> nodes) {
    ByteWriter out = new ByteWriter(256);
    nodes.forEach(node -> node.encode(out));
    return out.toArray();
  }

  static List<MemberNode> decodeNodes(ByteReader in) throws WireException {
    List<MemberNode> nodes = new ArrayList<>();
    while (in.remaining() > 0) {
      nodes.add(MemberNode.decode(in));
    }
    return nodes;
  }

  /** The first profiles, until they have so many bytes. */
  static byte[] encodeProfiles(List<NodeProfile> profiles, int bytesMax) {
    ByteWriter out = new ByteWriter(256);
    for (int i = 0; i < profiles.size() && out.size() < bytesMax; i++) {
      profiles.get(i).encode(out);
    }
    return out.toArray();
  }

  static List<NodeProfile> decodeProfiles(ByteReader in) throws WireException {
    List<NodeProfile> profiles = new ArrayList<>();
    while (in.remaining() > 0) {
      profiles.add(NodeProfile.decode(in));
    }
    return profiles;
  }

  /** The page after a hash. An offset would skip a letter when another one is discarded meanwhile. */
  static byte[] encodeLetters(List<LetterClaim> all, Bytes after) {
    TreeMap<byte[], LetterClaim> sorted = new TreeMap<>(Arrays::compareUnsigned);
    all.forEach(claim -> sorted.put(claim.hash().toArray(), claim));
    ByteWriter out = new ByteWriter(256);
    sorted.tailMap(after.toArray(), false).values().stream()
        .limit(LETTERS_PER_PAGE)
        .forEach(claim -> claim.encode(out));
    return out.toArray();
  }

  static List<LetterClaim> decodeLetters(ByteReader in) throws WireException {
    List<LetterClaim> claims = new ArrayList<>();
    while (in.remaining() > 0) {
      claims.add(LetterClaim.decode(in));
    }
    return claims;
  }
}
