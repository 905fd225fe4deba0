package io.fencewire.app.admin;

import static org.assertj.core.api.Assertions.assertThat;

import io.fencewire.app.admin.Http.Answer;
import io.vertx.core.http.HttpMethod;
import io.vertx.core.json.JsonObject;
import java.nio.charset.StandardCharsets;
import java.util.List;
import java.util.Map;
import java.util.TreeSet;
import java.util.stream.Stream;
import org.junit.jupiter.api.AutoClose;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/** HEAD, OPTIONS and what a path does not have, for every route that is described. */
class HttpMethodGuardTest {
  private static final JsonObject PATHS = new JsonObject(
          new String(ClasspathResource.bytes("openapi.json"), StandardCharsets.UTF_8))
      .getJsonObject("paths");
  private static final List<HttpMethod> ALL =
      List.of(HttpMethod.GET, HttpMethod.POST, HttpMethod.PUT, HttpMethod.PATCH, HttpMethod.DELETE);

  @AutoClose
  private final AdminPort port = new AdminPort();

  private final Http http = port.http;

  @Test
  void whatGetReadsHeadReadsTooWithoutABody() {
    for (String path : PATHS.fieldNames()) {
      if (PATHS.getJsonObject(path).containsKey("get")) {
        Answer head = ask(HttpMethod.HEAD, real(path));

        assertThat(head.status()).as(path).isEqualTo(http.begins(real(path)));
        assertThat(head.header("Content-Type")).as(path).isNotNull();
        assertThat(head.body().length()).as(path).isZero();
      }
    }
  }

  @ParameterizedTest
  @ValueSource(strings = {"/", "/page/uplot.js", "/openapi.json", "/api/v1/config", "/none"})
  void headTellsTheLengthOfWhatGetBrings(String path) {
    Answer get = http.get(path);

    assertThat(get.header("Content-Length")).isEqualTo("" + get.body().length());
    assertThat(ask(HttpMethod.HEAD, path).header("Content-Length"))
        .isEqualTo(get.header("Content-Length"));
  }

  /** Whatever else is wrong with the request: here it brings no JSON. */
  @Test
  void aMethodThatAPathDoesNotHaveIsAnsweredWithThoseItHas() {
    for (String path : PATHS.fieldNames()) {
      TreeSet<String> known = new TreeSet<>(List.of("OPTIONS"));
      PATHS.getJsonObject(path).fieldNames().forEach(method -> known.add(upper(method)));
      if (known.contains("GET")) {
        known.add("HEAD");
      }
      for (HttpMethod method : ALL) {
        if (!known.contains(method.name())) {
          Answer refused = ask(method, real(path));

          assertThat(refused.status()).as("%s %s", method, path).isEqualTo(405);
          assertThat(refused.header("Allow")).isEqualTo(String.join(", ", known));
          assertThat(refused.json().getString("detail")).endsWith(refused.header("Allow"));
        }
      }
      Answer options = ask(HttpMethod.OPTIONS, real(path));
      assertThat(options.status()).as("OPTIONS %s", path).isEqualTo(204);
      assertThat(options.header("Allow")).isEqualTo(String.join(", ", known));
      assertThat(options.headers()).doesNotContainKey("content-length");
    }
  }

  @Test
  void whereNothingIsNoMethodIsWrong() {
    for (HttpMethod method : ALL) {
      assertThat(ask(method, "/api/v1/none").status()).as("%s", method).isEqualTo(404);
    }
  }

  @Test
  void aPathMayEndInASlashAndHaveLettersInPercent() {
    assertThat(Stream.of("/api/v1/peers/", "/api/v1/%70eers", "/health/live/", "//openapi.json"))
        .allSatisfy(path -> assertThat(http.get(path).status()).isEqualTo(200));
    assertThat(ask(HttpMethod.DELETE, "/api/v1/%70eers/").status()).isEqualTo(405);
  }

  @Test
  void aBrowserThatHasAFileOfThePageIsNotSentItAgain() {
    String tag = http.get("/page/uplot.js").header("ETag");

    for (String known : List.of(tag, "W/" + tag, "\"x\", " + tag, "*")) {
      Answer again = http.ask(HttpMethod.GET, "/page/uplot.js", Map.of("If-None-Match", known), "");
      assertThat(again.status()).as(known).isEqualTo(304);
      assertThat(again.header("ETag")).isEqualTo(tag);
      assertThat(again.body().length()).isZero();
    }
    assertThat(http.ask(HttpMethod.GET, "/", Map.of("If-None-Match", tag), "").status())
        .isEqualTo(200);
  }

  private Answer ask(HttpMethod method, String path) {
    return http.ask(method, path, Map.of(), "");
  }

  private static String upper(String method) {
    return method.toUpperCase(java.util.Locale.ROOT);
  }

  /** The path with something for its parameters. */
  private static String real(String path) {
    return path.replace("{file}", "app.js").replace("{topic}", "prices").replaceAll("\\{.*?}", "x");
  }
}
