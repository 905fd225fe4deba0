package io.fencewire.sim;

import static io.fencewire.sim.ReplicaNetwork.MILLI;

import io.fencewire.api.Codec;
import io.fencewire.api.DeadLetter;
import io.fencewire.api.Message;
import io.fencewire.api.ReaderAdmin;
import io.fencewire.api.ReaderOptions;
import io.fencewire.peer.Gap;
import io.fencewire.peer.MessageId;
import io.fencewire.sim.ReplicaNetwork.Fault;
import io.fencewire.sim.ReplicaNetwork.Node;
import io.vertx.core.Future;
import io.vertx.core.Promise;
import io.vertx.core.buffer.Buffer;
import java.time.Duration;
import java.util.HashMap;
import java.util.HashSet;
import java.util.IdentityHashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;

/** The named reader of one node in a {@link ReaderSchedule}, its operator, and the rules L1 to L4. */
final class ReaderChecker {
  static final String TOPIC = "orders";

  private static final String NAME = "billing";

  /** Two attempts, and those beside other calls. A seek, a retry or a fault may repeat them. */
  private static final int CRASHES_MAX = 12;

  private final ReplicaNetwork network;
  private final Choices choices;
  private final Node node;
  private final ReaderOptions reading;
  private final IdentityHashMap<ReplicaApp, List<MessageId>> listed = new IdentityHashMap<>();
  private final Map<String, Integer> decodes = new HashMap<>();
  private final Map<MessageId, Long> handledAt = new HashMap<>();
  private final Set<MessageId> missed = new HashSet<>();
  private final Set<MessageId> maybeDiscarded = new HashSet<>();
  private final Map<MessageId, DeadLetter> discarded = new HashMap<>();
  private final Map<MessageId, Integer> crashes = new HashMap<>();
  private final boolean hasPoison;
  private boolean hasSought;
  private long soughtAt;
  private boolean isFixed;

  /** A rule that does not hold yet. */
  record Breach(String rule, String what) {}

  ReaderChecker(ReplicaNetwork network, Node node) {
    this.network = network;
    this.choices = network.world.choices();
    this.node = node;
    this.hasPoison = choices.oneIn(3)
        && network.hosts.stream()
            .allMatch(host -> !host.node.equals(node) || host.journal.folder() != null);
    this.reading = new ReaderOptions()
        .setMaxAttempts(2)
        .setBackoff(Duration.ofMillis(50), Duration.ofSeconds(1))
        .setHandlerTimeout(Duration.ofMillis(200))
        .setDeliverLate(choices.oneIn(3));
  }

  /** What was handled. The host clears it when the reader's files are lost. */
  private Set<MessageId> handled() {
    return node.handled().computeIfAbsent(TOPIC, none -> new HashSet<>());
  }

  void read(ReplicaHost host, ReplicaApp app) {
    app.peers()
        .topic(TOPIC, Codec.<Buffer>of(body -> body, this::decode))
        .read(
            NAME,
            reading.setGapHandler(gap -> {
              host.note(() -> "billing gets " + gap);
              for (long number = gap.from(); number <= gap.to(); number++) {
                if (gap.reason() != Gap.Reason.UNREADABLE) {
                  missed.add(new MessageId(gap.log(), number));
                }
              }
            }),
            message -> handle(host, app, message))
        .onFailure(problem -> host.note(() -> "billing can't read: " + problem));
  }

  /** Until the fix, kind 0 can't be decoded, 1 fails, 2 times out, and 3 may kill the process. */
  private static int kind(Buffer body) {
    return Math.floorMod(body.toString().hashCode(), 7);
  }

  private Buffer decode(Buffer body) {
    decodes.merge(body.toString(), 1, Integer::sum);
    if (!isFixed && kind(body) == 0) {
      throw new IllegalArgumentException("an unknown field");
    }
    return body;
  }

  private Future<Void> handle(ReplicaHost host, ReplicaApp app, Message<Buffer> message) {
    network.ledger.saw(message);
    int kind = isFixed ? -1 : kind(message.body());
    host.note(() -> "billing gets " + MessageLedger.name(message.id()) + " of kind " + kind);
    if (kind == 1) {
      return Future.failedFuture(SimContext.INJECTED);
    }
    if (kind == 2) { // it succeeds after its timeout, which must not count
      Promise<Void> late = Promise.promise();
      app.after(300 * MILLI, late::complete);
      return late.future();
    }
    if (kind == 3 && hasPoison && (crashes.size() < 2 || crashes.containsKey(message.id()))) {
      network.world.after(0, () -> crash(host, app, message.id()));
      return Promise.<Void>promise().future();
    }
    handled().add(message.id());
    handledAt.put(message.id(), network.world.now());
    return Future.succeededFuture();
  }

  private void crash(ReplicaHost host, ReplicaApp app, MessageId poison) {
    if (host.app() == app) {
      host.crash(false);
      network.world.after(1_000 * MILLI, host::start);
      if (crashes.merge(poison, host.disturbedUntil() > network.world.now() ? 0 : 1, Integer::sum)
          > CRASHES_MAX) {
        network.world.fail("L4", MessageLedger.name(poison) + " keeps killing " + host);
      }
    }
  }

  /** Retries, discards or seeks. */
  Future<?> operate(ReplicaApp app) {
    ReaderAdmin admin = app.peers().reader(TOPIC, NAME);
    if (choices.oneIn(4) && !hasSought && !network.has(Fault.LOST_FOLDER)) {
      hasSought = true;
      long now = network.world.now();
      return admin.seekToStart().onSuccess(done -> soughtAt = now);
    }
    return choices.oneIn(3)
        ? admin.retryAll()
        : admin.deadLetters().compose(all -> discard(admin, all));
  }

  private Future<?> discard(ReaderAdmin admin, List<DeadLetter> all) {
    if (all.isEmpty()) {
      return Future.succeededFuture();
    }
    DeadLetter letter = all.get(choices.pick(all.size()));
    maybeDiscarded.add(letter.id());
    return admin.discard(letter.id()).onSuccess(isFound -> {
      if (isFound && !network.has(Fault.LOST_FOLDER)) {
        discarded.put(letter.id(), letter);
      }
    });
  }

  /** From now on every message succeeds, and {@link #inspect} retries all dead letters. */
  void fix() {
    isFixed = true;
  }

  /** Lists the dead letters for the next {@link #check}. */
  Future<?> inspect(ReplicaApp app) {
    ReaderAdmin admin = app.peers().reader(TOPIC, NAME);
    listed.remove(app);
    return admin
        .deadLetters()
        .onSuccess(all -> listed.put(app, all.stream().map(DeadLetter::id).toList()))
        .compose(all -> isFixed ? admin.retryAll() : Future.succeededFuture());
  }

  /** The first rule that does not hold on a host, for the messages that any host stores. */
  Optional<Breach> check(ReplicaHost host, Set<MessageId> stored) {
    List<MessageId> letters = listed.get(host.app());
    if (letters == null || host.disturbedUntil() > network.world.now()) {
      return Optional.of(new Breach("L1", host + " does not list its dead letters"));
    }
    for (MessageId id : letters) {
      if (isFixed) {
        return breach("L3", host, id, "is still a dead letter after its retry");
      }
      DeadLetter was = discarded.get(id);
      if (was != null && !missed.contains(id) && wasAttemptedOnlyFor(was)) {
        return breach("L2", host, id, "was discarded, and is a dead letter again");
      }
    }
    for (MessageId id : stored) {
      boolean isHandled = handled().contains(id) && handledAt.getOrDefault(id, 0L) >= soughtAt;
      if (!isHandled && !letters.contains(id) && !maybeDiscarded.contains(id)) {
        return breach(
            "L1",
            host,
            id,
            (missed.contains(id) ? "is stored after its gap" : "is stored")
                + ", but neither handled nor a dead letter");
      }
    }
    return Optional.empty();
  }

  /** A message that was delivered twice may rightly have a second dead letter. */
  private boolean wasAttemptedOnlyFor(DeadLetter letter) {
    return decodes.getOrDefault(letter.message().body().toString(), 0) <= letter.attempts();
  }

  private static Optional<Breach> breach(String rule, ReplicaHost host, MessageId id, String what) {
    return Optional.of(new Breach(rule, host + ": " + MessageLedger.name(id) + " " + what));
  }
}
