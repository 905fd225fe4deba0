package io.fencewire.app.admin;

import static org.assertj.core.api.Assertions.assertThat;

import io.fencewire.api.FileReference;
import io.fencewire.app.admin.ReferenceReplay.Outcome;
import io.vertx.core.json.JsonObject;
import java.time.Instant;
import java.util.List;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

class FileSearchTest {
  private static final String WHOLE =
      "aaaaaaaa10000000000000000000000000000000000000000000000000000000";

  @ParameterizedTest
  @CsvSource({
    "app, COMPLETE, aaaaaaaa2",
    "app, ALONE, aaaaaaaa2",
    "app, TIMEOUT, 504",
    "aaaaaaaa1, COMPLETE, aaaaaaaa1",
    "aaaaaaaa, COMPLETE, 409",
    "bbbbbbbb, COMPLETE, 409",
    "bbbb, COMPLETE, 404",
    WHOLE + ", TIMEOUT, aaaaaaaa1",
    "other, COMPLETE, 404",
    "other, ALONE, 504",
    "other, TIMEOUT, 504"
  })
  void itFindsOneFileOrSaysWhyNot(String wanted, Outcome replay, String expected) {
    FileSearch search = new FileSearch(wanted);
    search.add(file("app", "aaaaaaaa2"), Instant.ofEpochSecond(2));
    search.add(file("app", "aaaaaaaa1"), Instant.ofEpochSecond(1));
    search.add(file(WHOLE, "bbbbbbbb1"), Instant.ofEpochSecond(3));
    search.add(file("bbbbbbbb", "cccccccc1"), Instant.ofEpochSecond(4));

    String result;
    try {
      result = search.result(replay, List.of()).hash().substring(0, 9);
    } catch (HttpProblem problem) {
      result = problem.toJson().getString("status");
    }
    assertThat(result).isEqualTo(expected);
  }

  private static FileReference file(String name, String hash) {
    return FileReference.fromJson(JsonObject.of(
        "fwfile", 1, "name", name, "size", 1, "hash", hash + "0".repeat(55), "author", WHOLE));
  }
}
