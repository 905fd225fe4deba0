package io.fencewire.app.cli;

import static org.assertj.core.api.Assertions.assertThat;

import io.fencewire.peer.ListenAddress;
import java.util.Arrays;
import java.util.List;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

/** Which addresses {@code receive} prints for the other machine. */
class ReceiveCommandTest {
  private static final int PORT = 4130;

  @ParameterizedTest
  @CsvSource({
    "127.0.0.1 ::1, 127.0.0.1",
    "127.0.0.1 169.254.7.9 fe80::1, 169.254.7.9",
    "::1 fe80::1, fe80::1",
    "169.254.7.9 192.168.1.5 fe80::1 2001:db8::1, 192.168.1.5 169.254.7.9",
    "127.0.0.1 fe80::1 fd00::1, fd00::1"
  })
  void whatIsPrintedCanBeReached(String own, String printed) {
    assertThat(ReceiveCommand.reachable(addresses(own), PORT))
        .containsExactlyElementsOf(addresses(printed));
  }

  private static List<ListenAddress> addresses(String ips) {
    return Arrays.stream(ips.split(" ")).map(ip -> new ListenAddress(ip, PORT)).toList();
  }
}
