package io.fencewire.server.net;

import io.vertx.core.Future;
import io.vertx.core.Promise;
import io.vertx.core.buffer.Buffer;
import io.vertx.core.net.NetSocket;
import java.nio.charset.StandardCharsets;
import java.time.Duration;
import java.util.concurrent.TimeUnit;
import java.util.regex.Matcher;
import java.util.regex.Pattern;

/** Asks an HTTP proxy for a tunnel. Netty's handler for this takes only the status 200; RFC 9110 allows any 2xx. */
final class HttpTunnelRequest {
  private static final int HEAD_MAX = 16 * 1024;
  private static final Pattern HEAD_END = Pattern.compile("\r?\n\r?\n");
  private static final Pattern STATUS = Pattern.compile("HTTP/1\\.\\d (\\d{3}[ -~]{0,100})");

  private final StringBuilder received = new StringBuilder();
  private final Promise<Void> opened = Promise.promise();

  private HttpTunnelRequest() {}

  /** Call it before the socket reads. The dialer speaks first in a tunnel, so no byte follows the proxy's answer. */
  static Future<NetSocket> send(
      NetSocket socket, String host, int port, String authorization, Duration timeout) {
    HttpTunnelRequest request = new HttpTunnelRequest();
    String target = (host.contains(":") ? "[" + host + "]" : host) + ":" + port;
    socket
        .handler(request::read)
        .exceptionHandler(request.opened::tryFail)
        .closeHandler(
            closed -> request.opened.tryFail("it closed the connection without an answer"))
        .write("CONNECT " + target + " HTTP/1.1\r\nHost: " + target + "\r\n"
            + (authorization.isEmpty() ? "" : "Proxy-Authorization: " + authorization + "\r\n")
            + "\r\n")
        .onFailure(request.opened::tryFail);
    var timer = NettyChannels.context(socket)
        .executor()
        .schedule(
            () -> request.opened.tryFail("it did not answer within " + timeout.toMillis() + " ms"),
            timeout.toMillis(),
            TimeUnit.MILLISECONDS);
    return request.opened.future().map(socket).andThen(end -> {
      timer.cancel(false);
      if (end.failed()) {
        TlsLayer.cut(socket);
      }
    });
  }

  private void read(Buffer bytes) {
    if (opened.future().isComplete()) {
      return;
    }
    received.append(bytes.toString(StandardCharsets.ISO_8859_1));
    Matcher end = HEAD_END.matcher(received);
    for (int start = 0; end.find(); start = end.end()) {
      Matcher status = STATUS.matcher(received).region(start, end.start());
      if (!status.lookingAt()) {
        opened.tryFail("its answer is not HTTP");
      } else if (status.group(1).startsWith("2")) {
        opened.tryComplete();
      } else if (!status.group(1).startsWith("1")) {
        opened.tryFail("it answered " + status.group(1));
      }
    }
    if (received.length() > HEAD_MAX) {
      opened.tryFail("the header of its answer exceeds " + HEAD_MAX + " bytes");
    }
  }
}
