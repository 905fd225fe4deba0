package io.fencewire.released;

import static io.fencewire.PrivateNetworkFixture.await;
import static io.fencewire.PrivateNetworkFixture.replay;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;
import static org.assertj.core.api.Assertions.tuple;

import io.fencewire.FencewireOptions;
import io.fencewire.LoggedWarnings;
import io.fencewire.MemoryStreams;
import io.fencewire.NetworkOwner;
import io.fencewire.Node;
import io.fencewire.Preset;
import io.fencewire.api.DeviceQuery;
import io.fencewire.api.DeviceStatus;
import io.fencewire.api.EnrolledDevice;
import io.fencewire.api.FilePublishOptions;
import io.fencewire.api.FileStatus;
import io.fencewire.api.FileStatus.State;
import io.fencewire.api.Key;
import io.fencewire.api.Latest;
import io.fencewire.api.NotReplicatedException;
import io.fencewire.api.OwnerOptions;
import io.fencewire.api.PublishOptions;
import io.fencewire.app.check.FileFinding;
import io.fencewire.app.check.TreeCheck;
import io.fencewire.bus.PolicyRegistry;
import io.fencewire.mqtt.MqttBridge;
import io.fencewire.mqtt.MqttBridgeOptions;
import io.fencewire.options.NodeSettings;
import io.fencewire.peer.MemberState;
import io.fencewire.peer.MemberStatus;
import io.fencewire.peer.MessageId;
import io.netty.handler.codec.mqtt.MqttQoS;
import io.vertx.core.buffer.Buffer;
import io.vertx.core.json.JsonArray;
import io.vertx.core.json.JsonObject;
import io.vertx.mqtt.MqttEndpoint;
import io.vertx.mqtt.MqttServer;
import java.io.IOException;
import java.nio.file.Files;
import java.time.Duration;
import java.util.List;
import java.util.Objects;
import java.util.Optional;
import java.util.concurrent.BlockingQueue;
import java.util.concurrent.LinkedBlockingQueue;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

/**
 * The directories of the sixth release open whole, and each format that it has added has its effect. The README of the
 * files says what each one holds. {@code StatusCommandTest} reads the hub's {@code admin.address}.
 */
@Tag("slow")
class SixthFolderTest extends FolderFixture {
  private static final MessageId STOLEN_ORDER = MessageId.parse(
      "f913ff6a5c0cdae8fc4c0e920b1f25e2b49798ccb1f4eac2b8c0754539323bf1.b280000000d7d1e4.1");

  SixthFolderTest() {
    super("sixth", "hub/admin.token");
  }

  @Test
  void noFileIsTakenForDamaged() throws IOException {
    assertThat(new TreeCheck(folder).run(bytes -> {}))
        .filteredOn(finding -> finding.severity() != FileFinding.Severity.NOTE)
        .isNotEmpty()
        .allMatch(finding -> finding.file().toString().contains("camera"))
        .allMatch(finding -> finding.severity() == FileFinding.Severity.SET_ASIDE);
    try (LoggedWarnings warnings = new LoggedWarnings()) {
      for (Node node :
          List.of(startHub("billing", "orders/*"), startDevice("anna"), startDevice("oslo"))) {
        assertThat(await(node.health()).causes()).doesNotContainKeys("damage", "disk");
        await(node.close());
      }
      assertThat(warnings.lines()).noneMatch(line -> line.contains(folder.toString()));
    }
  }

  @Test
  void theDefaultConfigurationIsAccepted() throws IOException {
    JsonObject file = new JsonObject(text("configuration.json"));

    assertThat(NodeSettings.read(file).toJson().getJsonObject("listen"))
        .isEqualTo(file.getJsonObject("listen"));
  }

  @Test
  void aDeviceKnowsWhatIsCopiedAndHandledWithoutAHub() {
    Node anna = startDevice("anna");

    assertThat(await(anna.network().files()))
        .extracting(file -> file.reference().name(), FileStatus::state, FileStatus::copies)
        .containsExactlyInAnyOrder(
            tuple("monday.log", State.STORED, 1), tuple("tuesday.log", State.STORED, 0));
    assertThat(waits(openAdmin(anna), "storage.outbox")).containsExactly("copy logs 1");
    // There is only one hub, so a second copy is needless only because the group has handled it.
    await(anna.network().topic("orders/paid").flush(withTimeout().setMinCopies(2)));
  }

  @Test
  void theOutboxDeliversItsFile() throws IOException {
    Node hub = startHub();
    Node anna = startDevice("anna", hub);

    await(anna.network().files("logs").flush(withTimeout()));
    await(anna.close());
    assertThat(fetch(hub, "tuesday.log")).isEqualTo(content("tuesday.log", 2_500));
  }

  @Test
  void theLedgerHasTheFileThatAnEarlierReleaseHasLost() throws IOException {
    deleteMessages("camera", "blobs[.]state");
    Node camera = start(options("camera", Preset.DEVICE).set("storage.outbox", false));

    assertThatThrownBy(() -> await(camera.network().files("clips").flush(withoutWait())))
        .isInstanceOf(NotReplicatedException.class)
        .hasMessageContaining("the content of 1 files was deleted");
  }

  @Test
  void anEntryAloneSaysThatItsFileWasPublishedHere() throws IOException {
    deleteMessages("anna", "copies[.]state|.*[.](content|hashes)");
    Node anna = startDevice("anna");

    assertThatThrownBy(() -> await(anna.network().files("logs").flush(withoutWait())))
        .isInstanceOfSatisfying(
            NotReplicatedException.class,
            failure -> assertThat(failure.abandoned()).isEqualTo(2));
  }

  @Test
  void aHubEvictsByTheTimeOfTheDelivery() throws IOException {
    Node hub = start(options("hub", Preset.HUB).set("files.maxBytes", "1MiB"));
    Node ben = startBen(hub);
    assertThat(file(hub, "monday.log").time()).isBefore(file(hub, "oslo.log").time());

    await(ben.network()
        .files("logs")
        .publish(new MemoryStreams.Source(new byte[(1 << 20) - 3_000]), new FilePublishOptions())
        .future());
    await(ben.network().files("logs").flush(withTimeout()));

    assertThat(has(hub, "oslo.log")).isFalse();
    assertThat(fetch(hub, "monday.log")).isEqualTo(content("monday.log", 2_000));
  }

  @Test
  void aGroupRepeatsNoFinishedMessageAlthoughItsPatternChanges() throws Exception {
    Node ben = startBen(startHub("billing", "orders/an*"));

    assertThat(next(join(ben, "billing", "orders/an*"), 2)).containsExactly("order 2", "order 5");
  }

  @Test
  void aNewGroupLeavesAnApplicationsReaderOfItsNameAlone() throws Exception {
    Node hub = startHub("audit", "orders/acme/o*");

    assertThat(next(join(startBen(hub), "audit", "orders/acme/o*"), 2))
        .containsExactly("oslo 1", "oslo 2");
    assertThat(await(hub.network().topic("orders/acme/oslo").reader("audit").deadLetters()))
        .map(letter -> letter.message().body().toString())
        .containsExactly("oslo 2");
  }

  @Test
  void aPolicyOfFormat2HasTheUrlAndNoRoleForIt() {
    start(options("depot", Preset.HUB));
    var policy = Objects.requireNonNull(
        Objects.requireNonNull(PolicyRegistry.ofNode(vertx, "depot")).current().policy());

    assertThat(policy.bootstrap())
        .map(String::valueOf)
        .containsExactly("127.0.0.1:1", "wss://127.0.0.1:3/peers");
    assertThat(policy.content().roles()).noneMatch(role -> role.name().equals("@urls"));
  }

  @Test
  void aPurgeMarkRevokesWhatNoListNames() throws Exception {
    deleteMessages("hub", ".*[.](log|idx)|(segments|revoked)[.]state");
    Node ben = startBen(startHub("billing", "orders/*"));
    BlockingQueue<MessageId> revoked = new LinkedBlockingQueue<>();
    ben.network().membership().onInvalidated(revoked::add);
    join(ben, "billing", "orders/*");

    assertThat(next(revoked, 1)).containsExactly(STOLEN_ORDER);
  }

  @Test
  void aDeltaHasTheLastAcknowledgementBeforeACrash() {
    assertThat(waits(openAdmin(startDevice("oslo")), "storage.outbox"))
        .containsExactly("copy readings/acme/oslo/2 1");
  }

  @Test
  void aHubListsItsDevicesWithTheirReports() {
    assertThat(await(startHub().network().devices(new DeviceQuery())).devices())
        .extracting(DeviceStatus::name, DeviceStatus::role, DeviceStatus::version)
        .contains(
            tuple("anna", "till", Optional.of("0.6.0")),
            tuple("acme/oslo", "station", Optional.of("0.6.0")));
  }

  @Test
  void tokensHaveTheirRights() throws IOException {
    Node hub = startHub();
    startBen(hub); // alone, a list of files waits for the first peer
    int port = openAdmin(hub);
    JsonObject secrets = new JsonObject(text("tokens.json"));

    assertThat(get(port, "tokens", adminToken()).getJsonArray("tokens"))
        .map(JsonObject.class::cast)
        .extracting(token -> token.getString("name"), token -> token.getBoolean("allPorts"))
        .containsExactlyInAnyOrder(tuple("acme", false), tuple("job", true));
    assertThat(get(port, "devices", secrets.getString("acme")).getJsonArray("devices"))
        .map(device -> ((JsonObject) device).getString("name"))
        .containsExactly("acme/oslo");
    String job = secrets.getString("job");
    assertThat(get(port, "files?topic=logs", job).getJsonArray("files")).hasSize(2);
    assertThat(get(port, "devices", job).getInteger("status")).isEqualTo(403);
    assertThat(get(port, "files", secrets.getString("revoked")).getInteger("status"))
        .isEqualTo(401);
  }

  @Test
  void anEnrolledDeviceKeepsItsNameAndItsData() throws IOException {
    Node hub = startHub();
    startBen(hub); // alone, a replay waits for the first peer
    assertThat(fetch(hub, "oslo.log")).isEqualTo(content("oslo.log", 2_000));
    assertThat(replay(hub, "orders/acme/oslo")).containsExactly("oslo 1", "oslo 2");
    Node oslo = startDevice("oslo", hub);

    assertThat(oslo.network().membership().status())
        .isEqualTo(new MemberStatus("acme/oslo", "station", MemberState.ACTIVE));
    await(oslo.network().flush(withTimeout()));
    assertThat(replay(hub, "readings/acme/oslo/2")).containsExactly("first=2", "second=2");
  }

  @Test
  void aTableKeepsTheValuesOfAnEnrolledDevice() throws IOException {
    deleteMessages("hub", ".*[.](log|idx)|segments[.]state");
    Latest<Buffer> table = startHub()
        .network()
        .topic("readings/acme/oslo/1")
        .latest(body -> Key.of(body.toString().split("=", -1)[0]));

    until(() -> table.keys().size() == 2, "the table has its values");
    assertThat(table.get("second")).hasToString("second=1");
  }

  @Test
  void theEnrollerContinuesItsLedger() throws IOException {
    Node hub = start(options("hub", Preset.HUB).setEnrollerKey(text("north.key")));
    NetworkOwner owner = owner(new OwnerOptions().setPeers(hub.address()));
    // Until it has met another hub, the enroller waits 15 s for one.
    start(options("second", Preset.HUB).setInvitation(await(owner.invite("second", "hub"))), hub);

    assertThat(await(enrol("bergen", "acme/bergen", hub).network().membership().enrolled()))
        .isEqualTo(new MemberStatus("acme/bergen", "station", MemberState.ACTIVE));
    assertThatThrownBy(
            () -> await(enrol("twin", "acme/oslo", hub).network().membership().enrolled()))
        .hasMessageContaining("another key has used this code");
    assertThat(await(owner.format())).isEqualTo(3);
    assertThat(await(owner.enrolledDevices("north")))
        .extracting(EnrolledDevice::name, EnrolledDevice::serial, EnrolledDevice::state)
        .containsExactly(
            tuple("acme/oslo", 1L, MemberState.ACTIVE),
            tuple("acme/thief", 2L, MemberState.REMOVED),
            tuple("acme/bergen", 3L, MemberState.ACTIVE));
  }

  @Test
  void theBridgeReportsWhatItsBrokerHasLostMeanwhile() {
    MqttServer broker = await(MqttServer.create(vertx)
        .endpointHandler(SixthFolderTest::acceptWithoutSession)
        .listen(0, "127.0.0.1"));
    Node anna = startDevice("anna");
    MqttBridge bridge = await(MqttBridge.start(
        anna.network(),
        new MqttBridgeOptions("mqtt://127.0.0.1:" + broker.actualPort())
            .addInbound("sensors/#", "sensors")));

    until(
        () -> await(anna.health()).causes().getOrDefault("mqtt", "").contains("lost 1 session"),
        "the lost session is reported");
    until(() -> bridge.lostCount() == 2, "only the new drops count");
  }

  /** This broker has dropped 42 messages. The sample's had dropped 40. */
  private static void acceptWithoutSession(MqttEndpoint client) {
    client.publishAutoAck(true).subscribeHandler(request -> {
      client.subscribeAcknowledge(request.messageId(), List.of(MqttQoS.AT_LEAST_ONCE));
      String filter = request.topicSubscriptions().getFirst().topicName();
      if (filter.startsWith("$SYS")) {
        client
            .publish(filter, Buffer.buffer("42"), MqttQoS.AT_MOST_ONCE, false, true)
            .onFailure(problem -> client.close());
      }
    });
    client.accept(false);
  }

  private Node startHub() {
    return start(options("hub", Preset.HUB));
  }

  /** With {@code hubRole}, the group would first wait 6 s for a standby. */
  private Node startHub(String group, String pattern) {
    JsonObject spec = JsonObject.of("name", group, "pattern", pattern, "maxAttempts", 1_000);
    return start(options("hub", Preset.HUB).set("groups", JsonArray.of(spec)));
  }

  private Node startDevice(String name, Node... hubs) {
    return start(options(name, Preset.DEVICE), hubs);
  }

  /** An empty node that applies with the code for a name. */
  private Node enrol(String directory, String name, Node hub) throws IOException {
    FencewireOptions options = options(directory, Preset.DEVICE)
        .setInvitation(text("image.txt"))
        .setEnrolCode(new JsonObject(text("codes.json")).getString(name));
    return start(options, hub);
  }

  /** A flush without a hub reports what is lost only when it gives up on the rest. */
  private static PublishOptions withoutWait() {
    return new PublishOptions().setTimeout(Duration.ofMillis(1));
  }

  private String text(String file) throws IOException {
    return Files.readString(folder.resolve(file));
  }
}
