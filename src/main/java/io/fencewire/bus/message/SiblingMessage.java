package io.fencewire.bus.message;

import io.fencewire.peer.ConnectionToken;
import io.fencewire.peer.PeerConnection;
import io.fencewire.peer.PeerId;
import io.fencewire.peer.ServerId;
import java.util.List;
import java.util.Map;

/**
 * Broadcasts between the servers of one node, to detect a peer that is connected to two of them.
 * Each carries a reading of the sender's monotonic clock, in nanoseconds. A lost one only costs
 * time: the next complete list repairs it.
 */
public sealed interface SiblingMessage extends BusRecord {
  /** The sender: one start of one server. */
  ServerId serverId();

  /** The server's clock when it sent this. */
  long reading();

  /** This connection is LIVE. */
  record Gained(PeerConnection connection, long reading) implements SiblingMessage {
    @Override
    public ServerId serverId() {
      return connection.token().serverId();
    }
  }

  /** This connection, which was LIVE, is over. */
  record Lost(ConnectionToken token, PeerId peer, long reading) implements SiblingMessage {
    @Override
    public ServerId serverId() {
      return token.serverId();
    }
  }

  /**
   * All that are LIVE: said now and then, and when another server is heard for the first time.
   *
   * @param home who and where the server is
   */
  record Holds(ServerId serverId, Home home, List<PeerConnection> connections, long reading)
      implements SiblingMessage {}

  /**
   * The server is about to stop, and closes these connections now: the others dial their peers.
   *
   * @param connections were LIVE until now
   */
  record HandsOver(ServerId serverId, List<PeerConnection> connections, long reading)
      implements SiblingMessage {}

  /**
   * Whom the server refuses, and for how many nanoseconds more: said when another server is heard
   * for the first time, which may have started after the ban.
   */
  record Bans(ServerId serverId, Map<PeerId, Long> left, long reading) implements SiblingMessage {}

  /**
   * Who and where a server is.
   *
   * @param jvm the JVM it runs in
   * @param identity what it proves to its peers; all servers of a node have the same
   */
  record Home(String jvm, PeerId identity) {}
}
