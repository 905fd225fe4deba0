package io.fencewire;

import static io.fencewire.PrivateNetworkFixture.await;
import static org.assertj.core.api.Assertions.assertThat;

import io.fencewire.api.DeviceQuery;
import io.fencewire.api.DeviceStatus;
import io.fencewire.api.OwnerOptions;
import io.fencewire.api.RoleOptions;
import io.fencewire.app.admin.AdminVerticle;
import io.fencewire.options.AdminOptions;
import io.vertx.core.Vertx;
import io.vertx.core.json.JsonArray;
import io.vertx.core.json.JsonObject;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.TimeUnit;
import java.util.function.BooleanSupplier;
import java.util.function.Predicate;
import java.util.stream.IntStream;

/** Real nodes with presets on loopback: two hubs with the group {@code billing}, an admin port for them, and any number of members. */
public final class FleetFixture implements AutoCloseable {
  public final Vertx vertx = Vertx.vertx();
  public final NetworkOwner owner;
  public final List<Node> hubs = new ArrayList<>();

  private final Path folder;
  private final List<String> invitations;
  private final List<Integer> ports = List.of(PortAllocator.reserve(), PortAllocator.reserve());

  public FleetFixture(Path folder) {
    this.folder = folder;
    String directory = folder.resolve("owner").toString();
    String first = await(NetworkOwner.createWithHubRole(
        vertx, directory, "lockers", 2, "127.0.0.1:" + ports.get(0), "127.0.0.1:" + ports.get(1)));
    owner = await(NetworkOwner.open(vertx, directory)).with(new OwnerOptions().setOffline(true));
    await(owner.setRole(new RoleOptions("station")
        .addPublish("orders/{name}")
        .addHandle("doors")
        .setRead(List.of())));
    await(owner.setRole(new RoleOptions("backend")
        .addRequest("doors", "fencewire.devices")
        .addHandle("groups/*")
        .addRead("orders/*")));
    String second = await(owner.invite("hub-2", "hub"));
    invitations = List.of(first, second);
    restartHubs();
  }

  /** Stops both hubs, if they run, and starts them. */
  public void restartHubs() {
    hubs.forEach(hub -> await(hub.close()));
    hubs.clear();
    IntStream.range(0, 2).forEach(index -> hubs.add(startHub(index, invitations.get(index))));
  }

  private Node startHub(int index, String invitation) {
    return await(Fencewire.start(
        vertx,
        options("hub-" + (index + 1), Preset.HUB, invitation)
            .setListen("127.0.0.1", ports.get(index))
            .set(
                "groups",
                JsonArray.of(
                    JsonObject.of("name", "billing", "topic", "orders/*", "hubRole", "hub")))));
  }

  public FencewireOptions options(String name, Preset preset, String invitation) {
    return new FencewireOptions()
        .setName(name)
        .setPreset(preset)
        .setDataDirectory(folder.resolve(name).toString())
        .setInvitation(invitation)
        .setListen("127.0.0.1", 0)
        .set("gossip.linger", "1s");
  }

  /** Invites members, and returns the options of their nodes. */
  public List<FencewireOptions> invite(String role, List<String> names) {
    List<String> texts = await(owner.with(new OwnerOptions()).inviteAll(names, role));
    return IntStream.range(0, names.size())
        .mapToObj(i -> options(names.get(i), Preset.DEVICE, texts.get(i)))
        .toList();
  }

  public Node start(FencewireOptions options) {
    return await(Fencewire.start(vertx, options));
  }

  public Node join(String name, String role) {
    return start(invite(role, List.of(name)).get(0));
  }

  /** Opens an admin port for a hub, and returns its number. */
  public int openAdmin(Node hub, AdminOptions options) {
    AdminVerticle admin = new AdminVerticle(options, List.of(hub.name()), new JsonObject());
    await(vertx.deployVerticle(admin));
    return admin.port();
  }

  /** Polls a condition, for up to 100 s. */
  public void until(String what, BooleanSupplier condition) {
    long deadline = System.nanoTime() + TimeUnit.SECONDS.toNanos(100);
    while (!condition.getAsBoolean()) {
      assertThat(System.nanoTime() - deadline).as(what).isNegative();
      await(vertx.timer(50));
    }
  }

  /** Waits until each hub has a row of this member that passes a test. */
  public void untilListed(String member, Predicate<DeviceStatus> test) {
    until(
        "each hub lists " + member,
        () -> hubs.stream()
            .allMatch(hub ->
                await(hub.network().devices(new DeviceQuery().setDevice(member))).devices().stream()
                    .anyMatch(test)));
  }

  @Override
  public void close() {
    await(vertx.close());
  }
}
