package io.fencewire.guide;

import static io.fencewire.Ear.await;
import static org.assertj.core.api.Assertions.assertThat;

import io.fencewire.Fencewire;
import io.fencewire.Node;
import io.fencewire.NodeMeterBinder;
import io.fencewire.storm.Patience;
import io.micrometer.core.instrument.MeterRegistry;
import io.micrometer.core.instrument.simple.SimpleMeterRegistry;
import io.vertx.core.Vertx;
import io.vertx.core.json.JsonObject;
import io.vertx.ext.healthchecks.HealthChecks;
import io.vertx.ext.healthchecks.Status;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Test;

/** The guide's code for metrics and health. */
class MonitoringGuideTest {
  private final Vertx vertx = Vertx.vertx();
  private final Node node = await(Fencewire.start(vertx));

  @AfterEach
  void stop() {
    await(vertx.close());
  }

  @Test
  void oneLineExportsTheMetrics() {
    MeterRegistry registry = new SimpleMeterRegistry();
    registry.config().meterFilter(NodeMeterBinder.busAddressFilter());

    new NodeMeterBinder(node).bindTo(registry);

    Patience.until(() -> registry.find("fencewire.server.held").gauge() != null, () -> "no meter");
  }

  @Test
  void aNodeWithoutPeersIsUpInVertxHealthChecks() {
    HealthChecks checks = HealthChecks.create(vertx);
    checks.register(
        "fencewire",
        5_000,
        status -> node.health()
            .map(health -> new Status().setOk(health.isUp()).setData(health.toJson()))
            .onComplete(status));

    JsonObject check = await(checks.checkStatus("fencewire")).toJson();

    assertThat(check.getString("status")).isEqualTo("UP");
    assertThat(check.getJsonObject("data").fieldNames())
        .containsOnly("server", "heartbeat", "gossip", "refresh", "uplink");
    assertThat(check.encode()).contains("\"connections\":0");
  }
}
