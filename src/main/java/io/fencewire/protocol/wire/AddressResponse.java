package io.fencewire.protocol.wire;

import io.fencewire.peer.ListenAddress;
import java.util.ArrayList;
import java.util.List;

/** Addresses of at most 255 other peers. The protocol calls it PeerResponse. */
public record AddressResponse(List<ListenAddress> addresses) implements WireMessage {
  /** The most addresses one message can carry. */
  public static final int ADDRESSES_MAX = 255;

  /** Which IP, the shorter of both, and the port. */
  private static final int ADDRESS_MIN = 1 + 4 + 2;

  /** Checks the number of addresses. */
  public AddressResponse {
    FieldRangeCheck.check(addresses.size(), 0, ADDRESSES_MAX, "the number of addresses");
    addresses = List.copyOf(addresses);
  }

  @Override
  public void encode(ByteWriter out) {
    out.u8(addresses.size());
    addresses.forEach(out::address);
  }

  static AddressResponse decode(ByteReader in) throws WireException {
    return decode(in.u8("number of addresses"), in, false);
  }

  /**
   * The form that snarkOS has had since 2025 begins with a zero, and has behind each address the
   * height of its node, if that is known, which is of no use here. What begins with another number
   * is in the form of before.
   */
  static AddressResponse decodeLonger(ByteReader in) throws WireException {
    int first = in.u8("number of addresses");
    boolean longer = first == 0 && in.remaining() > 0;
    return decode(longer ? in.u8("number of addresses") : first, in, longer);
  }

  private static AddressResponse decode(int count, ByteReader in, boolean heights)
      throws WireException {
    int room = in.room(count, heights ? ADDRESS_MIN + 1 : ADDRESS_MIN, "list of addresses");
    List<ListenAddress> addresses = new ArrayList<>(room);
    for (int i = 0; i < count; i++) {
      addresses.add(in.address());
      if (heights && in.flag("whether there is a height")) {
        in.u32("height");
      }
    }
    return new AddressResponse(addresses);
  }
}
