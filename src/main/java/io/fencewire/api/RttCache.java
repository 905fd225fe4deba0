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

/** How long bytes are under way to each peer and back, as it was measured lately. */
final class RttCache {
  private static final Logger LOG = LoggerFactory.getLogger(RttCache.class);
  private static final long GOOD_NANOS = 5_000_000_000L;

  private final Supplier<Future<List<PeerStatus>>> peers;
  private final LongSupplier nanoTime;
  private volatile Map<PeerId, Long> known = Map.of();
  private volatile long askedAt;

  RttCache(Supplier<Future<List<PeerStatus>>> peers, LongSupplier nanoTime) {
    this.peers = peers;
    this.nanoTime = nanoTime;
    this.askedAt = nanoTime.getAsLong() - GOOD_NANOS;
  }

  /** In nanoseconds; 0 if that is not known. */
  long to(PeerId peer) {
    if (nanoTime.getAsLong() - askedAt >= GOOD_NANOS) {
      askedAt = nanoTime.getAsLong();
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
