package io.fencewire.protocol.wire;

import java.util.function.LongFunction;

/**
 * Chains of blocks that were never made: the block of a height is always the same, save the first.
 */
public final class SampleChain {
  private SampleChain() {}

  /** What one says who has the blocks up to this height, on the chain with this first block. */
  public static AleoBlockLocators upTo(long height, Bytes first) {
    return AleoBlockLocators.upTo(height, each -> hash(each, first));
  }

  /** The same as an application has it: the hash of each block. */
  public static LongFunction<byte[]> hashes(Bytes first) {
    return height -> hash(height, first).toArray();
  }

  private static Bytes hash(long height, Bytes first) {
    ByteWriter hash = new ByteWriter(32);
    Bytes made = Bytes.wrap(hash.u64(height).u64(7).u64(-height).u64(0).toArray());
    return height == 0 ? first : made;
  }
}
