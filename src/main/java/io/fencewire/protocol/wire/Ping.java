package io.fencewire.protocol.wire;

import io.fencewire.peer.NodeType;
import org.jspecify.annotations.Nullable;

/**
 * A liveness check that also advertises the sender's blocks.
 *
 * @param version the message version (u32)
 * @param nodeType the sender's node type
 * @param locators the blocks that it has; always null in the {@code private} profile
 * @param oldest the oldest block that it still serves (u32), from message version 34 on; null if
 *     not given
 */
public record Ping(
    long version,
    NodeType nodeType,
    @Nullable AleoBlockLocators locators,
    @Nullable Long oldest) implements WireMessage {
  private static final int NO_BLOCKS = 0;
  private static final int BLOCKS = 1;
  private static final int BLOCKS_AND_OLDEST = 2;

  /** Checks the ranges, and that nobody names an oldest block without the others. */
  public Ping {
    FieldRangeCheck.u32(version, "version");
    if (oldest != null) {
      FieldRangeCheck.u32(oldest, "oldest block");
      if (locators == null) {
        throw new IllegalArgumentException(
            "the oldest block is " + oldest + " without block locators; expected none");
      }
    }
  }

  /** One that does not say which block is the oldest. */
  public Ping(long version, NodeType nodeType, @Nullable AleoBlockLocators locators) {
    this(version, nodeType, locators, null);
  }

  /** The same without a word about blocks. */
  public Ping withoutBlocks() {
    return new Ping(version, nodeType, null);
  }

  @Override
  public void encode(ByteWriter out) {
    out.u32(version).constant(nodeType);
    if (locators == null) {
      out.u8(NO_BLOCKS);
      return;
    }
    out.u8(oldest == null ? BLOCKS : BLOCKS_AND_OLDEST);
    locators.encode(out);
    if (oldest != null) {
      out.u32(oldest);
    }
  }

  static Ping decode(ByteReader in) throws WireException {
    long version = in.u32("version");
    NodeType nodeType = in.constant(NodeType.values(), "node type");
    int marker = in.upTo(BLOCKS_AND_OLDEST, "block locators");
    AleoBlockLocators locators = marker == NO_BLOCKS ? null : AleoBlockLocators.decode(in);
    return new Ping(
        version, nodeType, locators, marker == BLOCKS_AND_OLDEST ? in.u32("oldest block") : null);
  }
}
