package io.fencewire.api.group;

import io.fencewire.api.GroupHub;
import io.fencewire.api.PeerNetwork;
import io.fencewire.api.client.NetworkPort;
import io.fencewire.api.reader.GroupReaderRegistry;
import io.fencewire.api.reader.ReaderClient;
import io.fencewire.api.reader.ReaderSettings;
import io.fencewire.bus.JobRegistry;
import io.fencewire.bus.NodeBus;
import io.fencewire.bus.message.ReaderMessage.KnownReader;
import io.fencewire.peer.PeerId;
import io.fencewire.policy.GroupHubList;
import io.fencewire.protocol.wire.Bytes;
import io.fencewire.protocol.wire.GroupMessage;
import io.fencewire.protocol.wire.GroupMessage.Rejected;
import io.fencewire.protocol.wire.GroupMessage.Rejection;
import io.fencewire.protocol.wire.GroupMessage.ToHub;
import io.vertx.core.Context;
import io.vertx.core.Future;
import io.vertx.core.Vertx;
import io.vertx.core.buffer.Buffer;
import io.vertx.core.json.JsonArray;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/** Implements a {@link GroupHub}: it starts the groups, and passes each request to the JVM in which its group is active. */
@SuppressWarnings("NullAway.Init") // the jobs are registered when it starts
public final class GroupServer {
  private static final Logger LOG = LoggerFactory.getLogger(GroupHub.class);

  private final NetworkPort network;
  private final Vertx vertx;
  private final NodeBus bus;
  private final ReaderClient readerClient;
  private final String node;
  private final PeerId self;
  private final Map<GroupAccess, ReaderSettings> configured;
  private final Map<String, GroupDispatcher> groups = new LinkedHashMap<>();
  private final List<PeerNetwork.Subscription> readers = new ArrayList<>();
  private final Map<PeerId, Integer> heldByNode = new HashMap<>();
  private JobRegistry.Handler jobs;
  // A drain of the node waits for it, while the connections to the other hubs are still open.
  private JobRegistry.@Nullable Job handover;

  public GroupServer(
      NetworkPort network, String node, PeerId self, Map<GroupAccess, ReaderSettings> configured) {
    this.network = network;
    this.vertx = network.vertx();
    this.bus = network.bus();
    this.readerClient = new ReaderClient(vertx, bus);
    this.node = node;
    this.self = self;
    this.configured = configured;
  }

  public Future<?> start() {
    configured
        .keySet()
        .forEach(group -> GroupReaderRegistry.add(vertx, node, group.selector(), group.name()));
    Context context = vertx.getOrCreateContext();
    jobs = JobRegistry.register(vertx, node, "groups/*", () -> bus.run(context, this::handOver));
    if (configured.keySet().stream().anyMatch(group -> !group.hubs().isEmpty())) {
      handover = jobs.begin(context);
    }
    vertx.setPeriodic(
        GroupMessage.TICK_MILLIS, timer -> groups.values().forEach(GroupDispatcher::tick));
    return readerClient
        .known()
        .compose(known -> Future.all(configured.entrySet().stream()
            .map(one -> start(one.getKey(), one.getValue(), known))
            .toList()))
        .compose(started -> GroupExchange.listen(
                bus, bus.addresses().groups(self), this::route, this::describe)
            .completion())
        .compose(started -> GroupExchange.listen(
                bus, bus.addresses().groups(), this::route, this::describe)
            .completion())
        .compose(started -> network.handleEncoded(
            GroupMessage.TOPIC,
            Integer.MAX_VALUE,
            request -> GroupExchange.answer(
                    request.from(), Bytes.wrap(request.body().getBytes()), this::route)
                .map(reply -> Buffer.buffer(reply.unwrap()))))
        .recover(problem -> stop().transform(stopped -> Future.failedFuture(problem)));
  }

  private Future<?> start(GroupAccess access, ReaderSettings options, List<KnownReader> known) {
    GroupDispatcher group =
        new GroupDispatcher(network, readerClient, self, access, options, jobs, heldByNode);
    groups.put(access.name(), group);
    List<String> earlier = known.stream()
        .filter(one -> one.name().equals(access.name()))
        .map(KnownReader::topic)
        .toList();
    return bus.call(() -> {
          checkHubs(access.hubs());
          return readerClient.adoptAsGroup(
              access.selector(), access.name(), !access.hubs().isEmpty());
        })
        .compose(hasMoved -> {
          logChange(access, earlier, hasMoved);
          return group.start(earlier.isEmpty());
        })
        .map(readers::add)
        .recover(problem -> Future.failedFuture(new IllegalStateException(
            "groups: group '" + access.name() + "' can't start: " + problem.getMessage(),
            problem)));
  }

  private void checkHubs(GroupHubList hubs) {
    if (!hubs.resolve(bus.policy()).contains(self) && !hubs.identities().isEmpty()) {
      throw new IllegalStateException("its hubs do not include this node, " + self);
    }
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

  private void handOver() {
    JobRegistry.Job job = handover;
    if (job != null) {
      Future.join(groups.values().stream().map(GroupDispatcher::leave).toList())
          .onComplete(left -> job.end());
    }
  }

  public Future<?> stop() {
    groups.values().forEach(GroupDispatcher::close);
    if (handover != null) {
      handover.end();
    }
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
    return group.isResponsible()
        ? group.answer(peer, request)
        : GroupExchange.ask(bus, bus.addresses().group(request.group()), peer, request)
            .recover(problem -> NodeBus.isAbsence(problem)
                ? Future.succeededFuture(GroupDispatcher.INACTIVE)
                : Future.failedFuture(problem));
  }

  private Future<JsonArray> describe() {
    return Future.all(configured.keySet().stream()
            .map(group -> GroupExchange.status(bus, group))
            .toList())
        .map(all -> new JsonArray(all.list()));
  }
}
