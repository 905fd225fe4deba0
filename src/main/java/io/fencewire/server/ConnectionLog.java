package io.fencewire.server;

import io.fencewire.common.BoundedMap;
import io.fencewire.common.EnumNames;
import io.fencewire.common.LogLine;
import io.fencewire.peer.CloseReason;
import io.fencewire.peer.ConnectionState;
import io.fencewire.peer.ListenAddress;
import io.fencewire.peer.PeerConnection;
import io.fencewire.peer.PeerId;
import io.fencewire.protocol.handshake.AuthenticatedPeer;
import io.fencewire.server.ServerPort.Ending;
import java.util.EnumSet;
import java.util.HexFormat;
import java.util.Map;
import java.util.Set;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;
import org.slf4j.event.Level;

/**
 * Logs connection events: a readable line, plus key-value pairs for structured logs. The pairs use
 * the names of the bus's JSON format.
 */
final class ConnectionLog {
  private static final Logger LOG = LoggerFactory.getLogger(ConnectionLog.class);

  /**
   * Why peers are refused in normal operation: that is not logged.
   */
  private static final Set<CloseReason> EXPECTED = EnumSet.of(
      CloseReason.ALREADY_CONNECTED,
      CloseReason.ROTATION,
      CloseReason.SURPLUS,
      CloseReason.EVICTED,
      CloseReason.TIE_BREAK,
      CloseReason.LOOKED);

  /** An outdated peer redials until it is upgraded. It is named this rarely, so that the others get their lines too. */
  static final long OUTDATED_INTERVAL_NANOS = 600_000_000_000L;

  private static final int OUTDATED_PEERS_MAX = 4_096;

  private final LogRateLimiter limit = new LogRateLimiter();
  // Apart, so that unauthenticated peers can't use up these warnings.
  private final LogRateLimiter outdatedLimit = new LogRateLimiter();
  private final Map<PeerId, Long> outdatedLoggedAt = new BoundedMap<>(OUTDATED_PEERS_MAX);

  /** It has come LIVE. */
  void connected(ServerConnection connection) {
    told(LogLine.at(LOG, Level.INFO), "connected", connection).log("connected: {}", connection);
  }

  /** Several peers announce a newer message version than this one, which is ours. */
  void outdated(long version) {
    LOG.warn(
        "several peers announce a newer message version than {}, which this node has. Their network"
            + " may soon require it, and drop the node; a newer Fencewire or network.messageVersion"
            + " would help",
        version);
  }

  /** It was LIVE and has ended: said of all, so that the log shows which there are. */
  void disconnected(ServerConnection connection, Ending ending) {
    why(told(LogLine.at(LOG, Level.INFO), "disconnected", connection), ending)
        .log(
            "disconnected: {}: {} by {} {}",
            connection,
            ending.reason(),
            ending.origin(),
            ending.why());
  }

  /** A socket was closed as soon as it was accepted. */
  void refused(ListenAddress remote, Ending ending, long now) {
    long omitted = omitted(ending, now);
    if (omitted >= 0) {
      LogLine line = LogLine.at(LOG, Level.INFO)
          .addKeyValue("event", "refused")
          .addKeyValue("address", remote);
      refused(line, remote, ending, omitted);
    }
  }

  /** A connection ended before its peer had proven an identity. */
  void refused(ServerConnection connection, Ending ending, long now) {
    long omitted = omitted(ending, now);
    if (omitted >= 0) {
      refused(
          told(LogLine.at(LOG, Level.INFO), "refused", connection), connection, ending, omitted);
    }
  }

  /** A peer with a proven identity was refused. */
  void refused(AuthenticatedPeer proven, Ending ending, long now) {
    long omitted = omitted(ending, now);
    if (omitted >= 0) {
      LogLine line = LogLine.at(LOG, Level.INFO)
          .addKeyValue("event", "refused")
          .addKeyValue("peer", proven.peer())
          .addKeyValue("session", session(proven.session()));
      refused(line, proven.peer(), ending, omitted);
    }
  }

  /** An authenticated peer was refused, because its extensions are too old. */
  void outdatedPeer(ServerConnection connection, Ending ending, long now) {
    PeerId peer = connection.handshake().proven().peer();
    Long loggedAt = outdatedLoggedAt.get(peer);
    long omitted = loggedAt != null && now - loggedAt < OUTDATED_INTERVAL_NANOS
        ? -1
        : outdatedLimit.take(ending.reason(), now);
    if (omitted >= 0) {
      outdatedLoggedAt.put(peer, now);
      String member = connection.membership().name();
      refused(
          told(LogLine.at(LOG, Level.WARN), "refused", connection).addKeyValue("peer", peer),
          (member.isEmpty() ? "node " : "member '" + member + "', node ") + peer + " at "
              + connection.remote(),
          ending,
          omitted);
    }
  }

  /** Two machines seem to use one key, and each ends the other's connections. */
  void twins(PeerId peer, ListenAddress one, ListenAddress other, long now) {
    if (limit.take(CloseReason.ALREADY_CONNECTED, now) >= 0) { // else it has no line
      LogLine.at(LOG, Level.WARN)
          .addKeyValue("event", "twins")
          .addKeyValue("peer", peer)
          .addKeyValue("addresses", one + " " + other)
          .log(
              "two machines use the same key: {} is at {} and at {}, and each closes the other's"
                  + " connections; give each its own key, unless they are JVMs of one node whose cluster has split",
              peer,
              one,
              other);
    }
  }

  /** Peers that find no other node were refused for lack of a slot. */
  void stranded(int peers) {
    LogLine.at(LOG, Level.WARN)
        .addKeyValue("event", "stranded")
        .addKeyValue("peers", peers)
        .log(
            "all inbound slots are taken, and {} refused peers find too few other nodes to connect"
                + " to. Raise peers.inbound, or add a node that they can dial",
            peers);
  }

  /** It has changed its state. */
  void became(ServerConnection connection, ConnectionState from, String why) {
    LOG.debug("{}: {} -> {}: {}", connection, from, connection.state(), why);
  }

  /** How many lines like this one were left out before it; negative if it is left out too. */
  private long omitted(Ending ending, long now) {
    return EXPECTED.contains(ending.reason()) ? -1 : limit.take(ending.reason(), now);
  }

  private static void refused(LogLine line, Object whom, Ending ending, long omitted) {
    why(line, ending)
        .addKeyValue("omitted", omitted)
        .log(
            "refused: {}: {} by {} {}{}",
            whom,
            ending.reason(),
            ending.origin(),
            ending.why(),
            omitted == 0 ? "" : " (" + omitted + " similar lines suppressed)");
  }

  private static LogLine told(LogLine line, String event, ServerConnection connection) {
    LogLine told = line.addKeyValue("event", event)
        .addKeyValue("direction", EnumNames.of(connection.direction()))
        .addKeyValue("address", connection.remote());
    if (!connection.membership().name().isEmpty()) {
      told = told.addKeyValue("member", connection.membership().name());
    }
    if (!connection.hasToken()) {
      return told;
    }
    PeerConnection facts = connection.facts();
    return told.addKeyValue("peer", facts.peer())
        .addKeyValue("token", facts.token().text())
        .addKeyValue("session", session(facts.session()));
  }

  private static LogLine why(LogLine line, Ending ending) {
    return line.addKeyValue("reason", EnumNames.of(ending.reason()))
        .addKeyValue("origin", EnumNames.of(ending.origin()))
        .addKeyValue("why", ending.why());
  }

  private static String session(long session) {
    return HexFormat.of().toHexDigits(session);
  }
}
