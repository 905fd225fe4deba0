package io.fencewire.refresh;

import static org.assertj.core.api.Assertions.assertThat;

import io.fencewire.peer.CloseReason;
import io.fencewire.peer.ConnectionToken;
import io.fencewire.peer.DialTarget;
import io.fencewire.peer.Direction;
import io.fencewire.peer.ListenAddress;
import java.util.ArrayList;
import java.util.List;
import org.junit.jupiter.api.Test;

/** A hub with a TCP address and a URL. The seeds vary which of them the node picks first. */
class WebSocketFallbackTest {
  private static final ListenAddress TCP = Stage.address(1);
  private static final ListenAddress URL =
      (ListenAddress) DialTarget.parse("wss://hub.example.org/peers");

  private static List<Stage> stages() {
    List<DialTarget> both = List.of(URL, TCP);
    List<Stage> stages = new ArrayList<>();
    for (int seed = 0; seed < 8; seed++) {
      stages.add(new Stage(Stage.options(1, both, List.of()), seed));
      stages.add(new Stage(Stage.options(3, both, List.of()), seed));
      stages.add(new Stage(Stage.options(0, List.of(), both), seed));
    }
    return stages;
  }

  @Test
  void tcpIsDialledFirstAndAlone() {
    for (Stage stage : stages()) {
      assertThat(stage.tick().dials()).containsExactly(TCP);
      assertThat(stage.tick().dials()).isEmpty();
    }
  }

  /** A trusted peer may be a gateway, beside which the hub must not be dialled. */
  @Test
  void aTrustedAddressAndABootstrapAddressAreNoAlternatives() {
    for (boolean isUrlTrusted : List.of(true, false)) {
      DialTarget trusted = isUrlTrusted ? URL : TCP;
      Stage stage =
          new Stage(Stage.options(0, List.of(isUrlTrusted ? TCP : URL), List.of(trusted)), 1);

      assertThat(stage.tick().dials()).map(String::valueOf).containsExactly(trusted.toString());
      stage.now += WebSocketFallback.HEAD_START_NANOS;
      assertThat(stage.tick().dials()).isEmpty();
    }
  }

  @Test
  void theUrlFollowsWhileTcpIsSilent() {
    for (Stage stage : stages()) {
      stage.tick();
      assertThat(stage.refresh.isSettled()).isFalse();
      stage.now += WebSocketFallback.HEAD_START_NANOS;
      assertThat(stage.tick().dials()).containsExactly(URL);
    }
  }

  @Test
  void theUrlFollowsARefusalAtOnce() {
    for (Stage stage : stages()) {
      stage.tick();
      stage.refused(TCP, CloseReason.DIAL_FAILED);
      assertThat(stage.tick().dials()).containsOnlyOnce(URL);
    }
  }

  @Test
  void aUrlIsNotKeptInTheBookAndTcpIsFirstAgainAfterABreak() {
    for (Stage stage : stages()) {
      stage.tick();
      stage.tickAfter(1);
      stage.refused(TCP, CloseReason.DIAL_TIMEOUT);
      ConnectionToken token = stage.at(1, URL, Direction.OUTBOUND);
      stage.met(URL, 1, token);
      for (int i = 0; i < 3; i++) {
        stage.tickAfter(40).dials().forEach(tcp -> stage.refused(tcp, CloseReason.DIAL_TIMEOUT));
      }
      stage.tick();
      assertThat(stage.refresh.book().saved(stage.now)).isEmpty();
      assertThat(stage.refresh.book().anchors()).isEmpty();

      stage.now += WebSocketFallback.RETRY_NANOS;
      stage.refresh.ended(token, CloseReason.SOCKET_CLOSED, stage.now);
      stage.gone(token);
      assertThat(stage.tickAfter(2).dials()).containsExactly(TCP);
    }
  }
}
