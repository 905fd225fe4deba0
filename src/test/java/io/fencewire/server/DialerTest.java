package io.fencewire.server;

import static io.fencewire.Ear.await;
import static org.assertj.core.api.Assertions.assertThat;
import static org.junit.jupiter.api.Assumptions.assumeTrue;

import io.fencewire.house.Platform;
import io.fencewire.peer.ListenAddress;
import io.fencewire.server.net.SocketDialer;
import io.vertx.core.Vertx;
import io.vertx.core.net.NetSocket;
import java.io.IOException;
import java.net.Inet6Address;
import java.net.InetAddress;
import java.net.NetworkInterface;
import java.net.ServerSocket;
import java.net.Socket;
import java.time.Duration;
import java.util.Optional;
import org.junit.jupiter.api.Test;

class DialerTest {
  /** Whoever is dialled looks for the node where it has dialled from. */
  @Test
  void anAddressOfThisMachineIsDialledFromWhereTheNodeListens() throws IOException {
    Platform.assumeLoopbackAliases();
    assertThat(dialledFrom("127.0.0.5")).isEqualTo("127.0.0.5");
    assertThat(dialledFrom("0.0.0.0")).isEqualTo("127.0.0.1");
    assertThat(dialledFrom("::1")).isEqualTo("127.0.0.1");
  }

  @Test
  void aNodeWhoseAddressIsGoneStillDials() throws IOException {
    assertThat(dialledFrom("192.0.2.1")).isEqualTo("127.0.0.1");
  }

  private static String dialledFrom(String listening) throws IOException {
    Vertx vertx = Vertx.vertx();
    try (ServerSocket listener = new ServerSocket(0, 1, InetAddress.getLoopbackAddress())) {
      SocketDialer dialer =
          new SocketDialer(vertx, Duration.ofSeconds(10), new ListenAddress(listening, 0));
      await(dialer.dial(new ListenAddress("127.0.0.1", listener.getLocalPort()), true));
      try (Socket accepted = listener.accept()) {
        return accepted.getInetAddress().getHostAddress();
      }
    } finally {
      await(vertx.close());
    }
  }

  @Test
  void aLinkLocalAddressIsDialledWithoutTheNameOfItsNetwork() throws IOException {
    Optional<InetAddress> own = NetworkInterface.networkInterfaces()
        .flatMap(NetworkInterface::inetAddresses)
        .filter(ip -> ip instanceof Inet6Address && ip.isLinkLocalAddress())
        .findFirst();
    assumeTrue(own.isPresent(), "this machine has no link-local address of IPv6");
    Vertx vertx = Vertx.vertx();
    try (ServerSocket listener = new ServerSocket(0, 1, own.get())) {
      String ip = own.get().getHostAddress().replaceFirst("%.*", "");

      NetSocket socket =
          await(new SocketDialer(vertx, Duration.ofSeconds(10), new ListenAddress("127.0.0.1", 0))
              .dial(new ListenAddress(ip, listener.getLocalPort()), false));

      assertThat(socket.remoteAddress().port()).isEqualTo(listener.getLocalPort());
    } finally {
      await(vertx.close());
    }
  }
}
