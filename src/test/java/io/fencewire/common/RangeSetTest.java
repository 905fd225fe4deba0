package io.fencewire.common;

import static org.assertj.core.api.Assertions.assertThat;

import java.util.BitSet;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;
import org.junit.jupiter.api.Test;

class RangeSetTest {
  private static final int NUMBERS = 7;

  @Test
  void everyChangeOfEverySmallSetAgreesWithABitSet() {
    for (long one = 0; one < 1 << NUMBERS; one++) {
      RangeSet original = ranges(one);
      for (long other = 0; other < 1 << NUMBERS; other++) {
        RangeSet union = original.copy();
        union.addAll(ranges(other));
        check(union, one | other, one + " with " + other);
        RangeSet difference = original.copy();
        difference.removeAll(ranges(other));
        check(difference, one & ~other, one + " without " + other);
      }
    }
  }

  private static RangeSet ranges(long mask) {
    RangeSet ranges = new RangeSet();
    BitSet.valueOf(new long[] {mask}).stream().forEach(ranges::add);
    return ranges;
  }

  private static void check(RangeSet ranges, long mask, String what) {
    BitSet bits = BitSet.valueOf(new long[] {mask});
    Map<Long, Long> runs = new TreeMap<>();
    for (int n = 0; n <= NUMBERS; n++) {
      long next = bits.nextSetBit(n) < 0 ? RangeSet.NONE : bits.nextSetBit(n);
      long absent = bits.nextClearBit(n);
      assertThat(List.of(ranges.has(n), ranges.next(n), ranges.nextAbsent(n)))
          .as(what)
          .isEqualTo(List.of(bits.get(n), next, absent));
      if (bits.get(n) && (n == 0 || !bits.get(n - 1))) {
        runs.put(next, absent - 1);
      }
    }
    assertThat(ranges.all()).as(what).isEqualTo(runs).hasSize(ranges.rangeCount());
    assertThat(ranges.isEmpty()).as(what).isEqualTo(bits.isEmpty());
    assertThat(ranges.count()).as(what).isEqualTo(bits.cardinality());
    assertThat(ranges.last()).as(what).isEqualTo(Math.max(0, bits.length() - 1));
  }
}
