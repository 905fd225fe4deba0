package io.fencewire.app.cli;

import static io.fencewire.PrivateNetworkFixture.await;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.fencewire.FencewireOptions;
import io.fencewire.FleetFixture;
import io.fencewire.Node;
import io.fencewire.api.DeviceQuery;
import io.fencewire.api.DeviceStatus;
import io.fencewire.api.DirectRequestOptions;
import io.fencewire.api.Envelope;
import io.fencewire.api.JsonCommands;
import io.fencewire.api.PermissionDeniedException;
import io.fencewire.api.PublishOptions;
import io.fencewire.api.TopicPattern;
import io.fencewire.bus.BusAddresses;
import io.fencewire.bus.NodeBus;
import io.fencewire.monitor.MetricsCollector;
import io.fencewire.options.NodeSettings;
import io.fencewire.peer.DeviceState;
import io.fencewire.peer.MessageId;
import io.vertx.core.Future;
import io.vertx.core.buffer.Buffer;
import io.vertx.core.eventbus.MessageConsumer;
import io.vertx.core.json.JsonObject;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import java.util.concurrent.CopyOnWriteArrayList;
import java.util.function.Function;
import java.util.stream.Stream;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.TestInstance;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/** {@code devices}, {@code trace} and requests by name, on real nodes, and what a scoped token sees of them. */
@Tag("slow")
@TestInstance(TestInstance.Lifecycle.PER_CLASS)
class DevicesCommandTest {
  private FleetFixture fleet;
  private Path tokenFile;
  private Path folder;
  private int port;
  private Node station;
  private Node backend;
  private MessageId order;
  private String deadInvitation;

  @BeforeAll
  void start(@TempDir Path directory) throws IOException {
    folder = directory;
    fleet = new FleetFixture(folder);
    tokenFile = Files.writeString(
        folder.resolve("admin.token"), "a-token-that-is-long-enough-for-the-port");
    port = fleet.openAdmin(
        fleet.hubs.get(1),
        NodeSettings.read(JsonObject.of(
                "data",
                folder.resolve("admin").toString(),
                "admin",
                JsonObject.of("enabled", true, "port", 0, "tokenFile", tokenFile.toString())))
            .admin());
    List<FencewireOptions> stations =
        fleet.invite("station", List.of("north-1", "north-2", "south-1", "south-2"));
    station = fleet.start(stations.get(0));
    Node dead = fleet.start(stations.get(1));
    deadInvitation = stations.get(1).toJson().getJsonObject("network").getString("invitation");
    fleet.start(stations.get(2));
    backend = fleet.join("backend", "backend");
    await(backend
        .network()
        .topics(TopicPattern.of("orders/*"))
        .consume("billing", message -> Future.succeededFuture()));
    order = await(station
        .network()
        .topic("orders/north-1")
        .withHeaders()
        .publish(Envelope.of(Buffer.buffer("tea")).setKey("A 1&2"), new PublishOptions()));
    Stream.of("north-1", "north-2", "south-1")
        .forEach(name -> fleet.untilListed(name, row -> row.version().isPresent()));
    await(dead.close());
    fleet.untilListed("north-2", row -> row.state() == DeviceState.SILENT);
  }

  @AfterAll
  void stop() {
    fleet.close();
  }

  private CommandRun runAs(Path token, String... arguments) {
    return CommandRun.of(
        Map.of(),
        Stream.concat(
                Stream.of(arguments),
                Stream.of("--admin", "" + port, "--token-file", token.toString()))
            .toArray(String[]::new));
  }

  private CommandRun run(String... arguments) {
    return runAs(tokenFile, arguments);
  }

  private Path token(String name, String... rights) throws IOException {
    CommandRun created = run(Stream.concat(Stream.of("token", "create", name), Stream.of(rights))
        .toArray(String[]::new));
    assertThat(created.code()).as(created.err()).isZero();
    return Files.writeString(folder.resolve(name + ".token"), created.out());
  }

  @Test
  void theListHasTheSilentDeviceFirstAndAMemberThatWasNeverSeenLast() {
    List<String> lines = run("devices").out().lines().toList();
    assertThat(lines.get(1)).startsWith("north-2").contains("silent");
    assertThat(lines.get(5)).startsWith("south-2").contains("never_seen");
    assertThat(lines).last().isEqualTo("3 online, 1 silent, 1 never seen");
    assertThat(run("devices", "--state", "Silent").out())
        .contains("north-2")
        .doesNotContain("north-1");
    assertThat(run("devices", "--members", "south-*", "--all").out())
        .contains("south-1", "south-2")
        .doesNotContain("north");
    assertThat(run("devices", "--limit", "2").out())
        .contains("These are 2 of 5. Use --all, or --after ");
  }

  @Test
  void oneDeviceIsExplainedInWords() {
    assertThat(run("devices", " north-2 ").out())
        .startsWith("north-2 (role station): silent\n")
        .contains("its node was stopped in order", "Start its program again.");
    assertThat(run("devices", station.identity().brief()).out())
        .contains("north-1", "It is connected to hub '", "on 'orders/north-1'", "outbox 0 % full");
    assertThat(run("devices", "north-9").err()).contains("the list has no device 'north-9'");
    assertThat(run("devices", "north-1", "--dismiss").err()).contains("has no route");
  }

  @Test
  void wrongInputNamesItsCause() {
    assertThat(run("devices", "--state", "dead").err()).contains("expected one of [online,");
    assertThat(run("devices", "--after", "x").err()).contains("the cursor of a device");
    assertThat(run("devices", "--limit", "5000").err()).contains("1 to 1000");
    assertThat(run("trace", "--key", "A").err()).contains("--topic");
    assertThat(run("trace", "12").err()).contains("is not a message id");
    assertThat(run("trace", new MessageId(order.log(), 0).toString()).err()).contains("begin at 1");
  }

  @Test
  void aMessageIsTracedByIdAndByKey() {
    fleet.until(
        "it is handled",
        () -> run("trace", order.toString()).out().contains("group billing: handled"));
    assertThat(run("trace", "--pattern", "orders/*", "--key", "A 1&2").out())
        .contains(
            order.toString(),
            "from north-1 on 'orders/north-1'",
            "hub first: stored",
            "hub hub-2: stored",
            "Hub first searched all 1 messages");
    assertThat(run("trace", "--topic", "orders/north-1", "--key", "B").out())
        .startsWith("No message was found.");
  }

  @Test
  void aScopedTokenSeesOnlyItsMembersAndItsTopics() throws IOException {
    Path south = token("south", "--devices", "south-*", "--read", "orders/south-*");
    assertThat(runAs(south, "devices", "--json").out())
        .contains("south-1")
        .doesNotContain("north", "hub-2", fleet.hubs.get(0).identity().toString());
    assertThat(runAs(south, "trace", order.toString()).out()).startsWith("No message was found.");
    assertThat(runAs(south, "trace", "--pattern", "orders/*", "--key", "A 1&2").err())
        .contains("may not read all topics");
    assertThat(runAs(
                token("reads-all", "--devices", "south-*", "--read", "orders/*"),
                "trace",
                order.toString(),
                "--json")
            .out())
        .contains("stored")
        .doesNotContain("hub-2", "\"north-1\"");
    assertThat(runAs(token("all", "--devices", "*"), "devices", "north-2", "--dismiss")
            .err())
        .contains("needs the admin token");
    assertThat(runAs(token("watch", "--presence"), "devices").err())
        .contains("may not see devices");
  }

  @Test
  void onlyARoleThatNamesTheRightReadsTheListInJava() {
    assertThat(await(backend.network().devices(new DeviceQuery().setStates(DeviceState.SILENT)))
            .devices())
        .extracting(DeviceStatus::name)
        .containsExactly("north-2");
    assertThatThrownBy(() -> await(station.network().devices(new DeviceQuery())))
        .isInstanceOf(PermissionDeniedException.class);
  }

  @Test
  void theMetricsCountStatesWithoutALabelForEachDevice() throws IOException {
    fleet.until(
        "the metric has it",
        () -> await(MetricsCollector.collect(new NodeBus(fleet.vertx, "hub-1"))).samples().stream()
            .anyMatch(sample -> sample.family().equals("devices_listed")
                && "silent".equals(sample.labels().get("state"))
                && sample.value() == 1));
  }

  @ParameterizedTest
  @ValueSource(booleans = {true, false})
  void aJsonHandlerGetsTheRemainingTimeOfARequestByName(boolean isRegistered) {
    MessageConsumer<JsonObject> consumer = fleet
        .vertx
        .eventBus()
        .consumer(
            new BusAddresses("north-1").jsonHandler("doors"),
            asked -> asked.reply(JsonObject.of(
                "text",
                "" + asked.body().getLong("remainingMillis") + " "
                    + asked.body().containsKey("headers"))));
    if (isRegistered) {
      await(fleet
          .vertx
          .eventBus()
          .request("fencewire.north-1.json", JsonObject.of("do", "handle", "topic", "doors")));
    }
    JsonCommands commands = new JsonCommands(backend.network());
    JsonObject request = JsonObject.of(
        "do", "request", "member", "north-1", "topic", "doors", "text", "open", "seconds", 20);
    assertThat(await(commands.execute(request)).getString("text")).matches("1[0-9]{4} false");
    assertThat(await(commands.execute(request.put("deadline", false))).getString("text"))
        .isEqualTo("null false");
    await(consumer.unregister());
    assertThatThrownBy(() -> await(commands.execute(request.put("deadline", true))))
        .hasMessageContaining("NO_HANDLER");
  }

  @Test
  void aJsonConsumerDoesNotGetARequestWhoseDeadlineHasPassedInItsQueue() {
    List<String> started = new CopyOnWriteArrayList<>();
    MessageConsumer<JsonObject> consumer = fleet
        .vertx
        .eventBus()
        .consumer(new BusAddresses("south-1").jsonHandler("doors"), asked -> {
          started.add(asked.body().getString("text"));
          asked.reply(JsonObject.of("text", "done"));
        });
    Function<String, Future<Buffer>> request = text -> backend
        .network()
        .requestMember(
            "south-1",
            "doors",
            Buffer.buffer(text),
            new DirectRequestOptions()
                .setTimeout(Duration.ofSeconds(text.equals("late") ? 2 : 20)));
    await(request.apply("first"));
    consumer.pause();
    assertThatThrownBy(() -> await(request.apply("late"))).hasMessageContaining("TIMEOUT");
    consumer.resume();
    await(request.apply("last"));
    await(consumer.unregister());
    assertThat(started).containsExactly("first", "last");
  }

  @Test
  void aCommandWithTheInvitationOfADeviceThatIsOffGetsNoRequest() {
    Node command =
        fleet.start(new FencewireOptions().setInvitation(deadInvitation).set("gossip.edge", true));
    fleet.until("it is connected", () -> !await(command.network().peers()).isEmpty());
    assertThatThrownBy(
            () -> await(backend.network().requestMember("north-2", "doors", Buffer.buffer())))
        .hasMessageContaining("no hub has a route");
    fleet.until(
        "each hub has its report",
        () -> fleet.hubs.stream()
            .allMatch(hub -> await(hub.network()
                    .devices(new DeviceQuery().setDevice(command.identity().toString())))
                .devices()
                .stream()
                .anyMatch(row -> row.version().isPresent())));
    assertThatThrownBy(
            () -> await(backend.network().requestMember("north-2", "doors", Buffer.buffer())))
        .hasMessageContaining("no hub has a route");
    await(command.close());
    fleet.until(
        "it is dismissed",
        () -> fleet.hubs.stream()
            .allMatch(
                hub -> await(hub.network().dismissDevice(command.identity()).otherwise(true))
                    .equals(false)));
  }
}
