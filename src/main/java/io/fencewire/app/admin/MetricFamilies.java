package io.fencewire.app.admin;

import io.fencewire.monitor.MetricHelp;
import io.fencewire.monitor.MetricSample;
import io.fencewire.monitor.SampleList;
import io.prometheus.metrics.model.snapshots.ClassicHistogramBuckets;
import io.prometheus.metrics.model.snapshots.CounterSnapshot;
import io.prometheus.metrics.model.snapshots.GaugeSnapshot;
import io.prometheus.metrics.model.snapshots.HistogramSnapshot;
import io.prometheus.metrics.model.snapshots.Labels;
import io.prometheus.metrics.model.snapshots.MetricSnapshot;
import io.prometheus.metrics.model.snapshots.MetricSnapshots;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;

/** Groups samples into Prometheus families. Histograms are in seconds. */
final class MetricFamilies {
  private static final double NANOS = 1e9;

  private final Map<String, CounterSnapshot.Builder> counters = new TreeMap<>();
  private final Map<String, GaugeSnapshot.Builder> gauges = new TreeMap<>();
  private final Map<String, HistogramSnapshot.Builder> histograms = new TreeMap<>();

  void add(SampleList list) {
    list.samples().forEach(this::add);
  }

  private void add(MetricSample sample) {
    Labels labels = Labels.of(
        List.copyOf(sample.labels().keySet()), List.copyOf(sample.labels().values()));
    switch (sample.kind()) {
      case GAUGE ->
        gauges
            .computeIfAbsent(sample.family(), any -> GaugeSnapshot.builder())
            .dataPoint(GaugeSnapshot.GaugeDataPointSnapshot.builder()
                .labels(labels)
                .value((double) sample.value())
                .build());
      case COUNTER ->
        counters
            .computeIfAbsent(sample.family(), any -> CounterSnapshot.builder())
            .dataPoint(CounterSnapshot.CounterDataPointSnapshot.builder()
                .labels(labels)
                .value((double) sample.value())
                .build());
      case HISTOGRAM ->
        histograms
            .computeIfAbsent(sample.family(), any -> HistogramSnapshot.builder())
            .dataPoint(HistogramSnapshot.HistogramDataPointSnapshot.builder()
                .labels(labels)
                .classicHistogramBuckets(buckets(sample))
                .sum(sample.value() / NANOS)
                .build());
    }
  }

  private static ClassicHistogramBuckets buckets(MetricSample sample) {
    ClassicHistogramBuckets.Builder buckets = ClassicHistogramBuckets.builder();
    sample
        .buckets()
        .forEach((bound, count) -> buckets.bucket(
            bound == MetricSample.UNBOUNDED ? Double.POSITIVE_INFINITY : bound / NANOS, count));
    return buckets.build();
  }

  /** All families, sorted by name. */
  MetricSnapshots snapshots() {
    MetricSnapshots.Builder all = MetricSnapshots.builder();
    counters.forEach((name, family) -> all.metricSnapshot(named(family, name, "")));
    gauges.forEach((name, family) -> all.metricSnapshot(named(family, name, "")));
    histograms.forEach((name, family) -> all.metricSnapshot(named(family, name, "_seconds")));
    return all.build();
  }

  private static MetricSnapshot named(MetricSnapshot.Builder<?> family, String name, String unit) {
    String help = MetricHelp.of(name);
    return (help == null ? family : family.help(help))
        .name("fencewire_" + name + unit)
        .build();
  }
}
