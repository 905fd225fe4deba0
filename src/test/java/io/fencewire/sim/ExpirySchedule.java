package io.fencewire.sim;

import static io.fencewire.sim.ReplicaNetwork.MILLI;
import static io.fencewire.sim.ReplicaNetwork.SECOND;

import io.fencewire.api.Envelope;
import io.fencewire.api.Message;
import io.fencewire.api.MessageStream;
import io.fencewire.api.PeerNetwork;
import io.fencewire.api.ReaderOptions;
import io.fencewire.api.Topic;
import io.fencewire.peer.Judgement;
import io.fencewire.peer.MessageId;
import io.fencewire.sim.ReplicaNetwork.Fault;
import io.vertx.core.Future;
import io.vertx.core.buffer.Buffer;
import java.time.Duration;
import java.util.HashMap;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Optional;
import java.util.Set;
import java.util.function.Function;
import java.util.stream.LongStream;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/**
 * Messages with a time to live, among hosts whose clocks differ by hours. Streams pause, validators are slow,
 * and readers fail and retry their dead letters. docs/internals/testing.md states the rules, TTL1 to TTL3.
 */
public final class ExpirySchedule implements Schedule {

  private static final String TOPIC = "busy";
  private static final String READER = "commands";

  /** Ages lack the time on the wire. */
  private static final long TRANSIT_NANOS = 1_000 * MILLI;

  /** Messages of up to 96 kB queue up behind each other on a link. */
  private static final long LARGE_TRANSIT_NANOS = 5 * SECOND;

  private static final long PUBLISH_TIMEOUT_NANOS = 5 * SECOND;

  private static final long ROUNDING_NANOS = 20 * MILLI;

  /** The first three hold bytes on the wire. The others change stored ages, or remove messages. */
  private static final Set<Fault> EXCLUDED = Set.of(
      Fault.PARTITION,
      Fault.SLOW_LINK,
      Fault.FREEZE,
      Fault.WRONG_CLOCK,
      Fault.DAMAGE,
      Fault.EXPIRY,
      Fault.SMALL_KEEP,
      Fault.STORAGE_RULES);

  @Override
  public String name() {
    return "expiry";
  }

  @Override
  public @Nullable Violation run(Choices choices, Trace trace) {
    World world = new World(choices, trace);
    new ExpiryRun(new ReplicaNetwork(world, 2, 2, EXCLUDED)).run();
    return world.violation();
  }

  private static final class ExpiryRun {
    private final ReplicaNetwork network;
    private final World world;
    private final Choices choices;
    private final Map<Integer, Long> deadlines = new HashMap<>();
    private final Map<Integer, Long> calledAt = new HashMap<>();
    private final Map<Integer, Long> answeredAt = new HashMap<>();
    private final Map<String, Set<MessageId>> accounted = new HashMap<>();

    private ExpiryRun(ReplicaNetwork network) {
      this.network = network;
      this.world = network.world;
      this.choices = world.choices();
    }

    private void run() {
      FaultInjector faults = new FaultInjector(network);
      boolean hasLate = choices.oneIn(2);
      for (ReplicaHost host : network.hosts) {
        host.skewClock(choices.among(0, 3_600_000, -3_600_000));
        host.plan = new ReplicaApp.Plan(List.of(), List.of(), List.of());
        host.onStart = app -> app.after(
            hasLate ? Math.max(0, 12 * SECOND - world.now()) : 0, () -> consume(host, app));
        world.after(host.address * MILLI, host::start);
      }
      network.hosts.stream()
          .filter(host -> host.node.cluster().isClustered())
          .limit(1)
          .forEach(host -> world.after(12 * SECOND, () -> startClient(host)));
      if (hasLate) {
        planLateMessages();
      }
      for (int left = 16; left > 0; left--) {
        world.after((13_000 + choices.pick(45_000)) * MILLI, () -> {
          switch (choices.pick(5)) {
            case 0 -> faults.inject(network.anyHost());
            case 1 -> retry(network.anyHost());
            default -> publish(network.anyHost());
          }
        });
      }
      world.runUntil((hasLate ? 80 : 60) * SECOND);
      network.markHealed();
      network.hosts.forEach(host -> host.folder.beforeFsync(null));
      converge();
    }

    /** An application in a JVM without the node, and with clocks of its own. */
    private void startClient(ReplicaHost host) {
      SimContext context = new SimJvm(
              world, host.node.cluster(), "client", () -> world.now() / MILLI)
          .newContext("app");
      context.post(() -> {
        ReplicaApp app = new ReplicaApp(network, host, context);
        watch("the client's subscriber", app, app.peers().subscribe(TOPIC), body -> body);
        watch("the client's replay", app, app.peers().replay(TOPIC), body -> body);
      });
    }

    /** The only replica of a log's start is off when the readers begin. */
    private void planLateMessages() {
      ReplicaHost archive = network.hosts.get(network.hosts.size() - 1);
      world.after(4 * SECOND, () -> publish(network.hosts.get(0)));
      world.after(8 * SECOND, () -> archive.crash(false));
      world.after(78 * SECOND, archive::start);
      world.after(
          9 * SECOND, () -> network.hosts.forEach(host -> call(host, peers -> peers.purge(TOPIC))));
      world.after(10 * SECOND, () -> publish(network.hosts.get(0)));
    }

    private void retry(ReplicaHost host) {
      call(host, peers -> peers.reader(TOPIC, READER).retryAll());
    }

    private void publish(ReplicaHost host) {
      for (int i = 0; i < 3; i++) {
        call(host, peers -> {
          Buffer body = network.ledger.newBody(host.node.identity().peerId(), TOPIC);
          long nanos = choices.among(1, 4, 12, 40, 1_800) * SECOND;
          deadlines.put(MessageLedger.serial(body), world.now() + nanos);
          calledAt.put(MessageLedger.serial(body), world.now());
          return peers
              .topic(TOPIC)
              .withHeaders()
              .publish(Envelope.of(body).setTimeToLive(Duration.ofNanos(nanos)))
              .andThen(done -> answeredAt.put(MessageLedger.serial(body), world.now()));
        });
      }
    }

    /** A fault may fail any call. */
    private static void call(ReplicaHost host, Function<PeerNetwork, Future<?>> call) {
      ReplicaApp app = host.app();
      if (app != null) {
        app.after(
            0,
            () ->
                call.apply(app.peers()).onFailure(problem -> host.note(() -> "fails: " + problem)));
      }
    }

    private void consume(ReplicaHost host, ReplicaApp app) {
      Topic<Buffer> topic = app.peers().topic(TOPIC);
      watch(host + " subscriber", app, topic.subscribe(), body -> body);
      app.after(
          choices.among(0, 20 * SECOND),
          () -> watch(host + " replay", app, topic.withHeaders().replay(), Envelope::value));
      if (choices.oneIn(3)) {
        call(
            host,
            peers -> topic.validate(message -> Future.future(verdict -> app.after(
                message.number() == 0 ? 0 : 2_500 * MILLI,
                () -> verdict.complete(Judgement.ACCEPT)))));
      }
      String reader = host.node.name() + " reader";
      ReaderOptions options = new ReaderOptions()
          .setMaxAttempts(1 + choices.pick(2))
          .setBackoff(Duration.ofSeconds(3), Duration.ofSeconds(6))
          .setDeliverLate(choices.oneIn(2))
          .setExpiredHandler(message -> expired(reader, message));
      call(
          host,
          peers -> topic.read(READER, options, message -> {
            checkInTime(reader, message.id(), message.body());
            if (!network.isHealed() && choices.oneIn(2)) {
              return Future.failedFuture(SimContext.INJECTED);
            }
            accounted(reader).add(message.id());
            return Future.succeededFuture();
          }));
    }

    private <T> void watch(
        String who, ReplicaApp app, MessageStream<T> stream, Function<T, Buffer> bytes) {
      stream
          .expiredHandler(message -> expired(who, message))
          .gapHandler(gap -> LongStream.rangeClosed(gap.from(), gap.to())
              .forEach(number -> accounted(who).add(new MessageId(gap.log(), number))))
          .handler(message -> {
            checkInTime(who, message.id(), bytes.apply(message.body()));
            accounted(who).add(message.id());
            if (!network.isHealed() && choices.oneIn(5)) {
              stream.pause();
              app.after(7 * SECOND, stream::resume);
            }
          });
    }

    private Set<MessageId> accounted(String who) {
      return accounted.computeIfAbsent(who, none -> new HashSet<>());
    }

    private long overdueNanos(Buffer body) {
      return world.now() - Objects.requireNonNull(deadlines.get(MessageLedger.serial(body)));
    }

    /** A message's age starts when it leaves the publish queue, which is no later than the publish ends. */
    private long publishNanos(Buffer body) {
      int serial = MessageLedger.serial(body);
      long start = Objects.requireNonNull(calledAt.get(serial));
      return Math.min(PUBLISH_TIMEOUT_NANOS, answeredAt.getOrDefault(serial, world.now()) - start);
    }

    private void checkInTime(String who, MessageId id, Buffer body) {
      world.note(706, () -> who + " gets " + MessageLedger.name(id));
      long transit = network.scale == 1 ? TRANSIT_NANOS : LARGE_TRANSIT_NANOS;
      if (overdueNanos(body) > transit + publishNanos(body)) {
        world.fail(
            "TTL1",
            "%s gets %s %d ms late"
                .formatted(who, MessageLedger.name(id), overdueNanos(body) / MILLI));
      }
    }

    private void expired(String who, Message<Envelope<Buffer>> message) {
      long left = -overdueNanos(message.body().value());
      if (left > ROUNDING_NANOS) {
        world.fail(
            "TTL2",
            "%s skips %s %d ms early"
                .formatted(who, MessageLedger.name(message.id()), left / MILLI));
      }
      accounted(who).add(message.id());
    }

    private void converge() {
      long deadline = world.now() + 600 * SECOND;
      while (world.violation() == null) {
        network.hosts.forEach(this::retry);
        world.runUntil(world.now() + 5 * SECOND);
        Optional<String> missing =
            network.hosts.stream().flatMap(this::unaccounted).findFirst();
        if (missing.isEmpty()) {
          return;
        }
        if (world.now() > deadline) {
          world.fail("TTL3", missing.get());
        }
      }
    }

    private Stream<String> unaccounted(ReplicaHost host) {
      List<MessageId> stored =
          network.hosts.stream().flatMap(one -> one.storedIds(TOPIC).stream()).toList();
      return Stream.of(host + " replay", host.node.name() + " reader")
          .flatMap(who -> stored.stream()
              .filter(id -> !accounted(who).contains(id))
              .map(id -> who + " knows nothing of " + MessageLedger.name(id)));
    }
  }
}
