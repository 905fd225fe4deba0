package io.fencewire.gossip;

import io.fencewire.bus.CompletionQueue;
import io.fencewire.bus.HealthRegistry;
import io.fencewire.bus.NodeBus;
import io.fencewire.bus.RuntimeEnvironment;
import io.fencewire.bus.ServerClient;
import io.fencewire.bus.message.ApplicationQuestion.Judge;
import io.fencewire.bus.message.Delivery;
import io.fencewire.bus.message.GossipCommand.Judged;
import io.fencewire.bus.message.ServerAnswer.Answer;
import io.fencewire.bus.message.ServerCommand.Write;
import io.fencewire.peer.Budget;
import io.fencewire.peer.ConnectionToken;
import io.fencewire.peer.Histogram;
import io.fencewire.peer.Judgement;
import io.fencewire.peer.RoleInstance;
import io.fencewire.peer.ServerId;
import io.fencewire.policy.PolicyState;
import io.fencewire.policy.PolicyVersion;
import io.fencewire.protocol.identity.Ed25519Identity;
import io.fencewire.protocol.identity.SigningIdentity;
import io.fencewire.protocol.wire.Batch;
import io.fencewire.protocol.wire.LogRange;
import io.fencewire.protocol.wire.WireMessage;
import io.fencewire.storage.journal.BatchStore.VoidRange;
import io.vertx.core.Context;
import io.vertx.core.Future;
import io.vertx.core.WorkerExecutor;
import io.vertx.core.eventbus.ReplyException;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.IdentityHashMap;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.function.Consumer;
import java.util.function.LongConsumer;
import java.util.function.LongSupplier;
import java.util.function.ObjLongConsumer;
import java.util.function.Supplier;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * The I/O adapter of {@link GossipEngine}: runs its requests on the bus and on worker threads. The
 * writes of one turn go to each server in one record.
 */
final class GossipAdapter implements GossipPort {
  private static final Logger LOG = LoggerFactory.getLogger(GossipVerticle.class);
  private static final int CORES = Runtime.getRuntime().availableProcessors();
  private static final int THREADS = Math.max(Math.min(2, CORES), CORES / 2);

  private static final int CHECKS_PER_TASK_MIN = 8;

  /** Fetches widen their windows only while fewer checks are open. A live batch waits behind these. */
  private static final int CHECKS_AHEAD_MAX = 128;

  /** The signatures a second that are made on the event loop. They take about a quarter of it. */
  private static final int SIGNATURES_IN_TURN = 6_000;

  private static final long REPEAT_LOG_NANOS = 600_000_000_000L;

  private final Map<String, Long> repeatLoggedAt = new HashMap<>();
  private final Budget signaturesInTurn = new Budget(SIGNATURES_IN_TURN, 1);
  private final List<Check> unverified = new ArrayList<>();
  private final List<LongConsumer> results = new ArrayList<>();
  private final ClockSkewDetector clockSkew = new ClockSkewDetector();
  private final Histogram validationTimes = new Histogram("judging");
  private final Map<ServerId, Outgoing> outgoing = new LinkedHashMap<>();
  private final String node;
  private final WorkerExecutor workers;
  private final Context context;
  private final NodeBus bus;
  private final ServerClient servers;
  private final SiblingLinks siblings;
  private final GossipOptions options;
  private final SigningIdentity identity;
  private final @Nullable PolicyState policy;
  private final Consumer<String> uses;
  private final LongSupplier nanoTime;
  private final LongSupplier wallMillis;
  private final ObjLongConsumer<Runnable> turns;
  private final Runnable onSigningFailure;
  private final CompletionQueue checkTasks = new CompletionQueue();
  private final RevocationNotifier revocations;
  private int openChecks;
  private PolicyVersion revokedOwnUnder = PolicyVersion.NONE;
  private @Nullable Runnable removeClockCheck;

  /** {@code turns} runs an event at once, as a turn of gossip at the given time. */
  GossipAdapter(
      Context context,
      NodeBus bus,
      ServerClient servers,
      SiblingLinks siblings,
      GossipOptions options,
      SigningIdentity identity,
      @Nullable PolicyState policy,
      Consumer<String> uses,
      LongSupplier nanoTime,
      LongSupplier wallMillis,
      ObjLongConsumer<Runnable> turns,
      Runnable onSigningFailure) {
    this.context = context;
    this.bus = bus;
    this.servers = servers;
    this.siblings = siblings;
    this.options = options;
    this.identity = identity;
    this.policy = policy;
    this.uses = uses;
    this.nanoTime = nanoTime;
    this.wallMillis = wallMillis;
    this.turns = turns;
    this.onSigningFailure = onSigningFailure;
    Ed25519Identity.fitHeap(RuntimeEnvironment.heapBytes(context.owner()));
    this.revocations = new RevocationNotifier(context, bus);
    this.node = bus.addresses().node();
    this.workers = context.owner().createSharedWorkerExecutor("fencewire-signatures", THREADS);
  }

  /** The output of one turn for one server. */
  private static final class Outgoing {
    private final List<Write> writes = new ArrayList<>();
    private final Map<ConnectionToken, Long> taken = new HashMap<>();

    // Several links are sent the same message; it is looked up by identity, not by content.
    private final IdentityHashMap<WireMessage, Write> known = new IdentityHashMap<>();
  }

  /** Sends what a turn has produced. */
  void flush() {
    startChecks();
    outgoing.forEach(
        (server, turn) -> servers.write(server, List.copyOf(turn.writes), Map.copyOf(turn.taken)));
    outgoing.clear();
    siblings.tell();
  }

  Future<Void> close() {
    if (removeClockCheck != null) {
      removeClockCheck.run();
    }
    removeClockCheck = () -> {}; // a late batch must not add the check again
    return workers.close();
  }

  Histogram validationTimes() {
    return validationTimes;
  }

  private Outgoing outgoing(ConnectionToken token) {
    return outgoing.computeIfAbsent(token.serverId(), none -> new Outgoing());
  }

  @Override
  public void send(GossipLink link, WireMessage message, long position) {
    RoleInstance instance = link.instance();
    if (instance != null) {
      siblings.send(instance, message);
      return;
    }
    Outgoing turn = outgoing(link.target().token());
    Write write = turn.known.get(message);
    if (write == null) {
      write = new Write(new ArrayList<>(), message, position);
      turn.known.put(message, write);
      turn.writes.add(write);
    }
    write.targets().add(link.target());
  }

  @Override
  public void taken(GossipLink link, long bytes) {
    RoleInstance instance = link.instance();
    if (instance != null) {
      siblings.taken(instance, bytes);
    } else {
      outgoing(link.target().token()).taken.put(link.target().token(), bytes);
    }
  }

  @Override
  public void verify(Batch batch, Answer<Boolean> answer) {
    unverified.add(new Check(batch, answer));
    openChecks++;
  }

  /** An Aleo signature takes milliseconds, so those are never queued ahead. */
  @Override
  public boolean hasRoomToVerify() {
    return openChecks < CHECKS_AHEAD_MAX && identity instanceof Ed25519Identity;
  }

  @Override
  public long unverifiedBytesMax() {
    return SignatureQueue.budgetFor(RuntimeEnvironment.heapBytes(context.owner()));
  }

  private record Check(Batch batch, Answer<Boolean> answer) {}

  /** Several checks share a task, because a task costs a third of a check. Results keep their order. */
  private void startChecks() {
    int perTask =
        Math.max(CHECKS_PER_TASK_MIN, Math.min(openChecks, CHECKS_AHEAD_MAX) / (2 * THREADS));
    for (int from = 0; from < unverified.size(); from += perTask) {
      List<Check> checks =
          List.copyOf(unverified.subList(from, Math.min(unverified.size(), from + perTask)));
      Future<List<Boolean>> task = workers.executeBlocking(
          () -> checks.stream().map(check -> isAuthentic(check.batch)).toList(), false);
      checkTasks.add(task, done -> {
        openChecks -= checks.size();
        if (done.failed()) {
          LOG.debug("{}: a worker failed to verify, so the event loop does", node, done.cause());
        }
        for (int i = 0; i < checks.size(); i++) {
          Check check = checks.get(i);
          later(check.answer, done.succeeded() ? done.result().get(i) : checkAgain(check.batch));
        }
      });
    }
    unverified.clear();
  }

  /** A failed task says nothing about its batches, so the event loop checks each one by itself. */
  private boolean checkAgain(Batch batch) {
    try {
      return isAuthentic(batch);
    } catch (RuntimeException problem) {
      LOG.warn(
          "{}: refused a batch of {}, because its signature can't be checked",
          node,
          batch.log(),
          problem);
      return false;
    }
  }

  @Override
  public void verifyAlone(Batch batch, Answer<Boolean> answer) {
    later(answer, isAuthentic(batch));
  }

  @Override
  public boolean maySignInTurn(int signatures, long now) {
    boolean may = !signaturesInTurn.isOver(now);
    signaturesInTurn.take(may ? signatures : 0, now);
    return may;
  }

  @Override
  public void sign(Supplier<List<List<Batch>>> task, Answer<List<List<Batch>>> answer) {
    workers
        .executeBlocking(task::get, false)
        .onSuccess(signed -> later(answer, signed))
        .onFailure(problem -> {
          LOG.debug("{}: a worker failed to sign, so the event loop does", node, problem);
          onSigningFailure.run();
        });
  }

  private boolean isAuthentic(Batch batch) {
    return identity.verify(batch.log().author(), batch.digest(options.network()), batch.signature())
        && (policy == null ? batch.issuer() == null : policy.hasAuthenticCertificate(batch));
  }

  @Override
  public @Nullable ValidationResult resultWithoutValidator(String topic) {
    return bus.mayHaveValidator(topic) ? null : withoutValidator(topic);
  }

  @Override
  public void validate(Judge question, Answer<List<ValidationResult>> answer) {
    ValidationResult known = resultWithoutValidator(question.topic());
    if (known != null) {
      later(answer, List.of(known));
      return;
    }
    long asked = nanoTime.getAsLong();
    bus.judge(question, options.validate().toMillis()).onComplete(done -> {
      validationTimes.add(nanoTime.getAsLong() - asked);
      later(
          answer,
          done.succeeded()
              ? toResults(done.result())
              : List.of(toResult(done.cause(), question.topic())));
    });
  }

  RevocationNotifier revocations() {
    return revocations;
  }

  @Override
  public void invalidated(List<VoidRange> revoked, List<LogRange> validAgain) {
    PolicyState policy = bus.policy();
    if (policy != null
        && !policy.current().version().equals(revokedOwnUnder)
        && revoked.stream()
            .anyMatch(range -> range.messages().log().author().equals(identity.peerId()))) {
      revokedOwnUnder = policy.current().version();
      LOG.warn(
          "{}: policy {} revokes messages that this node has published, so they are not delivered; compare their topics with 'fencewire role list'",
          node,
          revokedOwnUnder);
    }
    revocations.changed(revoked, validAgain);
  }

  @Override
  public void deliver(String jvm, Delivery delivery) {
    String address = bus.addresses().subscriber(delivery.subscriber());
    bus.tell(
        new NodeBus.RemoteListener(jvm, address),
        options.deduplicates() ? delivery : delivery.keepingRepeats());
  }

  @Override
  public void deduplicated(String topic) {
    long now = nanoTime.getAsLong();
    Long last = repeatLoggedAt.get(topic);
    if (last == null || now - last >= REPEAT_LOG_NANOS) {
      repeatLoggedAt.put(topic, now);
      LOG.warn(
          "{}: dropped a message on '{}', because an earlier one had the same body. Set"
              + " gossip.deduplicate to false to get all",
          node,
          topic);
    }
  }

  @Override
  public void accepted(Batch batch) {
    if (removeClockCheck == null && !batch.log().author().equals(identity.peerId())) {
      removeClockCheck = bus.health()
          .add(
              HealthRegistry.Subject.CLOCK,
              () -> Future.succeededFuture(clockSkew.finding(wallMillis.getAsLong())));
    }
    String wrong = clockSkew.compare(batch, wallMillis.getAsLong());
    if (wrong != null) {
      LOG.warn("{}: {}", node, wrong);
    }
  }

  @Override
  public void use(String topic) {
    uses.accept(topic);
  }

  /** Results that come together share a turn. */
  private <T> void later(Answer<T> answer, T result) {
    results.add(now -> answer.take(result, now));
    if (results.size() == 1) {
      context.runOnContext(turn -> {
        List<LongConsumer> all = List.copyOf(results);
        results.clear();
        long now = nanoTime.getAsLong();
        turns.accept(() -> all.forEach(one -> one.accept(now)), now);
      });
    }
  }

  private ValidationResult withoutValidator(String topic) {
    return options.form().needsValidation(topic)
        ? ValidationResult.UNJUDGED
        : ValidationResult.ACCEPT;
  }

  private static List<ValidationResult> toResults(Judged reply) {
    List<ValidationResult> all = new ArrayList<>();
    for (Judgement judgement : reply.judgements()) {
      all.add(
          switch (judgement) {
            case ACCEPT -> ValidationResult.ACCEPT;
            case IGNORE -> ValidationResult.IGNORE;
            case REJECT -> ValidationResult.REJECT;
          });
    }
    reply.failed().forEach(index -> all.set(index.intValue(), ValidationResult.FAILED));
    return all;
  }

  private ValidationResult toResult(Throwable problem, String topic) {
    if (problem instanceof ReplyException failure) {
      return switch (failure.failureType()) {
        case NO_HANDLERS -> withoutValidator(topic);
        case TIMEOUT -> ValidationResult.EXPIRED;
        case RECIPIENT_FAILURE, ERROR -> ValidationResult.FAILED;
      };
    }
    return ValidationResult.FAILED;
  }
}
