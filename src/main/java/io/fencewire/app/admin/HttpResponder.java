package io.fencewire.app.admin;

import io.vertx.core.buffer.Buffer;
import io.vertx.ext.web.RoutingContext;

/** Sends a complete response. It sets Content-Length, so that HEAD matches GET. */
final class HttpResponder {
  static final String JSON = "application/json";

  private HttpResponder() {}

  /** Sends this body with the status that is already set. */
  static void send(RoutingContext routing, String type, Buffer body) {
    routing
        .response()
        .putHeader("Content-Type", type)
        .putHeader("Content-Length", String.valueOf(body.length()))
        .end(body);
  }
}
