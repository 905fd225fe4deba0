package io.fencewire.sim;

import static io.fencewire.sim.ReplicaNetwork.MILLI;
import static io.fencewire.sim.ReplicaNetwork.SECOND;
import static io.fencewire.sim.SiteNetwork.id;

import io.fencewire.api.ConsumerOptions;
import io.fencewire.api.Envelope;
import io.fencewire.api.GroupSpecs;
import io.fencewire.api.Message;
import io.fencewire.api.PeerNetwork.Subscription;
import io.fencewire.api.PublishOptions;
import io.fencewire.api.ReaderOptions;
import io.fencewire.peer.MessageId;
import io.fencewire.protocol.wire.TopicSelector;
import io.fencewire.sim.CustomerNetwork.Kind;
import io.fencewire.storage.journal.JournalOptions;
import io.vertx.core.Future;
import io.vertx.core.Promise;
import io.vertx.core.buffer.Buffer;
import java.time.Duration;
import java.util.ArrayList;
import java.util.HashSet;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.TreeMap;
import java.util.function.BooleanSupplier;
import java.util.stream.IntStream;
import org.jspecify.annotations.Nullable;

/**
 * Three customers share a hub and its refusing rule. One fault never heals, and the hub's groups change at a restart.
 * docs/internals/testing.md states the rules, IS1 to IS4.
 */
public final class IsolationSchedule implements Schedule {
  private static final String ALL = TopicSelector.ofPattern("orders/*").name();
  private static final String FAULTY = "orders/cole";
  private static final long KEEP = 48 << 10;

  /** The groups of a hub, and what each reads. */
  private static final List<Map<String, String>> LAYOUTS = List.of(
      Map.of("billing", ALL),
      Map.of(
          "billing",
          "orders/acme",
          "audit",
          TopicSelector.ofPattern("orders/*ol*").name()),
      Map.of("billing", ALL, "audit", "orders/bolt"),
      Map.of("billing", "orders/acme", "audit", "orders/bolt"));

  private enum LastingFault {
    /** One key of a sensor fails, among more messages than a reader reads ahead. */
    KEY,
    /** All orders of the third customer fail. */
    TOPIC,
    /** The third customer's device loses power. */
    DEVICE,
    /** One instance fails every call. */
    BROKEN_INSTANCE,
    /** One instance finishes no call. */
    HUNG_INSTANCE,
    /** One instance loses power. */
    LOST_INSTANCE
  }

  @Override
  public String name() {
    return "isolation";
  }

  @Override
  public @Nullable Violation run(Choices choices, Trace trace) {
    World world = new World(choices, trace);
    new IsolationRun(world).run();
    return world.violation();
  }

  private static final class IsolationRun {
    private final World world;
    private final Choices choices;
    private final CustomerNetwork net;
    private final LastingFault fault;
    private final ReplicaHost hub;
    private final List<ReplicaHost> customers = new ArrayList<>();
    private final List<ReplicaHost> backends = new ArrayList<>();
    private final Map<String, Set<MessageId>> handled =
        Map.of("billing", new HashSet<>(), "audit", new HashSet<>());
    private Map<String, String> groups = Map.of();
    // What must not come again, because the hub has stopped cleanly after it.
    private Set<MessageId> billedBefore = Set.of();
    private boolean hasFailed;

    private IsolationRun(World world) {
      this.world = world;
      choices = world.choices();
      net = new CustomerNetwork(world, 6);
      fault = LastingFault.values()[choices.pick(LastingFault.values().length)];
      hub = net.add("hub", Kind.DEFAULT, "readings", "*");
      for (String name : List.of("acme", "bolt", "cole")) {
        customers.add(net.add(name, Kind.EDGE, "orders/" + name, "none", hub));
      }
      for (String name : List.of("one", "two")) {
        ReplicaHost backend = net.add(name, Kind.EDGE, "none", "orders/*", hub);
        backend.configure(JournalOptions.NONE);
        backends.add(backend);
      }
      net.replicas.hosts.forEach(host -> host.onFrame = (connection, frame) -> {});
      net.replicas.net.hideFrom(1);
    }

    private void configureHub() {
      groups = new TreeMap<>(LAYOUTS.get(choices.pick(LAYOUTS.size())));
      hub.note(() -> "has the groups " + groups + ", and the fault is " + fault);
      net.refuse(hub, "orders/*", KEEP, groups.keySet().toArray(String[]::new));
      ReaderOptions options = new ReaderOptions()
          .setBackoff(Duration.ofSeconds(1), Duration.ofSeconds(20))
          .setHandlerTimeout(Duration.ofSeconds(4));
      hub.groups = () -> groups.entrySet().stream()
          .map(group -> GroupSpecs.of(group.getKey(), group.getValue(), List.of(), options))
          .toList();
    }

    private void run() {
      configureHub();
      net.start();
      Map<ReplicaHost, List<Subscription>> instances = joinAll();
      publish(customers.get(0), 3);
      expect(
          "IS1",
          "the first orders are not handled",
          () -> unhandled("orders/acme").isEmpty());
      instances.forEach((host, all) -> all.forEach(one -> net.get(host, peers -> one.cancel())));
      restartHub();
      joinAll();
      net.published.clear(); // a new group may find the earlier ones freed
      hasFailed = true;
      publish(customers.get(2), 4);
      long faultAt = world.now();
      beginFault();
      for (int round = 0; round < 10 && world.violation() == null; round++) {
        publish(customers.get(choices.pick(2)), 10);
        if (choices.oneIn(20)) {
          FaultInjector.reset(net.replicas, hub);
        }
      }
      for (String topic : List.of("orders/acme", "orders/bolt")) {
        expect(
            "IS1",
            topic + " is not handled beside the fault " + fault,
            () -> unhandled(topic).isEmpty());
      }
      checkWhatWaits(faultAt);
    }

    private void restartHub() {
      Runnable start = () -> {
        configureHub();
        hub.start();
      };
      if (choices.oneIn(3)) {
        hub.crash(choices.oneIn(2));
        world.after(100 * MILLI, start::run);
      } else {
        billedBefore = Set.copyOf(handled.get("billing"));
        hub.stop(start);
      }
      net.await(() -> hub.app() != null);
    }

    private Map<ReplicaHost, List<Subscription>> joinAll() {
      Map<ReplicaHost, List<Subscription>> instances = new LinkedHashMap<>();
      for (ReplicaHost host : backends) {
        ConsumerOptions how = new ConsumerOptions()
            .setHubs(id(hub))
            .setConcurrency((int) choices.among(1, 4))
            .setMaxBatchSize((int) choices.among(1, 20))
            .setExceptionHandler(problem -> host.note(problem::toString));
        instances.put(
            host,
            groups.entrySet().stream()
                .map(group -> net.get(
                    host,
                    peers -> peers
                        .topic(group.getValue())
                        .consumeBatch(
                            group.getKey(), how, batch -> handle(host, group.getKey(), batch))))
                .toList());
      }
      return instances;
    }

    private Future<Void> handle(ReplicaHost host, String group, List<Message<Buffer>> batch) {
      boolean isFaulty = hasFailed && host.equals(backends.get(0));
      if (isFaulty && fault == LastingFault.HUNG_INSTANCE) {
        return Promise.<Void>promise().future();
      }
      if ((isFaulty && fault == LastingFault.BROKEN_INSTANCE)
          || (fault == LastingFault.TOPIC
              && batch.stream().anyMatch(one -> one.topic().equals(FAULTY)))) {
        return Future.failedFuture(SimContext.INJECTED);
      }
      for (Message<Buffer> order : batch) {
        handled.get(group).add(order.id());
        if (group.equals("billing") && billedBefore.contains(order.id())) {
          world.fail("IS4", "the changed group repeats " + MessageLedger.name(order.id()));
        }
      }
      return Future.succeededFuture();
    }

    private void beginFault() {
      switch (fault) {
        case DEVICE -> customers.get(2).crash(true);
        case LOST_INSTANCE -> backends.get(0).crash(true);
        case KEY -> failOneKey();
        default -> {}
      }
    }

    private void failOneKey() {
      Set<MessageId> read = new HashSet<>();
      ReaderOptions how =
          new ReaderOptions().setConcurrency(4).setMaxBatchSize((int) choices.among(20, 200));
      net.get(
          hub,
          peers -> Future.all(IntStream.range(0, 1_100)
              .mapToObj(n -> peers
                  .topic("readings")
                  .withHeaders()
                  .publish(Envelope.of(net.newBody(hub, "readings")).setKey("meter" + n % 5)))
              .toList()));
      net.get(
          hub,
          peers -> peers.topic("readings").withHeaders().readBatch("store", how, batch -> {
            if (batch.stream().anyMatch(one -> "meter0".equals(one.body().key()))) {
              return Future.failedFuture(SimContext.INJECTED);
            }
            batch.forEach(one -> read.add(one.id()));
            return Future.succeededFuture();
          }));
      expect("IS1", "healthy keys wait for one that fails", () -> read.size() == 880);
    }

    /** Nobody needs more than four orders for long, so the hub must take all. */
    private void publish(ReplicaHost customer, int count) {
      String topic = "orders/" + customer.node.name();
      PublishOptions atHub =
          new PublishOptions().setReplicas(id(hub)).setTimeout(Duration.ofSeconds(100));
      for (int left = count; left > 0 && world.violation() == null; left -= 5) {
        IntStream keys = IntStream.range(0, Math.min(5, left));
        Future<?> copied = net.call(
            customer,
            peers -> Future.all(keys.mapToObj(key -> peers
                    .topic(topic)
                    .withHeaders()
                    .publish(Envelope.of(net.newBody(customer, topic)).setKey("k" + key), atHub)
                    .onSuccess(id -> net.published.put(id, topic)))
                .toList()));
        if (!copied.succeeded()) {
          world.fail("IS2", "the hub refuses " + topic + ": " + copied + "; " + net.health(hub));
        }
      }
    }

    /** The orders that a group of their topic lacks; all if the topic has no group. */
    private List<MessageId> unhandled(String topic) {
      List<String> readers = groups.keySet().stream()
          .filter(name -> TopicSelector.of(groups.get(name)).matches(topic))
          .toList();
      return net.published.keySet().stream()
          .filter(id -> net.published.get(id).equals(topic))
          .filter(id -> readers.isEmpty()
              || readers.stream().anyMatch(name -> !handled.get(name).contains(id)))
          .toList();
    }

    private void checkWhatWaits(long faultAt) {
      boolean isCovered =
          groups.values().stream().anyMatch(one -> TopicSelector.of(one).matches(FAULTY));
      if (isCovered && fault != LastingFault.TOPIC) {
        expect(
            "IS1",
            FAULTY + " is not handled beside the fault " + fault,
            () -> unhandled(FAULTY).isEmpty());
        return;
      }
      world.runUntil(Math.max(world.now(), faultAt + 63 * SECOND));
      String health = net.health(hub);
      if (!health.contains(FAULTY)
          || !health.contains(isCovered ? "the reader '" : "none of its readers")) {
        world.fail("IS3", FAULTY + " has waited for a minute, and health says " + health);
      }
      if (!hub.storedIds(FAULTY).containsAll(unhandled(FAULTY))) {
        world.fail("IS4", "the hub has freed an unhandled order");
      }
    }

    private void expect(String rule, String problem, BooleanSupplier holds) {
      if (!net.await(holds)) {
        world.fail(rule, problem);
      }
    }
  }
}
