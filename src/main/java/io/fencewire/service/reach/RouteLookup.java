package io.fencewire.service.reach;

import io.fencewire.peer.ListenAddress;
import io.fencewire.peer.PeerId;
import java.util.ArrayDeque;
import java.util.ArrayList;
import java.util.Deque;
import java.util.HashSet;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.OptionalLong;
import java.util.Queue;
import java.util.Set;
import java.util.function.Predicate;
import java.util.stream.LongStream;
import org.jspecify.annotations.Nullable;

/**
 * The state machine that finds a route to one peer. It dials the peer on the LAN, if it was heard there. Then it asks all neighbours whether they are
 * connected to the peer. A hub may refer it to other hubs.
 * Next it tries a cached route. If that is missing or fails, a
 * neighbour queries the network for the peer's record, which lists routes. The first route is tried
 * immediately, and the next one concurrently after a delay. The first LIVE connection ends the
 * lookup. A full relay is retried until the timeout.
 */
final class RouteLookup {
  /** The delay after which the next route is tried concurrently. */
  static final long HEDGE_NANOS = 500_000_000L;

  /** How long the neighbours may take to reply. */
  static final long ANSWER_NANOS = 300_000_000L;

  /** The wait for the peer's record before another neighbour queries the network. */
  static final long RECORD_NANOS = 800_000_000L;

  /** The wait after the last query, which is longer because no retry follows. */
  static final long LAST_RECORD_NANOS = 3_000_000_000L;

  /** How many neighbours query the network, one after the other. */
  static final int PUBLISHERS_MAX = 2;

  private final Port port;
  private final Predicate<PeerId> isUnreliable;
  private final List<PeerId> unasked = new ArrayList<>();
  private final Set<PeerId> asked = new LinkedHashSet<>();
  private final Queue<PeerId> publishers = new ArrayDeque<>();
  private final Deque<PeerRoute> routes = new ArrayDeque<>();
  // Each counts once for a query.
  private final Set<PeerId> forwarders = new HashSet<>();
  private final Set<PeerRoute> seen = new HashSet<>();
  private final Set<PeerRoute> tried = new HashSet<>();

  // Routes through a relay that is being tried. A second connection would replace the first.
  private final List<PeerRoute> deferred = new ArrayList<>();
  private final List<PeerRoute> full = new ArrayList<>();
  private long retryAt;
  private long retryUntil;
  private @Nullable PeerRoute remembered;
  private long answersUntil;
  private long nextRouteAt;
  private long recordUntil;
  private boolean awaitsRecord;
  private boolean over;

  /** The effects of a lookup. None calls back synchronously. */
  interface Port {
    /**
     * Asks a neighbour whether it is connected to the peer; {@link RouteLookup#answered} follows.
     */
    void ask(PeerId neighbour);

    /** Has a neighbour query the network; {@link RouteLookup#recordReceived} may follow. */
    void askNetwork(PeerId neighbour);

    /** Tries this route; {@link RouteLookup#found} or {@link RouteLookup#routeFailed} follows. */
    void tryRoute(PeerRoute route);

    /** What a slow link adds to a wait for the network. */
    default long allowanceNanos() {
      return 0;
    }

    /** Reports the result; {@code why} explains a failure. */
    void end(boolean connected, String why);
  }

  /**
   * Starts the lookup.
   *
   * @param onLan where the peer was heard on the LAN. Those addresses cost no uplink, so they come first
   * @param neighbours the possible relays, in any order
   * @param publishers the peers that may query the network if no neighbour knows the peer
   * @param isUnreliable whether a neighbour's recent routes have failed
   */
  RouteLookup(
      List<ListenAddress> onLan,
      List<PeerId> neighbours,
      List<PeerId> publishers,
      Predicate<PeerId> isUnreliable,
      Port port,
      long now) {
    this.port = port;
    this.isUnreliable = isUnreliable;
    onLan.stream()
        .map(address -> new PeerRoute(null, address))
        .filter(seen::add)
        .forEach(routes::add);
    unasked.addAll(neighbours);
    publishers.stream().limit(PUBLISHERS_MAX).forEach(this.publishers::add);
    settle(now);
  }

  /**
   * Sets the cached route. Only one is used: if it is stale, others of its age may be too, and the
   * network knows better.
   */
  void remember(PeerRoute route) {
    remembered = route;
  }

  /** A neighbour has replied, or its request has failed. */
  void answered(PeerId neighbour, boolean isConnected, long now) {
    asked.remove(neighbour);
    PeerRoute route = new PeerRoute(neighbour, null);
    if (isConnected && seen.add(route)) {
      if (isUnreliable.test(neighbour)) {
        routes.addLast(route);
      } else {
        routes.addFirst(route); // no route is shorter
      }
    }
    settle(now);
  }

  /** A hub has replied that it lacks the peer, and that these routes may lead there. */
  void referred(PeerId hub, List<PeerRoute> referred, long now) {
    referred.stream().filter(seen::add).forEach(routes::add);
    answered(hub, false, now);
  }

  /** The peer's record has arrived. */
  void recordReceived(PeerRouteRecord peerRecord, long now) {
    awaitsRecord = false;
    peerRecord.routes().stream().filter(seen::add).forEach(routes::add);
    settle(now);
  }

  /** A neighbour has forwarded a record, and may have forged it. So the wait for one goes on. */
  void recordForwarded(PeerId neighbour, PeerRouteRecord peerRecord, long now) {
    if (forwarders.add(neighbour)) {
      peerRecord.routes().stream().filter(seen::add).forEach(routes::add);
      settle(now);
    }
  }

  /** The neighbour that was to query the network is gone, so no record will come through it. */
  void publisherLeft(long now) {
    awaitsRecord = false;
    settle(now);
  }

  /** A route has connected. */
  void found() {
    end(true, "");
  }

  /** A route has failed. */
  void routeFailed(PeerRoute route, long now) {
    tried.remove(route);
    routes.addAll(deferred);
    deferred.clear();
    settle(now);
  }

  /** The relay of a route has reached a limit. It is retried after a pause, until a time. */
  void relayFull(PeerRoute route, long now, long pauseNanos, long until) {
    full.add(route);
    retryUntil = until;
    retryAt = now + Math.min(pauseNanos, Math.max(0, until - now));
    routeFailed(route, now);
  }

  /** Whether a route waits for a full relay. */
  boolean hasFullRelay() {
    return !full.isEmpty();
  }

  /** The time of {@link #deadline} has come. */
  void wake(long now) {
    settle(now);
  }

  private void settle(long now) {
    while (!over && !waits(now)) {
      if (routes.isEmpty() && !unasked.isEmpty()) {
        answersUntil = now + ANSWER_NANOS + port.allowanceNanos() / 4;
        asked.addAll(unasked);
        unasked.forEach(port::ask);
        unasked.clear();
      } else if (routes.isEmpty() && remembered != null) {
        PeerRoute route = remembered;
        remembered = null;
        if (seen.add(route)) {
          routes.add(route);
        }
      } else if (!routes.isEmpty() && isRelayInUse(routes.element())) {
        deferred.add(routes.remove());
      } else if (!routes.isEmpty()) {
        PeerRoute route = routes.remove();
        tried.add(route);
        nextRouteAt = now + HEDGE_NANOS + port.allowanceNanos();
        port.tryRoute(route);
      } else if (!full.isEmpty() && now - retryUntil < 0) {
        routes.addAll(full);
        full.clear();
      } else if (!full.isEmpty() && tried.isEmpty()) {
        end(
            false,
            "the relay is full, or the peer is; see relay.maxCircuits and relay.maxCircuitsPerPeer");
      } else if (full.isEmpty() && !publishers.isEmpty()) {
        PeerId next = publishers.remove();
        awaitsRecord = true;
        forwarders.clear();
        recordUntil =
            now + (publishers.isEmpty() ? LAST_RECORD_NANOS : RECORD_NANOS) + port.allowanceNanos();
        port.askNetwork(next);
      } else if (tried.isEmpty() && asked.isEmpty()) {
        end(false, "no route was found");
      } else {
        return; // every attempt in flight has its own timeout
      }
    }
  }

  private boolean isRelayInUse(PeerRoute route) {
    PeerId relay = route.relay();
    return relay != null && tried.stream().anyMatch(other -> relay.equals(other.relay()));
  }

  private boolean waits(long now) {
    return deadline(now).isPresent();
  }

  private void end(boolean connected, String why) {
    if (!over) {
      over = true;
      port.end(connected, why);
    }
  }

  /** When {@link #wake} is due; empty if no timer is needed. */
  OptionalLong deadline(long now) {
    if (over) {
      return OptionalLong.empty();
    }
    LongStream.Builder times = LongStream.builder();
    if (!tried.isEmpty()) {
      times.add(nextRouteAt);
    }
    if (routes.isEmpty()) {
      if (!asked.isEmpty()) {
        times.add(answersUntil);
      }
      if (awaitsRecord) {
        times.add(recordUntil);
      }
      if (!full.isEmpty()) {
        times.add(retryAt);
      }
    }
    return times.build().filter(time -> now - time < 0).max();
  }
}
