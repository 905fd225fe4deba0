package io.fencewire.service.devices;

import io.fencewire.bus.FutureLoops;
import io.fencewire.peer.MemberState;
import io.fencewire.peer.PeerId;
import io.fencewire.policy.EnrollerEntry;
import io.fencewire.policy.NameHolder;
import io.fencewire.policy.Policy;
import io.fencewire.policy.PolicyEntry;
import io.fencewire.policy.Right;
import io.fencewire.service.devices.DeviceVerdict.Cause;
import io.fencewire.service.devices.HubStanding.Phase;
import io.vertx.core.Future;
import io.vertx.core.Vertx;
import io.vertx.core.json.JsonArray;
import io.vertx.core.json.JsonObject;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.List;
import java.util.Objects;
import java.util.Set;
import java.util.function.Function;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/** Finds the nodes of a member: those with a route for a request by name, and all for an enroller. To be used on one context. */
final class MemberLocator {
  /** How long a hub waits for the others before it says that nobody has a route. */
  private static final long REFRESH_MILLIS = 1_000;

  /** How long it waits before it tells an enroller to retry. That one waits a second longer. */
  private static final long HOLDERS_MILLIS = 3_000;

  private static final int NODES_MAX = 3;

  /** Each lookup judges all nodes of a name, on the event loop. */
  private static final int SHARING_MAX = 4_096;

  private final Vertx vertx;
  private final DeviceListService list;
  private final Function<DeviceJudge, DeviceFormatter> formatters;

  MemberLocator(
      Vertx vertx, DeviceListService list, Function<DeviceJudge, DeviceFormatter> formatters) {
    this.vertx = vertx;
    this.list = list;
    this.formatters = formatters;
  }

  /**
   * The reply has {@code nodes}, and {@code hasRoute} if those have one. Otherwise they may have one that this hub can't see.
   * Without nodes, {@code why} says what has become of the member.
   */
  Future<JsonObject> locate(String member, String topic) {
    JsonObject known = find(member, topic, true);
    if (known.getBoolean("hasRoute", false) && known.getJsonArray("nodes").size() == 1) {
      return Future.succeededFuture(known);
    }
    return refresh(REFRESH_MILLIS).map(isCurrent -> find(member, topic, isCurrent));
  }

  /** A node may have connected a moment ago, here or at another hub. The result is whether those have answered in time. */
  private Future<Boolean> refresh(long millis) {
    Future<?> refreshed = Future.all(list.refresh(), list.sync().pullNow());
    return FutureLoops.awaitAtMost(vertx, refreshed, millis).map(waited -> refreshed.succeeded());
  }

  /**
   * Whether a grant of another enroller forbids one of these names. The reply has the first {@code refusal}, if there is one.
   *
   * @param applicant null for codes, whose devices are not known yet
   */
  Future<JsonObject> holders(
      PeerId enroller, List<String> members, boolean replaces, @Nullable PeerId applicant) {
    return refresh(HOLDERS_MILLIS).map(isCurrent -> {
      DeviceJudge judge = list.judge();
      Policy policy = judge.policy().policy();
      if (policy == null || judge.hubs().stream().anyMatch(hub -> hub.phase() == Phase.COPYING)) {
        throw new IllegalStateException("this hub is still copying the policy or the device list");
      }
      // Only a hub that is known to be down is left out, because enrolment must outlast its loss.
      if (!isCurrent || !(judge.hasMetItsHubs() || judge.hasWholeList())) {
        throw new IllegalStateException("this hub is still waiting for the device list of another");
      }
      EnrollerEntry granting = Objects.requireNonNull(policy.enroller(enroller));
      return members.stream()
          .flatMap(member -> holdersOf(judge, member, applicant).stream()
              .filter(holder -> !holder.enroller().equals(granting.name()))
              .flatMap(holder -> Stream.ofNullable(holder.refusal(granting, member, replaces))))
          .findFirst()
          .map(refusal -> JsonObject.of("refusal", refusal))
          .orElseGet(JsonObject::new);
    });
  }

  /** The grants that the list has for a device, and then those for a name. */
  private List<NameHolder> holdersOf(DeviceJudge judge, String member, @Nullable PeerId applicant) {
    Policy policy = Objects.requireNonNull(judge.policy().policy());
    List<NameHolder> holders = new ArrayList<>();
    for (PeerId node : Stream.concat(
            Stream.ofNullable(applicant), enrolledAs(policy, member).stream())
        .toList()) {
      for (DeviceObservation one : list.registry().row(node)) {
        EnrollerEntry enroller = policy.enrollerOf(node, one.issuer());
        MemberState state = judge.policy().member(node, one.issuer()).state();
        if (enroller != null && state != MemberState.UNKNOWN) {
          holders.add(new NameHolder(enroller.name(), state, node.equals(applicant)));
        }
      }
    }
    return holders;
  }

  /** Judges a row together with the other enrolled devices of its name, as the list does. */
  DeviceVerdict judgeAmongItsName(DeviceJudge judge, List<DeviceObservation> row) {
    DeviceVerdict alone = judge.judge(row);
    Policy policy = judge.policy().policy();
    List<PeerId> named =
        policy == null ? List.of() : enrolledAs(policy, alone.member().name());
    return named.size() < 2 || named.size() > SHARING_MAX
        ? alone
        : judge
            .list(named.stream()
                .map(list.registry()::row)
                .filter(one -> !one.isEmpty())
                .toList())
            .stream()
            .filter(one -> one.device().equals(alone.device()))
            .findFirst()
            .orElse(alone);
  }

  private List<PeerId> enrolledAs(Policy policy, String member) {
    return policy.enrollersOf(member).stream()
        .flatMap(enroller -> devicesOf(enroller, member).stream())
        .distinct()
        .toList();
  }

  private Set<PeerId> devicesOf(EnrollerEntry enroller, String member) {
    return list.registry()
        .devicesOf(enroller.key(), member.substring(enroller.prefix().length()));
  }

  private JsonObject find(String member, String topic, boolean isCurrent) {
    DeviceJudge judge = list.judge();
    Policy policy = judge.policy().policy();
    List<PolicyEntry> entries = policy == null
        ? List.of()
        : policy.content().entries().stream()
            .filter(entry -> entry.member().name().equals(member))
            .toList();
    List<EnrollerEntry> enrollers = policy == null ? List.of() : policy.enrollersOf(member);
    if (entries.isEmpty() && enrollers.isEmpty()) {
      return nowhere("the network has no member of that name");
    }
    List<Set<PeerId>> named = Stream.concat(
            entries.stream()
                .map(entry -> entry.isInvitation()
                    ? list.registry().devicesOf(entry.key(), "")
                    : Set.of(entry.key())),
            enrollers.stream().map(enroller -> devicesOf(enroller, member)))
        .toList();
    if (named.stream().mapToLong(Set::size).sum() > SHARING_MAX) {
      return JsonObject.of(
          "error",
          "more than " + SHARING_MAX + " nodes share the name '" + member
              + "'; send the request to an identity",
          "isDenied",
          true);
    }
    List<List<DeviceObservation>> rows = named.stream()
        .flatMap(Set::stream)
        .distinct()
        .map(list.registry()::row)
        .filter(row -> !row.isEmpty())
        .toList();
    // A command that uses a device's invitation gets no request for that device, also while that is
    // off.
    boolean hasLasting = rows.stream().anyMatch(row -> {
      DeviceVerdict one = judge.judge(row);
      return one.isLasting() && judge.isListed(row, one);
    });
    List<DeviceVerdict> nodes =
        DeviceJudge.withoutReplaced(rows.stream().map(judge::judge).toList()).stream()
            .filter(one -> !hasLasting || one.isLasting() || sendsNoReports(one, judge.now()))
            .filter(one ->
                one.member().name().equals(member) && one.member().state() != MemberState.REMOVED)
            .sorted(Comparator.comparing(DeviceVerdict::hasRoute)
                .thenComparing(DeviceVerdict::isLasting)
                .thenComparingLong(DeviceVerdict::seenAt)
                .reversed())
            .limit(NODES_MAX)
            .toList();
    if (nodes.isEmpty()) {
      List<PeerId> announced = entries.stream()
          .filter(entry -> !entry.isInvitation() && entry.member().isActive())
          .map(PolicyEntry::key)
          .filter(key -> list.routes().isAnnounced(key) || !isCurrent || !judge.knowsAllHubs())
          .limit(NODES_MAX)
          .toList();
      return !announced.isEmpty()
          ? found(announced, false)
          : nowhere(
                  !enrollers.isEmpty()
                      ? "no hub has seen a device of that name, or the owner has removed it"
                      : entries.stream().anyMatch(entry -> entry.member().isActive())
                          ? "no hub has seen it"
                          : "the owner has suspended or removed it")
              .put("isSure", isCurrent && judge.knowsAllHubs());
    }
    DeviceVerdict best = nodes.get(0);
    String denial = judge.policy().denial(best.device(), best.issuer(), Right.HANDLE, topic);
    if (denial != null) {
      return JsonObject.of("error", denial, "isDenied", true);
    }
    // A command does not compete with that device.
    List<PeerId> routed = nodes.stream()
        .filter(one -> one.hasRoute() && one.isLasting() == best.isLasting())
        .map(DeviceVerdict::device)
        .toList();
    if (!routed.isEmpty()) {
      return found(routed, true);
    }
    List<PeerId> possible = nodes.stream()
        .filter(one -> !isCurrent
            || !judge.knowsAllHubs()
            || one.cause() == Cause.NO_ROUTE_KNOWN
            || list.routes().isAnnounced(one.device()))
        .map(DeviceVerdict::device)
        .toList();
    return possible.isEmpty()
        ? nowhere("no hub has a route to it. " + formatters.apply(judge).summary(best))
        : found(possible, false);
  }

  /** Whether a node has had the time to report, and has not. */
  private static boolean sendsNoReports(DeviceVerdict node, long now) {
    return node.report() == null
        && (node.route() == null || node.route().at() < now - DeviceJudge.CHANGE_MILLIS);
  }

  private static JsonObject found(List<PeerId> nodes, boolean hasRoute) {
    return JsonObject.of(
        "nodes",
        new JsonArray(nodes.stream().map(PeerId::toString).toList()),
        "hasRoute",
        hasRoute);
  }

  private static JsonObject nowhere(String why) {
    return found(List.of(), false).put("why", why).put("isSure", true);
  }
}
