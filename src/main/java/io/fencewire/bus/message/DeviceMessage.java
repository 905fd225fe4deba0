package io.fencewire.bus.message;

import io.fencewire.peer.PeerId;
import io.fencewire.protocol.wire.Issuer;
import java.util.List;
import java.util.Map;
import org.jspecify.annotations.Nullable;

/** What the parts of a node ask each other for the device list. */
public sealed interface DeviceMessage extends BusRecord {
  /** Asks the reach service of one JVM. Answered with {@link GatewayRoutes}. */
  record AskGatewayRoutes(long knownVersion) implements DeviceMessage {}

  /**
   * What gateways have announced to one JVM.
   *
   * @param devicesOfGateways on a hub; empty if the asker has this version
   * @param hubsOfGateways on a device
   */
  record GatewayRoutes(
      String jvm,
      long version,
      Map<PeerId, List<PeerId>> devicesOfGateways,
      Map<PeerId, List<PeerId>> hubsOfGateways)
      implements DeviceMessage {}

  /**
   * Tells the device lists that a server has refused an authenticated peer as too old.
   *
   * @param issuer the invitation key in its certificate; null if it has none
   * @param relay null for a direct connection
   */
  record OutdatedPeer(
      PeerId peer, @Nullable Issuer issuer, @Nullable PeerId relay) implements DeviceMessage {}

  /** Asks the device list. Answered with {@link FormerPeers}. */
  record AskFormerPeers() implements DeviceMessage {}

  /** The devices that were last connected to this node, and how many milliseconds ago they left. */
  record FormerPeers(Map<PeerId, Long> ages) implements DeviceMessage {}
}
