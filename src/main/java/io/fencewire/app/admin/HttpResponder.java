package io.fencewire.app.admin;

import io.vertx.core.buffer.Buffer;
import io.vertx.ext.web.RoutingContext;

/** A whole answer. It says how long it is, so that HEAD tells what GET would bring. */
final class HttpResponder {
  static final String JSON = "application/json";

  private HttpResponder() {}

  /** Answers with this, and the status that was set before. */
  static void send(RoutingContext turn, String type, Buffer body) {
    turn.response()
        .putHeader("Content-Type", type)
        .putHeader("Content-Length", String.valueOf(body.length()))
        .end(body);
  }
}
