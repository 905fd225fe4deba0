package io.fencewire.protocol.wire;

import static org.assertj.core.api.Assertions.assertThat;

import java.util.HashMap;
import java.util.Map;
import java.util.Random;
import java.util.function.Supplier;
import java.util.stream.Stream;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

class TopicFilterIndexTest {
  @ParameterizedTest(name = "seed {0}")
  @ValueSource(longs = {1, 2, 3})
  void itFindsWhatAScanOfAllFiltersFinds(long seed) {
    Random random = new Random(seed);
    Supplier<String> names = () -> Integer.toString(random.nextInt(2 << random.nextInt(14)), 3);
    TopicFilterIndex<Integer> index = new TopicFilterIndex<>();
    Map<Integer, TopicFilter> filters = new HashMap<>();
    for (int step = 0; step < 500; step++) {
      int owner = random.nextInt(8);
      if (random.nextInt(3) == 0) {
        index.remove(owner);
        filters.remove(owner);
      } else {
        TopicFilter filter = new TopicFilter(
            Stream.generate(names).limit(random.nextInt(9) == 0 ? 200 : 3).toList(),
            Stream.generate(names)
                .limit(random.nextInt(2))
                .map(name -> name.substring(1))
                .toList());
        index.put(owner, filter);
        filters.put(owner, filter);
      }
      String topic = names.get();
      assertThat(index.matching(topic))
          .containsExactlyInAnyOrderElementsOf(filters.keySet().stream()
              .filter(one -> filters.get(one).matches(topic))
              .toList());
    }
  }
}
