package io.fencewire.app.admin;

import io.vertx.core.buffer.Buffer;
import io.vertx.ext.web.Router;
import io.vertx.ext.web.RoutingContext;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.zip.CRC32C;

/**
 * Serves the dashboard at {@code /} from a fixed set of in-memory files. The charts use uPlot,
 * which comes from its own jar.
 */
final class DashboardAssets {
  /** The path in uPlot's jar. The version must match the pom. */
  static final String UPLOT = "META-INF/resources/webjars/uplot/1.6.30/dist/";

  private static final String INDEX = "index.html";
  private static final Map<String, String> OTHERS = Map.of(
      "uplot.css", "/" + UPLOT + "uPlot.min.css",
      "uplot.js", "/" + UPLOT + "uPlot.esm.js");
  private static final List<String> FILES = List.of(
      INDEX,
      "style.css",
      "uplot.css",
      "about.js",
      "api.js",
      "app.js",
      "charts.js",
      "data.js",
      "devices.js",
      "network.js",
      "node.js",
      "publish.js",
      "reader.js",
      "story.js",
      "tables.js",
      "tabs.js",
      "tail.js",
      "text.js",
      "trace.js",
      "uplot.js");

  private final Map<String, Content> files = new LinkedHashMap<>();

  DashboardAssets() {
    FILES.forEach(file -> {
      byte[] bytes = ClasspathResource.bytes(OTHERS.getOrDefault(file, "page/" + file));
      files.put(file, new Content(type(file), Buffer.buffer(bytes), tag(bytes)));
    });
  }

  /**
   * One file.
   *
   * @param tag its ETag
   */
  private record Content(String type, Buffer bytes, String tag) {}

  private static String type(String file) {
    String ending = file.substring(file.lastIndexOf('.') + 1);
    return "text/" + (ending.equals("js") ? "javascript" : ending) + "; charset=utf-8";
  }

  private static String tag(byte[] bytes) {
    CRC32C sum = new CRC32C();
    sum.update(bytes);
    return "\"" + bytes.length + "-" + Long.toHexString(sum.getValue()) + "\"";
  }

  void route(Router router) {
    router.get("/").handler(routing -> answer(routing, INDEX));
    router.get("/page/:file").handler(routing -> answer(routing, routing.pathParam("file")));
  }

  private void answer(RoutingContext routing, String file) {
    Content content = files.get(file);
    if (content == null) {
      routing.fail(404);
      return;
    }
    routing.response().putHeader("ETag", content.tag).putHeader("Cache-Control", "no-cache");
    String known = routing.request().getHeader("If-None-Match");
    if (known != null && (known.equals("*") || known.contains(content.tag))) {
      routing.response().setStatusCode(304).end();
    } else {
      HttpResponder.send(routing, content.type, content.bytes);
    }
  }
}
