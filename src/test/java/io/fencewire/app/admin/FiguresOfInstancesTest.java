package io.fencewire.app.admin;

import static io.fencewire.Ear.await;
import static org.assertj.core.api.Assertions.assertThat;

import io.fencewire.IdleNode;
import io.fencewire.NodeVerticle;
import io.fencewire.TestCluster;
import io.fencewire.bus.message.RoleAnswer.RoleStats;
import io.fencewire.heartbeat.HeartbeatOptions;
import io.fencewire.monitor.PartStats;
import io.fencewire.options.AdminOptions;
import io.fencewire.peer.ListenAddress;
import io.fencewire.peer.Role;
import io.fencewire.protocol.identity.Ed25519Identity;
import io.fencewire.server.ServerOptions;
import io.fencewire.storm.Patience;
import io.vertx.core.Vertx;
import io.vertx.core.json.JsonObject;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.regex.Pattern;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

/** In a cluster a role has several instances, each of which counts for itself. */
class FiguresOfInstancesTest {
  private static final Pattern MEMBER =
      Pattern.compile("fencewire_heartbeat_timers\\{.*member=\"(heartbeat\\.[0-9a-f]+)\".*} 0");
  private static final Pattern SERVER =
      Pattern.compile("fencewire_server_held\\{.*server=\"([0-9a-f]+)\".*} 0");

  @Test
  void whatTheInstancesOfARoleCountIsAddedUpForThePage() {
    JsonObject gossip = new NodeMetrics(
            Map.of(), List.of(gossip("gossip.1", 2, 30), gossip("gossip.2", 5, 700)))
        .toJson()
        .getJsonObject("gossip");

    assertThat(gossip.getJsonObject("gauges").getLong("pending")).isEqualTo(7);
    assertThat(gossip.getJsonObject("counters").getLong("delivered")).isEqualTo(730);
  }

  /** The page shows the whole node, whichever JVM it comes from; Prometheus adds up by itself. */
  @Test
  @Tag("slow")
  void eachJvmHasMetricsOfItsOwnAndTheFiguresOfAll() {
    try (TestCluster cluster = new TestCluster()) {
      Http both = start(cluster.join(), Role.ALL);
      Http pinging = start(cluster.join(), Set.of(Role.HEARTBEAT));
      for (Http http : List.of(both, pinging)) {
        Patience.until(
            () -> http.get("/api/v1/figures").json().getJsonObject("servers").size() == 1,
            () -> http.get("/api/v1/figures").text());
        Patience.until(
            () -> labels(MEMBER, http).size() == 1, () -> http.get("/metrics").text());
      }

      Patience.until(
          () -> labels(SERVER, both).size() == 1, () -> both.get("/metrics").text());
      assertThat(labels(SERVER, pinging)).isEmpty();
      assertThat(labels(MEMBER, both)).isNotEqualTo(labels(MEMBER, pinging));
    }
  }

  /** The admin port of a JVM that has these roles of the node. */
  private static Http start(Vertx vertx, Set<Role> roles) {
    AdminVerticle admin = new AdminVerticle(AdminOptions.at(0), List.of("split"), new JsonObject());
    await(vertx.deployVerticle(node(roles)));
    await(vertx.deployVerticle(admin));
    return new Http(vertx, admin.port());
  }

  private static List<String> labels(Pattern line, Http http) {
    return line.matcher(http.get("/metrics").text())
        .results()
        .map(one -> one.group(1))
        .toList();
  }

  private static PartStats gossip(String instance, long pending, long delivered) {
    return new PartStats(
        Role.GOSSIP.word(),
        instance,
        new RoleStats(Map.of("pending", pending), Map.of("delivered", delivered)));
  }

  private static NodeVerticle node(Set<Role> roles) {
    return new NodeVerticle(
        IdleNode.options(
            "split",
            roles,
            ServerOptions.at(new ListenAddress("127.0.0.1", 0)),
            HeartbeatOptions.DEFAULT),
        Ed25519Identity.fromSeed(new byte[32]));
  }
}
