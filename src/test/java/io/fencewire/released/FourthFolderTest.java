package io.fencewire.released;

import static io.fencewire.PrivateNetworkFixture.await;
import static io.fencewire.PrivateNetworkFixture.publish;
import static io.fencewire.PrivateNetworkFixture.replay;
import static io.fencewire.PrivateNetworkFixture.table;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;
import static org.assertj.core.api.Assertions.tuple;

import io.fencewire.Fencewire;
import io.fencewire.FencewireOptions;
import io.fencewire.LoggedWarnings;
import io.fencewire.NetworkOwner;
import io.fencewire.Node;
import io.fencewire.api.ConsumerOptions;
import io.fencewire.api.DeadLetter;
import io.fencewire.api.Envelope;
import io.fencewire.api.From;
import io.fencewire.api.Latest;
import io.fencewire.api.Message;
import io.fencewire.api.NetworkReport;
import io.fencewire.api.OwnerOptions;
import io.fencewire.api.ReaderAdmin;
import io.fencewire.api.ReaderOptions;
import io.fencewire.api.TopicPattern;
import io.fencewire.api.Topics;
import io.fencewire.house.Platform;
import io.fencewire.peer.MemberState;
import io.fencewire.peer.MessageId;
import io.vertx.core.Future;
import io.vertx.core.Promise;
import io.vertx.core.Vertx;
import io.vertx.core.buffer.Buffer;
import io.vertx.core.json.JsonArray;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Objects;
import java.util.concurrent.BlockingQueue;
import java.util.concurrent.LinkedBlockingQueue;
import java.util.concurrent.TimeUnit;
import java.util.stream.Stream;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/** The folders of a hub, a member and an owner of the fourth release open whole. */
@Tag("slow")
class FourthFolderTest {
  private static final Path SOURCE = FilesTest.FOLDER.resolve("fourth");
  private static final MessageId SENSOR_NEWS = MessageId.parse(
      "f80a440fb00bb5917dac9f1fb3f2901d169961a91dcdb2fb26007f306e5a37a2.b280000008dff146.1");

  @TempDir
  private Path folder;

  private final Vertx vertx = Vertx.vertx();
  private final BlockingQueue<Message<Buffer>> handled = new LinkedBlockingQueue<>();

  @BeforeEach
  void copy() throws IOException {
    try (Stream<Path> files = Files.walk(SOURCE)) {
      for (Path file : files.skip(1).toList()) {
        Path copy = Files.copy(file, folder.resolve(SOURCE.relativize(file)));
        Platform.setMode(copy, "rwx------");
      }
    }
  }

  @AfterEach
  void close() {
    await(vertx.close());
  }

  @ParameterizedTest
  @ValueSource(strings = {"", "idx"})
  void allSegmentsAreReplayedWithTheirVerdictsAndLogEnds(String missing) throws IOException {
    delete(missing);
    Node hub = withPeer(startHub());

    assertThat(replay(hub, "orders"))
        .containsExactly("order 1", "order 2", "order 3", "order 4", "order 5");
    assertThat(replay(hub, "news")).containsExactlyInAnyOrder("thief 1", "sensor 1", "hub 1");
    assertThat(replay(hub, "votes")).containsExactly("yes", "no", "maybe");
    assertThat(replay(hub, "weather")).containsExactly("gap 1 to 2");
    assertThat(replay(hub, "eventbus/stock")).singleElement().asString().contains("{\"tea\":3}");
  }

  @Test
  void noFileIsTakenForDamaged() {
    try (LoggedWarnings warnings = new LoggedWarnings()) {
      for (Node node : List.of(startHub(), startMember())) {
        assertThat(await(node.health()).causes()).isEmpty();
      }
      assertThat(warnings.lines()).noneMatch(line -> line.contains(folder.toString()));
    }
  }

  @Test
  void aResumeRepeatsNothing() throws Exception {
    Node hub = withPeer(startHub());

    hub.network().replay("news", From.after(SENSOR_NEWS)).handler(handled::add);

    assertThat(next(1)).containsExactly("hub 1");
  }

  @Test
  void aGroupContinuesAtItsOffsetsAndHasItsDeadLetter() throws Exception {
    Node hub = startHub();
    joinGroup(hub);

    assertThat(next(2)).containsExactly("order 4", "order 5");
    assertThat(await(hub.network().reader("orders", "billing").deadLetters()))
        .map(letter -> letter.messageWithHeaders().body())
        .extracting(
            order -> order.value().toString(),
            Envelope::key,
            order -> order.headers().get("tenant"))
        .containsExactly(tuple("order 2", "till/7", "north"));
  }

  @Test
  void aMarkerBringsBackTheDeadLetterThatABackupLacks() throws Exception {
    delete("letters");
    joinGroup(startHub());

    assertThat(next(4)).containsExactly("order 2", "order 3", "order 4", "order 5");
  }

  @Test
  void aRuleKnowsTheOffsetsOfAnOfflineReader() {
    assertThat(await(startHub().health()).toJson().encode()).contains("{\"audit@anna\":2}");
  }

  @ParameterizedTest
  @ValueSource(strings = {"", "log|idx"})
  void tablesHaveTheirChangesAndFinishedLogs(String missing) throws IOException {
    delete(missing);
    Node hub = startHub();
    Node member = startMember();
    await(member.network().connect(hub.address()));
    Latest<String> prices = table(hub, "prices");
    Latest<String> status = table(member, "status/0");
    await(Future.all(prices.complete(), status.complete()));

    assertThat(prices.keys()).hasSize(201).doesNotContain("jam");
    assertThat(prices.get("tea")).isEqualTo("tea=320");
    assertThat(status.get("start")).isEqualTo("start=67");
    assertThat(List.of(prices, status)).allMatch(Latest::isComplete);
  }

  @Test
  void theStoreKeepsItsIdAndItsPackedFloors() throws IOException {
    await(startHub().close());

    String state = "hub/messages/store.state";
    assertThat(Files.readAllBytes(folder.resolve(state)))
        .startsWith(Files.readAllBytes(SOURCE.resolve(state)));
  }

  @Test
  void aReaderRepeatsNoFinishedRun() throws Exception {
    Node member = startMember();
    await(member.network().topics(TopicPattern.of("status/*")).read("monitor", this::handle));

    assertThat(next(1)).containsExactly("start=67");
    publish(member, "status/1", "start=68");
    assertThat(next(1)).containsExactly("start=68");
  }

  @Test
  void aReaderCountsItsEarlierAttempt() throws Exception {
    ReaderOptions twice = new ReaderOptions().setMaxAttempts(2);
    await(startMember().network().read("orders", "mailer", twice, order -> {
      handled.add(order);
      return Future.failedFuture("no mail");
    }));

    assertThat(next(2)).containsExactly("order 1", "order 2");
  }

  @Test
  void theDeadLetterOfAPatternHasItsTopicAndExpires() throws Exception {
    Topics<Buffer> commands = startMember().network().topics(TopicPattern.of("cmd/anna/*"));
    ReaderAdmin device = commands.reader("device");
    assertThat(await(device.deadLetters()))
        .map(DeadLetter::messageWithHeaders)
        .extracting(Message::topic, command -> command.body().timeToLive())
        .containsExactly(tuple("cmd/anna/door", Duration.ofDays(1)));

    Promise<Message<Envelope<Buffer>>> expired = Promise.promise();
    await(commands.read(
        "device", new ReaderOptions().setExpiredHandler(expired::tryComplete), this::handle));
    assertThat(next(1)).containsExactly("off");
    await(device.retryAll());

    assertThat(await(expired.future()).body().value()).hasToString("open");
  }

  @Test
  void theMemberHasItsReadRights() {
    Node member = startMember();

    assertThatThrownBy(() -> await(member.network().read("cmd/ben/door", "device", this::handle)))
        .hasMessageContaining("role 'till' of member 'anna' may not read");
  }

  @Test
  void neitherTheKeyNorTheMessagesOfAMemberStartAnOpenNode() {
    assertThatThrownBy(() -> start(new FencewireOptions().setKeyFile(path("member/node.key"))))
        .hasMessageContaining("private network");
    assertThatThrownBy(
            () -> start(new FencewireOptions().setStorageDirectory(path("member/messages"))))
        .hasMessageContaining("private network");
  }

  @Test
  void theOwnerContinuesItsHistoryWithBothKeys() {
    NetworkOwner owner = await(NetworkOwner.open(vertx, path("owner")));
    await(owner.setBootstrap(startHub().address().toString()));
    await(NetworkOwner.recover(vertx, path("owner"), path("owner/root.key"), new OwnerOptions()));

    NetworkOwner recovered =
        await(NetworkOwner.open(vertx, path("owner"))).with(new OwnerOptions().setOffline(true));
    NetworkReport report = await(recovered.list());
    assertThat(await(recovered.format())).isEqualTo(2);
    assertThat(report.version()).startsWith("2.");
    assertThat(report.manifests()).containsExactly(1);
    assertThat(report.members())
        .filteredOn(member -> member.status().state() == MemberState.ACTIVE)
        .extracting(member -> member.status().name())
        .containsExactlyInAnyOrder("first", "anna", "sensor", "ben");
  }

  private Node startHub() {
    return start(options("hub")
        .set("groups", new JsonArray("""
            [{"name": "billing", "topic": "orders", "maxAttempts": 1}]
            """))
        .set("gossip.retention", new JsonArray("""
            [{"topic": "orders", "keep": "1MiB", "whenFull": "refuse",
              "readers": [{"name": "audit", "node": "anna"}]}]
            """)));
  }

  private Node startMember() {
    return start(options("member").set("gossip.edge", true));
  }

  private FencewireOptions options(String name) {
    return new FencewireOptions()
        .setName(name)
        .setKeyFile(path(name + "/node.key"))
        .set("network.folder", path(name + "/network"))
        .setStorageDirectory(path(name + "/messages"));
  }

  private Node start(FencewireOptions options) {
    return await(
        Fencewire.start(vertx, options.set("peers.outbound", 0).set("gossip.linger", "0s")));
  }

  /** An empty node joins by the invitation. Alone, a member waits long before it is caught up. */
  private Node withPeer(Node hub) throws IOException {
    Node ben = start(
        new FencewireOptions().setInvitation(Files.readString(folder.resolve("invitation.txt"))));
    await(ben.network().connect(hub.address()));
    return hub;
  }

  private void joinGroup(Node hub) {
    await(hub.network()
        .topic("orders")
        .consume("billing", new ConsumerOptions().setHubs(hub.identity()), this::handle));
  }

  private Future<Void> handle(Message<Buffer> message) {
    handled.add(message);
    return Future.succeededFuture();
  }

  private List<String> next(int count) throws InterruptedException {
    List<String> bodies = new ArrayList<>();
    while (bodies.size() < count) {
      Message<Buffer> message = handled.poll(60, TimeUnit.SECONDS);
      bodies.add(
          Objects.requireNonNull(message, "no message after " + bodies).body().toString());
    }
    return bodies;
  }

  private void delete(String endings) throws IOException {
    try (Stream<Path> files = Files.walk(folder)) {
      for (Path file : files.toList()) {
        if (file.toString().matches(".*[.](" + endings + ")")) {
          Files.delete(file);
        }
      }
    }
  }

  private String path(String name) {
    return folder.resolve(name).toString();
  }
}
