package io.fencewire.app.launcher;

import com.hazelcast.cluster.Member;
import com.hazelcast.config.Config;
import com.hazelcast.config.JoinConfig;
import com.hazelcast.config.TcpIpConfig;
import com.hazelcast.core.HazelcastInstance;
import com.hazelcast.spi.properties.ClusterProperty;
import io.vertx.core.net.HostAndPort;
import io.vertx.spi.cluster.hazelcast.HazelcastClusterManager;
import java.io.IOException;
import java.net.InetAddress;
import java.net.InetSocketAddress;
import java.net.Socket;
import java.net.SocketAddress;
import java.net.UnknownHostException;
import java.util.Arrays;
import java.util.List;
import java.util.Set;
import java.util.function.Supplier;
import java.util.stream.Collectors;
import org.jspecify.annotations.Nullable;

/**
 * Hazelcast's member list, filtered to the addresses that accept connections.
 *
 * <p>After a partition, Hazelcast probes the addresses one by one, and waits 5 s at each dead one.
 * That timeout has no setting, but Hazelcast rereads this list for each search.
 */
final class ReachableClusterMembers extends TcpIpConfig {
  private static final int CONNECT_MILLIS = 1_000;

  private final Supplier<@Nullable HazelcastInstance> hazelcast;

  private ReachableClusterMembers(
      TcpIpConfig file, Supplier<@Nullable HazelcastInstance> hazelcast) {
    this.hazelcast = hazelcast;
    setEnabled(file.isEnabled());
    setConnectionTimeoutSeconds(file.getConnectionTimeoutSeconds());
    setRequiredMember(file.getRequiredMember());
    setMembers(file.getMembers());
  }

  /** Vert.x's cluster manager with this configuration, and such a list in it. */
  static HazelcastClusterManager manager(Config config) {
    String ipv4Only = ClusterProperty.PREFER_IPv4_STACK.getName();
    if (config.getProperty(ipv4Only) == null) {
      // By default Hazelcast doesn't start where there is IPv6 alone. This way, too, IPv4 comes
      // first.
      config.setProperty(ipv4Only, "false");
    }
    HazelcastClusterManager manager = new HazelcastClusterManager(config);
    JoinConfig join = config.getNetworkConfig().getJoin();
    join.setTcpIpConfig(
        new ReachableClusterMembers(join.getTcpIpConfig(), manager::getHazelcastInstance));
    return manager;
  }

  /** All of them until this JVM has joined: a start waits nowhere. */
  @Override
  public List<String> getMembers() {
    HazelcastInstance joined = hazelcast.get();
    if (joined == null) {
      return super.getMembers();
    }
    Set<SocketAddress> ours = joined.getCluster().getMembers().stream()
        .map(Member::getSocketAddress)
        .collect(Collectors.toSet());
    return super.getMembers().stream()
        .filter(member -> isReachable(member, ours))
        .toList();
  }

  /** What is no address or known name with a port, such as a range, is left to Hazelcast. */
  private static boolean isReachable(String member, Set<SocketAddress> ours) {
    HostAndPort there = HostAndPort.parseAuthority(member, -1);
    if (there == null || there.port() == -1) {
      return true;
    }
    try {
      return Arrays.stream(InetAddress.getAllByName(there.host()))
          .map(address -> new InetSocketAddress(address, there.port()))
          .anyMatch(address -> ours.contains(address) || listens(address));
    } catch (UnknownHostException unknown) {
      return true;
    }
  }

  private static boolean listens(InetSocketAddress address) {
    try (Socket socket = new Socket()) {
      socket.connect(address, CONNECT_MILLIS);
      return true;
    } catch (IOException nobody) {
      return false;
    }
  }
}
