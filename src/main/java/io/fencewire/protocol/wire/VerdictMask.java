package io.fencewire.protocol.wire;

import java.util.BitSet;
import org.jspecify.annotations.Nullable;

/** The messages of a batch that this node's validator has not accepted. It never leaves the node. */
public final class VerdictMask {
  /** All messages are accepted. */
  public static final VerdictMask NONE = new VerdictMask(new BitSet(), new BitSet());

  private final BitSet refused;
  private final BitSet failed;

  /** Takes the indexes of the rejected or ignored messages, and of those without a verdict. */
  public VerdictMask(BitSet refused, BitSet failed) {
    this.refused = (BitSet) refused.clone();
    this.failed = (BitSet) failed.clone();
  }

  /** None of so many messages has a verdict. */
  public static VerdictMask unknown(int count) {
    BitSet all = new BitSet();
    all.set(0, count);
    return new VerdictMask(new BitSet(), all);
  }

  public boolean isEmpty() {
    return refused.isEmpty() && failed.isEmpty();
  }

  public boolean isAccepted(int index) {
    return !refused.get(index) && !failed.get(index);
  }

  /** Whether the validator gave no verdict on this message. Consumers report it as a gap. */
  public boolean isFailed(int index) {
    return failed.get(index);
  }

  public boolean hasFailed() {
    return !failed.isEmpty();
  }

  public int refusedCount() {
    return refused.cardinality();
  }

  public int failedCount() {
    return failed.cardinality();
  }

  /** How many of so many messages come before the refused ones at the end. */
  public int deliverableLength(int count) {
    return refused.previousClearBit(count - 1) + 1;
  }

  public void encode(ByteWriter out) {
    encode(refused, out);
    encode(failed, out);
  }

  private static void encode(BitSet bits, ByteWriter out) {
    byte[] bytes = bits.toByteArray();
    out.u8(bytes.length).bytes(bytes);
  }

  public static VerdictMask decode(ByteReader in) throws WireException {
    return new VerdictMask(bits(in), bits(in));
  }

  private static BitSet bits(ByteReader in) throws WireException {
    return BitSet.valueOf(in.array(in.u8("length of a mask"), "mask"));
  }

  @Override
  public boolean equals(@Nullable Object other) {
    return other instanceof VerdictMask mask
        && refused.equals(mask.refused)
        && failed.equals(mask.failed);
  }

  @Override
  public int hashCode() {
    return 31 * refused.hashCode() + failed.hashCode();
  }
}
