package io.fencewire.monitor;

import static org.assertj.core.api.Assertions.assertThat;

import io.fencewire.bus.message.RoleAnswer.RoleStats;
import io.fencewire.peer.Histogram;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Random;
import java.util.TreeMap;
import org.junit.jupiter.api.Test;

/** A timer that is fed from a histogram. */
class HistogramReplayTest {
  private final HistogramReplay replay = new HistogramReplay();

  @Test
  void theCopyHasTheSameBucketsAndTheSameSum() {
    Random random = new Random(1);
    Histogram original = new Histogram("rtt");
    Histogram copy = new Histogram("rtt");
    for (int round = 0; round < 2_000; round++) {
      for (int left = random.nextInt(20); left > 0; left--) {
        original.add((long) Math.pow(10, 3 + 8 * random.nextDouble()));
      }
      MetricSample sample = sample(original);
      replay.advance(sample.buckets(), sample.value(), copy::add);

      assertThat(sample(copy)).as("round %d", round).isEqualTo(sample);
    }
  }

  @Test
  void aLongPastIsSkipped() {
    long many = HistogramReplay.DURATIONS_MAX + 1;
    List<Long> recorded = new ArrayList<>();
    replay.advance(new TreeMap<>(Map.of(10L, many)), many, recorded::add);
    replay.advance(new TreeMap<>(Map.of(10L, many + 1)), many + 7, recorded::add);

    assertThat(recorded).hasSize(1).containsExactly(7L);
  }

  private static MetricSample sample(Histogram histogram) {
    Map<String, Long> counters = new HashMap<>();
    histogram.into(counters);
    SampleList list = new SampleList(Map.of());
    list.addPart(new PartStats("heartbeat", "", new RoleStats(Map.of(), counters)));
    return list.samples().get(0);
  }
}
