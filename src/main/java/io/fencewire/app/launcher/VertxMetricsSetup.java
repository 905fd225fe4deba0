package io.fencewire.app.launcher;

import io.micrometer.core.instrument.FunctionCounter;
import io.micrometer.core.instrument.MeterRegistry;
import io.vertx.core.VertxOptions;
import io.vertx.micrometer.MicrometerMetricsOptions;
import io.vertx.micrometer.VertxPrometheusOptions;
import io.vertx.micrometer.backends.BackendRegistries;

/** Vert.x's own metrics, for a node that shows its own; loaded only for such a one. */
public final class VertxMetricsSetup {
  private VertxMetricsSetup() {}

  /** Turns them on, unless whoever started it has said what he wants. */
  public static void in(VertxOptions options) {
    var given = options.getMetricsOptions();
    if (given == null || !given.isEnabled()) {
      options.setMetricsOptions(new MicrometerMetricsOptions()
          .setPrometheusOptions(new VertxPrometheusOptions().setEnabled(true))
          .setEnabled(true));
    }
  }

  /** Counts among them what of the log nobody has read, if they are kept. */
  public static void count(OutputBuffer log) {
    MeterRegistry registry = BackendRegistries.getDefaultNow();
    if (registry != null) {
      FunctionCounter.builder("fencewire.log.lines.lost", log, OutputBuffer::lost)
          .description("Log lines that were dropped because standard error was not read.")
          .register(registry);
    }
  }
}
