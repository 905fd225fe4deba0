package io.fencewire.protocol.wire;

/**
 * The response to the {@link AleoBlockRequest} with the same heights: blocks, undecoded.
 *
 * @param blocks their count (u8), then the blocks
 * @param consensusVersion the version in force at the last block, in the format of 2025 and later;
 *     0 in the older format, which has none
 */
public record AleoBlockResponse(long start, long end, Bytes blocks, int consensusVersion)
    implements WireMessage {
  /** From this consensus version on the newer form is written. */
  public static final int CONSENSUS_MIN = 12;

  /** Stands where the older form has a start, and says that the newer one follows. */
  private static final long NEWER_FORM = 0;

  /** Checks the heights as the request does, and that there is none of the first block. */
  public AleoBlockResponse {
    AleoBlockRequest.checkHeights(start, end);
    FieldRangeCheck.check(start, 1, FieldRangeCheck.U32_MAX, "start");
    if (consensusVersion != 0) {
      checkVersion(consensusVersion);
    }
  }

  /** In the older form. */
  public AleoBlockResponse(long start, long end, Bytes blocks) {
    this(start, end, blocks, 0);
  }

  @Override
  public void encode(ByteWriter out) {
    if (consensusVersion == 0) {
      out.u32(start).u32(end).data(blocks);
    } else {
      out.u32(NEWER_FORM).u32(start).u32(end).data(blocks).u16(consensusVersion);
    }
  }

  /** Blocks, or the word that there are none. */
  static WireMessage decode(ByteReader in) throws WireException {
    long first = in.u32("start");
    if (first == AleoNoBlocksResponse.FORM) {
      return AleoNoBlocksResponse.decode(in);
    }
    if (first != NEWER_FORM) {
      return new AleoBlockResponse(first, in.u32("end"), in.data("blocks"));
    }
    AleoBlockResponse newer = new AleoBlockResponse(
        in.u32("start"), in.u32("end"), in.data("blocks"), in.u16("consensus version"));
    checkVersion(newer.consensusVersion);
    return newer;
  }

  private static void checkVersion(int version) {
    FieldRangeCheck.check(version, CONSENSUS_MIN, 0xffff, "the consensus version");
  }
}
