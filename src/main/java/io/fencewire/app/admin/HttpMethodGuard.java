package io.fencewire.app.admin;

import static java.util.stream.Collectors.toCollection;

import io.vertx.core.http.HttpMethod;
import io.vertx.ext.web.Route;
import io.vertx.ext.web.Router;
import io.vertx.ext.web.RoutingContext;
import java.util.List;
import java.util.Set;
import java.util.TreeSet;
import java.util.regex.Pattern;

/**
 * Which methods a path has. Whoever asks for another one is told those, before anything else is
 * found wrong with his request.
 */
final class HttpMethodGuard {
  private final List<Path> paths;

  /** The methods of these routes; each that is read by GET is read by HEAD from now on. */
  HttpMethodGuard(Router router) {
    List<Route> routes =
        router.getRoutes().stream().filter(route -> route.methods() != null).toList();
    routes.stream()
        .filter(route -> route.methods().contains(HttpMethod.GET))
        .forEach(route -> route.method(HttpMethod.HEAD));
    paths = routes.stream().map(Path::of).toList();
  }

  /** A route, whose parameters may be anything but a slash. */
  private record Path(Pattern pattern, boolean literal, Set<HttpMethod> methods) {
    private static Path of(Route route) {
      String path = route.getPath().replaceAll(":[a-z]+", "[^/]+");
      return new Path(Pattern.compile(path + "/*"), path.equals(route.getPath()), route.methods());
    }
  }

  /** Lets a request pass, answers what may be asked, or fails. */
  void check(RoutingContext turn) {
    Set<String> known = of(turn.normalizedPath());
    HttpMethod asked = turn.request().method();
    if (known.isEmpty()) {
      turn.fail(404);
    } else if (known.contains(asked.name())) {
      turn.next();
    } else {
      known.add(HttpMethod.OPTIONS.name());
      turn.response().putHeader("Allow", String.join(", ", known));
      if (asked.equals(HttpMethod.OPTIONS)) {
        turn.response().setStatusCode(204).end();
      } else {
        turn.fail(405);
      }
    }
  }

  /** Those of the routes that name this path; only where none does, of those with parameters. */
  private Set<String> of(String path) {
    List<Path> fitting =
        paths.stream().filter(one -> one.pattern.matcher(path).matches()).toList();
    boolean named = fitting.stream().anyMatch(Path::literal);
    return fitting.stream()
        .filter(one -> one.literal == named)
        .flatMap(one -> one.methods.stream())
        .map(HttpMethod::name)
        .collect(toCollection(TreeSet::new));
  }
}
