package io.fencewire.app.admin;

import io.netty.channel.ChannelFuture;
import io.netty.channel.ChannelFutureListener;
import io.vertx.core.http.HttpConnection;
import io.vertx.core.http.HttpMethod;
import io.vertx.core.http.HttpServerRequest;
import io.vertx.core.json.JsonObject;
import io.vertx.ext.web.RoutingContext;
import org.jspecify.annotations.Nullable;

/** Applies the decisions of {@link TokenAuthorizer} to HTTP requests. Use it from one context. */
final class ScopedTokenGuard {
  private static final String ACCOUNT = "fencewire.account";

  private ScopedTokenGuard() {}

  /** Lets a request of this token pass, if its route is open to scoped tokens. */
  static void admit(RoutingContext routing, String path, TokenAccount account) {
    String method = routing.request().method().name();
    if (!TokenAuthorizer.allowsRoute(method, path)) {
      throw denied(account
          .authorizer()
          .mayNot(
              "use " + method + " " + routing.normalizedPath() + "; that needs the admin token"));
    }
    if (!path.startsWith("/bus/")) { // the bridge takes the permit of a WebSocket
      hold(
          routing,
          account,
          path.endsWith("/messages") ? TokenAccount.Use.STREAM : TokenAccount.Use.REQUEST);
    }
    routing.put(ACCOUNT, account).next();
  }

  /** An event stream replaces the close handler of its response, so the channel has to report a disconnect. */
  private static void hold(RoutingContext routing, TokenAccount account, TokenAccount.Use use) {
    HttpConnection connection = routing.request().connection();
    Runnable release = account.acquire(use, reason -> AdminConnectionLimiter.cut(connection));
    var context = routing.vertx().getOrCreateContext();
    ChannelFutureListener listener = closed -> context.runOnContext(task -> release.run());
    ChannelFuture closing =
        AdminConnectionLimiter.channel(connection).channel().closeFuture().addListener(listener);
    routing.addEndHandler(ended -> {
      var _ = closing.removeListener(listener);
      release.run();
    });
  }

  /** The account of a request's scoped token; null for an administrator. */
  static @Nullable TokenAccount account(RoutingContext routing) {
    return routing.get(ACCOUNT);
  }

  /** Fails a request with 403, unless its client may run this JSON command. */
  static void require(RoutingContext routing, String verb, JsonObject command) {
    TokenAccount account = account(routing);
    String denial = account == null ? null : account.admit(verb, command);
    if (denial != null) {
      throw denied(denial);
    }
  }

  /** Whether a browser asks if a page of another origin may use a route of the scoped tokens. */
  static boolean isPreflight(HttpServerRequest request, String path) {
    return request.method().equals(HttpMethod.OPTIONS)
        && TokenAuthorizer.allowsRoute(
            String.valueOf(request.getHeader("Access-Control-Request-Method")), path);
  }

  /** The page may send a token that it knows, but not the password that the browser has stored. */
  static void answerPreflight(RoutingContext routing) {
    routing
        .response()
        .headers()
        .remove("Access-Control-Allow-Credentials")
        .set(
            "Access-Control-Allow-Headers",
            "Authorization, Content-Type, Last-Event-ID, Range, If-Range, If-Match, If-None-Match")
        .set("Access-Control-Max-Age", "600");
    routing.response().setStatusCode(204).end();
  }

  private static HttpProblem denied(String denial) {
    return HttpProblem.of(403, denial).with("isDenied", true);
  }
}
