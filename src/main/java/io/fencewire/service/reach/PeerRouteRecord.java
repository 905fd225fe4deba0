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
 * The routes to a node, which it publishes when it is looked up. It is signed like every message.
 *
 * @param routes the node's own addresses, and the peers that relay for it
 */
record PeerRouteRecord(List<PeerRoute> routes) {
  /** The limit for direct routes, and for relayed routes. */
  static final int ROUTES_MAX = 3;

  /** The type bytes of a query for a record, and of a record. */
  static final int QUERY = 1;

  static final int RECORD = 2;

  PeerRouteRecord {
    routes = List.copyOf(routes);
  }

  /** Encodes the network-wide query for a peer's record. */
  static byte[] query(PeerId wanted) {
    return new ByteWriter(1 + PeerId.SIZE).u8(QUERY).bytes(wanted.toBytes()).toArray();
  }

  /** Encodes the record with its type byte. */
  byte[] encode() {
    ByteWriter out = new ByteWriter(128).u8(RECORD);
    writeTo(out);
    return out.toArray();
  }

  /** Writes the node's own addresses, then its relays with their addresses. */
  void writeTo(ByteWriter out) {
    List<PeerRoute> own = routes(false);
    out.u8(own.size());
    for (PeerRoute route : own) {
      out.address(
          Objects.requireNonNull(route.address(), "a route in a peer record needs an address"));
    }
    List<PeerRoute> peers = routes(true);
    out.u8(peers.size());
    for (PeerRoute route : peers) {
      out.bytes(Objects.requireNonNull(route.relay()).toBytes())
          .address(Objects.requireNonNull(route.address()));
    }
  }

  private List<PeerRoute> routes(boolean relayed) {
    return routes.stream()
        .filter(route -> (route.relay() != null) == relayed)
        .limit(ROUTES_MAX)
        .toList();
  }

  /** Decodes a record after its type byte. Routes above the limit are dropped. */
  static PeerRouteRecord decode(ByteReader in) throws WireException {
    List<PeerRoute> routes = new ArrayList<>();
    int own = in.u8("number of addresses");
    for (int i = 0; i < own; i++) {
      routes.add(new PeerRoute(null, in.address()));
    }
    int peers = in.u8("number of peers");
    for (int i = 0; i < peers; i++) {
      routes.add(new PeerRoute(PeerId.of(in.array(PeerId.SIZE, "identity")), in.address()));
    }
    PeerRouteRecord all = new PeerRouteRecord(routes);
    return new PeerRouteRecord(
        Stream.concat(all.routes(false).stream(), all.routes(true).stream()).toList());
  }
}
