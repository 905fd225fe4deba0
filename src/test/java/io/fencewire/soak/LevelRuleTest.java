package io.fencewire.soak;

import static org.assertj.core.api.Assertions.assertThat;

import java.util.List;
import java.util.stream.LongStream;
import org.junit.jupiter.api.Test;

class LevelRuleTest {
  @Test
  void aSteadyGrowthIsNotLevel() {
    assertThat(LevelRule.isLevel(LongStream.range(100, 124).boxed().toList(), 4))
        .isFalse();
  }

  @Test
  void aPeakAndAGrowthWithinTheSlackAreLevel() {
    assertThat(LevelRule.isLevel(List.of(10L, 10L, 10L, 11L, 50L, 12L, 14L, 14L, 90L), 4))
        .isTrue();
  }

  @Test
  void tooFewSamplesAreNotLevel() {
    assertThat(LevelRule.isLevel(List.of(10L, 10L, 10L), 4)).isFalse();
  }
}
