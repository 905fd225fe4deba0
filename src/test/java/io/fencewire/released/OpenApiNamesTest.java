package io.fencewire.released;

import io.vertx.core.json.JsonArray;
import io.vertx.core.json.JsonObject;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.Set;
import java.util.TreeSet;
import org.junit.jupiter.api.Test;

/** Clients that were generated from a released {@code openapi.json} still find their names. */
class OpenApiNamesTest {
  private static final Path FILE =
      Path.of("src/main/resources/io/fencewire/app/admin/openapi.json");

  private final Set<String> now = new TreeSet<>();

  @Test
  void everyRouteHasItsParametersStatusesAndFields() throws IOException {
    describe("", new JsonObject(Files.readString(FILE)));

    new Released("openapi.txt").mustBeAmong(now);
  }

  private void describe(String path, Object value) {
    if (value instanceof JsonArray list) {
      list.forEach(element -> describe(path, element));
    } else if (value instanceof JsonObject json) {
      if (path.endsWith(" properties") || path.endsWith(" responses")) {
        json.fieldNames().forEach(name -> add(path, name));
      } else if (json.containsKey("in")) {
        add(path, json.getString("name"));
      }
      json.forEach(field -> describe(path + " " + field.getKey(), field.getValue()));
    }
  }

  private void add(String path, String name) {
    now.add(path.replaceAll(" (paths|components|properties|content \\S+ schema)", "")
            .strip() + " " + name);
  }
}
