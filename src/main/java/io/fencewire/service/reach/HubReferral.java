package io.fencewire.service.reach;

import io.fencewire.peer.PeerId;
import io.fencewire.protocol.wire.ByteReader;
import io.fencewire.protocol.wire.ByteWriter;
import io.fencewire.protocol.wire.WireException;
import io.vertx.core.buffer.Buffer;
import java.util.ArrayList;
import java.util.List;
import java.util.Objects;
import org.jspecify.annotations.Nullable;

/**
 * A hub's reply about a node that it is not connected to: what the other hubs have said. One that
 * is in neither list has not answered, or has no link to this hub.
 *
 * @param routes through the hubs that relay to the node
 * @param denials the hubs that don't
 */
record HubReferral(List<PeerRoute> routes, List<PeerId> denials) {

  HubReferral {
    routes = List.copyOf(routes);
    denials = List.copyOf(denials);
  }

  /** Whether this hub has answered. */
  boolean covers(PeerId hub) {
    return denials.contains(hub) || routes.stream().anyMatch(route -> hub.equals(route.relay()));
  }

  /** It begins with a no. */
  Buffer encode() {
    ByteWriter out = new ByteWriter(128).u8(0);
    new PeerRouteRecord(routes).writeTo(out);
    denials.forEach(hub -> out.bytes(hub.toBytes()));
    return Buffer.buffer(out.toArray());
  }

  /** The referral in a reply; null if it has none, or a malformed one. */
  static @Nullable HubReferral decode(Buffer reply) {
    if (reply.length() < 2) {
      return null;
    }
    ByteReader in = new ByteReader(reply.getBytes(1, reply.length()), 0, reply.length() - 1);
    try {
      List<PeerRoute> routes = PeerRouteRecord.decode(in).routes().stream()
          .filter(route -> Objects.nonNull(route.relay()))
          .toList();
      List<PeerId> denials = new ArrayList<>();
      while (in.remaining() > 0 && denials.size() < HubLocator.HUBS_MAX) {
        denials.add(PeerId.of(in.array(PeerId.SIZE, "identity")));
      }
      return new HubReferral(routes, denials);
    } catch (WireException malformed) {
      return null;
    }
  }
}
