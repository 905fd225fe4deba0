package io.fencewire;

import static io.fencewire.Ear.await;
import static org.assertj.core.api.Assertions.assertThat;

import io.fencewire.api.MessageStream;
import io.fencewire.api.PeerNetwork;
import io.fencewire.api.PeerStream;
import io.fencewire.heartbeat.HeartbeatOptions;
import io.fencewire.peer.ListenAddress;
import io.fencewire.peer.Role;
import io.fencewire.protocol.identity.Ed25519Identity;
import io.fencewire.server.ServerOptions;
import io.fencewire.storm.Patience;
import io.vertx.core.Future;
import io.vertx.core.Promise;
import io.vertx.core.Vertx;
import io.vertx.core.buffer.Buffer;
import io.vertx.core.internal.VertxInternal;
import io.vertx.core.spi.cluster.RegistrationInfo;
import io.vertx.spi.cluster.hazelcast.impl.HazelcastRegistrationInfo;
import java.time.Duration;
import java.util.EnumSet;
import java.util.regex.Pattern;
import java.util.stream.Stream;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

/** A node that joins a network, talks and leaves gives nobody a reason to worry. */
class QuietJoinTest {
  private static final Buffer BODY = Buffer.buffer("42");
  private static final int TIMES = 5;

  /** Warnings of libraries that Fencewire does not cause. */
  private static final Pattern USUAL = Pattern.compile(String.join(
      "|",
      "seed port is 0", // Hazelcast takes a free port
      "has been blocked for", // a busy machine
      "Failed to register an accepted channel", // Vert.x closes a port after its acceptors
      // Hazelcast migrates to a member that is still starting, and retries.
      "before startup is completed",
      "startup is not completed yet",
      "(Failure while executing|Migration failed:) MigrationInfo"));

  @Test
  void nothingIsLoggedAboveInfo() {
    Vertx vertx = Vertx.vertx();
    Node host = start(vertx, options());
    await(host.network().handle("echo", asked -> Future.succeededFuture(asked.body())));
    await(host.network().onStream("files", QuietJoinTest::endToo));
    // Who has no peer for ten seconds says so, and is right.
    await(start(vertx, options()).network().connect(host.address()));
    try (LoggedWarnings log = new LoggedWarnings()) {
      for (int i = 0; i < TIMES; i++) {
        visit(vertx, host);
      }

      assertThat(worrying(log)).isEmpty();
    } finally {
      await(vertx.close());
    }
  }

  private static Stream<String> worrying(LoggedWarnings log) {
    return log.lines().stream().filter(line -> !USUAL.matcher(line).find());
  }

  private static Node start(Vertx vertx, FencewireOptions options) {
    return await(Fencewire.start(vertx, options));
  }

  @Test
  @Tag("cluster")
  @Tag("timed")
  void norWhereTheNodeIsInSeveralJvms() {
    try (TestCluster cluster = new TestCluster();
        LoggedWarnings log = new LoggedWarnings()) {
      Vertx first = cluster.join();
      await(first.deployVerticle(part()));
      Vertx second = cluster.join();
      await(second.deployVerticle(part()));
      PeerNetwork network = PeerNetwork.of(second, "split");

      // Meanwhile the JVMs look several times whether they are known to each other.
      Patience.until(
          () -> {
            await(network.subscribe("news").handler(message -> {}).cancel());
            return isReminded(second);
          },
          () -> "the second JVM reminds the first one of itself");

      assertThat(worrying(log)).isEmpty();
    }
  }

  private static NodeVerticle part() {
    return new NodeVerticle(
        IdleNode.options(
            "split",
            EnumSet.complementOf(EnumSet.of(Role.REFRESH)), // it would miss peers
            ServerOptions.at(new ListenAddress("127.0.0.1", 0)),
            new HeartbeatOptions(Duration.ofSeconds(20), 0)),
        Ed25519Identity.fromSeed(new byte[32]));
  }

  private static boolean isReminded(Vertx member) {
    String jvm = ((VertxInternal) member).clusterManager().getNodeId();
    var reminder = new HazelcastRegistrationInfo(new RegistrationInfo(jvm, -1, false));
    return TestCluster.hazelcast(member).getMultiMap("__vertx.subs").containsValue(reminder);
  }

  private static FencewireOptions options() {
    return new FencewireOptions().set("listen.transport", "plain").set("server.handshake", "20s");
  }

  private static void endToo(PeerStream stream) {
    stream.handler(bytes -> {}).endHandler(end -> stream.end());
  }

  private static void visit(Vertx vertx, Node host) {
    Node guest = start(vertx, options().setBootstrap(host.address()));
    await(guest.network().connect(host.address()));
    Promise<Object> heard = Promise.promise();
    MessageStream<Buffer> news = host.network().subscribe("news").handler(heard::tryComplete);
    guest.network().subscribe("news").handler(message -> {});
    await(guest.network().publish("news", BODY));
    await(heard.future());
    await(guest.network().request(host.identity(), "echo", BODY));
    PeerStream stream = await(guest.network().openStream(host.identity(), "files"));
    stream.handler(bytes -> {}).write(BODY);
    await(stream.end());
    await(news.cancel());
    await(guest.close());
  }
}
