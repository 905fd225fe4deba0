package io.fencewire.app.admin;

import io.fencewire.peer.ListenAddress;
import io.vertx.core.http.HttpMethod;
import io.vertx.core.http.HttpServerRequest;
import io.vertx.core.net.HostAndPort;
import io.vertx.ext.web.RoutingContext;
import java.net.URI;
import java.util.Locale;
import java.util.Set;
import org.jspecify.annotations.Nullable;

/**
 * Refuses what a foreign web page could have sent. Any program that reaches the port may use it, and
 * a browser on this machine reaches it for any page that it shows. So the request must name one of
 * our hosts: DNS may lead a foreign name here. What changes anything must come as JSON, which a form
 * can't send, and from no foreign origin. No other origin is allowed to read an answer.
 *
 * @param names our names in lower case, beside IP addresses and localhost
 */
record CsrfGuard(Set<String> names) {
  /** What a body may have: an item of the greatest length, in base64. */
  static final int BODY_MAX = 256 * 1024;

  private static final String POLICY =
      "default-src 'none'; script-src 'self'; style-src 'self'; img-src 'self' data:; connect-src"
          + " 'self'; base-uri 'none'; form-action 'none'; frame-ancestors 'none'";

  /** Lets a request pass, or fails it. */
  void check(RoutingContext turn) {
    turn.response()
        .putHeader("Content-Security-Policy", POLICY)
        .putHeader("X-Content-Type-Options", "nosniff")
        .putHeader("Referrer-Policy", "no-referrer")
        .putHeader("Cross-Origin-Resource-Policy", "same-origin")
        .putHeader("Cache-Control", "no-store");
    HttpProblem problem = fault(turn.request());
    if (problem == null) {
      turn.next();
    } else {
      turn.fail(problem);
    }
  }

  private @Nullable HttpProblem fault(HttpServerRequest request) {
    HostAndPort authority = request.authority();
    if (authority == null || !isOurs(authority.host())) {
      return HttpProblem.of(
          421,
          "the Host header must be an IP address, localhost or one of admin.names, not '"
              + (authority == null ? "" : authority.host()) + "'");
    }
    if (isQuestion(request) && request.getHeader("Upgrade") == null) {
      return null;
    }
    String origin = request.getHeader("Origin");
    if (origin != null && !isSame(origin, authority)) {
      return HttpProblem.of(403, "cross-origin request from " + origin + " is not allowed");
    }
    return null;
  }

  /** Lets a question pass, and an order in JSON; fails any other. */
  static void checkType(RoutingContext turn) {
    @Nullable String type = turn.request().getHeader("Content-Type");
    if (isQuestion(turn.request())
        || (type != null && type.split(";")[0].strip().equalsIgnoreCase(HttpResponder.JSON))) {
      turn.next();
    } else {
      turn.fail(HttpProblem.of(415, "Content-Type must be application/json, not " + type));
    }
  }

  private static boolean isQuestion(HttpServerRequest request) {
    return request.method().equals(HttpMethod.GET) || request.method().equals(HttpMethod.HEAD);
  }

  /** An IP address is no name, so no name server can have led it here. */
  private boolean isOurs(String host) {
    String name = host.toLowerCase(Locale.ROOT);
    if (name.equals("localhost") || names.contains(name)) {
      return true;
    }
    try {
      new ListenAddress(name.startsWith("[") ? name.substring(1, name.length() - 1) : name, 0);
      return true;
    } catch (IllegalArgumentException | StringIndexOutOfBoundsException noAddress) {
      return false;
    }
  }

  private static boolean isSame(String origin, HostAndPort authority) {
    try {
      String from = URI.create(origin).getAuthority();
      return from != null && from.equalsIgnoreCase(authority.toString());
    } catch (IllegalArgumentException e) {
      return false;
    }
  }
}
