package io.fencewire.storage.replica;

import static org.assertj.core.api.Assertions.assertThat;

import io.fencewire.common.RangeSet;
import org.junit.jupiter.api.Test;

/** The marks of a log at their limit. */
class ResumeMarksTest {
  @Test
  void mergedMarksSkipNothingAndRepeatInProportion() {
    ResumeMarks marks = new ResumeMarks();
    for (long batch = 1; batch <= 2_000; batch++) {
      marks.add(10 * batch, batch);
    }

    for (long batch = 1; batch <= 2_000; batch++) {
      assertThat(marks.firstNeeded(10 * batch)).isBetween(batch - (2_001 - batch), batch);
    }
    assertThat(marks.firstNeeded(20_001)).isEqualTo(RangeSet.NONE);
  }
}
