package io.fencewire.refresh;

import static io.fencewire.refresh.Stage.address;
import static org.assertj.core.api.Assertions.assertThat;

import io.fencewire.peer.DialTarget;
import java.time.Duration;
import java.util.HashSet;
import java.util.List;
import java.util.Set;
import org.junit.jupiter.api.Test;

/** The bootstrap addresses of a policy replace those of the one before. */
class NetworkBootstrapTest {
  @Test
  void aReplacedAddressIsNoLongerDialled() {
    Stage stage = new Stage(Stage.options(8, List.of(address(1)), List.of()), 1);
    stage.refresh.setNetworkBootstrap(List.of(address(2)), stage.now);
    stage.refresh.setNetworkBootstrap(List.of(address(3)), stage.now);

    Set<DialTarget> dialled = new HashSet<>();
    for (int i = 0; i < 5; i++) {
      dialled.addAll(stage.tickAfter(15).dials());
    }

    assertThat(dialled).containsExactlyInAnyOrder(address(1), address(3));
  }

  @Test
  void aNodeWithoutAFreeSlotMovesToTheNewHub() {
    Stage stage = new Stage(Stage.options(1, Duration.ofDays(1)), 1);
    stage.refresh.setNetworkBootstrap(List.of(address(1)), stage.now);
    stage.live(3, 1);

    stage.refresh.setNetworkBootstrap(List.of(address(2)), stage.now);
    stage.live(20, 1);

    assertThat(stage.held).extracting(one -> one.connection().peer()).containsExactly(Stage.id(2));
    assertThat(stage.refresh.planner().configuredPeers()).containsExactly(Stage.id(2));
  }
}
