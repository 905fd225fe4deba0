package io.fencewire.app.admin;

import io.fencewire.peer.ListenAddress;
import io.vertx.core.http.HttpMethod;
import io.vertx.core.http.HttpServerRequest;
import io.vertx.core.net.HostAndPort;
import io.vertx.ext.web.RoutingContext;
import java.net.URI;
import java.util.Locale;
import java.util.function.Predicate;
import org.jspecify.annotations.Nullable;

/**
 * Blocks cross-site request forgery and DNS rebinding. The port may have no token, and any web
 * page can reach it through a local browser. So the Host header must name this node. A request that
 * changes state must be JSON or a file's bytes, which a form can't send, and must not be cross-origin. Other origins
 * can't read responses.
 *
 * @param names lower-case host names accepted besides IP addresses and localhost
 */
record CsrfGuard(Predicate<String> names) {
  /** The body size limit: enough for the largest message in base64. */
  static final int BODY_MAX = 256 * 1024;

  private static final String POLICY =
      "default-src 'none'; script-src 'self'; style-src 'self'; img-src 'self' data:; connect-src"
          + " 'self'; base-uri 'none'; form-action 'none'; frame-ancestors 'none'";

  /**
   * Lets a request pass, or fails it.
   *
   * @param mayCrossOrigins whether its page, and not the browser, has supplied the token
   */
  void check(RoutingContext routing, boolean mayCrossOrigins) {
    routing
        .response()
        .putHeader("Content-Security-Policy", POLICY)
        .putHeader("X-Content-Type-Options", "nosniff")
        .putHeader("Referrer-Policy", "no-referrer")
        .putHeader("Cross-Origin-Resource-Policy", "same-origin")
        .putHeader("Cache-Control", "no-store");
    String origin = routing.request().getHeader("Origin");
    if (mayCrossOrigins && origin != null) {
      routing
          .response()
          .putHeader("Access-Control-Allow-Origin", origin)
          .putHeader("Access-Control-Expose-Headers", "Content-Disposition, Content-Range, ETag")
          .putHeader("Access-Control-Allow-Credentials", "true");
    }
    HttpProblem problem = isProbe(routing) ? null : fault(routing.request(), mayCrossOrigins);
    if (problem == null) {
      routing.next();
    } else {
      routing.fail(problem);
    }
  }

  private @Nullable HttpProblem fault(HttpServerRequest request, boolean mayCrossOrigins) {
    HostAndPort authority = request.authority();
    if (authority == null || !isAllowedHost(authority.host())) {
      return HttpProblem.of(
          421,
          "the Host header must be an IP address, localhost or one of admin.names, not '"
              + (authority == null ? "" : authority.host()) + "'");
    }
    if (mayCrossOrigins || (isRead(request) && request.getHeader("Upgrade") == null)) {
      return null;
    }
    String origin = request.getHeader("Origin");
    if (origin != null
        && (!isSame(origin, authority) || (request.isSSL() && !origin.startsWith("https:")))) {
      return HttpProblem.of(
          403,
          "cross-origin request from " + origin
              + " is not allowed: Origin must match Host, which is " + authority
              + ". A proxy must pass Host on, with its port");
    }
    return null;
  }

  /** Passes reads, writes with a JSON body, uploads of plain bytes, and DELETE, which no form can send. */
  static void checkType(RoutingContext routing) {
    @Nullable String type = routing.request().getHeader("Content-Type");
    String expected = routing.normalizedPath().replaceFirst("/$", "").equals(FileRoutes.PATH)
        ? HttpResponder.BYTES
        : HttpResponder.JSON;
    if (isRead(routing.request())
        || routing.request().method().equals(HttpMethod.DELETE)
        || (type != null && type.split(";")[0].strip().equalsIgnoreCase(expected))) {
      routing.next();
    } else {
      routing.fail(HttpProblem.of(415, "Content-Type must be " + expected + ", not " + type));
    }
  }

  static boolean isRead(HttpServerRequest request) {
    return request.method().equals(HttpMethod.GET) || request.method().equals(HttpMethod.HEAD);
  }

  /** IP addresses are safe, because DNS rebinding needs a name. */
  private boolean isAllowedHost(String host) {
    String name = host.toLowerCase(Locale.ROOT);
    if (name.equals("localhost") || names.test(name)) {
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

  /** Liveness reveals nothing, so any Host will do. Readiness may have none: a browser always sends one. */
  private static boolean isProbe(RoutingContext routing) {
    String path = routing.normalizedPath().replaceFirst("/$", "");
    return isRead(routing.request())
        && (path.equals("/health/live")
            || (path.equals("/health/ready")
                && routing.request().getHeader("Host") == null
                && routing.request().authority() == null));
  }
}
