package io.fencewire.api;

import io.fencewire.peer.PeerId;
import io.vertx.core.Future;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.function.LongSupplier;
import java.util.function.Supplier;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/** Caches the smoothed round-trip time of each peer. */
final class RttCache {
  private static final Logger LOG = LoggerFactory.getLogger(RttCache.class);
  private static final long TTL_NANOS = 5_000_000_000L;

  private final Supplier<Future<List<PeerStatus>>> peers;
  private final LongSupplier nanoTime;
  private volatile Map<PeerId, Long> known = Map.of();
  private volatile long refreshedAt;

  RttCache(Supplier<Future<List<PeerStatus>>> peers, LongSupplier nanoTime) {
    this.peers = peers;
    this.nanoTime = nanoTime;
    this.refreshedAt = nanoTime.getAsLong() - TTL_NANOS;
  }

  /** The RTT in nanoseconds; 0 if it is unknown. */
  long to(PeerId peer) {
    if (nanoTime.getAsLong() - refreshedAt >= TTL_NANOS) {
      refreshedAt = nanoTime.getAsLong();
      peers
          .get()
          .onFailure(
              problem -> LOG.debug("RTTs were not refreshed; the next request retries", problem))
          .onSuccess(all -> {
            Map<PeerId, Long> measured = new HashMap<>();
            for (PeerStatus one : all) {
              if (one.rtt() != null) {
                measured.put(one.connection().peer(), one.rtt().smoothedNanos());
              }
            }
            known = measured;
          });
    }
    return known.getOrDefault(peer, 0L);
  }
}
