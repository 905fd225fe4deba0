package io.fencewire.service.reach;

/**
 * The {@code reach.*} options: route lookup and relaying.
 *
 * @param ask which nodes are asked for a route
 * @param passBytes the bytes per second that this node relays for others; 0 disables relaying
 * @param card what this node's peer record contains
 */
public record ReachOptions(Ask ask, long passBytes, Tells card) {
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
