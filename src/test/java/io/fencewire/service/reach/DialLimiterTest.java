package io.fencewire.service.reach;

import static org.assertj.core.api.Assertions.assertThat;

import java.util.ArrayList;
import java.util.List;
import org.junit.jupiter.api.Test;

/** How many ways are taken at a time. */
class DialLimiterTest {
  private final DialLimiter turns = new DialLimiter();
  private final List<Integer> begun = new ArrayList<>();

  private void begin(int from, int to) {
    for (int i = from; i < to; i++) {
      int number = i;
      turns.begin(() -> number != 9, () -> begun.add(number));
    }
  }

  @Test
  void thoseThatFindNoRoomWaitAndAreForgottenWhenTheyAreNotNeeded() {
    begin(0, 11);
    assertThat(begun).hasSize(DialLimiter.INITIAL_LIMIT);

    turns.ended(true);
    assertThat(begun).containsExactly(0, 1, 2, 3, 4, 5, 6, 7, 8, 10);
  }

  @Test
  void whenAllAreLateFewerAreTakenAtATimeAndMoreAgainWhenTheyEndWell() {
    begin(0, 1_000);
    for (int i = 0; i < DialLimiter.INITIAL_LIMIT; i++) {
      turns.ended(false);
    }
    int before = begun.size();
    assertThat(before).as("one at a time").isEqualTo(DialLimiter.INITIAL_LIMIT + 1);

    turns.ended(true);
    assertThat(begun).hasSize(before + 2);
    for (int i = 0; i < 100; i++) {
      turns.ended(true);
    }
    assertThat(begun).hasSize(before + 100 + DialLimiter.MAX_LIMIT);
  }
}
