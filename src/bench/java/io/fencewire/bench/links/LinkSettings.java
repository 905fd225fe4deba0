package io.fencewire.bench.links;

import io.fencewire.FencewireOptions;

/** The settings that come from environment variables. Times are in seconds. */
final class LinkSettings {
  static final int PEERS = (int) env("PEERS", 8);
  static final double TIME = env("TIME", 30);
  static final double TIMEOUT = env("TIMEOUT", 90);
  static final double OUTAGE = env("OUTAGE", 20);
  static final double STEP = env("STEP", 2);
  static final double SHARE = env("SHARE", .4);
  static final double EACH = env("EACH", 5);
  static final int JOBS = (int) env("JOBS", 1);
  static final boolean WEB_SOCKET = env("WEB_SOCKET", 0) != 0;
  static final boolean LOG = env("LOG", 0) != 0;

  private LinkSettings() {}

  /** The kilobytes that a measure sends, unless KB overrides them. */
  static int kilobytes(double byDefault) {
    return (int) env("KB", byDefault);
  }

  /** Applies the options that SET lists. */
  static void applyTo(FencewireOptions options) {
    for (String pair : System.getenv().getOrDefault("SET", "").split(",")) {
      String[] parts = pair.split("=", 2);
      if (parts.length == 2) {
        options.set(parts[0], parts[1]);
      } else if (!pair.isEmpty()) {
        throw new IllegalArgumentException("SET needs key=value, not " + pair);
      }
    }
  }

  private static double env(String name, double byDefault) {
    String value = System.getenv(name);
    return value == null ? byDefault : Double.parseDouble(value);
  }
}
