package io.fencewire.api;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import java.util.ArrayList;
import java.util.List;
import java.util.Objects;
import java.util.Random;
import java.util.TreeSet;
import java.util.stream.Stream;
import org.junit.jupiter.api.Test;

/** The queue over a simulated link that delivers in any order. Even numbers are sends. */
class OutboundQueueTest {
  @Test
  void nothingOvertakesASendAndEachMessageEndsOnce() {
    for (int seed = 0; seed < 100; seed++) {
      Random random = new Random(seed);
      OutboundQueue<Integer> queue = new OutboundQueue<>(10 * 1024, number -> number % 2 == 0);
      TreeSet<Integer> open = new TreeSet<>();
      List<Integer> link = new ArrayList<>();
      for (int step = 0; step < 200; step++) {
        int number = step;
        if (!link.isEmpty() && random.nextBoolean()) {
          int arrived = link.remove(random.nextInt(link.size()));
          assertThat(open.headSet(arrived))
              .as("seed " + seed)
              .noneMatch(earlier -> earlier % 2 == 0);
          assertThat(queue.finish(arrived) && open.remove(arrived))
              .as("seed " + seed)
              .isTrue();
        } else if (open.size() == 10) {
          assertThatThrownBy(() -> queue.add(number, 512, true), "seed " + seed)
              .hasMessageContaining("10240");
        } else {
          queue.add(number, 512, true);
          open.add(number);
        }
        Stream.generate(queue::next).takeWhile(Objects::nonNull).forEach(link::add);
        assertThat(link.isEmpty()).as("seed " + seed).isEqualTo(open.isEmpty());
      }
      assertThat(queue.clear()).as("seed " + seed).containsExactlyElementsOf(open);
      assertThat(link).as("seed " + seed).noneMatch(queue::finish);
    }
  }
}
