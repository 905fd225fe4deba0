package io.fencewire.acceptance;

import static io.fencewire.Ear.await;
import static io.fencewire.Ear.failure;
import static io.fencewire.acceptance.Inbox.until;
import static io.vertx.core.Future.succeededFuture;
import static io.vertx.core.buffer.Buffer.buffer;
import static org.assertj.core.api.Assertions.assertThat;

import io.fencewire.NetworkOwner;
import io.fencewire.Node;
import io.fencewire.NodeHealth;
import io.fencewire.NodeMeterBinder;
import io.fencewire.Preset;
import io.fencewire.acceptance.AcceptanceCase.Api;
import io.fencewire.acceptance.AcceptanceCase.Nodes;
import io.fencewire.api.DeviceQuery;
import io.fencewire.api.DeviceStatus;
import io.fencewire.api.DialException;
import io.fencewire.api.HeldBackReport;
import io.fencewire.api.Membership;
import io.fencewire.api.NodeClosingException;
import io.fencewire.api.NodePresence;
import io.fencewire.api.OwnerOptions;
import io.fencewire.api.PeerNetwork;
import io.fencewire.api.PeerNetwork.Subscription;
import io.fencewire.api.PermissionDeniedException;
import io.fencewire.api.Presence;
import io.fencewire.api.PublishOptions;
import io.fencewire.api.RoleOptions;
import io.fencewire.peer.DeviceState;
import io.fencewire.peer.MemberState;
import io.fencewire.peer.MemberStatus;
import io.fencewire.peer.MessageId;
import io.fencewire.peer.Outcome;
import io.fencewire.peer.PathKind;
import io.fencewire.peer.PeerConnection;
import io.fencewire.peer.PeerEvent;
import io.fencewire.peer.PeerId;
import io.micrometer.core.instrument.simple.SimpleMeterRegistry;
import io.vertx.core.Future;
import io.vertx.core.json.JsonObject;
import java.nio.file.Path;
import java.time.Duration;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;

/** Connections, presence, members, and the presets that the fleet does not have from its start. */
final class NetworkCases {
  private NetworkCases() {}

  @AcceptanceCase(feature = Feature.CONNECTIONS)
  static void aLateDisconnectDoesNotHarmTheNextConnection(Caller app) {
    PeerNetwork network = app.network();
    RemoteNode guest = app.fleet().startGuest();
    app.atEnd(guest::close);
    Inbox<PeerEvent> events = new Inbox<>();
    app.atEnd(network.onEvent(events::add)::cancel);

    PeerConnection first = await(network.connect(guest.address()));
    events.next(event -> event instanceof PeerEvent.Connected made
        && made.connection().token().equals(first.token()));
    assertThat(await(network.paths()))
        .anyMatch(path ->
            path.connection().token().equals(first.token()) && path.kind() == PathKind.DIRECT);
    assertThat(await(network.disconnect(first.token()))).isEqualTo(Outcome.WRITTEN);
    events.next(event -> event instanceof PeerEvent.Disconnected end
        && end.connection().token().equals(first.token()));
    until(() -> assertThat(guest.peers()).isEmpty());

    PeerConnection second = await(network.connect(guest.address()));
    until(() -> assertThat(await(network.disconnect(first.token()))).isEqualTo(Outcome.STALE));
    until(() -> assertThat(await(network.peers()))
        .as("the heartbeat pings the new connection")
        .anyMatch(peer -> peer.connection().token().equals(second.token()) && peer.rtt() != null));

    assertThat(await(network.ban(guest.identity(), Duration.ofMinutes(1))))
        .isEqualTo(Outcome.WRITTEN);
    until(() -> assertThat(guest.peers()).isEmpty());
    assertThat(failure(network.connect(guest.address()))).isInstanceOf(DialException.class);
  }

  @AcceptanceCase(feature = Feature.CONNECTIONS, api = Api.JSON)
  static void connectionsAreManagedInJson(Caller app) {
    RemoteNode guest = app.fleet().startGuest();
    app.atEnd(guest::close);
    Inbox<JsonObject> events = app.register(app.address(".events"));

    String token = app.json("connect", "address", guest.address()).getString("token");
    events.next(event -> event.encode().contains(token));
    assertThat(Caller.field("token", app.json("peers").getJsonArray("peers"))).contains(token);
    assertThat(app.json("disconnect", "token", token).getString("outcome")).isEqualTo("written");
    until(() ->
        assertThat(app.json("disconnect", "token", token).getString("outcome")).isEqualTo("stale"));

    assertThat(app.json("ban", "peer", guest.identity().toString(), "seconds", 60)
            .getString("outcome"))
        .isEqualTo("written");
    assertThat(app.refused("connect", "address", guest.address()).getString("reason"))
        .isNotEmpty();
  }

  @AcceptanceCase(feature = Feature.PRESENCE)
  static void presenceShowsTheDevicesOfEachServer(Caller app) {
    Presence presence = app.network().presence();
    app.atEnd(() -> presence.close());
    await(presence.ready());
    assertThat(presence.witnesses()).containsEntry(app.fleet().hubIdentity(), "");

    Inbox<NodePresence> changes = new Inbox<>();
    presence.changeHandler(changes::add);
    changes.next(change -> change.node().equals(app.peer().identity()));
    for (RemoteNode device : List.of(app.fleet().till(), app.fleet().kiosk())) {
      assertThat(presence.get(device.identity()).state()).isEqualTo(NodePresence.State.ONLINE);
      assertThat(presence.nodes()).extracting(NodePresence::node).contains(device.identity());
    }
  }

  @AcceptanceCase(feature = Feature.DEVICES, nodes = AcceptanceCase.Nodes.HUB)
  static void theDeviceListHasTheDevicesOfEachServerWithTheirReports(Caller app) {
    until(() -> assertThat(
            await(app.network().devices(new DeviceQuery().setStates(DeviceState.ONLINE)))
                .devices())
        .filteredOn(device -> device.version().isPresent())
        .extracting(DeviceStatus::name)
        .contains("till", "kiosk", "shop"));
    assertThat(await(app.network().dismissDevice(PeerId.of(new byte[PeerId.SIZE]))))
        .isFalse();
  }

  @AcceptanceCase(feature = Feature.DEVICES, api = Api.JSON, nodes = AcceptanceCase.Nodes.HUB)
  static void jsonListsADeviceAndTracesItsMessage(Caller app) {
    app.fleet().kiosk().publish(app.topic(), "hello");
    MessageId id = app.collect(app.texts().replay()).next().id();
    until(() -> {
      assertThat(app.json("devices", "device", "kiosk")
              .getJsonArray("devices")
              .getJsonObject(0)
              .getJsonObject("lastMessage"))
          .isNotNull();
      assertThat(Caller.field(
              "state",
              app.json("trace", "id", id.toString())
                  .getJsonArray("messages")
                  .getJsonObject(0)
                  .getJsonArray("hubs")))
          .containsExactly("stored");
    });
    assertThat(app.json("dismissDevice", "peer", "0".repeat(64)).getBoolean("isDismissed"))
        .isFalse();
  }

  @AcceptanceCase(feature = Feature.PRESENCE, api = Api.JSON)
  static void jsonPresenceShowsTheDevicesOfEachServer(Caller app) {
    JsonObject reply = app.json("presence");
    assertThat(Caller.field("peer", reply.getJsonArray("nodes")))
        .contains(
            app.fleet().till().identity().toString(),
            app.fleet().kiosk().identity().toString());
    for (int query = 0; query < 2; query++) { // any JVM may get the command
      assertThat(app.json("presence", "cursor", reply.getString("cursor"), "seconds", 0)
              .getBoolean("isSnapshot"))
          .as("the cursor is lost")
          .isFalse();
    }
  }

  @AcceptanceCase(feature = Feature.MEMBERS)
  static void aMemberKnowsItselfAndTheAuthorsThatItHears(Caller app) {
    Membership membership = app.network().membership();
    Inbox<MemberStatus> statuses = new Inbox<>();
    app.atEnd(membership.onChange(statuses::add)::cancel);
    MemberStatus own = statuses.next(MemberStatus::isActive);
    assertThat(own.role()).isEqualTo(app.place().isHub() ? "hub" : "device");
    assertThat(membership.isPrivate()).isTrue();
    assertThat(membership.status()).isEqualTo(own);

    app.fleet().kiosk().publish(app.topic(), "hello");
    PeerId author = app.collect(app.texts().replay()).next().author();
    assertThat(membership.status(author).name()).isEqualTo("kiosk");
  }

  @AcceptanceCase(feature = Feature.MEMBERS, api = Api.JSON)
  static void aJsonClientLearnsTheMemberOfAnAuthor(Caller app) {
    assertThat(app.json("membership").getString("role"))
        .isEqualTo(app.place().isHub() ? "hub" : "device");

    app.fleet().kiosk().store(app.topic(), "hello");
    String author = Caller.field(
            "author", app.json("replay", "topic", app.topic()).getJsonArray("messages"))
        .get(0);
    for (int query = 0; query < 2; query++) { // any JVM may get the command
      assertThat(app.json("membership", "peer", author).getString("name")).isEqualTo("kiosk");
    }
    assertThat(app.json("membership", "peer", "01".repeat(32)).getString("state"))
        .isEqualTo("unknown");
  }

  @AcceptanceCase(feature = Feature.MEMBERS, nodes = Nodes.DEVICE)
  static void aRoleLimitsItsMember(Caller app) {
    PeerNetwork network = app.network();
    until(() -> assertThat(network.membership().isPrivate())
        .as("this JVM has the policy")
        .isTrue());
    for (Future<?> call : List.of(
        network.publish("salaries", buffer("1")),
        network.read("salaries", "spy", message -> succeededFuture()),
        network.handle("salaries", request -> succeededFuture(request.body())),
        network.request(app.fleet().hubIdentity(), "salaries", buffer("1")))) {
      assertThat(failure(call)).isInstanceOf(PermissionDeniedException.class);
    }
  }

  @AcceptanceCase(feature = Feature.MEMBERS, nodes = Nodes.DEVICE, api = Api.JSON)
  static void aRoleLimitsItsMemberInJson(Caller app) {
    assertThat(app.refused("publish", "topic", "salaries", "text", "1").getBoolean("isDenied"))
        .isTrue();
    assertThat(app.refused("subscribe", "topic", "salaries").getBoolean("isDenied"))
        .isTrue();
  }

  @AcceptanceCase(feature = Feature.MEMBERS)
  static void theOwnerChangesAndRemovesAMember(List<Caller> apps) {
    Fleet fleet = apps.get(0).fleet();
    NetworkOwner owner = fleet.owner();
    String topic = apps.get(0).topic();
    await(owner.setRole(new RoleOptions("courier").addPublish("app.*").addRead("app.*")));
    fleet.invited("thief", owner.invite("thief", "courier"));
    RemoteNode thief = fleet
        .startRemote(Fleet.dialling(fleet.device("thief", 0), fleet.lastServer(fleet.hub())))
        .online();
    // Only one JVM of the hub can tell the owner of this node.
    RemoteNode visitor = fleet
        .startRemote(Fleet.dialling(
            fleet.device("thief", 1).setName("visitor").set("storage.directory", ""),
            fleet.lastServer(fleet.hub())))
        .online();
    await(visitor.close());
    MessageId forged = thief.store(topic, "forged");
    Map<Caller, Inbox<MessageId>> revoked = new LinkedHashMap<>();
    for (Caller app : apps) {
      assertThat(app.collect(app.network().replay(topic)).next().id()).isEqualTo(forged);
      Inbox<MessageId> ids = new Inbox<>();
      app.atEnd(app.network().membership().onInvalidated(ids::add)::cancel);
      revoked.put(app, ids);
    }

    assertThat(await(owner.pin("thief")).pinned())
        .containsExactlyInAnyOrder(thief.identity(), visitor.identity());
    await(owner.assign("thief", "device"));
    await(owner.removeRole("courier"));
    await(owner.suspend("thief"));
    until(() -> assertThat(thief.peers()).isEmpty());
    await(owner.resume("thief"));
    await(thief.close());
    await(owner.with(new OwnerOptions().setPurge(true).setForce(true)).remove("thief"));
    assertThat(await(owner.list()).members())
        .anyMatch(member ->
            member.status().equals(new MemberStatus("thief", "device", MemberState.REMOVED)));

    revoked.forEach((app, ids) -> {
      assertThat(ids.next()).as("%s", app).isEqualTo(forged);
      Inbox<MessageId> repeated = new Inbox<>();
      app.atEnd(app.network().membership().onInvalidated(repeated::add)::cancel);
      await(app.network().membership().repeatInvalidated());
      assertThat(repeated.next()).as("%s", app).isEqualTo(forged);
    });

    HeldBackReport held = await(owner.heldBack("thief"));
    assertThat(held.batches()).hasSize(1);
    await(owner.with(new OwnerOptions().setForce(true)).approve(held.fingerprint()));
    assertThat(await(owner.heldBack()).batches()).isEmpty();
    for (Caller app : apps) {
      assertThat(app.collect(app.network().replay(topic)).next().id())
          .as("%s", app)
          .isEqualTo(forged);
    }
  }

  @AcceptanceCase(feature = Feature.PRESETS)
  static void eachJvmOfTheHubAndTheDeviceIsUpAndHasMetrics(List<Caller> apps) {
    apps.forEach(app -> assertThat(app.network().vertx()).isSameAs(app.place().vertx()));
    Fleet fleet = apps.get(0).fleet();
    for (List<Node> jvms : List.of(fleet.hub(), fleet.shop())) {
      for (Node jvm : jvms) {
        NodeHealth health = await(jvm.health());
        assertThat(health.isUp()).as("%s: %s", jvm.name(), health).isTrue();
        assertThat(jvm.identity()).isEqualTo(jvms.get(0).identity());
        assertThat(jvm.webSocketUrl()).isEmpty();
        await(jvm.network().membership().checkAdmitted());
        assertThat(jvm.network().nodeName()).isEqualTo(jvm.name());

        Subscription check = jvm.network().addHealthCheck("printer", () -> "no paper");
        assertThat(await(jvm.health()).causes()).containsEntry("printer", "no paper");
        await(check.cancel());
        // Only a JVM with the component gossip has a directory.
        assertThat(await(jvm.network()
                .applicationDirectory()
                .map(Path::toString)
                .otherwise(Throwable::getMessage)))
            .containsAnyOf("application", "does not run");

        SimpleMeterRegistry registry = new SimpleMeterRegistry();
        try (NodeMeterBinder binder = new NodeMeterBinder(jvm)) {
          binder.bindTo(registry);
          await(binder.refresh());
          assertThat(registry.getMeters())
              .anyMatch(meter -> meter.getId().getName().contains("membership"));
        }
      }
    }
  }

  @AcceptanceCase(
      feature = Feature.PRESETS,
      api = {Api.JAVA, Api.JSON},
      leavesReplicas = true)
  static void aGatewayServesItsSiteAndAPeerStoresEveryTopic(List<Caller> apps) {
    Fleet fleet = apps.get(0).fleet();
    fleet.invited("site", fleet.owner().invite("site", "member"));
    List<Node> gateway = fleet.start("gateway", jvm -> fleet.options(Preset.GATEWAY, "site", jvm));
    List<Node> peer = fleet.start("peer", jvm -> fleet.options(Preset.PEER, "site", 3 + jvm));
    until(() ->
        assertThat(gateway).allMatch(jvm -> jvm.network().membership().status().isActive()));
    RemoteNode sensor = fleet
        .startRemote(
            Fleet.dialling(fleet.device("site", 2).setName("sensor"), fleet.lastServer(gateway)))
        .online();
    String topic = apps.get(0).topic();
    sensor.store(topic, "1");
    apps.get(0).keep(sensor.answer(topic));
    for (Caller app : apps) {
      assertThat(app.collect(app.network().replay(topic)).next().body())
          .as("%s", app)
          .hasToString("1");
      assertThat(app.json(
                  "request",
                  "topic",
                  topic,
                  "text",
                  "2",
                  "peer",
                  sensor.identity().toString(),
                  "seconds",
                  15)
              .getString("text"))
          .isEqualTo("2!");
    }
    await(sensor.close());
    gateway.forEach(Node::closeAndWait);

    for (Caller.Place place : fleet.places(peer.get(0), false)) {
      try (Caller app = new Caller(fleet, place, command -> {})) {
        assertThat(app.collect(app.network().replay(topic)).next().body())
            .as("%s", app)
            .hasToString("1");
      }
    }
    peer.forEach(jvm -> await(jvm.close()));
  }

  @AcceptanceCase(
      feature = Feature.SECOND_HUB,
      api = {Api.JAVA, Api.JSON},
      leavesReplicas = true)
  static void withASecondHubADeviceGetsTwoCopiesAndTheHubDrains(List<Caller> apps) {
    Fleet fleet = apps.get(0).fleet();
    fleet.invited("spare", fleet.owner().invite("spare", "hub"));
    RemoteNode spare = fleet.startRemote(fleet.hubOptions("spare", 0)).online();
    for (Caller app : apps) {
      if (app.place().isHub()) {
        assertThat(await(app.texts().publishAndCount("1", new PublishOptions())).copies())
            .isOne();
        assertThat(await(app.network().drainHub(Duration.ofSeconds(19))).isDrained())
            .isTrue();
        assertThat(failure(app.texts().publish("2"))).isInstanceOf(NodeClosingException.class);
        app.json("cancelHubDrain");
        assertThat(await(app.network().hubDrainStatus()).isDraining()).isFalse();

        assertThat(app.json("startHubDrain").getBoolean("isDraining")).isTrue();
        assertThat(await(app.network().startHubDrain()).isDraining()).isTrue();
        await(app.network().cancelHubDrain());
        assertThat(app.json("hubDrainStatus").getBoolean("isDraining")).isFalse();
      } else {
        PublishOptions both = new PublishOptions()
            .setReplicas(fleet.hubIdentity(), spare.identity())
            .setCopies(2);
        assertThat(await(app.texts().publishAndCount("1", both)).copies()).isEqualTo(2);
      }
    }
  }
}
