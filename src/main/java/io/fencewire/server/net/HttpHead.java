package io.fencewire.server.net;

import io.vertx.core.Future;
import io.vertx.core.Promise;
import io.vertx.core.net.NetSocket;
import java.nio.charset.StandardCharsets;
import java.util.HashMap;
import java.util.Locale;
import java.util.Map;

/** The first line and the headers of an HTTP/1 message. */
final class HttpHead {

  /** The size of the largest head. */
  static final int BYTES_MAX = 16 * 1024;

  private final String firstLine;
  private final Map<String, String> headers = new HashMap<>();

  HttpHead(String text) {
    String[] lines = text.split("\r?\n", -1);
    firstLine = lines[0];
    for (int i = 1; i < lines.length; i++) {
      int colon = lines[i].indexOf(':');
      if (colon > 0) {
        headers.merge(
            lines[i].substring(0, colon).toLowerCase(Locale.ROOT),
            lines[i].substring(colon + 1).strip(),
            (first, second) -> first + "," + second);
      }
    }
  }

  /**
   * Reads a head, which must be all that the other end sends before it gets an answer. The future
   * completes in the turn of the last byte, so that the caller's handlers get all later ones.
   */
  static Future<HttpHead> read(NetSocket socket) {
    Promise<HttpHead> head = Promise.promise();
    StringBuilder received = new StringBuilder();
    socket
        .exceptionHandler(head::tryFail)
        .closeHandler(closed -> head.tryFail("it closed the connection without an answer"))
        .handler(bytes -> {
          if (head.future().isComplete()) {
            return;
          }
          int searched = Math.max(0, received.length() - 3);
          received.append(bytes.toString(StandardCharsets.ISO_8859_1));
          int end = received.indexOf("\r\n\r\n", searched);
          if ((end < 0 ? received.length() : end) > BYTES_MAX) {
            head.tryFail("its HTTP header exceeds " + BYTES_MAX + " bytes");
          } else if (received.charAt(0) < 'A' || received.charAt(0) > 'Z') {
            head.tryFail("it does not speak plain HTTP");
          } else if (end >= 0) {
            HttpHead whole = new HttpHead(received.substring(0, end));
            if (end + 4 < received.length() && whole.isUpgrade()) {
              head.tryFail("it sent data before the upgrade was complete");
            } else {
              head.tryComplete(whole);
            }
          }
        });
    return head.future();
  }

  String firstLine() {
    return firstLine;
  }

  /** The values of a header, separated by commas; empty if it is missing. The name is in lower case. */
  String header(String name) {
    return headers.getOrDefault(name, "");
  }

  /** Whether it asks for a WebSocket, or grants one. */
  boolean isUpgrade() {
    return header("upgrade").equalsIgnoreCase("websocket");
  }
}
