package io.fencewire.app.admin;

import io.vertx.core.json.DecodeException;
import io.vertx.ext.web.RoutingContext;
import java.util.List;
import java.util.function.Function;
import java.util.regex.Pattern;

/** The query parameters of a request. An invalid one is a 400 that names it. */
record QueryParameters(RoutingContext routing) {
  private static final Pattern COMMA = Pattern.compile(",");

  /** Refuses all other parameters, so that a mistyped one does not go unnoticed. */
  void allowOnly(List<String> names) {
    for (String name : routing.queryParams().names()) {
      if (!names.contains(name)) {
        throw invalid(name, "there is no parameter '" + name + "' here; known are " + names);
      }
    }
  }

  boolean has(String name) {
    return routing.queryParams().contains(name);
  }

  /** A required parameter. */
  String text(String name) {
    if (!has(name)) {
      throw invalid(name, "the parameter " + name + " is missing");
    }
    return routing.queryParams().get(name);
  }

  String text(String name, String usual) {
    return has(name) ? text(name) : usual;
  }

  /** Converts a required parameter. */
  <T> T parse(String name, Function<String, T> parser) {
    return parse(name, text(name), parser);
  }

  private static <T> T parse(String name, String text, Function<String, T> parser) {
    try {
      return parser.apply(text);
    } catch (IllegalArgumentException wrong) {
      throw invalid(name, name + ": " + wrong.getMessage());
    } catch (DecodeException | ClassCastException noObject) {
      throw invalid(name, name + " must be a JSON object");
    }
  }

  /** The values of a parameter that is repeated, or has commas. */
  <T> List<T> all(String name, Function<String, T> parser) {
    return routing.queryParam(name).stream()
        .flatMap(COMMA::splitAsStream)
        .map(text -> parse(name, text, parser))
        .toList();
  }

  long number(String name, long min, long max, long usual) {
    String text = text(name, String.valueOf(usual));
    long number = text.matches("[0-9]{1,18}") ? Long.parseLong(text) : -1;
    if (number < min || number > max) {
      throw invalid(
          name,
          name + " must be a whole number from " + min + " to " + max + ", not '" + text + "'");
    }
    return number;
  }

  /** False unless it is given. */
  boolean flag(String name) {
    String text = text(name, "false");
    if (!text.equals("true") && !text.equals("false")) {
      throw invalid(name, name + " must be true or false, not '" + text + "'");
    }
    return text.equals("true");
  }

  static HttpProblem invalid(String name, String detail) {
    return HttpProblem.of(400, detail).with("key", name);
  }
}
