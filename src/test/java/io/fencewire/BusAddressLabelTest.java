package io.fencewire;

import static io.fencewire.Ear.await;
import static java.util.stream.Collectors.toSet;
import static org.assertj.core.api.Assertions.assertThat;

import io.fencewire.app.launcher.VertxMetricsSetup;
import io.micrometer.core.instrument.MeterRegistry;
import io.micrometer.core.instrument.simple.SimpleMeterRegistry;
import io.vertx.core.Vertx;
import io.vertx.core.VertxOptions;
import io.vertx.core.json.JsonObject;
import io.vertx.micrometer.MicrometerMetricsFactory;
import java.util.Objects;
import java.util.Set;
import org.junit.jupiter.api.Test;

/** Fencewire's addresses in Vert.x's own metrics, with the {@code address} label on. */
class BusAddressLabelTest {
  private final MeterRegistry registry = new SimpleMeterRegistry();
  private final VertxOptions options = new VertxOptions(new JsonObject("""
      {"metricsOptions": {"enabled": true, "labels": ["EB_ADDRESS"], "registryName": "addresses"}}
      """));

  @Test
  void unfilteredEachSubscriptionLeavesAnAddress() {
    assertThat(addresses()).hasSizeGreaterThan(100);
  }

  @Test
  void theFilterMergesOursAndLeavesTheApplicationsAlone() {
    registry.config().meterFilter(NodeMeterBinder.busAddressFilter());

    assertThat(addresses()).containsOnly("fencewire", "application");
  }

  @Test
  void theProgramMergesThemByItself() {
    VertxMetricsSetup.in(options);

    assertThat(addresses()).containsOnly("fencewire", "application");
  }

  private Set<String> addresses() {
    Vertx vertx = Vertx.builder()
        .with(options)
        .withMetrics(new MicrometerMetricsFactory(registry))
        .build();
    try {
      Node node = await(Fencewire.start(vertx));
      vertx.eventBus().send("application", "hello");
      for (int i = 0; i < 100; i++) {
        await(node.network().subscribe("prices").handler(message -> {}).cancel());
      }
      return registry.getMeters().stream()
          .map(meter -> meter.getId().getTag("address"))
          .filter(Objects::nonNull)
          .collect(toSet());
    } finally {
      await(vertx.close());
    }
  }
}
