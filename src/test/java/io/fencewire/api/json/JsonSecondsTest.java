package io.fencewire.api.json;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.vertx.core.json.JsonObject;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/** Durations in JSON commands and REST bodies, as people and programs write them. */
class JsonSecondsTest {
  private static long seconds(String value) {
    JsonObject json = new JsonObject(("{'seconds': " + value + "}").replace('\'', '"'));
    return JsonCommandParser.of(json).number("seconds", 1, 3_600);
  }

  @ParameterizedTest
  @ValueSource(strings = {"90", "90.0", "9e1", "'90'", "'90s'", "'1.5m'", "'PT1M30S'"})
  void allNotationsMeanTheSame(String value) {
    assertThat(seconds(value)).isEqualTo(90);
  }

  @ParameterizedTest
  @ValueSource(
      strings = {"1.5", "'1500ms'", "'6M'", "'2h'", "'soon'", "18446744073709551706", "null"})
  void nothingIsRoundedOrGuessed(String value) {
    assertThatThrownBy(() -> seconds(value)).isInstanceOf(JsonCommandParser.Fault.class);
  }
}
