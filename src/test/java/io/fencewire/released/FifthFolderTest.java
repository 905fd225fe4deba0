package io.fencewire.released;

import static io.fencewire.PrivateNetworkFixture.await;
import static io.fencewire.PrivateNetworkFixture.replay;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;
import static org.assertj.core.api.Assertions.tuple;

import io.fencewire.LoggedWarnings;
import io.fencewire.NetworkOwner;
import io.fencewire.Node;
import io.fencewire.Preset;
import io.fencewire.api.FileFetchOptions;
import io.fencewire.api.FileReference;
import io.fencewire.api.FileStatus;
import io.fencewire.api.FileStatus.State;
import io.fencewire.api.NotReplicatedException;
import io.fencewire.api.OwnerOptions;
import io.fencewire.api.PublishOptions;
import io.fencewire.api.TopicPattern;
import io.fencewire.api.Topics;
import io.fencewire.app.check.FileFinding;
import io.fencewire.app.check.TreeCheck;
import io.fencewire.bus.PolicyRegistry;
import io.fencewire.peer.MessageId;
import io.fencewire.policy.Invitation;
import io.vertx.core.buffer.Buffer;
import io.vertx.core.json.JsonArray;
import io.vertx.core.json.JsonObject;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import java.util.Objects;
import java.util.concurrent.BlockingQueue;
import java.util.concurrent.LinkedBlockingQueue;
import java.util.stream.Collectors;
import java.util.stream.IntStream;
import java.util.stream.Stream;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.junit.jupiter.params.provider.ValueSource;

/**
 * The directories of two hubs, two devices and an owner of the fifth release open whole, and their
 * nodes finish what they had begun. The README of the files says what each one holds.
 */
@Tag("slow")
class FifthFolderTest extends FolderFixture {
  private static final MessageId STOLEN_ORDER = MessageId.parse(
      "c395d6a8a5a9a95040b2c26fb5dc3fb2890da4baeaf4ad6b646c6c67940270a0.b28000000d89f29a.1");
  private static final String URL = "wss://127.0.0.1:3/peers";
  private static final int PIECE_BYTES = 120 * 1024;

  FifthFolderTest() {
    super("fifth", "hub1/admin.token");
  }

  @Test
  void noFileIsTakenForDamaged() throws IOException {
    assertThat(new TreeCheck(folder).run(bytes -> {}))
        .filteredOn(finding -> finding.severity() != FileFinding.Severity.NOTE)
        .isNotEmpty()
        .allMatch(finding -> finding.file().toString().contains("camera"))
        .allMatch(finding -> finding.severity() == FileFinding.Severity.SET_ASIDE);
    try (LoggedWarnings warnings = new LoggedWarnings()) {
      for (Node node : List.of(startHub("hub1"), startHub("hub2"), startAnna())) {
        assertThat(await(node.health()).causes()).doesNotContainKeys("damage", "disk");
        await(node.close());
      }
      assertThat(warnings.lines()).noneMatch(line -> line.contains(folder.toString()));
    }
  }

  @Test
  void theOutboxReachesBothHubsWithoutACall() throws IOException {
    Node first = startHub("hub1");
    Node second = startHub("hub2", first);
    Node anna = startAnna(first);

    for (Node hub : List.of(first, second)) {
      until(() -> has(hub, "tuesday.log") && lag(hub, "billing") == 5, "the outbox has arrived");
    }
    until(() -> lag(first, "shipping") == 1, "the parcel is at the hub of its group");
    await(anna.network().flush(withTimeout().setMinCopies(2)));
    await(anna.close());
    for (Node hub : List.of(first, second)) {
      assertThat(replay(hub, "orders/anna")).isEqualTo(orders(1, 8));
      assertThat(replay(hub, "parcels")).containsExactly("parcel 1");
      assertThat(fetch(hub, "monday.log")).isEqualTo(content("monday.log", 2_000));
      assertThat(fetch(hub, "tuesday.log")).isEqualTo(content("tuesday.log", 2_500));
    }
  }

  @Test
  void theOutboxHasOnlyWhatNoHubKeeps() {
    int port = openAdmin(startAnna());

    assertThat(waits(port, "storage.outbox"))
        .containsExactlyInAnyOrder("copy orders/anna 2", "copy logs 1", "copy parcels 1");
    assertThat(getText(port, "/api/v1/rules", adminToken()))
        .as("the copy of the parcel is known, and does not count")
        .contains("'parcels' at a hub that retains their topic");
  }

  @Test
  void aHubRemembersTheGroupThatOnlyTheOtherHas() {
    Node anna = startAnna(startHub("hub2"));
    await(anna.network().topic("orders/anna").flush(withTimeout()));
    await(anna.network().publish("parcels", Buffer.buffer("parcel 2")));

    PublishOptions briefly = new PublishOptions().setTimeout(Duration.ofSeconds(5));
    assertThatThrownBy(() -> await(anna.network().topic("parcels").flush(briefly)))
        .isInstanceOf(NotReplicatedException.class);
  }

  @Test
  void aDeviceHasItsFilesAndTheirCopiesWithoutAHub() throws IOException {
    Node anna = startAnna();

    assertThat(await(anna.network().files()))
        .extracting(file -> file.reference().name(), FileStatus::state, FileStatus::copies)
        .containsExactlyInAnyOrder(
            tuple("monday.log", State.STORED, 2),
            tuple("tuesday.log", State.STORED, 0),
            tuple("1.0.bin", State.STORED, 0),
            tuple("2.0.bin", State.PARTIAL, 0));
    assertThat(fetch(anna, "1.0.bin")).isEqualTo(content("1.0.bin", 3_000));
    assertThat(fetch(anna, "2.0.bin", new FileFetchOptions().setRange(0, PIECE_BYTES)))
        .isEqualTo(content("2.0.bin", PIECE_BYTES));
  }

  @Test
  void aPartialFileIsCompletedFromAHub() throws IOException {
    Node anna = startAnna(startWithoutGroups("hub1"));

    assertThat(fetch(anna, "2.0.bin")).isEqualTo(content("2.0.bin", PIECE_BYTES + 1024));
  }

  @Test
  void aNewMemberGetsTheReferencesAndFilesOfAHub() throws Exception {
    Node ben = startBen(startWithoutGroups("hub2"));
    BlockingQueue<FileReference> references = new LinkedBlockingQueue<>();
    ben.network().files("logs").references().replay().handler(file -> references.add(file.body()));

    FileReference monday = next(references, 1).get(0);
    assertThat(monday.metadata()).isEqualTo(JsonObject.of("version", 5));
    Path target = folder.resolve("fetched");
    await(ben.network().files("logs").fetch(monday, target).future());
    assertThat(target).hasContent(content("monday.log", 2_000));
  }

  @ParameterizedTest
  @CsvSource({"hub1, 5", "hub2, 6"})
  void eitherHubContinuesTheGroupAlone(String name, int lastOrder) throws Exception {
    Node hub = startHub(name);
    BlockingQueue<String> handled = joinGroup(startBen(hub));

    assertThat(next(handled, lastOrder - 3)).isEqualTo(orders(4, lastOrder));
    assertThat(await(orders(hub).reader("billing").deadLetters()))
        .map(letter -> letter.message().body().toString())
        .containsExactly("order 2");
  }

  @ParameterizedTest
  @ValueSource(strings = {"hub1", "hub2"})
  void anInstanceLearnsOfRevokedMessagesThatTheHubNoLongerStores(String name) throws Exception {
    deleteMessages(name, ".*[.](log|idx)|segments[.]state");
    Node ben = startBen(startHub(name));
    BlockingQueue<MessageId> revoked = new LinkedBlockingQueue<>();
    ben.network().membership().onInvalidated(revoked::add);
    joinGroup(ben);

    assertThat(next(revoked, 1)).containsExactly(STOLEN_ORDER);
  }

  @Test
  void aRevokedOrderAndFileReturnWithTheirAuthor() throws Exception {
    Node hub = startHub("hub1");
    startHub("hub2", hub);
    BlockingQueue<String> handled = joinGroup(startBen(hub));
    assertThat(next(handled, 3)).isEqualTo(orders(4, 6));
    assertThat(file(hub, "stolen.log").state()).isEqualTo(State.REVOKED);

    await(owner(new OwnerOptions().setForce(true).setPeers(hub.address())).resume("thief"));

    assertThat(next(handled, 1)).containsExactly("stolen 1");
    assertThat(fetch(hub, "stolen.log")).isEqualTo(content("stolen.log", 100));
  }

  @Test
  void aRuleKnowsTheTopicsAndOffsetsOfAnOfflineReader() {
    int port = openAdmin(startHub("hub1"));

    assertThat(waits(port, "scans/*")).containsExactly("uncovered_topic scans/south 1");
  }

  @Test
  void aDeviceKnowsBothHubs() {
    startAnna();

    assertThat(
            Objects.requireNonNull(PolicyRegistry.ofNode(vertx, "anna")).hubs().addresses())
        .anyMatch(address -> address.toString().endsWith("127.0.0.1:2"));
  }

  @Test
  void aDeviceReportsTheFileThatItHasLost() {
    Node camera = startCamera(startWithoutGroups("hub1"));

    assertThatThrownBy(() -> await(camera.network().files("clips").flush(withTimeout())))
        .isInstanceOfSatisfying(
            NotReplicatedException.class,
            failure -> assertThat(failure.abandoned()).isEqualTo(1));
  }

  @Test
  void theDamagedEndOfALogStaysAGap() {
    Node camera = startCamera(startWithoutGroups("hub1"));

    assertThat(replay(camera, "frames")).containsExactly("frame 1", "frame 2", "gap 3 to 3");
    assertThat(await(camera.health()).causes()).containsKey("damage");
  }

  @Test
  void theListOfSegmentsNamesOneThatIsMissing() throws IOException {
    deleteMessages("hub1", "0+3-others[.].*");

    assertThat(await(startWithoutGroups("hub1").health()).causes().get("damage"))
        .contains("3-others.log");
  }

  @Test
  void eachDirectoryKeepsItsVersion() throws IOException {
    await(startAnna().close());

    for (String directory : List.of("anna/messages", "anna/fencewire.key.network")) {
      String version = directory + "/directory.version";
      assertThat(folder.resolve(version)).hasSameBinaryContentAs(source.resolve(version));
    }
  }

  @Test
  void theOwnerRecoversWithItsRootKeyAndKeepsTheUrl() {
    OwnerOptions throughHub =
        new OwnerOptions().setPeers(startWithoutGroups("hub1").address());
    await(NetworkOwner.recover(vertx, path("owner"), path("owner/root.key"), throughHub));

    NetworkOwner recovered = owner(new OwnerOptions().setOffline(true));
    assertThat(await(recovered.list()).version()).startsWith("2.");
    String invitation = await(recovered.invite("carl", "till"));
    assertThat(invitation).startsWith("fwinv2");
    assertThat(Invitation.parse(invitation, Invitation.Kind.INVITATION).addresses())
        .map(String::valueOf)
        .contains(URL);
  }

  @Test
  void theInvitationAndTheRootKeyHaveTheUrl() throws IOException {
    Invitation invitation = Invitation.parse(
        Files.readString(folder.resolve("invitation.txt")), Invitation.Kind.INVITATION);
    Invitation root = Invitation.parse(
        Files.readString(folder.resolve("owner/root.key")), Invitation.Kind.ROOT_KEY);

    for (Invitation text : List.of(invitation, root)) {
      assertThat(text.addresses()).map(String::valueOf).containsExactly("127.0.0.1:1", URL);
    }
  }

  @Test
  void scopedTokensHaveTheirRightsAndLifetimes() throws IOException {
    int port = openAdmin(startWithoutGroups("hub1"));
    JsonObject secrets = new JsonObject(Files.readString(folder.resolve("tokens.json")));

    assertThat(get(port, "tokens", adminToken()).getJsonArray("tokens"))
        .map(JsonObject.class::cast)
        .map(token -> Stream.of(
                "name",
                "publish",
                "read",
                "request",
                "handle",
                "readers",
                "groups",
                "presence",
                "presenceOf",
                "expiresAt")
            .map(field -> String.valueOf(token.getValue(field)).replace("\"", ""))
            .collect(Collectors.joining(" ")))
        .containsExactlyInAnyOrder(
            "billing [receipts] [orders/*] [stock] [refunds] [audit] [billing] true [] null",
            "acme [] [] [] [] [] [] false [an*] 2036-01-01T08:00:13Z",
            "expired [] [*] [] [] [] [] false [] 2026-01-04T08:00:13Z");
    String billing = secrets.getString("billing");
    assertThat(get(port, "presence", billing).fieldNames()).contains("nodes");
    assertThat(get(port, "files?topic=firmware", billing).getInteger("status")).isEqualTo(403);
    for (String name : List.of("expired", "revoked")) {
      assertThat(get(port, "files", secrets.getString(name)).getInteger("status"))
          .isEqualTo(401);
    }
  }

  private Node startHub(String name, Node... peers) {
    JsonArray groups = new JsonArray("""
        [{"name": "billing", "pattern": "orders/*", "maxAttempts": 1, "hubRole": "hub"}]
        """);
    if (name.equals("hub1")) {
      groups.add(JsonObject.of("name", "shipping", "topic", "parcels"));
    }
    JsonArray rules = new JsonArray("""
        [{"topic": "scans/*", "keep": "1MiB", "whenFull": "refuse",
          "readers": [{"name": "archive", "node": "anna"}]}]
        """);
    return start(
        options(name, Preset.HUB).set("groups", groups).set("gossip.retention", rules), peers);
  }

  /** With its group, a hub that starts alone waits 6 s for the other. */
  private Node startWithoutGroups(String hub) {
    return start(options(hub, Preset.HUB));
  }

  private Node startAnna(Node... hubs) {
    return start(options("anna", Preset.DEVICE), hubs);
  }

  private Node startCamera(Node hub) {
    return start(
        options("camera", Preset.DEVICE).set("storage.outbox", false).set("files.maxBytes", "1MiB"),
        hub);
  }

  private static BlockingQueue<String> joinGroup(Node node) {
    return join(node, "billing", "orders/*");
  }

  private static Topics<Buffer> orders(Node node) {
    return node.network().topics(TopicPattern.of("orders/*"));
  }

  private static List<String> orders(int first, int last) {
    return IntStream.rangeClosed(first, last)
        .mapToObj(number -> "order " + number)
        .toList();
  }

  private static long lag(Node hub, String group) {
    return await(hub.network().groups()).stream()
        .filter(one -> one.name().equals(group))
        .findAny()
        .orElseThrow()
        .lag();
  }
}
