package io.fencewire.sim;

import static io.fencewire.sim.FleetSchedule.app;
import static io.fencewire.sim.FleetSchedule.onApp;
import static io.fencewire.sim.ReplicaNetwork.SECOND;

import io.fencewire.api.Message;
import io.fencewire.api.ReaderOptions;
import io.fencewire.api.TopicPattern;
import io.fencewire.bus.message.AuthorTopic;
import io.fencewire.peer.MessageId;
import io.fencewire.protocol.wire.LogRunNumber;
import io.fencewire.storage.journal.JournalOptions;
import io.vertx.core.Future;
import io.vertx.core.Promise;
import io.vertx.core.buffer.Buffer;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Set;
import java.util.concurrent.atomic.AtomicLong;
import java.util.function.BooleanSupplier;
import org.jspecify.annotations.Nullable;

/**
 * Topics appear during partitions and restarts. One node reads them by a pattern, and another one by one.
 * docs/internals/testing.md states the rules, PA1 to PA4.
 */
public final class PatternSchedule implements Schedule {
  private static final int ROUNDS = 3;

  @Override
  public String name() {
    return "patterns";
  }

  @Override
  public @Nullable Violation run(Choices choices, Trace trace) {
    World world = new World(choices, trace);
    new PatternRun(world).run();
    return world.violation();
  }

  private static final class PatternRun {
    private final World world;
    private final Choices choices;
    private final ReplicaNetwork network;
    private final TopicPattern pattern;
    private final ReplicaHost author;
    // It publishes too. Were its readers on the pattern's node, they would fetch for that.
    private final ReplicaHost single;
    private final ReplicaHost newcomer;
    private final List<ReplicaHost> jvms = new ArrayList<>();
    private final boolean isHubComplete;
    private final Set<MessageId> published = new HashSet<>();
    private final Set<MessageId> byPattern = new HashSet<>();
    private final Set<MessageId> byTopic = new HashSet<>();

    private PatternRun(World world) {
      this.world = world;
      choices = world.choices();
      pattern = TopicPattern.of(choices.oneIn(4) ? "*.eu" : "orders.*.eu");
      network = new ReplicaNetwork(world, 6, Set.of());
      int layout = choices.pick(5);
      boolean hasGateway = layout == 3;
      boolean isClustered = layout == 4;

      network.isPrivate = !isClustered && choices.oneIn(4);
      network.net.hideFrom(hasGateway ? 2 : 1);
      JournalOptions folder = network.journalOptions(true);
      isHubComplete = isClustered || choices.oneIn(3);
      ReplicaHost hub = add(
          false,
          isHubComplete
              ? folder
              : choices.oneIn(2) ? JournalOptions.NONE : FleetSchedule.expiring(folder));
      ReplicaHost uplink = hasGateway ? add(true, folder, hub) : hub;
      uplink.isGateway = hasGateway;
      author = add(true, folder, hub);
      author.memoryBytes = 32 << 10;
      single = add(true, folder, hub);
      single.onStart = this::readEachTopic;
      if (isClustered) {
        addCluster(hub, folder);
      } else {
        jvms.add(add(layout != 2, folder, uplink));
      }
      jvms.forEach(jvm -> jvm.onStart = this::readPattern);
      newcomer = add(true, choices.oneIn(2) ? JournalOptions.NONE : folder, uplink);
      network.hosts.forEach(
          host -> host.plan = new ReplicaApp.Plan(List.of(), List.of(), List.of()));
    }

    private ReplicaHost add(boolean isEdge, JournalOptions journal, ReplicaHost... dialled) {
      ReplicaHost host = FleetSchedule.add(network, isEdge, journal, List.of(dialled));
      host.memoryBytes = 1 << 20;
      return host;
    }

    private void addCluster(ReplicaHost hub, JournalOptions folder) {
      ReplicaNetwork.Node node = new ReplicaNetwork.Node(
          "cluster",
          new ToyIdentity(network.hosts.size()),
          new SimCluster(world, true),
          new AtomicLong(),
          new HashMap<>(),
          choices.oneIn(2));
      for (String name : List.of("a", "b")) {
        ReplicaHost jvm =
            new ReplicaHost(network, node, name, network.hosts.size(), List.of(hub), folder);
        network.net.shape(jvm.address, ReplicaNetwork.NORMAL_LINK);
        network.hosts.add(jvm);
        jvms.add(jvm);
      }
    }

    private void run() {
      network.hosts.subList(0, newcomer.address).forEach(ReplicaHost::start);
      pass(4);
      for (int round = 0; round < ROUNDS && world.violation() == null; round++) {
        partition(round);
      }
      await("PA1", () -> byPattern.equals(published) && byTopic.equals(published));
      pass(isHubComplete ? 0 : 30); // the hub evicts, or the authors offer what it lacks
      if (world.violation() == null) {
        join();
      }
    }

    private void partition(int round) {
      ReplicaHost isolated = network.hosts.get(1 + choices.pick(newcomer.address - 1));
      network.hosts.forEach(other -> network.net.cut(isolated.address, other.address, true));
      FaultInjector.reset(network, isolated);
      for (ReplicaHost host : List.of(author, single)) {
        publish(host, topic(2 * round + choices.pick(2)));
        publish(host, topic(choices.pick(2 * round + 1)));
      }
      pass(1);
      // Many push the others out of the author's memory, so that gossip can't bring those.
      for (int i = isolated.equals(author) && choices.oneIn(2) ? 64 : 1; i > 0; i--) {
        publish(author, "orders.0.us");
      }
      pass(choices.among(2, 5));
      if (choices.oneIn(2)) {
        ReplicaHost victim = choices.oneIn(2) ? author : jvms.get(choices.pick(jvms.size()));
        victim.crash(choices.oneIn(2));
        world.after(SECOND, victim::start);
      }
      network.hosts.forEach(other -> network.net.cut(isolated.address, other.address, false));
      pass(4);
    }

    private static String topic(int number) {
      return "orders." + number + ".eu";
    }

    private void publish(ReplicaHost host, String topic) {
      onApp(
          host,
          () -> app(host)
              .peers()
              .publish(topic, network.ledger.newBody(SiteNetwork.id(host), topic))
              .onFailure(this::failed)
              .onSuccess(id -> {
                if (topic.endsWith(".eu")) {
                  published.add(id);
                }
              }));
    }

    private void readEachTopic(ReplicaApp app) {
      for (int i = 0; i < 2 * ROUNDS; i++) {
        app.peers()
            .read(
                topic(i),
                "billing",
                new ReaderOptions().setDeliverLate(true),
                message -> record(message, byTopic))
            .onFailure(this::failed);
      }
    }

    private void readPattern(ReplicaApp app) {
      app.peers()
          .topics(pattern)
          .read(
              "billing",
              new ReaderOptions().setDeliverLate(true),
              message -> record(message, byPattern))
          .onFailure(this::failed);
    }

    private Future<Void> record(Message<Buffer> message, Set<MessageId> handled) {
      network.ledger.saw(message);
      handled.add(message.id());
      return Future.succeededFuture();
    }

    /** A new node replays the pattern, and another subscribes to it. */
    private void join() {
      Set<MessageId> replayed = new HashSet<>();
      Set<MessageId> live = new HashSet<>();
      Map<AuthorTopic, MessageId> last = new HashMap<>();
      Promise<Boolean> wasComplete = Promise.promise();
      newcomer.onStart = app -> app.peers()
          .topics(pattern)
          .replay()
          .caughtUpHandler(now -> wasComplete.complete(replayed.equals(published)))
          .handler(message -> {
            MessageId id = message.id();
            MessageId before = last.put(new AuthorTopic(message.author(), message.topic()), id);
            if (!replayed.add(id)
                || (before != null
                    && (before.log().equals(id.log())
                        ? before.number() > id.number()
                        : LogRunNumber.isEarlier(id.log(), before.log())))) {
              world.fail("PA3", id + " follows " + before);
            }
          });
      newcomer.start();
      await("PA2", () -> Objects.equals(wasComplete.future().result(), true));
      onApp(
          single,
          () -> app(single)
              .peers()
              .topics(pattern)
              .subscribe()
              .handler(message -> live.add(message.id())));
      pass(1);
      published.clear();
      publish(author, topic(2 * ROUNDS));
      await(
          "PA4",
          () -> !published.isEmpty() && live.equals(published) && replayed.containsAll(published));
    }

    private void await(String rule, BooleanSupplier holds) {
      for (int left = 180; left > 0 && !holds.getAsBoolean(); left--) {
        pass(1);
      }
      if (!holds.getAsBoolean()) {
        world.fail(
            rule,
            "%d published, %d read by pattern, %d by topic"
                .formatted(published.size(), byPattern.size(), byTopic.size()));
      }
    }

    private void pass(long seconds) {
      world.runUntil(world.now() + seconds * SECOND);
    }

    private void failed(Throwable problem) {
      world.fail("crash", problem.toString());
    }
  }
}
