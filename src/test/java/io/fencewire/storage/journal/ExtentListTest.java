package io.fencewire.storage.journal;

import static org.assertj.core.api.Assertions.assertThat;

import io.fencewire.common.RangeSet;
import java.util.ArrayList;
import java.util.List;
import java.util.Random;
import java.util.function.LongSupplier;
import java.util.stream.IntStream;
import org.junit.jupiter.api.Test;

class ExtentListTest {
  @Test
  void theMessageNumbersFollowEveryInsertAndRemoval() {
    Random random = new Random(1);
    ExtentList packed = new ExtentList();
    for (int step = 0; step < 5_000; step++) {
      int number = random.nextInt(6);
      int index = (int) packed.stream().filter(one -> one.from() < number).count();
      if (index == packed.size() || packed.from(index) != number) {
        SegmentInfo segment = new SegmentInfo(number, SegmentKind.WANTED);
        long first = 1 + 2L * number;
        packed.add(
            index,
            new SegmentBatchRange(segment, number, 1, 0, first, first + random.nextInt(4), 0, 0));
      } else if (random.nextBoolean()) {
        packed.remove(index);
      } else {
        packed.removeSegments(segment -> segment.number == number);
      }
      RangeSet numbers = packed.messages();
      for (int message : IntStream.range(0, 16).toArray()) {
        assertThat(numbers.has(message))
            .as("message %d after step %d", message, step)
            .isEqualTo(packed.stream()
                .anyMatch(one -> one.firstMessage() <= message && message < one.nextMessage()));
      }
    }
  }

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
