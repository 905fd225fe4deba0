package io.fencewire.refresh;

import io.fencewire.peer.ConnectionToken;
import io.fencewire.refresh.ConnectedPeers.Peer;
import java.util.Comparator;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;

/**
 * Compares a device's gateways with each other; {@link GatewayDetourDetector} compares them with a hub.
 * Beacons also cross a layer-2 VPN, so they prove nothing. The meter times a padded request, which shows both
 * a long and a narrow link.
 */
final class GatewayDistanceMeter {

  /** The body of a request. */
  static final int SAMPLE_BYTES = 120_000;

  /** The devices of a site may measure at the same time, so a near gateway may need several. */
  private static final int SAMPLES_MAX = 8;

  /** A gateway that takes less is near, and needs no further sample. */
  private static final long NEAR_NANOS = 20_000_000L;

  /** A far gateway takes so many times as long as the nearest. Smaller differences would divide a site among its gateways. */
  private static final int FAR_FACTOR = 2;

  private final Map<ConnectionToken, DistanceSamples> byConnection = new HashMap<>();

  private static boolean isComplete(DistanceSamples samples) {
    return samples.bestNanos() < NEAR_NANOS || samples.count() >= SAMPLES_MAX;
  }

  /** Sets the gateways to compare. A single one is not measured. */
  void update(List<Peer> gateways) {
    List<ConnectionToken> tokens = gateways.stream().map(Peer::token).toList();
    byConnection.keySet().retainAll(tokens);
    if (tokens.size() > 1) {
      tokens.forEach(token -> byConnection.putIfAbsent(token, DistanceSamples.NONE));
    }
  }

  /** The gateway to measure next. */
  Optional<Peer> next(List<Peer> gateways) {
    return gateways.stream()
        .filter(one -> byConnection.containsKey(one.token()) && !isComplete(samples(one)))
        .min(Comparator.comparingInt(one -> samples(one).count()));
  }

  /** A sample has ended. One that has failed has taken {@code Long.MAX_VALUE}. */
  void measured(ConnectionToken gateway, long nanos) {

    byConnection.computeIfPresent(gateway, (same, before) -> before.with(nanos));
  }

  private DistanceSamples samples(Peer gateway) {
    return byConnection.getOrDefault(gateway.token(), DistanceSamples.NONE);
  }

  boolean isComplete() {
    return byConnection.values().stream().allMatch(GatewayDistanceMeter::isComplete);
  }

  /** Whether it has had all its samples, and another gateway is clearly nearer. */
  boolean isFar(Peer gateway) {
    DistanceSamples own = samples(gateway);
    long nearest = byConnection.values().stream()
        .mapToLong(DistanceSamples::bestNanos)
        .min()
        .orElse(Long.MAX_VALUE);

    return isComplete(own)
        && own.bestNanos() >= NEAR_NANOS
        && own.bestNanos() / FAR_FACTOR > nearest;
  }
}
