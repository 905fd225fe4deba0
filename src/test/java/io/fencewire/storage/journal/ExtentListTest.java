package io.fencewire.storage.journal;

import static org.assertj.core.api.Assertions.assertThat;

import java.util.ArrayList;
import java.util.List;
import java.util.Random;
import java.util.function.LongSupplier;
import java.util.stream.IntStream;
import org.junit.jupiter.api.Test;

class ExtentListTest {
  @Test
  void valuesOfEveryWidthAndSignSurviveInsertsAndRemovals() {
    List<SegmentInfo> segments = IntStream.range(0, 5)
        .mapToObj(n -> new SegmentInfo(n, SegmentKind.WANTED))
        .toList();
    for (int seed = 0; seed < 200; seed++) {
      Random random = new Random(seed);
      ExtentList packed = new ExtentList();
      List<SegmentBatchRange> model = new ArrayList<>();
      for (int step = 0; step < 140; step++) {
        int shift = Math.max(0, 63 - step / 2);
        LongSupplier value = () -> random.nextLong() >> shift;
        SegmentInfo segment = segments.get(random.nextInt(segments.size()));
        int index = random.nextInt(model.size() + 1);
        int action = random.nextInt(10);
        if (action == 0) {
          packed.removeSegments(segment::equals);
          model.removeIf(one -> one.segment().equals(segment));
        } else if (action < 3 && index < model.size()) {
          assertThat(packed.remove(index)).as("seed %d", seed).isEqualTo(model.remove(index));
        } else {
          SegmentBatchRange extent = new SegmentBatchRange(
              segment,
              value.getAsLong(),
              (int) value.getAsLong(),
              (int) value.getAsLong(),
              value.getAsLong(),
              value.getAsLong(),
              value.getAsLong(),
              value.getAsLong());
          packed.add(index, extent);
          model.add(index, extent);
        }
        assertThat(packed).as("seed %d", seed).isEqualTo(model);
      }
    }
  }
}
