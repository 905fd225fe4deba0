package io.fencewire.policy;

import io.fencewire.protocol.wire.ByteReader;
import io.fencewire.protocol.wire.ByteWriter;
import io.fencewire.protocol.wire.WireException;
import java.util.BitSet;
import java.util.stream.LongStream;
import org.jspecify.annotations.Nullable;

/** Serials of one enroller. It is written as a list or as a bitmap, whichever is shorter. Immutable. */
public final class SerialSet {
  /** The highest serial. */
  public static final int SERIAL_MAX = 1 << 20;

  /** The empty set. */
  public static final SerialSet NONE = new SerialSet(new BitSet());

  private final BitSet serials;

  private SerialSet(BitSet serials) {
    this.serials = serials;
  }

  public boolean has(long serial) {
    return serial <= SERIAL_MAX && serials.get((int) serial);
  }

  public int size() {
    return serials.cardinality();
  }

  /** The highest serial; 0 if it is empty. */
  public int last() {
    return Math.max(0, serials.length() - 1);
  }

  /** A copy in which these serials are present, or else absent. */
  SerialSet with(LongStream changed, boolean isPresent) {
    BitSet copy = (BitSet) serials.clone();
    changed.forEach(serial -> copy.set((int) serial, isPresent));
    return new SerialSet(copy);
  }

  /** How many of its serials the other lacks. */
  int countMissingIn(SerialSet other) {
    BitSet copy = (BitSet) serials.clone();
    copy.andNot(other.serials);
    return copy.cardinality();
  }

  private boolean isBitmap() {
    return (serials.length() + 7) / 8 < Integer.BYTES * size();
  }

  void encode(ByteWriter out) {
    if (isBitmap()) {
      byte[] bitmap = serials.toByteArray();
      out.u8(1).u32(bitmap.length).bytes(bitmap);
    } else {
      out.u8(0).u32(size());
      serials.stream().forEach(out::u32);
    }
  }

  /** Each set has one encoding, and no other is read. */
  static SerialSet decode(ByteReader in) throws WireException {
    boolean isBitmap = in.flag("kind of a set of serials");
    long count = in.u32("size of a set of serials");
    BitSet serials = isBitmap ? BitSet.valueOf(in.array(count, "serials")) : new BitSet();
    for (long left = isBitmap ? 0 : count; left > 0; left--) {
      long serial = in.u32("serial");
      if (serial < serials.length() || serial > SERIAL_MAX) {
        throw new WireException("a policy's serials do not ascend, or exceed " + SERIAL_MAX);
      }
      serials.set((int) serial);
    }
    SerialSet set = new SerialSet(serials);
    if (set.isBitmap() != isBitmap
        || serials.length() > SERIAL_MAX + 1
        || (isBitmap && (serials.length() + 7) / 8 != count)) {
      throw new WireException("a policy has a set of serials that is longer than it needs to be");
    }
    return set;
  }

  @Override
  public boolean equals(@Nullable Object other) {
    return other instanceof SerialSet set && serials.equals(set.serials);
  }

  @Override
  public int hashCode() {
    return serials.hashCode();
  }

  @Override
  public String toString() {
    return size() + " serials";
  }
}
