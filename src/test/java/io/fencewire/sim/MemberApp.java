package io.fencewire.sim;

import static io.fencewire.sim.ReplicaNetwork.MILLI;
import static io.fencewire.sim.ReplicaNetwork.SECOND;

import io.fencewire.api.Codec;
import io.fencewire.api.Latest;
import io.fencewire.api.Message;
import io.fencewire.api.MessageStream;
import io.fencewire.api.PeerNetwork;
import io.fencewire.api.Reading;
import io.fencewire.api.Topic;
import io.fencewire.peer.Gap;
import io.fencewire.peer.Judgement;
import io.fencewire.peer.MessageId;
import io.fencewire.policy.Authorizer;
import io.fencewire.sim.ReplicaNetwork.Fault;
import io.vertx.core.Future;
import io.vertx.core.Handler;
import io.vertx.core.buffer.Buffer;
import java.util.ArrayList;
import java.util.HashSet;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Objects;
import java.util.Set;
import java.util.TreeSet;
import java.util.function.Consumer;
import java.util.function.Function;
import java.util.stream.Stream;

/** One run of a member's application. It reads one topic in every way, and checks M2 and M6. */
final class MemberApp {
  static final String TOPIC = "busy";

  final ReplicaApp base;

  /** What the replay from the start of this run has delivered. */
  final Set<MessageId> replayed = new HashSet<>();

  private final MemberNetwork network;
  private final World world;
  private final Choices choices;
  private final MemberHost member;
  private final PeerNetwork peers;
  private final Latest<Buffer> table;
  private final boolean isSlow;
  private final List<Message<Buffer>> live = new ArrayList<>();
  private final Set<MessageId> invalidated = new HashSet<>();
  private final List<Message<Buffer>> mustInvalidate = new ArrayList<>();

  /** What a new replay or a new reader has got. */
  static final class Probe {
    final Set<Integer> serials = new TreeSet<>();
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
    watch("subscriber", topic.subscribe(), live::add);
    watch("replay", topic.replay(), message -> replayed.add(message.id()));
    read("reader", gap -> member.host.note(() -> "its reader has " + gap), message -> {
      if (isSlow && !network.replicas.isHealed() && choices.oneIn(3)) {
        return Future.failedFuture(SimContext.INJECTED);
      }
      member.read.add(message.id());
      return Future.succeededFuture();
    });
  }

  private void require(Future<?> step) {
    step.onFailure(problem -> {
      if (member.app() == this) {
        world.fail("crash", member.host + " can't read: " + Actor.describe(problem));
      }
    });
  }

  private void watch(String kind, MessageStream<Buffer> stream, Consumer<Message<Buffer>> taker) {
    stream
        .exceptionHandler(problem -> member.host.note(() -> "its " + kind + " is told " + problem))
        .gapHandler(gap -> member.host.note(() -> "its " + kind + " has " + gap))
        .handler(message -> {
          received(kind, message);
          taker.accept(message);
          if (isSlow && !network.replicas.isHealed() && choices.oneIn(4)) {
            stream.pause();
            base.after(choices.among(100 * MILLI, 3 * SECOND, 15 * SECOND), stream::resume);
          }
        });
  }

  private void read(String name, Handler<Gap> gaps, Function<Message<Buffer>, Future<Void>> taker) {
    require(peers.read(TOPIC, name, new Reading().setGapHandler(gaps), message -> {
      received(name, message);
      return taker.apply(message);
    }));
  }

  /** M2: no message is void when it is delivered. */
  private void received(String kind, Message<Buffer> message) {
    member.host.note(() -> "its " + kind + " gets " + name(message));
    network.replicas.ledger.saw(message);
    if (network.isVoid(member.state().current(), message)) {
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
              probe.serials.add(MessageLedger.serial(message.body()));
            }));
    return probe;
  }

  Probe newReader(String name) {
    Probe probe = new Probe();
    base.after(
        0,
        () -> read(name, probe.gaps::add, message -> {
          probe.serials.add(MessageLedger.serial(message.body()));
          return Future.succeededFuture();
        }));
    return probe;
  }

  private List<Message<Buffer>> values() {
    return table.keys().stream()
        .map(key -> Objects.requireNonNull(table.message(key)))
        .toList();
  }

  boolean isTableComplete() {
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
    if (!network.mayHaveBeenVoid(id)) {
      world.fail("M6", member.host + " names " + MessageLedger.name(id) + ", which was never void");
    }
  }

  /** M2 and M6, once the node has had the time to apply this policy. */
  void check(Authorizer policy) {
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
}
