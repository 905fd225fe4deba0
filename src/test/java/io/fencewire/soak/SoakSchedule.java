package io.fencewire.soak;

import static io.fencewire.soak.RetailChain.LONG_LIVED;
import static io.fencewire.soak.RetailChain.NODES;
import static io.fencewire.soak.RetailChain.STOLEN;

import java.io.IOException;
import java.util.ArrayList;
import java.util.Collections;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Random;
import java.util.Set;
import java.util.SplittableRandom;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.Executors;
import java.util.concurrent.ScheduledExecutorService;
import java.util.concurrent.TimeUnit;
import java.util.function.BooleanSupplier;

/** Rounds of random faults, planned outages, and one removal. The seed decides the faults, but not the timing. */
final class SoakSchedule {
  static final List<String> FAULTS = List.of("kill", "pause", "partition", "full-disk");
  private static final long RECOVERY_MILLIS = 120_000;

  /** This is long enough for a failover, and for a till to fill its outbox. */
  private static final long OUTAGE_MILLIS = 30_000;

  private interface NodeAction {
    void run(String node) throws InterruptedException;
  }

  private final RetailChain chain;
  private final HistoryRecorder history;
  private final ChainMonitor monitor;
  private final Random random;
  private final long millis;
  private final List<String> deck = new ArrayList<>();
  private final Set<String> paused = ConcurrentHashMap.newKeySet();

  SoakSchedule(RetailChain chain, HistoryRecorder history, long seed, long millis) {
    this.chain = chain;
    this.history = history;
    this.monitor = new ChainMonitor(chain, history);
    this.random = new Random(new SplittableRandom(seed).nextLong());
    this.millis = millis;
  }

  /** After the faults it waits until the history has converged, or for the recovery timeout. */
  void run(BooleanSupplier hasConverged) throws IOException, InterruptedException {
    // The hubs and the gateway go first, because nine JVMs that start together can starve two
    // cores.
    for (List<String> wave : List.of(NODES.subList(0, 3), NODES.subList(3, NODES.size()))) {
      for (String node : wave) {
        chain.start(node);
      }
      for (String node : wave) {
        awaitReady(node);
      }
    }
    for (String node : NODES) {
      chain.send(node, "publish");
    }
    ScheduledExecutorService timers = Executors.newScheduledThreadPool(2);
    try {
      repeat(timers, 0, 5_000, NODES, monitor::scrape);
      repeat(timers, millis / 2, Math.min(30_000, millis / 48), LONG_LIVED, monitor::sample);
      runFaults();
      for (String node : NODES) {
        chain.send(node, "quiet");
      }
      history.record("test", "faults-ended");
      long deadline = history.millis() + RECOVERY_MILLIS;
      do {
        runFor(5_000);
      } while (!hasConverged.getAsBoolean() && history.millis() < deadline);
    } finally {
      timers.shutdown();
      timers.awaitTermination(1, TimeUnit.MINUTES);
    }
  }

  private void repeat(
      ScheduledExecutorService timers,
      long delay,
      long interval,
      List<String> nodes,
      NodeAction action) {
    var _ = timers.scheduleAtFixedRate(
        () -> {
          try {
            for (String node : nodes) {
              if (!paused.contains(node)) {
                action.run(node);
              }
            }
          } catch (InterruptedException | RuntimeException problem) {
            history.record("test", "crashed " + problem);
          }
        },
        delay,
        interval,
        TimeUnit.MILLISECONDS);
  }

  private void runFaults() throws IOException, InterruptedException {
    long begun = history.millis();
    List<String> members = new ArrayList<>(NODES);
    runFor(30_000); // cold JVMs need this time before a failover can show
    int round = 0;
    for (long age = 0; age < millis; age = history.millis() - begun) {
      if (age > millis / 3 && members.remove(STOLEN)) {
        removeStolenTill();
      } else if (round++ % 3 == 0) {
        runOutage(round / 3, age < millis / 4);
      } else {
        runRound(members, age < millis / 4);
      }
      runFor(5_000 + random.nextInt(10_000));
    }
  }

  /** Takes out the active hub, the gateway and a till's link in turn, because most random faults are too short for a failover. */
  private void runOutage(int number, boolean isEarly) throws IOException, InterruptedException {
    String node = List.of(
            FailoverCounter.of(history.events()).activeHub(), "gateway", ChainProgram.OUTBOX_TILL)
        .get(number % 3);
    String fault = FAULTS.get(number / 3 % 3);
    boolean fits = !node.equals(ChainProgram.OUTBOX_TILL) && isAllowed(node, fault, isEarly);
    inject(Map.of(node, fits ? fault : "partition"), OUTAGE_MILLIS);
  }

  private static boolean isAllowed(String node, String fault, boolean isEarly) {
    return isEarly || !fault.equals("kill") || !LONG_LIVED.contains(node);
  }

  private void runRound(List<String> members, boolean isEarly)
      throws IOException, InterruptedException {
    Map<String, String> faults = new LinkedHashMap<>();
    for (int count = 1 + random.nextInt(2); count > 0; count--) {
      if (deck.isEmpty()) { // so that a short run has each kind too
        deck.addAll(FAULTS);
        Collections.shuffle(deck, random);
      }
      String fault = deck.remove(0);
      List<String> targets = members.stream()
          .filter(node -> !faults.containsKey(node))
          .filter(node -> isAllowed(node, fault, isEarly))
          .toList();
      faults.put(targets.get(random.nextInt(targets.size())), fault);
    }
    // Some outlast the grace period of a gap, or the idle timeout. Monitoring must see a full disk.
    int duration = random.nextInt(random.nextInt(6) == 0 ? 80_000 : 15_000);
    inject(
        faults,
        (faults.containsValue("full-disk") ? 12_000 : 1_000) + Math.min(duration, millis / 10));
  }

  private void inject(Map<String, String> faults, long duration)
      throws IOException, InterruptedException {
    for (Map.Entry<String, String> fault : faults.entrySet()) {
      set(fault.getKey(), fault.getValue(), true);
    }
    runFor(duration);
    for (Map.Entry<String, String> fault : faults.entrySet()) {
      set(fault.getKey(), fault.getValue(), false);
    }
    for (Map.Entry<String, String> fault : faults.entrySet()) {
      awaitReady(fault.getKey());
      history.record(fault.getKey(), "repaired " + fault.getValue());
    }
  }

  private void set(String node, String fault, boolean isOn)
      throws IOException, InterruptedException {
    history.record(node, (isOn ? "fault " : "lifted ") + fault);
    switch (fault) {
      case "partition" -> chain.setCut(node, isOn);
      case "full-disk" -> chain.setDiskFull(node, isOn);
      case "pause" -> {
        paused.add(node);
        chain.setPaused(node, isOn);
        if (!isOn) {
          paused.remove(node);
        }
      }
      default -> {
        if (isOn) {
          chain.kill(node);
        } else {
          chain.start(node);
          chain.send(node, "publish");
        }
      }
    }
  }

  /** The till is cut off meanwhile. So it does not learn of its removal, and goes on publishing. */
  private void removeStolenTill() throws IOException, InterruptedException {
    set(STOLEN, "partition", true);
    long deadline = history.millis() + RECOVERY_MILLIS;
    while (!tryRemoval(deadline)) {
      runFor(5_000);
    }
    history.record(STOLEN, "removed");
    runFor(5_000); // once it is back, it may learn of its removal and refuse to publish
    set(STOLEN, "partition", false);
  }

  /** The command fails while a replica has not reconnected after a fault. */
  private boolean tryRemoval(long deadline) throws IOException, InterruptedException {
    try {
      chain.remove(STOLEN);
      return true;
    } catch (IOException problem) {
      if (history.millis() > deadline) {
        throw problem;
      }
      history.record("test", "log " + problem);
      return false;
    }
  }

  private void awaitReady(String node) throws IOException, InterruptedException {
    long deadline = history.millis() + RECOVERY_MILLIS;
    while (!monitor.scrape(node)) {
      if (history.millis() > deadline) {
        throw new IOException(node + " is not ready after " + RECOVERY_MILLIS + " ms");
      }
      runFor(1_000);
    }
  }

  /** Lets the chain run. A crash ends the schedule. */
  private void runFor(long duration) throws IOException, InterruptedException {
    if (history.awaitCrash(duration)) {
      throw new IOException("the run has ended early");
    }
  }
}
