package io.fencewire.service.reach;

import io.fencewire.peer.ListenAddress;
import io.fencewire.protocol.wire.ByteReader;
import io.fencewire.protocol.wire.ByteWriter;
import io.fencewire.protocol.wire.WireException;
import java.util.ArrayList;
import java.util.List;

/**
 * What one end of a relayed connection tells the other in an attempt at a direct one.
 *
 * @param isObserved whether the relay has told it both ends' addresses, so that it will punch
 * @param candidates where it may be dialled
 */
record DirectOffer(boolean isObserved, List<ListenAddress> candidates) {
  static final int CANDIDATES_MAX = 4;

  void writeTo(ByteWriter out) {
    out.u8(isObserved ? 1 : 0).u8(candidates.size());
    candidates.forEach(out::address);
  }

  static DirectOffer read(ByteReader in) throws WireException {
    boolean isObserved = in.flag("observed");
    int count = in.u8("candidates");
    if (count > CANDIDATES_MAX) {
      throw new WireException(
          "an offer has at most " + CANDIDATES_MAX + " addresses, not " + count);
    }
    List<ListenAddress> candidates = new ArrayList<>();
    for (int i = 0; i < count; i++) {
      candidates.add(in.address());
    }
    return new DirectOffer(isObserved, List.copyOf(candidates));
  }
}
