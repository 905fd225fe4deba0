package io.fencewire.bus.message;

import io.fencewire.peer.CloseOrigin;
import io.fencewire.peer.CloseReason;
import io.fencewire.peer.ConnectionToken;
import io.fencewire.peer.Lease;
import io.fencewire.peer.ListenAddress;
import io.fencewire.peer.PeerConnection;
import io.fencewire.peer.RoleInstance;
import io.fencewire.peer.ServerId;
import io.fencewire.protocol.wire.Issuer;
import io.fencewire.protocol.wire.WireMessage;
import java.util.List;
import java.util.Map;
import org.jspecify.annotations.Nullable;

/**
 * Events from a server to a role: one ordered stream on the role's address. Each carries a reading
 * of the server's monotonic clock, in nanoseconds.
 */
public sealed interface RoleMessage extends BusRecord {
  /** The server's clock when it sent this. */
  long reading();

  /** The sender: one start of one server. */
  ServerId serverId();

  /**
   * Set up your state for this connection; answered with {@link RoleAnswer.Prepared}.
   *
   * @param isEdge whether the peer is an edge node
   * @param issuer the key that has signed the peer's certificate; null if it has none
   */
  record Prepare(
      PeerConnection connection,
      Lease lease,
      long reading,
      boolean isEdge,
      @Nullable Issuer issuer) implements RoleMessage {
    @Override
    public ServerId serverId() {
      return connection.token().serverId();
    }
  }

  /** The connection is LIVE: commands with its token are executed from now on. */
  record Promoted(ConnectionToken token, long reading) implements RoleMessage {
    @Override
    public ServerId serverId() {
      return token.serverId();
    }
  }

  /** The connection has closed, promoted or not: drop your state for it. */
  record Ended(ConnectionToken token, CloseReason reason, CloseOrigin origin, long reading)
      implements RoleMessage {
    @Override
    public ServerId serverId() {
      return token.serverId();
    }
  }

  /**
   * A message of this role's concern came in.
   *
   * @param total how many bytes of gossip this connection has brought, this message included; for
   *     the other roles 0
   */
  record Received(ConnectionToken token, WireMessage message, long total, long reading)
      implements RoleMessage {
    @Override
    public ServerId serverId() {
      return token.serverId();
    }
  }

  /** A peer has left a probe unanswered, or has sent its first byte since. Services get it too. */
  record Responsiveness(PeerConnection connection, boolean isResponsive, long reading)
      implements RoleMessage {
    /** An unresponsive peer is reported again this often. */
    public static final long REPEAT_NANOS = 5_000_000_000L;

    @Override
    public ServerId serverId() {
      return connection.token().serverId();
    }
  }

  /** An application has new blocks for pings to advertise. */
  record NewBlocks(ServerId serverId, long reading) implements RoleMessage {}

  /**
   * What one turn of a server has for gossip.
   *
   * @param all what came in, in its order
   * @param written how many bytes of batches have left for these peers, in all
   * @param refused batches that could not be queued
   * @param links what was measured of these connections
   */
  record Arrivals(
      ServerId serverId,
      List<Received> all,
      Map<ConnectionToken, Long> written,
      List<Refused> refused,
      long reading,
      Map<ConnectionToken, LinkStatus> links)
      implements RoleMessage {}

  /**
   * A write of gossip that the server could not queue.
   *
   * @param size the bytes of its frame
   * @param position as in {@link ServerCommand.Write}
   * @param isForGood whether the peer can't be given it later either
   */
  record Refused(ConnectionToken token, int size, long position, boolean isForGood) {}

  /**
   * The server's full state, sent periodically to repair the effects of lost events.
   *
   * @param jvm the JVM this server runs in
   * @param listening where this server listens
   * @param instances the role instances this server has heard of lately
   * @param holdings the connections that are PREPARING or LIVE: for heartbeat and gossip those that
   *     are entrusted to the instance, with its lease on them, else all of them
   */
  record Snapshot(
      ServerId serverId,
      String jvm,
      ListenAddress listening,
      List<RoleInstance> instances,
      List<Holding> holdings,
      long reading)
      implements RoleMessage {}
}
