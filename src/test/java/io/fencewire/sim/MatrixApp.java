package io.fencewire.sim;

import static io.fencewire.sim.MatrixNetwork.TOPIC;
import static io.fencewire.sim.SiteNetwork.id;

import io.fencewire.api.ConsumerOptions;
import io.fencewire.api.DeadLetter;
import io.fencewire.api.GroupHub;
import io.fencewire.api.Key;
import io.fencewire.api.Latest;
import io.fencewire.api.Message;
import io.fencewire.api.MessageStream;
import io.fencewire.api.ReaderOptions;
import io.fencewire.api.Topic;
import io.fencewire.sim.MatrixCell.ConsumerKind;
import io.vertx.core.Future;
import io.vertx.core.buffer.Buffer;
import java.time.Duration;
import java.util.List;
import java.util.Objects;
import java.util.function.BooleanSupplier;
import java.util.stream.Stream;

/** The consumer of a {@link MatrixCell}. It opens at each start, and reports to the {@link MatrixChecker}. */
final class MatrixApp {
  private static final String NAME = "billing";

  private final MatrixNetwork network;
  private final MatrixChecker checker;
  private final ConsumerKind kind;
  private final boolean deliversLate;
  private final boolean hasStandbys;
  private BooleanSupplier isCaughtUp = () -> true;

  MatrixApp(MatrixNetwork network, MatrixChecker checker, MatrixCell cell) {
    this.network = network;
    this.checker = checker;
    this.kind = cell.consumer();
    // After a rollback a standby would return the offsets, so the group would need nothing again.
    hasStandbys = kind == ConsumerKind.GROUP
        && cell.loss() != MatrixCell.Loss.ROLLBACK
        && network.hubs.size() > 1
        && network.world.choices().oneIn(2);
    // A group's configuration has no such option.
    deliversLate = kind == ConsumerKind.READER && network.world.choices().oneIn(2);
  }

  /** Sets what the hosts run when they start. The instance names only the first of a group's hubs. */
  void install() {
    ReplicaHost reader = network.reader;
    network.consumer.onStart = this::open;
    if (kind == ConsumerKind.GROUP) {
      List<ReplicaHost> hubs = hasStandbys
          ? Stream.concat(Stream.of(reader), network.hubs.stream()).distinct().toList()
          : List.of();
      hubs.forEach(hub -> hub.verticles = () -> List.of(groupHub(hub, hubs)));
      reader.verticles = () -> {
        checker.restarted();
        return List.of(groupHub(reader, hubs));
      };
    }
  }

  /** The application deploys it, because a configured group has no gap handler. */
  private GroupHub groupHub(ReplicaHost host, List<ReplicaHost> hubs) {
    return new GroupHub(host.node.name(), id(host))
        .add(
            NAME,
            TOPIC,
            List.of(id(network.consumer)),
            options().setHandlerTimeout(Duration.ofMinutes(1)))
        .setHubs(NAME, hubs.stream().map(SiteNetwork::id).toList());
  }

  /** False for a replay that is not caught up, and for a table that is not complete. */
  boolean isCaughtUp() {
    return isCaughtUp.getAsBoolean();
  }

  private ReaderOptions options() {
    return new ReaderOptions().setGapHandler(checker::gap).setDeliverLate(deliversLate);
  }

  private void open(ReplicaApp app) {
    Topic<Buffer> topic = app.peers().topic(TOPIC);
    if (kind != ConsumerKind.GROUP) {
      checker.restarted();
    }
    switch (kind) {
      case SUBSCRIBER -> watch(topic.subscribe());
      case REPLAY -> {
        isCaughtUp = () -> false;
        watch(topic.replay().caughtUpHandler(now -> isCaughtUp = () -> true));
      }
      case READER -> topic.read(NAME, options(), this::handle).onFailure(this::failed);
      case TABLE -> {
        Latest<Buffer> table =
            topic.latest(body -> Key.of(String.valueOf(MessageLedger.serial(body))));
        isCaughtUp = table::isComplete;
        table.onChange(change ->
            checker.received(Objects.requireNonNull(table.message(change.key())).id()));
      }
      case GROUP ->
        topic
            .consume(NAME, new ConsumerOptions().setHubs(id(network.reader)), this::handle)
            .onFailure(this::failed);
    }
  }

  private void watch(MessageStream<Buffer> stream) {
    stream.gapHandler(checker::gap).handler(message -> checker.received(message.id()));
  }

  private Future<Void> handle(Message<Buffer> message) {
    network.replicas.ledger.saw(message);
    checker.received(message.id());
    return Future.succeededFuture();
  }

  /** From now on it looks for the dead letters of late messages, while it lacks some of a gap. */
  void pollDeadLetters() {
    boolean hasLetters =
        (kind == ConsumerKind.GROUP && !hasStandbys) // with standbys, it delivers late messages
            || (kind == ConsumerKind.READER && !deliversLate);
    if (hasLetters) {
      poll(network.world.now());
    }
  }

  private void poll(long since) {
    ReplicaApp app = network.reader.app();
    if (app != null && checker.owed().stream().anyMatch(checker::isInGap)) {
      app.after(
          0,
          () -> app.peers()
              .reader(TOPIC, NAME)
              .deadLetters()
              .onSuccess(letters -> letters.forEach(this::check))
              .onFailure(this::failed));
    }
    World world = network.world;
    world.after(Math.max(ReplicaNetwork.SECOND, (world.now() - since) / 50), () -> poll(since));
  }

  private void check(DeadLetter letter) {
    if (letter.reason() == DeadLetter.Reason.LATE) {
      checker.deadLetter(letter.id());
    } else {
      network.world.fail("X3", "no handler has failed, but there is " + letter);
    }
  }

  private void failed(Throwable problem) {
    network.world.fail("crash", "the consumer fails: " + Actor.describe(problem));
  }
}
