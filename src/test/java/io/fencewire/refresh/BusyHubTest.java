package io.fencewire.refresh;

import static org.assertj.core.api.Assertions.assertThat;

import io.fencewire.bus.message.ServerAnswer.ConnectAnswer;
import io.fencewire.peer.CloseReason;
import io.fencewire.peer.DialTarget;
import io.fencewire.peer.ListenAddress;
import java.util.List;
import org.junit.jupiter.api.Test;

/** What a node without a peer does when a hub asks it to wait. */
class BusyHubTest {
  private static final ListenAddress HUB = Stage.address(1);
  private static final ListenAddress OTHER = Stage.address(2);

  private static Stage refusedBy(List<ListenAddress> hubs) {
    Stage stage = new Stage(Stage.options(1, hubs, List.of()), 1);
    stage.tick().dials().forEach(address -> refuse(stage, address));
    return stage;
  }

  private static void refuse(Stage stage, DialTarget address) {
    stage.refresh.dialed(
        address,
        ConnectAnswer.refused(null, CloseReason.PENDING_FULL, "", stage.now).waiting(20_000),
        stage.now);
  }

  @Test
  void aDeviceWaitsAsLongAsItIsAskedTo() {
    Stage stage = refusedBy(List.of(HUB));

    for (int second = 1; second < 20; second++) {
      assertThat(stage.tickAfter(1).dials()).isEmpty();
    }
    assertThat(stage.tickAfter(1).dials()).containsExactly(HUB);
  }

  @Test
  void itDialsAnotherHubMeanwhile() {
    Stage stage = new Stage(Stage.options(1, List.of(HUB, OTHER), List.of()), 1);
    DialTarget first = stage.tick().dials().get(0);
    refuse(stage, first);

    assertThat(stage.tick().dials()).containsExactly(first.equals(HUB) ? OTHER : HUB);
  }

  @Test
  void anInstanceAndAHubDialAgainAtOnce() {
    for (boolean isHub : List.of(false, true)) {
      Stage stage = new Stage(Stage.options(1, List.of(HUB), List.of()), 1);
      if (isHub) {
        stage.refresh.setOtherRoleHubs(List.of(Stage.id(1)));
      } else {
        stage.refresh.instanceJoins(stage.now);
      }
      refuse(stage, stage.tick().dials().get(0));

      assertThat(stage.tick().dials()).containsExactly(HUB);
    }
  }

  @Test
  void anInstanceThatAsksLaterEndsTheWait() {
    Stage stage = refusedBy(List.of(HUB));

    stage.refresh.instanceJoins(stage.now);

    assertThat(stage.tick().dials()).containsExactly(HUB);
  }
}
