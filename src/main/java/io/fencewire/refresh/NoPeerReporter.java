package io.fencewire.refresh;

import io.fencewire.common.OutageTimer;
import io.fencewire.peer.CloseReason;
import io.fencewire.peer.DialTarget;
import java.util.LinkedHashMap;
import java.util.Map;
import java.util.stream.Collectors;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/**
 * Explains why a node has no peer, once per outage. Otherwise a node whose dials all fail would
 * look like one that no peer has found yet.
 *
 * <p>Being alone is not always trouble: a new hub waits to be dialled, some node is the first on its LAN, and peers restart.
 * Those cases get an explanation, but no warning.
 */
final class NoPeerReporter {
  /** A node should have a peer this long after its first chance to dial, or its last peer. */
  static final long TIMEOUT_NANOS = 10_000_000_000L;

  /** An applicant's dial ends only when its peer has an answer from the enroller, or has given up. */
  private static final long APPLICANT_TIMEOUT_NANOS = 30_000_000_000L;

  private static final int TOLD_MAX = 3;

  private final Map<DialTarget, String> failures = new LinkedHashMap<>();
  private String onLan = "";
  private boolean begun;
  private boolean hadPeers;
  private long start;
  private boolean told;
  private boolean hasWarned;
  private boolean isBootstrap;
  private boolean isPrivate;
  private boolean hasLostPeer;
  private boolean hasUnreachablePeer;
  private boolean hasFault;
  private boolean isApplicant;
  // The last address whose node has answered, and has not admitted this one.
  private @Nullable DialTarget reached;

  /** A line for the log. */
  record Explanation(String text, boolean isWarning) {}

  /**
   * A dial has failed.
   *
   * @param isRequired whether a node should always run there, as a hub does
   */
  void failed(DialTarget address, CloseReason reason, String detail, boolean isRequired) {
    if (reason == CloseReason.SELF_CONNECTION) {
      isBootstrap = true;
    } else {
      hasUnreachablePeer = true;
      hasFault |= isRequired || !isAbsence(reason);
    }
    if (reason == CloseReason.NOT_ADMITTED) {
      reached = address;
    }
    if (failures.containsKey(address) || failures.size() < TOLD_MAX) {
      failures.put(address, address + ": " + cause(reason, detail) + transportHint(reason));
    }
  }

  /** The network is private, so all its nodes use TLS. */
  void setPrivate() {
    isPrivate = true;
  }

  /** Sets whether the node waits for its first grant. */
  void setApplicant(boolean awaitsGrant) {
    isApplicant = awaitsGrant;
  }

  /** A node that has had a peer uses the right transport. */
  private String transportHint(CloseReason reason) {
    return switch (reason) {
      case SOCKET_CLOSED, SOCKET_FAILED, TLS_FAILED ->
        isPrivate || hadPeers ? "" : ", or use another listen.transport";
      default -> "";
    };
  }

  private static boolean isAbsence(CloseReason reason) {
    return switch (reason) {
      case DIAL_FAILED, DIAL_TIMEOUT, SHUTDOWN -> true;
      default -> false;
    };
  }

  /** A connection has ended. A peer that stops cleanly says so. */
  void ended(CloseReason reason) {
    hasLostPeer = reason != CloseReason.SHUTDOWN;
  }

  /** Sets what LAN discovery has found, as {@link #describeLan} says it. */
  void lanSearched(String result, boolean hasFailedDial) {
    // The beacon of a peer that has stopped is remembered for a while.
    hasFault |= hasFailedDial && !hadPeers;
    onLan = result;
  }

  /** Whether LAN discovery is on. */
  boolean searchesLan() {
    return !onLan.isEmpty();
  }

  /**
   * Why LAN discovery has brought no peer.
   *
   * @param heard how many nodes of this network have been heard
   * @param failure the last failed dial of one of them; empty if there was none
   */
  static String describeLan(int heard, boolean hasHeardOtherNetwork, String failure) {
    if (heard > 0) {
      return failure.isEmpty()
          ? "Beacons were heard on the LAN, but from no node that this one dials"
          : "Beacons were heard on the LAN, but " + failure;
    }
    return hasHeardOtherNetwork
        ? "No beacon of this network was heard on the LAN, only those of another one: compare"
            + " network.name (--network-name) or the invitations"
        : "No beacon was heard on the LAN: check that another node runs there with discovery.lan"
            + " (--lan), and that no firewall or access point drops multicast to UDP port 4130";
  }

  /**
   * What to log now; usually null. The first call marks when the node could dial.
   *
   * @param peers how many there are
   * @param needsPeer whether this node can't work alone, as a device or a node that no member has admitted yet
   */
  @Nullable
  Explanation explain(int peers, boolean needsPeer, long now) {
    if (!begun || peers > 0) {
      begun = true;
      start = now;
    }
    if (peers > 0) {
      hadPeers = true;
      told = false;
      hasWarned = false;
      hasUnreachablePeer = false;
      hasFault = false;
      failures.clear();
    }
    // A node that dials no peer, and whose inbound peers have left, is healthy.
    boolean isWell = peers > 0 || (hadPeers && failures.isEmpty());
    if (isWell || now - start < (isApplicant ? APPLICANT_TIMEOUT_NANOS : TIMEOUT_NANOS)) {
      return null;
    }
    // Two hubs that name each other don't start at the same moment.
    boolean awaitsStart =
        (hadPeers || isBootstrap) && (now - start) / 1_000_000 < OutageTimer.RESTART_MILLIS;
    boolean isWarning = !awaitsStart && (needsPeer || isTrouble());
    if (isWarning ? hasWarned : told) {
      return null;
    }
    told = true;
    hasWarned |= isWarning;
    return new Explanation(describe(), isWarning);
  }

  private boolean isTrouble() {
    boolean isFoundByOthers = isBootstrap || searchesLan();
    return hasFault || (hasUnreachablePeer && (hasLostPeer || !isFoundByOthers));
  }

  private String describe() {
    if (isApplicant && reached != null) {
      return "no peer yet, because this node is not enrolled. It has reached " + reached
          + ". Its health cause 'enrolment' says what its enrollers have answered; if none has, ask the owner whether its invitation is still valid";
    }
    if (failures.isEmpty() && onLan.isEmpty()) {
      return "no peer yet, and no address to dial: set one in peers.bootstrap, or let others dial"
          + " this node";
    }
    String since = hadPeers ? "no peer any more. " : "no peer yet. ";
    return since
        + Stream.concat(failures.values().stream(), Stream.of(onLan))
            .filter(part -> !part.isEmpty())
            .collect(Collectors.joining(". "));
  }

  /** Why a dial has failed, in words. */
  static String cause(CloseReason reason, String detail) {
    return switch (reason) {
      case SELF_CONNECTION ->
        "it is this node, which waits to be dialled; or another node has the same key";
      case ALREADY_CONNECTED ->
        "a node with our key is already connected there: another JVM of this node, or a node that needs a"
            + " key of its own";
      case HANDSHAKE_TIMEOUT ->
        "connected, but the handshake timed out; the peer may be overloaded or not a"
            + " node, or the path drops large packets: try a smaller MTU";
      case SOCKET_CLOSED, SOCKET_FAILED, TLS_FAILED ->
        "connected, but the handshake failed; the peer may be restarting, overloaded or not a node";
      case DIAL_TIMEOUT ->
        "connect timed out; "
            + (detail.isEmpty() || detail.endsWith(reason.name())
                ? "the peer may be down, or behind a firewall"
                : detail);
      case DIAL_FAILED -> "connect failed: " + detail;
      case OUTDATED_VERSION -> reason.meaning() + (detail.isEmpty() ? "" : ": " + detail);
      default -> reason.meaning();
    };
  }
}
