package io.fencewire.api;

import io.fencewire.common.EnumNames;
import io.fencewire.peer.PathKind;
import io.fencewire.peer.PeerConnection;

/** How one connection reaches its peer. A peer may have a relayed connection and a better one; requests and new streams take the better one. */
public final class PeerPath {
  private final PeerStatus status;
  private final PathKind kind;
  private final String reason;

  PeerPath(PeerStatus status, PathKind kind, String reason) {
    this.status = status;
    this.kind = kind;
    this.reason = reason;
  }

  /** The connection, as {@link PeerNetwork#peers()} lists it. */
  public PeerStatus status() {
    return status;
  }

  /** The connection, with its peer and its token. */
  public PeerConnection connection() {
    return status.connection();
  }

  /** Whether it is direct, punched, relayed or a WebSocket. */
  public PathKind kind() {
    return kind;
  }

  /** Why it is relayed or a WebSocket, in words for people; empty for other kinds. */
  public String reason() {
    return reason;
  }

  @Override
  public String toString() {
    return connection().peer().brief() + ": " + EnumNames.of(kind)
        + (reason.isEmpty() ? "" : " (" + reason + ")");
  }
}
