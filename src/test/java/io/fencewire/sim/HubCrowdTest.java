package io.fencewire.sim;

import static org.assertj.core.api.Assertions.assertThat;

import java.util.List;
import java.util.stream.Stream;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

/** Checks PR26 directly, because few seeds of the schedule {@code presets} leave a device with only busy hubs. */
@Tag("slow")
class HubCrowdTest {
  private final PresetScenario scenario = new PresetScenario(true);

  @Test
  void devicesWaitAsLongAsTheirBusyHubsAskAndThenConnect() {
    List<PresetHost> devices = Stream.generate(() -> scenario.add(PresetHost.Kind.DEVICE, null))
        .limit(3)
        .toList();
    try (scenario) {
      scenario.start();
      for (PresetHost hub : scenario.hubs) {
        hub.kill(false);
        new HubCrowd(scenario.fleet, hub, 5_000).begin();
        hub.start();
      }
      scenario.run(60);

      assertThat(scenario.world.violation()).isNull();
      assertThat(devices).allMatch(device -> !scenario.hubsOf(device).isEmpty());
    }
  }
}
