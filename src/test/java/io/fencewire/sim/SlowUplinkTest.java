package io.fencewire.sim;

import static io.fencewire.sim.SiteNetwork.DOWN;
import static org.assertj.core.api.Assertions.assertThat;

import io.fencewire.peer.MessageId;
import java.util.List;
import java.util.Set;
import java.util.function.Function;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

/** Two devices read a burst that takes their gateway's uplink over a minute. */
@Tag("slow")
class SlowUplinkTest {
  private static final int MESSAGES = 600;

  @ParameterizedTest(name = "seed {0}, opened {1} s after the burst began")
  @CsvSource({"1, -1", "2, -1", "3, 5", "4, 120"})
  void theySkipNothingAndTheUplinkCarriesOneCopy(long seed, int openedAt) {
    long own = uplinkBytes(seed, openedAt, sites -> List.of(sites.gateway));
    long forDevices = uplinkBytes(seed, openedAt, sites -> sites.devices);
    assertThat((double) forDevices / own)
        .as("against a gateway that reads by itself")
        .isLessThan(1.25);
  }

  private static long uplinkBytes(
      long seed, int openedAt, Function<SiteNetwork, List<ReplicaHost>> readers) {
    SiteNetwork sites =
        new SiteNetwork(new World(new SeededChoices(seed), Trace.silent()), false, true);
    SimNet.SharedLink uplink = new SimNet.SharedLink(6_000);
    sites.network.net.narrow(sites.hub.address, sites.gateway.address, uplink);
    sites.hub.memoryBytes = seed == 1 ? 4 << 20 : 64 << 10; // with less, gossip skips ahead
    sites.start();
    if (openedAt >= 0) {
      sites.publish(sites.backend, DOWN, MESSAGES);
      sites.run(openedAt);
    }
    List<Set<MessageId>> read =
        readers.apply(sites).stream().map(device -> sites.replay(device, DOWN)).toList();
    if (openedAt < 0) {
      sites.run(20);
      sites.publish(sites.backend, DOWN, MESSAGES);
    }
    sites.run(180);

    assertThat(sites.world.violation()).isNull();
    assertThat(read).extracting(Set::size).containsOnly(MESSAGES);
    return uplink.bytes();
  }
}
