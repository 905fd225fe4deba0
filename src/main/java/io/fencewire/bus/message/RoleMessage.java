package io.fencewire.bus.message;

import io.fencewire.peer.CloseOrigin;
import io.fencewire.peer.CloseReason;
import io.fencewire.peer.ConnectionToken;
import io.fencewire.peer.Lease;
import io.fencewire.peer.ListenAddress;
import io.fencewire.peer.PeerConnection;
import io.fencewire.peer.RoleInstance;
import io.fencewire.peer.ServerId;
import io.fencewire.protocol.wire.WireMessage;
import java.util.List;
import java.util.Map;

/**
 * What a server tells a role: one ordered stream on the role's one address. Each carries a reading
 * of the server's monotonic clock, in nanoseconds.
 */
public sealed interface RoleMessage extends BusRecord {
  /** The server's clock when it said this. */
  long reading();

  /** Which start of which server says this. */
  ServerId serverId();

  /** Set up your state for this connection; answered with {@link RoleAnswer.Prepared}. */
  record Prepare(PeerConnection connection, Lease lease, long reading) implements RoleMessage {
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

  /** The connection is over, whether it had been promoted or not: drop what you hold for it. */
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

  /** An application has told of new blocks, so that pings have something new to say. */
  record NewBlocks(ServerId serverId, long reading) implements RoleMessage {}

  /**
   * What one turn of a server has for gossip.
   *
   * @param all what came in, in its order
   * @param written how many bytes of batches have left for these peers, in all
   * @param refused batches that could not be queued
   */
  record Arrivals(
      ServerId serverId,
      List<Received> all,
      Map<ConnectionToken, Long> written,
      List<Refused> refused,
      long reading)
      implements RoleMessage {}

  /**
   * What gossip has given to write, and could not be written.
   *
   * @param size the bytes of its frame
   * @param position as in {@link ServerCommand.Write}
   * @param isForGood whether the peer can't be given it later either
   */
  record Refused(ConnectionToken token, int size, long position, boolean isForGood) {}

  /**
   * All that there is, now and then: it makes right what a lost event left wrong.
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
