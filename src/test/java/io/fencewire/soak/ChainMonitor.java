package io.fencewire.soak;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.regex.Pattern;
import java.util.stream.Stream;

/** Scrapes a node's metrics and health as monitoring does, and samples what its process uses. */
final class ChainMonitor {
  private static final Pattern DISK_FAILING =
      Pattern.compile("^fencewire_gossip_disk_failing\\S* 1", Pattern.MULTILINE);
  private static final Pattern UPLINK = Pattern.compile("\"via\"\\s*:\\s*\"(gateway|hubs)\"");

  private final RetailChain chain;
  private final HistoryRecorder history;

  ChainMonitor(RetailChain chain, HistoryRecorder history) {
    this.chain = chain;
    this.history = history;
  }

  /** Returns whether the node is ready and has metrics. */
  boolean scrape(String node) throws InterruptedException {
    try {
      if (chain.hasOnDisk(node, ChainProgram.MARGIN)) {
        history.record(node, "margins");
      }
      String metrics = chain.get(node, "/metrics");
      if (DISK_FAILING.matcher(metrics).find()) {
        history.record(node, "disk-failing");
      }
      UPLINK
          .matcher(chain.get(node, "/health/ready"))
          .results()
          .forEach(via -> history.record(node, "uplink " + via.group(1)));
      boolean hasMetrics = metrics.contains("fencewire_gossip_");
      history.record(node, hasMetrics ? "healthy" : "unhealthy without metrics");
      return hasMetrics;
    } catch (IOException problem) {
      history.record(node, "unhealthy " + problem.toString().lines().findFirst().orElse(""));
      return false;
    }
  }

  /** A failed sample is left out. {@link LevelRule} fails if too few remain. */
  void sample(String node) throws InterruptedException {
    try {
      history.record(node, "level heap " + chain.heapBytes(node));
      history.record(node, "level files " + entries(node, "fd").size());
      history.record(node, "level threads " + countThreads(node));
      history.record(node, "level disk " + chain.diskBytes(node));
      history.record(node, "level content " + chain.contentBytes(node));
    } catch (IOException | NumberFormatException problem) {
      history.record(node, "log no sample: " + problem);
    }
  }

  /** Vert.x's two blocking pools are left out. Each has a fixed size, but starts its threads one by one over many minutes. */
  private long countThreads(String node) throws IOException {
    long count = 0;
    for (Path thread : entries(node, "task")) {
      try {
        String name = Files.readString(thread.resolve("comm"));
        count += name.startsWith("vert.x-worker") || name.startsWith("vert.x-internal") ? 0 : 1;
      } catch (IOException problem) {
        if (Files.exists(thread)) { // else it has just ended
          throw problem;
        }
      }
    }
    return count;
  }

  private List<Path> entries(String node, String directory) throws IOException {
    try (Stream<Path> entries =
        Files.list(Path.of("/proc", Long.toString(chain.pid(node)), directory))) {
      return entries.toList();
    }
  }
}
