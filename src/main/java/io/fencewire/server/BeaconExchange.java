package io.fencewire.server;

import io.fencewire.bus.message.LanMessage;
import io.fencewire.bus.message.LanPeer;
import io.fencewire.common.BoundedMap;
import io.fencewire.peer.Budget;
import io.fencewire.peer.ListenAddress;
import io.fencewire.peer.PeerId;
import io.fencewire.protocol.wire.Bytes;
import io.fencewire.protocol.wire.WireException;
import java.util.Map;
import java.util.random.RandomGenerator;
import org.jspecify.annotations.Nullable;

/**
 * Decides when a node sends its beacon, and which received ones go on to the refresher. Whatever
 * arrives, it sends at most two answers a second.
 */
final class BeaconExchange {
  /** The longest time between two beacons. */
  static final long INTERVAL_NANOS = 30_000_000_000L;

  /** The shortest time between a beacon and an answer. */
  static final long ANSWER_GAP_NANOS = 500_000_000L;

  /** The limit of beacons a second from one IP address. A host may run many nodes. */
  static final int PER_HOST_MAX = 200;

  /** The limit of beacons a second from all. */
  static final int TOTAL_MAX = 2_000;

  private static final int HOSTS_MAX = 1_024;
  private static final long JITTER_NANOS = 50_000_000L;

  /** Multicast is lossy, so a node solicits three times, this far apart. */
  private static final long SOLICIT_GAP_NANOS = 1_000_000_000L;

  private static final int SOLICITATIONS = 3;

  private final Bytes network;
  private final PeerId self;
  private final int port;
  private final RandomGenerator random;
  private final Map<String, Budget> byHost = new BoundedMap<>(HOSTS_MAX, true);
  private final Budget total = new Budget(TOTAL_MAX, 1);
  private final Budget otherNetworks = new Budget(1, 0);
  private int solicitations;
  private long sentAt;
  private long dueAt;

  /** The exchange of a node that has sent nothing yet. Its port is 0 if it can't be dialled. */
  BeaconExchange(Bytes networkId, PeerId self, int port, RandomGenerator random, long now) {
    this.network = Beacon.tagOf(networkId);
    this.self = self;
    this.port = port;
    this.random = random;
    this.sentAt = now - INTERVAL_NANOS;
    solicit(now);
  }

  /** The node has a new address or a new table: it announces itself now, and asks for answers. */
  void solicit(long now) {
    solicitations = SOLICITATIONS;
    dueAt = now;
  }

  /** When {@link #next} is due. */
  long dueAt() {
    return dueAt;
  }

  /** The datagram to send now, for a node of this kind. */
  byte[] next(LanPeer.Kind kind, long now) {
    boolean solicits = solicitations > 0;
    solicitations -= solicits ? 1 : 0;
    sentAt = now;
    dueAt = now
        + (solicitations > 0
            ? SOLICIT_GAP_NANOS
            : INTERVAL_NANOS - random.nextLong(INTERVAL_NANOS / 6));
    return new Beacon(network, self, kind, port, solicits).encode();
  }

  /** Handles a datagram from this IP address. Returns what to tell the refresher, or null. */
  @Nullable
  LanMessage received(String ip, byte[] datagram, long now) {
    Beacon beacon;
    try {
      beacon = Beacon.decode(datagram);
    } catch (WireException otherFormat) {
      return null;
    }
    if (!beacon.network().equals(network)) {
      return take(otherNetworks, 10, now) ? new LanMessage.HeardOtherNetwork() : null;
    }
    if (beacon.identity().equals(self)
        || !take(byHost.computeIfAbsent(ip, none -> new Budget(PER_HOST_MAX, 1)), 1, now)
        || !take(total, 1, now)) {
      return null;
    }
    if (beacon.solicits() && port != 0) {
      long wait = Math.max(sentAt + ANSWER_GAP_NANOS - now, random.nextLong(JITTER_NANOS));
      dueAt = now + Math.min(dueAt - now, wait);
    }
    return beacon.port() == 0
        ? null
        : new LanMessage.Heard(
            new LanPeer(beacon.identity(), new ListenAddress(ip, beacon.port()), beacon.kind()));
  }

  private static boolean take(Budget budget, int units, long now) {
    if (budget.isOver(now)) {
      return false;
    }
    budget.take(units, now);
    return true;
  }
}
