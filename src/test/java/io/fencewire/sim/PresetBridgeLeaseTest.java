package io.fencewire.sim;

import static org.assertj.core.api.Assertions.assertThat;

import org.junit.jupiter.api.Test;

/** The lease's part of the schedule {@code presets}, alone and so with more seeds. */
class PresetBridgeLeaseTest {
  @Test
  void oneJvmKeepsTheLease() {
    for (long seed = 0; seed < 200L * Integer.getInteger("sim.times", 1); seed++) {
      World world = new World(new SeededChoices(seed), Trace.silent());
      new PresetBridgeLease(world).run();
      assertThat(world.violation()).as("seed %d", seed).isNull();
    }
  }
}
