package io.fencewire.mqtt;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatIllegalArgumentException;

import java.util.ArrayList;
import java.util.List;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

class MqttFilterTest {
  @ParameterizedTest
  @CsvSource(
      delimiter = ' ',
      value = {
        "cmd/# cmd true", "cmd/# cmd/a/b true", "cmd/# cmds/a false", "cmd/+ cmd/a true",
            "cmd/+ cmd/ true", "cmd/+ cmd false",
        "cmd/+ cmd/a/b false", "+/# $SYS/a false", "$SYS/# $SYS/a true", "cmd/# cmd/+ false",
            "cmd/# cmd/a# false", "cmd/a CMD/a false"
      })
  void aFilterMatchesAsMqttSays(String filter, String topic, boolean matches) {
    assertThat(new MqttFilter(filter).matches(topic)).isEqualTo(matches);
  }

  @Test
  void twoFiltersOverlapExactlyIfATopicIsInBoth() {
    List<String> topics = paths(List.of("a", "b", "$c"), 4);
    List<String> texts = paths(List.of("a", "b", "$c", "+"), 2);
    List.copyOf(texts).forEach(text -> texts.add(text + "/#"));
    texts.add("#");
    List<MqttFilter> filters = texts.stream().map(MqttFilter::new).toList();
    for (MqttFilter one : filters) {
      for (MqttFilter other : filters) {
        assertThat(one.overlaps(other))
            .as("%s and %s", one, other)
            .isEqualTo(
                topics.stream().anyMatch(topic -> one.matches(topic) && other.matches(topic)));
      }
    }
  }

  private static List<String> paths(List<String> levels, int depth) {
    List<String> paths = new ArrayList<>(levels);
    if (depth > 1) {
      paths(levels, depth - 1)
          .forEach(rest -> levels.forEach(first -> paths.add(first + "/" + rest)));
    }
    return paths;
  }

  @ParameterizedTest
  @CsvSource(
      delimiter = '|',
      value = {
        "sensors#|whole last level",
        "a/#/b|whole last level",
        "a+/b|whole level",
        "sensors/*|literally",
        "cmd/{name}/#|literally",
        "$share/g/a|shared subscription",
        "'a/# '|space",
        "''|1 to 1024"
      })
  void aWrongFilterIsRefusedWithItsCause(String filter, String cause) {
    assertThatIllegalArgumentException()
        .isThrownBy(() -> new MqttFilter(filter))
        .withMessageContaining(cause);
  }
}
