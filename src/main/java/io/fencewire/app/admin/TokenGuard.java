package io.fencewire.app.admin;

import io.vertx.ext.web.RoutingContext;
import java.nio.charset.StandardCharsets;
import java.security.MessageDigest;
import java.util.Base64;
import java.util.List;
import java.util.Locale;
import java.util.Set;
import org.jspecify.annotations.Nullable;

/**
 * Requires the admin token on every route but the health checks. It is accepted as a Bearer token,
 * and from browsers as the Basic password. WebSocket clients often can't set a header, so below
 * {@code /bus} it may be a query parameter.
 */
final class TokenGuard {
  private static final Set<String> OPEN = Set.of("/health/live", "/health/ready");
  private static final String PARAMETER = "access_token";

  private final byte @Nullable [] token;
  private final byte @Nullable [] metricsToken;

  /** Without a token, every request passes. That for the metrics opens no other route. */
  TokenGuard(@Nullable String token, @Nullable String metricsToken) {
    this.metricsToken = metricsToken == null ? null : metricsToken.getBytes(StandardCharsets.UTF_8);
    this.token = token == null ? null : token.getBytes(StandardCharsets.UTF_8);
  }

  /** Lets a request pass, or fails it with 401. */
  void check(RoutingContext routing) {
    String path = routing.normalizedPath().replaceFirst("/$", "");
    if (token == null || OPEN.contains(path)) {
      routing.next();
      return;
    }
    String given = given(routing);
    boolean isForMetrics = matches(given, metricsToken);
    if (matches(given, token) || (isForMetrics && path.equals("/metrics"))) {
      routing.next();
      return;
    }
    routing
        .response()
        .headers()
        .add(
            "WWW-Authenticate",
            List.<String>of("Basic realm=\"Fencewire\"", "Bearer realm=\"Fencewire\""));
    routing.fail(HttpProblem.of(
        401,
        (given == null
                ? "this port needs a token"
                : isForMetrics ? "this token only reads /metrics" : "the token is wrong")
            + "; send the content of admin.tokenFile as a Bearer token, or as the Basic password"));
  }

  /** Whether the request has the right token in its URL. No browser adds that by itself. */
  boolean isInUrl(RoutingContext routing) {
    return token != null && parameter(routing) != null && matches(given(routing), token);
  }

  private static boolean matches(@Nullable String given, byte @Nullable [] token) {
    return given != null && MessageDigest.isEqual(given.getBytes(StandardCharsets.UTF_8), token);
  }

  private static @Nullable String parameter(RoutingContext routing) {
    return routing.normalizedPath().startsWith("/bus/")
        ? routing.request().getParam(PARAMETER)
        : null;
  }

  private static @Nullable String given(RoutingContext routing) {
    String parameter = parameter(routing);
    if (parameter != null) {
      return parameter.replace(' ', '+').strip(); // of base64 that was pasted unescaped
    }
    String header = routing.request().getHeader("Authorization");
    String[] parts = header == null ? new String[0] : header.strip().split(" +", 2);
    if (parts.length < 2) {
      return null;
    }
    return switch (parts[0].toLowerCase(Locale.ROOT)) {
      case "bearer" -> parts[1];
      case "basic" -> password(parts[1]);
      default -> null;
    };
  }

  private static String password(String base64) {
    try {
      String pair = new String(Base64.getDecoder().decode(base64), StandardCharsets.UTF_8);
      return pair.substring(pair.indexOf(':') + 1).strip();
    } catch (IllegalArgumentException notBase64) {
      return "";
    }
  }
}
