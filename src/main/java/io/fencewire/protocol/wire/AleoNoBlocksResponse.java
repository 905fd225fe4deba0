package io.fencewire.protocol.wire;

/**
 * The response to a {@link AleoBlockRequest} from a peer that lacks some of the blocks. On the wire it
 * is a BlockResponse of message version 34 with the same heights.
 *
 * @param why what is wrong with the heights
 * @param height the oldest block that the sender serves, or the newest that it has
 */
public record AleoNoBlocksResponse(long start, long end, Why why, long height)
    implements WireMessage {
  /** Stands where a BlockResponse has a start, and says that this form follows. */
  static final long FORM = FieldRangeCheck.U32_MAX;

  /** Why there are no blocks, in the order of their codes. */
  public enum Why {
    /** They begin before the oldest block that the sender still has. */
    PRUNED,
    /** They go beyond the newest block that the sender has. */
    NOT_YET
  }

  /** Checks the heights as the request does, and that the block which is named rules them out. */
  public AleoNoBlocksResponse {
    AleoBlockRequest.checkHeights(start, end);
    switch (why) {
      case PRUNED ->
        FieldRangeCheck.check(height, start + 1, FieldRangeCheck.U32_MAX, "the oldest block");
      case NOT_YET -> FieldRangeCheck.check(height, 0, end - 2, "the newest block");
    }
  }

  /** That of the answer which it stands for: it has no id of its own. */
  @Override
  public MessageType type() {
    return MessageType.BLOCK_RESPONSE;
  }

  @Override
  public void encode(ByteWriter out) {
    out.u32(FORM).u32(start).u32(end).constant(why).u32(height);
  }

  /** Reads what follows the mark of this form. */
  static AleoNoBlocksResponse decode(ByteReader in) throws WireException {
    return new AleoNoBlocksResponse(
        in.u32("start"), in.u32("end"), in.constant(Why.values(), "reason"), in.u32("height"));
  }
}
