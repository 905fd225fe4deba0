package io.fencewire.sim;

import static org.assertj.core.api.Assertions.assertThat;

import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

/** The MQTT bridge's part of the schedule {@code presets}, alone and so with more seeds. */
@Tag("slow")
class PresetSensorsTest {
  @Test
  void aBridgeLosesAndReordersNothing() {
    Silence silence = new Silence();
    try {
      for (long seed = 0; seed < 10L * Integer.getInteger("sim.times", 1); seed++) {
        World world = new World(new SeededChoices(seed), Trace.silent());
        new PresetSensors(world).run();
        assertThat(world.violation()).as("seed %d", seed).isNull();
      }
    } finally {
      silence.close();
    }
  }
}
