package io.fencewire.sim;

import static io.fencewire.sim.ReplicaNetwork.SECOND;

import java.util.List;
import java.util.Map;
import java.util.function.BiFunction;
import java.util.stream.Stream;

/** Counts the work of all nodes of a network with presets, for so many devices and finished logs. It needs a {@link CallCounter}. */
public final class WorkMeter implements BiFunction<Integer, Integer, List<Map<String, Long>>> {
  static final int MESSAGES = 240;

  private static final int LOGS_PER_START = 250;
  private static final int SECONDS = 60;

  /** The calls of each method in an idle minute, and in one with {@link #MESSAGES}. */
  @Override
  public List<Map<String, Long>> apply(Integer devices, Integer finishedLogs) {
    try (PresetScenario scenario = new PresetScenario(true, devices + 8)) {
      List<PresetHost> fleet = Stream.generate(() -> scenario.add(PresetHost.Kind.DEVICE, null))
          .limit(devices)
          .toList();
      // A full store judges its logs once per segment that it frees, and simulated segments are
      // tiny.
      scenario.start(host -> host.configuration.set("storage.maxBytes", "64MiB"));
      for (PresetHost device : fleet) {
        scenario.send(device, PresetTopic.ORDERS);
      }
      PresetHost author = fleet.get(0);
      for (int left = finishedLogs; left > 0; left -= LOGS_PER_START) {
        scenario.finishLogs(author, LOGS_PER_START);
      }
      scenario.run(300);
      CallCounter.take();
      scenario.run(SECONDS);
      Map<String, Long> idle = CallCounter.take();
      for (int i = 0; i < MESSAGES; i++) {
        scenario.send(author, PresetTopic.ORDERS);
        scenario.world.runUntil(scenario.world.now() + SECONDS * SECOND / MESSAGES);
      }
      Map<String, Long> busy = CallCounter.take();
      scenario.expectWithin(
          10,
          "all orders are handled",
          () -> scenario.fleet.ledger.accepted.stream().allMatch(scenario.billing::isDoneWith));
      return List.of(idle, busy);
    }
  }
}
