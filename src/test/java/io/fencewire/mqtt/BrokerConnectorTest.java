package io.fencewire.mqtt;

import static org.assertj.core.api.Assertions.assertThat;

import java.util.stream.IntStream;
import org.junit.jupiter.api.Test;

class BrokerConnectorTest {
  @Test
  void theTimeoutGrowsWhileEachConnectionTimesOutOnItsFirstPacket() {
    assertThat(IntStream.iterate(15, timeout -> BrokerConnector.nextTimeout(timeout, true, timeout))
            .limit(8))
        .containsExactly(15, 30, 60, 120, 240, 480, 960, 960);
  }

  @Test
  void theTimeoutIsShortAgainAfterAConnectionThatHasWorkedOrWasClosed() {
    assertThat(BrokerConnector.nextTimeout(60, true, 241)).isEqualTo(15);
    assertThat(BrokerConnector.nextTimeout(60, false, 3)).isEqualTo(15);
  }
}
