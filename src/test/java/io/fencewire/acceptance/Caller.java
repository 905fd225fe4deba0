package io.fencewire.acceptance;

import static io.fencewire.Ear.await;
import static org.assertj.core.api.Assertions.assertThat;

import io.fencewire.api.Message;
import io.fencewire.api.MessageStream;
import io.fencewire.api.PeerNetwork;
import io.fencewire.api.PeerNetwork.Subscription;
import io.fencewire.api.Topic;
import io.fencewire.peer.PeerId;
import io.vertx.core.Future;
import io.vertx.core.Vertx;
import io.vertx.core.eventbus.MessageConsumer;
import io.vertx.core.json.JsonObject;
import java.nio.file.Path;
import java.util.ArrayDeque;
import java.util.ArrayList;
import java.util.Deque;
import java.util.List;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.function.Consumer;
import java.util.function.Supplier;
import java.util.function.UnaryOperator;

/** An application that uses one node from one JVM, for one case. Its registrations end when it is closed. */
final class Caller implements AutoCloseable {
  private static final AtomicInteger COUNT = new AtomicInteger();

  private final Fleet fleet;
  private final Place place;
  private final Consumer<String> onCommand;
  private final PeerNetwork network;
  private final String topic = "app." + COUNT.incrementAndGet() + "x";
  private final Deque<Supplier<Future<?>>> endings = new ArrayDeque<>();

  /** A JVM from which a node is called. {@code jvm} is its number in the layout; -1 if it runs no part of the node. */
  record Place(Vertx vertx, int jvm, String node, PeerId identity, boolean isHub) {
    boolean isOutside() {
      return jvm < 0;
    }

    @Override
    public String toString() {
      return (isHub ? "hub" : "device")
          + (isOutside() ? " from outside" : " from JVM " + (jvm + 1));
    }
  }

  /** {@code onCommand} gets the name of each JSON command that has succeeded. */
  Caller(Fleet fleet, Place place, Consumer<String> onCommand) {
    this.fleet = fleet;
    this.place = place;
    this.onCommand = onCommand;
    this.network = PeerNetwork.of(place.vertx(), place.node());
  }

  Fleet fleet() {
    return fleet;
  }

  Place place() {
    return place;
  }

  PeerNetwork network() {
    return network;
  }

  /** A caller of another node, or from another JVM, whose commands count like those of this one. */
  Caller at(Place other) {
    return new Caller(fleet, other, onCommand);
  }

  /** The identity of the node that it calls. */
  PeerId identity() {
    return place.identity();
  }

  /** A device that can't be dialled, in a JVM of its own. */
  RemoteNode peer() {
    return fleet.till();
  }

  /** A topic that no other caller uses, and that is no prefix of another caller's. */
  String topic() {
    return topic;
  }

  /** That topic, with texts as its values. */
  Topic<String> texts() {
    return network.topic(topic, RemoteNode.TEXT);
  }

  /** A path that no other caller uses. */
  Path path(String name) {
    return fleet.directory().resolve(topic + "-" + name);
  }

  /** Waits for a registration, which ends with this caller. */
  Subscription keep(Future<Subscription> registration) {
    Subscription made = await(registration);
    atEnd(made::cancel);
    return made;
  }

  /** Collects the messages of a stream, which ends with this caller. */
  <T> Inbox<Message<T>> collect(MessageStream<T> stream) {
    Inbox<Message<T>> inbox = new Inbox<>();
    atEnd(stream.handler(inbox::add)::cancel);
    return inbox;
  }

  void atEnd(Supplier<Future<?>> ending) {
    endings.push(ending);
  }

  /** Sends a JSON command that must succeed. Its fields are names and values in turn. */
  JsonObject json(String command, Object... fields) {
    JsonObject reply = await(send(command, fields));
    assertThat(reply.getString("error")).as("the error of %s", command).isNull();
    onCommand.accept(command);
    return reply;
  }

  /** Sends a JSON command that must fail. */
  JsonObject refused(String command, Object... fields) {
    JsonObject reply = await(send(command, fields));
    assertThat(reply.getString("error")).as("the error in %s", reply).isNotEmpty();
    return reply;
  }

  /** Sends a JSON command, and does not look at its reply. */
  Future<JsonObject> send(String command, Object... fields) {
    JsonObject body = JsonObject.of("do", command);
    for (int i = 0; i < fields.length; i += 2) {
      body.put((String) fields[i], fields[i + 1]);
    }
    return place
        .vertx()
        .eventBus()
        .<JsonObject>request(address(""), body)
        .map(reply -> reply.body());
  }

  /** The node's JSON address, with a suffix such as {@code .events}. */
  String address(String suffix) {
    return "fencewire." + place.node() + ".json" + suffix;
  }

  /** Registers at an address, and acknowledges each message. */
  Inbox<JsonObject> register(String address) {
    return register(address, message -> new JsonObject());
  }

  Inbox<JsonObject> register(String address, UnaryOperator<JsonObject> replier) {
    Inbox<JsonObject> inbox = new Inbox<>();
    MessageConsumer<JsonObject> consumer = place.vertx().eventBus().consumer(address, message -> {
      message.reply(replier.apply(message.body()));
      inbox.add(message.body());
    });
    await(consumer.completion());
    atEnd(consumer::unregister);
    return inbox;
  }

  /** One field of each JSON object. */
  static List<String> field(String name, Iterable<?> objects) {
    List<String> values = new ArrayList<>();
    objects.forEach(one -> values.add(((JsonObject) one).getString(name)));
    return values;
  }

  static List<String> bodies(List<? extends Message<?>> messages) {
    return messages.stream().map(message -> String.valueOf(message.body())).toList();
  }

  @Override
  public void close() {
    while (!endings.isEmpty()) {
      await(endings.pop().get());
    }
  }

  @Override
  public String toString() {
    return place.toString();
  }
}
