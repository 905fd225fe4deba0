package io.fencewire.service.devices;

import io.fencewire.common.EnumNames;
import io.fencewire.peer.CloseReason;
import io.fencewire.peer.MemberState;
import io.fencewire.peer.MemberStatus;
import io.fencewire.peer.PeerId;
import io.fencewire.policy.MemberPatterns;
import io.fencewire.service.devices.DeviceObservation.Kind;
import io.fencewire.service.devices.DeviceObservation.LastMessage;
import io.fencewire.service.devices.DeviceObservation.Route;
import io.fencewire.service.devices.DeviceVerdict.Cause;
import io.vertx.core.json.JsonArray;
import io.vertx.core.json.JsonObject;
import java.time.Instant;
import java.time.temporal.ChronoUnit;
import java.util.Objects;
import java.util.function.Function;
import org.jspecify.annotations.Nullable;

/** Turns verdicts into JSON and plain sentences. docs/reference/devices.md has the fields. */
final class DeviceFormatter {
  private final DeviceJudge judge;
  private final long wallMillis;
  private final Function<PeerId, String> names;
  private final @Nullable MemberPatterns scope;

  /**
   * A formatter for one reply.
   *
   * @param names the member name of a hub or a gateway; empty if it has none
   * @param scope the members that the reader may see; null for all
   */
  DeviceFormatter(
      DeviceJudge judge,
      long wallMillis,
      Function<PeerId, String> names,
      @Nullable MemberPatterns scope) {
    this.judge = judge;
    this.wallMillis = wallMillis;
    this.names = names;
    this.scope = scope;
  }

  JsonObject json(DeviceVerdict one) {
    MemberStatus member = one.member();
    boolean isSeen = one.seenAt() != DeviceVerdict.NEVER;
    DeviceObservation route = one.route();
    DeviceObservation message = one.message();
    DeviceObservation reported = one.reported();
    return new JsonObject()
        .put("peer", isSeen ? one.device().toString() : null)
        .put("name", member.name().isEmpty() ? null : member.name())
        .put("role", member.role().isEmpty() ? null : member.role())
        .put("state", EnumNames.of(one.state()))
        .put("isSuspended", member.state() == MemberState.SUSPENDED)
        .put("hasNameConflict", one.hasNameConflict())
        .put("lastSeen", isSeen ? time(one.seenAt()) : null)
        .put("route", route == null ? null : route(route))
        .put("left", route == null || one.hasRoute() || route.isOpen() ? null : left(route))
        .put(
            "lastMessage",
            message == null
                ? null
                : time(message.at()).put("topic", ((LastMessage) message.detail()).topic()))
        .put("report", reported == null ? null : report(reported))
        .put("summary", summary(one))
        .put("advice", advice(one));
  }

  /** The other hubs, and whether their observations are here. A cause may name any node, so a limited reader gets none. */
  JsonArray hubs() {
    return new JsonArray(judge.hubs().stream()
        .filter(hub -> !hub.hub().equals(judge.self().hub()))
        .map(hub -> node(hub.hub())
            .put("isCurrent", hub.phase() == HubStanding.Phase.CURRENT)
            .put(
                "problem",
                hub.problem().isEmpty()
                    ? null
                    : scope == null ? hub.problem() : "it does not answer"))
        .toList());
  }

  private JsonObject time(long at) {
    long age = Math.max(0, judge.now() - at);
    return JsonObject.of(
        "time",
        Instant.ofEpochMilli(wallMillis - age).truncatedTo(ChronoUnit.SECONDS).toString(),
        "seconds",
        age / 1_000);
  }

  private JsonObject route(DeviceObservation route) {
    PeerId via = route.route().via();
    return JsonObject.of(
            "kind",
            route.kind() == Kind.CONNECTION
                ? "direct"
                : route.kind() == Kind.CIRCUIT ? "relayed" : "claimed")
        .put("hub", node(route.observer().hub()))
        .put("via", via == null ? null : node(via));
  }

  private JsonObject left(DeviceObservation route) {
    Route ended = route.route();
    return time(route.at())
        .put(
            "reason",
            route.kind() == Kind.CLAIM
                ? EnumNames.of(ended.ending())
                : EnumNames.of(ended.reason()))
        .put("text", ending(route));
  }

  private JsonObject report(DeviceObservation reported) {
    DeviceReport report = (DeviceReport) reported.detail();
    return time(reported.at())
        .put("version", report.version())
        .put("outboxPercent", report.hasOutbox() ? report.outboxPercent() : null)
        .put("outboxBytes", report.hasOutbox() ? report.outboxBytes() : null)
        .put("causes", new JsonArray(report.causes()))
        .put("detail", report.detail());
  }

  private boolean shows(PeerId node) {
    return scope == null || scope.matches(names.apply(node));
  }

  private JsonObject node(PeerId node) {
    String name = names.apply(node);
    return new JsonObject()
        .put("peer", shows(node) ? node.toString() : null)
        .put("name", shows(node) && !name.isEmpty() ? name : null);
  }

  private String named(String kind, @Nullable PeerId node) {
    if (node == null || !shows(node)) {
      return "a " + kind;
    }
    String name = names.apply(node);
    return kind + " " + (name.isEmpty() ? node.brief() : "'" + name + "'");
  }

  private String hubOf(DeviceObservation route) {
    return named("hub", route.observer().hub());
  }

  private String ago(long at) {
    long seconds = Math.max(0, judge.now() - at) / 1_000;
    return (seconds < 120
            ? seconds + " s"
            : seconds < 7_200
                ? seconds / 60 + " min"
                : seconds < 172_800 ? seconds / 3_600 + " h" : seconds / 86_400 + " days")
        + " ago";
  }

  /** It continues a sentence. */
  private String ending(DeviceObservation last) {
    Route route = last.route();
    return switch (route.ending()) {
      case OPEN ->
        hubOf(last) + " stopped or restarted while it had the device, which has not come back";
      case BY_DEVICE ->
        route.reason() == CloseReason.SHUTDOWN
            ? "its node was stopped in order"
            : "it closed its connection to " + hubOf(last) + ", because "
                + route.reason().meaning();
      case BY_HUB ->
        last.isOutdated()
            ? hubOf(last) + " refused it, because it runs 0.5.0 or an earlier release"
            : route.reason() == CloseReason.SILENT
                ? "it stopped answering " + hubOf(last)
                : hubOf(last) + " closed its connection, because "
                    + route.reason().meaning();
      case BROKEN -> "its connection to " + hubOf(last) + " broke without a goodbye";
      case UNRECORDED ->
        "that is the time of its last message, and " + hubOf(last) + " kept no list then";
      case UNCLAIMED -> named("gateway", route.via()) + " no longer has a connection to it";
      case GATEWAY_LOST -> hubOf(last) + " lost its connection to " + named("gateway", route.via());
    };
  }

  /** One or two sentences on the state. */
  String summary(DeviceVerdict one) {
    DeviceObservation route = one.route();
    if (one.seenAt() == DeviceVerdict.NEVER) {
      return "No hub has recorded a node of this member."
          + (one.cause() == Cause.HUB_WITHOUT_LIST
              ? " It may be at a hub that shares no list."
              : "");
    }
    if (route == null) {
      return switch (one.cause()) {
        case OVERDUE ->
          "It was last seen " + ago(one.seenAt()) + ", and has missed its daily report.";
        default ->
          "It was last seen " + ago(one.seenAt())
              + ". No hub has recorded a connection to it, and no gateway has claimed it.";
      };
    }
    PeerId via = route.route().via();
    return switch (one.cause()) {
      case CONNECTED ->
        "It is connected to " + hubOf(route)
            + (via == null
                ? "."
                : ", through " + named(route.kind() == Kind.CLAIM ? "gateway" : "relay", via)
                    + ".");
      case CLAIMED ->
        "It is behind " + named("gateway", via) + ", as that gateway claims. It was last seen "
            + ago(one.seenAt()) + ".";
      case HUB_LOST ->
        "It was at " + hubOf(route) + ", which does not answer or has just restarted.";
      case HUB_WITHOUT_LIST ->
        "It was last seen " + ago(one.seenAt()) + ". It may be at a hub that shares no list.";
      case NO_ROUTE_KNOWN ->
        "It was last seen " + ago(one.seenAt()) + ", but no hub has a route to it.";
      case OVERDUE ->
        "It was last seen " + ago(one.seenAt()) + ", and has missed its daily report.";
      case OUTDATED -> "It was last seen " + ago(one.routeUntil()) + ": " + ending(route) + ".";
      case JUST_LEFT, UNCONFIRMED, ROUTE_ENDED, TEMPORARY, SUSPENDED, NEVER_SEEN ->
        "It left " + ago(one.routeUntil()) + ": " + ending(route) + ".";
    };
  }

  /** What to check; null if nothing is wrong. */
  private @Nullable String advice(DeviceVerdict one) {
    if (one.hasNameConflict()) {
      return "Another enrolled device has this name too, and both have its rights. Remove one by its identity, because the name stands for both."
          + " To remove this one, run 'fencewire member remove " + one.device() + "'.";
    }
    if (one.isOutdated() && one.hasRoute()) {
      return "A hub refuses it, because it runs 0.5.0 or an earlier release, so its messages may not get their copies. Upgrade it to 0.6.0 or later.";
    }
    DeviceObservation last = one.route();
    return switch (one.member().state() == MemberState.SUSPENDED ? Cause.SUSPENDED : one.cause()) {
      case SUSPENDED -> "The owner has suspended it, so no node admits it.";
      case CONNECTED, CLAIMED ->
        one.isOutboxFilling()
            ? "Its outbox is filling, so its messages don't get their copies. Check the health of each hub, and the lag of the groups."
            : one.isDegraded()
                ? "Its health is degraded. Run 'fencewire status' on it for the whole cause."
                : null;
      case JUST_LEFT ->
        "It may be changing to another hub or gateway. Look again in a few seconds.";
      case UNCONFIRMED ->
        "Another hub has not answered since, and may have it. Ask that hub, and check this one's network.";
      case HUB_LOST -> "Check that hub. If the device runs, it connects to another one.";
      case HUB_WITHOUT_LIST -> "Give that hub a directory, and give all hubs the same role.";
      case NO_ROUTE_KNOWN ->
        "If it is behind a gateway, the gateway's role must read all topics on which the device may publish.";
      case OVERDUE -> "Check that it runs, and that its gateway relays for it.";
      case OUTDATED ->
        "Upgrade it to 0.6.0 or later. Until then it gets nothing through the network, and its outbox fills.";
      case TEMPORARY -> "It is not known to keep its identity, so it may have been a command.";
      case NEVER_SEEN ->
        "Check that it has its invitation, and can reach a hub: run 'fencewire doctor' on it.";
      case ROUTE_ENDED ->
        adviceAfter(Objects.requireNonNull(last).route())
            + (judge.knowsAllHubs()
                ? ""
                : " Another hub does not answer, so the device may be connected there.");
    };
  }

  private static String adviceAfter(Route route) {
    return switch (route.ending()) {
      case GATEWAY_LOST -> "Check the gateway and the site's uplink first.";
      case UNCLAIMED ->
        "The site's uplink worked at that time. Check that the device's program runs, and then its power and the LAN.";
      case BROKEN ->
        "Its process was probably killed, or a router has reset the connection. Check that its program runs.";
      case BY_DEVICE ->
        route.reason() == CloseReason.SHUTDOWN
            ? "Start its program again."
            : "Read the device's log.";
      case BY_HUB ->
        route.reason() == CloseReason.SILENT
            ? "Check its power and its network."
            : "Run 'fencewire peer explain' with its identity on that hub.";
      case OPEN, UNRECORDED ->
        "Check that it runs, and that it knows the hubs' present addresses: run 'fencewire doctor' on it.";
    };
  }
}
