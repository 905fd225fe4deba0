package io.fencewire.protocol.wire;

/**
 * The puzzle of the epoch.
 *
 * @param epochHash 32 bytes
 * @param header the 280 bytes of the latest block's header, undecoded
 */
public record AleoPuzzleResponse(Bytes epochHash, Bytes header) implements WireMessage {
  private static final int EPOCH_HASH_SIZE = 32;
  private static final int HEADER_SIZE = 280;

  /** Checks the lengths. */
  public AleoPuzzleResponse {
    FieldRangeCheck.size(epochHash, EPOCH_HASH_SIZE, "epoch hash");
    FieldRangeCheck.size(header, HEADER_SIZE, "header");
  }

  @Override
  public void encode(ByteWriter out) {
    out.bytes(epochHash).data(header);
  }

  static AleoPuzzleResponse decode(ByteReader in) throws WireException {
    return new AleoPuzzleResponse(in.bytes(EPOCH_HASH_SIZE, "epoch hash"), in.data("header"));
  }
}
