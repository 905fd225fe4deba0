package io.fencewire.bench;

import com.sun.management.OperatingSystemMXBean;
import java.io.File;
import java.io.IOException;
import java.lang.management.ManagementFactory;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.Objects;

/**
 * What the machine has done so far. Linux alone tells all of it.
 *
 * @param wallNanos the monotonic clock
 * @param cpuNanos processor time of this process
 * @param jitNanos the part of it that the JIT compilers took
 * @param busyNanos processor time of everybody
 * @param bytes what the loopback device has carried, of everybody in this network namespace
 */
record Machine(long wallNanos, long cpuNanos, long jitNanos, long busyNanos, long bytes) {
  private static final OperatingSystemMXBean SYSTEM =
      (OperatingSystemMXBean) ManagementFactory.getOperatingSystemMXBean();
  static final long TICK_NANOS = 10_000_000L;

  static Machine now() {
    return new Machine(System.nanoTime(), SYSTEM.getProcessCpuTime(), jit(), busy(), loopback());
  }

  /** What it has done since. */
  Machine since(Machine before) {
    return new Machine(
        wallNanos - before.wallNanos,
        cpuNanos - before.cpuNanos,
        Math.max(0, jitNanos - before.jitNanos), // with many cores, idle compilers end
        busyNanos - before.busyNanos,
        bytes - before.bytes);
  }

  /** How much of one processor others have used, in percent: the noise. */
  double foreignPercent() {
    return 100.0 * Math.max(0, busyNanos - cpuNanos) / wallNanos;
  }

  private static long jit() {
    long nanos = 0;
    for (File thread : Objects.requireNonNull(new File("/proc/self/task").listFiles())) {
      try {
        if (Files.readString(thread.toPath().resolve("comm")).contains("CompilerThre")) {
          nanos += Long.parseLong(
              Files.readString(thread.toPath().resolve("schedstat")).split(" ", -1)[0]);
        }
      } catch (IOException ended) {
        // The thread has ended meanwhile.
      }
    }
    return nanos;
  }

  private static long busy() {
    String[] words = lines("/proc/stat").get(0).trim().split("\\s+");
    long ticks = 0;
    for (int field : new int[] {1, 2, 3, 6, 7}) { // user, nice, system, irq, softirq
      ticks += Long.parseLong(words[field]);
    }
    return ticks * TICK_NANOS;
  }

  private static long loopback() {
    return lines("/proc/net/dev").stream()
        .map(String::trim)
        .filter(line -> line.startsWith("lo:"))
        .mapToLong(line -> Long.parseLong(line.substring(3).trim().split("\\s+")[0]))
        .findFirst()
        .orElse(0);
  }

  static List<String> lines(String file) {
    try {
      return Files.readAllLines(Path.of(file));
    } catch (IOException e) {
      throw new IllegalStateException("this benchmark needs Linux: " + e, e);
    }
  }
}
