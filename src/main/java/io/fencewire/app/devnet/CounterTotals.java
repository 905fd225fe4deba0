package io.fencewire.app.devnet;

import io.fencewire.bus.message.RoleAnswer.RoleStats;
import io.fencewire.common.EnumNames;
import io.fencewire.peer.Outcome;
import io.fencewire.peer.Role;
import java.util.EnumMap;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;

/** The metrics of each role, summed over all nodes after the drain. */
record CounterTotals(Map<Role, RoleStats> roles) {
  private static final String UNKNOWN = "unknown";

  /** Sums the metrics of these nodes. */
  static CounterTotals of(List<Map<Role, RoleStats>> nodes) {
    Map<Role, RoleStats> sums = new EnumMap<>(Role.class);
    nodes.forEach(node -> node.forEach((role, stats) -> sums.merge(role, stats, RoleStats::plus)));
    return new CounterTotals(sums);
  }

  /** Connections that are still there, or are still known to a role, although none may be. */
  long leakedConnections() {
    return Math.max(gauge("sockets"), gauge("connections"));
  }

  /** Timers that are still armed for connections that are gone. */
  long leakedTimers() {
    return gauge("timers");
  }

  /** The sum of this gauge over all roles. */
  private long gauge(String name) {
    return roles.values().stream()
        .mapToLong(stats -> stats.gauges().getOrDefault(name, 0L))
        .sum();
  }

  /** How commands ended, by outcome in small letters. */
  Map<String, Long> sends() {
    Map<String, Long> counters = counters();
    Map<String, Long> sends = new LinkedHashMap<>();
    for (Outcome outcome : Outcome.values()) {
      String word = EnumNames.of(outcome);
      sends.put(word, counters.getOrDefault("server.sends." + word, 0L));
    }
    // Only the sender knows that it got no reply.
    sends.put(
        UNKNOWN,
        roles.values().stream()
            .mapToLong(stats -> stats.counters().getOrDefault(UNKNOWN, 0L))
            .sum());
    return sends;
  }

  /** Every counter of every role, as in {@code gossip.accepted}. */
  Map<String, Long> counters() {
    Map<String, Long> counters = new TreeMap<>();
    roles.forEach((role, stats) ->
        stats.counters().forEach((name, count) -> counters.put(role.word() + "." + name, count)));
    return counters;
  }
}
