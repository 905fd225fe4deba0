package io.fencewire.peer;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import java.util.Objects;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

/** URLs as peer addresses. */
class WebSocketUrlTest {

  @ParameterizedTest
  @CsvSource({
    "wss://hub.example.org, wss://hub.example.org, hub.example.org:443, /",
    "WSS://Hub.Example.org:443/A//b/, wss://hub.example.org/A//b/, hub.example.org:443, /A//b/",
    "ws://10.0.0.1/a%20b?c=@d, ws://10.0.0.1/a%20b?c=@d, 10.0.0.1:80, /a%20b?c=@d",
    "ws://localhost:81?a, ws://localhost:81?a, 127.0.0.1:81, /?a",
    "wss://[::1], wss://[::1], [0:0:0:0:0:0:0:1]:443, /",
    "wss://[::1]:8/, wss://[::1]:8/, [0:0:0:0:0:0:0:1]:8, /"
  })
  void aUrlIsADialTargetThatKeepsItsPath(String text, String printed, String host, String path) {
    ListenAddress target = (ListenAddress) DialTarget.parse(text);
    WebSocketUrl url = Objects.requireNonNull(target.url());

    assertThat(target).hasToString(printed).isEqualTo(DialTarget.parse(printed));
    assertThat(url.host()).hasToString(host);
    assertThat(url.path()).isEqualTo(path);
    assertThat(TrustedPeer.parse(text).address()).isEqualTo(target);
    assertThat(TrustedPeer.parse("ab".repeat(32) + "@" + text).address()).isEqualTo(target);
    assertThat(AddressKind.reaches(ListenAddress.parse("127.0.0.1:1"), target)).isFalse();
  }

  @ParameterizedTest
  @CsvSource({
    "https://hub.example.org/, wss://host/path",
    "hub.example.org:8443/peers, starts with wss://",
    "hub.example.org/peers, starts with wss://",
    "wss:///peers, has no host",
    "wss://till:sesame@hub.example.org, no password",
    "wss://hub.example.org/a b, percent-encoding",
    "wss://hub.example.org/#a, a #",
    "wss://hub.example.org:0/, port 0",
    "wss://hub.example.org:/, a port is",
    "wss://::1/, has no host",
    "wss://fd00::1/, without brackets"
  })
  void anErrorNamesItsCause(String text, String cause) {
    assertThatThrownBy(() -> DialTarget.parse(text))
        .isInstanceOf(IllegalArgumentException.class)
        .hasMessageContaining(cause)
        .hasMessageNotContaining("sesame");
  }

  @Test
  void spacesAroundAUrlAreNoPartOfIt() {
    assertThat(DialTarget.parse(" wss://hub.example.org/peers "))
        .hasToString("wss://hub.example.org/peers");
  }
}
