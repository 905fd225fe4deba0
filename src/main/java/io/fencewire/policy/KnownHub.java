package io.fencewire.policy;

import io.fencewire.peer.ListenAddress;
import io.fencewire.peer.WebSocketUrl;
import io.fencewire.protocol.wire.ByteReader;
import io.fencewire.protocol.wire.ByteWriter;
import io.fencewire.protocol.wire.WireException;
import java.nio.charset.StandardCharsets;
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
  // The kinds of address.
  private static final int NONE = 0;
  private static final int TCP = 1;
  private static final int URL = 2;

  /** Writes hubs one after the other. */
  public static byte[] encode(List<KnownHub> hubs) {
    ByteWriter out = new ByteWriter(256);
    for (KnownHub hub : hubs) {
      hub.node.encode(out);
      out.u8(hub.isConnected ? 1 : 0);
      if (hub.address == null) {
        out.u8(NONE);
      } else if (hub.address.isWebSocket()) {
        byte[] url = hub.address.toString().getBytes(StandardCharsets.UTF_8);
        out.u8(URL).u8(url.length).bytes(url);
      } else {
        out.u8(TCP).address(hub.address);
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
      hubs.add(new KnownHub(node, address(in), isConnected));
    }
    return hubs;
  }

  private static @Nullable ListenAddress address(ByteReader in) throws WireException {
    int kind = in.u8("kind of address");
    try {
      return switch (kind) {
        case NONE -> null;
        case TCP -> in.address();
        case URL ->
          ListenAddress.webSocket(WebSocketUrl.parse(
              new String(in.array(in.u8("length"), "URL"), StandardCharsets.UTF_8)));
        default -> throw new WireException("unknown kind of address " + kind);
      };
    } catch (IllegalArgumentException malformed) {
      throw new WireException("a hub's URL is malformed");
    }
  }

  /** Whether its address is a URL. */
  public boolean hasUrl() {
    return address != null && address.isWebSocket();
  }
}
