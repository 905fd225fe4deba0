package io.fencewire.server;

import io.fencewire.peer.CloseReason;
import io.fencewire.peer.ConnectionState;
import io.fencewire.peer.DialTarget;
import io.fencewire.peer.ListenAddress;
import io.fencewire.peer.PeerConnection;
import io.fencewire.peer.PeerId;
import io.fencewire.protocol.handshake.NetworkProtocol;
import org.jspecify.annotations.Nullable;

/** The checks before a dial: what the server already knows about an address. */
record DialRules(
    ConnectionTable table,
    SiblingConnections siblings,
    AdmissionControl admission,
    NetworkProtocol protocol) {
  /** The only identity that is accepted at this target, or null if any is. */
  @Nullable
  PeerId expectedAt(DialTarget target) {
    return admission.expectedAt(target);
  }

  /** Why an address can't be dialled now, or null if it can. */
  @Nullable
  CloseReason refusal(ListenAddress address, long now) {
    ServerConnection present = table.to(address);
    if (present != null || siblings.to(address) != null) {
      return CloseReason.ALREADY_CONNECTED;
    }
    if (table.dialled() + table.dialing() >= ServerOptions.DIALLED_MAX) {
      return CloseReason.SURPLUS;
    }
    return protocol.isDialledTooOften(address, now) ? CloseReason.TOO_MANY_ATTEMPTS : null;
  }

  /** Whether this network tolerates dials that end as soon as an identity is proven. */
  boolean mayLook() {
    return protocol.toleratesLooks();
  }

  /** The connection that is being made to this address, or null. */
  @Nullable
  ServerConnection underWay(ListenAddress address) {
    ServerConnection present = table.to(address);
    return present == null || present.is(ConnectionState.LIVE) ? null : present;
  }

  /** The LIVE connection of this peer, on this server or a sibling, or null. */
  @Nullable
  PeerConnection liveOf(PeerId peer) {
    ServerConnection present = table.of(peer);
    if (present != null && present.is(ConnectionState.LIVE)) {
      return present.facts();
    }
    return siblings.of(peer).stream().findFirst().orElse(null);
  }

  /** The LIVE connection for which this address was dialled, here or by a sibling, or null. */
  @Nullable
  PeerConnection liveTo(ListenAddress address) {
    ServerConnection present = table.to(address);
    if (present == null) {
      return siblings.to(address);
    }
    return present.is(ConnectionState.LIVE) ? present.facts() : null;
  }
}
