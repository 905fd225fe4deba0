package io.fencewire.bench.fleet;

/** The arguments and variables of a run. README.md explains them. */
record FleetSettings(String tools, String mode, int size) {
  static final int HUBS = number("HUBS", 1);
  static final int WINDOW_SECONDS = number("WINDOW", 20);
  static final int WAIT_SECONDS = number("WAIT", 60);

  static String text(String variable, String usual) {
    return System.getenv().getOrDefault(variable, usual);
  }

  static int number(String variable, int usual) {
    return Integer.parseInt(text(variable, String.valueOf(usual)));
  }

  static boolean isSet(String variable) {
    return !text(variable, "").isEmpty();
  }

  boolean isNats() {
    return mode.startsWith("nats");
  }

  int limitSeconds() {
    return switch (mode) {
      case "presets", "finished", "enrolled-size" -> 900;
      case "capacity", "nats-capacity", "enrolled-bystander", "enrolled-rate", "enrolled-cpu" ->
        400;
      default -> 225;
    };
  }
}
