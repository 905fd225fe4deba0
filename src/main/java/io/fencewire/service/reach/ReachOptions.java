package io.fencewire.service.reach;

/**
 * How far a node goes to reach a peer, and what it does for others.
 *
 * @param ask whom it asks for a way
 * @param passBytes how many bytes a second it passes on for others; 0 for none
 * @param card what it tells the network when it is looked for
 */
public record ReachOptions(Ask ask, long passBytes, Tells card) {
  /** Whom a node asks for a way to a peer. */
  public enum Ask {
    /** Its peers, and if none knows a way the whole network. */
    NETWORK,
    /** Its peers alone. */
    PEERS,
    /** Nobody: only connected peers can be asked. */
    OFF
  }

  /** What a node tells the whole network when it is looked for. */
  public enum Tells {
    /** Which peers it has dialled: they pass on what comes for it. */
    PEERS,
    /** Its own address, too. */
    ADDRESSES
  }

  /** What a node does unless it is told otherwise. */
  public static final ReachOptions DEFAULT =
      new ReachOptions(Ask.NETWORK, 1024 * 1024, Tells.PEERS);
}
