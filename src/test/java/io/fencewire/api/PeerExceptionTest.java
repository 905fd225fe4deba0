package io.fencewire.api;

import static org.assertj.core.api.Assertions.assertThat;

import io.fencewire.peer.Failure;
import org.junit.jupiter.api.Test;

/** The text of a failed request. */
class PeerExceptionTest {
  @Test
  void aWrappedFailureNamesItsKindOnce() {
    assertThat(new PeerException(Failure.NOT_CONNECTED, "NOT_CONNECTED: one hub; BUSY: another"))
        .hasMessage("NOT_CONNECTED: one hub; BUSY: another");
    assertThat(new PeerException(Failure.REFUSED, "CARD_REFUSED: expired"))
        .hasMessage("REFUSED: CARD_REFUSED: expired");
  }
}
