package io.fencewire.policy;

import io.fencewire.protocol.wire.ByteReader;
import io.fencewire.protocol.wire.ByteWriter;
import io.fencewire.protocol.wire.Bytes;
import io.fencewire.protocol.wire.WireException;
import java.util.Comparator;

/**
 * Orders the policies of a network. The highest wins.
 *
 * @param epoch rises when the root key replaces the owner key
 * @param number rises with each change
 * @param hash the SHA-256 of the policy; it breaks a tie
 */
public record PolicyVersion(long epoch, long number, Bytes hash)
    implements Comparable<PolicyVersion> {
  /** Lower than that of any policy. */
  public static final PolicyVersion NONE = new PolicyVersion(0, 0, Bytes.wrap(new byte[32]));

  private static final Comparator<PolicyVersion> ORDER = Comparator.comparingLong(
          PolicyVersion::epoch)
      .thenComparingLong(PolicyVersion::number)
      .thenComparing(PolicyVersion::hash);

  @Override
  public int compareTo(PolicyVersion other) {
    return ORDER.compare(this, other);
  }

  /** Whether this one replaces the other. */
  public boolean isAfter(PolicyVersion other) {
    return compareTo(other) > 0;
  }

  /** Tells accidental forks apart. The owner key can name any ancestor anyway. */
  Bytes shortHash() {
    return hash.slice(0, Integer.BYTES);
  }

  /** Writes 40 bytes. */
  public void encode(ByteWriter out) {
    out.u32(epoch).u32(number).bytes(hash);
  }

  /** Reads what {@link #encode} has written. */
  public static PolicyVersion decode(ByteReader in) throws WireException {
    return new PolicyVersion(in.u32("epoch"), in.u32("version"), in.bytes(32, "hash"));
  }

  /** The epoch and the number, as in {@code 1.7}. */
  @Override
  public String toString() {
    return epoch + "." + number;
  }
}
