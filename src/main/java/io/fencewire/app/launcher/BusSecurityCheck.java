package io.fencewire.app.launcher;

import io.vertx.core.eventbus.EventBusOptions;
import io.vertx.core.http.ClientAuth;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Checks where a clustered event bus listens. Anyone who reaches the bus controls the node. So it
 * must use loopback or mutual TLS, unless {@code cluster.insecure} is set.
 *
 * @param byDefault the bus's host if its options name none; null if only the cluster manager knows
 * @param members whether the cluster manager's members stay on loopback
 * @param insecure the value of {@code cluster.insecure}
 */
public record BusSecurityCheck(@Nullable String byDefault, boolean members, boolean insecure) {
  private static final Logger LOG = LoggerFactory.getLogger(BusSecurityCheck.class);

  /** Hazelcast and its bridge to Vert.x prefer this property to what stands in the file. */
  private static final String LOCAL_ADDRESS = "hazelcast.local.localAddress";

  private static final String LOOPBACK = "127.0.0.1";

  /** The check for this Hazelcast file. Null means that another cluster manager is used. */
  static BusSecurityCheck of(
      HazelcastConfigInspector.@Nullable Reach file,
      Map<String, String> properties,
      boolean insecure) {
    if (file == null) {
      return new BusSecurityCheck(null, true, insecure);
    }
    String named = properties.get(LOCAL_ADDRESS);
    boolean loopback = named == null ? file.loopback() : HostLookup.areLoopback(named);
    String host = named == null && loopback ? LOOPBACK : named;
    return new BusSecurityCheck(host, loopback && !file.everywhere(), insecure);
  }

  /**
   * Checks the final options, after the command line and system properties are applied.
   *
   * @throws LaunchException if the bus would be unprotected without {@code cluster.insecure}
   */
  public void check(EventBusOptions bus) {
    String host = bus.getHost() == null ? byDefault : bus.getHost();
    String announced = bus.getClusterPublicHost();
    if (host == null || !HostLookup.areLoopback(host)) {
      checkExposed(bus, host == null ? "(not set)" : host);
    } else if (announced != null && !HostLookup.areLoopback(announced)) {
      checkExposed(bus, announced);
    }
    if (!members) {
      LOG.warn("Hazelcast's members can be reached from other machines, and its open source "
          + "edition has neither encryption nor authentication: anyone who reaches them "
          + "can join. Run them in an isolated network");
    }
  }

  private void checkExposed(EventBusOptions bus, String host) {
    List<String> missing = missing(bus);
    if (missing.isEmpty()) {
      return;
    }
    if (!insecure) {
      throw new LaunchException(
          "the event bus's host",
          host,
          "off loopback its options need " + String.join(", ", missing)
              + " (docs/how-to/cluster.md has a complete example); cluster.insecure = true skips "
              + "this check");
    }
    LOG.warn("cluster.insecure at {}: anyone who reaches the event bus controls the node", host);
  }

  private static List<String> missing(EventBusOptions bus) {
    List<String> missing = new ArrayList<>();
    if (!bus.isSsl()) {
      missing.add("ssl = true");
    }
    if (bus.getClientAuth() != ClientAuth.REQUIRED) {
      missing.add("clientAuth = REQUIRED");
    }
    if (bus.isTrustAll()) {
      missing.add("trustAll = false");
    }
    if (bus.getKeyCertOptions() == null) {
      missing.add("a key pair");
    }
    if (bus.getTrustOptions() == null) {
      missing.add("a trust store");
    }
    return missing;
  }
}
