package io.fencewire.api;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatIllegalArgumentException;

import io.fencewire.protocol.wire.TopicMessage;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

/** The syntax of patterns. */
class TopicPatternTest {
  @ParameterizedTest
  @CsvSource({
    "a.*, a.b.c, true",
    "a.*, a., true",
    "a.*, a, false",
    "a, ab, false",
    "a, a, true",
    "ab*ba, aba, false",
    "*/t*/x, s/t/u/x, true",
    "*b*b, ab, false",
    "a\\*, a*, true",
    "a\\*, ab, false",
    "a\\\\*, a\\b, true",
    "a/\\#, a/#, true",
    "c++.*, c++.x, true",
    "$SYS/*, $SYS/a, true",
    "a\\[*], a[1], true",
    "a b*, a b, true",
    "a$\\*, a$*, true"
  })
  void aStarMatchesAnyCharacters(String pattern, String topic, boolean matches) {
    assertThat(TopicPattern.of(pattern).matches(topic)).isEqualTo(matches);
  }

  @Test
  void noInternalTopicMatches() {
    assertThat(TopicPattern.of("*").matches(TopicMessage.OF_NODES + "cards")).isFalse();
  }

  @ParameterizedTest
  @CsvSource({
    "a.>, write 'a.*'",
    "a/+/b/#, write 'a/*/b/*'",
    ">, write '*'",
    "a\\, backslash",
    "a\\.b, backslash",
    "'', 1 to 240",
    "'a.{eu,us}', only wildcard",
    "a.[0-9], only wildcard",
    "a.?, only wildcard",
    "^a.*, only wildcard",
    "a.*$, only wildcard",
    "a.(eu|us), only wildcard",
    "'a.*,b.*', only wildcard",
    "'a.* ', only wildcard",
    "' a.*', only wildcard"
  })
  void aRefusalSaysWhatWorks(String pattern, String advice) {
    assertThatIllegalArgumentException()
        .isThrownBy(() -> TopicPattern.of(pattern))
        .withMessageContaining(advice);
  }
}
