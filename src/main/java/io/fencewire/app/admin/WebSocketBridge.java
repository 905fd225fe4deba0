package io.fencewire.app.admin;

import io.vertx.core.Vertx;
import io.vertx.core.http.HttpServerRequest;
import io.vertx.ext.bridge.PermittedOptions;
import io.vertx.ext.web.Router;
import io.vertx.ext.web.RoutingContext;
import io.vertx.ext.web.handler.sockjs.SockJSBridgeOptions;
import io.vertx.ext.web.handler.sockjs.SockJSHandler;
import java.util.List;
import java.util.regex.Pattern;

/** Lets programs in other languages speak with the nodes: they see the JSON addresses alone. */
record WebSocketBridge(Vertx vertx, List<String> nodes, AdminConnectionLimiter connections) {
  /** Clients at a time; a further one is refused. */
  static final int CLIENTS_MAX = 64;

  private static final String PATH = "/bus/websocket";

  /** The library would have clients say that they are there; {@link AdminConnectionLimiter} sees that. */
  private static final long SILENCE_MILLIS = 24 * 3_600_000L;

  /** Whether a client that has asked for this listens there now. */
  static boolean isOpen(HttpServerRequest request) {
    return PATH.equals(request.path()) && request.response().getStatusCode() < 400;
  }

  private void check(RoutingContext turn) {
    if (turn.request().getHeader("Upgrade") == null) {
      turn.response().putHeader("Upgrade", "websocket");
      turn.fail(HttpProblem.of(
          426, "this is the address of a WebSocket; docs/JSON.md says how to use it"));
    } else if (connections.ofBus() > CLIENTS_MAX) { // this one is among them
      turn.fail(HttpProblem.of(
          503, CLIENTS_MAX + " WebSocket clients are connected, which is the limit"));
    } else {
      turn.next();
    }
  }

  void route(Router router) {
    SockJSBridgeOptions options = new SockJSBridgeOptions().setPingTimeout(SILENCE_MILLIS);
    for (String node : nodes) {
      String json = Pattern.quote("fencewire." + node + ".json");
      options
          .addInboundPermitted(new PermittedOptions().setAddressRegex(json))
          .addOutboundPermitted(new PermittedOptions().setAddressRegex(json + "\\..+"));
    }
    router.get(PATH).handler(this::check); // the library's other paths are refused: Methods
    router.route("/bus*").subRouter(SockJSHandler.create(vertx).bridge(options));
  }
}
