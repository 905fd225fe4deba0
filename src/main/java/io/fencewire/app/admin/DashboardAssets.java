package io.fencewire.app.admin;

import io.vertx.core.buffer.Buffer;
import io.vertx.ext.web.Router;
import io.vertx.ext.web.RoutingContext;
import java.util.LinkedHashMap;
import java.util.Map;
import java.util.zip.CRC32C;

/**
 * The page at {@code /} and its files, kept in memory: these and no others are served. Charts are
 * drawn by uPlot, which is a jar of its own.
 */
final class DashboardAssets {
  /** Where the jar of uPlot has what the page needs of it; the version is that of the pom. */
  static final String UPLOT = "META-INF/resources/webjars/uplot/1.6.30/dist/";

  private static final String INDEX = "index.html";
  private static final Map<String, String> OTHERS = Map.of(
      "uplot.css", "/" + UPLOT + "uPlot.min.css",
      "uplot.js", "/" + UPLOT + "uPlot.esm.js");
  private static final Map<String, String> TYPES = Map.of(
      INDEX,
      "text/html; charset=utf-8",
      "style.css",
      "text/css; charset=utf-8",
      "uplot.css",
      "text/css; charset=utf-8",
      "app.js",
      "text/javascript; charset=utf-8",
      "charts.js",
      "text/javascript; charset=utf-8",
      "network.js",
      "text/javascript; charset=utf-8",
      "story.js",
      "text/javascript; charset=utf-8",
      "tables.js",
      "text/javascript; charset=utf-8",
      "uplot.js",
      "text/javascript; charset=utf-8");

  private final Map<String, Content> files = new LinkedHashMap<>();

  DashboardAssets() {
    TYPES.forEach((file, type) -> {
      byte[] bytes = ClasspathResource.bytes(OTHERS.getOrDefault(file, "page/" + file));
      files.put(file, new Content(type, Buffer.buffer(bytes), tag(bytes)));
    });
  }

  /**
   * One file.
   *
   * @param tag by which a browser asks whether what it has is still right
   */
  private record Content(String type, Buffer bytes, String tag) {}

  private static String tag(byte[] bytes) {
    CRC32C sum = new CRC32C();
    sum.update(bytes);
    return "\"" + bytes.length + "-" + Long.toHexString(sum.getValue()) + "\"";
  }

  void route(Router router) {
    router.get("/").handler(turn -> answer(turn, INDEX));
    router.get("/page/:file").handler(turn -> answer(turn, turn.pathParam("file")));
  }

  private void answer(RoutingContext turn, String file) {
    Content content = files.get(file);
    if (content == null) {
      turn.fail(404);
      return;
    }
    turn.response().putHeader("ETag", content.tag).putHeader("Cache-Control", "no-cache");
    String known = turn.request().getHeader("If-None-Match");
    if (known != null && (known.equals("*") || known.contains(content.tag))) {
      turn.response().setStatusCode(304).end();
    } else {
      HttpResponder.send(turn, content.type, content.bytes);
    }
  }
}
