package io.fencewire.sim;

import static io.fencewire.sim.ReplicaNetwork.SECOND;
import static org.assertj.core.api.Assertions.assertThat;

import io.fencewire.MemoryStreams;
import io.fencewire.api.FileFetchOptions;
import io.fencewire.api.FileReference;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/** Two devices hear each other's beacons. One has a file, and so has the hub. */
@Tag("slow")
class RelayedNeighbourTest {
  private static final int HUB = 0;
  private static final int FIRST = 1;
  private static final int SECOND_DEVICE = 2;
  private static final int SIZE = 2 << 20;

  private final ConfiguredNetwork fleet = new ConfiguredNetwork(1, 2, true);

  @ParameterizedTest
  @ValueSource(booleans = {true, false})
  void aNeighbourIsASourceOnlyOverADirectConnection(boolean isDialable) {
    SimLan lan = new SimLan(fleet.net);
    fleet.attach(FIRST, lan);
    fleet.attach(SECOND_DEVICE, lan);
    if (!isDialable) {
      fleet.net.attach(FIRST, new SimLan(fleet.net)); // as a firewall does
    }
    fleet.start(HUB);
    fleet.run(SECOND);
    fleet.start(FIRST);
    fleet.start(SECOND_DEVICE);
    fleet.run(10 * SECOND);
    FileReference file = fleet
        .await(fleet.on(HUB, FileStorePair.publishing("firmware", "image", SIZE)))
        .reference();
    fetch(FIRST, file);

    // The time shows the source: the neighbour needs 20 s, and the hub a few.
    fleet.net.shape(FIRST, new SimNet.Uplink(100_000, 0));
    long begunAt = fleet.world.now();

    fetch(SECOND_DEVICE, file);

    assertThat((fleet.world.now() - begunAt) / SECOND)
        .isBetween(isDialable ? 18L : 0L, isDialable ? 40L : 12L);
  }

  private void fetch(int device, FileReference file) {
    fleet.await(fleet.on(
        device,
        peers -> peers
            .files("firmware")
            .fetch(file, new MemoryStreams.Sink(), new FileFetchOptions())
            .future()));
  }
}
