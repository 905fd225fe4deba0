package io.fencewire.app.launcher;

import static io.fencewire.Ear.await;
import static org.assertj.core.api.Assertions.assertThat;

import com.hazelcast.cluster.MembershipAdapter;
import com.hazelcast.cluster.MembershipEvent;
import com.hazelcast.config.Config;
import com.hazelcast.config.TcpIpConfig;
import com.hazelcast.config.XmlConfigBuilder;
import io.fencewire.ClusterFile;
import io.fencewire.TestCluster;
import io.vertx.core.Vertx;
import io.vertx.core.VertxOptions;
import io.vertx.core.eventbus.EventBusOptions;
import io.vertx.spi.cluster.hazelcast.HazelcastClusterManager;
import java.io.IOException;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.TimeUnit;
import java.util.stream.IntStream;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

@Tag("cluster")
class ReachableClusterMembersTest {
  /** Hazelcast alone needs 5 s for each of them that it happens to ask before the other half. */
  private static final int NOBODY_THERE = 40;

  @TempDir
  private Path folder;

  @Test
  void twoHalvesFindEachOtherWithinSecondsThoughMostAddressesLeadNowhere() throws Exception {
    ClusterFile file = new ClusterFile(folder, 2);
    Config one = read(file, 0);
    Config other = read(file, 1);
    List<String> everybody = new ArrayList<>(listed(one).getMembers());
    IntStream.rangeClosed(1, NOBODY_THERE).forEach(port -> everybody.add("127.0.0.1:" + port));
    listed(one).clear(); // so that each begins a cluster of its own
    listed(other).clear();
    CompletableFuture<Void> merged = new CompletableFuture<>();
    Vertx first = join(one, "127.0.0.1", 1, merged);
    Vertx second = join(other, "127.0.0.1", 1, merged);
    try {
      listed(one).setMembers(everybody);
      listed(other).setMembers(everybody);

      assertThat(merged).succeedsWithin(10, TimeUnit.SECONDS);
    } finally {
      await(second.close());
      await(first.close());
    }
  }

  @Test
  void membersThatHaveIpv6AloneFindEachOther() throws Exception {
    ClusterFile file = new ClusterFile(folder, 2);
    List<Config> configs = List.of(read(file, 0), read(file, 1));
    List<String> members = configs.stream()
        .map(config -> "[::1]:" + config.getNetworkConfig().getPort())
        .toList();
    configs.forEach(config -> {
      config.getNetworkConfig().getInterfaces().setInterfaces(List.of("::1"));
      listed(config).setMembers(members);
    });
    CompletableFuture<Void> met = new CompletableFuture<>();
    Vertx first = join(configs.get(0), "::1", 1, met);
    Vertx second = join(configs.get(1), "::1", 2, new CompletableFuture<>());
    try {
      assertThat(met).succeedsWithin(30, TimeUnit.SECONDS);
    } finally {
      await(second.close());
      await(first.close());
    }
  }

  private static Config read(ClusterFile file, int member) throws IOException {
    return new XmlConfigBuilder(file.of(member).toString()).build();
  }

  private static TcpIpConfig listed(Config config) {
    return config.getNetworkConfig().getJoin().getTcpIpConfig();
  }

  private static Vertx join(
      Config config, String host, int members, CompletableFuture<Void> merged) {
    HazelcastClusterManager manager = ReachableClusterMembers.manager(config);
    Vertx vertx = await(
        Vertx.builder()
            .with(new VertxOptions().setEventBusOptions(new EventBusOptions().setHost(host)))
            .withClusterManager(manager)
            .buildClustered(),
        TestCluster.JOIN_TIMEOUT);
    assertThat(manager.getHazelcastInstance().getCluster().getMembers()).hasSize(members);
    manager.getHazelcastInstance().getCluster().addMembershipListener(new MembershipAdapter() {
      @Override
      public void memberAdded(MembershipEvent event) {
        merged.complete(null);
      }
    });
    return vertx;
  }
}
