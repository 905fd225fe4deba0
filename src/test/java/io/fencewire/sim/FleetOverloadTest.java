package io.fencewire.sim;

import static org.assertj.core.api.Assertions.assertThat;

import org.junit.jupiter.api.Tag;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/** Overload causes no further connection. */
@Tag("slow")
class FleetOverloadTest {
  @ParameterizedTest
  @ValueSource(longs = {1, 2, 3})
  void aLateReplyIsNoDiskFailure(long seed) {
    HubFleet fleet = new HubFleet(new World(new SeededChoices(seed), Trace.silent()), 1, 4, false);
    fleet.join();
    for (int i = 0; i < 10; i++) {
      fleet.overload(fleet.hubs.get(0));
    }
    fleet.run(30);
    fleet.checkOrders();
    fleet.checkNoRelay();
    assertThat(fleet.world.violation()).isNull();
  }
}
