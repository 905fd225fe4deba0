package io.fencewire.app.admin;

import io.fencewire.monitor.PartStats;
import io.fencewire.monitor.SampleList;
import io.micrometer.core.instrument.Meter;
import io.micrometer.core.instrument.binder.jvm.ClassLoaderMetrics;
import io.micrometer.core.instrument.binder.jvm.JvmMemoryMetrics;
import io.micrometer.core.instrument.binder.jvm.JvmThreadMetrics;
import io.micrometer.core.instrument.binder.system.ProcessorMetrics;
import io.micrometer.core.instrument.binder.system.UptimeMetrics;
import io.micrometer.core.instrument.config.MeterFilter;
import io.micrometer.core.instrument.config.MeterFilterReply;
import io.micrometer.prometheusmetrics.PrometheusConfig;
import io.micrometer.prometheusmetrics.PrometheusMeterRegistry;
import io.prometheus.metrics.model.registry.MultiCollector;
import io.prometheus.metrics.model.snapshots.MetricSnapshots;
import io.vertx.core.Future;
import io.vertx.core.buffer.Buffer;
import io.vertx.ext.web.Router;
import io.vertx.ext.web.RoutingContext;
import io.vertx.micrometer.backends.BackendRegistries;
import java.util.List;
import java.util.Map;

/**
 * Serves {@code /metrics}: the nodes' metrics, queried on each scrape, then those of the JVM and,
 * if enabled, of Vert.x. Each JVM of a clustered node exports only its own values, so sums over the
 * JVMs are correct.
 */
final class MetricsEndpoint {
  private static final String TYPE = "text/plain; version=0.0.4; charset=utf-8";

  /** Fixes two Micrometer names that Prometheus's linter rejects: a count suffix and a unit. */
  private static final MeterFilter NAME_FIXES = new MeterFilter() {
    @Override
    public MeterFilterReply accept(Meter.Id id) {
      return id.getName().equals("process.cpu.time")
          ? MeterFilterReply.DENY
          : MeterFilterReply.NEUTRAL;
    }

    @Override
    public Meter.Id map(Meter.Id id) {
      return id.getName().equals("system.cpu.count") ? id.withName("system.cpus") : id;
    }
  };

  private final List<NodeClient> nodes;
  private final AdminMetrics own;
  private final PrometheusMeterRegistry registry =
      new PrometheusMeterRegistry(PrometheusConfig.DEFAULT);
  private final Collected collected = new Collected();

  MetricsEndpoint(List<NodeClient> nodes, AdminMetrics own) {
    this.nodes = nodes;
    this.own = own;
    registry.getPrometheusRegistry().register(collected);
    registry.config().meterFilter(NAME_FIXES);
    new ClassLoaderMetrics().bindTo(registry);
    new JvmMemoryMetrics().bindTo(registry);
    new JvmThreadMetrics().bindTo(registry);
    new ProcessorMetrics().bindTo(registry);
    new UptimeMetrics().bindTo(registry);
  }

  /** The values of the latest scrape. */
  private static final class Collected implements MultiCollector {
    private MetricSnapshots last = MetricSnapshots.builder().build();

    @Override
    public MetricSnapshots collect() {
      return last;
    }
  }

  void route(Router router) {
    router.get("/metrics").handler(this::scrape);
  }

  void close() {
    registry.close();
  }

  private void scrape(RoutingContext routing) {
    Future.all(nodes.stream().map(NodeClient::localMetrics).toList())
        .onFailure(routing::fail)
        .onSuccess(all -> {
          collected.last = families(all.list());
          HttpResponder.send(routing, TYPE, Buffer.buffer(registry.scrape() + platform()));
        });
  }

  private MetricSnapshots families(List<SampleList> ofNodes) {
    SampleList ours = new SampleList(Map.of());
    ours.addPart(new PartStats("admin", "", own.read()));
    MetricFamilies families = new MetricFamilies();
    families.add(ours);
    ofNodes.forEach(families::add);
    return families.snapshots();
  }

  private static String platform() {
    return BackendRegistries.getDefaultNow() instanceof PrometheusMeterRegistry platform
        ? platform.scrape()
        : "";
  }
}
