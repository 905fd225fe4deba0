package io.fencewire;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import java.io.IOException;
import java.net.BindException;
import java.net.InetAddress;
import java.net.ServerSocket;
import org.junit.jupiter.api.Test;

class PortAllocatorTest {
  @Test
  void theReservedPortsAreFreeAndTheirBlockIsLocked() throws IOException {
    int first = PortAllocator.reserve();

    assertThat(first + 14).as("below the ephemeral range").isLessThan(32_768);
    for (int port = first; port <= first + 14; port++) {
      bind(port);
    }
    assertThatThrownBy(() -> bind(first - 1)).isInstanceOf(BindException.class);
  }

  private static void bind(int port) throws IOException {
    new ServerSocket(port, 1, InetAddress.getLoopbackAddress()).close();
  }
}
