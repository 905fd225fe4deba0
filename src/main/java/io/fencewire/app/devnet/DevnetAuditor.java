package io.fencewire.app.devnet;

import io.fencewire.app.devnet.AuditedConnection.Close;
import io.fencewire.app.devnet.AuditedConnection.End;
import io.fencewire.app.devnet.CloseChecker.Excuse;
import io.fencewire.peer.CloseReason;
import io.fencewire.peer.PeerConnection;
import io.fencewire.peer.PeerEvent;
import io.fencewire.peer.PeerId;
import java.util.ArrayList;
import java.util.EnumMap;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;

/**
 * Cross-checks the connection events of all nodes. A close is accepted only if both ends agree on a
 * valid reason.
 *
 * <p>A connection counts once, whichever end reports it first. A closed connection is checked after
 * the other end has had time to notice, and evicted when no other check can need it.
 */
public final class DevnetAuditor {
  /** How long the other end has to report a close. */
  static final long GRACE_NANOS = 10_000_000_000L;

  /** How far apart the lives of rivals may lie: a handshake and its preparation, in nanoseconds. */
  static final long RIVAL_SLACK_NANOS = 5_000_000_000L;

  private static final long KEPT_NANOS = 2 * GRACE_NANOS + RIVAL_SLACK_NANOS;
  private static final int DESCRIPTIONS_MAX = 20;

  private final List<PeerId> nodes;
  private final ConnectivityCheck formation;
  private final MachineLag machine;
  private final NodeCounters[] nodeCounters;
  private final Map<Long, AuditedConnection> sessions = new HashMap<>();
  private final Map<CloseReason, Integer> closes = new EnumMap<>(CloseReason.class);
  private final Map<Excuse, Integer> excused = new EnumMap<>(Excuse.class);
  private final List<String> told = new ArrayList<>();
  private final MinMaxGauge live = new MinMaxGauge();
  private int opened;
  private int relayed;
  private int circuitsEnded;
  private int ended;
  private int unexplained;
  private int contradictions;
  private long shutdownAt = Long.MAX_VALUE;

  /**
   * Audits the nodes with these identities, in node order.
   *
   * @param formation receives the changes in connectivity
   * @param machine the machine's lag over time
   */
  DevnetAuditor(List<PeerId> nodes, ConnectivityCheck formation, MachineLag machine) {
    this.nodes = List.copyOf(nodes);
    this.formation = formation;
    this.machine = machine;
    this.nodeCounters = new NodeCounters[nodes.size()];
    for (int node = 0; node < nodeCounters.length; node++) {
      nodeCounters[node] = new NodeCounters();
    }
  }

  /** Records a node's event. */
  public void hear(int node, PeerEvent event, long now) {
    if (event instanceof PeerEvent.Connected connected) {
      connected(node, connected.connection(), now);
    } else if (event instanceof PeerEvent.Disconnected over) {
      disconnected(node, over.connection(), new Close(over.reason(), over.origin(), now));
    } else if (event instanceof PeerEvent.Abandoned over) {
      abandoned(node, over, now);
    }
  }

  private void connected(int node, PeerConnection connection, long now) {
    Optional<End> end = end(node, connection.session(), connection.peer());
    if (end.isEmpty()) {
      return;
    }
    if (end.get().connection() != null || end.get().close() != null) {
      inconsistent(node, "connected twice, or after its end", connection.session());
      return;
    }
    AuditedConnection session = session(connection.session());
    boolean isPeer = !connection.address().isThrough();
    opened += session.wasLive() ? 0 : 1;
    relayed += session.wasLive() || isPeer ? 0 : 1;
    end.get().live(connection, now);
    if (isPeer) {
      nodeCounters[node].connected(connection.direction());
    }
    if (session.isLive() && isPeer) {
      live.add(1);
      formation.connected(session.ends().get(0).node(), session.ends().get(1).node(), now);
    }
    if (!session.endsAgree()) {
      inconsistent(
          node, "does not agree with the other end on who dialled whom", connection.session());
    }
  }

  private void disconnected(int node, PeerConnection connection, Close close) {
    Optional<End> end = end(node, connection.session(), connection.peer());
    if (end.isEmpty()) {
      return;
    }
    PeerConnection before = end.get().connection();
    if (before == null || !before.token().equals(connection.token())) {
      inconsistent(
          node, "disconnected a generation that it had never connected", connection.session());
      end.get().close(close);
    } else if (end.get().close() != null) {
      inconsistent(node, "disconnected twice", connection.session());
    } else {
      AuditedConnection session = session(connection.session());
      boolean isPeer = !connection.address().isThrough();
      ended++;
      if (session.isLive() && isPeer) {
        live.add(-1);
        formation.disconnected(
            session.ends().get(0).node(), session.ends().get(1).node(), close.at());
      }
      end.get().close(close);
      if (isPeer) {
        nodeCounters[node].disconnected(before.direction(), close);
      }
    }
  }

  private void abandoned(int node, PeerEvent.Abandoned event, long now) {
    Optional<End> end = end(node, event.session(), event.peer());
    if (end.isPresent() && (end.get().connection() != null || end.get().close() != null)) {
      inconsistent(node, "abandoned what had been connected or had ended", event.session());
    } else {
      end.ifPresent(mine -> mine.close(new Close(event.reason(), event.origin(), now)));
    }
  }

  private Optional<End> end(int node, long number, PeerId peer) {
    Optional<End> end = session(number).at(node, nodes.get(node), peer);
    if (end.isEmpty()) {
      inconsistent(node, "claims a connection of two others", number);
    }
    return end;
  }

  private AuditedConnection session(long number) {
    return sessions.computeIfAbsent(number, AuditedConnection::new);
  }

  /** From now on SHUTDOWN is a valid close reason. */
  public void shutdownBegins(long now) {
    shutdownAt = now;
  }

  /** Checks the closes that are old enough, and evicts records that are no longer needed. */
  public void sweep(long now) {
    for (AuditedConnection session : sessions.values()) {
      session
          .closed()
          .filter(close -> now - close.at() - machine.loops().within(close.at(), now) > GRACE_NANOS)
          .ifPresent(close -> judge(session, close));
    }
    sessions
        .values()
        .removeIf(session -> session.isJudged()
            && session.closed().filter(close -> now - close.at() > KEPT_NANOS).isPresent());
  }

  /** Checks all remaining records at the end, when every connection must be closed. */
  public void finish() {
    for (AuditedConnection session : sessions.values()) {
      session
          .closed()
          .ifPresentOrElse(
              close -> judge(session, close),
              () -> contradiction(
                  (session.isLive() ? "still LIVE at the end: " : "LIVE at one end only: ")
                      + session));
    }
    sessions.clear();
  }

  private void judge(AuditedConnection session, Close close) {
    if (!session.judge()) {
      return;
    }
    if (session.wasLive()) {
      closes.merge(close.reason(), 1, Integer::sum);
    }
    CloseChecker judge = new CloseChecker(
        shutdownAt,
        hasRival(session),
        hasLostItsRelay(session, close.at()) || isCancelledDial(session),
        machine);
    if (session.isRelayed()
        && close.reason() == CloseReason.SOCKET_FAILED
        && judge.objection(session).isEmpty()) {
      circuitsEnded++;
    }
    judge
        .objection(session)
        .ifPresent(objection -> judge
            .excuse(session)
            .ifPresentOrElse(excuse -> excused.merge(excuse, 1, Integer::sum), () -> {
              unexplained++;
              describe(objection + ": " + session);
            }));
  }

  private boolean hasRival(AuditedConnection session) {
    return sessions.values().stream()
        .anyMatch(other -> other != session
            && other.hasPairOf(session)
            && other.overlaps(session, RIVAL_SLACK_NANOS));
  }

  private boolean hasLostItsRelay(AuditedConnection session, long at) {
    return sessions.values().stream()
        .filter(session::runsOver)
        .flatMap(link -> link.closed().stream())
        .anyMatch(close -> machine.isSameMoment(close.at(), at));
  }

  /** A new relayed connection cancels the other relay dials of its pair: it resets their circuits. */
  private boolean isCancelledDial(AuditedConnection session) {
    return !session.wasLive()
        && session.ends().stream()
            .map(End::close)
            .anyMatch(close -> close != null
                && close.reason() == CloseReason.SOCKET_FAILED
                && hasConnectedByRelay(session, close.at()));
  }

  private boolean hasConnectedByRelay(AuditedConnection session, long at) {
    return sessions.values().stream()
        .filter(other -> other.isRelayed() && other.hasPairOf(session))
        .flatMapToLong(AuditedConnection::liveTimes)
        .anyMatch(liveAt -> machine.isSameMoment(liveAt, at));
  }

  private void inconsistent(int node, String what, long session) {
    contradiction("node " + node + " " + what + ": session " + Long.toHexString(session));
  }

  private void contradiction(String what) {
    contradictions++;
    describe(what);
  }

  /** Retains the first few descriptions for the report. */
  private void describe(String what) {
    if (told.size() < DESCRIPTIONS_MAX) {
      told.add(what);
    }
  }

  /** Begins to watch how many connections there are, and how many peers each node has. */
  public void watchBegins() {
    live.watchBegins();
    for (NodeCounters counters : nodeCounters) {
      counters.peers().watchBegins();
    }
  }

  /** Ends that. */
  public void watchEnds() {
    live.watchEnds();
    for (NodeCounters counters : nodeCounters) {
      counters.peers().watchEnds();
    }
  }

  /** What is known of one node. */
  public NodeCounters counters(int node) {
    return nodeCounters[node];
  }

  /** How many connections of peers are LIVE at both ends, those through other nodes not counted. */
  public MinMaxGauge live() {
    return live;
  }

  /** How many connections were LIVE at some end. */
  public int opened() {
    return opened;
  }

  /** How many of them ran through another node. */
  int relayed() {
    return relayed;
  }

  /** How often some end of a connection has told its end. */
  int ended() {
    return ended;
  }

  /** How many of them were closed, by reason; judged ones only. */
  public Map<CloseReason, Integer> closes() {
    return new EnumMap<>(closes);
  }

  /** How many closes are not explained. */
  public int unexplained() {
    return unexplained;
  }

  /** How many closes are explained by a late machine alone, by what it did. */
  int excused(Excuse excuse) {
    return excused.getOrDefault(excuse, 0);
  }

  /** The number of inconsistent events. */
  public int contradictions() {
    return contradictions;
  }

  /** Descriptions of the first few unexplained closes and contradictions. */
  public List<String> told() {
    return List.copyOf(told);
  }

  /** How many relayed connections were reset because their circuit had a reason to end. */
  int circuitsEnded() {
    return circuitsEnded;
  }
}
