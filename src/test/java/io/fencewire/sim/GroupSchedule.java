package io.fencewire.sim;

import static io.fencewire.sim.FleetSchedule.app;
import static io.fencewire.sim.ReplicaNetwork.MILLI;
import static io.fencewire.sim.ReplicaNetwork.SECOND;
import static io.fencewire.sim.SiteNetwork.id;

import io.fencewire.api.ConsumerOptions;
import io.fencewire.api.Envelope;
import io.fencewire.api.GroupSpecs;
import io.fencewire.api.GroupStatus;
import io.fencewire.api.Message;
import io.fencewire.api.PeerNetwork;
import io.fencewire.api.PeerNetwork.Subscription;
import io.fencewire.api.ReaderOptions;
import io.fencewire.api.Topic;
import io.fencewire.bus.FutureLoops;
import io.fencewire.peer.LogId;
import io.fencewire.peer.MessageId;
import io.fencewire.peer.PeerId;
import io.fencewire.peer.RoleRights;
import io.fencewire.protocol.wire.TopicSelector;
import io.fencewire.sim.CustomerNetwork.Kind;
import io.fencewire.storage.journal.JournalOptions;
import io.vertx.core.Future;
import io.vertx.core.Promise;
import io.vertx.core.buffer.Buffer;
import java.time.Duration;
import java.util.ArrayDeque;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.HashSet;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.TreeSet;
import java.util.stream.Collectors;
import org.jspecify.annotations.Nullable;

/** A consumer group whose instances join, leave, fail and crash. docs/internals/testing.md states the rules, CG1 to CG6. */
public final class GroupSchedule implements Schedule {
  private static final String GROUP = "billing";

  @Override
  public String name() {
    return "groups";
  }

  @Override
  public @Nullable Violation run(Choices choices, Trace trace) {
    World world = new World(choices, trace);
    new GroupRun(world).run();
    return world.violation();
  }

  private record Lane(LogId log, String key) {}

  private static final class GroupRun {
    private final World world;
    private final Choices choices;
    private final CustomerNetwork net;
    // Without faults and failures, and with one attempt.
    private final boolean isCalm;
    private final boolean isPattern;
    private final String selector;
    private final List<ReplicaHost> hubs;
    private final List<ReplicaHost> workers = new ArrayList<>();
    private final Map<ReplicaApp, ArrayDeque<Subscription>> instances = new HashMap<>();
    private final Map<Lane, TreeSet<Long>> published = new LinkedHashMap<>();
    private final Map<Lane, Long> lastBegun = new HashMap<>();
    private final Map<Lane, Long> firstOfCall = new HashMap<>();
    private final Set<Lane> running = new HashSet<>();
    private final Set<MessageId> handled = new HashSet<>();
    private boolean mayReplay;
    private boolean isHealed;

    private GroupRun(World world) {
      this.world = world;
      choices = world.choices();
      net = new CustomerNetwork(world, 5);
      isCalm = choices.oneIn(4);
      isPattern = choices.oneIn(2);
      selector = isPattern ? TopicSelector.ofPattern("jobs.*").name() : "jobs.0";
      net.add("hub", choices.oneIn(6) ? Kind.TWO_JVMS : Kind.DEFAULT, "*", "*");
      hubs = List.copyOf(net.replicas.hosts);
      net.replicas.net.hideFrom(hubs.size());
    }

    private ReplicaHost addEdge(String name, String reads) {
      ReplicaHost host = net.add(name, Kind.EDGE, "none", reads, hubs.toArray(ReplicaHost[]::new));
      host.configure(JournalOptions.NONE);
      host.onStart = app -> app.after(choices.among(0, 3 * SECOND), () -> join(host));
      return host;
    }

    private void configure() {
      boolean isOpen = choices.oneIn(2);
      workers.add(addEdge("one", "jobs.*"));
      workers.add(addEdge("two", "jobs.*"));
      List<PeerId> listed = new ArrayList<>(
          isOpen || choices.oneIn(2) ? workers.stream().map(SiteNetwork::id).toList() : List.of());
      if (choices.oneIn(4)) {
        boolean mayRead = isOpen || choices.oneIn(2);
        ReplicaHost stranger = addEdge("stranger", mayRead ? "jobs.*" : "jobs.1");
        if (mayRead && listed.isEmpty()) {
          net.edit(draft -> draft.setRole(
              new RoleRights("stranger", List.of("none"), List.of("groups/other"), List.of())));
        } else if (!mayRead && !listed.isEmpty()) {
          listed.add(id(stranger));
        }
      }
      ReaderOptions options = new ReaderOptions()
          .setMaxAttempts(isCalm ? 1 : (int) choices.among(Integer.MAX_VALUE, 100))
          .setBackoff(Duration.ofMillis(100), Duration.ofSeconds(1))
          .setHandlerTimeout(Duration.ofSeconds(9));
      hubs.forEach(
          hub -> hub.groups = () -> List.of(GroupSpecs.of(GROUP, selector, listed, options)));
      for (ReplicaHost host : net.replicas.hosts) {
        if (isOpen) {
          host.member = null;
          host.onFrame = (connection, frame) -> {};
        }
        world.after(choices.pick(1_000) * MILLI, host::start);
      }
    }

    private void run() {
      configure();
      for (int left = 6; left > 0; left--) {
        long at = (2_000 + choices.pick(10_000)) * MILLI;
        world.after(at, this::publish);
        world.after(at + choices.among(0, 5, 20, 200) * MILLI, this::disturb);
      }
      world.runUntil(13 * SECOND);
      isHealed = true;
      workers.stream()
          .filter(host -> host.app() != null)
          .forEach(host -> app(host).after(0, () -> join(host)));
      while (world.violation() == null && !isDone()) {
        net.run(1);
        if (world.now() > 180 * SECOND) {
          world.fail(
              "CG1",
              "of " + published + " the group has last begun " + lastBegun + ", and handled "
                  + handled.size());
        }
      }
    }

    private boolean isDone() {
      if (net.replicas.hosts.stream()
          .anyMatch(host -> host.app() == null || host.disturbedUntil() >= world.now())) {
        return false;
      }
      List<GroupStatus> status = net.call(hubs.get(0), PeerNetwork::groups).result();
      if (status != null && status.get(0).deadLetters() > 0) {
        world.fail("CG4", "attempts were used up without a failure: " + status);
      }
      return status != null
          && status.get(0).lag() == 0
          && published.entrySet().stream()
              .allMatch(lane ->
                  lastBegun.getOrDefault(lane.getKey(), 0L) >= lane.getValue().last()
                      && lane.getValue().stream()
                          .allMatch(number ->
                              handled.contains(new MessageId(lane.getKey().log, number))));
    }

    private <T> T any(List<T> all) {
      return all.get(choices.pick(all.size()));
    }

    private void publish() {
      ReplicaHost author = any(hubs);
      ReplicaApp app = author.app();
      for (int left = 5; left > 0 && app != null; left--) {
        String topic = "jobs." + choices.pick(isPattern ? 2 : 1);
        String key = "k" + choices.pick(3);
        app.after(
            0,
            () -> app.peers()
                .topic(topic)
                .withHeaders()
                .publish(Envelope.of(net.newBody(author, topic)).setKey(key))
                .onSuccess(id -> published
                    .computeIfAbsent(new Lane(id.log(), key), none -> new TreeSet<>())
                    .add(id.number())));
      }
    }

    private void disturb() {
      boolean isHub = !isCalm && choices.oneIn(4);
      ReplicaHost host = any(isHub ? hubs : workers);
      ReplicaApp app = host.app();
      if (app == null) {
        return;
      }
      mayReplay |= isHub;
      long nanos = choices.among(100, 2_000, 8_000) * MILLI;
      switch (isHub ? 2 + choices.pick(5) : choices.pick(isCalm ? 3 : 7)) {
        case 0 -> app.after(0, () -> join(host));
        case 1 ->
          app.after(
              0,
              () -> Optional.ofNullable(instances.get(app))
                  .map(ArrayDeque::poll)
                  .ifPresent(Subscription::cancel));
        case 2 -> host.stop(() -> world.after(nanos, host::start));
        case 3 -> {
          host.crash(choices.oneIn(3));
          world.after(nanos, host::start);
        }
        case 4 -> host.freeze(nanos);
        case 5 -> FaultInjector.reset(net.replicas, host);
        default -> {
          host.note(() -> "is cut off for " + nanos / MILLI + " ms");
          host.disturb(nanos);
          for (ReplicaHost other : isHub ? workers : hubs) {
            net.replicas.net.cut(host.address, other.address, true);
            world.after(nanos, () -> net.replicas.net.cut(host.address, other.address, false));
          }
        }
      }
    }

    private void join(ReplicaHost host) {
      ReplicaApp app = app(host);
      ConsumerOptions how = new ConsumerOptions()
          .setHubs(id(hubs.get(0)))
          .setConcurrency((int) choices.among(1, 3))
          .setMaxBatchSize((int) choices.among(2, 10))
          .setMaxBatchWait(Duration.ofMillis(choices.among(0, 50)))
          .setExceptionHandler(problem -> host.note(problem::toString));
      Topic<Envelope<Buffer>> topic = app.peers().topic(selector).withHeaders();
      Future<Subscription> joined = choices.oneIn(2)
          ? topic.consumeBatch(GROUP, how, batch -> handle(host, app, batch))
          : topic.consume(GROUP, how, one -> handle(host, app, List.of(one)));
      joined
          .onSuccess(instances.computeIfAbsent(app, none -> new ArrayDeque<>())::add)
          .onFailure(problem -> {
            if (workers.contains(host)) {
              world.fail("CG5", host + " is refused: " + problem);
            }
          });
    }

    private static Lane lane(Message<Envelope<Buffer>> message) {
      return new Lane(message.id().log(), message.body().key());
    }

    private void checkBegin(ReplicaHost host, List<Message<Envelope<Buffer>>> batch) {
      if (!workers.contains(host)) {
        world.fail("CG5", host + " is served");
      }
      Set<MessageId> earlier = new HashSet<>(handled);
      for (Message<Envelope<Buffer>> message : batch) {
        Lane lane = lane(message);
        String what = host + " begins " + MessageLedger.name(message.id()) + " of " + lane.key;
        host.note(() -> what);
        if (!published.getOrDefault(lane, new TreeSet<>()).headSet(message.number()).stream()
            .allMatch(number -> earlier.contains(new MessageId(lane.log, number)))) {
          world.fail("CG2", what + " before an earlier one is handled");
        }
        if (!mayReplay && message.number() < firstOfCall.getOrDefault(lane, 0L)) {
          world.fail("CG3", what + " after its successor");
        }
        if (isCalm && (running.contains(lane) || handled.contains(message.id()))) {
          world.fail("CG6", what + " again, or while its key is running");
        }
        earlier.add(message.id());
        lastBegun.put(lane, message.number());
      }
      firstOfCall.putAll(
          batch.stream().collect(Collectors.toMap(GroupRun::lane, Message::number, Math::min)));
    }

    private Future<Void> handle(
        ReplicaHost host, ReplicaApp app, List<Message<Envelope<Buffer>>> batch) {
      checkBegin(host, batch);
      boolean mayFail = !isCalm && !isHealed;
      if (mayFail && choices.oneIn(40)) {
        return Promise.<Void>promise().future();
      }
      batch.forEach(message -> running.add(lane(message)));
      return FutureLoops.delay(
              app.vertx(), !isHealed && choices.oneIn(30) ? 7_500 : choices.among(1, 20, 300))
          .compose(later -> {
            batch.forEach(message -> running.remove(lane(message)));
            if (mayFail && choices.oneIn(6)) {
              return Future.failedFuture(SimContext.INJECTED);
            }
            batch.forEach(message -> handled.add(message.id()));
            return Future.succeededFuture();
          });
    }
  }
}
