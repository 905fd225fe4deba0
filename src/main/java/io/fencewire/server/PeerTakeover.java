package io.fencewire.server;

import io.fencewire.peer.ListenAddress;
import io.fencewire.peer.PeerConnection;
import io.fencewire.peer.ServerId;
import java.util.List;
import java.util.Set;

/**
 * Takes over the peers of sibling servers that are gone, or that hand them over before they stop.
 */
final class PeerTakeover {
  /**
   * Takeover is delayed this long after a pause of this process. A sibling that seems gone has then
   * most likely just lost contact with us.
   */
  static final long AFTER_PAUSE_NANOS = 15_000_000_000L;

  private final SiblingConnections siblings;
  private final OrphanedPeerRedialer orphans;
  private final LocalPauseDetector pauses;
  private final String jvm;
  private long pausedNanos;
  private long wokeAt;

  /** {@code jvm} is the one this server runs in. */
  PeerTakeover(
      SiblingConnections siblings,
      OrphanedPeerRedialer orphans,
      LocalPauseDetector pauses,
      String jvm) {
    this.siblings = siblings;
    this.orphans = orphans;
    this.pauses = pauses;
    this.jvm = jvm;
  }

  /** Whether a server in another JVM could take over peers. */
  boolean isPossible() {
    return !siblings.outside(jvm).isEmpty();
  }

  /**
   * A sibling has closed these, which others shall dial. Those in its JVM are about to stop as
   * well. One that leaves right after it has come may not have said yet where it runs.
   */
  void handedOver(ServerId from, List<PeerConnection> connections, long now) {
    siblings.gaveUp(connections);
    String leaving = siblings.jvmOf(from);
    if (!jvm.equals(leaving)) {
      orphans.inherit(connections, siblings.outside(leaving), now);
    }
  }

  /**
   * Which peers to dial now.
   *
   * @param jvms the JVMs that are there
   */
  List<ListenAddress> toDial(Set<String> jvms, long now) {
    long delay = delay(now);
    List<PeerConnection> lost = siblings.takeGone(jvms, now);
    if (!lost.isEmpty()) {
      orphans.inherit(lost, siblings.ids(), now + delay);
    }
    return orphans.due(now);
  }

  private long delay(long now) {
    long paused = now - pauses.awake(now);
    if (paused > pausedNanos) {
      pausedNanos = paused;
      wokeAt = now;
    }
    return pausedNanos == 0 ? 0 : Math.max(0, wokeAt + AFTER_PAUSE_NANOS - now);
  }
}
