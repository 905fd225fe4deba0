package io.fencewire.bench.growth;

import com.sun.management.OperatingSystemMXBean;
import java.io.File;
import java.io.IOException;
import java.lang.management.ManagementFactory;
import java.nio.file.Files;
import java.util.Objects;

/** Reads the CPU time and the retained heap of this process. It needs Linux. */
final class ProcessMeter {
  private static final OperatingSystemMXBean SYSTEM =
      (OperatingSystemMXBean) ManagementFactory.getOperatingSystemMXBean();

  private ProcessMeter() {}

  /** The CPU time of the process while the work runs, without that of the JIT compilers. */
  static double cpuMillis(Runnable work) {
    long before = -compilerNanos() + SYSTEM.getProcessCpuTime();
    work.run();
    return Math.max(0, SYSTEM.getProcessCpuTime() - compilerNanos() - before) / 1e6;
  }

  /** The heap in use after full collections. */
  static double heapKibibytes() {
    System.gc();
    System.gc(); // the first one has only queued what has a cleaner
    return ManagementFactory.getMemoryMXBean().getHeapMemoryUsage().getUsed() / 1_024.0;
  }

  private static long compilerNanos() {
    long nanos = 0;
    for (File task : Objects.requireNonNull(new File("/proc/self/task").listFiles())) {
      try {
        if (Files.readString(task.toPath().resolve("comm")).contains("CompilerThre")) {
          nanos += Long.parseLong(
              Files.readString(task.toPath().resolve("schedstat")).split(" ", -1)[0]);
        }
      } catch (IOException ended) {
        // a worker thread has ended since the listing
      }
    }
    return nanos;
  }
}
