package io.fencewire.server;

import io.fencewire.peer.ListenAddress;
import io.fencewire.peer.WebSocketUrl;
import java.util.List;
import org.jspecify.annotations.Nullable;

/**
 * The values of the {@code webSocket} keys.
 *
 * @param listen where peers are accepted over WebSocket; null for nowhere
 * @param proxies the IP addresses and CIDR blocks whose {@code X-Forwarded-For} is believed
 * @param caFile more certificates for dials of {@code wss://}; empty for none
 * @param url where others reach this node's WebSocket port; null if it is not known
 */
public record WebSocketSettings(
    @Nullable ListenAddress listen,
    List<String> proxies,
    String caFile,
    @Nullable WebSocketUrl url) {

  /** The defaults. */
  public static final WebSocketSettings NONE = new WebSocketSettings(null, List.of(), "", null);
}
