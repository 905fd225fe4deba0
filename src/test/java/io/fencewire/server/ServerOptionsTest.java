package io.fencewire.server;

import static org.assertj.core.api.Assertions.assertThat;

import io.fencewire.peer.ListenAddress;
import io.fencewire.server.ServerOptions.Purpose;
import org.junit.jupiter.api.Test;

class ServerOptionsTest {
  private final ServerOptions options = ServerOptions.at(ListenAddress.parse("127.0.0.1:4130"));

  /** All nodes behind a relay share its address. */
  @Test
  void eachCircuitOfARelayHasAnAttempt() {
    assertThat(options.forGuests(Purpose.RELAYED).entry().limits().attemptsMax())
        .isEqualTo(64);
  }

  @Test
  void directGuestsKeepTheUsualAttemptLimit() {
    assertThat(options.forGuests(Purpose.VISITS).entry().limits().attemptsMax()).isEqualTo(10);
  }
}
