package io.fencewire.guide;

import io.fencewire.Fencewire;
import io.fencewire.FencewireOptions;
import io.fencewire.NetworkOwner;
import io.fencewire.Node;
import io.fencewire.Preset;
import io.fencewire.api.CodeOptions;
import io.fencewire.api.Codec;
import io.fencewire.api.ConsumerOptions;
import io.fencewire.api.DeviceQuery;
import io.fencewire.api.DirectRequestOptions;
import io.fencewire.api.EnrolmentDecision;
import io.fencewire.api.Envelope;
import io.fencewire.api.EventBusBridge;
import io.fencewire.api.EventBusBridgeOptions;
import io.fencewire.api.FencewireFailure;
import io.fencewire.api.FileTopic;
import io.fencewire.api.From;
import io.fencewire.api.Key;
import io.fencewire.api.Latest;
import io.fencewire.api.Membership;
import io.fencewire.api.Message;
import io.fencewire.api.PeerNetwork;
import io.fencewire.api.PeerRequestOptions;
import io.fencewire.api.Presence;
import io.fencewire.api.PublishOptions;
import io.fencewire.api.ReaderAdmin;
import io.fencewire.api.ReaderOptions;
import io.fencewire.api.RequestDeadline;
import io.fencewire.api.RoleOptions;
import io.fencewire.api.Topic;
import io.fencewire.api.TopicPattern;
import io.fencewire.api.Topics;
import io.fencewire.api.Work;
import io.fencewire.mqtt.MqttBridge;
import io.fencewire.mqtt.MqttBridgeOptions;
import io.fencewire.peer.DeviceState;
import io.fencewire.peer.PeerId;
import io.vertx.core.Future;
import io.vertx.core.Vertx;
import io.vertx.core.buffer.Buffer;
import io.vertx.core.json.JsonObject;
import io.vertx.core.streams.ReadStream;
import io.vertx.core.streams.WriteStream;
import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import java.util.concurrent.atomic.AtomicBoolean;

/** The examples of the API's Javadoc, so that they compile. Each method is named after the type that shows it. */
abstract class JavadocExamples {
  record Price(String article, int cents) {}

  abstract Future<Void> book(Message<?> order);

  abstract Future<Void> sendToAnna(String invitation);

  abstract void log(String line);

  void fencewire(Vertx vertx, String invitation) {
    FencewireOptions options = new FencewireOptions()
        .setPreset(Preset.DEVICE)
        .setDataDirectory("/var/lib/shop")
        .setInvitation(invitation);
    Fencewire.start(vertx, options)
        .compose(node -> node.network().publish("orders", Buffer.buffer("tea")))
        .onFailure(problem -> log("not published: " + problem));
  }

  void node(Vertx vertx, FencewireOptions options) {
    Node node = Fencewire.start(vertx, options).await();
    Runtime.getRuntime().addShutdownHook(new Thread(node::closeAndWait));
    log(node.identity() + " listens at " + node.address());
  }

  void deviceQuery(PeerNetwork network) {
    network
        .devices(new DeviceQuery().setStates(DeviceState.SILENT))
        .onSuccess(
            page -> page.devices().forEach(device -> log(device.name() + ": " + device.summary())));
  }

  void directRequestOptions(PeerNetwork network) {
    DirectRequestOptions options = new DirectRequestOptions().setTimeout(Duration.ofSeconds(3));
    network
        .requestMember("station-17", "doors", Buffer.buffer("open"), options)
        .onFailure(problem -> log("failed: " + problem));
  }

  void enroller(PeerNetwork network) {
    network
        .enroller()
        .createCodes(List.of("acme/north/17"), new CodeOptions())
        .onSuccess(codes -> log(codes.get(0)));
  }

  void enrolledDevice(Vertx vertx, String invitation, String code) {
    FencewireOptions options = new FencewireOptions()
        .setPreset(Preset.DEVICE)
        .setDataDirectory("data")
        .setInvitation(invitation)
        .setEnrolCode(code);
    Fencewire.start(vertx, options)
        .compose(node -> node.network().membership().enrolled())
        .onSuccess(member -> log("this is " + member.name()));
  }

  void enrolmentCallback(PeerNetwork network) {
    network
        .enroller()
        .approveWith(request -> Future.succeededFuture(
            request.data().toString().equals("SN-17")
                ? EnrolmentDecision.approve("acme/oslo/17")
                : EnrolmentDecision.refuse("we have not sold this device")));
  }

  void requestDeadline(PeerNetwork network) {
    network.handle("doors", request -> {
      Duration left =
          RequestDeadline.current().map(RequestDeadline::remaining).orElse(Duration.ofSeconds(5));
      return Future.succeededFuture(Buffer.buffer("the motor has " + left.toMillis() + " ms"));
    });
  }

  void peerNetwork(Vertx vertx) {
    PeerNetwork network = PeerNetwork.of(vertx, "shop");
    Topic<JsonObject> orders = network.topic("orders", Codec.json());
    orders.subscribe().handler(order -> log("new order: " + order.body()));
    orders.read("billing", order -> book(order));
    orders.publish(JsonObject.of("article", "tea")).onFailure(problem -> log("failed: " + problem));
    network
        .topic("stock", Codec.json())
        .answeredBy(Codec.json())
        .request(JsonObject.of("article", "tea"))
        .onSuccess(reply -> log("in stock: " + reply));
  }

  void topic(PeerNetwork network) {
    Topic<Price> prices = network.topic("prices", Codec.lenientJson(Price.class));
    prices.subscribe().handler(message -> log(message.body().cents() + " cents"));
    prices.publish(new Price("tea", 420)).onFailure(problem -> log("failed: " + problem));
  }

  void topics(PeerNetwork network) {
    Topics<JsonObject> orders = network.topics(TopicPattern.of("orders.*"), Codec.json());
    orders.read("billing", order -> book(order));
  }

  void messageStream(PeerNetwork network) {
    network
        .replay("prices", From.last(10))
        .gapHandler(gap -> log("missed " + gap))
        .caughtUpHandler(all -> log("the history is complete"))
        .handler(price -> log("price: " + price.body()));
  }

  void readerOptions(PeerNetwork network) {
    ReaderOptions options = new ReaderOptions().setHandlerTimeout(Duration.ofSeconds(30));
    network.read("orders", "billing", options, order -> book(order));
  }

  void readerAdmin(PeerNetwork network) {
    ReaderAdmin billing = network.reader("orders", "billing");
    billing.retryAll().onSuccess(count -> log(count + " orders will be retried"));
  }

  void latest(PeerNetwork network) {
    Topic<Price> prices = network.topic("prices", Codec.lenientJson(Price.class));
    Latest<Price> current = prices.latest(price -> Key.of(price.article()));
    current.complete().onSuccess(all -> log("tea: " + current.get("tea")));
  }

  void consumerOptions(PeerNetwork network) {
    ConsumerOptions options = new ConsumerOptions().setConcurrency(4);
    network
        .topic("orders", Codec.json())
        .consume("billing", options, order -> book(order))
        .onFailure(problem -> log("the hubs have refused this instance: " + problem));
  }

  void failure(Topic<Buffer> orders, Buffer order) {
    orders.publish(order).onFailure(problem -> {
      if (FencewireFailure.of(problem).isRetrySafe()) {
        log("the order was not published: " + problem.getMessage());
      } else {
        log("the order may still arrive: " + problem.getMessage());
      }
    });
  }

  void readme(Node node) {
    Topic<JsonObject> orders = node.network().topic("orders", Codec.json());
    orders.publish(JsonObject.of("item", "tea"));
    orders.consume("backend", order -> book(order));
  }

  void envelope(PeerNetwork network) {
    Envelope<Buffer> command = Envelope.of(Buffer.buffer("open"))
        .addHeader("user", "anna")
        .setKey("door/7")
        .setTimeToLive(Duration.ofSeconds(30));
    network.topic("doors").withHeaders().publish(command);
  }

  void peerRequest(PeerNetwork network) {
    network.handle(
        "greet", request -> Future.succeededFuture(Buffer.buffer("Hello, " + request.from())));
  }

  void peerRequestOptions(PeerNetwork network, Buffer photo) {
    PeerRequestOptions options =
        new PeerRequestOptions().setIdempotent(true).setTimeout(Duration.ofMinutes(1));
    network.request("resize", photo, options).onSuccess(small -> log(small.length() + " bytes"));
  }

  void work(PeerNetwork network) {
    Work<JsonObject, Price> quotes =
        network.topic("quotes", Codec.json()).answeredBy(Codec.lenientJson(Price.class));
    // on a worker, for up to four requests at a time:
    quotes.handle(4, query -> Future.succeededFuture(new Price(query.getString("article"), 420)));
    // on any node:
    quotes
        .request(JsonObject.of("article", "tea"))
        .onSuccess(price -> log(price.cents() + " cents"));
  }

  void peerStream(
      PeerNetwork network, PeerId peer, ReadStream<Buffer> source, WriteStream<Buffer> target) {
    // on the receiver:
    network.onStream("logs", stream -> {
      stream.end(); // this end sends nothing
      stream.pipeTo(target).onFailure(problem -> stream.reset(1));
    });
    // on the sender:
    network
        .openStream(peer, "logs")
        .compose(stream ->
            source.pipe().endOnFailure(false).to(stream).onFailure(problem -> stream.reset(1)))
        .onFailure(problem -> log("not sent: " + problem));
  }

  void roleOptions(NetworkOwner owner) {
    RoleOptions till = new RoleOptions("till").addPublish("orders/{id}").addRead("prices");
    owner.setRole(till).onFailure(problem -> log("failed: " + problem));
  }

  void eventBusBridge(Node shop, Node office) {
    EventBusBridge.start(shop.network(), new EventBusBridgeOptions().addInbound("stock"))
        .await();
    EventBusBridge.start(office.network(), new EventBusBridgeOptions().addOutbound("stock"))
        .await();
  }

  void fileTopic(PeerNetwork network) {
    FileTopic firmware = network.files("firmware");
    firmware.publish(Path.of("charger-2.1.bin"));
    firmware
        .references()
        .read(
            "updater",
            message -> firmware.fetch(message.body(), Path.of("next.bin")).future());
  }

  void fencewireOptions(Vertx vertx, String invitation) {
    FencewireOptions options = new FencewireOptions()
        .setPreset(Preset.HUB)
        .setDataDirectory("/var/lib/hub")
        .setInvitation(invitation)
        .set("storage.maxAge", "30d");
    Fencewire.start(vertx, options).onFailure(problem -> log("not started: " + problem));
  }

  void networkOwner(Vertx vertx) {
    NetworkOwner.open(vertx, "shops")
        .compose(owner -> owner.invite("anna", "till"))
        .compose(invitation -> sendToAnna(invitation))
        .onFailure(problem -> log("failed: " + problem));
  }

  void membership(PeerNetwork network) {
    Membership membership = network.membership();
    membership.onChange(status -> log(status.name() + " is " + status.state()));
  }

  void mqttBridge(PeerNetwork network) {
    MqttBridgeOptions options = new MqttBridgeOptions("mqtt://127.0.0.1")
        .addInbound("sensors/#", "readings/{name}")
        .addOutbound("commands/{name}", "cmd/#");
    MqttBridge.start(network, options).onFailure(problem -> log("no bridge: " + problem));
  }

  void healthCheck(PeerNetwork network, AtomicBoolean hasPaper) {
    network.addHealthCheck("printer", () -> hasPaper.get() ? "" : "the printer has no paper");
  }

  void presence(PeerNetwork network) {
    Presence presence = network.presence();
    presence.changeHandler(change -> log(change.node() + " is " + change.state()));
    presence.ready().onFailure(problem -> log("no witness answers: " + problem));
  }

  void publishOptions(PeerNetwork network) {
    PublishOptions options =
        new PublishOptions().setReplicaRole("hub").setCopies(2).setMinCopies(1);
    network
        .publish("orders", Buffer.buffer("tea"), options)
        .onFailure(problem -> log("not confirmed: " + problem));
  }
}
