package io.fencewire.api.group;

import io.fencewire.api.Codec;
import io.fencewire.api.Message;
import io.fencewire.api.PeerException;
import io.fencewire.api.PeerNetwork.Subscription;
import io.fencewire.api.client.ApiAccess;
import io.fencewire.api.client.ArgumentCheck;
import io.fencewire.api.client.LogText;
import io.fencewire.api.client.MessageTracer;
import io.fencewire.api.client.NetworkPort;
import io.fencewire.api.client.VerticleHandlers;
import io.fencewire.api.group.GroupCodec.GroupCall;
import io.fencewire.api.reader.AttemptLogLimiter;
import io.fencewire.api.reader.FinalFailure;
import io.fencewire.api.reader.HandlerCrashException;
import io.fencewire.api.reader.ReaderHandler;
import io.fencewire.api.reader.ReaderTarget;
import io.fencewire.bus.JobRegistry;
import io.fencewire.bus.NodeBus;
import io.fencewire.bus.ReaderOffsets;
import io.fencewire.bus.RuntimeEnvironment;
import io.fencewire.bus.VertxInternals;
import io.fencewire.bus.message.DirectMessage.BypassRelay;
import io.fencewire.bus.message.SyncMessage;
import io.fencewire.common.OutageTimer;
import io.fencewire.peer.Failure;
import io.fencewire.peer.Role;
import io.fencewire.policy.PolicyState;
import io.fencewire.protocol.wire.GroupMessage;
import io.fencewire.protocol.wire.GroupMessage.CallEnd;
import io.fencewire.protocol.wire.GroupMessage.CallResult;
import io.fencewire.protocol.wire.GroupMessage.Chunk;
import io.fencewire.protocol.wire.GroupMessage.Intent;
import io.fencewire.protocol.wire.GroupMessage.Join;
import io.fencewire.protocol.wire.GroupMessage.Poll;
import io.fencewire.protocol.wire.LogRange;
import io.fencewire.protocol.wire.WireException;
import io.vertx.core.AsyncResult;
import io.vertx.core.Context;
import io.vertx.core.Future;
import io.vertx.core.Handler;
import io.vertx.core.Promise;
import io.vertx.core.Vertx;
import io.vertx.core.buffer.Buffer;
import java.util.ArrayList;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Objects;
import java.util.Set;
import java.util.concurrent.atomic.AtomicBoolean;
import java.util.function.BooleanSupplier;
import java.util.function.Consumer;
import java.util.function.Function;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * One instance of a consumer group: it keeps a {@link GroupSession} open, and runs its calls. Its state has a context of its
 * own, so a handler that blocks a worker thread keeps its lease.
 */
public final class GroupInstance<T> implements Subscription {
  private static final Logger LOG = LoggerFactory.getLogger(GroupInstance.class);

  private static final long REJOIN_MILLIS = 1_000;

  /** How long the start waits for a first hub to become known, which can then refuse a wrong name. */
  private static final long FIRST_HUB_MILLIS = 5_000;

  private static final long REPORT_MILLIS = 60_000;

  private final Vertx vertx;
  private final NodeBus bus;
  private final Context application;
  private final Context context;
  private final GroupClient client;
  private final Codec<T> codec;
  private final MessageTracer.Receiver receiver;
  private final boolean isBatched;
  private final int concurrency;
  private final Function<List<Message<T>>, Future<Void>> handler;
  private final @Nullable Handler<Throwable> exceptionHandler;
  private final boolean handlesOutages;
  private final Consumer<BooleanSupplier> endDelegate;
  private final GroupRevocationReceiver revocations;
  private final JobRegistry.Handler jobs;
  private final Promise<Subscription> started = Promise.promise();
  // With those of earlier sessions, which still take a slot.
  private final Set<HandlerCall> calls = new LinkedHashSet<>();
  private final List<HandlerCall> unconfirmed = new ArrayList<>();
  private final OutageTimer outage = new OutageTimer();
  private final AttemptLogLimiter logLimiter = new AttemptLogLimiter();
  private int sessionCalls;
  private @Nullable GroupSession session;
  // A drain waits for it, and so for the leave.
  private JobRegistry.@Nullable Job sessionJob;
  private long startedAt;
  private long joinAt = Long.MIN_VALUE;
  private @Nullable Class<?> reportedKind;
  private long reportedAt;
  private boolean hasStandbys;
  private boolean isDraining;
  private boolean isAdvanceQueued;

  private static final class HandlerCall {
    private final GroupSession session;
    private final GroupCall content;
    // Set by its start or by its end, whichever comes first.
    private final AtomicBoolean isTaken = new AtomicBoolean();
    private volatile long since;
    private volatile JobRegistry.@Nullable Job job;

    private HandlerCall(GroupSession session, GroupCall content, long now) {
      this.session = session;
      this.content = content;
      this.since = now;
    }

    private CallResult result(CallEnd end, String why) {
      return new CallResult(content.id(), end, why);
    }
  }

  /** An instance whose handler runs on the caller's context. */
  public GroupInstance(
      NetworkPort network,
      Join join,
      Codec<T> codec,
      boolean isBatched,
      Function<List<Message<T>>, Future<Void>> handler,
      InstanceSettings options) {
    this.vertx = network.vertx();
    this.bus = network.bus();
    // Sleep counts: the hub has ended the lease meanwhile, and a waiting call may have expired.
    RuntimeEnvironment clocks = RuntimeEnvironment.of(vertx);
    this.context = bus.loops().newInternalContext();
    // The caller's API may have its state on a worker's context.
    NetworkPort own = VertxInternals.callAs(context, network::reopen);
    this.client =
        new GroupClient(own, options.hubs(), join, () -> clocks.elapsedNanos() / 1_000_000);
    this.application = vertx.getOrCreateContext();

    this.codec = codec;
    this.receiver = MessageTracer.Receiver.group(join.selector(), join.group());
    this.isBatched = isBatched;
    this.concurrency = options.concurrency();
    this.handler = handler;
    this.endDelegate = options.endDelegate();
    Consumer<List<LogRange>> delegate = options.revocationDelegate();
    this.revocations = new GroupRevocationReceiver(
        bus, ranges -> bus.run(application, () -> delegate.accept(ranges)));
    this.exceptionHandler = options.exceptionHandler();
    this.handlesOutages = options.handlesOutages();
    this.jobs = JobRegistry.register(
        vertx,
        bus.addresses().node(),
        "groups/" + join.group(),
        () -> bus.run(context, this::drain));
  }

  /** Completes after the first attempt to join at a known hub, or if none becomes known in time. Fails if all hubs refuse. */
  public Future<Subscription> start() {
    return bus.call(() -> VerticleHandlers.drainOnUndeploy(vertx, this, jobs))
        .compose(guarded -> {
          bus.run(context, () -> {
            startedAt = now();
            vertx.setPeriodic(GroupMessage.TICK_MILLIS, this::tick);
            join();
          });
          return started.future();
        })
        .recover(problem -> jobs.cancel().transform(ended -> Future.failedFuture(problem)));
  }

  private long now() {
    return client.millis().getAsLong();
  }

  private void tick(long timer) {
    long now = now();
    boolean isOver = jobs.whenRemoved().isComplete();
    for (HandlerCall call : List.copyOf(calls)) {
      if (isOver || now - call.since >= call.session.timeoutMillis) {
        boolean hasBegun = call.isTaken.getAndSet(true);
        if (unconfirmed.remove(call)) {
          report(ApiAccess.get()
              .peerException(
                  Failure.TIMEOUT,
                  "group '" + client.join().group()
                      + "' can't begin a call: a round trip to its hub must take less than "
                      + GroupMessage.START_MILLIS + " ms"));
        }
        finish(
            call,
            call.result(
                hasBegun && !isOver ? CallEnd.TIMED_OUT : CallEnd.HANDED_BACK,
                "the handler has not finished within " + call.session.timeoutMillis + " ms"));
      }
    }
    revocations.tick(
        calls.stream().flatMap(call -> call.content.messages().stream()).map(Message::id));
    if (joinAt != Long.MAX_VALUE && (isOver || now - startedAt >= FIRST_HUB_MILLIS)) {
      started.tryComplete(this);
    }
    if (session != null && (session.isLost(now) || !client.isNamed(session))) {
      endSession();
    }
    if (session != null) {
      advance();
    } else if (isOver) {
      vertx.cancelTimer(timer);
      revocations.close();
    } else if (now >= joinAt && (!isDraining || (jobs.isOpen() && isNodeUp()))) {
      join();
    }
  }

  /** Like a handler, an instance that outlives its node serves the next start. */
  private boolean isNodeUp() {
    return bus.isClustered()
        || ReaderOffsets.all(vertx).containsKey(bus.addresses().node());
  }

  // The session.

  private void join() {
    joinAt = Long.MAX_VALUE;
    bus.publish(bus.addresses().role(Role.REFRESH), new SyncMessage.InstanceJoins());
    boolean knowsNoHub = client.knowsNoHub();
    client
        .open(hasStandbys)
        .onComplete(end -> bus.run(context, () -> {
          joinAt = now() + REJOIN_MILLIS;
          if (end.succeeded()) {
            session = end.result();
            hasStandbys = end.result().hasStandbys;
            sessionJob = jobs.begin(context);
            isDraining = sessionJob == null;
            reportedKind = null;
            if (outage.end()) {
              LOG.info(
                  "{}: has joined group '{}' at hub {}",
                  bus.addresses().node(),
                  client.join().group(),
                  end.result().hub.brief());
            }
            advance();
          } else if (end.cause() instanceof PeerException && !handlesOutages) {
            logOutage(end.cause());
          } else if (end.cause() instanceof PeerException || !started.tryFail(end.cause())) {
            report(end.cause());
          }
          if (end.succeeded() || !knowsNoHub) {
            started.tryComplete(this);
          }
        }));
  }

  private void logOutage(Throwable problem) {
    if (outage.begin(now())) {
      LOG.info("{}: {}; retrying", bus.addresses().node(), problem.getMessage());
    } else if (outage.takeWarning(now())) {
      report(problem);
    }
  }

  private void report(Throwable problem) {
    if (jobs.isOpen()
        && (!problem.getClass().equals(reportedKind) || now() - reportedAt >= REPORT_MILLIS)) {
      reportedKind = problem.getClass();
      reportedAt = now();
      Handler<Throwable> taker =
          handlesOutages || !(problem instanceof PeerException) ? exceptionHandler : null;
      if (taker == null) {
        LOG.warn("{}: {}; retrying", bus.addresses().node(), problem.getMessage());
      } else {
        bus.run(application, () -> taker.handle(problem));
      }
    }
  }

  /** Sends the polls that are due. */
  private void advance() {
    isAdvanceQueued = false;
    GroupSession open = session;
    long now = now();
    Poll poll = open == null
        ? null
        : open.next(concurrency - calls.size() + sessionCalls, sessionCalls, isDraining, now);
    if (open != null && poll != null) {
      client
          .send(open, poll)
          .onComplete(reply -> bus.run(context, () -> {
            if (open.equals(session)) {
              answered(open, poll, now, reply);
              advance();
            }
          }));
      advance();
    }
  }

  private void answered(
      GroupSession open, Poll poll, long sentAt, AsyncResult<GroupMessage> reply) {
    boolean isLeave = poll.intent() == Intent.LEAVE;
    if (reply.failed() && !(isLeave && poll.results().isEmpty())) {
      open.failed(poll, now());
    } else if (!isLeave && reply.result() instanceof Chunk chunk) {
      try {
        open.accepted(poll, sentAt, chunk.bytes(), now());
        if (!open.isLocal && open.hasReceivedMuch()) { // a relay's rate limit would cap the group
          bus.tell(bus.addresses().reach(), new BypassRelay(open.hub));
        }
        List<GroupCall> arrived = new ArrayList<>();
        open.partial = GroupCodec.decodeCalls(
            open.partial,
            chunk.bytes(),
            call -> {
              arrived.add(call);
              revocations.delivered(call.messages().stream().map(Message::id));
            },
            revocations::received);
        PolicyState policy = bus.policy();
        for (GroupCall content : arrived) {
          if (policy != null) {
            content.issuers().forEach(policy::addAuthor);
          }
          add(new HandlerCall(open, content, now()));
        }
        unconfirmed.forEach(call -> bus.run(application, () -> run(call)));
        unconfirmed.clear();
      } catch (WireException problem) {
        report(new IllegalStateException(
            "hub " + open.hub.brief() + " has sent a malformed call: " + problem.getMessage(),
            problem));
        endSession();
      }
    } else {
      endSession();
    }
  }

  private void endSession() {
    Objects.requireNonNull(session).end();
    session = null;
    sessionCalls = 0;
    handBackWaiting();
    if (sessionJob != null) {
      sessionJob.end();
    }
  }

  private void drain() {
    isDraining = true;
    handBackWaiting();
    advance();
  }

  private void handBackWaiting() {
    unconfirmed.clear();
    for (HandlerCall call : List.copyOf(calls)) {
      if (!call.isTaken.getAndSet(true)) {
        finish(call, call.result(CallEnd.HANDED_BACK, ""));
      }
    }
  }

  // The calls.

  private void add(HandlerCall call) throws WireException {
    if (call.content.messages().size() > client.join().batchSize()) {
      throw new WireException("it has more than " + client.join().batchSize() + " messages");
    }
    if (isDraining || calls.size() >= concurrency) {
      call.session.add(call.result(CallEnd.HANDED_BACK, ""));
    } else {
      calls.add(call);
      sessionCalls++;
      unconfirmed.add(call);
    }
  }

  /** Runs on the application's context. */
  private void run(HandlerCall call) {
    if (!call.session.mayBegin(now())) {
      bus.run(context, () -> {
        if (calls.contains(call)) {
          unconfirmed.add(call);
          advance();
        }
      });
    } else if (!call.isTaken.getAndSet(true)) {
      call.since = now();
      Message<Buffer> first = call.content.messages().get(0);
      Future<Void> done = isBatched
          ? MessageTracer.processBatch(
              application, receiver, call.content.messages(), () -> handle(call))
          : MessageTracer.process(
              application, receiver, first.topic(), first.id(), first.body(), () -> handle(call));
      done.onComplete(end -> {
        CallResult result =
            end.succeeded() ? call.result(CallEnd.HANDLED, "") : failure(call, end.cause());
        bus.run(context, () -> finish(call, result));
      });
    }
  }

  private Future<Void> handle(HandlerCall call) {
    call.job = jobs.begin(vertx.getOrCreateContext());
    if (call.job == null) {
      return Future.failedFuture(new ReaderTarget.NotDeliveredException("the instance drains"));
    }
    List<Message<T>> decoded = new ArrayList<>(call.content.messages().size());
    for (Message<Buffer> message : call.content.messages()) {
      try {
        decoded.add(new Message<>(
            message.id(), message.topic(), message.time(), codec.decode(message.body())));
      } catch (Throwable problem) { // in Kotlin it may be any
        return Future.failedFuture(new ReaderHandler.DecodeFailure(decoded.size(), problem));
      }
    }
    endDelegate.accept(
        () -> call.session.hasEnded() || now() - call.since >= call.session.timeoutMillis);
    return ArgumentCheck.given(handler.apply(decoded), "the handler's future");
  }

  private CallResult failure(HandlerCall call, Throwable problem) {
    if (problem instanceof HandlerCrashException) {
      return call.result(CallEnd.CRASHED, "");
    }
    if (problem instanceof ReaderTarget.NotDeliveredException) {
      return call.result(CallEnd.HANDED_BACK, "");
    }
    if (problem instanceof ReaderHandler.DecodeFailure undecodable) {
      String why = LogText.printable(String.valueOf(problem.getMessage()));
      LOG.warn(
          "an instance of group '{}' can't decode a message: {}", client.join().group(), why);
      return new CallResult(call.content.id(), CallEnd.UNDECODABLE, undecodable.index(), why);
    }
    String why = FinalFailure.describe(problem);
    if (FinalFailure.isIn(problem)) {
      if (call.content.messages().size() == 1) { // the hub splits a batch
        reportCall(call, FinalFailure.LOG_SUFFIX, problem);
      }
      return call.result(CallEnd.FAILED_FINALLY, why);
    }
    reportCall(call, "", problem);
    // A shutdown may be why it has failed.
    return call.result(jobs.isOpen() ? CallEnd.FAILED : CallEnd.HANDED_BACK, why);
  }

  private void reportCall(HandlerCall call, String logSuffix, Throwable problem) {
    if (application.exceptionHandler() != null || vertx.exceptionHandler() != null) {
      bus.run(application, () -> VertxInternals.reportException(application, problem));
      return;
    }
    long number = logLimiter.count(now() * 1_000_000);
    if (number <= AttemptLogLimiter.ENTRIES_MAX) {
      LOG.error(
          "an instance of group '{}' has failed a call that begins with message {}{}",
          client.join().group(),
          call.content.messages().get(0).id(),
          logSuffix,
          problem);
    } else if (number == AttemptLogLimiter.ENTRIES_MAX + 1) {
      LOG.error(
          "an instance of group '{}' logs no more failed calls in this minute",
          client.join().group());
    }
  }

  private void finish(HandlerCall call, CallResult result) {
    if (calls.remove(call) && call.session.equals(session)) {
      sessionCalls--;
      call.session.add(result);
      if (!isAdvanceQueued) { // results of the same turn share a poll
        isAdvanceQueued = true;
        bus.run(context, this::advance);
      }
    }
    JobRegistry.Job job = call.job;
    if (job != null) {
      job.end();
    }
  }

  /** A call that cancels its own instance must not wait for itself. */
  @Override
  public Future<Void> cancel() {
    boolean isOwnCall = jobs.hasJobOn(Vertx.currentContext());
    Future<Void> drained = jobs.cancel();
    return isOwnCall ? Future.succeededFuture() : drained;
  }
}
