package io.fencewire.server;

import static org.assertj.core.api.Assertions.assertThat;

import io.fencewire.peer.CloseReason;
import io.fencewire.peer.ListenAddress;
import io.fencewire.protocol.wire.HandshakeVerdict;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import org.junit.jupiter.api.Test;

/** Whom a full server names to those it turns away. */
class ReferralSelectorTest {
  private static final int PLACES = 3;

  private final ToyNetwork network = new ToyNetwork();
  private final ToyServer full = new ToyServer(
      network,
      100,
      100,
      ServerOptions.at(new ListenAddress("127.0.0.1", 4100)).withInbound(PLACES));
  private int number;

  @Test
  void theFirstOneTurnedAwayIsToldWhoIsConnected() {
    List<ListenAddress> inside = fill();

    assertThat(others(newcomer())).containsExactlyInAnyOrderElementsOf(inside);
  }

  @Test
  void newcomersAreToldOfEachOther() {
    List<ListenAddress> inside = fill();
    ToyServer first = newcomer();
    others(first);

    ToyServer second = newcomer();
    assertThat(others(second))
        .contains(first.address())
        .containsAll(inside)
        .doesNotContain(second.address());
  }

  @Test
  void halfOfTheAnswerIsForThoseWhoWereTurnedAwayAndNoMoreThanSixteenAreNamed() {
    fill();
    for (int i = 0; i < 40; i++) {
      others(newcomer());
    }
    assertThat(others(newcomer())).hasSize(HandshakeVerdict.OTHERS_MAX).doesNotHaveDuplicates();
  }

  @Test
  void whoeverWasTurnedAwayIsForgottenAfterAMinute() {
    List<ListenAddress> inside = fill();
    others(newcomer());
    network.advance(Duration.ofSeconds(60));

    assertThat(others(newcomer())).containsExactlyInAnyOrderElementsOf(inside);
  }

  private List<ListenAddress> fill() {
    List<ListenAddress> inside = new ArrayList<>();
    for (int i = 0; i < PLACES; i++) {
      ToyServer peer = newcomer();
      peer.dial(full);
      inside.add(peer.address());
    }
    assertThat(full.live()).hasSize(PLACES);
    return inside;
  }

  private ToyServer newcomer() {
    return new ToyServer(network, ++number);
  }

  private List<ListenAddress> others(ToyServer newcomer) {
    ServerConnection refused = newcomer.dial(full);
    assertThat(refused.ending().reason()).isEqualTo(CloseReason.SURPLUS);
    return refused.handshake().others();
  }
}
