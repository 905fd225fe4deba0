package io.fencewire.service.devices;

import io.fencewire.peer.CloseReason;
import io.fencewire.peer.PeerId;
import io.fencewire.protocol.wire.Issuer;
import org.jspecify.annotations.Nullable;

/**
 * One fact that one hub has observed of a device. Only the process that has observed it changes it, so copies can't
 * conflict. Times are milliseconds on the clock of the {@link DeviceRegistry} that holds it.
 *
 * @param number grows with each observation of its observer
 * @param issuer the invitation key in the device's verified certificate; null if it has none
 * @param at when it happened; for an open route, when that began
 * @param version its position among the changes of the registry; 0 until it is offered to the disk and to other hubs
 */
record DeviceObservation(
    PeerId device,
    Kind kind,
    Observer observer,
    long number,
    @Nullable Issuer issuer,
    long at,
    Detail detail,
    long version) {

  /** What was observed. The order is that of the codes in the file and on the wire. */
  enum Kind {
    /** A direct connection to the hub. */
    CONNECTION,
    /** A relayed connection to the hub. */
    CIRCUIT,
    /** A gateway's announcement that it has the device. */
    CLAIM,
    /** A signed batch. */
    MESSAGE,
    /** The device's own report. */
    REPORT,
    /** An operator has taken the device off the list. */
    DISMISSAL
  }

  /** One process of a hub. Its epoch is random, so a restored backup or a second JVM repeats no number. */
  record Observer(PeerId hub, long epoch) {}

  /** What is known besides the time. */
  sealed interface Detail permits Route, LastMessage, Dismissal, DeviceReport {}

  /** How a route has ended. The order is that of the codes. */
  enum Ending {
    /** It had not ended when its observer last told of it. */
    OPEN,
    /** The device has closed it. */
    BY_DEVICE,
    /** The hub has closed it. */
    BY_HUB,
    /** The socket has closed, or the event with the reason was lost. */
    BROKEN,
    /** The gateway no longer announces the device. */
    UNCLAIMED,
    /** The gateway's own connection has ended. */
    GATEWAY_LOST,
    /** The hub kept no list at that time. */
    UNRECORDED
  }

  /**
   * A connection or a claim.
   *
   * @param via the gateway or relay; null for a direct connection
   * @param isLasting whether its handshake suggests that it keeps its identity
   */
  record Route(
      @Nullable PeerId via, Ending ending, CloseReason reason, boolean isLasting, boolean isHub)
      implements Detail {
    static Route open(@Nullable PeerId via, boolean isLasting, boolean isHub) {
      return new Route(via, Ending.OPEN, CloseReason.NO_REASON_GIVEN, isLasting, isHub);
    }

    Route ended(Ending how, CloseReason why) {
      return new Route(via, how, why, isLasting, isHub);
    }
  }

  record LastMessage(String topic) implements Detail {}

  record Dismissal() implements Detail {}

  boolean isOpen() {
    return detail instanceof Route route && route.ending == Ending.OPEN;
  }

  /** Whether a hub has refused the device as too old. */
  boolean isOutdated() {
    return detail instanceof Route route
        && route.ending == Ending.BY_HUB
        && route.reason == CloseReason.OUTDATED_VERSION;
  }

  Route route() {
    return (Route) detail;
  }

  DeviceObservation with(long otherNumber, long otherTime, long otherVersion) {
    return new DeviceObservation(
        device, kind, observer, otherNumber, issuer, otherTime, detail, otherVersion);
  }
}
