package io.fencewire.guide;

import static io.fencewire.Ear.await;
import static io.fencewire.Ear.failure;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.fencewire.Fencewire;
import io.fencewire.FencewireOptions;
import io.fencewire.NetworkOwner;
import io.fencewire.Node;
import io.fencewire.PortAllocator;
import io.fencewire.Preset;
import io.fencewire.api.Codec;
import io.fencewire.api.DirectRequestOptions;
import io.fencewire.api.Envelope;
import io.fencewire.api.PeerNetwork;
import io.fencewire.api.PeerRequestOptions;
import io.fencewire.api.PermissionDeniedException;
import io.fencewire.api.ReaderOptions;
import io.fencewire.api.RoleOptions;
import io.fencewire.api.Topic;
import io.fencewire.api.Work;
import io.fencewire.peer.Judgement;
import io.fencewire.storm.Patience;
import io.vertx.core.Future;
import io.vertx.core.VerticleBase;
import io.vertx.core.Vertx;
import io.vertx.core.json.JsonObject;
import java.io.ByteArrayOutputStream;
import java.io.IOException;
import java.io.PrintStream;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** The code of the guides on messaging, in the network that they assume: two hubs, a device and a backend. */
@Tag("slow")
@SuppressWarnings("NullAway.Init")
class MessagingGuidesTest {
  private final Vertx vertx = Vertx.vertx();
  private final List<Vertx> started = new ArrayList<>();
  private final ByteArrayOutputStream printed = new ByteArrayOutputStream();
  private final PrintStream usual = System.out;

  @TempDir
  private Path folder;

  private NetworkOwner owner;
  private PeerNetwork device;
  private PeerNetwork backend;

  @BeforeEach
  void startNetwork() throws IOException {
    System.setOut(new PrintStream(printed, true, StandardCharsets.UTF_8));
    int first = PortAllocator.reserve();
    int second = PortAllocator.reserve();
    String owned = folder.resolve("owner").toString();
    String invitation = await(NetworkOwner.createWithHubRole(
        vertx, owned, "shops", 2, "127.0.0.1:" + first, "127.0.0.1:" + second));
    startHub(first, invitation);
    owner = await(NetworkOwner.open(vertx, owned));
    startHub(second, await(owner.invite("hub-2", "hub")));
    await(owner.setRole(new RoleOptions("device")
        .addPublish("orders")
        .addRead("commands/{name}", "updates")
        .addHandle("status")
        .addRequest("quotes", "logs")));
    await(owner.setRole(new RoleOptions("backend")
        .addPublish("commands/*", "updates")
        .addRead("orders")
        .addHandle("quotes", "logs")
        .addRequest("status")));
    device = start(options("device-1", "device"));
    backend = start(options("backend-1", "backend"));
    prints("device-1 device ACTIVE");
    prints("backend-1 backend ACTIVE");
  }

  @AfterEach
  void stop() {
    System.setOut(usual);
    started.forEach(one -> await(one.close()));
    await(vertx.close());
  }

  private void startHub(int port, String invitation) {
    await(Fencewire.start(
        vertx,
        new FencewireOptions()
            .setPreset(Preset.HUB)
            .setDataDirectory(folder.resolve("hub-" + port).toString())
            .setListen("127.0.0.1", port)
            .setInvitation(invitation)
            .set("gossip.linger", "0s")));
  }

  private FencewireOptions options(String member, String role) throws IOException {
    String directory = folder.resolve(member).toString();
    Path invitationFile = Files.writeString(
        folder.resolve(member + ".txt"), await(owner.invite(member, role)) + "\n");
    FencewireOptions options = new FencewireOptions()
        .setPreset(Preset.DEVICE)
        .setDataDirectory(directory)
        .setInvitation(Files.readString(invitationFile));
    return options.setListen("127.0.0.1", 0).set("gossip.linger", "0s");
  }

  private PeerNetwork start(FencewireOptions options) {
    Vertx vertx = Vertx.vertx();
    Node node = Fencewire.start(vertx, options).await();
    PeerNetwork network = node.network();
    network
        .membership()
        .onChange(me -> System.out.println(me.name() + " " + me.role() + " " + me.state()));
    started.add(vertx);
    return network;
  }

  @Test
  void theBackendGetsAnOrderAndAsksItsDevice() {
    subscribe(backend);
    // A subscription misses what is published before its hub knows of it.
    Patience.until(
        () -> {
          publish(device);
          return output().contains("device-1 orders {\"article\":\"tea\",\"count\":2}");
        },
        this::output);
    prints("published ");
    assertThatThrownBy(() -> device.topic("orders", Codec.json()).subscribe())
        .isInstanceOf(PermissionDeniedException.class)
        .hasMessageContaining("may not read");

    await(answerStatus(device));
    askStatus(backend);
    prints("{\"printer\":\"ok\"}");
  }

  private static void subscribe(PeerNetwork network) {
    Topic<JsonObject> orders = network.topic("orders", Codec.json());
    orders.subscribe().gapHandler(gap -> System.out.println("missed " + gap)).handler(order -> {
      String member = network.membership().status(order.author()).name();
      System.out.println(member + " orders " + order.body());
    });
  }

  private static void publish(PeerNetwork network) {
    Topic<JsonObject> orders = network.topic("orders", Codec.json());
    orders
        .publish(JsonObject.of("article", "tea", "count", 2))
        .onSuccess(id -> System.out.println("published " + id))
        .onFailure(problem -> System.out.println("failed: " + problem.getMessage()));
  }

  private static Future<?> answerStatus(PeerNetwork network) {
    Work<JsonObject, JsonObject> status =
        network.topic("status", Codec.json()).answeredBy(Codec.json());
    return status.handle(
        4, request -> Future.succeededFuture(JsonObject.of(request.getString("part"), "ok")));
  }

  private static void askStatus(PeerNetwork network) {
    Work<JsonObject, JsonObject> status =
        network.topic("status", Codec.json()).answeredBy(Codec.json());
    DirectRequestOptions options = new DirectRequestOptions().setTimeout(Duration.ofSeconds(20));
    status
        .requestMember("device-1", JsonObject.of("part", "printer"), options)
        .onSuccess(reply -> System.out.println(reply))
        .onFailure(problem -> System.out.println("failed: " + problem.getMessage()));
  }

  @Test
  void aDeviceFindsABackendForAJobAndForAStream() {
    work(backend);
    submit(device);
    prints("{\"cents\":420}");

    await(backend.onStream("logs", stream -> stream.handler(System.out::println)));
    await(device.openStream("logs")).write(JsonObject.of("line", 1).toBuffer());
    prints("{\"line\":1}");
  }

  private void work(PeerNetwork network) {
    Work<JsonObject, JsonObject> quotes =
        network.topic("quotes", Codec.json()).answeredBy(Codec.json());
    quotes.handle(4, query -> vertx.executeBlocking(() -> lookUpPrice(query), false));
  }

  private static JsonObject lookUpPrice(JsonObject query) {
    return JsonObject.of("cents", query.getString("article").length() * 140);
  }

  private static void submit(PeerNetwork network) {
    Work<JsonObject, JsonObject> quotes =
        network.topic("quotes", Codec.json()).answeredBy(Codec.json());
    PeerRequestOptions how = new PeerRequestOptions()
        .setIdempotent(true) // two workers may do the same job
        .setTimeout(Duration.ofMinutes(1));
    quotes
        .request(JsonObject.of("article", "tea"), how)
        .onSuccess(price -> System.out.println(price));
  }

  @Test
  void anOrderHasAHeaderAndAKey() {
    publishWithHeaders(device);
    readWithHeaders(backend);

    prints("anna at table/7: {\"article\":\"tea\"}");
  }

  private static void publishWithHeaders(PeerNetwork network) {
    Topic<Envelope<JsonObject>> orders = network.topic("orders", Codec.json()).withHeaders();
    orders.publish(
        Envelope.of(JsonObject.of("article", "tea")).addHeader("waiter", "anna").setKey("table/7"));
  }

  private static void readWithHeaders(PeerNetwork network) {
    network.topic("orders", Codec.json()).withHeaders().read("kitchen", message -> {
      Envelope<JsonObject> order = message.body();
      System.out.println(
          order.headers().get("waiter") + " at " + order.key() + ": " + order.value());
      return Future.succeededFuture();
    });
  }

  @Test
  void aCommandThatHasExpiredIsNotRun() {
    await(backend
        .topic("commands/device-1", Codec.json())
        .withHeaders()
        .publish(Envelope.of(JsonObject.of("do", "late")).setTimeToLive(Duration.ofMillis(1))));
    await(backend.flush());
    command(backend);
    obey(device);

    prints("running {\"do\":\"open\"}");
    assertThat(output()).contains("expired: ").doesNotContain("late");
  }

  private static void command(PeerNetwork network) {
    network
        .topic("commands/device-1", Codec.json())
        .withHeaders()
        .publish(Envelope.of(JsonObject.of("do", "open")).setTimeToLive(Duration.ofSeconds(30)));
  }

  private static void obey(PeerNetwork network) {
    ReaderOptions how = new ReaderOptions()
        .setExpiredHandler(command -> System.out.println("expired: " + command.id()));
    network
        .topic("commands/device-1", Codec.json())
        .read("door", how, command -> run(command.body()));
  }

  private static Future<Void> run(JsonObject command) {
    System.out.println("running " + command);
    return Future.succeededFuture();
  }

  @Test
  void aValidatorRefusesAnUpdateThatAVerticleThenNeverSees() throws IOException {
    Vertx vertx = Vertx.vertx();
    started.add(vertx);
    FencewireOptions options = options("device-2", "device");
    PeerNetwork.of(vertx, "shop")
        .topic("updates", Codec.json())
        .validate(update -> Future.succeededFuture(
            update.body().containsKey("cents") ? Judgement.ACCEPT : Judgement.REJECT))
        .await();
    Fencewire.start(vertx, options.setName("shop"))
        .compose(node -> vertx.deployVerticle(new DisplayVerticle()))
        .await();

    Topic<JsonObject> updates = backend.topic("updates", Codec.json());
    await(updates.publish(JsonObject.of("article", "unpriced")));
    await(updates.publish(JsonObject.of("cents", 420)));
    prints("showing {\"cents\":420}");
    assertThat(output()).doesNotContain("unpriced");

    await(updates.validate(update -> Future.succeededFuture(Judgement.REJECT)));
    assertThat(failure(updates.publish(new JsonObject())))
        .isInstanceOf(IllegalArgumentException.class)
        .hasMessageContaining("REJECT");
  }

  private static JsonObject show(JsonObject update) {
    System.out.println("showing " + update);
    return update;
  }

  static class DisplayVerticle extends VerticleBase {
    @Override
    public Future<?> start() {
      Topic<JsonObject> updates = PeerNetwork.of(vertx, "shop").topic("updates", Codec.json());
      return updates.read(
          "display", update -> vertx.executeBlocking(() -> show(update.body())).mapEmpty());
    }
  }

  private String output() {
    return printed.toString(StandardCharsets.UTF_8);
  }

  private void prints(String text) {
    Patience.until(() -> output().contains(text), () -> "'" + text + "'; there is " + printed);
  }
}
