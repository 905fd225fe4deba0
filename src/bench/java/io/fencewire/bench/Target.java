package io.fencewire.bench;

import java.util.List;
import java.util.Locale;

/**
 * What a network of our nodes may cost, beside plain sockets on the same machine in the same run.
 *
 * @param limit the most that is good enough
 */
record Target(String what, double limit, double measured) {
  /** Looks a figure up. */
  @FunctionalInterface
  interface Figures {
    /** The median of one figure; not a number if it was not measured. */
    double of(String network, String figure);
  }

  /** All targets, and whether they are reached. */
  static String table(Figures figures) {
    StringBuilder table = new StringBuilder(
        String.format(Locale.ROOT, "%n%-72s%10s%10s%10s%n", "target", "at most", "is", "reached"));
    for (Target one : all(figures)) {
      table.append(String.format(
          Locale.ROOT,
          "%-72s%10.2f%10.2f%10s%n",
          one.what,
          one.limit,
          one.measured,
          Double.isNaN(one.measured) ? "-" : one.measured <= one.limit ? "yes" : "NO"));
    }
    return table.toString();
  }

  private static List<Target> all(Figures of) {
    String cpu = "saturated cpu_micros_per_delivery";
    String p50 = "paced p50_millis";
    String p99 = "paced p99_millis";
    return List.of(
        new Target(
            "saturated: CPU per delivery, as a multiple of the raw star's",
            2,
            of.of("plain", cpu) / of.of("star", cpu)),
        new Target(
            "saturated: bytes on the wire per payload byte",
            1.3,
            of.of("plain", "saturated bytes_per_payload_byte")),
        new Target("saturated: deliveries lost", 0, of.of("plain", "saturated lost")),
        new Target(
            "saturated over TLS: CPU per delivery, as a multiple of plain",
            2,
            of.of("tls", cpu) / of.of("plain", cpu)),
        new Target(
            "saturated over TLS: CPU per delivery in a private network, as a multiple",
            1.05,
            of.of("members", cpu) / of.of("tls", cpu)),
        new Target(
            "saturated: CPU per delivery with a journal on disk, as a multiple of without",
            1.2,
            of.of("disk", cpu) / of.of("plain", cpu)),
        new Target(
            "20 a second: median latency with a journal on disk, as a multiple of without",
            1.2,
            of.of("disk", p50) / of.of("plain", p50)),
        new Target(
            "20 a second: bytes on the wire per payload byte",
            2,
            of.of("plain", "paced bytes_per_payload_byte")),
        new Target(
            "20 a second: median latency, as a multiple of the raw flood's",
            4,
            of.of("plain", p50) / of.of("flood", p50)),
        new Target(
            "20 a second: p99 latency, as a multiple of the raw flood's",
            4,
            of.of("plain", p99) / of.of("flood", p99)),
        new Target("20 authors, links cut: deliveries lost", 0, of.of("plain", "unrest lost")),
        new Target(
            "20 authors, links cut: twice, or out of order",
            0,
            of.of("plain", "unrest twice_or_out_of_order")),
        new Target(
            "20 authors, links cut: p99 latency in milliseconds",
            1_000,
            of.of("plain", "unrest p99_millis")),
        new Target(
            "saturated: CPU per delivery, as a multiple of that of 10 nodes",
            1.3,
            of.of("plain", cpu) / of.of("ten", cpu)),
        new Target(
            "idle: percent of a core, without the compiler",
            3,
            of.of("plain", "idle cpu_percent")));
  }
}
