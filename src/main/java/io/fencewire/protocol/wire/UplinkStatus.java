package io.fencewire.protocol.wire;

import io.fencewire.peer.PeerId;
import java.util.ArrayList;
import java.util.List;

/**
 * What a hub or a gateway tells the edge nodes that have dialled it, when that changes. A connection begins with {@link #WORKING}.
 *
 * @param isStalled whether the sender's disk has failed or hung for some seconds
 * @param lacksHub whether the sender has no link to one of the other hubs
 * @param linkedHubs the other hubs to which it still has a link; empty unless it lacks one
 */
public record UplinkStatus(boolean isStalled, boolean lacksHub, List<PeerId> linkedHubs)
    implements WireMessage {

  /** The limit of linked hubs. */
  public static final int HUBS_MAX = 8;

  /** The sender stores messages, and exchanges them with all hubs. */
  public static final UplinkStatus WORKING = new UplinkStatus(false, false, List.of());

  /** Checks the limit. */
  public UplinkStatus {
    if (linkedHubs.size() > HUBS_MAX) {
      throw new IllegalArgumentException(
          "a status names " + linkedHubs.size() + " hubs, and the limit is " + HUBS_MAX);
    }
    linkedHubs = List.copyOf(linkedHubs);
  }

  /** Whether the sender may exchange no messages with this other hub. */
  public boolean lacks(PeerId hub) {
    return lacksHub && !linkedHubs.contains(hub);
  }

  @Override
  public void encode(ByteWriter out) {
    out.u8(isStalled ? 1 : 0).u8(lacksHub ? 1 : 0).u8(linkedHubs.size());
    linkedHubs.forEach(hub -> out.bytes(hub.toBytes()));
  }

  static UplinkStatus decode(ByteReader in) throws WireException {
    boolean isStalled = in.flag("stalled");
    boolean lacksHub = in.flag("lacks a hub");
    int count = in.u8("number of hubs");
    if (count > HUBS_MAX) {
      throw new WireException("a status names " + count + " hubs, and the limit is " + HUBS_MAX);
    }
    List<PeerId> hubs = new ArrayList<>();
    for (int left = count; left > 0; left--) {
      hubs.add(PeerId.of(in.array(PeerId.SIZE, "hub")));
    }
    return new UplinkStatus(isStalled, lacksHub, hubs);
  }
}
