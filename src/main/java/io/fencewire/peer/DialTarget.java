package io.fencewire.peer;

import java.util.regex.Pattern;

/** A dialable endpoint: an IP address or a host name, and a port; or the URL of a WebSocket. */
public sealed interface DialTarget permits ListenAddress, HostAddress {
  /** Matches a host that is parsed as an IP literal, and never resolved. */
  Pattern LITERAL = Pattern.compile("\\[.*|[0-9.]*|[0-9a-fA-F:.]*:[0-9a-fA-F:.]*|(?i:localhost)");

  /** The port. */
  int port();

  /** Whether this is the URL of a WebSocket: see {@link ListenAddress#url()}. */
  default boolean isWebSocket() {
    return false;
  }

  /**
   * Parses {@code 1.2.3.4:4130}, {@code [::1]:4130}, {@code peer.example.org:4130} or
   * {@code wss://hub.example.org/peers}. Makes no DNS
   * lookup. A malformed IP address is rejected.
   *
   * @throws IllegalArgumentException for any other text, or if the port is not 1 to 65535
   */
  static DialTarget parse(String text) {
    if (text != null && text.contains("://")) {
      return ListenAddress.webSocket(WebSocketUrl.parse(text.strip()));
    }
    if (text != null && text.matches("[^/]+\\D/.*|[^/]+:\\d+/.*")) {
      throw new IllegalArgumentException(
          "'" + text + "' has a path; expected host:port, or a URL that starts with wss://");
    }
    int colon = ListenAddress.colon(text);
    String host = text.substring(0, colon);
    int port = ListenAddress.port(text.substring(colon + 1));
    if (port == 0) {
      throw new IllegalArgumentException("port 0 can't be dialled; a port is 1 to 65535");
    }
    return LITERAL.matcher(host).matches()
        ? ListenAddress.parse(text)
        : new HostAddress(host, port);
  }
}
