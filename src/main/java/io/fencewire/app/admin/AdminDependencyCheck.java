package io.fencewire.app.admin;

import java.util.Map;
import java.util.TreeMap;

/** Checks the optional dependencies of the admin port, which an embedding program may lack. */
public final class AdminDependencyCheck {
  private static final Map<String, String> ARTIFACTS = new TreeMap<>(Map.of(
      "io/vertx/ext/web/Router.class",
      "io.vertx:vertx-web",
      "io/vertx/ext/healthchecks/HealthChecks.class",
      "io.vertx:vertx-health-check",
      "io/vertx/micrometer/MicrometerMetricsOptions.class",
      "io.vertx:vertx-micrometer-metrics",
      "io/micrometer/prometheusmetrics/PrometheusMeterRegistry.class",
      "io.micrometer:micrometer-registry-prometheus",
      DashboardAssets.UPLOT + "uPlot.esm.js",
      "org.webjars.npm:uplot"));

  private AdminDependencyCheck() {}

  /**
   * Checks the class path.
   *
   * @throws IllegalArgumentException that names the first artifact that is missing
   */
  public static void check() {
    ClassLoader here = AdminDependencyCheck.class.getClassLoader();
    ARTIFACTS.forEach((part, artifact) -> {
      if (here.getResource(part) == null) {
        throw new IllegalArgumentException(
            "admin.enabled = true needs " + artifact + " on the class path");
      }
    });
  }
}
