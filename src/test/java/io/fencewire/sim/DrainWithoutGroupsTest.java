package io.fencewire.sim;

import static io.fencewire.sim.OutboxFleet.withGroup;
import static org.assertj.core.api.Assertions.assertThat;

import io.fencewire.api.HubDrainStatus;
import io.vertx.core.Future;
import java.time.Duration;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

/** While a node starts or stops, its store answers, and its groups are not deployed. */
@Tag("slow")
class DrainWithoutGroupsTest {
  private final OutboxFleet fleet = new OutboxFleet();
  private final HubRoleNetwork net = fleet.net;

  @AfterEach
  void noRuleIsBroken() {
    fleet.close();
  }

  @Test
  void aConfiguredGroupThatDoesNotAnswerIsMissing() {
    ReplicaHost hub = fleet.startHub(0, withGroup(1 << 20));
    fleet.startHub(1, withGroup(1 << 20));
    net.run(10);

    Future<HubDrainStatus> drain = net.call(hub, peers -> peers.drainHub(Duration.ofSeconds(20)));

    assertThat(drain.cause()).hasMessageContainingAll("group 'billing'", "does not run");
  }
}
