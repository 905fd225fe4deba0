package io.fencewire.mqtt;

import io.vertx.core.Future;
import io.vertx.core.Vertx;
import io.vertx.core.shareddata.AsyncMap;
import java.net.InetAddress;
import java.net.NetworkInterface;
import java.net.SocketException;
import java.util.List;
import java.util.UUID;

/**
 * The right of one JVM of a clustered node to use a client id. It is an expiring entry in a map of the cluster.
 *
 * <p>A Vert.x lock would not do: a JVM that the cluster has expelled during a pause or a partition never learns that its lock is gone.
 */
final class BridgeLease {
  static final String MAP = "fencewire.mqtt.leases";

  private static final long LEASE_MILLIS = 10_000;

  /** Who has the lease. */
  enum Holder {
    /** This JVM has it. */
    THIS_JVM,
    /** Another JVM bridges the same broker. */
    OTHER_JVM,
    /** Another JVM bridges another broker, so nobody bridges that of this one. */
    OTHER_BROKER
  }

  private final Vertx vertx;
  private final String key;
  private final BrokerAddress broker;
  // A deployment id would not do: each JVM counts those from 0.
  private final String jvm = UUID.randomUUID().toString();
  // This JVM, and its broker at the last claim.
  private String entry = jvm;

  BridgeLease(Vertx vertx, String nodeName, MqttBridgeOptions options) {
    this.vertx = vertx;
    this.key = nodeName + "/" + options.clientId();
    this.broker = options.broker();
  }

  /** Takes or renews it, unless another JVM has it. If two succeed at once, the next call corrects that. */
  Future<Holder> claim() {
    if (!vertx.isClustered()) {
      return Future.succeededFuture(Holder.THIS_JVM);
    }
    // The addresses are read each time, so that the JVMs of one machine still agree after a change.
    return vertx
        .executeBlocking(() -> describe(broker, addressesOfThisMachine()), false)
        .compose(this::claimFor);
  }

  /** Claims it for the broker with this {@linkplain #describe description}. */
  Future<Holder> claimFor(String place) {
    return leases().compose(leases -> claim(leases, " " + place));
  }

  private Future<Holder> claim(AsyncMap<String, String> leases, String place) {
    entry = jvm + place;
    return leases.putIfAbsent(key, entry, LEASE_MILLIS).compose(present -> {
      if (present == null) {
        return Future.succeededFuture(Holder.THIS_JVM);
      }
      return present.startsWith(jvm)
          ? leases.put(key, entry, LEASE_MILLIS).map(Holder.THIS_JVM)
          : Future.succeededFuture(
              present.endsWith(place) ? Holder.OTHER_JVM : Holder.OTHER_BROKER);
    });
  }

  /** Lets another JVM take over before it expires. */
  Future<?> release() {
    return vertx.isClustered()
        ? leases().compose(leases -> leases.removeIfPresent(key, entry))
        : Future.succeededFuture();
  }

  /** A text that two JVMs share if they have the same broker. One on loopback is another on each machine. */
  static String describe(BrokerAddress broker, List<String> machine) {
    return broker.isLoopback() ? machine + ":" + broker.port() : broker.toString();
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
