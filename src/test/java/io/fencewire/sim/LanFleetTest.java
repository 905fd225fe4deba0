package io.fencewire.sim;

import static io.fencewire.sim.ReplicaNetwork.SECOND;
import static org.assertj.core.api.Assertions.assertThat;

import java.util.List;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/** Many edge nodes on one LAN: what they cost their uplink, and what works without it. */
@Tag("slow")
class LanFleetTest {
  private static LanNetwork fleet(int size, boolean usesLan) {
    LanNetwork site = new LanNetwork(new World(new SeededChoices(1), Trace.silent()), size, true);
    for (int left = size; left > 0; left--) {
      ReplicaHost edge = site.add(true, left % 2 == 0, true);
      edge.lan = usesLan ? edge.lan : null;
      if (!usesLan) { // it listens on loopback
        site.network.net.attach(edge.address, new SimLan(site.network.net));
      }
    }
    site.start(List.of(site.hub));
    site.start(site.nodes);
    site.run(10);
    return site;
  }

  @Test
  void thirtyExchangeRequestsAndMessagesAfterTheHubLosesPower() {
    LanNetwork site = fleet(30, true);

    site.hub.crash(true);
    long lostAt = site.world.now();
    site.publishAll();
    site.awaitDelivery("LAN3", 30);
    System.out.println(
        "## all delivered after " + (site.world.now() - lostAt) * 1.0 / SECOND + " s");
    site.requestAll("LAN3");

    assertThat(site.world.violation()).isNull();
    assertThat(site.world.now() - lostAt).isLessThan(10 * SECOND);
  }

  @ParameterizedTest
  @ValueSource(ints = {0, 1, 30})
  void theyCostTheUplinkNoMoreThanWithoutDiscovery(int requestRounds) {
    long with = uplinkBytes(true, requestRounds);
    long without = uplinkBytes(false, requestRounds);

    System.out.println("## " + requestRounds + " rounds of requests: " + with
        + " bytes, without discovery " + without);
    assertThat(with).isLessThanOrEqualTo(without * 102 / 100); // the pings have jitter
  }

  /** All publish on a topic that all read, which neighbours would forward to the hub. */
  private static long uplinkBytes(boolean usesLan, int requestRounds) {
    LanNetwork site = fleet(5, usesLan);
    for (ReplicaHost host : site.nodes) {
      FleetSchedule.onApp(
          host, () -> FleetSchedule.app(host).peers().subscribe("busy").handler(message -> {}));
    }
    site.run(1);
    for (int round = 0; round < 30; round++) {
      if (round < requestRounds) {
        site.forEachPair((from, to) -> site.request(from, to)
            .onFailure(problem -> site.world.fail("LAN2", problem.toString())));
      }
      for (ReplicaHost host : site.nodes) {
        for (int i = 0; i < 4; i++) {
          FleetSchedule.app(host)
              .after(i * SECOND / 2, () -> FleetSchedule.app(host).publishValue("busy"));
        }
      }
      site.run(2);
    }
    assertThat(site.world.violation()).isNull();
    return site.uplink.bytes();
  }
}
