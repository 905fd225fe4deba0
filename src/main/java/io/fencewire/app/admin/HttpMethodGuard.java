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

/** Answers an unsupported HTTP method with the allowed ones, before the request is parsed. */
final class HttpMethodGuard {
  private final List<Path> paths;

  /** Collects the methods of these routes, and adds HEAD to each GET route. */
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

  /** Passes the request on, answers OPTIONS, or fails with 404 or 405. */
  void check(RoutingContext routing) {
    Set<String> known = of(routing.normalizedPath());
    HttpMethod asked = routing.request().method();
    if (known.isEmpty()) {
      routing.fail(404);
    } else if (known.contains(asked.name())) {
      routing.next();
    } else {
      known.add(HttpMethod.OPTIONS.name());
      routing.response().putHeader("Allow", String.join(", ", known));
      if (asked.equals(HttpMethod.OPTIONS)) {
        routing.response().setStatusCode(204).end();
      } else {
        routing.fail(405);
      }
    }
  }

  /** The methods of a path. Literal routes take precedence over those with parameters. */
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
