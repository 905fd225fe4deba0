package io.fencewire.protocol.handshake;

import io.fencewire.peer.ListenAddress;
import io.fencewire.peer.PeerTraits;
import io.fencewire.protocol.wire.AleoBlockLocators;
import java.util.Map;
import org.jspecify.annotations.Nullable;

/** The behaviour that differs between protocol families. Each server has its own instance. */
public interface NetworkProtocol {
  /** What holds on a connection whose peer has said this of itself. */
  ProtocolSession with(PeerTraits traits);

  /** Whether another dial of this IP address would look like an attack to the node there. */
  default boolean isDialledTooOften(ListenAddress address, long now) {
    return false;
  }

  /** Whether a peer may be dialled only to see who is there. */
  default boolean toleratesLooks() {
    return true;
  }

  /** An address is dialled. */
  default void dialled(ListenAddress address, long now) {}

  /**
   * An application says which blocks there are, or with null that it has none any more.
   *
   * @return empty, or what is wrong and what would be right; then what was told before stays
   */
  String tellBlocks(@Nullable AleoBlockLocators blocks, long now);

  /** The height that our Pings name now; 0 if they name none. */
  default long height(long now) {
    return 0;
  }

  /** What it has counted, by name; the names are the same in every network. */
  default Map<String, Long> counters() {
    return Map.of("blocks_lapsed", 0L, "requests_unanswered", 0L);
  }
}
