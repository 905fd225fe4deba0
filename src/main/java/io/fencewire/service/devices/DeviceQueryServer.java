package io.fencewire.service.devices;

import io.fencewire.bus.FutureLoops;
import io.fencewire.bus.JsonBus;
import io.fencewire.bus.NodeBus;
import io.fencewire.bus.PeerIssuerClient;
import io.fencewire.bus.RuntimeEnvironment;
import io.fencewire.bus.message.RoleAnswer.RoleStats;
import io.fencewire.common.EnumNames;
import io.fencewire.peer.DeviceState;
import io.fencewire.peer.PeerId;
import io.fencewire.policy.Authorizer;
import io.fencewire.policy.EnrolledNode;
import io.fencewire.policy.EnrollerEntry;
import io.fencewire.policy.GrantQuery;
import io.fencewire.policy.MemberPatterns;
import io.fencewire.policy.Policy;
import io.fencewire.policy.PolicyState;
import io.fencewire.policy.Right;
import io.fencewire.protocol.wire.ByteReader;
import io.fencewire.protocol.wire.Bytes;
import io.fencewire.protocol.wire.Issuer;
import io.fencewire.protocol.wire.TopicMessage;
import io.fencewire.protocol.wire.WireLimits;
import io.fencewire.service.devices.DeviceCodec.Pull;
import io.fencewire.service.devices.DeviceObservation.Dismissal;
import io.fencewire.service.devices.DeviceObservation.Kind;
import io.fencewire.service.devices.DeviceObservation.Route;
import io.fencewire.service.devices.DeviceVerdict.Cause;
import io.fencewire.storage.journal.DiskJournal;
import io.vertx.core.Future;
import io.vertx.core.Vertx;
import io.vertx.core.buffer.Buffer;
import io.vertx.core.json.JsonObject;
import java.util.HashMap;
import java.util.HashSet;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Optional;
import java.util.Set;
import java.util.function.BiFunction;
import java.util.function.Function;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/** Answers the requests about a hub's device list: those of its own applications, of devices and of other hubs. To be used on one context. */
final class DeviceQueryServer {
  /** A role that names this topic among its requests may read the list. No wildcard grants it. */
  static final String READ_RIGHT = "fencewire.devices";

  /** What a reply has besides its devices fits into the rest. */
  private static final int PEER_PAGE_BYTES = WireLimits.PRIVATE_BODY_MAX - 16 * 1024;

  private static final int LOCAL_PAGE_BYTES = JsonBus.BYTES_MAX - 32 * 1024;

  /** The limit of queries that read all rows, running or waiting. They run one at a time. */
  private static final int SCANS_MAX = 16;

  private static final long REFRESH_MILLIS = 500;
  private static final long STATS_MILLIS = 5_000;

  private final Vertx vertx;
  private final NodeBus bus;
  private final PeerIssuerClient issuers;
  private final DeviceListService list;
  private final MemberLocator locator;
  private final MessageTraceService traces;
  private Future<?> lastScan = Future.succeededFuture();
  private int scans;
  private @Nullable Future<RoleStats> stats;
  private long statsAt;

  DeviceQueryServer(Vertx vertx, HubFinder finder, DeviceListService list, DiskJournal journal) {
    this.vertx = vertx;
    this.bus = finder.bus();
    this.issuers = new PeerIssuerClient(bus, finder.network()::request);
    this.list = list;
    this.locator = new MemberLocator(vertx, list, judge -> formatter(judge, null, this::nameOf));
    this.traces = new MessageTraceService(
        vertx,
        finder.network(),
        bus,
        journal,
        list.sync(),
        list.registry().self().hub(),
        this::nameOf,
        this::describe);
  }

  /** Answers a peer, or with a {@code jvm} another JVM of this hub. */
  Future<Buffer> answer(PeerId from, String jvm, Buffer request) {
    ByteReader in = ByteReader.of(Bytes.wrap(request.getBytes()));
    return FutureLoops.decode(() -> in.u8("kind")).compose(kind -> switch (kind) {
      case DeviceCodec.REPORT ->
        FutureLoops.decode(() -> DeviceReport.decode(in))
            .compose(report -> issuers.issuerOf(from).map(issuer -> {
              list.reported(from, issuer.orElse(null), report);
              return Buffer.buffer();
            }));
      case DeviceCodec.PULL ->
        FutureLoops.decode(() -> DeviceCodec.decodePull(in))
            .compose(pull -> isHub(from, jvm)
                .compose(isHub -> isHub
                    ? page(new DeviceSync.Source(from, jvm), pull)
                    : Future.succeededFuture(Buffer.buffer())));
      case DeviceCodec.QUERY ->
        isHub(from, jvm)
            .compose(isHub ->
                answerPeer(from, isHub, request.getBuffer(1, request.length()).toJsonObject()))
            .otherwise(DeviceQueryServer::error)
            .map(JsonObject::toBuffer);
      case GrantQuery.KIND ->
        FutureLoops.decode(() -> GrantQuery.decode(Bytes.wrap(request.getBytes())))
            .compose(query -> grants(from, query));
      default -> Future.failedFuture("a request about devices of kind " + kind + " is unknown");
    });
  }

  private Future<Buffer> grants(PeerId from, GrantQuery query) {
    return issuers.isOwner(from).compose(isOwner -> {
      Policy policy = list.judge().policy().policy();
      EnrollerEntry enroller = policy == null ? null : policy.enroller(query.enroller());
      if (enroller == null || !isOwner) {
        return Future.failedFuture(
            "only the owner may list grants, and only of an enroller in this hub's policy");
      }
      return FutureLoops.awaitAtMost(vertx, list.refresh(), REFRESH_MILLIS)
          .compose(waited -> scan((judge, rows) ->
              Buffer.buffer(query.answer(enroller, grantsIn(rows)).toArray())));
    });
  }

  private static Stream<EnrolledNode> grantsIn(List<List<DeviceObservation>> rows) {
    return rows.stream()
        .flatMap(List::stream)
        .flatMap(one -> Stream.ofNullable(one.issuer())
            .filter(Issuer::isNamed)
            .map(grant -> new EnrolledNode(one.device(), grant)));
  }

  /** The highest serial of an enroller that the list has. */
  private Future<JsonObject> lastGrant(PeerId enroller) {
    return scan((judge, rows) -> {
      Set<Long> serials = new HashSet<>();
      List<EnrolledNode> nodes = grantsIn(rows)
          .filter(node -> node.grant().key().equals(enroller))
          .distinct()
          .toList();
      return JsonObject.of(
          "serial",
              nodes.stream().mapToLong(node -> node.grant().serial()).max().orElse(0),
          "repeated",
              nodes.stream()
                  .mapToLong(node -> node.grant().serial())
                  .filter(serial -> !serials.add(serial))
                  .findFirst()
                  .orElse(0),
          "isComplete", judge.hasWholeList());
    });
  }

  /** A hub that has just connected may not be among the known ones yet. */
  private Future<Boolean> isHub(PeerId peer, String jvm) {
    return !jvm.isEmpty() || list.sync().isHub(peer)
        ? Future.succeededFuture(true)
        : list.findHubs().map(found -> list.sync().isHub(peer));
  }

  private Future<Buffer> page(DeviceSync.Source asker, Pull pull) {
    list.sync().asked(asker, pull);
    return (pull.isUrgent() ? list.refresh() : Future.succeededFuture())
        .map(refreshed ->
            Buffer.buffer(DeviceCodec.encode(list.registry().answer(pull), list.now())));
  }

  private Future<JsonObject> answerPeer(PeerId from, boolean isHub, JsonObject query) {
    String verb = query.getString("do");
    if (isHub && traces.isStep(verb)) {
      return traces.step(query);
    }
    return (from.equals(list.registry().self().hub())
            ? Future.succeededFuture(Optional.<Issuer>empty())
            : issuers.issuerOf(from))
        .compose(issuer -> {
          Authorizer policy = list.judge().policy();
          String denial = switch (verb) {
            // Each role may request the internal topics, so they would reveal every member.
            case "locate" ->
              TopicMessage.isInternal(query.getString("topic"))
                  ? "no member is looked up for an internal topic"
                  : policy.denial(
                      from, issuer.orElse(null), Right.REQUEST, query.getString("topic"));
            case "lastGrant", "holders" -> {
              EnrollerEntry enroller = policy.policy() == null
                  ? null
                  : policy.policy().enroller(PeerId.parse(query.getString("enroller")));
              yield enroller == null
                  ? "this hub's policy lacks that enroller"
                  : policy.denial(from, issuer.orElse(null), Right.HANDLE, enroller.topic());
            }
            case "devices" ->
              isHub
                  ? null
                  : policy.explicitDenial(
                      from, issuer.orElse(null), READ_RIGHT, "read the device list");
            default -> "only a hub may ask for '" + verb + "'";
          };
          return denial != null
              ? Future.succeededFuture(JsonObject.of("error", denial, "isDenied", true))
              : execute(query, PEER_PAGE_BYTES);
        });
  }

  /** Answers an application of this node. */
  Future<JsonObject> execute(JsonObject query) {
    return execute(query, LOCAL_PAGE_BYTES);
  }

  private Future<JsonObject> execute(JsonObject query, int bytesMax) {
    return switch (query.getString("do")) {
      case "devices" -> devices(new DeviceSelector(query), bytesMax);
      case "lastGrant" -> lastGrant(PeerId.parse(query.getString("enroller")));
      case "holders" ->
        locator.holders(
            PeerId.parse(query.getString("enroller")),
            query.getJsonArray("members").stream().map(String.class::cast).toList(),
            query.getBoolean("replaces"),
            query.containsKey("device") ? PeerId.parse(query.getString("device")) : null);
      case "dismiss" -> Future.succeededFuture(dismiss(query.getString("device")));
      case "locate" -> locator.locate(query.getString("member"), query.getString("topic"));
      default -> traces.trace(query);
    };
  }

  /** The reply to a query that has failed. */
  static JsonObject error(Throwable problem) {
    return JsonObject.of(
        "error",
        String.valueOf(problem.getMessage()),
        "isArgument",
        problem instanceof IllegalArgumentException);
  }

  private Future<JsonObject> devices(DeviceSelector selector, int bytesMax) {
    return FutureLoops.awaitAtMost(vertx, list.refresh(), REFRESH_MILLIS)
        .compose(waited -> scan((judge, rows) -> {
          List<DeviceVerdict> all = judge.list(rows);
          return selector.page(
              all, formatter(judge, selector.scope(), namesIn(judge, rows)), bytesMax);
        }));
  }

  /** The dashboard asks each second, so a result is reused for a moment. */
  Future<RoleStats> stats() {
    if (stats == null
        || stats.failed()
        || (stats.isComplete() && list.now() - statsAt >= STATS_MILLIS)) {
      statsAt = list.now();
      stats = count();
    }
    return stats;
  }

  private Future<RoleStats> count() {
    return scan((judge, rows) -> DeviceSelector.counts(judge.list(rows))).map(counts -> {
      Map<String, Long> gauges = new LinkedHashMap<>();
      counts.forEach((name, count) -> gauges.put(
          Stream.of(DeviceState.values()).map(EnumNames::of).anyMatch(name::equals)
              ? "listed." + name
              : name,
          count));
      return new RoleStats(gauges, Map.of("evicted", list.evicted()));
    });
  }

  /** The devices that were last connected to this hub, and how many milliseconds ago they left. */
  Future<Map<PeerId, Long>> formerPeers() {
    PeerId self = list.registry().self().hub();
    return scan((judge, rows) -> {
      Map<PeerId, Long> former = new LinkedHashMap<>();
      for (DeviceVerdict one : judge.list(rows)) {
        DeviceObservation last = one.route();
        if (one.isLasting()
            && !one.hasRoute()
            && one.cause() != Cause.HUB_LOST
            && last != null
            && last.kind() == Kind.CONNECTION
            && last.observer().hub().equals(self)) {
          former.put(one.device(), judge.now() - one.routeUntil());
        }
      }
      return former;
    });
  }

  private <T> Future<T> scan(BiFunction<DeviceJudge, List<List<DeviceObservation>>, T> work) {
    if (scans >= SCANS_MAX) {
      return Future.failedFuture(new IllegalStateException(
          SCANS_MAX + " queries of the device list are waiting, which is the limit; retry later"));
    }
    scans++;
    Future<T> result = lastScan.transform(earlier -> list.onAllRows(work)).andThen(end -> scans--);
    lastScan = result.mapEmpty();
    return result;
  }

  private JsonObject dismiss(String identity) {
    PeerId device = PeerId.parse(identity);
    List<DeviceObservation> row = list.registry().row(device);
    DeviceJudge judge = list.judge();
    DeviceVerdict verdict = row.isEmpty() ? null : judge.judge(row);
    if (verdict == null || !judge.isListed(row, verdict)) {
      return JsonObject.of("isDismissed", false);
    }
    if (verdict.hasRoute()) {
      throw new IllegalArgumentException(
          "can't dismiss " + device.brief() + ", because it has a route to a hub");
    }
    list.registry().observe(device, Kind.DISMISSAL, verdict.issuer(), judge.now(), new Dismissal());
    return JsonObject.of("isDismissed", true);
  }

  private DeviceFormatter formatter(
      DeviceJudge judge, @Nullable MemberPatterns scope, Function<PeerId, String> names) {
    return new DeviceFormatter(
        judge, RuntimeEnvironment.of(vertx).wallMillis().getAsLong(), names, scope);
  }

  /** The row of a message's author; null if it has none. */
  private @Nullable JsonObject describe(PeerId device) {
    List<DeviceObservation> row = list.registry().row(device);
    DeviceJudge judge = list.judge();
    return row.isEmpty()
        ? null
        : formatter(judge, null, this::nameOf).json(locator.judgeAmongItsName(judge, row));
  }

  private String nameOf(PeerId node) {
    PolicyState state = bus.policy();
    return state == null ? "" : nameOf(state, node, list.registry().row(node));
  }

  /** The same for a worker thread, which must not touch the registry. Only hubs and gateways are named. */
  private Function<PeerId, String> namesIn(DeviceJudge judge, List<List<DeviceObservation>> rows) {
    PolicyState state = bus.policy();
    Set<PeerId> named = new HashSet<>();
    judge.hubs().forEach(hub -> named.add(hub.hub()));
    for (List<DeviceObservation> row : rows) {
      for (DeviceObservation one : row) {
        if (one.detail() instanceof Route route) {
          named.add(one.observer().hub());
          named.add(Objects.requireNonNullElse(route.via(), one.observer().hub()));
        }
      }
    }
    Map<PeerId, List<DeviceObservation>> byNode = new HashMap<>();
    rows.stream()
        .filter(row -> named.contains(row.get(0).device()))
        .forEach(row -> byNode.put(row.get(0).device(), row));
    return node -> state == null ? "" : nameOf(state, node, byNode.getOrDefault(node, List.of()));
  }

  private static String nameOf(PolicyState state, PeerId node, List<DeviceObservation> row) {
    Issuer issuer = state.issuerOf(node);
    return state
        .current()
        .member(
            node,
            issuer != null || row.isEmpty() ? issuer : row.get(row.size() - 1).issuer())
        .name();
  }
}
