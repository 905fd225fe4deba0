package io.fencewire.service.devices;

import io.fencewire.peer.DeviceState;
import io.fencewire.peer.MemberStatus;
import io.fencewire.peer.PeerId;
import io.fencewire.protocol.wire.Issuer;
import org.jspecify.annotations.Nullable;

/**
 * What the observations of one device mean now.
 *
 * @param device for a member that no hub has seen, the key that the policy lists
 * @param route the open route, or else the one that explains the state; null if there never was one
 * @param routeUntil until when that route is known to have lasted
 * @param seenAt {@link #NEVER} if no hub has seen it
 * @param isOutdated whether a hub refuses it as too old. It may still have a route through a node of 0.6.0
 * @param hasNameConflict whether another enrolled device holds its name too. Only {@link DeviceJudge#list} finds that
 */
record DeviceVerdict(
    PeerId device,
    @Nullable Issuer issuer,
    MemberStatus member,
    Cause cause,
    boolean isLasting,
    @Nullable DeviceObservation route,
    long routeUntil,
    long seenAt,
    @Nullable DeviceObservation message,
    @Nullable DeviceObservation reported,
    boolean isOutdated,
    boolean hasNameConflict) {
  static final long NEVER = Long.MIN_VALUE;

  /** Why a device has its state. */
  enum Cause {
    /** A hub that answers has a connection to it. */
    CONNECTED(DeviceState.ONLINE),
    /** A gateway of such a hub announces it. */
    CLAIMED(DeviceState.BEHIND_GATEWAY),
    /** Its route ended moments ago, so it may be changing to another. */
    JUST_LEFT(DeviceState.UNKNOWN),
    /** Its hub does not answer, or has just restarted. */
    HUB_LOST(DeviceState.UNKNOWN),
    /** This hub has lost it, and another that may have it has not answered since. */
    UNCONFIRMED(DeviceState.UNKNOWN),
    /** A hub keeps no list, and may have it. */
    HUB_WITHOUT_LIST(DeviceState.UNKNOWN),
    /** It has lately reached the hubs by a way that they can't watch. */
    NO_ROUTE_KNOWN(DeviceState.UNKNOWN),
    /** Its route has ended, and it has no other. */
    ROUTE_ENDED(DeviceState.SILENT),
    /** A hub has refused it, because its release is too old. */
    OUTDATED(DeviceState.SILENT),
    /** It has missed its daily report. */
    OVERDUE(DeviceState.SILENT),
    /** It has gone, and is not known to keep its identity. */
    TEMPORARY(DeviceState.LEFT),
    /** It has no route, and no node would admit it. */
    SUSPENDED(DeviceState.LEFT),
    /** Only the policy knows it. */
    NEVER_SEEN(DeviceState.NEVER_SEEN);

    private final DeviceState state;

    Cause(DeviceState state) {
      this.state = state;
    }
  }

  DeviceVerdict withNameConflict() {
    return new DeviceVerdict(
        device,
        issuer,
        member,
        cause,
        isLasting,
        route,
        routeUntil,
        seenAt,
        message,
        reported,
        isOutdated,
        true);
  }

  DeviceState state() {
    return cause.state;
  }

  boolean hasRoute() {
    return cause == Cause.CONNECTED || cause == Cause.CLAIMED;
  }

  @Nullable
  DeviceReport report() {
    return reported == null ? null : (DeviceReport) reported.detail();
  }

  /** The last report of a node that is not expected back is no concern. */
  boolean isOutboxFilling() {
    DeviceReport report = report();
    return report != null && state() != DeviceState.LEFT && report.isOutboxFilling();
  }

  boolean isDegraded() {
    DeviceReport report = report();
    return report != null && state() != DeviceState.LEFT && !report.causes().isEmpty();
  }

  boolean isUrgent() {
    return state() == DeviceState.SILENT || isOutdated || hasNameConflict;
  }

  /** The lower it is, the sooner an operator should look. */
  int rank() {
    if (isUrgent()) {
      return 0;
    }
    if (isOutboxFilling() || isDegraded()) {
      return isOutboxFilling() ? 1 : 2;
    }
    return state() == DeviceState.UNKNOWN
        ? 3
        : hasRoute() ? 4 : state() == DeviceState.NEVER_SEEN ? 5 : 6;
  }
}
