package io.fencewire.app.launcher;

import io.fencewire.bus.BusAddresses;
import io.micrometer.core.instrument.FunctionCounter;
import io.micrometer.core.instrument.MeterRegistry;
import io.vertx.core.VertxOptions;
import io.vertx.micrometer.Label;
import io.vertx.micrometer.Match;
import io.vertx.micrometer.MatchType;
import io.vertx.micrometer.MetricsDomain;
import io.vertx.micrometer.MicrometerMetricsOptions;
import io.vertx.micrometer.VertxPrometheusOptions;
import io.vertx.micrometer.backends.BackendRegistries;

/** Enables Vert.x's own metrics. Loaded only if the admin port is enabled. */
public final class VertxMetricsSetup {
  private VertxMetricsSetup() {}

  /** Enables the metrics, unless the user has configured them. Our addresses share one label. */
  public static void in(VertxOptions options) {
    var given = options.getMetricsOptions();
    if (given == null || !given.isEnabled()) {
      options.setMetricsOptions(new MicrometerMetricsOptions()
          .setPrometheusOptions(new VertxPrometheusOptions().setEnabled(true))
          .setEnabled(true));
    } else {
      MicrometerMetricsOptions chosen = given instanceof MicrometerMetricsOptions typed
          ? typed
          : new MicrometerMetricsOptions(given.toJson());
      if (chosen.getLabels().contains(Label.EB_ADDRESS)) {
        options.setMetricsOptions(chosen.addLabelMatch(new Match()
            .setDomain(MetricsDomain.EVENT_BUS)
            .setLabel(Label.EB_ADDRESS.toString())
            .setType(MatchType.REGEX)
            .setValue(BusAddresses.PATTERN)
            .setAlias(BusAddresses.METRICS_ALIAS)));
      }
    }
  }

  /** Registers the counter of dropped log lines, if metrics are enabled. */
  public static void count(OutputBuffer log) {
    MeterRegistry registry = BackendRegistries.getDefaultNow();
    if (registry != null) {
      FunctionCounter.builder("fencewire.log.lines.lost", log, OutputBuffer::lost)
          .description("Log lines that were dropped because standard error was not read.")
          .register(registry);
    }
  }
}
