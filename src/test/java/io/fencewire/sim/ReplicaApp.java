package io.fencewire.sim;

import static io.fencewire.sim.ReplicaNetwork.MILLI;
import static io.fencewire.sim.ReplicaNetwork.SECOND;

import io.fencewire.api.Codec;
import io.fencewire.api.From;
import io.fencewire.api.Latest;
import io.fencewire.api.Message;
import io.fencewire.api.MessageStream;
import io.fencewire.api.PeerNetwork;
import io.fencewire.api.ReaderOptions;
import io.fencewire.peer.MessageId;
import io.fencewire.sim.ReplicaNetwork.Fault;
import io.vertx.core.Future;
import io.vertx.core.Vertx;
import io.vertx.core.buffer.Buffer;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Set;

/** An application that publishes, replays, reads and keeps tables, through the public API alone. */
final class ReplicaApp {
  static final List<String> TOPICS = List.of("busy", "quiet");

  final List<CursorChecker> cursors = new ArrayList<>();
  final List<SubscriberChecker> subscribers = new ArrayList<>();
  final Map<String, Latest<Buffer>> tables = new HashMap<>();

  private final ReplicaNetwork network;
  private final Choices choices;
  private final ReplicaHost host;
  private final SimContext context;
  private final PeerNetwork peers;
  private boolean isStopped;

  /** The topics that a host's application opens at each start. */
  record Plan(List<String> replays, List<String> readers, List<String> tables) {
    static Plan draw(Choices choices) {
      return choices.oneIn(5)
          ? new Plan(List.of(), List.of(), List.of())
          : new Plan(some(choices, 3), some(choices, 2), some(choices, 2));
    }

    private static List<String> some(Choices choices, int oneIn) {
      return TOPICS.stream().filter(topic -> choices.oneIn(oneIn)).toList();
    }
  }

  ReplicaApp(ReplicaNetwork network, ReplicaHost host, SimContext context) {
    this.network = network;
    this.choices = network.world.choices();
    this.host = host;
    this.context = context;
    this.peers = PeerNetwork.of(context.jvm().vertx(), host.node.name());
  }

  void start(Plan plan) {
    plan.replays.forEach(topic -> after(choices.among(0, 2 * SECOND), () -> replay(topic)));
    plan.readers.forEach(topic -> after(choices.among(0, 2 * SECOND), () -> read(topic)));
    plan.tables.forEach(topic -> after(choices.among(0, 2 * SECOND), () -> openTable(topic)));
  }

  PeerNetwork peers() {
    return peers;
  }

  Vertx vertx() {
    return context.jvm().vertx();
  }

  void stop() {
    isStopped = true;
  }

  /** Runs an action on the application's event loop. */
  void after(long nanos, Runnable action) {
    network.world.at(network.world.now() + nanos, context.actor(), () -> {
      if (!isStopped) {
        action.run();
      }
    });
  }

  void publish(String topic) {
    publish(topic, network.ledger.newBody(host.node.identity().peerId(), topic));
  }

  /** Publishes a value of a fixed size, which is never a removal. So no random draw decides a test. */
  void publishValue(String topic) {
    publish(topic, network.ledger.newValue(host.node.identity().peerId(), topic));
  }

  private void publish(String topic, Buffer body) {
    peers
        .publish(topic, body)
        .onFailure(problem -> host.note(() -> "can't publish: " + problem))
        .onSuccess(id -> {
          host.note(() -> "has published " + MessageLedger.name(id) + " on " + topic);
          host.acknowledged(id);
        });
  }

  void subscribe(String topic) {
    boolean isSlow = network.draws(Fault.SLOW_READER);
    SubscriberChecker checker = new SubscriberChecker(network, host, topic);
    subscribers.add(checker);
    MessageStream<Buffer> stream = peers.subscribe(topic);
    stream.gapHandler(checker::gap).handler(message -> {
      checker.received(message);
      if (!network.isHealed() && choices.oneIn(20)) {
        checker.resumesAfter(message.id());
        stream.cancel().onFailure(problem -> host.note(() -> "can't cancel: " + problem));
        after(
            choices.among(0, 10 * SECOND),
            () -> peers
                .replay(topic, From.after(message.id()))
                .gapHandler(checker::gap)
                .handler(checker::received));
      } else if (isSlow && !network.isHealed() && choices.oneIn(6)) {
        stream.pause();
        after(choices.among(3 * SECOND, 25 * SECOND), stream::resume);
      }
    });
  }

  void replay(String topic) {
    watch(peers.replay(topic), checker("replay", topic, new HashSet<>(), true));
  }

  /** A replay of the last messages, or of those after some message. */
  void replayPart(String topic) {
    MessageId after = choices.oneIn(2) ? network.ledger.any(topic) : null;
    CursorChecker checker = checker("partial replay", topic, new HashSet<>(), false);
    if (after == null) {
      checker.busyFor(3_600 * SECOND); // it holds everything back until it is caught up
      watch(peers.replay(topic, From.last(5)), checker);
    } else {
      checker.startsAfter(after);
      watch(peers.replay(topic, From.after(after)), checker);
    }
  }

  private CursorChecker checker(
      String kind, String topic, Set<MessageId> handled, boolean isFromBeginning) {
    CursorChecker checker = new CursorChecker(
        network, host, kind + " " + cursors.size(), topic, handled, isFromBeginning);
    cursors.add(checker);
    return checker;
  }

  private void watch(MessageStream<Buffer> stream, CursorChecker checker) {
    boolean isSlow = network.draws(Fault.SLOW_READER);
    checker.expectCaughtUp();
    stream
        .gapHandler(checker::gap)
        .caughtUpHandler(now -> checker.caughtUp())
        .exceptionHandler(problem -> checker.note(() -> "is told " + problem))
        .handler(message -> {
          checker.received(message);
          checker.handled(message.id());
          if (isSlow && !network.isHealed() && choices.oneIn(6)) {
            long nanos = choices.among(100 * MILLI, 3 * SECOND, 25 * SECOND);
            checker.note(() -> "pauses for " + nanos / MILLI + " ms");
            checker.busyFor(nanos);
            stream.pause();
            after(nanos, stream::resume);
          }
        });
  }

  private void read(String topic) {
    boolean isSlow = network.draws(Fault.SLOW_READER);
    CursorChecker checker = checker(
        "reader", topic, host.node.handled().computeIfAbsent(topic, none -> new HashSet<>()), true);
    checker.markReader();
    peers
        .read(topic, "reader", new ReaderOptions().setGapHandler(checker::gap), message -> {
          checker.received(message);
          if (isSlow && !network.isHealed()) {
            return handleSlowly(message, checker);
          }
          checker.handled(message.id());
          return Future.succeededFuture();
        })
        .onFailure(problem -> {
          if (!isStopped) {
            network.world.fail("crash", host + " can't read: " + Actor.describe(problem));
          }
        });
  }

  private Future<Void> handleSlowly(Message<Buffer> message, CursorChecker checker) {
    if (choices.oneIn(10)) {
      checker.note(() -> "fails");
      checker.busyFor(30 * SECOND); // until the retry, at the most
      return Future.failedFuture(SimContext.INJECTED);
    }
    long nanos = choices.among(10 * MILLI, 300 * MILLI, 4 * SECOND);
    checker.busyFor(nanos);
    return Future.future(done -> after(nanos, () -> {
      checker.handled(message.id());
      done.complete();
    }));
  }

  void openTable(String topic) {
    if (!tables.containsKey(topic)) {
      host.note(() -> "opens the table of " + topic);
      tables.put(
          topic,
          peers
              .topic(topic, Codec.<Buffer>of(body -> body, body -> body))
              .latest(MessageLedger::key));
    }
  }
}
