package io.fencewire.service.reach;

import io.fencewire.bus.message.DirectMessage.FindProviders;
import io.fencewire.common.BoundedMap;
import io.fencewire.common.Sha256;
import io.fencewire.peer.PeerId;
import io.fencewire.peer.Service;
import io.fencewire.protocol.wire.ByteWriter;
import java.util.Map;

/**
 * Whether this node answers when the whole network is asked who provides a service. A thousand may:
 * so each waits for a while, and is silent once a few others have answered.
 */
final class ReplySuppressor {
  /** So many answers are enough. */
  static final int ENOUGH = 3;

  /** For so long a node does not answer again if others are wanted, so that these have their turn. */
  static final long AGAIN_NANOS = 30_000_000_000L;

  /** The longest pause. Most of the nodes wait nearly so long, and a few answer early. */
  static final long PAUSE_NANOS = 500_000_000L;

  private static final double STEEPNESS = 7;
  private static final int SERVICES_MAX = 1_000;

  private final Map<Service, Known> known = new BoundedMap<>(SERVICES_MAX, true);

  private static final class Known {
    private long answers;
    private boolean isTold;
    private long toldAt;
  }

  private Known of(Service service) {
    return known.computeIfAbsent(service, none -> new Known());
  }

  /**
   * After how long to look whether an answer is still wanted.
   *
   * @param luck from 0 to 1
   */
  static long pause(double luck) {
    return (long) (PAUSE_NANOS / STEEPNESS * Math.log(1 + (Math.exp(STEEPNESS) - 1) * luck));
  }

  /** Another node has told that it provides the service. */
  void heard(Service service) {
    of(service).answers++;
  }

  /** How many have told so. */
  long heardOf(Service service) {
    return of(service).answers;
  }

  /**
   * Whether an answer is wanted now; then it counts as given.
   *
   * @param before how many had answered when the question came; a question for some that are drawn
   *     wants them all
   */
  boolean answers(ProviderQuery wanted, long before, long now) {
    Known service = of(wanted.service());
    boolean isKnown = service.isTold && now - service.toldAt < AGAIN_NANOS;
    boolean isMeant = wanted.odds() != FindProviders.OTHERS || !isKnown;
    boolean isForReplicas =
        ProviderQuery.isOfHistory(wanted.service()) && !wanted.service().isStream();
    int enough = isForReplicas ? FindProviders.REPLICA_OFFERS : ENOUGH;
    if (wanted.odds() < 0 && (!isMeant || service.answers - before >= enough)) {
      return false;
    }
    service.isTold = true;
    service.toldAt = now;
    return true;
  }

  /**
   * Whether a node is one of those that a question draws: it can't choose that by itself.
   *
   * @param number what the question is called, which its author can't know before
   */
  static boolean isDrawn(PeerId self, String number, int odds) {
    byte[] name = number.getBytes(java.nio.charset.StandardCharsets.UTF_8);
    byte[] hash = Sha256.of(new ByteWriter(64).bytes(self.toBytes()).bytes(name).toArray());
    return odds >= 0 && odds < 8 * Integer.BYTES && lowest(hash, odds) == 0;
  }

  private static int lowest(byte[] hash, int bits) {
    int value = java.nio.ByteBuffer.wrap(hash).getInt();
    return bits == 0 ? 0 : value >>> (Integer.SIZE - bits);
  }
}
