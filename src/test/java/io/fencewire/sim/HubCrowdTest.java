package io.fencewire.sim;

import static org.assertj.core.api.Assertions.assertThat;

import java.util.List;
import java.util.stream.Stream;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

/** Checks PR26 and PR27 directly, because few seeds of the schedule {@code presets} leave a node with only busy hubs. */
@Tag("slow")
class HubCrowdTest {
  @Test
  void devicesWaitAsLongAsTheirBusyHubsAskAndThenConnect() {
    try (PresetScenario scenario = new PresetScenario(true)) {
      List<PresetHost> devices = Stream.generate(() -> scenario.add(PresetHost.Kind.DEVICE, null))
          .limit(3)
          .toList();
      scenario.start();

      restartHubsInCrowd(scenario);

      assertThat(devices).allMatch(device -> !scenario.hubsOf(device).isEmpty());
    }
  }

  @Test
  void anInstanceDialsItsOnlyHubAgainAtOnce() {
    try (PresetScenario scenario = new PresetScenario(true, PresetFleet.ADDRESSES, 1, 1)) {
      scenario.start();

      // The crowd lets some dials pass, so one restart may refuse none of the instance's.
      for (int left = 4; left > 0; left--) {
        restartHubsInCrowd(scenario);
        assertThat(scenario.hubsOf(scenario.instance)).hasSize(1);
      }
    }
  }

  private static void restartHubsInCrowd(PresetScenario scenario) {
    for (PresetHost hub : scenario.hubs) {
      hub.kill(false);
      new HubCrowd(scenario.fleet, hub, 5_000).begin();
      hub.start();
    }
    scenario.run(60);
    assertThat(scenario.world.violation()).isNull();
  }
}
