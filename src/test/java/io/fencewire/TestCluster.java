package io.fencewire;

import static io.fencewire.Ear.await;
import static io.fencewire.storm.Patience.until;

import com.hazelcast.config.Config;
import com.hazelcast.config.JoinConfig;
import com.hazelcast.core.HazelcastInstance;
import io.vertx.core.Completable;
import io.vertx.core.Future;
import io.vertx.core.Vertx;
import io.vertx.core.VertxOptions;
import io.vertx.core.eventbus.DeliveryOptions;
import io.vertx.core.eventbus.EventBusOptions;
import io.vertx.core.eventbus.MessageConsumer;
import io.vertx.core.internal.VertxInternal;
import io.vertx.core.shareddata.Lock;
import io.vertx.core.spi.cluster.ClusterManager;
import io.vertx.core.spi.cluster.RegistrationInfo;
import io.vertx.spi.cluster.hazelcast.HazelcastClusterManager;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.UUID;
import java.util.concurrent.CopyOnWriteArrayList;
import org.jspecify.annotations.Nullable;

/** Clustered Vert.x on loopback, as in several JVMs: what they say to each other goes as bytes. */
public final class TestCluster implements AutoCloseable {
  /** Hazelcast's first start in a JVM can take over 20 s on a busy CPU. */
  public static final Duration JOIN_TIMEOUT = Duration.ofMinutes(2);

  private static final String LOOPBACK = "127.0.0.1";

  private final String name = "test-" + UUID.randomUUID();
  private final List<Vertx> members = new ArrayList<>();
  private final List<Runnable> held = new ArrayList<>();
  private final List<Long> lockTimeouts = new CopyOnWriteArrayList<>();
  private final boolean mayHang;
  private boolean hangs;
  private @Nullable String first;

  /** A cluster without members. */
  public TestCluster() {
    this(false);
  }

  /** One that may hang, see {@link #hang}. */
  public TestCluster(boolean mayHang) {
    this.mayHang = mayHang;
  }

  /** Holds back what is asked about listeners. */
  private final class Hanging extends HazelcastClusterManager {
    private Hanging(Config config) {
      super(config);
    }

    @Override
    public void getRegistrations(String address, Completable<List<RegistrationInfo>> found) {
      hold(() -> super.getRegistrations(address, found));
    }

    @Override
    public void getLockWithTimeout(String lock, long timeout, Completable<Lock> done) {
      lockTimeouts.add(timeout);
      super.getLockWithTimeout(lock, timeout, done);
    }

    @Override
    public void addRegistration(String address, RegistrationInfo who, Completable<Void> done) {
      hold(() -> super.addRegistration(address, who, done));
    }
  }

  /** One more member. */
  public Vertx join() {
    HazelcastClusterManager manager =
        mayHang ? new Hanging(config()) : new HazelcastClusterManager(config());
    EventBusOptions bus = new EventBusOptions().setHost(LOOPBACK);
    Vertx vertx = await(
        Vertx.builder()
            .with(new VertxOptions().setEventBusOptions(bus))
            .withClusterManager(manager)
            .buildClustered(),
        JOIN_TIMEOUT);
    if (first == null) {
      first = LOOPBACK + ":"
          + manager
              .getHazelcastInstance()
              .getCluster()
              .getLocalMember()
              .getAddress()
              .getPort();
    }
    List<Vertx> others = List.copyOf(members);
    members.add(vertx);
    // While partitions move to the new member, a lookup of listeners waits for Hazelcast's retries.
    until(
        manager.getHazelcastInstance().getPartitionService()::isClusterSafe,
        () -> "the new member has no partitions");
    others.forEach(other -> connect(vertx, other));
    return vertx;
  }

  /**
   * Sends a request and its reply. The first message between two members loads classes and opens connections, which on a busy
   * CPU takes longer than a node waits for its other JVMs.
   */
  private static void connect(Vertx from, Vertx to) {
    String address = "connect-" + UUID.randomUUID();
    MessageConsumer<String> echo = to.eventBus().consumer(address, asked -> asked.reply(""));
    await(echo.completion(), JOIN_TIMEOUT);
    DeliveryOptions patient = new DeliveryOptions().setSendTimeout(JOIN_TIMEOUT.toMillis());
    await(from.eventBus().request(address, "", patient), JOIN_TIMEOUT);
    await(echo.unregister(), JOIN_TIMEOUT);
  }

  /**
   * While a member hangs, nobody learns or tells who listens where; afterwards all is made up for.
   */
  public synchronized void hang(boolean now) {
    hangs = now;
    if (!now) {
      held.forEach(Runnable::run);
      held.clear();
    }
  }

  /** The timeouts of all lock requests so far, in milliseconds. Only if the cluster may hang. */
  public List<Long> lockTimeouts() {
    return List.copyOf(lockTimeouts);
  }

  /** Whether somebody waits for a member that hangs. */
  public synchronized boolean isWaitedFor() {
    return !held.isEmpty();
  }

  private synchronized void hold(Runnable question) {
    if (hangs) {
      held.add(question);
    } else {
      question.run();
    }
  }

  /** What keeps the maps of the cluster. */
  public static HazelcastInstance hazelcast(Vertx member) {
    ClusterManager manager = ((VertxInternal) member).clusterManager();
    return ((HazelcastClusterManager) manager).getHazelcastInstance();
  }

  /** This one leaves. */
  public Future<Void> leave(Vertx member) {
    members.remove(member);
    return member.close();
  }

  @Override
  public void close() {
    for (int i = members.size() - 1; i >= 0; i--) {
      await(members.get(i).close());
    }
  }

  /** A small Hazelcast that looks for nobody but the first one, and takes a free port. */
  private Config config() {
    Config config = new Config()
        .setClusterName(name)
        .setProperty("hazelcast.partition.count", "13")
        .setProperty("hazelcast.phone.home.enabled", "false")
        .setProperty("hazelcast.socket.bind.any", "false")
        .setProperty("hazelcast.wait.seconds.before.join", "0")
        .setProperty("hazelcast.operation.thread.count", "2")
        .setProperty("hazelcast.io.thread.count", "1");
    config.getNetworkConfig().setPort(0).getInterfaces().setEnabled(true).addInterface(LOOPBACK);
    JoinConfig join = config.getNetworkConfig().getJoin();
    join.getAutoDetectionConfig().setEnabled(false);
    join.getMulticastConfig().setEnabled(false);
    join.getTcpIpConfig().setEnabled(true);
    if (first != null) {
      join.getTcpIpConfig().addMember(first);
    }
    return config;
  }
}
