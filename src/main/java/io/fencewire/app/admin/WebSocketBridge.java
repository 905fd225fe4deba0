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

/** Bridges the event bus to a WebSocket for other languages. Only JSON addresses are exposed. */
record WebSocketBridge(Vertx vertx, List<String> nodes, AdminConnectionLimiter connections) {
  /** The client limit; further ones are refused. */
  static final int CLIENTS_MAX = 64;

  private static final String PATH = "/bus/websocket";

  /**
   * In effect disables the library's ping timeout; {@link AdminConnectionLimiter} handles timeouts.
   */
  private static final long SILENCE_MILLIS = 24 * 3_600_000L;

  /** Whether this request is an open or pending WebSocket. */
  static boolean isOpen(HttpServerRequest request) {
    return PATH.equals(request.path()) && request.response().getStatusCode() < 400;
  }

  private void check(RoutingContext routing) {
    if (routing.request().getHeader("Upgrade") == null) {
      routing.response().putHeader("Upgrade", "websocket");
      routing.fail(HttpProblem.of(
          426, "this is the address of a WebSocket; docs/JSON.md says how to use it"));
    } else if (connections.webSocketCount() > CLIENTS_MAX) { // the count includes this client
      routing.fail(HttpProblem.of(
          503, CLIENTS_MAX + " WebSocket clients are connected, which is the limit"));
    } else {
      routing.next();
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
    router.get(PATH).handler(this::check); // HttpMethodGuard refuses the other SockJS paths
    router.route("/bus*").subRouter(SockJSHandler.create(vertx).bridge(options));
  }
}
