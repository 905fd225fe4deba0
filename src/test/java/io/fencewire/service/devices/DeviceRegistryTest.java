package io.fencewire.service.devices;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatCode;

import io.fencewire.api.DeviceQuery;
import io.fencewire.bus.message.RuleStatus;
import io.fencewire.common.EnumNames;
import io.fencewire.peer.CloseReason;
import io.fencewire.peer.DeviceState;
import io.fencewire.peer.LogId;
import io.fencewire.peer.MessageId;
import io.fencewire.peer.PeerId;
import io.fencewire.peer.RoleRights;
import io.fencewire.policy.Authorizer;
import io.fencewire.policy.MemberCertificate;
import io.fencewire.policy.MemberNode;
import io.fencewire.policy.PolicyEditor;
import io.fencewire.policy.PolicyState;
import io.fencewire.policy.PolicyVersion;
import io.fencewire.policy.PrivateNetwork;
import io.fencewire.protocol.identity.Ed25519Identity;
import io.fencewire.protocol.identity.SigningIdentity;
import io.fencewire.protocol.wire.ByteReader;
import io.fencewire.protocol.wire.Bytes;
import io.fencewire.protocol.wire.Issuer;
import io.fencewire.protocol.wire.WireException;
import io.fencewire.service.devices.DeviceCodec.Page;
import io.fencewire.service.devices.DeviceCodec.Pull;
import io.fencewire.service.devices.DeviceObservation.Ending;
import io.fencewire.service.devices.DeviceObservation.Kind;
import io.fencewire.service.devices.DeviceObservation.Observer;
import io.fencewire.service.devices.DeviceObservation.Route;
import io.fencewire.service.devices.HubStanding.Phase;
import io.fencewire.storage.file.DirectoryGuard;
import io.fencewire.storage.file.StorageDirectory;
import io.vertx.core.json.JsonArray;
import io.vertx.core.json.JsonObject;
import java.io.IOException;
import java.nio.ByteBuffer;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Random;
import java.util.function.UnaryOperator;
import java.util.stream.Collectors;
import java.util.stream.IntStream;
import java.util.stream.Stream;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.EnumSource;

/** The observations of devices: their copies between hubs, their file, their limit, and what they mean. */
class DeviceRegistryTest {
  private static final long HOUR = 3_600_000;
  private static final PeerId DEVICE = id(100);
  private static final PeerId GATEWAY = id(101);
  private static final DeviceReport LASTING = DeviceReport.of(true, "0.6.0", List.of(), Map.of());
  private static final Route OPEN = Route.open(null, false, false);
  private static final Route CLOSED = OPEN.ended(Ending.BY_DEVICE, CloseReason.SHUTDOWN);

  private final DeviceRegistry hub = registry(1);

  @TempDir
  private Path folder;

  static PeerId id(int number) {
    return PeerId.of(ByteBuffer.allocate(PeerId.SIZE).putInt(number).array());
  }

  static DeviceRegistry registry(int number) {
    return new DeviceRegistry(new Observer(id(number), number), 262_144);
  }

  /** Copies all changes, over a link on which a request and its reply each take so long. */
  private static void pull(DeviceRegistry to, DeviceRegistry from, long now, long latency)
      throws WireException {
    for (boolean isLast = false; !isLast; ) {
      long epoch = from.self().epoch();
      Page sent = from.answer(
          new Pull(to.self().epoch(), to.version(), false, Map.of(epoch, to.cursor(epoch))));
      to.merge(DeviceCodec.decodePage(
          ByteReader.of(Bytes.wrap(DeviceCodec.encode(sent, now + latency))), now));
      isLast = sent.isLast();
    }
  }

  private static DeviceJudge judge(DeviceRegistry registry, long now, HubStanding... others) {
    return new DeviceJudge(
        registry.self(),
        -HOUR,
        List.of(others),
        registry.aliveTimes(),
        Authorizer.OPEN,
        List.of(),
        now);
  }

  private static DeviceVerdict verdict(DeviceRegistry registry, long now, HubStanding... others) {
    return judge(registry, now, others).judge(registry.row(DEVICE));
  }

  private static HubStanding standing(int number, Phase phase) {
    return new HubStanding(id(number), phase, number, -HOUR, Long.MAX_VALUE, "");
  }

  @Test
  void echoesBetweenThreeHubsEndAndMakeNoSightingYounger() throws WireException {
    List<DeviceRegistry> hubs = List.of(hub, registry(2), registry(3));
    for (int i = 0; i < 3; i++) {
      hubs.get(i).observe(DEVICE, Kind.REPORT, null, 1_000 + i, LASTING);
    }
    long versions = 0;
    for (int round = 1; round <= 20; round++) {
      for (DeviceRegistry to : hubs) {
        for (DeviceRegistry from : hubs) {
          if (!to.equals(from)) {
            pull(to, from, round * 10_000L, 700);
          }
        }
      }
      long sum = hubs.stream().mapToLong(DeviceRegistry::version).sum();
      assertThat(round < 3 || sum == versions)
          .as("round %d changes nothing", round)
          .isTrue();
      versions = sum;
    }
    assertThat(hubs)
        .allSatisfy(one -> assertThat(verdict(one, HOUR).seenAt()).isBetween(0L, 1_002L));
  }

  @ParameterizedTest
  @EnumSource(names = {"CLAIM", "CIRCUIT"})
  void aRefusedDeviceIsAProblemBesideAnotherRouteUntilItReports(Kind kind) {
    hub.observe(DEVICE, kind, null, 1_000, Route.open(GATEWAY, false, false));
    hub.observe(
        DEVICE,
        Kind.CONNECTION,
        null,
        2_000,
        OPEN.ended(Ending.BY_HUB, CloseReason.OUTDATED_VERSION));

    DeviceVerdict refused = verdict(hub, 3_000);
    assertThat(refused.hasRoute()).isTrue();
    assertThat(refused.isUrgent()).isTrue();
    assertThat(new DeviceFormatter(judge(hub, 3_000), 0, PeerId::brief, null)
            .json(refused)
            .getString("advice"))
        .contains("refuses it", "Upgrade it to 0.6.0");

    hub.observe(DEVICE, Kind.REPORT, null, 4_000, LASTING);
    assertThat(verdict(hub, 5_000).isUrgent()).isFalse();
  }

  @Test
  void aThirdHubsOldCopyDoesNotReopenAClosedConnection() throws WireException {
    DeviceRegistry other = registry(2);
    DeviceRegistry third = registry(3);
    other.observe(DEVICE, Kind.CONNECTION, null, 0, OPEN);
    pull(third, other, 10, 0);
    other.observe(DEVICE, Kind.CONNECTION, null, 20, CLOSED);
    pull(hub, other, 30, 0);
    hub.observe(DEVICE, Kind.CONNECTION, null, 40, CLOSED);
    hub.observe(DEVICE, Kind.REPORT, null, 40, LASTING);
    pull(hub, third, 50, 0);
    assertThat(verdict(hub, HOUR, standing(2, Phase.CURRENT)).state())
        .isEqualTo(DeviceState.SILENT);
  }

  @Test
  void aConnectionAtAnotherHubCountsOnlyWhileThatHubAnswers() throws WireException {
    DeviceRegistry other = registry(2);
    other.observe(DEVICE, Kind.CONNECTION, null, 0, OPEN);
    other.observe(DEVICE, Kind.REPORT, null, 0, LASTING);
    pull(hub, other, 10, 0);
    hub.alive(2, HOUR);
    assertThat(verdict(hub, 2 * HOUR, standing(2, Phase.CURRENT)).state())
        .isEqualTo(DeviceState.ONLINE);
    DeviceVerdict lost = verdict(hub, 2 * HOUR, standing(2, Phase.UNREACHABLE));
    assertThat(lost.state()).isEqualTo(DeviceState.UNKNOWN);
    assertThat(lost.seenAt()).isEqualTo(HOUR);
    assertThat(verdict(hub, 2 * HOUR, new HubStanding(id(2), Phase.CURRENT, 7, HOUR, 0, ""))
            .state())
        .as("after its restart")
        .isEqualTo(DeviceState.SILENT);
  }

  @Test
  void aClaimMakesNoRowAndNoSightingAndCannotHideAMissedReport() {
    RouteObserver routes = new RouteObserver(hub, 60_000);
    routes.announced(Map.of(GATEWAY, List.of(DEVICE)));
    routes.checkClaims(Authorizer.OPEN, 0);
    assertThat(hub.size()).isZero();
    hub.observe(DEVICE, Kind.REPORT, null, 5, LASTING);
    routes.checkClaims(Authorizer.OPEN, HOUR);
    assertThat(verdict(hub, 25 * HOUR).state()).isEqualTo(DeviceState.BEHIND_GATEWAY);
    assertThat(verdict(hub, 25 * HOUR).seenAt()).isEqualTo(5);
    assertThat(verdict(hub, 27 * HOUR).state()).isEqualTo(DeviceState.SILENT);
  }

  @Test
  void aClaimCountsOnlyIfTheGatewaysRoleReadsTheDevicesTopics() {
    PolicyState state = stateWith(first -> first
        .upgrade(List.of())
        .setRole(new RoleRights("station", List.of("orders/{name}"), List.of(), List.of()))
        .setRole(new RoleRights("north", List.of(), List.of(), List.of()))
        .setReads("north", List.of("orders/north-*"))
        .add(GATEWAY, false, "gateway", "north")
        .add(DEVICE, false, "north-1", "station")
        .add(id(102), false, "south-1", "station"));
    RouteObserver routes = new RouteObserver(hub, 60_000);
    Stream.of(DEVICE, id(102))
        .forEach(device -> hub.observe(device, Kind.REPORT, null, 0, LASTING));
    routes.announced(Map.of(GATEWAY, List.of(DEVICE, id(102))));
    routes.checkClaims(state.current(), 10);
    assertThat(hub.own(DEVICE, Kind.CLAIM)).isNotNull();
    assertThat(hub.own(id(102), Kind.CLAIM)).isNull();
  }

  @Test
  void aNodeWithANewIdentityAtEachStartIsNeverSilentAndExpires() {
    hub.observe(DEVICE, Kind.CONNECTION, null, 0, CLOSED);
    hub.observeMessage(DEVICE, null, 0, "orders");
    assertThat(verdict(hub, HOUR).state()).isEqualTo(DeviceState.LEFT);
    assertThat(judge(hub, 23 * HOUR).sweep(hub.snapshot().rows(), 10).expired()).isEmpty();
    assertThat(judge(hub, 25 * HOUR).sweep(hub.snapshot().rows(), 10).expired()).hasSize(1);
    hub.observe(DEVICE, Kind.REPORT, null, 0, LASTING);
    assertThat(judge(hub, 9_000 * HOUR).sweep(hub.snapshot().rows(), 10).expired())
        .isEmpty();
  }

  @Test
  void aLateBatchCountsForTheTimeOfItsPublish() {
    hub.observeMessage(DEVICE, null, 5_000, "new");
    hub.observeMessage(DEVICE, null, 1_000, "old");
    assertThat(verdict(hub, HOUR).seenAt()).isEqualTo(5_000);
  }

  @Test
  void atTheLimitTheNodesOfASharedInvitationAreEvictedFirst() {
    hub.observe(DEVICE, Kind.REPORT, Issuer.of(id(50)), 0, LASTING);
    IntStream.range(1_000, 1_100)
        .forEach(node -> hub.observe(id(node), Kind.REPORT, Issuer.of(id(51)), node, LASTING));
    List<List<DeviceObservation>> evicted =
        judge(hub, HOUR).sweep(hub.snapshot().rows(), 64).evicted();
    assertThat(evicted).hasSize(39).noneMatch(row -> row.get(0).device().equals(DEVICE));
  }

  @Test
  void theFileRestoresAgesAndOnlyTheDowntimeComesFromTheWallClock() throws IOException {
    try (StorageDirectory disk = StorageDirectory.folder(folder)) {
      DirectoryGuard guard = DirectoryGuard.withoutClocks(disk);
      DeviceFile file = new DeviceFile(disk, guard);
      hub.observe(DEVICE, Kind.REPORT, null, 1_000, LASTING);
      file.replace(hub.snapshot(), new DeviceFile.Reading(2_000, 0));
      long saved = hub.version();
      hub.observe(DEVICE, Kind.CONNECTION, null, 1_000, OPEN);
      // The wall clock has been set meanwhile.
      file.append(
          hub.changesAfter(saved), Map.of(1L, 9_000L), new DeviceFile.Reading(9_000, 500 * HOUR));

      DeviceRegistry restarted = new DeviceRegistry(new Observer(id(1), 77), 10);
      long now = new DeviceFile(disk, guard).load(restarted, 501 * HOUR);
      assertThat(now - verdict(restarted, now).seenAt()).isEqualTo(HOUR);
      assertThat(verdict(restarted, now).state()).isEqualTo(DeviceState.SILENT);
      assertThat(new DeviceFile(disk, guard).load(registry(5), 0))
          .as("with a clock that has gone back")
          .isEqualTo(9_000);
    }
  }

  @Test
  void aReportFitsItsLimitWhateverItsTexts() throws WireException {
    DeviceReport report = DeviceReport.of(
        true,
        "v".repeat(99),
        List.of(new RuleStatus("storage.outbox", 140, 9, true, List.of(), 0)),
        IntStream.range(0, 30)
            .boxed()
            .collect(Collectors.toMap(i -> "cause" + i, i -> "😀é".repeat(90))));
    byte[] encoded = DeviceCodec.encode(report);
    assertThat(encoded.length).isLessThanOrEqualTo(DeviceReport.BYTES_MAX);
    assertThat(DeviceReport.decode(new ByteReader(encoded, 1, encoded.length))).isEqualTo(report);
    assertThat(report.outboxPercent()).isEqualTo(100);
  }

  @Test
  void aDeviceReportsAfterConnectingDailyAndWithNewsButAtMostOnceAMinute() {
    ReportSchedule schedule = new ReportSchedule();
    DeviceReport degraded = DeviceReport.of(true, "0.6.0", List.of(), Map.of("disk", "full"));
    assertThat(schedule.isDue(LASTING, 0)).isTrue();
    schedule.sent(LASTING, 0);
    assertThat(schedule.isDue(degraded, 59_999)).isFalse();
    assertThat(schedule.isDue(degraded, 60_000)).isTrue();
    assertThat(schedule.isDue(LASTING, 23 * HOUR)).isFalse();
    assertThat(schedule.isDue(LASTING, 24 * HOUR)).isTrue();
    schedule.connected();
    assertThat(schedule.isDue(LASTING, 30_000)).isFalse();
    assertThat(schedule.isDue(LASTING, 60_000)).isTrue();
  }

  @ParameterizedTest
  @EnumSource(DeviceQuery.Order.class)
  void pagesInEachOrderHaveEachDeviceOnce(DeviceQuery.Order order) {
    IntStream.range(1_000, 1_250)
        .forEach(node -> hub.observe(
            id(node),
            Kind.REPORT,
            null,
            node % 7,
            new DeviceReport(true, "v" + node % 3, node % 101, 0, List.of(), "")));
    DeviceJudge judge = judge(hub, HOUR);
    List<String> seen = new ArrayList<>();
    JsonObject query = JsonObject.of(
        "sort", EnumNames.of(order), "descending", order == DeviceQuery.Order.NAME, "most", 100);
    for (boolean isAll = false; !isAll; ) {
      JsonObject page = new DeviceSelector(query)
          .page(
              judge.list(hub.snapshot().rows()),
              new DeviceFormatter(judge, 0, node -> "", null),
              30_000);
      page.getJsonArray("devices").forEach(device -> {
        seen.add(((JsonObject) device).getString("peer"));
        query.put("after", ((JsonObject) device).getString("cursor"));
      });
      isAll = page.getBoolean("isAll");
    }
    assertThat(seen).hasSize(250).doesNotHaveDuplicates();
  }

  @Test
  void aDamagedPageIsRefusedOrCanBeMergedAndSentOn() {
    long seed = new Random().nextLong();
    Random random = new Random(seed);
    hub.observe(DEVICE, Kind.REPORT, Issuer.of(id(9)), 0, LASTING);
    hub.observe(DEVICE, Kind.CLAIM, null, 0, Route.open(GATEWAY, false, false));
    hub.observeMessage(id(3), null, 0, "orders");
    Pull all = new Pull(9, 0, false, Map.of());
    byte[] intact = DeviceCodec.encode(hub.answer(all), 10);
    int refused = 0;
    for (int round = 0; round < 5_000; round++) {
      byte[] damaged = intact.clone();
      damaged[random.nextInt(damaged.length)] = (byte) random.nextInt();
      DeviceRegistry other = registry(2);
      try {
        other.merge(DeviceCodec.decodePage(ByteReader.of(Bytes.wrap(damaged)), 10));
      } catch (WireException expected) {
        refused++;
      }
      assertThatCode(() -> {
            DeviceJudge judge = judge(other, HOUR);
            new DeviceSelector(JsonObject.of("most", 10))
                .page(
                    judge.list(other.snapshot().rows()),
                    new DeviceFormatter(judge, 0, node -> "", null),
                    30_000);
            DeviceCodec.decodePage(
                ByteReader.of(Bytes.wrap(DeviceCodec.encode(other.answer(all), 20))), 20);
          })
          .as("seed %d, round %d", seed, round)
          .doesNotThrowAnyException();
    }
    assertThat(refused).isPositive();
  }

  @Test
  void theLatestRowOfAMemberDoesNotExpire() {
    PolicyState state = stateWith(first -> first.add(id(50), true, "till", "member"));
    hub.observeMessage(id(102), Issuer.of(id(50)), 0, "orders");
    hub.observeMessage(DEVICE, Issuer.of(id(50)), HOUR, "orders");

    DeviceJudge judge =
        new DeviceJudge(hub.self(), 0, List.of(), Map.of(), state.current(), List.of(), 100 * HOUR);
    assertThat(judge.sweep(hub.snapshot().rows(), 10).expired()).containsExactly(hub.row(id(102)));
  }

  @Test
  void aJvmThatDoesNotAnswerMakesItsHubsCopyUnknown() {
    String id = new MessageId(new LogId(DEVICE, 1), 1).toString();
    List<TraceJudge.HubAnswer> jvms = Stream.of(
            JsonObject.of("messages", JsonArray.of(JsonObject.of("id", id, "copy", "missing"))),
            JsonObject.of("error", "it did not answer"))
        .map(reply -> new TraceJudge.HubAnswer(id(1), reply))
        .toList();

    JsonObject trace =
        new TraceJudge(node -> "", node -> null).combine(List.of(id), List.of(), jvms);
    assertThat(trace
            .getJsonArray("messages")
            .getJsonObject(0)
            .getJsonArray("hubs")
            .getJsonObject(0)
            .getString("state"))
        .isEqualTo("unknown");
  }

  /** The policy state of the hub, in a network whose first policy has this change. */
  private static PolicyState stateWith(UnaryOperator<PolicyEditor> change) {
    SigningIdentity root = Ed25519Identity.fromSeed(id(7).toBytes());
    SigningIdentity owner = Ed25519Identity.fromSeed(id(8).toBytes());
    PrivateNetwork network = new PrivateNetwork("sites", root.peerId());
    PolicyState state = new PolicyState(
        network,
        new MemberNode(id(1), MemberCertificate.NONE, true),
        PolicyVersion.NONE,
        root::verify);
    state.adopt(
        change.apply(PolicyEditor.first(network, root, owner.peerId())).sign(owner), List.of());
    return state;
  }
}
