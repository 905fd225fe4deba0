package io.fencewire.app.admin;

import io.vertx.core.buffer.Buffer;
import io.vertx.ext.web.RoutingContext;

/** Sends a complete response. It sets Content-Length, so that HEAD matches GET. */
final class HttpResponder {
  static final String JSON = "application/json";
  static final String LINES = "application/x-ndjson";
  static final String BYTES = "application/octet-stream";

  private HttpResponder() {}

  /** Runs an action if the connection closes before the response has ended, or is closed already. */
  static void onDisconnect(RoutingContext routing, Runnable action) {
    if (routing.response().closed()) {
      action.run();
    } else {
      routing.addEndHandler(end -> {
        if (end.failed()) {
          action.run();
        }
      });
    }
  }

  /** Sends this body with the status that is already set. */
  static void send(RoutingContext routing, String type, Buffer body) {
    routing
        .response()
        .putHeader("Content-Type", type)
        .putHeader("Content-Length", String.valueOf(body.length()))
        .end(body);
  }
}
