package io.fencewire.sim;

import static io.fencewire.sim.ReplicaNetwork.SECOND;

import io.fencewire.api.DeadLetter;
import io.fencewire.api.Message;
import io.fencewire.api.PeerNetwork;
import io.fencewire.api.ReaderOptions;
import io.fencewire.peer.Gap;
import io.fencewire.peer.Judgement;
import io.fencewire.peer.MessageId;
import io.fencewire.sim.OperationsSchedule.Trouble;
import io.vertx.core.Future;
import io.vertx.core.buffer.Buffer;
import java.util.Collection;
import java.util.HashSet;
import java.util.Map;
import java.util.Optional;
import java.util.Set;

/** The consumer of an {@link OperationsSchedule}: it records how each order has ended. */
final class OrderChecker {
  static final String TOPIC = "quiet";
  static final String READER = "billing";

  private final World world;
  private final ReplicaHost host;
  private final Set<Trouble> troubles;
  private final int verdictOdds;
  private final Set<MessageId> refused = new HashSet<>();

  // Handled, in a gap or a dead letter: for the reader, and for the subscriber of this run.
  private final Set<MessageId> ofReader = new HashSet<>();
  private final Set<MessageId> ofSubscriber = new HashSet<>();
  private long subscribedAt = Long.MAX_VALUE;
  private long failsUntil;

  OrderChecker(World world, ReplicaHost host, Set<Trouble> troubles) {
    this.world = world;
    this.host = host;
    this.troubles = troubles;
    this.verdictOdds = (int) world.choices().among(3, 7, 20);
  }

  void started(ReplicaApp app) {
    PeerNetwork peers = app.peers();
    if (troubles.contains(Trouble.VERDICTS) || troubles.contains(Trouble.FAILING_VALIDATOR)) {
      peers.validate(TOPIC, this::validate).onFailure(this::failed);
    }
    ReaderOptions options = new ReaderOptions()
        .setFromNow(troubles.contains(Trouble.STALE_CLOCK))
        .setGapHandler(gap -> add("reader", ofReader, gap));
    peers
        .read(TOPIC, READER, options, message -> {
          add("reader", ofReader, message.id());
          return Future.succeededFuture();
        })
        .onFailure(this::failed);
    if (troubles.contains(Trouble.SUBSCRIBER)) {
      subscribedAt = world.now();
      ofSubscriber.clear();
      peers
          .subscribe(TOPIC)
          .gapHandler(gap -> add("subscriber", ofSubscriber, gap))
          .exceptionHandler(this::failed)
          .handler(message -> add("subscriber", ofSubscriber, message.id()));
    }
  }

  /** The validator's database is down for this long. */
  void failFor(long nanos) {
    host.note(() -> "its validator fails for " + nanos / 1e9 + " s");
    failsUntil = Math.max(failsUntil, world.now() + nanos);
  }

  private Future<Judgement> validate(Message<Buffer> message) {
    if (world.now() < failsUntil) {
      return Future.failedFuture(SimContext.INJECTED);
    }
    int kind = MessageLedger.serial(message.body()) % verdictOdds;
    if (kind > 1 || !troubles.contains(Trouble.VERDICTS)) {
      return Future.succeededFuture(Judgement.ACCEPT);
    }
    host.note(() -> "refuses " + MessageLedger.name(message.id()));
    refused.add(message.id());
    return Future.succeededFuture(kind == 0 ? Judgement.REJECT : Judgement.IGNORE);
  }

  private void add(String consumer, Set<MessageId> ended, MessageId id) {
    host.note(() -> consumer + " gets " + MessageLedger.name(id));
    ended.add(id);
    if (refused.contains(id)) {
      world.fail("O4", consumer + " got " + MessageLedger.name(id) + ", which was refused");
    }
  }

  private void add(String consumer, Set<MessageId> ended, Gap gap) {
    host.note(() -> consumer + " gets " + gap);
    for (long number = gap.from(); number <= gap.to(); number++) {
      ended.add(new MessageId(gap.log(), number));
    }
  }

  private void failed(Throwable problem) {
    host.note(() -> "is told " + problem);
  }

  void listDeadLetters(ReplicaApp app) {
    app.peers()
        .reader(TOPIC, READER)
        .deadLetters()
        .onSuccess(all -> all.stream().map(DeadLetter::id).forEach(ofReader::add))
        .onFailure(this::failed);
  }

  /** O1: an acknowledged order that has not ended for the reader. */
  Optional<String> unread(Collection<MessageId> acknowledged) {
    return acknowledged.stream()
        .filter(id -> !ofReader.contains(id) && !refused.contains(id))
        .findFirst()
        .map(
            id -> MessageLedger.name(id) + " was acknowledged, and the reader knows nothing of it");
  }

  /** O3: a stored order from after the subscription that has not ended for the subscriber. */
  Optional<String> undelivered(Map<MessageId, Long> publishedAt) {
    return host.storedIds(TOPIC).stream()
        .filter(id -> publishedAt.getOrDefault(id, 0L) - SECOND > subscribedAt)
        .filter(id -> !ofSubscriber.contains(id) && !refused.contains(id))
        .findFirst()
        .map(id -> MessageLedger.name(id) + " is stored, and the subscriber knows nothing of it");
  }
}
