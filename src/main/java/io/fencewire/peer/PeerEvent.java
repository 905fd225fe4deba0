package io.fencewire.peer;

/** What happens to the node's connections, as it is announced to everybody. */
public sealed interface PeerEvent
    permits PeerEvent.Abandoned, PeerEvent.Connected, PeerEvent.Disconnected {
  /** A connection is LIVE; said exactly once, and before its {@link Disconnected}. */
  record Connected(PeerConnection connection) implements PeerEvent {}

  /** A connection that was LIVE is over; said exactly once. */
  record Disconnected(PeerConnection connection, CloseReason reason, CloseOrigin origin)
      implements PeerEvent {}

  /** A connection ended after the identity was proven and before it was LIVE. */
  record Abandoned(long session, PeerId peer, CloseReason reason, CloseOrigin origin)
      implements PeerEvent {}
}
