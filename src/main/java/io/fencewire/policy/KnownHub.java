package io.fencewire.policy;

import io.fencewire.peer.ListenAddress;
import io.fencewire.protocol.wire.ByteReader;
import io.fencewire.protocol.wire.ByteWriter;
import io.fencewire.protocol.wire.WireException;
import java.util.ArrayList;
import java.util.List;
import org.jspecify.annotations.Nullable;

/**
 * A hub in a {@link HubDirectory}.
 *
 * @param address only a hint, because the handshake decides; null if none is known
 * @param isConnected whether the node that reports it has a connection at that address
 */
public record KnownHub(MemberNode node, @Nullable ListenAddress address, boolean isConnected) {
  /** Writes hubs one after the other. */
  public static byte[] encode(List<KnownHub> hubs) {
    ByteWriter out = new ByteWriter(256);
    for (KnownHub hub : hubs) {
      hub.node.encode(out);
      out.u8(hub.isConnected ? 1 : 0).u8(hub.address == null ? 0 : 1);
      if (hub.address != null) {
        out.address(hub.address);
      }
    }
    return out.toArray();
  }

  /** Reads hubs up to the end. Their certificates are not verified. */
  public static List<KnownHub> decode(ByteReader in) throws WireException {
    List<KnownHub> hubs = new ArrayList<>();
    while (in.remaining() > 0) {
      MemberNode node = MemberNode.decode(in);
      boolean isConnected = in.flag("connected");
      hubs.add(new KnownHub(node, in.flag("address") ? in.address() : null, isConnected));
    }
    return hubs;
  }
}
