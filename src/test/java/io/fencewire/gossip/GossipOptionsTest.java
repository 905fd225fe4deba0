package io.fencewire.gossip;

import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.fencewire.protocol.wire.Bytes;
import java.time.Duration;
import org.junit.jupiter.api.Test;

class GossipOptionsTest {
  private static final Bytes NETWORK = Bytes.wrap(new byte[1]);

  @Test
  void whatIsOutOfRangeIsNamedWithWhatWouldBeRight() {
    assertThatThrownBy(
            () -> new GossipOptions(1, Duration.ofSeconds(1), ItemFormat.PRIVATE, NETWORK))
        .hasMessage("cache.maxBytes must be at least 1024 bytes, not 1");
    assertThatThrownBy(() -> new GossipOptions(1 << 20, Duration.ZERO, ItemFormat.PRIVATE, NETWORK))
        .hasMessage("gossip.validationTimeout must be at least 1ms, not PT0S");
  }
}
