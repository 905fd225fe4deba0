package io.fencewire.guide;

import static io.fencewire.Ear.await;
import static io.fencewire.storm.Patience.until;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.fencewire.Fencewire;
import io.fencewire.FencewireOptions;
import io.fencewire.LoggedWarnings;
import io.fencewire.NetworkOwner;
import io.fencewire.Node;
import io.fencewire.PortAllocator;
import io.fencewire.Preset;
import io.fencewire.api.ConsumerOptions;
import io.fencewire.api.FilePublishOptions;
import io.fencewire.api.NotReplicatedException;
import io.fencewire.api.PeerNetwork;
import io.fencewire.api.PublishOptions;
import io.fencewire.api.RetentionFullException;
import io.fencewire.api.RoleOptions;
import io.fencewire.api.TopicPattern;
import io.fencewire.peer.Judgement;
import io.fencewire.peer.MessageId;
import io.vertx.core.Future;
import io.vertx.core.Vertx;
import io.vertx.core.buffer.Buffer;
import io.vertx.core.json.JsonArray;
import io.vertx.core.json.JsonObject;
import java.io.File;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Set;
import java.util.concurrent.ConcurrentHashMap;
import java.util.stream.Stream;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/** What docs/reference/storage.md promises of the presets, on real nodes. */
@Tag("slow")
@SuppressWarnings("NullAway.Init")
class PresetsPageTest {
  private static final String ORDERS = "orders/anna";
  private static final Buffer LARGE = Buffer.buffer(new byte[30_000]);

  private final Vertx vertx = Vertx.vertx();
  private final int port = PortAllocator.reserve();
  private final String address = "127.0.0.1:" + port;

  @TempDir
  private Path folder;

  private FencewireOptions hubOptions;
  private Node hub;
  private NetworkOwner owner;

  @AfterEach
  void close() {
    await(vertx.close());
  }

  private Node start(FencewireOptions options) {
    return await(Fencewire.start(vertx, options));
  }

  private FencewireOptions options(Preset preset, String name) {
    return new FencewireOptions()
        .setPreset(preset)
        .setDataDirectory(folder.resolve(name).toString())
        .setListen("127.0.0.1", preset == Preset.HUB ? port : 0)
        .set("gossip.linger", "0s")
        .set("storage.maxBytes", "4MiB");
  }

  /** A restart of the hub has no invitation. */
  private void startNetwork(boolean hasHubRole) {
    String owned = folder.resolve("owner").toString();
    hubOptions = options(Preset.HUB, "hub")
        .set("groups", JsonArray.of(JsonObject.of("name", "billing", "topic", "orders/*")));
    hub = start(new FencewireOptions(hubOptions)
        .setInvitation(await(
            hasHubRole
                ? NetworkOwner.createWithHubRole(vertx, owned, "shops", 2, address)
                : NetworkOwner.create(vertx, owned, "shops", 2, address))));
    owner = await(NetworkOwner.open(vertx, owned));
  }

  private FencewireOptions member(Preset preset, String name) {
    return options(preset, name).setInvitation(await(owner.invite(name, "member")));
  }

  private static List<MessageId> fill(Node device, String topic) {
    List<MessageId> ids = new ArrayList<>();
    assertThatThrownBy(() -> {
          while (ids.size() < 400) {
            ids.add(device.network().publish(topic, LARGE).await());
          }
        })
        .isInstanceOf(RetentionFullException.class)
        .hasMessageContaining("the outbox is full");
    return ids;
  }

  private static PublishOptions briefly() {
    return new PublishOptions().setTimeout(Duration.ofSeconds(2));
  }

  private static void awaitSpace(PeerNetwork network, String topic) {
    until(
        () -> await(network.publish(topic, LARGE).map(true).otherwise(false)),
        () -> "the outbox stays full");
  }

  @Test
  void threeSettingsGetAMessageToTheHub() {
    startNetwork(true);
    String directory = folder.resolve("new/anna").toString();
    String invitation = await(owner.invite("anna", "member"));
    FencewireOptions options = new FencewireOptions()
        .setPreset(Preset.DEVICE)
        .setDataDirectory(directory)
        .setInvitation(invitation);
    PeerNetwork network = start(options.setListen("127.0.0.1", 0)).network();

    network.publish("orders/anna", Buffer.buffer("tea"), new PublishOptions()).await();
    network.flush().await();

    assertThat(await(network.flushAndCount(new PublishOptions()))).isEqualTo(1);
    assertThat(Path.of(directory, "fencewire.key")).exists();
  }

  @Test
  void aHubAcknowledgesEveryTopicOfANodeWithoutAPreset() {
    startNetwork(false);
    Node plain =
        start(new FencewireOptions().setInvitation(await(owner.invite("plain", "member"))));
    await(plain.network().connect(address).otherwiseEmpty());

    assertThat(await(plain.network().publishAndCount("any", LARGE, new PublishOptions()))
            .copies())
        .isEqualTo(1);
  }

  @ParameterizedTest
  @ValueSource(booleans = {true, false})
  void aGatewayAndANeighbourFreeNothingAndAStoppedGroupLosesNothing(boolean hasHubRole)
      throws IOException {
    startNetwork(hasHubRole);
    Node gateway = start(member(Preset.GATEWAY, "gate"));
    JsonArray site = JsonArray.of(gateway.address());
    Node neighbour = start(member(Preset.DEVICE, "ben").set("peers.trusted", site));
    Set<MessageId> heard = ConcurrentHashMap.newKeySet();
    neighbour.network().replay(ORDERS).handler(message -> heard.add(message.id()));
    FencewireOptions annaOptions =
        member(Preset.DEVICE, "anna").set("peers.trusted", site).set("files.maxBytes", "1MiB");
    Node first = start(annaOptions);
    await(first.network().publish("hello", LARGE, new PublishOptions()));
    await(hub.close());

    Path photo = Files.write(folder.resolve("photo"), new byte[700_000]);
    assertThatThrownBy(() -> first
            .network()
            .files("photos")
            .publish(photo, new FilePublishOptions().setCopies(briefly()))
            .future()
            .await())
        .isInstanceOf(NotReplicatedException.class);
    Files.write(photo, new byte[700_001]);
    assertThatThrownBy(
            () -> first.network().files("photos").publish(photo).future().await())
        .hasMessageContaining("files.maxBytes");
    List<MessageId> ids = fill(first, ORDERS);
    until(() -> heard.containsAll(ids), () -> "the neighbour has " + heard.size());
    assertThatThrownBy(() -> first.network().topic(ORDERS).flush(briefly()).await())
        .isInstanceOf(NotReplicatedException.class);
    await(first.close());
    Node anna = start(annaOptions);
    ids.addAll(fill(anna, ORDERS));
    assertThat(ids).hasSizeBetween(75, 105);

    hub = start(hubOptions);
    awaitSpace(anna.network(), "hello");
    ids.addAll(fill(anna, ORDERS));
    Set<MessageId> billed = ConcurrentHashMap.newKeySet();
    await(start(member(Preset.DEVICE, "office"))
        .network()
        .topics(TopicPattern.of("orders/*"))
        .consume("billing", new ConsumerOptions().setHubs(hub.identity()), order -> {
          billed.add(order.id());
          return Future.succeededFuture();
        }));

    until(() -> billed.containsAll(ids), () -> billed.size() + " of " + ids.size() + " are billed");
    await(anna.network().flush());
    until(
        () -> await(
            anna.network().files("photos").publish(photo).future().map(true).otherwise(false)),
        () -> "the first photo stays");
  }

  @Test
  void aNewDevicePublishesBeforeItsAdmissionAndLearnsWhatWasForbidden() {
    startNetwork(true);
    await(owner.setRole(new RoleOptions("till").addPublish("orders/{name}").addRead("prices")));
    FencewireOptions options =
        options(Preset.DEVICE, "anna").setInvitation(await(owner.invite("anna", "till")));
    await(hub.close());
    Node first = start(options);
    MessageId allowed = await(first.network().publish(ORDERS, LARGE));
    List<MessageId> forbidden = fill(first, "prices");
    await(first.close());
    Node anna = start(options);
    Set<MessageId> revoked = ConcurrentHashMap.newKeySet();
    anna.network().membership().onInvalidated(revoked::add);

    Set<MessageId> stored = ConcurrentHashMap.newKeySet();
    start(hubOptions).network().replay(ORDERS).handler(message -> stored.add(message.id()));

    until(
        () -> stored.contains(allowed) && revoked.containsAll(forbidden),
        () -> stored + " and " + revoked.size());
    assertThatThrownBy(() -> anna.network().flush().await())
        .isInstanceOf(NotReplicatedException.class);
    // Revoked messages leave the store in steps, and a flush reports only those that have left.
    PublishOptions accepting = new PublishOptions().setAcceptLoss(true);
    until(
        () -> await(anna.network().flush(accepting).map(true).otherwise(false)),
        () -> "each flush reports a loss");
    awaitSpace(anna.network(), ORDERS);
  }

  @Test
  void aSoleHubKeepsHandledMessagesWhileItHasSpaceAndAFailedFlushBlocksNothing() {
    startNetwork(true);
    await(owner.setRole(new RoleOptions("hub").addPublish("*").addHandle("*")));
    await(hub.close());
    PeerNetwork network = start(hubOptions
            .set("storage.maxBytes", "8MiB")
            .set(
                "groups",
                new JsonArray(Stream.of("a", "b", "c", "d")
                    .map(name -> JsonObject.of("name", name, "topic", name))
                    .toList())))
        .network();
    await(network
        .topic("a")
        .consume("a", new ConsumerOptions().setHubRole("hub"), job -> Future.succeededFuture()));
    await(network.publish("a", LARGE));
    assertThatThrownBy(() -> network.flush(briefly()).await())
        .isInstanceOf(NotReplicatedException.class);

    for (int i = 0; i < 150; i++) {
      awaitSpace(network, "a");
    }
    until(
        () -> storedBytes() > 150L * LARGE.length(),
        () -> "the hub stores " + storedBytes() + " bytes");

    for (int i = 0; i < 300; i++) {
      await(network.publish("other", LARGE));
    }
    until(() -> storedBytes() < 9 << 20, () -> "the hub stores " + storedBytes() + " bytes");
  }

  private long storedBytes() {
    return Stream.of(folder.resolve("hub/messages").toFile().listFiles())
        .mapToLong(File::length)
        .sum();
  }

  @ParameterizedTest
  @ValueSource(
      strings = {
        "[]",
        "[{'topic':'orders/*','keep':'2MiB','whenFull':'refuse','readers':[{'name':'billing'}]}]"
      })
  void aHubThatLacksAGroupGivesACopyButEmptiesNoOutbox(String rules) throws IOException {
    startNetwork(true);
    await(hub.close());
    hub = start(hubOptions.set("gossip.retention", new JsonArray(rules.replace('\'', '"'))));
    start(options(Preset.HUB, "second")
        .setListen("127.0.0.1", 0)
        .setInvitation(await(owner.invite("second", "hub"))));
    PeerNetwork anna =
        start(member(Preset.DEVICE, "anna").set("files.maxBytes", "1MiB")).network();
    until(() -> anna.membership().status().isActive(), () -> "it is not admitted");
    assertThat(await(anna.publishAndCount(ORDERS, LARGE, new PublishOptions().setMinCopies(2)))
            .copies())
        .isEqualTo(2);

    await(hub.close());
    Path scan = Files.write(folder.resolve("scan"), new byte[700_000]);
    await(anna.files(ORDERS)
        .publish(scan, new FilePublishOptions().setCopies(new PublishOptions()))
        .future());
    Files.write(scan, new byte[700_001]);
    assertThatThrownBy(() -> anna.files(ORDERS).publish(scan).future().await())
        .hasMessageContaining("files.maxBytes");
    assertThatThrownBy(() -> {
          for (int i = 0; i < 150; i++) {
            anna.publish(ORDERS, LARGE, new PublishOptions().setCopies(1)).await();
          }
        })
        .isInstanceOf(RetentionFullException.class)
        .hasMessageContaining("has all its consumer groups");
    assertThatThrownBy(() -> await(anna.flush(briefly())))
        .hasMessageContaining("it lacks another hub's group");

    hub = start(hubOptions);
    awaitSpace(anna, ORDERS);
    until(
        () -> await(anna.files(ORDERS).publish(scan).future().map(true).otherwise(false)),
        () -> "the first scan stays");
  }

  @Test
  void theFilesOfAStoppedGroupLeaveSpaceForOthers() throws IOException {
    startNetwork(true);
    await(hub.close());
    hub = start(hubOptions.set("files.maxBytes", "2MiB"));
    PeerNetwork anna = start(member(Preset.DEVICE, "anna")).network();
    FilePublishOptions copied = new FilePublishOptions().setCopies(new PublishOptions());
    for (int i = 0; i < 6; i++) {
      Path scan = Files.write(folder.resolve("scan"), new byte[500_000 + i]);
      await(anna.files(ORDERS)
          .publish(scan, i == 0 ? copied : new FilePublishOptions())
          .future());
    }
    assertThatThrownBy(() -> anna.files(ORDERS)
            .flush(new PublishOptions().setTimeout(Duration.ofSeconds(6)))
            .await())
        .isInstanceOf(NotReplicatedException.class);

    await(anna.files("firmware").publish(folder.resolve("scan"), copied).future());

    await(anna.topics(TopicPattern.of("orders/*"))
        .consume(
            "billing", new ConsumerOptions().setHubRole("hub"), scan -> Future.succeededFuture()));
    until(
        () -> await(anna.files(ORDERS).flush(briefly()).map(true).otherwise(false)),
        () -> "the hub does not take the other files");
  }

  @Test
  void aReplacementThatLacksItsAddedKeyIsToldSo() {
    startNetwork(true);
    String invitation =
        await(owner.add(start(new FencewireOptions()).identity(), "anna", "member"));
    LoggedWarnings log = new LoggedWarnings();
    try {
      start(options(Preset.DEVICE, "anna").setInvitation(invitation));

      until(
          () -> log.lines().toString().contains("admits only the key"),
          () -> log.lines().toString());
    } finally {
      log.close();
    }
  }

  @Test
  void aMisspelledRoleIsNamed() {
    startNetwork(true);
    Node device = start(member(Preset.DEVICE, "anna").set("publish.replicaRole", "hubs"));
    until(() -> device.network().membership().status().isActive(), () -> "it is not admitted");

    assertThatThrownBy(() -> device.network().flush().await())
        .hasMessageContaining("has no role 'hubs'");
  }

  @Test
  void aSoleHubThatDoesNotRetainATopicEmptiesTheOutbox() {
    startNetwork(true);
    Node device = start(member(Preset.DEVICE, "anna"));
    await(device.network().publish("hello", LARGE, new PublishOptions()));
    await(hub.close());
    fill(device, "news");

    hub = start(hubOptions.set("storage.retainAll", false).set("storage.maxBytes", "64MiB"));

    awaitSpace(device.network(), "news");
    await(device.network().flush());
  }

  @Test
  void aFullNodeWithoutTheRoleIsNoHub() {
    startNetwork(true);
    Node office = start(member(Preset.PEER, "office"));
    Node device = start(member(Preset.DEVICE, "anna").setBootstrap(office.address()));
    await(office.network().publish("hello", LARGE, new PublishOptions()));
    await(device.network().publish("hello", LARGE, new PublishOptions()));
    await(hub.close());
    fill(device, ORDERS);

    await(device.network().flush(new PublishOptions().setReplicas(office.identity())));

    assertThat(fill(device, ORDERS)).hasSizeLessThan(5);
  }

  @Test
  void inAnOpenNetworkOnlyAConfiguredHubCounts() {
    Node device = start(options(Preset.DEVICE, "device").setBootstrap(address));
    Node stranger = start(options(Preset.PEER, "stranger").set("storage.retainAll", true));
    await(device.network().connect(stranger.address()));
    fill(device, ORDERS);
    assertThatThrownBy(() -> device.network().flush(briefly()).await())
        .isInstanceOf(NotReplicatedException.class);

    start(options(Preset.HUB, "hub"));

    awaitSpace(device.network(), ORDERS);
    await(device.network().flush());
  }

  @Test
  void aNewOutboxKeepsEarlierMessagesThatOnlyANeighbourHasAndRemembersAHubsCopies() {
    Node neighbour = start(options(Preset.PEER, "neighbour").set("storage.retainAll", true));
    FencewireOptions options = options(Preset.DEVICE, "device").setBootstrap(address);
    Node before = start(new FencewireOptions(options)
        .set("storage.outbox", false)
        .setBootstrap(neighbour.address()));
    for (int i = 0; i < 60; i++) {
      await(before.network().publish(ORDERS, LARGE));
    }
    await(before.network().flush());
    await(before.close());
    await(neighbour.close());

    Node device = start(options);
    assertThat(fill(device, "other")).hasSizeBetween(15, 45);

    hub = start(options(Preset.HUB, "hub").set("storage.maxBytes", "32MiB"));
    awaitSpace(device.network(), "other");
    await(device.network().flush());
    await(device.close());
    await(hub.close());
    assertThat(fill(start(options), "other")).hasSizeGreaterThan(70);
  }

  @Test
  void anExplicitRuleWinsAndEachFlushReportsItsLoss() {
    Node device = start(options(Preset.DEVICE, "device")
        .setBootstrap(address)
        .set("gossip.retention", JsonArray.of(JsonObject.of("topic", "noise", "keep", "1MiB")))
        .set("cache.maxBytes", "1MiB"));
    for (int i = 0; i < 150; i++) {
      await(device.network().publish("noise", LARGE));
    }
    start(options(Preset.HUB, "hub").set("storage.retainAll", true));

    for (int i = 0; i < 2; i++) {
      assertThatThrownBy(() -> device.network().flush().await()).hasMessageContaining("evicted");
    }
    await(device.network().flush(new PublishOptions().setAcceptLoss(true)));
  }

  @Test
  void whatTheHubDeclinesDoesNotFillTheOutboxForEver() {
    Node strict = start(options(Preset.HUB, "hub"));
    await(strict.network().validate(ORDERS, message -> Future.succeededFuture(Judgement.IGNORE)));
    Node device = start(options(Preset.DEVICE, "device").setBootstrap(address));

    for (int i = 0; i < 150; i++) {
      awaitSpace(device.network(), ORDERS);
    }

    assertThatThrownBy(() -> device.network().flush(briefly()).await())
        .isInstanceOf(NotReplicatedException.class);
  }
}
