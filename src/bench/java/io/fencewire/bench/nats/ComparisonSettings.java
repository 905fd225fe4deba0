package io.fencewire.bench.nats;

import java.nio.file.Path;

/** What the script and the BENCH_ variables say. The benchmark's README describes them. */
record ComparisonSettings(
    Path jar,
    Path tools,
    int rounds,
    int warmSeconds,
    String only,
    String patch,
    String flags,
    String release) {
  static ComparisonSettings fromEnvironment(Path jar, Path tools) {
    return new ComparisonSettings(
        jar,
        tools,
        Integer.parseInt(variable("ROUNDS", "9")),
        Integer.parseInt(variable("WARM", "60")),
        variable("ONLY", ""),
        variable("PATCH", ""),
        variable("FLAGS", ""),
        variable("RELEASE", ""));
  }

  private static String variable(String name, String otherwise) {
    return System.getenv().getOrDefault("BENCH_" + name, otherwise);
  }

  boolean includes(ContenderKind kind) {
    return kind == ContenderKind.RELEASE
        ? !release.isEmpty()
        : only.isEmpty() || only.contains(kind.label());
  }

  Path natsServer() {
    return tools.resolve("bin/nats-server");
  }

  Path natsCommand() {
    return tools.resolve("bin/nats");
  }

  /** The folder with jnats and its dependencies. */
  Path natsJars() {
    return tools.resolve("lib");
  }
}
