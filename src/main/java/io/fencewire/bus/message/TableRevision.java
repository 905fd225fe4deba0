package io.fencewire.bus.message;

import java.nio.charset.StandardCharsets;
import java.util.zip.CRC32C;

/** The bits of a table's revision in a catalog: a counter, a key tag, and a flag. */
public final class TableRevision {
  /** The key tag of a table with a key function. */
  public static final int NO_KEY_TAG = 0;

  private static final int COUNTER_BITS = 40;
  private static final int KEY_TAG_MAX = (1 << 22) - 1;
  private static final long LACKING = 1L << 62;

  private TableRevision() {}

  /** The key tag of a table whose key is this JSON field. */
  public static int keyTagOf(String field) {
    CRC32C crc = new CRC32C();
    crc.update(field.getBytes(StandardCharsets.UTF_8));
    return 1 + (int) (crc.getValue() % KEY_TAG_MAX);
  }

  /** All bits but the counter's. */
  public static long traits(int keyTag, boolean isLacking) {
    return ((long) keyTag << COUNTER_BITS) | (isLacking ? LACKING : 0);
  }

  public static long of(long traits, long counter) {
    return traits | (counter & ((1L << COUNTER_BITS) - 1));
  }

  public static long traitsOf(long revision) {
    return revision >>> COUNTER_BITS << COUNTER_BITS;
  }

  public static int keyTag(long revision) {
    return (int) (revision >>> COUNTER_BITS) & KEY_TAG_MAX;
  }

  /** Whether the table may lack values of the listed ranges that it reports as absent. */
  public static boolean isLacking(long revision) {
    return (revision & LACKING) != 0;
  }
}
