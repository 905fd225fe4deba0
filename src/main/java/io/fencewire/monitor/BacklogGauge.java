package io.fencewire.monitor;

import io.fencewire.bus.message.RuleStatus;
import java.util.Map;
import java.util.TreeMap;
import org.jspecify.annotations.Nullable;

/**
 * The name of a refusing rule's gauge, taken apart.
 *
 * @param reader empty for a gauge of the whole rule
 */
record BacklogGauge(String measure, String rule, String reader) {
  static final String PREFIX = "backlog_";

  /** Null for the name of any other gauge. */
  static @Nullable BacklogGauge parse(String name) {
    int dot = name.indexOf('.');
    if (dot < 0 || !name.startsWith(PREFIX)) {
      return null;
    }
    String measure = name.substring(PREFIX.length(), dot);
    String[] labels = name.substring(dot + 1).split("\n", measure.startsWith("reader_") ? 2 : 1);
    return new BacklogGauge(measure, labels[0], labels.length > 1 ? labels[1] : "");
  }

  /** The health data of each rule that has gauges among these. */
  static Map<String, Map<String, Object>> health(Map<String, Long> gauges) {
    Map<String, Map<String, Object>> rules = new TreeMap<>();
    Map<String, Map<String, Long>> lags = new TreeMap<>();
    gauges.forEach((name, value) -> {
      BacklogGauge gauge = parse(name);
      if (gauge == null) {
        return;
      }
      Map<String, Object> data = rules.computeIfAbsent(gauge.rule, none -> new TreeMap<>());
      if (gauge.measure.equals("reader_lag")) {
        lags.computeIfAbsent(gauge.rule, none -> new TreeMap<>()).put(gauge.reader, value);
      } else if (gauge.measure.equals("percent")) {
        data.put("percent", value);
        if (value >= RuleStatus.WARNING_PERCENT) {
          data.put("problem", "it is filling up, and refuses new messages when it is full");
        }
      }
    });
    rules.forEach((rule, data) -> data.put("lag", lags.getOrDefault(rule, Map.of())));
    return rules;
  }
}
