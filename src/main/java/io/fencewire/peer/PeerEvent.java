package io.fencewire.peer;

/** A lifecycle event of one of the node's connections. */
public sealed interface PeerEvent
    permits PeerEvent.Abandoned, PeerEvent.Connected, PeerEvent.Disconnected {
  /** A connection is LIVE. Published exactly once, before its {@link Disconnected}. */
  record Connected(PeerConnection connection) implements PeerEvent {}

  /** A LIVE connection has closed. Published exactly once. */
  record Disconnected(PeerConnection connection, CloseReason reason, CloseOrigin origin)
      implements PeerEvent {}

  /** A connection closed after authentication, and before it was LIVE. */
  record Abandoned(long session, PeerId peer, CloseReason reason, CloseOrigin origin)
      implements PeerEvent {}
}
