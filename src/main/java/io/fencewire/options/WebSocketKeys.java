package io.fencewire.options;

import io.fencewire.peer.ListenAddress;
import io.fencewire.peer.Transport;
import io.fencewire.peer.WebSocketUrl;
import io.fencewire.server.WebSocketSettings;
import io.fencewire.server.net.TrustedProxies;
import java.util.List;
import java.util.Optional;
import org.jspecify.annotations.Nullable;

/** The keys of peers over WebSocket; listed by {@link OptionKeys}. */
final class WebSocketKeys {

  static final OptionKey<Boolean> ENABLED = new OptionKey<>(
      "webSocket.enabled",
      OptionType.flag(),
      all -> all.isGiven(WebSocketKeys.PORT),
      "true if webSocket.port is set",
      "whether to accept peers over WebSocket. Dials need no key");
  static final OptionKey<String> HOST = new OptionKey<>(
      "webSocket.host",
      OptionType.ip(),
      all -> all.get(OptionKeys.LISTEN_HOST),
      "listen.host",
      "the IP address of the WebSocket port");
  static final OptionKey<Integer> PORT = OptionKey.of(
      "webSocket.port",
      OptionType.integer(0, 65_535),
      4140,
      "the WebSocket port, which speaks plain HTTP; 0 picks a free one");
  static final OptionKey<List<String>> PROXIES = OptionKey.of(
      "webSocket.proxies",
      OptionType.list("a list such as [\"127.0.0.1\", \"10.1.0.0/16\"]", entry -> {
        var _ = TrustedProxies.parse(entry);
        return entry;
      }),
      List.of(),
      "the IP addresses and CIDR blocks of the reverse proxies whose `X-Forwarded-For` is believed");
  static final OptionKey<String> URL = new OptionKey<>(
      "webSocket.url",
      OptionType.checked(
          "a URL such as wss://hub.example.org/peers", text -> Optional.ofNullable(url(text))),
      all -> "",
      "none",
      "where others reach the WebSocket port. A hub of a role announces it to the members");
  static final OptionKey<String> CA_FILE = new OptionKey<>(
      "webSocket.caFile",
      OptionType.fileOrNone(),
      all -> "",
      "none",
      "the PEM certificates that dials of `wss://` trust, beside the JVM's. It is read at the start");

  private WebSocketKeys() {}

  static List<OptionKey<?>> all() {
    return List.of(ENABLED, HOST, PORT, PROXIES, URL, CA_FILE);
  }

  private static @Nullable WebSocketUrl url(String text) {
    return text.isEmpty() ? null : WebSocketUrl.parse(text);
  }

  static WebSocketSettings settings(NodeSettings all) {
    if (!all.get(ENABLED)) {
      if (!all.get(URL).isEmpty()) {
        throw all.wrong(URL, "the node has no WebSocket port; set webSocket.port");
      }

      return new WebSocketSettings(null, List.of(), all.get(CA_FILE), null);
    }
    if (all.get(OptionKeys.LISTEN_TRANSPORT) != Transport.TLS) {
      throw all.wrong(
          ENABLED, true, "it needs listen.transport = tls, or the ingress could read all traffic");
    }
    int port = all.get(PORT);
    if (port != 0 && port == all.get(OptionKeys.LISTEN_PORT)) {
      throw all.wrong(PORT, port, "it must differ from listen.port");
    }
    return new WebSocketSettings(
        new ListenAddress(all.get(HOST), port),
        all.get(PROXIES),
        all.get(CA_FILE),
        url(all.get(URL)));
  }
}
