package io.fencewire.api.group;

import io.fencewire.api.GroupStatus;
import io.fencewire.api.client.NetworkPort;
import io.fencewire.api.reader.ReaderBlockage;
import io.fencewire.bus.NodeBus;
import io.fencewire.bus.PeerIssuerClient;
import io.fencewire.bus.message.DirectMessage.Asked;
import io.fencewire.bus.message.DirectMessage.Handled;
import io.fencewire.peer.PeerId;
import io.fencewire.policy.HubRole;
import io.fencewire.protocol.wire.Bytes;
import io.fencewire.protocol.wire.GroupMessage;
import io.fencewire.protocol.wire.GroupMessage.ToHub;
import io.fencewire.protocol.wire.Issuer;
import io.fencewire.protocol.wire.WireException;
import io.vertx.core.Future;
import io.vertx.core.buffer.Buffer;
import io.vertx.core.eventbus.MessageConsumer;
import io.vertx.core.json.JsonArray;
import io.vertx.core.json.JsonObject;
import java.time.Duration;
import java.util.Optional;
import java.util.function.BiFunction;
import java.util.function.Supplier;

/** Carries the requests and the status of groups on the event bus, within a node. */
public final class GroupExchange {
  private static final Duration ISSUER_TIMEOUT = Duration.ofSeconds(5);
  private static final long FORWARD_MILLIS = 3_000;
  private static final Asked STATUS =
      new Asked(PeerId.of(new byte[PeerId.SIZE]), "status", 0, Bytes.EMPTY);

  private GroupExchange() {}

  /** Sends a request within the node. */
  static Future<GroupMessage> ask(NodeBus bus, String address, PeerId from, ToHub request) {
    return bus.askNear(
            address,
            new Asked(from, GroupMessage.TOPIC, 0, GroupCodec.encode(request)),
            FORWARD_MILLIS,
            Handled.class)
        .compose(reply -> decode(reply.body()));
  }

  /** Answers such requests, and those for the status. */
  static MessageConsumer<?> listen(
      NodeBus bus,
      String address,
      BiFunction<PeerId, ToHub, Future<GroupMessage>> handler,
      Supplier<Future<JsonArray>> status) {
    return bus.listen(address, Asked.class, message -> {
      Asked asked = message.body();
      Future<Bytes> reply = asked.equals(STATUS)
          ? status.get().map(json -> Bytes.wrap(json.toBuffer().getBytes()))
          : answer(asked.peer(), asked.body(), handler);
      reply
          .onSuccess(bytes -> NodeBus.answer(message, new Handled(bytes)))
          .onFailure(
              problem -> NodeBus.fail(message, NodeBus.BUSY, String.valueOf(problem.getMessage())));
    });
  }

  static Future<Bytes> answer(
      PeerId peer, Bytes body, BiFunction<PeerId, ToHub, Future<GroupMessage>> handler) {
    return decode(body)
        .compose(message -> message instanceof ToHub request
            ? handler.apply(peer, request)
            : Future.failedFuture("the group message is no request"))
        .map(GroupCodec::encode);
  }

  static Future<GroupMessage> decode(Bytes bytes) {
    try {
      return Future.succeededFuture(GroupCodec.decode(bytes));
    } catch (WireException problem) {
      return Future.failedFuture(problem);
    }
  }

  /** The invitation key of a peer. The server that holds the connection, in any JVM, knows the certificate. */
  static Future<Optional<Issuer>> issuerOf(NetworkPort network, PeerId peer) {
    return new PeerIssuerClient(network.bus(), network.network()::request)
        .ofConnection(peer, ISSUER_TIMEOUT);
  }

  private static Future<JsonArray> askStatus(NodeBus bus, String address, long millis) {
    return bus.askNear(address, STATUS, millis, Handled.class)
        .map(reply -> Buffer.buffer(reply.body().unwrap()).toJsonArray())
        .recover(problem -> NodeBus.isAbsence(problem)
            ? Future.succeededFuture(new JsonArray())
            : Future.failedFuture(problem));
  }

  /** The status of one group, from the JVM that answers for it. */
  static Future<JsonObject> status(NodeBus bus, GroupAccess group) {
    return askStatus(bus, bus.addresses().group(group.name()), FORWARD_MILLIS)
        .map(one -> one.isEmpty()
            ? encodeGroup(group, new JsonArray(), new JsonArray())
            : one.getJsonObject(0));
  }

  /** The groups of a node, from any of its JVMs. A {@link GroupStatus} reads each. */
  public static Future<JsonArray> list(NodeBus bus) {
    return askStatus(bus, bus.addresses().groups(), 2 * FORWARD_MILLIS);
  }

  static JsonObject encodeGroup(GroupAccess group, JsonArray members, JsonArray hubs) {
    HubRole role = group.hubs().role();
    return JsonObject.of(
            "name", group.name(), "selector", group.selector(), "members", members, "hubs", hubs)
        .put("hubRole", role == null ? null : role.name());
  }

  static JsonObject encodeHub(
      PeerId identity, boolean isActive, boolean isReplicating, String problem) {
    return JsonObject.of(
        "identity",
        identity.toString(),
        "active",
        isActive,
        "replicating",
        isReplicating,
        "problem",
        problem);
  }

  static JsonObject encodeMember(PeerId identity, String name, int inFlight, long handled) {
    return JsonObject.of(
        "identity", identity.toString(), "name", name, "inFlight", inFlight, "handled", handled);
  }

  static JsonObject encodeBlockage(GroupAccess group, ReaderBlockage blockage, String authorName) {
    return JsonObject.of("id", blockage.id().toString(), "name", authorName, "key", blockage.key())
        .put("topic", blockage.topic().isEmpty() ? group.selector() : blockage.topic())
        .put("attempts", blockage.attempts())
        .put("millis", blockage.waitNanos() / 1_000_000)
        .put("cause", blockage.cause());
  }
}
