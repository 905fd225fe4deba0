package io.fencewire.sim;

import static io.fencewire.sim.ReplicaNetwork.MILLI;
import static io.fencewire.sim.ReplicaNetwork.SECOND;

import io.fencewire.api.Codec;
import io.fencewire.api.DeadLetter;
import io.fencewire.api.Latest;
import io.fencewire.api.Message;
import io.fencewire.api.MessageStream;
import io.fencewire.api.PeerNetwork;
import io.fencewire.api.ReaderAdmin;
import io.fencewire.api.ReaderOptions;
import io.fencewire.api.Topic;
import io.fencewire.peer.Gap;
import io.fencewire.peer.Judgement;
import io.fencewire.peer.MessageId;
import io.fencewire.policy.Authorizer;
import io.fencewire.policy.BatchOrigin;
import io.fencewire.policy.LetterClaim;
import io.fencewire.protocol.wire.Batch;
import io.fencewire.protocol.wire.Bytes;
import io.fencewire.sim.ReplicaNetwork.Fault;
import io.fencewire.storage.journal.SimFolder;
import io.vertx.core.Future;
import io.vertx.core.Handler;
import io.vertx.core.buffer.Buffer;
import java.util.ArrayList;
import java.util.Collection;
import java.util.HashSet;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Set;
import java.util.TreeMap;
import java.util.function.Consumer;
import java.util.function.Function;
import java.util.stream.LongStream;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/** One run of a member's application. It reads one topic in every way, and checks M2 and M6. */
final class MemberApp {
  static final String TOPIC = "busy";

  /** This reader makes a dead letter of each message of the suspect. */
  private static final String FAILING = "failing reader";

  private static final String LETTERS = "list of dead letters";

  final ReplicaApp base;

  /** What the replay from the start of this run has delivered, or has rightly reported as a gap. */
  final Set<MessageId> replayed = new HashSet<>();

  private final MemberNetwork network;
  private final World world;
  private final Choices choices;
  private final MemberHost member;
  private final PeerNetwork peers;
  private final Latest<Buffer> table;
  private final boolean isSlow;
  private final Map<Integer, Message<Buffer>> failed = new TreeMap<>();
  private @Nullable Authorizer lettersCheckedUnder;
  private final List<Message<Buffer>> live = new ArrayList<>();
  private final Set<MessageId> invalidated = new HashSet<>();
  private final List<Message<Buffer>> mustInvalidate = new ArrayList<>();

  static boolean covers(Collection<Gap> gaps, MessageId id) {
    return gaps.stream()
        .anyMatch(gap ->
            gap.log().equals(id.log()) && gap.from() <= id.number() && id.number() <= gap.to());
  }

  /** What a new replay or a new reader has got. */
  static final class Probe {
    final Map<Integer, MessageId> serials = new TreeMap<>();
    final Set<Gap> gaps = new LinkedHashSet<>();
    boolean isBehind;
  }

  MemberApp(MemberNetwork network, MemberHost member, ReplicaApp base) {
    this.network = network;
    this.world = network.world;
    this.choices = world.choices();
    this.member = member;
    this.base = base;
    this.peers = base.peers();
    this.isSlow = network.replicas.draws(Fault.SLOW_READER);
    peers.membership().onInvalidated(this::invalidated);
    Topic<Buffer> topic = peers.topic(TOPIC, Codec.of(body -> body, body -> body));
    if (network.replicas.draws(Fault.SLOW_READER)) {
      require(topic.validate(message -> Future.future(verdict -> base.after(
          network.replicas.isHealed() ? 0 : choices.among(0, 20 * MILLI, 400 * MILLI),
          () -> verdict.complete(Judgement.ACCEPT)))));
    }
    this.table = topic.latest(MessageLedger::key);
    watch("subscriber", topic.subscribe(), gap -> {}, live::add);
    watch(
        "replay",
        topic.replay(),
        gap -> replayed.addAll(excused(gap)),
        message -> replayed.add(message.id()));
    require(peers.read(TOPIC, FAILING, new ReaderOptions().setMaxAttempts(1), message -> {
      received(FAILING, message);
      if (!message.id().log().author().equals(network.suspect.identity())) {
        return Future.succeededFuture();
      }
      failed.put(MessageLedger.serial(message.body()), message);
      return Future.failedFuture(SimContext.INJECTED);
    }));
    read("reader", this::readerGap, message -> {
      if (isSlow && !network.replicas.isHealed() && choices.oneIn(3)) {
        return Future.failedFuture(SimContext.INJECTED);
      }
      member.read.add(message.id());
      member.handled.add(message.id());
      network.jvms(member).forEach(one -> one.undone.remove(message.id()));
      return Future.succeededFuture();
    });
  }

  private void readerGap(Gap gap) {
    member.host.note(() -> "its reader has " + gap);
    member.read.addAll(excused(gap));
  }

  /** Replicas may be out of reach. But a gap excuses nothing valid that the node's own disk has. */
  private Set<MessageId> excused(Gap gap) {
    Set<MessageId> ids = new HashSet<>();
    LongStream.rangeClosed(gap.from(), gap.to())
        .forEach(number -> ids.add(new MessageId(gap.log(), number)));
    if (isSlow) {
      return ids; // the batch may have come while the gap was waiting
    }
    Authorizer newest = network.newest();
    member.host.folder.records().stream()
        .map(SimFolder.BatchRecord::batch)
        .filter(batch -> !newest.isVoid(batch))
        .forEach(batch -> MessageLedger.ids(batch).forEach(ids::remove));
    return ids;
  }

  private void require(Future<?> step) {
    step.onFailure(problem -> {
      if (member.app() == this) {
        world.fail("crash", member.host + " can't read: " + Actor.describe(problem));
      }
    });
  }

  private void watch(
      String kind,
      MessageStream<Buffer> stream,
      Consumer<Gap> gapTaker,
      Consumer<Message<Buffer>> taker) {
    stream
        .exceptionHandler(problem -> member.host.note(() -> "its " + kind + " is told " + problem))
        .gapHandler(gap -> {
          member.host.note(() -> "its " + kind + " has " + gap);
          gapTaker.accept(gap);
        })
        .handler(message -> {
          received(kind, message);
          taker.accept(message);
          if (isSlow && !network.replicas.isHealed() && choices.oneIn(4)) {
            stream.pause();
            base.after(choices.among(100 * MILLI, 3 * SECOND, 15 * SECOND), stream::resume);
          }
        });
  }

  private void read(
      String name, Handler<Gap> gapTaker, Function<Message<Buffer>, Future<Void>> taker) {
    require(peers.read(TOPIC, name, new ReaderOptions().setGapHandler(gapTaker), message -> {
      received(name, message);
      return taker.apply(message);
    }));
  }

  /** M2: no message is void when it is delivered. */
  private void received(String kind, Message<Buffer> message) {
    member.host.note(() -> "its " + kind + " gets " + name(message));
    network.replicas.ledger.saw(message);
    boolean isLetter = kind.equals(FAILING) || kind.equals(LETTERS);
    if (network.isVoid(member.state().current(), message) && !(isLetter && isKeptLetter(message))) {
      world.fail("M2", member.host + ": its " + kind + " has the void " + name(message));
    }
  }

  private static String name(Message<Buffer> message) {
    return MessageLedger.name(message.id()) + " (" + MessageLedger.serial(message.body()) + ")";
  }

  Probe newReplay() {
    Probe probe = new Probe();
    probe.isBehind = true;
    base.after(
        0,
        () -> peers
            .replay(TOPIC)
            .gapHandler(probe.gaps::add)
            .caughtUpHandler(now -> probe.isBehind = false)
            .handler(message -> {
              received("new replay", message);
              probe.serials.put(MessageLedger.serial(message.body()), message.id());
            }));
    return probe;
  }

  Probe newReader(String name) {
    Probe probe = new Probe();
    base.after(
        0,
        () -> read(name, probe.gaps::add, message -> {
          probe.serials.put(MessageLedger.serial(message.body()), message.id());
          return Future.succeededFuture();
        }));
    return probe;
  }

  private List<Message<Buffer>> values() {
    return table.keys().stream()
        .map(key -> Objects.requireNonNull(table.message(key)))
        .toList();
  }

  /** Clocks are skewed for good, so deferred values are dismissed. */
  boolean isTableComplete() {
    if (table.missingValues().deferred() > 0 && table.missingValues().batches().isEmpty()) {
      base.after(
          0,
          () -> table
              .dismissMissing()
              .onFailure(problem -> member.host.note(() -> "can't dismiss: " + problem)));
    }
    return table.isComplete();
  }

  /** The serial numbers of the table's values. */
  List<Integer> table() {
    return values().stream()
        .map(value -> MessageLedger.serial(value.body()))
        .sorted()
        .toList();
  }

  /** Notes what the table and the memory hold at this moment, and is void now. */
  void policyChanged(Authorizer policy) {
    boolean holdsAll =
        member.host.memoryBytes >= 1 << 20 && !member.host.node.cluster().isClustered();
    mustInvalidate.clear();
    Stream.concat(values().stream(), holdsAll ? live.stream() : Stream.empty())
        .filter(message -> network.isVoid(policy, message))
        .forEach(mustInvalidate::add);
  }

  private void invalidated(MessageId id) {
    member.host.note(() -> "is told that " + MessageLedger.name(id) + " is void");
    invalidated.add(id);
    if (member.handled.contains(id)) {
      member.undone.add(id);
    }
    if (!network.mayHaveBeenVoid(id)) {
      world.fail("M6", member.host + " names " + MessageLedger.name(id) + ", which was never void");
    }
  }

  /** M2 and M6, once the node has had the time to apply this policy. */
  void check(Authorizer policy) {
    if (!policy.equals(lettersCheckedUnder) && policy.isComplete()) {
      lettersCheckedUnder = policy;
      List<Message<Buffer>> earlier = List.copyOf(failed.values());
      ReaderAdmin reader = peers.reader(TOPIC, FAILING);
      base.after(
          SECOND,
          () -> reader
              .deadLetters()
              .compose(letters -> {
                if (policy.equals(member.state().current()) && member.app() == this) {
                  checkLetters(policy, earlier, letters);
                }
                return reader.retryAll();
              })
              .onFailure(problem -> member.host.note(() -> "can't retry: " + problem)));
    }
    for (Message<Buffer> value : values()) {
      if (network.isVoid(policy, value)) {
        world.fail("M2", member.host + ": its table has the void " + name(value));
      }
    }
    for (Message<Buffer> message : mustInvalidate) {
      if (!invalidated.contains(message.id())) {
        world.fail("M6", member.host + " does not name the void " + name(message));
      }
    }
  }

  /** M2: the dead letters are those failed messages that are valid. */
  private void checkLetters(
      Authorizer policy, List<Message<Buffer>> earlier, List<DeadLetter> letters) {
    letters.forEach(letter -> received(LETTERS, letter.message()));
    for (Message<Buffer> message : earlier) {
      Batch batch = network.batches.get(MessageLedger.serial(message.body()));
      if (batch != null
          && !policy.isVoid(batch)
          && member.host.disturbedUntil() < world.now() - 2 * SECOND
          && letters.stream().noneMatch(letter -> letter.message().id().equals(message.id()))) {
        world.fail("M2", member.host + " lacks the dead letter " + name(message));
      }
    }
  }

  /** A manifest may keep a dead letter whose batch no answering node had. */
  private boolean isKeptLetter(Message<Buffer> message) {
    Batch batch = network.batches.get(MessageLedger.serial(message.body()));
    return batch != null
        && !member
            .state()
            .current()
            .isVoid(
                batch.log().author(),
                batch.issuer(),
                batch.topic(),
                new LetterClaim(BatchOrigin.of(batch), Bytes.wrap(batch.digest(network.id.id())))
                    .hash());
  }
}
