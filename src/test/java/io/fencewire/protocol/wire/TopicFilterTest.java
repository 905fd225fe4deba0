package io.fencewire.protocol.wire;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatIllegalArgumentException;

import java.util.List;
import java.util.stream.IntStream;
import org.junit.jupiter.api.Test;

class TopicFilterTest {
  private final TopicFilter filter =
      new TopicFilter(List.of("prices", "größen", "a*"), List.of("till/7/"));

  @Test
  void itMatchesItsTopicsItsPrefixesAndTheInternalTopics() {
    assertThat(List.of("prices", "größen", "a*", "till/7/", "till/7/x", TopicMessage.OF_NODES))
        .allMatch(filter::matches);
    assertThat(List.of("price", "prices2", "Prices", "ab", "till/7", "till/70/x"))
        .noneMatch(filter::matches);
  }

  @Test
  void onlyAPrefixCoversAPrefix() {
    assertThat(filter.covers(new TopicFilter(List.of("till/7/x"), List.of("till/7/y"))))
        .isTrue();
    assertThat(filter.covers(new TopicFilter(List.of(), List.of("prices")))).isFalse();
    assertThat(filter.covers(TopicFilter.ALL)).isFalse();
    assertThat(TopicFilter.ALL.covers(filter)).isTrue();
  }

  @Test
  void tooManyTopicsAreRefused() {
    List<String> topics = IntStream.range(0, 10_000).mapToObj(i -> "topic" + i).toList();

    assertThat(TopicFilter.fits(topics, List.of())).isFalse();
    assertThatIllegalArgumentException()
        .isThrownBy(() -> new TopicFilter(topics, List.of()))
        .withMessageContaining("the size of a topic filter");
  }
}
