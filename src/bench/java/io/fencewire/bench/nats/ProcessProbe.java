package io.fencewire.bench.nats;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;

/** Reads what a process uses from Linux. */
final class ProcessProbe {
  private static final double MICROS_PER_TICK = 1e4;

  private ProcessProbe() {}

  static double cpuMicros(Process process) throws IOException {
    return process
            .info()
            .totalCpuDuration()
            .orElseThrow(() -> new IOException("a process has ended"))
            .toNanos()
        / 1e3;
  }

  /** The part of {@link #cpuMicros} that the JIT compilers' threads took. */
  static double jitMicros(Process process) throws IOException {
    double micros = 0;
    try (var threads = Files.newDirectoryStream(file(process, "task"))) {
      for (Path thread : threads) {
        try {
          String stat = Files.readString(thread.resolve("stat"));
          if (stat.contains("CompilerThre")) {
            // The user and the system time, counted from the field after the thread's name.
            String[] fields = stat.substring(stat.lastIndexOf(')') + 2).split(" ", -1);
            micros += (Long.parseLong(fields[11]) + Long.parseLong(fields[12])) * MICROS_PER_TICK;
          }
        } catch (IOException ended) {
          // It was no compiler: those stay.
        }
      }
    }
    return micros;
  }

  static double residentMebibytes(Process process) throws IOException {
    return status(process, "VmRSS") / 1024;
  }

  static double threads(Process process) throws IOException {
    return status(process, "Threads");
  }

  private static double status(Process process, String field) throws IOException {
    return Files.readAllLines(file(process, "status")).stream()
        .filter(line -> line.startsWith(field))
        .mapToDouble(line -> Double.parseDouble(line.split("\\s+", -1)[1]))
        .sum();
  }

  private static Path file(Process process, String name) {
    return Path.of("/proc/" + process.pid(), name);
  }
}
