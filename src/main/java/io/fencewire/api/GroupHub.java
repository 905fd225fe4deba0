package io.fencewire.api;

import io.fencewire.bus.JobRegistry;
import io.fencewire.bus.NodeBus;
import io.fencewire.bus.message.DirectMessage.Asked;
import io.fencewire.bus.message.DirectMessage.Handled;
import io.fencewire.bus.message.ReaderMessage.KnownReader;
import io.fencewire.peer.PeerId;
import io.fencewire.protocol.wire.Bytes;
import io.fencewire.protocol.wire.GroupMessage;
import io.fencewire.protocol.wire.GroupMessage.Rejected;
import io.fencewire.protocol.wire.GroupMessage.Rejection;
import io.fencewire.protocol.wire.GroupMessage.ToHub;
import io.fencewire.protocol.wire.WireException;
import io.vertx.core.Future;
import io.vertx.core.VerticleBase;
import io.vertx.core.buffer.Buffer;
import io.vertx.core.eventbus.MessageConsumer;
import io.vertx.core.json.JsonArray;
import io.vertx.core.json.JsonObject;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.function.BiFunction;
import java.util.function.Supplier;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/** Runs the consumer groups of the key {@code groups}. The node deploys it. It passes each request to the JVM in which the group is active. */
@SuppressWarnings("NullAway.Init") // some fields are set when it starts
public final class GroupHub extends VerticleBase {
  private static final Logger LOG = LoggerFactory.getLogger(GroupHub.class);
  private static final long FORWARD_MILLIS = 3_000;
  private static final Asked STATUS =
      new Asked(PeerId.of(new byte[PeerId.SIZE]), "status", 0, Bytes.EMPTY);

  private final String node;
  private final PeerId self;
  private final Map<GroupAccess, ReaderOptions> configured = new LinkedHashMap<>();
  private final Map<String, GroupDispatcher> groups = new LinkedHashMap<>();
  private final List<PeerNetwork.Subscription> readers = new ArrayList<>();
  private final Map<PeerId, Integer> heldByNode = new HashMap<>();
  private NodeBus bus;
  private JobRegistry.Handler jobs;

  /** The hub of the node with this name and identity. */
  public GroupHub(String node, PeerId self) {
    this.node = node;
    this.self = self;
  }

  /** Adds a group before the start. Its options need a handler timeout. */
  public GroupHub add(String name, String selector, List<PeerId> instances, ReaderOptions options) {
    configured.put(new GroupAccess(name, selector, Set.copyOf(instances)), options);
    return this;
  }

  @Override
  public Future<?> start() {
    PeerNetwork network = PeerNetwork.of(vertx, node);
    bus = network.bus();
    configured
        .keySet()
        .forEach(group -> GroupReaderRegistry.add(vertx, node, group.selector(), group.name()));
    jobs = JobRegistry.register(vertx, node, "groups/*", () -> {});
    vertx.setPeriodic(
        GroupMessage.TICK_MILLIS, timer -> groups.values().forEach(GroupDispatcher::tick));
    return network
        .readerClient()
        .known()
        .compose(known -> Future.all(configured.entrySet().stream()
            .map(one -> start(network, one.getKey(), one.getValue(), known))
            .toList()))
        .compose(started -> listen(bus, bus.addresses().groups(self), this::route, this::describe)
            .completion())
        .compose(started ->
            listen(bus, bus.addresses().groups(), this::route, this::describe).completion())
        .compose(started -> network.handleEncoded(
            GroupMessage.TOPIC,
            Integer.MAX_VALUE,
            request -> answer(request.from(), Bytes.wrap(request.body().getBytes()), this::route)
                .map(reply -> Buffer.buffer(reply.unwrap()))))
        .recover(problem -> stop().transform(stopped -> Future.failedFuture(problem)));
  }

  private Future<?> start(
      PeerNetwork network, GroupAccess access, ReaderOptions options, List<KnownReader> known) {
    GroupDispatcher group =
        new GroupDispatcher(network, self, access, options.toSettings(), jobs, heldByNode);
    groups.put(access.name(), group);
    List<String> earlier = known.stream()
        .filter(one -> one.name().equals(access.name()))
        .map(KnownReader::topic)
        .toList();
    return network
        .readerClient()
        .adoptAsGroup(access.selector(), access.name())
        .compose(hasMoved -> {
          logChange(access, earlier, hasMoved);
          return group.start(!bus.isClustered() && earlier.isEmpty());
        })
        .map(readers::add)
        .recover(problem -> Future.failedFuture(new IllegalStateException(
            "groups: group '" + access.name() + "' can't start: " + problem.getMessage(),
            problem)));
  }

  private void logChange(GroupAccess access, List<String> earlier, boolean hasMoved) {
    if (hasMoved) {
      LOG.info(
          "{}: group '{}' now reads {}, and keeps its offsets and dead letters for the topics that remain",
          node,
          access.name(),
          GroupDispatcher.describe(access.selector()));
    } else if (!earlier.isEmpty() && !earlier.contains(access.selector())) {
      LOG.warn(
          "{}: group '{}' starts on {} with new offsets; the reader of that name on {} keeps its own offsets and dead letters",
          node,
          access.name(),
          GroupDispatcher.describe(access.selector()),
          GroupDispatcher.describe(earlier.get(0)));
    }
  }

  @Override
  public Future<?> stop() {
    groups.values().forEach(GroupDispatcher::close);
    configured.keySet().forEach(group -> GroupReaderRegistry.remove(vertx, node, group.name()));
    return jobs.cancel()
        .compose(drained ->
            Future.join(readers.stream().map(PeerNetwork.Subscription::cancel).toList()))
        .onFailure(bus.reporter())
        .otherwiseEmpty();
  }

  private Future<GroupMessage> route(PeerId peer, ToHub request) {
    GroupDispatcher group = groups.get(request.group());
    if (group == null) {
      return Future.succeededFuture(
          new Rejected(Rejection.MISMATCH, "the hub has no such group; see its key 'groups'"));
    }
    return group.isActive()
        ? group.answer(peer, request)
        : ask(bus, bus.addresses().group(request.group()), peer, request)
            .recover(problem -> NodeBus.isAbsence(problem)
                ? Future.succeededFuture(GroupDispatcher.INACTIVE)
                : Future.failedFuture(problem));
  }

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

  private static Future<Bytes> answer(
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

  // The status.

  private Future<JsonArray> describe() {
    return Future.all(configured.keySet().stream()
            .map(group -> askStatus(bus, bus.addresses().group(group.name()), FORWARD_MILLIS)
                .map(members -> GroupStatus.encode(group, members)))
            .toList())
        .map(all -> new JsonArray(all.list()));
  }

  private static Future<JsonArray> askStatus(NodeBus bus, String address, long millis) {
    return bus.askNear(address, STATUS, millis, Handled.class)
        .map(reply -> Buffer.buffer(reply.body().unwrap()).toJsonArray())
        .recover(problem -> NodeBus.isAbsence(problem)
            ? Future.succeededFuture(new JsonArray())
            : Future.failedFuture(problem));
  }

  /** The groups of a node, from any of its JVMs. */
  static Future<List<GroupStatus>> list(NodeBus bus, List<KnownReader> readers) {
    return askStatus(bus, bus.addresses().groups(), 2 * FORWARD_MILLIS)
        .map(all ->
            all.stream().map(one -> new GroupStatus((JsonObject) one, readers)).toList());
  }
}
