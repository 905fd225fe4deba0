package io.fencewire.released;

import static io.fencewire.Ear.await;
import static org.assertj.core.api.Assertions.assertThat;

import io.fencewire.FleetFixture;
import io.fencewire.Node;
import io.fencewire.PrivateNetworkFixture;
import io.fencewire.TwoNodes;
import io.fencewire.api.FilePublishOptions;
import io.fencewire.api.OwnerOptions;
import io.fencewire.api.PeerNetwork;
import io.fencewire.api.PublishOptions;
import io.vertx.core.buffer.Buffer;
import io.vertx.core.eventbus.EventBus;
import io.vertx.core.eventbus.Message;
import io.vertx.core.json.JsonObject;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.Set;
import java.util.concurrent.BlockingQueue;
import java.util.concurrent.ConcurrentSkipListSet;
import java.util.concurrent.LinkedBlockingQueue;
import java.util.concurrent.TimeUnit;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** Programs that speak JSON with a node over the event bus still understand each other with it. */
class BusTest {
  private static final String ALPHA = "fencewire.alpha.json";
  private static final String BETA = "fencewire.beta.json";
  private static final String HUB = "fencewire.hub.json";
  private static final String ANNA = "fencewire.anna.json";
  private static final String FLEET_HUB = "fencewire.hub-1.json";
  private static final String BACKEND = "fencewire.backend.json";

  private final TwoNodes nodes = new TwoNodes();
  private EventBus bus = nodes.vertx.eventBus();
  private final Set<String> now = new ConcurrentSkipListSet<>();
  private final BlockingQueue<JsonObject> heard = new LinkedBlockingQueue<>();

  @AfterEach
  void stop() {
    nodes.close();
  }

  @Test
  @Tag("slow")
  void everyAddressTakesWhatItTookAndAnswersWithWhatItDid() throws Exception {
    String peer = nodes.betaId().toString();
    answer(BETA + ".handle.chess", new JsonObject().put("text", "e5"));
    answer(BETA + ".validate.prices", new JsonObject().put("judgement", "accept"));
    listen(ALPHA + ".events", ALPHA + ".events");
    String prices = ask(BETA, "{'do': 'subscribe', 'topic': 'prices'}").getString("address");
    listen(prices, BETA + ".topic.prices");

    String connect = "{'do': 'connect', 'address': '" + nodes.betaAddress() + "'}";
    String token = ask(ALPHA, connect).getString("token");
    next("event");
    awaitRoundTrip();
    ask(ALPHA, "{'do': 'peers'}");
    ask(ALPHA, "{'do': 'publish', 'topic': 'prices', 'text': '42'}");
    next("number");
    ask(ALPHA, "{'do': 'publish', 'topic': 'prices', 'body': 'NDI='}");
    next("number");
    ask(ALPHA, "{'do': 'request', 'peer': '" + peer + "', 'topic': 'chess', 'text': 'e4'}");
    ask(
        ALPHA,
        "{'do': 'request', 'peer': '" + peer + "', 'topic': 'go', 'body': '', 'seconds': 9}");
    shareWork();
    readHistory();
    manageReaders();
    subscribeAndAwaitCopies(peer);
    ask(ALPHA, "{'do': 'disconnect', 'token': '" + token + "'}");
    next("reason");
    try (Nobody nobody = new Nobody()) {
      ask(ALPHA, "{'do': 'connect', 'address': '" + nobody.address() + "'}");
    }
    ask(ALPHA, "{'do': 'ban', 'peer': '" + peer + "', 'seconds': 1}");

    new Released("bus.txt").mustBeAmong(now);
  }

  @Test
  @Tag("slow")
  void aHubWithGroupsTakesWhatItTookAndAnswersWithWhatItDid(@TempDir Path folder) throws Exception {
    try (PrivateNetworkFixture network = new PrivateNetworkFixture(folder, 2)) {
      HubFixture.restart(network);
      bus = network.vertx.eventBus();
      String hub = network.hub.identity().toString();
      succeed("{'do': 'publish', 'topic': 'alarms', 'text': 'ring', 'timeToLive': '1ms'}");
      String anna = network.join(network.options("anna"), "member").identity().toString();
      useHeaders(anna);
      usePatterns();
      useGroups(hub);
      network.until(
          () -> send(HUB, JsonObject.of("do", "presence")).encode().contains(anna), "anna is seen");
      String cursor = succeed("{'do': 'presence'}").getString("cursor");
      succeed("{'do': 'presence', 'witnesses': ['" + hub + "'], 'peer': '" + anna + "'}");
      succeed("{'do': 'presence', 'most': 5, 'after': '" + "0".repeat(64) + "'}");
      succeed("{'do': 'presence', 'cursor': '" + cursor + "', 'seconds': 1}");
      succeed("{'do': 'flush', 'topic': 'news', 'copies': 0, 'acceptLoss': false}");
      succeed(
          "{'do': 'latest', 'topic': 'news', 'key': 'a', 'byAuthor': true, 'dismissMissing': true}");
    }

    // Whether a change comes within that second is open.
    now.removeIf(line -> line.contains("[cursor, seconds] -> nodes"));
    new Released("bus-hub.txt").mustBeAmong(now);
  }

  @Test
  @Tag("slow")
  void hubsWithPresetsTakeWhatTheyTookAndAnswerWithWhatTheyDid(@TempDir Path folder)
      throws Exception {
    try (PrivateNetworkFixture network = new PrivateNetworkFixture(folder, 2)) {
      Node anna = StandbyFixture.start(network);
      bus = network.vertx.eventBus();
      String copies = "'copies': 2, 'minCopies': 1, 'replicaRole': 'hub', 'seconds': 60}";
      ask(ANNA, "{'do': 'publish', 'topic': 'news', 'text': 'rain', " + copies);
      ask(ANNA, "{'do': 'flush', " + copies);
      ask(HUB, "{'do': 'publish', 'topic': 'orders', 'text': 'a hub may not publish this'}");
      succeed("{'do': 'groups'}");
      String reader = "{'topic': 'news', 'as': 'board', 'do': ";
      succeed(reader + "'deleteReader'}");
      listen(
          succeed(reader + "'startReader', 'acknowledgeExpired': true}").getString("address"),
          "a reader");
      succeed(reader + "'stopReader'}");

      network.until(
          () -> send(HUB, JsonObject.of("do", "presence")).encode().contains("anna"),
          "anna is seen");
      succeed("{'do': 'presence', 'members': ['an*']}");
      Path firmware = Files.writeString(folder.resolve("a.bin"), "firmware 2");
      FilePublishOptions options =
          new FilePublishOptions().setMetadata(JsonObject.of("version", 2));
      await(network.hub.network().files("firmware").publish(firmware, options).future());
      JsonObject page = send(HUB, JsonObject.of("do", "replay", "topic", "firmware"));
      take(
          "the text of a file's reference",
          new JsonObject(page.getJsonArray("messages").getJsonObject(0).getString("text")));
      useFiles();
      hearOfRevocation(network, anna);
    }

    // Only the active hub lists instances, and either may be active.
    now.removeIf(line -> line.contains("members[]"));
    new Released("bus-presets.txt").mustBeAmong(now);
  }

  @Test
  @Tag("slow")
  void aFleetOfDevicesTakesWhatItTookAndAnswersWithWhatItDid(@TempDir Path folder)
      throws Exception {
    try (FleetFixture fleet = new FleetFixture(folder)) {
      DeviceFixture devices = DeviceFixture.start(fleet);
      bus = fleet.vertx.eventBus();
      succeed(BACKEND, "{'do': 'membership'}");
      succeed(BACKEND, "{'do': 'membership', 'peer': '" + fleet.hubs.getFirst().identity() + "'}");
      succeed(
          BACKEND, "{'do': 'createCodes', 'names': ['acme/1'], 'seconds': 60, 'replace': true}");
      succeed(
          BACKEND,
          "{'do': 'request', 'member': 'acme/1', 'topic': 'doors', 'text': 'open', 'deadline': true, 'seconds': 20}");
      ask(BACKEND, "{'do': 'request', 'member': 'acme/2', 'topic': 'doors', 'text': 'open'}");
      String cursor = succeed(FLEET_HUB, "{'do': 'devices', 'sort': 'name', 'descending': false}")
          .getJsonArray("devices")
          .getJsonObject(0)
          .getString("cursor");
      succeed(FLEET_HUB, "{'do': 'devices', 'sort': 'name', 'most': 1, 'after': '" + cursor + "'}");
      succeed(
          FLEET_HUB,
          "{'do': 'devices', 'state': ['online'], 'members': ['acme/*'], 'role': 'station',"
              + " 'device': 'acme/1', 'search': 'acme', 'problems': false}");
      succeed(FLEET_HUB, "{'do': 'trace', 'id': '" + devices.order() + "'}");
      succeed(FLEET_HUB, "{'do': 'trace', 'topic': 'orders/acme/1', 'key': 'A-1'}");
      succeed(FLEET_HUB, "{'do': 'trace', 'pattern': 'orders/*', 'key': 'A-1'}");
      succeed(FLEET_HUB, "{'do': 'dismissDevice', 'peer': '" + devices.gone() + "'}");
      for (String verb : List.of("startHubDrain", "hubDrainStatus", "cancelHubDrain")) {
        succeed(FLEET_HUB, "{'do': '" + verb + "'}");
      }
    }

    new Released("bus-fleet.txt").mustBeAmong(now);
  }

  private void useFiles() {
    String file = "'topic': 'firmware', 'name': 'b.bin', 'key': 'b', 'metadata': {'version': 3}";
    String fetch = "'topic': 'firmware', 'offset': 0, 'length': 3, 'seconds': 60, 'reference': "
        + succeed("{'do': 'publishFile', 'text': 'abc', 'copies': 1, 'minCopies': 1,"
                + " 'replicaRole': 'hub', 'seconds': 60, " + file + "}")
            .getJsonObject("reference");
    succeed("{'do': 'fetchFile', " + fetch + "}");
    String download = transferOf("{'do': 'startDownload', " + fetch + "}");
    succeed(download + "'readChunk', 'offset': 0}");

    String start = "{'do': 'startUpload', 'size': 3, " + file + "}";
    String upload = transferOf(start);
    succeed(upload + "'writeChunk', 'offset': 0, 'body': 'ZGVm'}");
    succeed(upload + "'transferStatus'}");
    succeed(upload + "'finishUpload', 'size': 3}");
    succeed(transferOf(start) + "'cancelTransfer'}");
    succeed("{'do': 'files', 'topic': 'firmware', 'most': 5}");
  }

  /** Starts a transfer, and returns the beginning of a command for it. */
  private String transferOf(String start) {
    return "{'transfer': '" + succeed(start).getString("transfer") + "', 'do': ";
  }

  private void hearOfRevocation(PrivateNetworkFixture network, Node author) throws Exception {
    String instance = succeed("{'do': 'consume', 'group': 'billing', 'topic': 'orders',"
            + " 'hubRole': 'hub', 'invalidated': true}")
        .getString("address");
    bus.<JsonObject>localConsumer(instance, call -> {
      if (call.body().containsKey("invalidated")) {
        take("an instance is told", call.body());
        heard.add(call.body());
      }
      call.reply(new JsonObject());
    });
    await(author.network().publish("orders", Buffer.buffer("tea"), new PublishOptions()));
    await(network.owner.with(new OwnerOptions().setPurge(true)).remove("anna"));
    next("invalidated");
  }

  private void useHeaders(String anna) throws InterruptedException {
    String headers = "'headers': {'tenant': 'north', 'tag': ['a', 'b']}";
    answer(
        "fencewire.anna.json.handle.chess",
        JsonObject.of("text", "e5", "headers", JsonObject.of("clock", "90")));
    succeed("{'do': 'request', 'peer': '" + anna + "', 'topic': 'chess', 'text': 'e4', " + headers
        + "}");
    listen(
        succeed("{'do': 'subscribe', 'pattern': 'doors.*'}").getString("address"),
        "a subscription");
    succeed("{'do': 'publish', 'topic': 'doors.7', 'text': 'open', 'key': '7', 'timeToLive': 600, "
        + headers + "}");
    next("headers");
    succeed("{'do': 'unsubscribe', 'pattern': 'doors.*'}");
  }

  private void usePatterns() throws InterruptedException {
    succeed("{'do': 'replay', 'pattern': 'doors.*'}");
    String reader = "{'pattern': 'alarm*', 'as': 'guard', 'do': ";
    // A notice of expiry is told only once, so the listener comes first.
    String address = HUB + ".pattern.continue.alarm*.guard";
    listen(address, "a reader");
    assertThat(succeed(reader + "'startReader'}").getString("address")).isEqualTo(address);
    next("expired");
    succeed("{'do': 'readers'}");
    manage(reader);
    succeed(reader + "'stopReader'}");
    succeed(reader + "'deleteReader'}");
  }

  private void useGroups(String hub) throws InterruptedException {
    succeed("{'do': 'groups'}");
    succeed("{'do': 'groups', 'group': 'shipping'}");
    String instance = succeed(
            "{'do': 'consume', 'group': 'doors', 'pattern': 'doors.*', 'hubs': ['" + hub
                + "'], 'concurrency': 2, 'maxBatchSize': 5, 'maxBatchWait': '20ms', 'timeout': 60}")
        .getString("address");
    bus.<JsonObject>localConsumer(instance, batch -> {
      take("an instance is asked", batch.body());
      batch.reply(new JsonObject());
      heard.add(batch.body());
    });
    next("messages");
    succeed("{'do': 'leave', 'address': '" + instance + "'}");
    manage("{'group': 'shipping', 'do': ");
    succeed("{'do': 'consume', 'group': 'shipping', 'topic': 'parcels'}");
  }

  private void manage(String reader) {
    succeed(reader + "'deadLetters'}");
    succeed(reader + "'discard', 'all': true}");
    succeed(reader + "'retry', 'all': true}");
    succeed(reader + "'seek', 'to': 'end'}");
  }

  private JsonObject succeed(String quoted) {
    return succeed(HUB, quoted);
  }

  private JsonObject succeed(String address, String quoted) {
    JsonObject answer = ask(address, quoted);
    assertThat(answer.getString("error")).as(quoted).isNull();
    return answer;
  }

  private void shareWork() {
    ask(BETA, "{'do': 'handle', 'topic': 'chess', 'atOnce': 4}");
    ask(ALPHA, "{'do': 'request', 'topic': 'chess', 'text': 'e4'}");
    ask(ALPHA, "{'do': 'request', 'topic': 'chess', 'body': '', 'repeatable': true, 'seconds': 9}");
    ask(BETA, "{'do': 'drain', 'topic': 'chess'}");
  }

  private void readHistory() throws InterruptedException {
    JsonObject order = new JsonObject().put("do", "publish").put("topic", "orders");
    String first = send(ALPHA, order.put("text", "{\"item\": \"jam\"}")).getString("id");
    send(ALPHA, order.put("text", "{\"item\": \"tea\"}"));
    ask(ALPHA, "{'do': 'replay', 'topic': 'orders'}");
    ask(ALPHA, "{'do': 'replay', 'topic': 'orders', 'last': 1}");
    ask(ALPHA, "{'do': 'replay', 'topic': 'orders', 'after': '" + first + "', 'most': 5}");
    String table = "{'do': 'latest', 'topic': 'orders', 'key': 'item', ";
    ask(ALPHA, table + "'of': 'tea'}");
    ask(ALPHA, table + "'removed': 'sold', 'after': 'jam', 'most': 5}");
    ask(ALPHA, table + "'table': 'items'}");
    listen(ALPHA + ".continue.orders.billing", ALPHA + ".continue.orders.billing");
    ask(ALPHA, "{'do': 'startReader', 'topic': 'orders', 'as': 'billing'}");
    next("number");
    ask(ALPHA, "{'do': 'startReader', 'topic': 'orders', 'as': 'audit', 'fromNow': true}");
    ask(ALPHA, "{'do': 'readers'}");
    ask(ALPHA, "{'do': 'deleteReader', 'topic': 'orders', 'as': 'unused'}");
    ask(ALPHA, "{'do': 'skipped', 'topic': 'orders', 'as': 'billing', 'most': 5}");
    ask(ALPHA, "{'do': 'syncStatus'}");
    ask(ALPHA, "{'do': 'purge', 'topic': 'prices'}");
  }

  private void manageReaders() {
    String letter = DeadLetters.leaveOne(PeerNetwork.of(nodes.vertx, "alpha"));
    String reader = "{'topic': 'invoices', 'as': 'printer', 'do': ";
    ask(ALPHA, reader + "'deadLetters'}");
    ask(ALPHA, reader + "'deadLetters', 'most': 5, 'after': '" + letter + "'}");
    for (String command : new String[] {"'retry'", "'discard'"}) {
      ask(ALPHA, reader + command + ", 'id': '" + letter + "'}");
      ask(ALPHA, reader + command + ", 'all': true}");
    }
    assertThat(ask(ALPHA, reader + "'seek', 'to': 'end'}").fieldNames()).doesNotContain("error");
    ask(
        ALPHA,
        reader + "'startReader', 'maxAttempts': 2, 'deliverLate': true, 'backoff': '500ms',"
            + " 'maxBackoff': 9, 'timeout': 9}");
    ask(ALPHA, reader + "'stopReader'}");
  }

  private void subscribeAndAwaitCopies(String peer) {
    String news = "{'topic': 'news', 'do': ";
    String board = ask(ALPHA, news + "'subscribe', 'as': 'board'}").getString("address");
    assertThat(board).isEqualTo(ALPHA + ".subscription.news.board");
    ask(ALPHA, news + "'unsubscribe', 'as': 'board'}");
    ask(ALPHA, news + "'unsubscribe'}");
    for (String copies :
        new String[] {"'copies': 0}", "'replicas': ['" + peer + "'], 'seconds': 1}"}) {
      ask(ALPHA, news + "'publish', 'text': 'rain', " + copies);
      ask(ALPHA, news + "'flush', " + copies);
    }
  }

  private void awaitRoundTrip() {
    long end = System.nanoTime() + TimeUnit.SECONDS.toNanos(20);
    JsonObject peers = new JsonObject().put("do", "peers");
    while (send(ALPHA, peers).getJsonArray("peers").getJsonObject(0).getValue("rtt") == null) {
      assertThat(System.nanoTime() - end).as("a ping every 50 ms").isNegative();
    }
  }

  private JsonObject send(String address, JsonObject command) {
    return await(bus.<JsonObject>request(address, command)).body();
  }

  private JsonObject ask(String address, String quoted) {
    JsonObject command = new JsonObject(quoted.replace('\'', '"'));
    JsonObject answer = send(address, command);
    take(address + " answers " + command.remove("do") + " " + command.fieldNames(), answer);
    return answer;
  }

  /** Answers what the node asks at an address. */
  private void answer(String address, JsonObject answer) {
    await(bus.<JsonObject>localConsumer(address, question -> {
          take(address + " is asked", question.body());
          question.reply(answer);
        })
        .completion());
  }

  private void listen(String address, String called) {
    await(bus.localConsumer(address, (Message<JsonObject> message) -> {
          JsonObject told = message.body();
          take(called + " tells " + told.getString("event", "a message"), told);
          heard.add(told);
        })
        .completion());
  }

  /** Waits until something with this field was told. */
  private void next(String field) throws InterruptedException {
    JsonObject told;
    do {
      told = heard.poll(20, TimeUnit.SECONDS);
      assertThat(told).as("something with " + field + " within 20 s").isNotNull();
    } while (!told.containsKey(field));
  }

  private void take(String what, JsonObject json) {
    String beginning = what.replaceFirst("(alpha|beta|hub-1|hub|anna|backend)", "NODE");
    Shape.of(json).forEach(field -> now.add(beginning + " -> " + field));
  }
}
