package io.fencewire.sim;

import static org.assertj.core.api.Assertions.assertThat;

import io.fencewire.service.members.FleetSession;
import io.vertx.core.Future;
import java.util.Objects;
import org.junit.jupiter.api.AutoClose;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

/** The owner's upgrade to policy format 3, while one hub has not shared its device list. */
@Tag("slow")
class FormatUpgradeTest {
  @AutoClose
  private final PresetScenario net = new PresetScenario(true);

  private Future<?> upgradeWithoutOneHub() {
    net.start();
    net.run(60);
    net.hubs.get(1).kill(false);
    net.run(3);
    return Objects.requireNonNull(net.fleet.owner).onFleet(FleetSession::upgrade);
  }

  @Test
  void itWaitsForAHubThatIsAboutToShareItsList() {
    Future<?> upgrade = upgradeWithoutOneHub();
    net.run(20);
    net.hubs.get(1).start();

    net.expectWithin(120, "it ends", upgrade::isComplete);
    assertThat(upgrade.cause()).isNull();
  }

  @Test
  void itNamesAHubThatStaysDownAndDoesNotCallItOutdated() {
    Future<?> upgrade = upgradeWithoutOneHub();

    net.expectWithin(120, "it ends", upgrade::isComplete);
    assertThat(upgrade.cause())
        .hasMessageContainingAll("nothing was changed", "hub 'hub1'", "within 60 s")
        .hasMessageNotContaining("would shut out");
  }
}
