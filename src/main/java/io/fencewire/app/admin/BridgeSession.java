package io.fencewire.app.admin;

import io.fencewire.api.JsonCommands;
import io.fencewire.bus.BusAddresses;
import io.fencewire.bus.JsonBus;
import io.fencewire.bus.JsonMapper;
import io.fencewire.protocol.wire.TopicSelector;
import io.vertx.core.Future;
import io.vertx.core.buffer.Buffer;
import io.vertx.core.eventbus.Message;
import io.vertx.core.eventbus.ReplyException;
import io.vertx.core.json.DecodeException;
import io.vertx.core.json.Json;
import io.vertx.core.json.JsonObject;
import java.util.ArrayList;
import java.util.Collections;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.UUID;
import org.jspecify.annotations.Nullable;

/**
 * One WebSocket client, which speaks the protocol of Vert.x's event-bus bridges. Whatever it holds
 * ends with its socket. Use it from one context.
 */
final class BridgeSession {
  private static final int ADDRESSES_MAX = 4_096;
  private static final int ADDRESS_LENGTH_MAX = 2_048;

  // With these limits, all clients of scoped tokens together stay below the gateway's limits.
  static final int SCOPED_ADDRESSES_MAX = 256;
  private static final int SCOPED_INSTANCES_MAX = 16;

  private static final Set<String> STARTS = Set.of("startReader", "consume", "handle");

  private final String id = UUID.randomUUID().toString();
  private final List<BridgeConsumers> nodes;
  private final BridgeSocket socket;
  private final @Nullable TokenAccount account;
  private final BridgeCommandQueue commands;
  private final BridgeReplies replies;
  private final Runnable onOutput;
  private final Map<String, BridgeSubscription> subscriptions = new HashMap<>();

  /** The other addresses that it has registered at, or claimed. */
  private final Map<String, BridgeConsumers> addresses = new HashMap<>();

  /** The verbs of a scoped client's running commands that will each add an address. */
  private final List<String> starting = new ArrayList<>();

  private long subscriptionCount;

  /**
   * Creates a session that has not started.
   *
   * @param account that of the client's scoped token; null for an administrator
   * @param onOutput is called after a message was queued
   * @param onFinished is called after a command has finished
   */
  BridgeSession(
      List<BridgeConsumers> nodes,
      BridgeSocket socket,
      @Nullable TokenAccount account,
      BridgeMemory memory,
      Runnable onOutput,
      Runnable onFinished) {
    this.nodes = nodes;
    this.socket = socket;
    this.account = account;
    this.replies = new BridgeReplies(memory.jobs());
    this.commands = new BridgeCommandQueue(socket, memory, replies::isAwaiting, onFinished);
    this.onOutput = onOutput;
  }

  void start() {
    socket.start(this::received, commands::pump, this::ended);
  }

  // From the client.

  private void received(String message) {
    try {
      for (String text : socket.framing().decode(message)) {
        if (Json.decodeValue(text) instanceof JsonObject frame) {
          received(frame, text.length());
        } else {
          error("invalid_json", "a message is a JSON object");
        }
      }
    } catch (DecodeException invalid) {
      error("invalid_json", "the message is not valid JSON");
    }
  }

  private void received(JsonObject frame, int bytes) {
    Object type = frame.getValue("type");
    if (isEnded() || "ping".equals(type)) {
      return;
    }
    String replyAddress = frame.getValue("replyAddress") == null
        ? null
        : String.valueOf(frame.getValue("replyAddress"));
    if (type == null) {
      error("missing_type", null);
    } else if (!(frame.getValue("address") instanceof String address)) {
      error("missing_address", null);
    } else if (address.length() > ADDRESS_LENGTH_MAX
        || (replyAddress != null && replyAddress.length() > ADDRESS_LENGTH_MAX)) {
      error(
          "max_address_length_reached",
          "an address has at most " + ADDRESS_LENGTH_MAX + " characters");
    } else {
      switch (String.valueOf(type)) {
        case "send", "publish" -> sent(address, frame.getValue("body"), replyAddress, bytes);
        case "register" -> register(address);
        case "unregister" -> unregister(address);
        default -> error("invalid_type", null);
      }
    }
  }

  private @Nullable BridgeConsumers nodeOf(String address) {
    return nodes.stream()
        .filter(node -> address.startsWith(node.bus().addresses().json() + "."))
        .findFirst()
        .orElse(null);
  }

  private void register(String address) {
    BridgeConsumers node = nodeOf(address);
    String topic =
        node == null ? null : BridgeSubscription.topicOf(node.bus().addresses(), address);
    boolean isNew = !addresses.containsKey(address) && !subscriptions.containsKey(address);
    if (node == null || (isNew && node.isInstance(address))) {
      error("access_denied", null);
    } else if (isNew
        && account != null
        && !account.authorizer().allowsAddress(node.bus().addresses(), address)) {
      error("access_denied", account.authorizer().mayNot("register at " + address));
    } else if (isNew && !hasRoomForAddress()) {
      error(
          "max_handlers_reached",
          "can't register at " + address + ": a client has at most " + addressesMax()
              + " addresses");
    } else if (topic == null) {
      addresses.put(address, node);
      node.register(address, this);
    } else {
      subscriptions.compute(
          address,
          (same, old) -> old != null && !old.isStopped()
              ? old
              : new BridgeSubscription(node, this, address, topic, id + "-" + ++subscriptionCount));
    }
  }

  private int addressesMax() {
    return account == null ? ADDRESSES_MAX : SCOPED_ADDRESSES_MAX;
  }

  private boolean hasRoomForAddress() {
    return addresses.size() + subscriptions.size() + starting.size() < addressesMax();
  }

  private void unregister(String address) {
    BridgeSubscription subscription = subscriptions.remove(address);
    BridgeConsumers node = nodeOf(address);
    if (subscription != null) {
      subscription.stop();
    } else if (node == null) {
      error("access_denied", null);
    } else if (!node.unregister(address, this)) {
      addresses.remove(address);
    }
  }

  private void sent(
      String address, @Nullable Object body, @Nullable String replyAddress, int bytes) {
    Message<Object> answered = replies.take(address);
    if (answered != null) {
      answered.reply(body instanceof Number number ? number.toString() : body);
      return;
    }
    for (BridgeConsumers node : nodes) {
      if (address.equals(node.bus().addresses().json())) {
        JsonObject command = body instanceof JsonObject json ? json : new JsonObject();
        String verb = String.valueOf(command.getValue("do"));
        boolean isQueued = commands.offer(
            verb,
            () -> (account == null
                    ? execute(node, verb, command, body)
                    : executeScoped(account, node, verb, command))
                .onComplete(
                    reply -> replied(replyAddress, reply),
                    problem -> failed(replyAddress, problem)),
            bytes);
        if (!isQueued) {
          refuse(replyAddress);
        }
        return;
      }
    }
    error("access_denied", null);
  }

  private void refuse(@Nullable String replyAddress) {
    String why = "the command has not run: this client's queue is full, has waited for "
        + BridgeCommandQueue.STALL_SECONDS + " s, and holds up its answers; retry later";
    if (replyAddress == null) {
      error("busy", why);
    } else {
      replied(replyAddress, JsonObject.of("error", why, "key", ""));
    }
  }

  /** The check comes when a command starts, because the token may have ended while it was queued. */
  private Future<JsonObject> executeScoped(
      TokenAccount scoped, BridgeConsumers node, String verb, JsonObject command) {
    try {
      String denial = scoped.admit(verb, command);
      if (denial != null) {
        return Future.succeededFuture(JsonObject.of("error", denial, "key", "", "isDenied", true));
      }
      if (verb.equals("subscribe") || verb.equals("unsubscribe")) {
        return Future.succeededFuture(changeOwnSubscription(node, verb, command));
      }
    } catch (IllegalArgumentException malformed) {
      return Future.succeededFuture(JsonCommands.error(malformed));
    }
    if (!STARTS.contains(verb)) {
      return execute(node, verb, command, scoped.authorizer().restrict(verb, command));
    }
    long instances = addresses.keySet().stream().filter(node::isInstance).count()
        + Collections.frequency(starting, "consume");
    if (!hasRoomForAddress() || (verb.equals("consume") && instances >= SCOPED_INSTANCES_MAX)) {
      return errorReply("a client with a scoped token has at most " + SCOPED_ADDRESSES_MAX
          + " addresses, and " + SCOPED_INSTANCES_MAX + " instances of groups");
    }
    starting.add(verb);
    return execute(node, verb, command, command).andThen(reply -> starting.remove(verb));
  }

  /** The gateway's shared subscription would outlive the socket. Registering at the address starts one for this client alone. */
  private JsonObject changeOwnSubscription(BridgeConsumers node, String verb, JsonObject command) {
    String topic = JsonCommands.selector(command);
    if (command.size() != 2) {
      throw new IllegalArgumentException(
          verb + " takes only topic or pattern, but the command has " + command.fieldNames());
    }
    if (verb.equals("unsubscribe")) {
      stopSubscriptions(node, topic);
      return JsonMapper.ofSelector(topic);
    }
    String address = node.bus().addresses().jsonTopic(topic) + "." + id;
    JsonObject reply = JsonObject.of("address", address);
    started(node, address, reply);
    return reply;
  }

  private static Future<JsonObject> errorReply(String error) {
    return Future.succeededFuture(JsonObject.of("error", error, "key", ""));
  }

  private Future<JsonObject> execute(
      BridgeConsumers node, String verb, JsonObject command, @Nullable Object body) {
    String topic = String.valueOf(selector(command));
    String ending = endedAddress(node.bus().addresses(), verb, command);
    if (ending != null && account != null && !node.isUsedBy(ending, this)) {
      return errorReply(
          "can't " + verb + ": a client with a scoped token ends only what it runs itself");
    }
    if (ending != null && (account != null || node.isShared(ending, this))) {
      JsonObject reply = command.copy();
      reply.remove("do");
      return node.leave(
              ending,
              this,
              verb.equals("drain") ? replies.whenAnswered(ending) : Future.succeededFuture())
          .map(reply);
    }
    if (ending != null && verb.equals("drain")) {
      node.drainAll(ending);
    }
    if (verb.equals("unsubscribe") && !command.containsKey("as")) {
      stopSubscriptions(node, topic);
    }
    return node.json().command(body, id).andThen(reply -> {
      if (reply.succeeded() && reply.result().getValue("address") instanceof String address) {
        started(node, address, reply.result());
      } else if (reply.succeeded()
          && verb.equals("leave")
          && !reply.result().containsKey("error")) {
        addresses.remove(command.getString("address"));
        node.remove(command.getString("address"));
      }
    });
  }

  private void stopSubscriptions(BridgeConsumers node, String topic) {
    subscriptions.values().stream()
        .filter(one -> one.isFor(node, topic))
        .forEach(BridgeSubscription::stop);
  }

  private static @Nullable Object selector(JsonObject command) {
    return command.getValue("pattern") instanceof String pattern
        ? TopicSelector.MARK + pattern
        : command.getValue("topic");
  }

  /** The address whose handler, reader or named subscription a valid command ends; or null. */
  private static @Nullable String endedAddress(
      BusAddresses addresses, String verb, JsonObject command) {
    if (!(selector(command) instanceof String topic)) {
      return null;
    }
    if (!(command.getValue("as") instanceof String name)) {
      return verb.equals("drain") && command.size() == 2 ? addresses.jsonHandler(topic) : null;
    }
    return switch (command.size() == 3 ? verb : "") {
      case "stopReader" -> addresses.jsonReader(topic, name);
      case "unsubscribe" -> addresses.jsonSubscription(topic, name);
      default -> null;
    };
  }

  /** The gateway has started a subscription, a reader or a handler at this address. */
  private void started(BridgeConsumers node, String address, JsonObject reply) {
    if (BridgeSubscription.topicOf(node.bus().addresses(), address) == null) {
      if (!isEnded()) {
        addresses.put(address, node);
        if (node.isInstance(address)) {
          node.register(address, this);
        }
      }
      node.claim(address, this, reply.getInteger("atOnce"));
    } else if (subscriptions.containsKey(address)) {
      register(address); // it may have unsubscribed
    }
  }

  // To the client.

  private void replied(@Nullable String replyAddress, JsonObject reply) {
    if (replyAddress != null) {
      Buffer frame = envelope(replyAddress, reply).toBuffer();
      String error =
          "the reply has " + frame.length() + " bytes, and the limit is " + JsonBus.BYTES_MAX;
      send(
          frame.length() <= JsonBus.BYTES_MAX
              ? frame
              : envelope(replyAddress, JsonObject.of("error", error, "key", "")).toBuffer());
    }
  }

  private void failed(@Nullable String replyAddress, Throwable problem) {
    send(JsonObject.of("type", "err", "address", replyAddress)
        .put("failureCode", JsonBus.code(problem))
        .put(
            "failureType",
            problem instanceof ReplyException reply ? reply.failureType().name() : "ERROR")
        .put("message", problem.getMessage())
        .toBuffer());
  }

  boolean mayReceive(BusAddresses ofNode, Message<Object> message) {
    return account == null
        || account.authorizer().allowsDelivery(ofNode, message.address(), message.body());
  }

  /** Sends a bus message, and keeps it if it waits for a reply. */
  void deliver(Message<Object> message) {
    String replyAddress = message.replyAddress();
    JsonObject envelope = envelope(message.address(), message.body());
    if (replyAddress == null) {
      send(envelope.toBuffer());
    } else if (JsonBus.isNotice(message)) {
      Buffer frame = envelope.toBuffer();
      replies.add(replyAddress, message, frame.length(), System.nanoTime());
      send(frame, () -> {
        if (replies.take(replyAddress) != null) {
          message.reply(null);
        }
      });
    } else {
      Buffer frame = envelope.put("replyAddress", replyAddress).toBuffer();
      send(frame, replies.add(replyAddress, message, frame.length(), System.nanoTime()));
    }
  }

  /** Sends a subscription's message. The gateway holds it too, and the next ones. */
  void forward(String address, Object body, Runnable onWritten) {
    socket.send(envelope(address, body).toBuffer(), 3, onWritten);
    onOutput.run();
  }

  /** Sends a protocol error, with one of the codes that Vert.x's bridges use. */
  void error(String code, @Nullable String message) {
    JsonObject error = JsonObject.of("type", "err", "body", code);
    send((message == null ? error : error.put("message", message)).toBuffer());
  }

  private static JsonObject envelope(String address, Object body) {
    return JsonObject.of("type", "rec", "address", address, "body", body);
  }

  private void send(Buffer frame) {
    send(frame, () -> {});
  }

  private void send(Buffer frame, Runnable onWritten) {
    socket.send(frame, 1, onWritten);
    onOutput.run();
  }

  // State.

  String id() {
    return id;
  }

  BridgeSocket socket() {
    return socket;
  }

  BridgeCommandQueue commands() {
    return commands;
  }

  /** How many messages from this address wait for its reply. */
  int unanswered(String address) {
    return replies.count(address);
  }

  void handBack(String address) {
    replies.handBack(address);
  }

  void everySecond(long now) {
    replies.expire(now);
    commands.pump();
  }

  boolean isInGroup() {
    return addresses.entrySet().stream().anyMatch(one -> one.getValue().isInstance(one.getKey()));
  }

  boolean hasRoomForJobs() {
    return replies.hasRoom(System.nanoTime());
  }

  boolean isEnded() {
    return socket.isEnded();
  }

  /** Commands that it has sent still run: it may have published, and closed without waiting. */
  private void ended() {
    replies.failAll(socket.hasCrashed()); // while its readers still run, and count it
    subscriptions.values().forEach(BridgeSubscription::stop);
    subscriptions.clear();
    addresses.forEach((address, node) -> node.unregister(address, this));
    addresses.clear();
    commands.pump();
  }
}
