package io.fencewire.server.net;

import static org.assertj.core.api.Assertions.assertThat;

import io.fencewire.peer.ListenAddress;
import java.io.IOException;
import java.net.BindException;
import org.junit.jupiter.api.Test;

class BindFailureTest {
  @Test
  void theErrorOfANativeTransportGetsTheAddress() {
    assertThat(new PortListener(new ListenAddress("127.0.0.1", 4130))
            .explain(new IOException("bind(..) failed")))
        .isInstanceOf(BindException.class)
        .hasMessage("can't listen at 127.0.0.1, port 4130: bind(..) failed");
  }
}
