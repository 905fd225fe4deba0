package io.fencewire.app.cli;

import io.fencewire.peer.DialTarget;
import java.util.regex.Matcher;
import java.util.regex.Pattern;

/**
 * Where a command finds an admin port.
 *
 * @param authority host and port as given. The certificate must name that host, also if it is localhost
 * @param prefix the path under which a proxy serves it; empty for none
 */
record AdminAddress(String authority, boolean isTls, String prefix) {
  private static final int HTTP_PORT = 80;
  private static final int HTTPS_PORT = 443;
  private static final Pattern URL =
      Pattern.compile("(?i)http(s?)://([^/@?#]+)((?:/[\\w.~-]+)*)/?");

  /** An address without a scheme. Port 443 always has TLS. */
  static AdminAddress of(String authority, boolean isTls) {
    return new AdminAddress(authority, parseTarget(authority).port() == HTTPS_PORT || isTls, "");
  }

  /** Reads HOST:PORT, a port on loopback, or a URL. An error does not repeat a URL, which may hold the token. */
  static AdminAddress parse(String text, boolean needsTls) {
    if (!text.contains("://")) {
      return of(text.replaceFirst("^:?(\\d+)$", "127.0.0.1:$1"), needsTls);
    }
    Matcher url = URL.matcher(text.strip());
    if (!url.matches()) {
      throw wrong(
          "expected HOST:PORT or https://HOST[:PORT][/PATH], without a password or a query");
    }
    boolean isTls = !url.group(1).isEmpty();
    String host = url.group(2);
    String authority =
        host.matches(".*:\\d+") ? host : host + ":" + (isTls ? HTTPS_PORT : HTTP_PORT);
    if (of(authority, needsTls).isTls && !isTls) {
      throw wrong(
          "http:// would send the token in clear text; port 443 and a CA file need https://");
    }
    return new AdminAddress(authority, isTls, url.group(3));
  }

  DialTarget target() {
    return parseTarget(authority);
  }

  private static DialTarget parseTarget(String text) {
    try {
      return DialTarget.parse(text);
    } catch (IllegalArgumentException problem) {
      throw wrong(String.valueOf(problem.getMessage()));
    }
  }

  private static IllegalArgumentException wrong(String why) {
    return new IllegalArgumentException("Invalid value for option '--admin': " + why);
  }
}
