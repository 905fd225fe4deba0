package io.fencewire.service.members;

import static io.fencewire.Ear.await;
import static io.fencewire.storm.Patience.until;
import static org.assertj.core.api.Assertions.assertThat;

import io.fencewire.Fencewire;
import io.fencewire.FencewireOptions;
import io.fencewire.NetworkOwner;
import io.fencewire.Node;
import io.fencewire.PortAllocator;
import io.fencewire.bus.PolicyRegistry;
import io.fencewire.peer.DialTarget;
import io.fencewire.peer.PathKind;
import io.fencewire.policy.HubDirectory;
import io.vertx.core.Vertx;
import io.vertx.core.json.JsonArray;
import java.nio.file.Path;
import java.util.Objects;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** Two hubs of a role that are reached only at URLs, of which a device was given one. */
@Tag("slow")
@SuppressWarnings("NullAway.Init")
class HubUrlTest {
  private final Vertx vertx = Vertx.vertx();
  private final int firstPort = PortAllocator.reserve();
  private final int secondPort = PortAllocator.reserve();

  @TempDir
  private Path folder;

  private Node first;
  private NetworkOwner owner;

  @BeforeEach
  void startFirstHub() {
    String owned = folder.resolve("owner").toString();
    first = hub(
        "first",
        await(NetworkOwner.createWithHubRole(vertx, owned, "hives", 2, url(firstPort))),
        firstPort,
        url(firstPort));
    owner = await(NetworkOwner.open(vertx, owned));
  }

  @AfterEach
  void close() {
    await(vertx.close());
  }

  private static String url(int port) {
    return "ws://127.0.0.1:" + port + "/peers";
  }

  private Node hub(String name, String invitation, int port, String url) {
    return await(Fencewire.start(
        vertx,
        new FencewireOptions()
            .setInvitation(invitation)
            .setStorageDirectory(folder.resolve(name).toString())
            .set("server.attempts", 100)
            .set("webSocket.port", port)
            .set("webSocket.url", url)));
  }

  private Node secondHub(String url) {
    return hub("second", await(owner.invite("second", "hub")), secondPort, url);
  }

  @Test
  void theDeviceFindsTheSecondHub() {
    Node second = secondHub(url(secondPort));
    Node device = await(Fencewire.start(
        vertx,
        new FencewireOptions()
            .setInvitation(await(owner.invite("scale", "member")))
            .set("gossip.edge", true)));
    HubDirectory known =
        Objects.requireNonNull(PolicyRegistry.ofNode(vertx, device.name())).hubs();
    until(
        () -> known.addresses().contains(DialTarget.parse(url(secondPort))),
        () -> "the device knows " + known.addresses());
    assertThat(redundancy(second)).doesNotContain("webSocket.url");

    await(first.close());

    until(
        () -> await(device.network().paths()).stream()
            .anyMatch(path -> path.kind() == PathKind.WEB_SOCKET
                && path.connection().peer().equals(second.identity())),
        () -> "the device has " + await(device.network().paths()));
  }

  @Test
  void aDeviceBehindAGatewayLearnsTheUrlOfTheSecondHub() {
    Node gateway = await(Fencewire.start(
        vertx,
        new FencewireOptions()
            .setInvitation(await(owner.invite("site", "relay")))
            .set("gossip.gateway", true)));
    Node device = await(Fencewire.start(
        vertx,
        new FencewireOptions()
            .setInvitation(await(owner.invite("scale", "member")))
            .set("gossip.edge", true)
            .set("peers.outbound", 0)
            .set(
                "peers.trusted",
                new JsonArray().add(gateway.identity() + "@" + gateway.address()))));

    secondHub(url(secondPort));

    HubDirectory known =
        Objects.requireNonNull(PolicyRegistry.ofNode(vertx, device.name())).hubs();
    until(
        () -> known.addresses().contains(DialTarget.parse(url(secondPort))),
        () -> "the device knows " + known.addresses());
  }

  @Test
  void aHubWithoutItsUrlIsDegraded() {
    Node second = secondHub("");

    until(() -> redundancy(second).contains("set webSocket.url"), () -> redundancy(second));
  }

  @Test
  void aHubWithTheOthersUrlIsDegraded() {
    Node second = secondHub(url(firstPort));

    until(
        () -> redundancy(second).contains("another hub also has the URL"),
        () -> redundancy(second));
  }

  private static String redundancy(Node hub) {
    return await(hub.health()).causes().getOrDefault("redundancy", "");
  }
}
