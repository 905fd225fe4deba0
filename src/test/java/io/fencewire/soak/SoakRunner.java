package io.fencewire.soak;

import io.fencewire.blackbox.HistoryEvent;
import io.fencewire.soak.ChainChecker.Rule;
import io.fencewire.soak.ChainChecker.Violation;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.Random;
import java.util.Set;

/** Runs the soak test on a runnable jar. docs/internals/testing.md lists its properties. */
public final class SoakRunner {
  private SoakRunner() {}

  /** Takes the jar and a folder for the history. Fails if there is a violation. */
  public static void main(String[] args) throws Exception {
    System.setProperty("fencewire.log", "WARN"); // the owner runs in this JVM
    long minutes = Long.getLong("soak.minutes", 120);
    long seed = Long.getLong("soak.seed", new Random().nextInt(1_000_000));
    // Retention grows with the run, so that the traffic is over ten times as much.
    long keepBytes = Math.max(3L << 20, minutes << 19);
    // Whole segments are evicted, an eighth at a time. Records have headers.
    long retainedOrders = RetailChain.orderBytes(keepBytes) * 3 / 4 / ChainProgram.ORDER_BYTES;
    Path folder = Files.createTempDirectory(
        Files.createDirectories(Path.of(args[1]).toAbsolutePath()), "run-");
    System.out.printf("Soak test: seed %d, %d minutes, history in %s%n", seed, minutes, folder);
    // A stopped process would not notice the end of its stdin.
    Runtime.getRuntime()
        .addShutdownHook(new Thread(
            () -> ProcessHandle.current().children().forEach(ProcessHandle::destroyForcibly)));
    HistoryRecorder history = new HistoryRecorder(folder.resolve("history.txt"));
    RetailChain chain = new RetailChain(Path.of(args[0]).toRealPath(), folder, keepBytes, history);
    try {
      chain.install();
      new SoakSchedule(chain, history, seed, minutes * 60_000)
          .run(
              () -> ChainChecker.check(history.events(), RetailChain.NODES, retainedOrders).stream()
                  .map(Violation::rule)
                  .noneMatch(
                      Set.of(Rule.NOT_CONVERGED, Rule.LOST_ORDER, Rule.NOT_SHIPPED, Rule.LOST_FILE)
                          ::contains));
    } catch (IOException problem) {
      history.record("test", "crashed " + problem);
    } finally {
      chain.close();
      history.close();
    }
    List<HistoryEvent> events = history.events();
    SoakReport report = new SoakReport(
        events, keepBytes, ChainChecker.check(events, RetailChain.NODES, retainedOrders));
    System.out.print(report.text());
    if (!report.isPassed()) {
      throw new IllegalStateException("the soak test has a violation; seed " + seed);
    }
  }
}
