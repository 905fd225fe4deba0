package io.fencewire.mqtt;

import io.fencewire.api.PeerNetwork;
import io.vertx.core.Future;
import io.vertx.core.Vertx;
import io.vertx.core.shareddata.AsyncMap;
import java.net.InetAddress;
import java.net.NetworkInterface;
import java.net.SocketException;
import java.util.List;
import java.util.UUID;

/**
 * The right of one JVM of a clustered node to use a client id at a broker. It is an expiring entry in a map of the cluster.
 *
 * <p>A Vert.x lock would not do: a JVM that the cluster has expelled during a pause or a partition never learns that its lock is gone.
 */
final class BridgeLease {
  static final String MAP = "fencewire.mqtt.leases";

  private static final long LEASE_MILLIS = 10_000;

  private final PeerNetwork network;
  private final Vertx vertx;
  private final MqttBridgeOptions options;
  // A deployment id would not do: each JVM counts those from 0.
  private final String holder = UUID.randomUUID().toString();

  BridgeLease(PeerNetwork network, MqttBridgeOptions options) {
    this.network = network;
    this.vertx = network.vertx();
    this.options = options;
  }

  /** Takes or renews it, and completes with false if another JVM has it. If two succeed at once, the next call corrects that. */
  Future<Boolean> claim() {
    if (!vertx.isClustered()) {
      return Future.succeededFuture(true);
    }
    return key()
        .compose(key -> leases()
            .compose(leases -> leases
                .putIfAbsent(key, holder, LEASE_MILLIS)
                .compose(present -> holder.equals(present)
                    ? leases.put(key, holder, LEASE_MILLIS).map(true)
                    : Future.succeededFuture(present == null))));
  }

  /** Lets another JVM take over before it expires. */
  Future<?> release() {
    return vertx.isClustered()
        ? key().compose(key -> leases().compose(leases -> leases.removeIfPresent(key, holder)))
        : Future.succeededFuture();
  }

  /** The addresses are read each time, so that the JVMs of one machine still agree after a change. */
  private Future<String> key() {
    return vertx.executeBlocking(
        () -> key(network.nodeName(), options, addressesOfThisMachine()), false);
  }

  /** A broker on loopback is another one on each machine, and each needs its bridge. */
  static String key(String node, MqttBridgeOptions options, List<String> machine) {
    BrokerAddress broker = options.broker();
    return node + " " + options.clientId() + " "
        + (broker.isLoopback() ? machine + ":" + broker.port() : broker);
  }

  /** Host names would not do, because the machines of one image may share theirs. */
  private static List<String> addressesOfThisMachine() throws SocketException {
    return NetworkInterface.networkInterfaces()
        .flatMap(NetworkInterface::inetAddresses)
        .map(InetAddress::getHostAddress)
        .sorted()
        .toList();
  }

  private Future<AsyncMap<String, String>> leases() {
    return vertx.sharedData().getAsyncMap(MAP);
  }
}
