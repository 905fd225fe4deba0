package io.fencewire.app.cli;

import static io.fencewire.Ear.await;
import static org.assertj.core.api.Assertions.assertThat;

import io.vertx.core.Vertx;
import io.vertx.core.json.JsonArray;
import io.vertx.core.json.JsonObject;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Queue;
import java.util.concurrent.ConcurrentLinkedQueue;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

/** {@code topics}, {@code readers} and {@code tables} at a port with prepared responses. */
class ListCommandsTest {
  private static final String HOSTILE = "a\u001b[2J\n\u009b\u202e\udb40\udc41b";

  private final Vertx vertx = Vertx.vertx();
  private final Queue<JsonObject> responses = new ConcurrentLinkedQueue<>();
  private final Queue<String> requests = new ConcurrentLinkedQueue<>();
  private final int port = await(vertx
          .createHttpServer()
          .requestHandler(request -> request.body().onSuccess(body -> {
            requests.add((request.uri() + " " + body).strip());
            JsonObject response = responses.poll();
            request
                .response()
                .setStatusCode(response == null ? 503 : 200)
                .end(Objects.requireNonNullElse(response, JsonObject.of("detail", "busy"))
                    .encode());
          }))
          .listen(0, "127.0.0.1"))
      .actualPort();

  @AfterEach
  void close() {
    await(vertx.close());
  }

  @ParameterizedTest
  @CsvSource({
    "topic list, topics, no topics",
    "reader list, readers, no readers on this node; it does not know those of other nodes",
    "table list, tables, no tables",
    "reader dead-letters a b, deadLetters, no dead letters"
  })
  void anEmptyListSaysSo(String line, String field, String said) {
    respond(field, true);

    assertThat(run(line).out().lines()).containsExactly(said);
  }

  @Test
  void allPagesAreInOneAlignedTable() {
    respond("topics", false, topic("a b+c"));
    respond("topics", true, topic("価格表一覧"));

    assertThat(run("topic list").out().lines())
        .containsExactly(
            "TOPIC       MESSAGES  SIZE    OLDEST  NEWEST  KEEP    KEEP-FOR  RULE  SYNC  REPLICAS",
            "a b+c       2         2.0KiB  -       0s      1.0MiB  1d0h      -     x     1",
            "価格表一覧  2         2.0KiB  -       0s      1.0MiB  1d0h      -     x     1");
    assertThat(requests).last().asString().endsWith("&after=a%20b%2Bc");
  }

  @Test
  void anIncompleteListIsAnErrorAndIsNotPrinted() {
    respond("topics", false, topic("a"));
    assertThat(run("topic list"))
        .matches(run -> run.code() == 1 && run.out().isEmpty() && run.err().contains("busy"));

    respond("topics", false, topic("a"));
    respond("topics", false, topic("a"));
    assertThat(run("topic list").err()).contains("incomplete list");
  }

  @ParameterizedTest
  @CsvSource({
    "topic list, topics",
    "reader list, readers",
    "table list, tables",
    "reader dead-letters a b, deadLetters"
  })
  void noControlCharacterIsPrinted(String line, String field) {
    JsonObject entry = topic(HOSTILE);
    List.of("as", "table", "id", "cause", "text").forEach(name -> entry.put(name, HOSTILE));
    respond(field, true, entry);
    respond(field, true, entry);

    String table = run(line).out();
    String json = run(line + " --json").out();

    assertThat(table).hasLineCount(2).contains("'a\\u001b[2J").matches("[ -~\\r\\n]+");
    assertThat(json).matches("[ -~\\r\\n]+");
    assertThat(new JsonObject(json).getJsonArray(field).getJsonObject(0).getString("topic"))
        .isEqualTo(HOSTILE);
  }

  @Test
  void optionsWorkBeforeAndAfterTheActionOfReaders() {
    responses.add(JsonObject.of("count", 2));

    CommandRun run = run("reader --node beta --json retry a b --all");

    assertThat(new JsonObject(run.out()).getInteger("count")).isEqualTo(2);
    assertThat(requests)
        .containsExactly(
            "/api/v1/readers/retry?node=beta {\"topic\":\"a\",\"as\":\"b\",\"all\":true}");
    assertThat(run("reader --timeout 1ms seek a b end").err()).contains("--timeout must be");
  }

  @ParameterizedTest
  @CsvSource({
    "reader discard a b, either the ID",
    "reader discard a b 1 --all, either the ID",
    "reader seek a b, 'TO'",
    "reader sek a b end, did you mean 'seek'",
    "dead-letters a b, did you mean 'reader dead-letters'"
  })
  void anUnclearChangeIsNotSent(String line, String said) {
    CommandRun run = run(line);

    assertThat(run.code()).isEqualTo(2);
    assertThat(run.err()).contains(said);
    assertThat(requests).isEmpty();
  }

  @Test
  void anUnknownDeadLetterIsAFailure() {
    responses.add(JsonObject.of("count", 0));
    CommandRun run = run("reader discard a b 7");

    assertThat(run.code()).isEqualTo(1);
    assertThat(run.err())
        .contains("fencewire reader discard failed: reader b of a has no dead letter 7");
  }

  private static JsonObject topic(String name) {
    return JsonObject.of(
            "topic", name, "messages", 2, "bytes", 2048, "newest", "2999-01-01T00:00:00Z")
        .put("retention", JsonObject.of("keepBytes", 1 << 20, "keepForSeconds", 86_400))
        .put("sync", JsonObject.of("state", "x", "replicas", 1, "missingBatches", 0));
  }

  private void respond(String field, boolean isAll, JsonObject... entries) {
    responses.add(JsonObject.of(field, new JsonArray(List.of(entries)), "isAll", isAll));
  }

  private CommandRun run(String line) {
    return CommandRun.of(Map.of(), (line + " --admin 127.0.0.1:" + port).split(" "));
  }
}
