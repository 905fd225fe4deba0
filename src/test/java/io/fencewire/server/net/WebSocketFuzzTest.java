package io.fencewire.server.net;

import static org.assertj.core.api.Assertions.assertThat;

import com.code_intelligence.jazzer.junit.FuzzTest;
import io.fencewire.peer.AddressKind;
import io.fencewire.peer.ListenAddress;
import io.fencewire.peer.WebSocketUrl;
import java.nio.charset.StandardCharsets;
import java.util.List;
import java.util.stream.Stream;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.params.provider.MethodSource;

/** Any text as an upgrade request or as a URL: it is refused or understood, and only a listed proxy can name a client. */
@Timeout(30)
class WebSocketFuzzTest {
  private static final TrustedProxies PROXIES = new TrustedProxies(List.of("10.0.0.0/8"));
  private static final ListenAddress PROXY = new ListenAddress("10.0.0.1", 50_000);
  private static final ListenAddress CLIENT = new ListenAddress("11.0.0.1", 50_000);

  @MethodSource("seeds")
  @FuzzTest
  void text(byte[] input) {
    String text = new String(
        input, 0, Math.min(input.length, HttpHead.BYTES_MAX), StandardCharsets.ISO_8859_1);
    String claimed = new HttpHead(text).header("x-forwarded-for");

    assertThat(PROXIES.client(CLIENT, claimed)).isEqualTo(CLIENT);
    assertThat(PROXIES.client(PROXY, claimed + ", " + CLIENT.ip())).isEqualTo(CLIENT);
    assertThat(AddressKind.of(PROXIES.client(PROXY, claimed))).isNotEqualTo(AddressKind.LOOPBACK);
    checkUrl(text);
  }

  /** Its parts go into a request line and a header. */
  private static void checkUrl(String text) {
    WebSocketUrl url;
    try {
      url = WebSocketUrl.parse(text);
    } catch (IllegalArgumentException refused) {
      return;
    }
    assertThat(url.authority() + url.path()).matches("[!-~]+");
    assertThat(ListenAddress.webSocket(url).url()).isEqualTo(url);
  }

  static Stream<byte[]> seeds() {
    return Stream.of(
            "GET /peers HTTP/1.1\r\nUpgrade: websocket\r\nX-Forwarded-For: 127.0.0.1, 10.0.0.2",
            "GET / HTTP/1.1\nx-forwarded-for: [::1]:80\nX-Forwarded-For: unknown,11.0.0.2:99999,",
            "wss://hub.example.org/peers?a=%20",
            "WS://[fe80::1%eth0]:8080",
            "ws://hub:80?x",
            "wss://hub/" + "a".repeat(WebSocketUrl.LENGTH_MAX - 10),
            "wss://hub?" + "a".repeat(WebSocketUrl.LENGTH_MAX - 10))
        .map(text -> text.getBytes(StandardCharsets.ISO_8859_1));
  }
}
