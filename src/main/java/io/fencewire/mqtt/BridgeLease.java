package io.fencewire.mqtt;

import io.fencewire.api.PeerNetwork;
import io.vertx.core.Future;
import io.vertx.core.Vertx;
import io.vertx.core.shareddata.AsyncMap;
import java.util.UUID;

/**
 * The right of one JVM of a clustered node to use a client id. It is an expiring entry in a map of the cluster.
 *
 * <p>A Vert.x lock would not do: a JVM that the cluster has expelled during a pause or a partition never learns that its lock is gone.
 */
final class BridgeLease {
  static final String MAP = "fencewire.mqtt.leases";

  private static final long LEASE_MILLIS = 10_000;

  private final Vertx vertx;
  private final String key;
  // A deployment id would not do: each JVM counts those from 0.
  private final String holder = UUID.randomUUID().toString();

  BridgeLease(PeerNetwork network, String clientId) {
    this.vertx = network.vertx();
    this.key = network.nodeName() + "/" + clientId;
  }

  /** Takes or renews it, and completes with false if another JVM has it. If two succeed at once, the next call corrects that. */
  Future<Boolean> claim() {
    if (!vertx.isClustered()) {
      return Future.succeededFuture(true);
    }
    return leases()
        .compose(leases -> leases
            .putIfAbsent(key, holder, LEASE_MILLIS)
            .compose(present -> holder.equals(present)
                ? leases.put(key, holder, LEASE_MILLIS).map(true)
                : Future.succeededFuture(present == null)));
  }

  /** Lets another JVM take over before it expires. */
  Future<?> release() {
    return vertx.isClustered()
        ? leases().compose(leases -> leases.removeIfPresent(key, holder))
        : Future.succeededFuture();
  }

  private Future<AsyncMap<String, String>> leases() {
    return vertx.sharedData().getAsyncMap(MAP);
  }
}
