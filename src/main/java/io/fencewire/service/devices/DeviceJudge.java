package io.fencewire.service.devices;

import io.fencewire.peer.CloseReason;
import io.fencewire.peer.MemberState;
import io.fencewire.peer.MemberStatus;
import io.fencewire.peer.PeerId;
import io.fencewire.policy.Authorizer;
import io.fencewire.policy.Policy;
import io.fencewire.policy.PolicyEntry;
import io.fencewire.protocol.wire.Issuer;
import io.fencewire.service.devices.DeviceObservation.Ending;
import io.fencewire.service.devices.DeviceObservation.Kind;
import io.fencewire.service.devices.DeviceObservation.Observer;
import io.fencewire.service.devices.DeviceObservation.Route;
import io.fencewire.service.devices.DeviceVerdict.Cause;
import io.fencewire.service.devices.HubStanding.Phase;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.HashMap;
import java.util.HashSet;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Optional;
import java.util.Set;
import java.util.stream.Collectors;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/** Decides the state of each device at one moment. Immutable, so it may run on any thread. */
final class DeviceJudge {
  private static final long NEVER = DeviceVerdict.NEVER;

  /** A device reports daily. After this long without a sign of it, it is silent, whatever a gateway claims. */
  static final long OVERDUE_MILLIS = 26 * 3_600_000L;

  /** After a hub's start, its former devices have this long to reconnect. */
  static final long RECONNECT_MILLIS = 120_000;

  /** A device that changes its hub or its gateway needs this long until all hubs know. */
  static final long CHANGE_MILLIS = 10_000;

  /** A refused node that still runs dials again within this time. */
  private static final long REDIAL_MILLIS = 900_000;

  /** The row of a node that has left for good stays this long. */
  private static final long TEMPORARY_MILLIS = 24 * 3_600_000L;

  /** A batch may be dated this much after the end of the route on which it came. */
  private static final long STRAGGLER_MILLIS = 60_000;

  private final Observer self;
  private final long startedAt;
  private final List<HubStanding> hubs;
  private final Map<Long, Long> aliveAt;
  private final Authorizer policy;
  private final List<String> hubRoles;
  private final long now;

  /** {@code hubRoles} are the roles of the policy's hubs, which are no devices. */
  DeviceJudge(
      Observer self,
      long startedAt,
      List<HubStanding> hubs,
      Map<Long, Long> aliveAt,
      Authorizer policy,
      List<String> hubRoles,
      long now) {
    this.self = self;
    this.startedAt = startedAt;
    this.hubs = hubs;
    this.aliveAt = aliveAt;
    this.policy = policy;
    this.hubRoles = hubRoles;
    this.now = now;
  }

  long now() {
    return now;
  }

  Observer self() {
    return self;
  }

  List<HubStanding> hubs() {
    return hubs;
  }

  Authorizer policy() {
    return policy;
  }

  /** Whether each other hub's routes are known. */
  boolean knowsAllHubs() {
    return hubs.stream().allMatch(hub -> hub.phase() == Phase.CURRENT);
  }

  /** Whether this hub has run long enough to have met any other that runs. */
  boolean hasMetItsHubs() {
    return now - startedAt > CHANGE_MILLIS;
  }

  /** Whether it has the lists of all hubs. One that has just started may not know that there are others. */
  boolean hasWholeList() {
    return knowsAllHubs() && (!hubs.isEmpty() || hasMetItsHubs());
  }

  /** The devices of the list: those of these rows, and the members of the policy that have none. */
  List<DeviceVerdict> list(List<List<DeviceObservation>> rows) {
    List<DeviceVerdict> listed = new ArrayList<>();
    Set<String> seen = new HashSet<>();
    Set<String> repeated = new HashSet<>();
    for (List<DeviceObservation> row : rows) {
      DeviceVerdict verdict = judge(row);
      if (!seen.add(verdict.member().name())) {
        repeated.add(verdict.member().name());
      }
      if (isListed(row, verdict)) {
        listed.add(verdict);
      }
    }
    Policy current = policy.policy();
    for (PolicyEntry entry :
        current == null ? List.<PolicyEntry>of() : current.content().entries()) {
      MemberStatus member = entry.member();
      if (member.isActive()
          && !Objects.requireNonNull(current).isOfApplicants(entry)
          && !hubRoles.contains(member.role())
          && seen.add(member.name())) {
        listed.add(new DeviceVerdict(
            entry.key(),
            null,
            member,
            lacksAList() ? Cause.HUB_WITHOUT_LIST : Cause.NEVER_SEEN,
            false,
            null,
            NEVER,
            NEVER,
            null,
            null,
            false,
            false));
      }
    }
    Set<PeerId> rivals = nameConflicts(listed, repeated);
    listed.replaceAll(one -> rivals.contains(one.device()) ? one.withNameConflict() : one);
    return listed;
  }

  /** The enrolled devices that hold one of these names together with another. Nodes of a shared invitation are meant to. */
  private static Set<PeerId> nameConflicts(List<DeviceVerdict> devices, Set<String> names) {
    return devices.stream()
        .filter(one -> names.contains(one.member().name()) && one.member().isActive())
        .filter(one -> one.issuer() != null && one.issuer().isNamed())
        .collect(Collectors.groupingBy(one -> one.member().name()))
        .values()
        .stream()
        .map(DeviceJudge::withoutReplaced)
        .filter(holders -> holders.size() > 1)
        .flatMap(List::stream)
        .map(DeviceVerdict::device)
        .collect(Collectors.toSet());
  }

  /** The nodes of one name, without those that an active device of the same enroller has replaced. */
  static List<DeviceVerdict> withoutReplaced(List<DeviceVerdict> nodes) {
    Map<PeerId, Integer> generations = new HashMap<>();
    nodes.stream()
        .filter(one -> one.member().isActive())
        .flatMap(one -> Stream.ofNullable(one.issuer()))
        .forEach(grant -> generations.merge(grant.key(), grant.generation(), Math::max));
    return nodes.stream()
        .filter(one -> one.issuer() == null
            || one.issuer().generation()
                >= generations.getOrDefault(one.issuer().key(), 0))
        .toList();
  }

  boolean isListed(List<DeviceObservation> row, DeviceVerdict verdict) {
    DeviceObservation dismissal = best(row, Kind.DISMISSAL);
    return isMember(verdict)
        && !verdict.device().equals(self.hub())
        && !hubRoles.contains(verdict.member().role())
        && row.stream().noneMatch(one -> one.detail() instanceof Route route && route.isHub())
        && (dismissal == null || dismissal.at() < verdict.seenAt());
  }

  /** This hub's policy may be older than an observation, so an unknown member is only hidden. */
  private boolean isMember(DeviceVerdict verdict) {
    MemberState state = verdict.member().state();
    return policy.isOpen()
        || (state != MemberState.REMOVED
            && state != MemberState.UNKNOWN
            && !verdict.member().equals(Policy.OWNER));
  }

  private static boolean isRemoved(DeviceVerdict verdict) {
    return verdict.member().state() == MemberState.REMOVED;
  }

  /** Whether another enroller could grant its name. That one learns only from the hubs that the name was given. */
  private boolean reservesName(DeviceVerdict verdict) {
    Policy present = policy.policy();
    return present != null && present.enrollersOf(verdict.member().name()).size() > 1;
  }

  /** The rows to remove: those of removed devices, those that have expired, and the least valuable beyond the limit. */
  Sweep sweep(List<List<DeviceObservation>> rows, int rowsMax) {
    List<List<DeviceObservation>> expired = new ArrayList<>();
    Map<DeviceVerdict, List<DeviceObservation>> kept = new LinkedHashMap<>();
    Map<Optional<Issuer>, Integer> sharing = new HashMap<>();
    List<DeviceVerdict> verdicts = rows.stream().map(this::judge).toList();
    // Without its last row, a member would be listed as never seen.
    Map<String, Long> lastSeen = new HashMap<>();
    verdicts.stream()
        .filter(one -> !one.member().name().isEmpty() && isMember(one))
        .forEach(one -> lastSeen.merge(one.member().name(), one.seenAt(), Math::max));
    for (int index = 0; index < rows.size(); index++) {
      List<DeviceObservation> row = rows.get(index);
      DeviceVerdict verdict = verdicts.get(index);
      boolean isOld = !verdict.hasRoute()
          && now - Math.max(verdict.seenAt(), verdict.routeUntil()) > TEMPORARY_MILLIS;
      boolean isSpare = !isMember(verdict)
          || (verdict.cause() == Cause.TEMPORARY
              && verdict.seenAt() < lastSeen.getOrDefault(verdict.member().name(), Long.MAX_VALUE));
      if (isRemoved(verdict) ? !reservesName(verdict) : isOld && isSpare) {
        expired.add(row);
      } else if (rows.size() > rowsMax) {
        kept.put(verdict, row);
        sharing.merge(Optional.ofNullable(verdict.issuer()), 1, Integer::sum);
      }
    }
    // Anyone with a shared invitation can make identities, and must not displace the devices of
    // others.
    return new Sweep(
        expired,
        kept.keySet().stream()
            .sorted(Comparator.comparing((DeviceVerdict one) -> !isRemoved(one))
                .thenComparing(DeviceVerdict::hasRoute)
                .thenComparing(DeviceVerdict::isLasting)
                .thenComparingInt(one ->
                    one.issuer() == null ? -1 : -sharing.getOrDefault(Optional.of(one.issuer()), 0))
                .thenComparingLong(DeviceVerdict::seenAt))
            .limit(kept.size() > rowsMax ? kept.size() - rowsMax + rowsMax / 32 : 0)
            .map(kept::get)
            .toList());
  }

  /** The result of {@link #sweep}. */
  record Sweep(List<List<DeviceObservation>> expired, List<List<DeviceObservation>> evicted) {}

  /** Judges a row, which is not empty. */
  DeviceVerdict judge(List<DeviceObservation> row) {
    DeviceObservation connection = best(row, Kind.CONNECTION);
    DeviceObservation circuit = best(row, Kind.CIRCUIT);
    DeviceObservation claim = best(row, Kind.CLAIM);
    DeviceObservation message = best(row, Kind.MESSAGE);
    DeviceObservation report = best(row, Kind.REPORT);
    // A gateway's claim is no sign of the device itself.
    DeviceObservation sign = later(later(connection, circuit), later(message, report));
    long seenAt = until(sign);
    PeerId device = row.get(0).device();
    Issuer issuer = (sign == null ? row.get(0) : sign).issuer();
    boolean isLasting = report != null
        ? ((DeviceReport) report.detail()).isLasting()
        : isPinned(device)
            || row.stream()
                .anyMatch(one -> one.detail() instanceof Route route && route.isLasting());
    boolean isOverdue = seenAt < now - OVERDUE_MILLIS;
    DeviceObservation route = isLive(connection)
        ? connection
        : isLive(claim) || !isLive(circuit) ? later(connection, claim) : circuit;
    DeviceObservation dialled = later(connection, circuit);
    MemberStatus member = policy.member(device, issuer);
    Cause cause;
    if (isLive(connection) || isLive(circuit)) {
      cause = Cause.CONNECTED;
    } else if (isLive(claim)) {
      // A node that has never reported can't be overdue.
      cause = isOverdue && report != null ? Cause.OVERDUE : Cause.CLAIMED;
    } else if (member.state() == MemberState.SUSPENDED) {
      cause = Cause.SUSPENDED;
    } else if (dialled != null
        && dialled.isOutdated()
        && until(report) <= until(dialled)
        && until(claim) <= until(dialled)) {
      cause = Cause.OUTDATED;
      route = dialled;
    } else {
      cause = withoutRoute(route, Math.max(until(message), until(report)), seenAt);
    }
    boolean isTemporary = !isLasting
        && cause != Cause.CONNECTED
        && cause != Cause.CLAIMED
        && cause != Cause.JUST_LEFT
        && (cause != Cause.OUTDATED || until(route) < now - REDIAL_MILLIS);
    long refusedSince = Math.max(until(report), now - REDIAL_MILLIS);
    boolean isOutdated =
        row.stream().anyMatch(one -> one.isOutdated() && until(one) > refusedSince);
    return new DeviceVerdict(
        device,
        issuer,
        member,
        isTemporary ? Cause.TEMPORARY : cause,
        isLasting,
        route,
        until(route),
        seenAt,
        message,
        report,
        isOutdated,
        false);
  }

  private Cause withoutRoute(@Nullable DeviceObservation last, long heardAt, long seenAt) {
    if (last != null
        && (last.isOpen() || last.route().ending() == Ending.UNRECORDED)
        && mayStillHave(last.observer().hub())) {
      return Cause.HUB_LOST;
    }
    if (Math.max(seenAt, until(last)) > now - CHANGE_MILLIS) {
      return Cause.JUST_LEFT;
    }
    if (lacksAList()) {
      return Cause.HUB_WITHOUT_LIST;
    }
    if (last == null
        || heardAt > until(last) + STRAGGLER_MILLIS
        || last.route().reason() == CloseReason.ROTATION) {
      return seenAt < now - OVERDUE_MILLIS ? Cause.OVERDUE : Cause.NO_ROUTE_KNOWN;
    }
    return isUnconfirmed(last) ? Cause.UNCONFIRMED : Cause.ROUTE_ENDED;
  }

  private boolean lacksAList() {
    return hubs.stream().anyMatch(hub -> hub.phase() == Phase.WITHOUT_LIST);
  }

  /** A hub that is cut off or paused loses its devices together with the other hubs, to which those devices move. */
  private boolean isUnconfirmed(DeviceObservation last) {
    return last.observer().equals(self)
        && last.route().reason() != CloseReason.SHUTDOWN
        && hubs.stream()
            .anyMatch(hub -> hub.toldVersion() < last.version()
                && (hub.phase() != Phase.UNREACHABLE || hub.since() > until(last) - CHANGE_MILLIS));
  }

  /** Whether a device that was at this hub may still be there, or be about to return. */
  private boolean mayStillHave(PeerId hub) {
    return now - startedAt < RECONNECT_MILLIS
        || hubs.stream()
            .anyMatch(other -> other.hub().equals(hub)
                && (other.phase() != Phase.CURRENT || now - other.since() < RECONNECT_MILLIS));
  }

  private boolean isPinned(PeerId device) {
    Policy current = policy.policy();
    return current != null && current.lists(device);
  }

  /** Whether a route is open at a process that answers. */
  private boolean isLive(@Nullable DeviceObservation one) {
    if (one == null || !one.isOpen()) {
      return false;
    }
    long epoch = one.observer().epoch();
    return epoch == self.epoch()
        || hubs.stream().anyMatch(hub -> hub.epoch() == epoch && hub.phase() == Phase.CURRENT);
  }

  private long until(@Nullable DeviceObservation one) {
    return one == null
        ? NEVER
        : isLive(one) ? now : Math.min(now, DeviceRegistry.lastedUntil(one, aliveAt));
  }

  private @Nullable DeviceObservation best(List<DeviceObservation> row, Kind kind) {
    DeviceObservation best = null;
    for (DeviceObservation one : row) {
      best = one.kind() == kind ? later(best, one) : best;
    }
    return best;
  }

  /** Of two open routes, that of this hub counts. */
  private @Nullable DeviceObservation later(
      @Nullable DeviceObservation one, @Nullable DeviceObservation other) {
    if (isLive(one) != isLive(other)) {
      return isLive(one) ? one : other;
    }
    return other != null
            && (until(other) > until(one) || (isLive(other) && other.observer().equals(self)))
        ? other
        : one;
  }
}
