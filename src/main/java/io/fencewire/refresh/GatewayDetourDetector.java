package io.fencewire.refresh;

import io.fencewire.peer.ConnectionToken;
import io.fencewire.refresh.ConnectedPeers.Peer;
import java.util.Comparator;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;

/**
 * Finds out whether a discovered gateway is farther away than a hub, as that of another site is across a VPN. A gateway that
 * answers as on a LAN is not compared with a hub, so most devices send nothing across the uplink for this.
 */
final class GatewayDetourDetector {
  /** The body of a request. It is small, because all devices of a slow LAN may send it to a hub. */
  static final int SAMPLE_BYTES = 16_000;

  private static final long LAN_NANOS = 30_000_000L;
  private static final int GATEWAY_SAMPLES_MAX = 8;
  private static final int HUB_SAMPLES = 3;

  // The pause between a gateway's samples. It doubles for a detour, which may only have been busy.
  private static final long PAUSE_NANOS = 250_000_000L;
  private static final int DOUBLINGS_MAX = 14;

  private final Map<ConnectionToken, DistanceSamples> byGateway = new HashMap<>();
  private DistanceSamples hub = DistanceSamples.NONE;
  private long sampledAt;

  /** Sets the discovered gateways. The time of the hubs is kept while one of those is distant. */
  void update(List<Peer> gateways) {
    List<ConnectionToken> tokens = gateways.stream().map(Peer::token).toList();
    byGateway.keySet().retainAll(tokens);
    tokens.forEach(token -> byGateway.putIfAbsent(token, DistanceSamples.NONE));
    if (byGateway.values().stream().noneMatch(GatewayDetourDetector::isDistant)) {
      hub = DistanceSamples.NONE;
    }
  }

  /** The peer to measure next: one of these gateways, or else one of these hubs. */
  Optional<Peer> next(List<Peer> gateways, List<Peer> hubs, long now) {
    Optional<Peer> gateway = gateways.stream()
        .filter(one -> isDue(one, now))
        .min(Comparator.comparingInt(one -> samples(one).count()));
    sampledAt = gateway.isPresent() ? now : sampledAt;
    return gateway.or(() -> hubs.stream().filter(one -> needsHubSample()).findFirst());
  }

  private boolean isDue(Peer gateway, long now) {
    DistanceSamples own = samples(gateway);
    int doublings = Math.min(DOUBLINGS_MAX, Math.max(0, own.count() - GATEWAY_SAMPLES_MAX));
    return !isNear(gateway)
        && (!isDistant(own) || isDetour(gateway))
        && (own.count() == 0 || now - sampledAt >= PAUSE_NANOS << doublings);
  }

  private boolean needsHubSample() {
    return hub.count() < HUB_SAMPLES
        && byGateway.values().stream().anyMatch(GatewayDetourDetector::isDistant);
  }

  void measured(Peer peer, long nanos) {
    if (peer.isGateway()) {
      byGateway.computeIfPresent(peer.token(), (same, before) -> before.with(nanos));
    } else {
      hub = hub.with(nanos);
    }
  }

  private DistanceSamples samples(Peer gateway) {
    return byGateway.getOrDefault(gateway.token(), DistanceSamples.NONE);
  }

  private static boolean isDistant(DistanceSamples samples) {
    return samples.count() >= GATEWAY_SAMPLES_MAX && samples.bestNanos() >= LAN_NANOS;
  }

  /** Whether it is configured, has answered as on a LAN, or is no farther away than a hub. */
  boolean isNear(Peer gateway) {
    DistanceSamples own = samples(gateway);
    return !byGateway.containsKey(gateway.token())
        || own.bestNanos() < LAN_NANOS
        || (isDistant(own) && hub.count() >= HUB_SAMPLES && !isDetour(gateway));
  }

  /** Whether a device that uses this gateway should also connect to a hub: to measure it, or to move to it. */
  boolean needsHub(Peer gateway) {
    return isDistant(samples(gateway)) && !isNear(gateway);
  }

  /** Whether it takes a quarter longer than a hub. On a slow LAN, both take about as long. Failed requests show no distance. */
  boolean isDetour(Peer gateway) {
    DistanceSamples own = samples(gateway);
    return isDistant(own)
        && hub.count() >= HUB_SAMPLES
        && own.bestNanos() != Long.MAX_VALUE
        && own.bestNanos() - own.bestNanos() / 5 > hub.bestNanos();
  }
}
