package io.fencewire.monitor;

import static java.nio.charset.StandardCharsets.UTF_8;

import io.fencewire.bus.message.ReaderMessage.KnownReader;
import io.fencewire.bus.message.RoleAnswer.RoleStats;
import io.fencewire.bus.message.ServerAnswer.ServerStats;
import io.fencewire.common.EnumNames;
import io.fencewire.common.InvisibleCharacters;
import io.fencewire.common.Sha256;
import io.fencewire.monitor.MetricSample.Kind;
import io.fencewire.peer.CloseOrigin;
import io.fencewire.peer.CloseReason;
import io.fencewire.peer.Histogram;
import io.fencewire.peer.ServerId;
import io.fencewire.peer.SyncStatus;
import java.util.ArrayList;
import java.util.Collections;
import java.util.HashMap;
import java.util.HexFormat;
import java.util.List;
import java.util.Map;
import java.util.NavigableMap;
import java.util.TreeMap;

/**
 * The samples of one collection. It names and labels what the parts of a node report: a suffix
 * after a dot becomes a label, and the counters of a {@link Histogram} become one sample.
 */
public final class SampleList {
  /** So many readers have series of their own. The others share one. */
  static final int READERS_MAX = 100;

  /** The topic and the reader of that shared series. */
  static final String OTHER = "(other)";

  /** A longer topic or reader name is shortened in a label. */
  static final int LABEL_CHARACTERS_MAX = 100;

  private static final int SERVER_DIGITS = 8;
  private static final int HASH_BYTES = 8;

  /** The label name for the suffix after the dot, by prefix. */
  private static final Map<String, String> LABELS = Map.of(
      "degraded",
      "cause",
      "sends",
      "outcome",
      "closes",
      "reason",
      "origins",
      "origin",
      "flight_dropped",
      "kind",
      "peers_type",
      "type",
      "peers_version",
      "version",
      "sync_state",
      "state",
      "listed",
      "state");

  private final Map<String, String> common;
  private final List<MetricSample> samples = new ArrayList<>();
  private boolean isComplete = true;

  /** An empty list. All its samples will have these labels. */
  public SampleList(Map<String, String> common) {
    this.common = common;
  }

  /** The samples, in no particular order. */
  public List<MetricSample> samples() {
    return Collections.unmodifiableList(samples);
  }

  /** Whether every part has replied. If not, a missing series may still exist. */
  public boolean isComplete() {
    return isComplete;
  }

  void markIncomplete() {
    isComplete = false;
  }

  /** Adds the metrics of a role or service. */
  public void addPart(PartStats part) {
    add(part.name(), member(part.instance()), part.stats());
  }

  /** Unseen reasons are exported as zero, so that the first occurrence shows as an increase. */
  void addServer(ServerId id, ServerStats stats) {
    Map<String, Long> counters = new HashMap<>();
    for (CloseReason reason : CloseReason.values()) {
      counters.put("closes." + EnumNames.of(reason), 0L);
    }
    for (CloseOrigin origin : CloseOrigin.values()) {
      counters.put("origins." + EnumNames.of(origin), 0L);
    }
    counters.putAll(stats.counters());
    add(
        "server",
        with(common, "server", id.toString().substring(0, SERVER_DIGITS)),
        new RoleStats(stats.gauges(), counters));
  }

  void addSyncStatus(String jvm, SyncStatus status) {
    Map<String, Long> gauges = new HashMap<>();
    for (SyncStatus.State state : SyncStatus.State.values()) {
      gauges.put("sync_state." + EnumNames.of(state), state == status.state() ? 1L : 0L);
    }
    gauges.put("sync_replicas", (long) status.replicas());
    gauges.put("sync_missing_batches", status.missingBatches());
    add("history", member(jvm), new RoleStats(gauges, Map.of()));
  }

  /**
   * The first readers get their own series. The choice ignores their values, so that series do not
   * come and go with the load.
   */
  void addReaders(String jvm, List<KnownReader> readers) {
    Map<String, String> other = readerLabels(jvm, OTHER, OTHER);
    Map<Map<String, String>, RoleStats> series = new HashMap<>();
    series.put(other, readerStats(0, 0, false));
    for (KnownReader reader : readers) {
      series.merge(
          series.size() <= READERS_MAX
              ? readerLabels(jvm, label(reader.topic(), reader.topicText()), label(reader.name()))
              : other,
          readerStats(reader.lag(), reader.deadLetters(), reader.isReading()),
          RoleStats::plus);
    }
    series.forEach((labels, stats) -> add("history", labels, stats));
  }

  /** The name of each gauge is its measure, a dot and its group. */
  void addGroups(String jvm, RoleStats stats) {
    stats.gauges().forEach((name, level) -> {
      String[] parts = name.split("\\.", 2);
      add(Kind.GAUGE, "group", parts[0], with(member(jvm), "group", label(parts[1])), level);
    });
  }

  private Map<String, String> readerLabels(String jvm, String topic, String reader) {
    return with(with(member(jvm), "topic", topic), "reader", reader);
  }

  private static RoleStats readerStats(long lag, long deadLetters, boolean isRunning) {
    return new RoleStats(
        Map.of(
            "reader_lag", lag,
            "reader_dead_letters", deadLetters,
            "reader_running", isRunning ? 1L : 0L),
        Map.of());
  }

  /** A user's text as a label value. If it must change, a hash keeps it distinct. */
  private static String label(String text) {
    return label(text, text);
  }

  private static String label(String text, String readable) {
    StringBuilder shown = new StringBuilder();
    readable
        .codePoints()
        .limit(LABEL_CHARACTERS_MAX)
        .forEach(
            point -> shown.appendCodePoint(InvisibleCharacters.isUnprintable(point) ? '?' : point));
    return text.contentEquals(shown) && !text.isBlank() && !text.equals(OTHER)
        ? text
        : shown + "#" + HexFormat.of().formatHex(Sha256.of(text.getBytes(UTF_8)), 0, HASH_BYTES);
  }

  private Map<String, String> member(String instance) {
    return instance.isEmpty() ? common : with(common, "member", instance);
  }

  private void add(String part, Map<String, String> labels, RoleStats stats) {
    stats.gauges().forEach((name, level) -> add(Kind.GAUGE, part, name, labels, level));
    Map<String, NavigableMap<Long, Long>> histograms = new HashMap<>();
    stats.counters().forEach((name, count) -> {
      int at = name.indexOf(Histogram.BUCKET);
      if (at > 0) {
        String bound = name.substring(at + Histogram.BUCKET.length());
        histograms
            .computeIfAbsent(name.substring(0, at), any -> new TreeMap<>())
            .put(
                bound.equals(Histogram.MORE) ? MetricSample.UNBOUNDED : Long.parseLong(bound),
                count);
      } else if (!name.endsWith(Histogram.SUM)) {
        add(Kind.COUNTER, part, name, labels, count);
      }
    });
    histograms.forEach((name, buckets) -> samples.add(new MetricSample(
        Kind.HISTOGRAM,
        part + "_" + name,
        labels,
        stats.counters().getOrDefault(name + Histogram.SUM, 0L),
        buckets)));
  }

  private void add(Kind kind, String part, String name, Map<String, String> labels, long value) {
    int dot = name.indexOf('.');
    BacklogGauge backlog = BacklogGauge.parse(name);
    if (backlog != null) {
      Map<String, String> ofRule = with(labels, "rule", label(backlog.rule()));
      add(
          kind,
          part,
          BacklogGauge.PREFIX + backlog.measure(),
          backlog.reader().isEmpty() ? ofRule : with(ofRule, "reader", label(backlog.reader())),
          value);
      return;
    }
    String label = dot < 0 ? null : LABELS.get(name.substring(0, dot));
    samples.add(new MetricSample(
        kind,
        part + "_" + (label == null ? name.replace('.', '_') : name.substring(0, dot)),
        label == null ? labels : with(labels, label, name.substring(dot + 1)),
        value,
        Collections.emptyNavigableMap()));
  }

  private static Map<String, String> with(Map<String, String> labels, String name, String value) {
    Map<String, String> more = new TreeMap<>(labels);
    more.put(name, value);
    return more;
  }
}
