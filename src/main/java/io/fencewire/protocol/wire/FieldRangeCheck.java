package io.fencewire.protocol.wire;

import java.util.Locale;

/** Range checks for wire fields. The message records validate their components with them. */
final class FieldRangeCheck {
  /** The greatest number of four bytes. */
  static final long U32_MAX = 0xffff_ffffL;

  private FieldRangeCheck() {}

  /** Refuses what does not fit into one byte. */
  static void u8(int value, String field) {
    check(value, 0, 0xff, field);
  }

  /** Refuses what does not fit into two bytes. */
  static void u16(int value, String field) {
    check(value, 0, 0xffff, field);
  }

  /** Refuses what does not fit into four bytes. */
  static void u32(long value, String field) {
    check(value, 0, U32_MAX, field);
  }

  /** Refuses a run of bytes of another length. */
  static void size(Bytes value, int size, String field) {
    if (value.size() != size) {
      check(value.size(), size, size, "the length of " + field);
    }
  }

  /** Refuses a value outside of {@code min} to {@code max}, both included. */
  static void check(long value, long min, long max, String field) {
    if (value < min || value > max) {
      throw new IllegalArgumentException(String.format(
          Locale.ROOT,
          "%s is %d; expected %s",
          field,
          value,
          min == max ? min : min + " to " + max));
    }
  }
}
