package io.fencewire.monitor;

import io.fencewire.monitor.MetricSample.Kind;
import io.micrometer.core.instrument.FunctionCounter;
import io.micrometer.core.instrument.Gauge;
import io.micrometer.core.instrument.Meter;
import io.micrometer.core.instrument.MeterRegistry;
import io.micrometer.core.instrument.Tag;
import io.micrometer.core.instrument.Timer;
import java.time.Duration;
import java.util.HashMap;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicLong;

/**
 * The meters of one node in one Micrometer registry. They hold the values of the last update, so
 * reading them never waits.
 */
public final class MeterSet {
  /** Two sets with the same labels would share their meters, and remove each other's. */
  private static final Set<Binding> BOUND = ConcurrentHashMap.newKeySet();

  private final MeterRegistry registry;
  private final Binding binding;
  private final Map<SeriesKey, Series> all = new HashMap<>();
  private boolean isClosed;

  private record Binding(MeterRegistry registry, String node) {}

  private record SeriesKey(Kind kind, String family, Map<String, String> labels) {}

  private record Series(Meter meter, AtomicLong value, HistogramReplay replay) {}

  /**
   * An empty set.
   *
   * @throws IllegalStateException if the registry has a node of this name
   */
  public MeterSet(MeterRegistry registry, String node) {
    this.registry = registry;
    this.binding = new Binding(registry, node);
    if (!BOUND.add(binding)) {
      throw new IllegalStateException("a node named '" + node
          + "' is already bound to this registry; close its binder, or use another name");
    }
  }

  /** Adds, updates and removes meters. Call it off the event loop, one call at a time. */
  public void update(SampleList list) {
    // Outside the lock, so that closing never waits for a replay.
    updateMeters(list)
        .forEach((series, sample) -> series
            .replay()
            .advance(
                sample.buckets(),
                sample.value(),
                nanos -> ((Timer) series.meter()).record(nanos, TimeUnit.NANOSECONDS)));
  }

  /** Returns the histograms, which are still to be updated. */
  private synchronized Map<Series, MetricSample> updateMeters(SampleList list) {
    Map<Series, MetricSample> histograms = new HashMap<>();
    if (isClosed) {
      return histograms;
    }
    Set<SeriesKey> missing = new HashSet<>(all.keySet());
    for (MetricSample sample : list.samples()) {
      SeriesKey key = new SeriesKey(sample.kind(), sample.family(), sample.labels());
      missing.remove(key);
      Series series = all.computeIfAbsent(key, absent -> register(sample));
      series.value().set(sample.value());
      if (sample.kind() == Kind.HISTOGRAM) {
        histograms.put(series, sample);
      }
    }
    // After a timeout a gauge is unknown. A counter stays: a new one would count everything again.
    missing.removeIf(key -> !list.isComplete() && key.kind() != Kind.GAUGE);
    missing.stream().map(all::remove).forEach(series -> registry.remove(series.meter()));
    return histograms;
  }

  private Series register(MetricSample sample) {
    String name = "fencewire." + sample.family().replace('_', '.');
    String help = MetricHelp.of(sample.family());
    List<Tag> tags = sample.labels().entrySet().stream()
        .map(label -> Tag.of(label.getKey(), label.getValue()))
        .toList();
    AtomicLong value = new AtomicLong(sample.value());
    Meter meter = switch (sample.kind()) {
      case GAUGE ->
        Gauge.builder(name, value, AtomicLong::doubleValue)
            .description(help)
            .tags(tags)
            .register(registry);
      case COUNTER ->
        FunctionCounter.builder(name, value, AtomicLong::doubleValue)
            .description(help)
            .tags(tags)
            .register(registry);
      case HISTOGRAM ->
        Timer.builder(name)
            .description(help)
            .tags(tags)
            .serviceLevelObjectives(
                sample.buckets().headMap(MetricSample.UNBOUNDED).keySet().stream()
                    .map(Duration::ofNanos)
                    .toArray(Duration[]::new))
            .register(registry);
    };
    return new Series(meter, value, new HistogramReplay());
  }

  /** Removes all meters. Idempotent. */
  public synchronized void close() {
    if (!isClosed) {
      isClosed = true;
      all.values().forEach(series -> registry.remove(series.meter()));
      all.clear();
      BOUND.remove(binding);
    }
  }
}
