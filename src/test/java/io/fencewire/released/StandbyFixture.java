package io.fencewire.released;

import static io.fencewire.PrivateNetworkFixture.await;

import io.fencewire.FencewireOptions;
import io.fencewire.Node;
import io.fencewire.Preset;
import io.fencewire.PrivateNetworkFixture;
import io.fencewire.api.ConsumerOptions;
import io.fencewire.api.GroupStatus;
import io.fencewire.api.RoleOptions;
import io.fencewire.app.admin.AdminVerticle;
import io.fencewire.options.AdminOptions;
import io.vertx.core.Future;
import io.vertx.core.buffer.Buffer;
import io.vertx.core.json.JsonArray;
import java.nio.file.Path;
import java.util.List;

/** Gives the commands for presets, standby hubs, rules and files something to show. */
public final class StandbyFixture {
  private StandbyFixture() {}

  /**
   * Restarts the hub with its preset, and adds the hub "spare" and the device "anna", which it
   * returns. Both hubs have the group "billing". A rule for "scans" holds a message for the reader
   * "archive", which has never run. The hub's reader "board" of "news" is stopped. The hubs may publish only on "news", "scans" and "firmware".
   */
  public static Node start(PrivateNetworkFixture network) {
    await(network.owner.setRole(new RoleOptions("hub")
        .addRead("*")
        .addPublish("news", "scans", "firmware")
        .addHandle("fencewire.presence", "groups/billing")
        .addRequest("fencewire.presence")));
    await(network.owner.assign("first", "hub"));
    await(network.hub.close());
    network.hub = network.start(asHub(network.hubOptions()));
    Node spare = network.join(asHub(network.replica("spare").setListen("127.0.0.1", 0)), "hub");
    Node anna = network.join(
        network.replica("anna").setPreset(Preset.DEVICE).setListen("127.0.0.1", 0), "member");
    await(anna.network()
        .topic("orders")
        .consume(
            "billing", new ConsumerOptions().setHubRole("hub"), order -> Future.succeededFuture()));
    for (Node hub : List.of(network.hub, spare)) {
      network.until(() -> isReplicated(hub), "both hubs have the group");
    }
    await(await(network.hub.network().read("news", "board", news -> Future.succeededFuture()))
        .cancel());
    await(network.hub.network().publish("scans", Buffer.buffer("scan 1")));
    return anna;
  }

  /** Opens an admin port for the hub and the device, with this token file. Returns its number. */
  public static int openAdmin(PrivateNetworkFixture network, Path tokenFile) {
    AdminVerticle admin = new AdminVerticle(
        AdminOptions.at(0).withTokenFile(tokenFile.toString()),
        List.of("hub", "anna"),
        asHub(network.hubOptions()).setInvitation(network.firstInvitation).toJson());
    await(network.vertx.deployVerticle(admin));
    return admin.port();
  }

  private static boolean isReplicated(Node hub) {
    List<GroupStatus.Hub> hubs = await(hub.network().groups()).get(0).hubs();
    return hubs.size() == 2
        && hubs.stream().anyMatch(GroupStatus.Hub::isActive)
        && hubs.stream().allMatch(one -> one.isActive() || one.isReplicating());
  }

  private static FencewireOptions asHub(FencewireOptions options) {
    return options
        .setPreset(Preset.HUB)
        .set("groups", new JsonArray("""
            [{"name": "billing", "topic": "orders", "hubRole": "hub"}]
            """))
        .set("gossip.retention", new JsonArray("""
            [{"pattern": "scans", "maxBytes": "1MiB", "maxAge": "30d", "whenFull": "refuse",
              "requireCopy": false, "readers": [{"name": "archive", "node": "anna"}]}]
            """));
  }
}
