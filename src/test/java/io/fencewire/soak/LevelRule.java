package io.fencewire.soak;

import java.util.List;

/**
 * Decides whether a resource is level. It compares the medians of the first and the last third of
 * the samples, so a peak during a fault does not count.
 */
final class LevelRule {
  static final int SAMPLES_MIN = 6;

  private LevelRule() {}

  /** Allows a growth of a twentieth, plus the slack. Too few samples are not level. */
  static boolean isLevel(List<Long> samples, long slack) {
    return samples.size() >= SAMPLES_MIN
        && late(samples) <= early(samples) + early(samples) / 20 + slack;
  }

  static long early(List<Long> samples) {
    return median(samples.subList(0, samples.size() / 3));
  }

  static long late(List<Long> samples) {
    return median(samples.subList(samples.size() - samples.size() / 3, samples.size()));
  }

  private static long median(List<Long> samples) {
    return samples.stream().sorted().skip(samples.size() / 2).findFirst().orElse(0L);
  }
}
