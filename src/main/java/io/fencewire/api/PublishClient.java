package io.fencewire.api;

import io.fencewire.bus.EventLoopBudget;
import io.fencewire.bus.FutureLoops;
import io.fencewire.bus.NodeBus;
import io.fencewire.bus.VertxInternals;
import io.fencewire.bus.message.HistoryMessage.AskKept;
import io.fencewire.bus.message.RoleAnswer.Published;
import io.fencewire.bus.message.RoleAnswer.Taken;
import io.fencewire.bus.message.SyncMessage.AwaitCopies;
import io.fencewire.bus.message.SyncMessage.CopyResult;
import io.fencewire.peer.MessageId;
import io.fencewire.peer.PeerId;
import io.fencewire.peer.Role;
import io.fencewire.peer.RoleInstance;
import io.fencewire.policy.PolicyState;
import io.fencewire.protocol.wire.Bytes;
import io.fencewire.protocol.wire.LogRange;
import io.fencewire.protocol.wire.WireLimits;
import io.vertx.core.Completable;
import io.vertx.core.Context;
import io.vertx.core.Future;
import io.vertx.core.Promise;
import io.vertx.core.buffer.Buffer;
import io.vertx.core.eventbus.ReplyException;
import io.vertx.core.eventbus.ReplyFailure;
import java.io.IOException;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Queue;
import java.util.Set;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.ConcurrentLinkedQueue;
import java.util.concurrent.atomic.AtomicBoolean;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.concurrent.atomic.AtomicLong;
import java.util.function.Consumer;
import java.util.function.LongSupplier;
import org.jspecify.annotations.Nullable;

/**
 * Sends one application's messages to gossip. Messages that are published on a topic during a write
 * are batched, and share one signature, because every node has to verify each signature. May be
 * called from any thread.
 */
final class PublishClient {
  /** The limit of bytes in flight. A further message fails immediately. */
  static final long IN_FLIGHT_MAX = 32L * 1024 * 1024;

  /** The longest time that a message waits to be batched. */
  private static final long BATCH_MILLIS = 20;

  private static final long PAUSE_MILLIS = 2_000;

  private static final int OVERHEAD = 64;

  private final Context context;
  private final NodeBus bus;
  private final ServerDirectory servers;
  private final CopyClient copies;
  private final PublishRouter router;
  private final boolean prefersLocal;
  private final Set<Future<Published>> writing = ConcurrentHashMap.newKeySet();
  private final Queue<Runnable> submitted = new ConcurrentLinkedQueue<>();
  private final AtomicLong inFlight = new AtomicLong();
  private final AtomicInteger pauses = new AtomicInteger();
  private final AtomicBoolean isWaking = new AtomicBoolean();
  private volatile @Nullable CallerTask openTask;

  // The next batch of each topic that has a write in flight.
  private final Map<String, List<PendingMessage>> waiting = new HashMap<>();

  /** See {@link PublishRouter#send} for {@code prefersLocal}. */
  PublishClient(
      Context context,
      NodeBus bus,
      ServerDirectory servers,
      LongSupplier nanoTime,
      boolean prefersLocal) {
    this.context = context;
    this.bus = bus;
    this.servers = servers;
    this.copies = new CopyClient(context.owner(), bus, servers);
    this.router = new PublishRouter(bus, nanoTime);
    this.prefersLocal = prefersLocal;
  }

  /** A queued message, the copies that it needs, and the taker of its id. */
  private record PendingMessage(
      Bytes body,
      @Nullable AwaitCopies wanted,
      @Nullable Consumer<MessageId> onFile,
      @Nullable CallerTask caller,
      Completable<PublishResult> result) {
    String role() {
      return wanted == null ? "" : wanted.role();
    }
  }

  /** A task on another event loop. Its messages change threads together, and so do their results. */
  private record CallerTask(Thread thread, Context context) {}

  /** Publishes a message, and completes with its id and its copies. */
  Future<PublishResult> publish(
      String topic,
      Buffer body,
      @Nullable AwaitCopies wanted,
      @Nullable Consumer<MessageId> onFile) {
    CallerTask caller = caller();
    Future<PublishResult> result = reserve(
        topic, body, wanted, onFile, caller, message -> submitted.add(() -> add(topic, message)));
    if (caller == null) {
      wake();
    }
    return result;
  }

  /** Begins a sequence. Nothing of it is sent until it is submitted. */
  Sequence newSequence(String topic) {
    return new Sequence(topic);
  }

  /** Messages that go to gossip in one command, which publishes none after the first that it refuses. */
  final class Sequence {
    private final String topic;
    private final @Nullable CallerTask caller = caller();
    private final List<PendingMessage> messages = new ArrayList<>();

    private Sequence(String topic) {
      this.topic = topic;
    }

    /** Appends a message, unless the limit of bytes in flight is reached. */
    Future<PublishResult> add(Buffer body) {
      return reserve(topic, body, null, null, caller, messages::add);
    }

    int size() {
      return messages.size();
    }

    /** Sends it, behind the messages that wait for their batch. */
    void submit() {
      if (messages.isEmpty()) {
        return;
      }
      submitted.add(() -> {
        List<PendingMessage> earlier = waiting.getOrDefault(topic, List.of());
        if (!earlier.isEmpty()) {
          sendBatch(topic, earlier);
        }
        send(topic, messages, true);
      });
      if (caller == null) {
        wake();
      }
    }
  }

  /** The failure of a message that follows a refused one in its sequence. */
  static RuntimeException skipped(String topic) {
    return new NotPublishedException("a message on '" + topic
        + "' was not published, because an earlier one of the same publishAll was refused");
  }

  /** Counts a message as in flight, and gives it to the queue. At the limit it fails. */
  private Future<PublishResult> reserve(
      String topic,
      Buffer body,
      @Nullable AwaitCopies wanted,
      @Nullable Consumer<MessageId> onFile,
      @Nullable CallerTask caller,
      Consumer<PendingMessage> queue) {
    long size = (long) body.length() + OVERHEAD;
    if (inFlight.addAndGet(size) > IN_FLIGHT_MAX) {
      inFlight.addAndGet(-size);
      return Future.failedFuture(new PublishLimitException(
          "can't publish on '" + topic + "': the limit of " + IN_FLIGHT_MAX
              + " bytes in flight is reached; retry when earlier publishes have completed"));
    }
    Promise<PublishResult> result = Promise.promise();
    queue.accept(new PendingMessage(
        Bytes.wrap(body.getBytes()), wanted, onFile, caller, (published, problem) -> {
          inFlight.addAndGet(-size);
          result.complete(published, problem);
        }));
    return result.future();
  }

  /** The running task, if it is on another event loop than this client. Its end wakes the client. */
  private @Nullable CallerTask caller() {
    return Context.isOnEventLoopThread()
            && VertxInternals.inThread(context.owner().getOrCreateContext())
            && !VertxInternals.inThread(context)
        ? callerTask()
        : null;
  }

  private CallerTask callerTask() {
    CallerTask task = openTask;
    if (task == null || !task.thread.equals(Thread.currentThread())) {
      task = new CallerTask(Thread.currentThread(), context.owner().getOrCreateContext());
      openTask = task;
      bus.afterTurn(() -> {
        openTask = null;
        wake();
      });
    }
    return task;
  }

  /** Waits for the copies of all that was published, also if its future is still open. */
  Future<Integer> flush(AwaitCopies command) {
    Promise<Void> written = Promise.promise();
    submitted.add(() -> {
      waiting.forEach((topic, messages) -> {
        if (!messages.isEmpty()) {
          sendBatch(topic, messages);
        }
      });
      // A failed publish is reported to its own caller.
      Future.join(List.copyOf(writing)).onComplete(all -> written.complete());
    });
    wake();
    return written.future().compose(all -> copies.flush(command));
  }

  /** Holds back new messages during a registration. That may need a thread which awaits a publish, so it has a timeout. */
  <T> Future<T> pauseDuring(Future<T> registration) {
    pauses.incrementAndGet();
    FutureLoops.withTimeout(context, registration, PAUSE_MILLIS).onComplete(either -> {
      pauses.decrementAndGet();
      addSubmitted();
    });
    return registration;
  }

  private void wake() {
    if (!submitted.isEmpty() && !isWaking.getAndSet(true)) {
      context.runOnContext(turn -> {
        isWaking.set(false);
        addSubmitted();
      });
    }
  }

  private void addSubmitted() {
    while (!submitted.isEmpty() && pauses.get() == 0) {
      submitted.remove().run();
    }
  }

  private void add(String topic, PendingMessage message) {
    boolean first = !waiting.containsKey(topic);
    List<PendingMessage> messages = waiting.computeIfAbsent(topic, none -> new ArrayList<>());
    // The whole batch of a long message or a wrong role is refused, and that of a file would wait
    // for its content.
    boolean alone = message.body.size() > WireLimits.PRIVATE_BODY_MAX || message.onFile != null;
    if (!messages.isEmpty() && (alone || !messages.get(0).role().equals(message.role()))) {
      sendBatch(topic, messages);
    }
    messages.add(message);
    if (alone) {
      sendBatch(topic, messages);
    }
    if (first) {
      context.runOnContext(over -> next(topic, messages));
    }
  }

  /** Sends the queued messages. Those that arrive during the write form the next batch. */
  private void next(String topic, List<PendingMessage> messages) {
    if (messages.isEmpty()) {
      waiting.remove(topic);
    } else {
      FutureLoops.withTimeout(context, sendBatch(topic, messages), BATCH_MILLIS)
          .onComplete(written -> context.runOnContext(turn -> next(topic, messages)));
    }
  }

  private Future<Published> sendBatch(String topic, List<PendingMessage> waiting) {
    List<PendingMessage> messages = List.copyOf(waiting);
    waiting.clear();
    return send(topic, messages, false);
  }

  private Future<Published> send(String topic, List<PendingMessage> messages, boolean isSequence) {
    List<Bytes> bodies = new ArrayList<>(messages.size());
    List<PeerId> replicas = List.of();
    for (PendingMessage message : messages) {
      bodies.add(message.body);
      if (message.wanted != null && !message.wanted.replicas().isEmpty()) {
        replicas = message.wanted.replicas();
      }
    }
    Future<Published> written = sendToGossip(topic, bodies, replicas, messages.get(0), isSequence);
    writing.add(written);
    written.onComplete(end -> writing.remove(written));
    EventLoopBudget.within(context, written)
        .onSuccess(published -> complete(topic, messages, published, isSequence))
        .onFailure(problem -> messages.forEach(message -> message.result.fail(problem)));
    return written; // the next batch need not wait for the fsync
  }

  /** Waits for the local fsync and the copies concurrently. */
  private void complete(
      String topic, List<PendingMessage> messages, Published published, boolean isSequence) {
    Map<AwaitCopies, LogRange> spans = new LinkedHashMap<>();
    for (int i = 0; i < messages.size(); i++) {
      AwaitCopies wanted = messages.get(i).wanted;
      long number = published.numbers().get(i);
      if (wanted != null && number != 0) {
        spans.merge(
            wanted,
            new LogRange(published.log(), number, number),
            (first, last) -> new LogRange(first.log(), first.from(), last.to()));
      }
    }
    Consumer<MessageId> onFile = messages.get(0).onFile;
    if (onFile != null && published.numbers().get(0) != 0) {
      onFile.accept(new MessageId(published.log(), published.numbers().get(0)));
    }
    Map<AwaitCopies, Future<CopyResult>> results = new HashMap<>();
    spans.forEach((wanted, span) ->
        results.put(wanted, copies.await(published, span, wanted, onFile != null)));
    Future<Taken> fsync = awaitFsync(published);
    int firstRefused = isSequence ? published.numbers().indexOf(0L) : -1;
    (spans.isEmpty() ? onCallerThread(messages, fsync) : fsync).onComplete(stored -> {
      for (int i = 0; i < messages.size(); i++) {
        MessageId id = new MessageId(published.log(), published.numbers().get(i));
        Completable<PublishResult> result = messages.get(i).result;
        AwaitCopies wanted = messages.get(i).wanted;
        if (firstRefused >= 0 && i > firstRefused) {
          result.fail(skipped(topic));
        } else if (i >= messages.size() - published.timedOut()) {
          result.fail(
              !published.full().isEmpty()
                  ? new RetentionFullException(published.full())
                  : new NotPublishedException(
                      "publish on '" + topic + "' timed out after 5 s: " + timeoutCause()));
        } else if (id.number() == 0) {
          result.fail(refusal(published));
        } else if (stored.failed()) {
          result.fail(notStored(Objects.requireNonNull(published.keeper()), id, stored.cause()));
        } else if (wanted == null) {
          result.succeed(new PublishResult(id, 0));
        } else {
          Objects.requireNonNull(results.get(wanted))
              .compose(copied -> CopyClient.resultFor(id, wanted, copied))
              .onComplete(result);
        }
      }
    });
  }

  private static RuntimeException refusal(Published published) {
    String problem = published.problem();
    if (published.obstacle() == null) {
      return published.isDenied()
          ? new PermissionDeniedException(problem)
          : new MessageRefusedException(problem);
    }
    return switch (published.obstacle()) {
      case CLOSING -> new NodeClosingException(problem);
      case QUEUE_FULL -> new PublishQueueFullException(problem);
      case NOT_ENROLLED -> new NotEnrolledException(problem);
      case NO_VERDICT -> new NotPublishedException(problem);
    };
  }

  /** The same result on the event loop that has published all these, if there is one. */
  private static <T> Future<T> onCallerThread(List<PendingMessage> messages, Future<T> result) {
    CallerTask first = messages.get(0).caller;
    for (PendingMessage message : messages) {
      if (first == null || message.caller == null || !message.caller.thread.equals(first.thread)) {
        return result;
      }
    }
    Promise<T> passed = VertxInternals.promise(Objects.requireNonNull(first).context);
    result.onComplete(passed);
    return passed.future();
  }

  /** Waits for the fsync, if the node has a journal on disk. */
  private Future<Taken> awaitFsync(Published published) {
    long first =
        published.numbers().stream().filter(number -> number != 0).findFirst().orElse(0L);
    if (published.keeper() == null || first == 0) {
      return Future.succeededFuture();
    }
    return askKept(published.keeper(), new MessageId(published.log(), first));
  }

  private Future<Taken> askKept(RoleInstance keeper, MessageId first) {
    return bus.ask(keeper, new AskKept(first), ServerDirectory.ANSWER_MILLIS, Taken.class)
        .recover(problem -> Future.failedFuture(
            problem instanceof ReplyException reply && reply.failureType() == ReplyFailure.TIMEOUT
                ? new IOException("fsync timed out after 5 s", problem)
                : new IOException(problem.getMessage(), problem)));
  }

  private NotStoredException notStored(RoleInstance keeper, MessageId id, Throwable cause) {
    return new NotStoredException(
        id,
        cause,
        () -> bus.call(() -> askKept(keeper, id)
            .<Void>mapEmpty()
            .recover(problem -> Future.failedFuture(
                isRetried(problem)
                    ? notStored(keeper, id, problem)
                    : new IllegalStateException(
                        "message " + id
                            + " may never be stored, because the node no longer retries its write: "
                            + problem.getMessage(),
                        problem)))));
  }

  /** Whether the node that has failed to confirm an fsync still has the message in its write queue. */
  private static boolean isRetried(Throwable problem) {
    return problem.getCause() instanceof ReplyException reply
        && !NodeBus.isAbsence(reply)
        && reply.failureCode() != AskKept.DROPPED;
  }

  private Future<Published> sendToGossip(
      String topic,
      List<Bytes> bodies,
      List<PeerId> replicas,
      PendingMessage first,
      boolean isSequence) {
    // A file's reference belongs in the log beside its content.
    boolean isLocal = prefersLocal || first.onFile != null;
    return router
        .send(topic, bodies, replicas, first.role(), isSequence, isLocal)
        .recover(problem -> problem instanceof IllegalStateException // the router has explained it
            ? Future.failedFuture(problem)
            : explain(topic, problem));
  }

  private Future<Published> explain(String topic, Throwable failure) {
    return servers
        .<Published>answered(Role.GOSSIP, Future.failedFuture(failure))
        .recover(problem -> Future.failedFuture(
            problem.getCause() instanceof ReplyException reply
                    && reply.failureType() == ReplyFailure.TIMEOUT
                ? new IllegalStateException(
                    "publish on '" + topic + "' got no answer within 30 s: a JVM of the node or the"
                        + " topic's validator hangs. The message may have been published",
                    problem)
                : problem));
  }

  private String timeoutCause() {
    PolicyState policy = bus.policy();
    return policy != null && policy.current().policy() == null
        ? "no member of the private network has admitted this node yet"
        : "the peers can't keep up, the topic's validator does not answer, or a JVM of the node hangs";
  }
}
