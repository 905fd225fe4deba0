package io.fencewire.common;

import static org.assertj.core.api.Assertions.assertThat;

import java.util.List;
import org.junit.jupiter.api.Test;

class RangeMapTest {
  private record Span(String key, long from, long to) implements RangeMap.KeyedRange<String> {}

  private final RangeMap<String> map =
      RangeMap.of(List.of(new Span("b", 5, 6), new Span("a", 1, 3), new Span("b", 2, 2)));

  private static String text(String key, long from, long to) {
    return key + from + "-" + to;
  }

  @Test
  void rangesMergeAndKeysKeepTheirOrder() {
    assertThat(map.add("b", 3, 4)).isTrue();
    assertThat(map.add("b", 2, 6)).isFalse();
    assertThat(map.list(RangeMapTest::text)).containsExactly("b2-6", "a1-3");
    assertThat(map.rangeCount()).isEqualTo(2);
  }

  @Test
  void aKeyGoesWithItsLastNumber() {
    map.remove("b", 1, 9);
    map.remove("a", 2, 2);
    assertThat(map.keys()).containsExactly("a");
    assertThat(map.rangeCount()).isEqualTo(2);
    map.removeKeys("a"::equals);
    assertThat(map.rangeCount()).isZero();
  }

  @Test
  void queriesSeeHolesAndUnknownKeys() {
    assertThat(map.has(new Span("b", 5, 6))).isTrue();
    assertThat(map.has(new Span("b", 2, 6))).isFalse();
    assertThat(map.next("b", 3)).isEqualTo(5);
    assertThat(map.next("c", 3)).isEqualTo(RangeSet.NONE);
    assertThat(map.nextAbsent("c", 3)).isEqualTo(3);
    assertThat(map.span(new Span("b", 3, 3), Span::new)).isEqualTo(new Span("b", 2, 6));
    assertThat(map.span(new Span("c", 3, 4), Span::new)).isEqualTo(new Span("c", 3, 4));
  }

  @Test
  void aDifferenceLeavesTheMapUnchanged() {
    assertThat(map.without(RangeMap.of(List.of(new Span("b", 1, 5))), RangeMapTest::text))
        .containsExactly("b6-6", "a1-3");
    assertThat(map.has("b", 2)).isTrue();
  }

  @Test
  void aBoundedMapDropsTheLowestRangeOfTheKeyThatGrewLongestAgo() {
    RangeMap<String> bounded = RangeMap.bounded(3);
    bounded.add("a", 1, 1);
    bounded.add("b", 5, 5);
    bounded.add("b", 1, 2);
    bounded.add("a", 3, 3);
    assertThat(bounded.list(RangeMapTest::text)).containsExactly("b5-5", "a1-1", "a3-3");
  }
}
