package io.fencewire.service.reach;

import io.fencewire.protocol.wire.StreamWindow;

/**
 * The {@code reach.*} options: route lookup and relaying.
 *
 * @param ask which nodes are asked for a route
 * @param passBytes the bytes per second that this node relays for others; 0 disables relaying
 * @param card what this node's peer record contains
 * @param circuits the limit of relayed circuits; 0 for the default
 * @param circuitsPerPeer the limit of those that one peer has opened; 0 for the default
 * @param isGateway whether the node routes the circuits of a site's devices
 * @param usesLan whether the node sends beacons on its LANs, and dials the nodes that it hears there
 * @param sharesAddresses whether it shares its addresses with a relayed peer, to connect directly
 */
public record ReachOptions(
    Ask ask,
    long passBytes,
    Tells card,
    int circuits,
    int circuitsPerPeer,
    boolean isGateway,
    boolean usesLan,
    boolean sharesAddresses) {
  /** The limit of a gateway's devices. */
  public static final int DEVICES_MAX = 1_024;

  /** What a circuit buffers at most, with the first window of each direction. */
  private static final int CIRCUIT_BYTES = 2 * StreamWindow.SIZE;

  /** With the default limits. */
  public ReachOptions(Ask ask, long passBytes, Tells card) {
    this(ask, passBytes, card, 0, 0, false, false, false);
  }

  /** The same with LAN discovery. */
  public ReachOptions withLan() {
    return new ReachOptions(
        ask, passBytes, card, circuits, circuitsPerPeer, isGateway, true, sharesAddresses);
  }

  /** Members are no strangers, so the defaults follow the inbound slots, as far as the heap allows. */
  public ReachOptions inPrivateNetwork(int inboundMax, long heapBytes) {
    int total = circuits > 0
        ? circuits
        : (int) Math.max(
            RelayService.STREAMS_MAX, Math.min(2L * inboundMax, heapBytes / CIRCUIT_BYTES));
    return new ReachOptions(
        ask,
        passBytes,
        card,
        total,
        circuitsPerPeer > 0 ? circuitsPerPeer : total - total / 4,
        isGateway,
        usesLan,
        sharesAddresses);
  }

  /** The limit of relayed circuits. */
  public int circuitsMax() {
    return circuits > 0 ? circuits : RelayService.STREAMS_MAX;
  }

  /** The limit of those that one peer has opened. */
  public int circuitsPerPeerMax() {
    return circuitsPerPeer > 0 ? circuitsPerPeer : RelayService.STREAMS_PER_PEER_MAX;
  }

  /** The limit of a member's own relayed connections. A backend has no inbound slots. */
  public int connectionsOfMember(long heapBytes) {
    return circuits > 0 ? circuits : (int) Math.min(4_096, heapBytes / CIRCUIT_BYTES);
  }

  /** Which nodes are asked for a route to a peer. */
  public enum Ask {
    /** The connected peers, then the whole network if none has a route. */
    NETWORK,
    /** Only the connected peers. */
    PEERS,
    /** No lookup: requests reach only connected peers. */
    OFF
  }

  /** What a node publishes in its peer record. */
  public enum Tells {
    /** The peers that it has dialled, which relay for it. */
    PEERS,
    /** Its own address, too. */
    ADDRESSES
  }

  /** The defaults. */
  public static final ReachOptions DEFAULT =
      new ReachOptions(Ask.NETWORK, 1024 * 1024, Tells.PEERS);
}
