package io.fencewire.sim;

import static io.fencewire.sim.ReplicaNetwork.SECOND;
import static org.assertj.core.api.Assertions.assertThat;

import io.fencewire.api.PeerNetwork;
import io.fencewire.api.PeerStatus;
import io.fencewire.peer.Direction;
import java.util.ArrayList;
import java.util.List;
import java.util.stream.IntStream;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

/** Tills know the hub and one other till. The hub dials nobody, as if they were behind NAT. */
@SuppressWarnings("NullAway.Init")
@Tag("slow")
class LostHubTest {
  private static final int TILLS = 8;
  private static final int DIALLED = 2;

  private World world;
  private SimNet net;

  @ParameterizedTest(name = "seed {0}, down for {1} s, crash: {2}")
  @CsvSource({"1, 40, false", "2, 900, false", "3, 120, true", "4, 900, true"})
  void aRestartedHubGetsItsPeersBack(long seed, int downSeconds, boolean isCrash) {
    world = new World(new SeededChoices(seed), Trace.silent());
    net = new SimNet(world, new Weather(world), TILLS + 1, 1 << 20);
    DrainHost hub = start(0, 0);
    List<DrainHost> tills = new ArrayList<>();
    for (int till = 1; till <= TILLS; till++) {
      tills.add(start(till, 0, 0, till == 1 ? 2 : till - 1));
    }
    for (int restart = 1; restart <= 2; restart++) {
      int before = peers(hub).size();
      if (isCrash) {
        hub.process.kill(true);
      } else {
        DrainHost stopping = hub;
        hub.main.post(() -> stopping.stop().onFailure(this::failed));
      }
      run(downSeconds);
      hub = start(0, restart);
      run(20);
      assertThat(peers(hub)).isNotEmpty().hasSizeGreaterThanOrEqualTo(before);
      run(20);
      for (DrainHost till : tills) {
        assertThat(peers(till))
            .filteredOn(peer -> peer.connection().direction() == Direction.OUTBOUND)
            .hasSizeLessThanOrEqualTo(DIALLED);
      }
    }
    assertThat(world.violation()).isNull();
  }

  private DrainHost start(int address, long startNumber, int... bootstrap) {
    DrainHost host = new DrainHost(world, net, address);
    host.dialFirst(0)
        .configuration
        .set("peers.outbound", address == 0 ? 0 : DIALLED)
        .set("peers.rotationInterval", "100d")
        .setHosts("peers.bootstrap", IntStream.of(bootstrap));
    host.main.post(() -> host.start(startNumber).onFailure(this::failed));
    run(2);
    return host;
  }

  private List<PeerStatus> peers(DrainHost host) {
    List<PeerStatus> all = new ArrayList<>();
    host.main.post(() -> PeerNetwork.of(host.jvm.vertx(), host.node)
        .peers()
        .onSuccess(all::addAll)
        .onFailure(this::failed));
    run(1);
    return all;
  }

  private void failed(Throwable problem) {
    world.fail("crash", Actor.describe(problem));
  }

  private void run(int seconds) {
    world.runUntil(world.now() + seconds * SECOND);
  }
}
