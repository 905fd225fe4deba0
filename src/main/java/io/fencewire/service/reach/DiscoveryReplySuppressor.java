package io.fencewire.service.reach;

import io.fencewire.bus.message.DirectMessage.FindProviders;
import io.fencewire.common.BoundedMap;
import io.fencewire.common.Sha256;
import io.fencewire.peer.PeerId;
import io.fencewire.peer.Service;
import io.fencewire.protocol.wire.ByteWriter;
import java.util.Map;

/**
 * Decides whether this node replies to a network-wide provider query. A thousand nodes may provide
 * the service, so each waits a random delay, and stays silent once a few others have replied.
 */
final class DiscoveryReplySuppressor {
  /** The number of replies that suppresses further ones. */
  static final int ENOUGH = 3;

  /** How long a node stays silent on queries for other providers after it has replied. */
  static final long AGAIN_NANOS = 30_000_000_000L;

  /** The longest delay. Most nodes wait nearly this long, and a few reply early. */
  static final long PAUSE_NANOS = 500_000_000L;

  private static final double STEEPNESS = 7;
  private static final int SERVICES_MAX = 1_000;

  private final Map<Service, Known> known = new BoundedMap<>(SERVICES_MAX, true);

  private static final class Known {
    private long offers;
    private boolean hasReplied;
    private long repliedAt;
  }

  /** Ignores the revision of an edge offer: the text after its last colon. */
  private Known of(Service service) {
    String name = service.topic();
    Service key = name.startsWith(FindProviders.EDGE)
        ? new Service(name.substring(0, name.lastIndexOf(':')), service.isStream())
        : service;
    return known.computeIfAbsent(key, none -> new Known());
  }

  /**
   * The delay before deciding whether to reply.
   *
   * @param random uniform, from 0 to 1
   */
  static long pause(double random) {
    return (long) (PAUSE_NANOS / STEEPNESS * Math.log(1 + (Math.exp(STEEPNESS) - 1) * random));
  }

  /** Counts another node's offer of the service. */
  void offerReceived(Service service) {
    of(service).offers++;
  }

  /** The number of offers received for the service. */
  long offerCount(Service service) {
    return of(service).offers;
  }

  /**
   * Whether to reply now. If so, the reply counts as sent.
   *
   * @param before the number of offers when the query arrived; ignored by a query with odds, which
   *     wants every sampled node
   */
  boolean shouldReply(ProviderQuery wanted, long before, long now) {
    Known service = of(wanted.service());
    boolean isKnown = service.hasReplied && now - service.repliedAt < AGAIN_NANOS;
    boolean isMeant = wanted.odds() != FindProviders.OTHERS || !isKnown;
    int enough =
        ProviderQuery.isOfHistory(wanted.service()) ? FindProviders.REPLICA_OFFERS : ENOUGH;
    if (wanted.odds() < 0 && (!isMeant || service.offers - before >= enough)) {
      return false;
    }
    service.hasReplied = true;
    service.repliedAt = now;
    return true;
  }

  /**
   * Whether a query samples this node. A node can't choose to be sampled.
   *
   * @param queryId the id of the query's message, which its author can't know in advance
   */
  static boolean isSampled(PeerId self, String queryId, int odds) {
    byte[] name = queryId.getBytes(java.nio.charset.StandardCharsets.UTF_8);
    byte[] hash = Sha256.of(new ByteWriter(64).bytes(self.toBytes()).bytes(name).toArray());
    return odds >= 0 && odds < 8 * Integer.BYTES && lowest(hash, odds) == 0;
  }

  private static int lowest(byte[] hash, int bits) {
    int value = java.nio.ByteBuffer.wrap(hash).getInt();
    return bits == 0 ? 0 : value >>> (Integer.SIZE - bits);
  }
}
