package io.fencewire.service.reach;

import io.fencewire.peer.PeerId;
import io.fencewire.protocol.wire.ByteReader;
import io.fencewire.protocol.wire.ByteWriter;
import io.fencewire.protocol.wire.WireException;
import java.util.ArrayList;
import java.util.List;
import java.util.Objects;
import java.util.stream.Stream;

/**
 * What a node tells the whole network when it is looked for. Its author has signed it, as every
 * message.
 *
 * @param ways where to dial the node, and which peers pass on what comes for it
 */
record PeerRecord(List<PeerRoute> ways) {
  /** Ways of each kind. */
  static final int WAYS_MAX = 3;

  /** What a card begins with, and the question for one. */
  static final int QUESTION = 1;

  static final int CARD = 2;

  PeerRecord {
    ways = List.copyOf(ways);
  }

  /** The question to everybody: who is this? */
  static byte[] question(PeerId wanted) {
    return new ByteWriter(1 + PeerId.SIZE).u8(QUESTION).bytes(wanted.toBytes()).toArray();
  }

  /** With its type in front. */
  byte[] encode() {
    ByteWriter out = new ByteWriter(128).u8(CARD);
    writeTo(out);
    return out.toArray();
  }

  /** Addresses of its own, and peers with theirs. */
  void writeTo(ByteWriter out) {
    List<PeerRoute> own = ways(false);
    out.u8(own.size());
    for (PeerRoute way : own) {
      out.address(Objects.requireNonNull(way.address(), "a route in a peer record needs an address"));
    }
    List<PeerRoute> peers = ways(true);
    out.u8(peers.size());
    for (PeerRoute way : peers) {
      out.bytes(Objects.requireNonNull(way.relay()).toBytes())
          .address(Objects.requireNonNull(way.address()));
    }
  }

  private List<PeerRoute> ways(boolean throughPeers) {
    return ways.stream()
        .filter(way -> (way.relay() != null) == throughPeers)
        .limit(WAYS_MAX)
        .toList();
  }

  /** Reads one from behind its type; those that are too many are left out. */
  static PeerRecord decode(ByteReader in) throws WireException {
    List<PeerRoute> ways = new ArrayList<>();
    int own = in.u8("number of addresses");
    for (int i = 0; i < own; i++) {
      ways.add(new PeerRoute(null, in.address()));
    }
    int peers = in.u8("number of peers");
    for (int i = 0; i < peers; i++) {
      ways.add(new PeerRoute(PeerId.of(in.array(PeerId.SIZE, "identity")), in.address()));
    }
    PeerRecord all = new PeerRecord(ways);
    return new PeerRecord(
        Stream.concat(all.ways(false).stream(), all.ways(true).stream()).toList());
  }
}
