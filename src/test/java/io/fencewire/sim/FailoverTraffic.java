package io.fencewire.sim;

import static io.fencewire.sim.FleetSchedule.app;
import static io.fencewire.sim.FleetSchedule.onApp;
import static io.fencewire.sim.SiteNetwork.id;

import io.fencewire.api.ConsumerOptions;
import io.fencewire.api.GroupSpecs;
import io.fencewire.api.Key;
import io.fencewire.api.Latest;
import io.fencewire.api.Message;
import io.fencewire.api.PeerNetwork;
import io.fencewire.api.PublishOptions;
import io.fencewire.api.ReaderOptions;
import io.fencewire.api.Topic;
import io.fencewire.peer.Gap;
import io.fencewire.peer.MessageId;
import io.vertx.core.Future;
import io.vertx.core.buffer.Buffer;
import java.time.Duration;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.HashSet;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Set;
import java.util.function.Supplier;
import org.jspecify.annotations.Nullable;

/** What the backend and the devices of a {@link FailoverNetwork} publish, read and ask. */
final class FailoverTraffic {
  static final String UP = "busy";
  static final String DOWN = "quiet";
  private static final String JOBS = "orders.jobs";
  private static final long SECOND = ReplicaNetwork.SECOND;

  private final FailoverNetwork site;
  private final Map<String, Set<MessageId>> published = new HashMap<>();
  private final List<Receiver> receivers = new ArrayList<>();
  private final List<Future<?>> calls = new ArrayList<>();
  private boolean isSteady;
  private long failedRequests;
  private long bytes;

  /** A consumer, and the messages that it has got. */
  private record Receiver(String name, String topic, Set<MessageId> received) {}

  FailoverTraffic(FailoverNetwork site) {
    this.site = site;
    ReplicaHost hub = site.hubs.get(0);
    hub.groups = () -> List.of(GroupSpecs.of(
        "work",
        JOBS,
        site.devices.stream().map(SiteNetwork::id).toList(),
        new ReaderOptions().setHandlerTimeout(Duration.ofMinutes(1))));
  }

  private Set<MessageId> published(String topic) {
    return published.computeIfAbsent(topic, none -> new LinkedHashSet<>());
  }

  private Set<MessageId> receiver(String name, String topic) {
    Receiver receiver = new Receiver(name, topic, new HashSet<>());
    receivers.add(receiver);
    return receiver.received;
  }

  /** Opens all kinds of consumers. */
  void open() {
    replay(site.backend, UP);
    subscribe(site.backend, UP);
    calls.add(site.call(site.backend, FailoverTraffic::serve));
    Set<MessageId> jobs = receiver("the group", JOBS);
    for (ReplicaHost device : site.devices) {
      subscribe(device, DOWN);
      Set<MessageId> read = receiver("the reader of " + device, DOWN);
      Set<MessageId> table = receiver("the table of " + device, DOWN);
      calls.add(site.call(device, FailoverTraffic::serve));
      calls.add(site.call(device, peers -> {
        Topic<Buffer> topic = peers.topic(DOWN);
        Latest<Buffer> latest =
            topic.latest(body -> Key.of(String.valueOf(MessageLedger.serial(body))));
        latest.onChange(change ->
            table.add(Objects.requireNonNull(latest.message(change.key())).id()));
        return Future.all(
            topic.read(
                "screen",
                new ReaderOptions().setGapHandler(this::gap),
                message -> add(read, message)),
            peers
                .topic(JOBS)
                .consume(
                    "work",
                    new ConsumerOptions().setHubs(id(site.hubs.get(0))),
                    message -> add(jobs, message)));
      }));
    }
  }

  private static Future<Void> serve(PeerNetwork peers) {
    return peers
        .handle("stock", request -> Future.succeededFuture(request.body()))
        .mapEmpty();
  }

  private static Future<Void> add(Set<MessageId> received, Message<Buffer> message) {
    received.add(message.id());
    return Future.succeededFuture();
  }

  private void gap(Gap gap) {
    site.world.fail("FO1", "a consumer has " + gap);
  }

  /** A device that has only a restricted gateway tells its consumers so. They stay open. */
  void failed(Throwable problem) {
    site.require(
        "FO1",
        String.valueOf(problem.getMessage()).contains("may not read")
            && site.intruder == FailoverNetwork.Intruder.RESTRICTED,
        "a consumer fails: " + problem);
  }

  void replay(ReplicaHost host, String topic) {
    Set<MessageId> received = receiver("the replay of " + topic + " at " + host, topic);
    Set<MessageId> stored = site.hubs.get(0).storedIds(topic);
    onApp(
        host,
        () -> app(host)
            .peers()
            .replay(topic)
            .exceptionHandler(this::failed)
            .gapHandler(this::gap)
            .caughtUpHandler(now ->
                site.require("FO1", received.containsAll(stored), host + " is caught up too early"))
            .handler(message -> received.add(message.id())));
  }

  private void subscribe(ReplicaHost host, String topic) {
    Set<MessageId> received = receiver("the subscriber at " + host, topic);
    onApp(
        host,
        () -> app(host)
            .peers()
            .subscribe(topic)
            .exceptionHandler(this::failed)
            .gapHandler(this::gap)
            .handler(message -> received.add(message.id())));
  }

  private Future<MessageId> publish(
      ReplicaHost author, String topic, int padding, @Nullable PublishOptions options) {
    Buffer body = site.network.ledger.newBody(id(author), topic).appendString(" ".repeat(padding));
    bytes += body.length();
    Future<MessageId> result = site.call(
        author,
        peers -> (options == null
                ? peers.publish(topic, body)
                : peers.publish(topic, body, options))
            .onSuccess(published(topic)::add));
    calls.add(result);
    return result;
  }

  /** Publishes 800 kB, and returns the exact number. */
  long burst(ReplicaHost author, String topic) {
    long before = bytes;
    int size = (int) site.world.choices().among(8_000, 40_000);
    long pause = site.world.choices().among(1, 250) * SimNet.MILLI;
    for (int left = 800_000 / size; left > 0; left--) {
      publish(author, topic, size, null);
      site.world.runUntil(site.world.now() + pause);
    }
    return bytes - before;
  }

  /** A device publishes, and waits for a hub's copy. */
  Future<MessageId> publishWithCopy(ReplicaHost device) {
    return publish(
        device,
        UP,
        0,
        new PublishOptions().setReplicas(id(site.hubs.get(0))).setTimeout(Duration.ofMinutes(2)));
  }

  /** Starts or ends messages in both directions, jobs, and requests to the backend. */
  void setSteady(boolean value) {
    isSteady = value;
  }

  /** Repeats itself each second. */
  void tick() {
    if (isSteady) {
      publish(site.backend, DOWN, 0, null);
      publish(site.backend, JOBS, 0, null);
      site.devices.forEach(device -> publish(device, UP, 0, null));
      ReplicaHost caller = site.devices.get(0);
      site.call(
              caller,
              peers -> peers.request(
                  id(site.backend), "stock", Buffer.buffer("?"), Duration.ofSeconds(15)))
          .onFailure(problem -> {
            caller.note(() -> "a request fails: " + problem);
            failedRequests++;
          });
    }
    site.world.after(SECOND, this::tick);
  }

  long failedRequests() {
    return failedRequests;
  }

  /** FO1: each consumer gets in time what has been published so far, and no call fails. */
  void awaitDelivery(long seconds) {
    site.runUntil(() -> calls.stream().allMatch(Future::isComplete), seconds);
    calls.stream()
        .filter(Future::failed)
        .forEach(call -> site.world.fail("FO1", "a call fails: " + call));
    calls.removeIf(Future::isComplete);
    Map<String, Set<MessageId>> due = new HashMap<>();
    published.forEach((topic, ids) -> due.put(topic, Set.copyOf(ids)));
    Supplier<List<String>> behind = () -> receivers.stream()
        .filter(one -> !one.received.containsAll(due.getOrDefault(one.topic, Set.of())))
        .map(one -> one.name + " with " + one.received.size() + " of "
            + published(one.topic).size())
        .toList();
    site.require(
        "FO1",
        site.runUntil(() -> behind.get().isEmpty(), seconds),
        behind.get() + " lack messages after " + seconds + " s");
  }
}
