package io.fencewire.api.subscription;

import io.fencewire.api.Codec;
import io.fencewire.api.Envelope;
import io.fencewire.api.Message;
import io.fencewire.api.MessageStream;
import io.fencewire.api.PermissionDeniedException;
import io.fencewire.api.client.ApiAccess;
import io.fencewire.api.client.DispatchQueue;
import io.fencewire.api.client.LogText;
import io.fencewire.api.client.MessageTracer;
import io.fencewire.api.client.ReadGuard;
import io.fencewire.api.client.UndeployHook;
import io.fencewire.bus.EventLoopBudget;
import io.fencewire.bus.NodeBus;
import io.fencewire.bus.RuntimeEnvironment;
import io.fencewire.bus.VertxInternals;
import io.fencewire.bus.message.CursorEvent;
import io.fencewire.bus.message.CursorEvent.BatchesMissed;
import io.fencewire.bus.message.CursorEvent.GapTopic;
import io.fencewire.bus.message.CursorEvent.PublishTime;
import io.fencewire.bus.message.CursorEvent.StartMoved;
import io.fencewire.bus.message.CursorEvent.StatusChanged;
import io.fencewire.bus.message.CursorOptions;
import io.fencewire.bus.message.Delivery;
import io.fencewire.bus.message.Delivery.Position;
import io.fencewire.bus.message.GossipCommand.Subscribe;
import io.fencewire.bus.message.OffsetArchive;
import io.fencewire.peer.Gap;
import io.fencewire.peer.LogId;
import io.fencewire.peer.MessageId;
import io.fencewire.peer.PeerId;
import io.fencewire.peer.SyncStatus;
import io.fencewire.policy.PolicyState;
import io.fencewire.protocol.wire.Batch;
import io.fencewire.protocol.wire.LogRange;
import io.fencewire.protocol.wire.TopicSelector;
import io.vertx.core.Context;
import io.vertx.core.Future;
import io.vertx.core.Handler;
import io.vertx.core.Vertx;
import io.vertx.core.buffer.Buffer;
import java.io.IOException;
import java.util.Collection;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.function.BiConsumer;
import java.util.function.BiPredicate;
import java.util.function.Consumer;
import java.util.function.LongSupplier;
import java.util.function.Predicate;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Implements a {@link MessageStream}, whose methods have the contracts. It queues what gossip delivers, and calls the
 * handlers on the context that created it. Readers, the bridge and JSON use it directly.
 */
public final class MessageSubscription<T> {
  private static final Logger LOG = LoggerFactory.getLogger(MessageStream.class);

  /** Queued after the last message of a replay's history. */
  private static final Object ALL = new Object();

  private final NodeBus bus;
  private final Context context;
  // The name of a TopicSelector.
  private final String topic;
  private final @Nullable SubscriptionStart from;
  private final Codec<T> codec;
  private final long id;
  private final long begun;
  private final SubscriptionClient feed;
  private final ExpiryReporter expiry;
  private final UndeployHook hook;

  private final DispatchQueue<Object> waiting;
  private final Consumer<Runnable> nextTask;
  private final DeliverySequencer sequencer;
  private final ResumeRecorder recorder;

  private @Nullable Handler<Message<T>> handler;
  private @Nullable Consumer<Message<BodySlice>> reader;
  private @Nullable BiConsumer<String, Gap> gapHandler;
  private String subject = "a stream";
  private @Nullable Handler<Void> endHandler;
  private @Nullable Handler<Throwable> exceptionHandler;
  private @Nullable Handler<Void> caughtUpHandler;
  private @Nullable Handler<SyncStatus> statusHandler;
  private volatile SyncStatus status = SubscriptionClient.ATTACHING;
  private Consumer<Position> startListener = start -> {};
  private Runnable syncListener = () -> {};
  private @Nullable Long credit;
  private BiConsumer<PeerId, Throwable> unreadable = (author, problem) -> {};
  private long demand = Long.MAX_VALUE;
  private long batch;
  private long publishedAt;
  private @Nullable LogRange gapBatches;
  private @Nullable Batch source;
  private @Nullable PolicyState policy;
  private volatile boolean over;
  private boolean hasCaughtUp;

  /**
   * Starts a subscription or a replay.
   *
   * @param from null for live messages only
   */
  public MessageSubscription(
      Vertx vertx, NodeBus bus, String topic, @Nullable SubscriptionStart from, Codec<T> codec) {
    this(vertx, bus, topic, from, codec, null);
  }

  /** The same for an application, which may resume it by a message id. */
  MessageSubscription(
      Vertx vertx,
      NodeBus bus,
      String topic,
      @Nullable SubscriptionStart from,
      Codec<T> codec,
      @Nullable ResumeCache resumes) {
    this(
        vertx,
        bus,
        topic,
        from,
        codec,
        resumes,
        RuntimeEnvironment.of(vertx).random().nextLong(),
        RuntimeEnvironment.of(vertx).nanoTime());
  }

  public MessageSubscription(
      Vertx vertx,
      NodeBus bus,
      String topic,
      @Nullable SubscriptionStart from,
      Codec<T> codec,
      @Nullable ResumeCache resumes,
      long id,
      LongSupplier nanoTime) {
    this.id = id;
    this.begun = nanoTime.getAsLong();
    this.bus = bus;
    this.context = vertx.getOrCreateContext();
    this.topic = topic;
    this.from = from;
    this.codec = codec;
    this.feed =
        new SubscriptionClient(bus, context, id, this::subscribeCommand, this::take, nanoTime);
    this.expiry = new ExpiryReporter(
        bus.addresses().node(), RuntimeEnvironment.of(vertx)::elapsedNanos, feed::countExpired);
    this.nextTask = task -> bus.run(context, task);
    // A slow handler must not keep the node from its sockets. A reader checks before each call
    // itself.

    this.waiting = new DispatchQueue<>(
        () -> (handler != null || reader != null) && demand > 0 && !over,
        this::dispatch,
        handled -> (reader == null || handled % 64 == 0) && EventLoopBudget.isSpent(context),
        rest -> EventLoopBudget.run(context, rest),
        feed::grantCredit);
    this.sequencer = new DeliverySequencer(topic, from, feed, waiting);
    this.recorder = new ResumeRecorder(topic, from, resumes, sequencer, this::isVoid);
    this.hook = new UndeployHook(context, () -> {
      over = true;
      feed.abandon();
      return Future.succeededFuture();
    });
    recorder.restore();
    hook.add();
    feed.onDetach(() -> setStatus(SubscriptionClient.detached(status)));
    feed.setGuard(new ReadGuard(bus, topic), this::reportDenial);
    feed.begin();
  }

  // From the node.

  private Subscribe subscribeCommand(long attempt) {
    List<Position> offsets = sequencer.beginAttempt();
    if (from == null) {
      return Subscribe.live(id, attempt, bus.jvm(), topic, offsets, begun, credit);
    }
    CursorOptions start = sequencer.cursor();
    return Subscribe.replay(
        id, attempt, bus.jvm(), topic, offsets, from.last(), from.after(), start, begun, credit);
  }

  private void take(List<Delivery.Part> parts) {
    policy = bus.policy();
    for (Delivery.Part part : parts) {
      if (!over && !feed.isDiscarding()) {
        take(part);
      }
    }
    waiting.drain();
  }

  private void take(Delivery.Part part) {
    if (part.gap() != null) {
      sequencer.take(
          part.gap(), part.event() instanceof BatchesMissed missed ? missed.batches() : null);
    }
    if (part.batch() != null) {
      sequencer.take(
          part.batch(),
          part.event() instanceof PublishTime published ? published.time() : Long.MAX_VALUE,
          feed.publishedAt(part),
          policy != null);
    }
    if (part.event() instanceof StartMoved moved) {
      sequencer.moveStart(moved.start());
      startListener.accept(moved.start());
    } else if (part.event() instanceof StatusChanged changed) {
      setStatus(changed.status());
    } else if (part.event() instanceof GapTopic named) {
      sequencer.setGapTopic(named.topic());
    } else if (part.event() instanceof CursorEvent.UplinkDenied denied) {
      reportDenial(ApiAccess.get().permissionDenied(denied.cause()));
    }
    // Without a handler, the node's own log line and counter report an error.
    if (part.error() != null && exceptionHandler != null) {
      VertxInternals.dispatch(
          context,
          new IOException("stored messages of '" + TopicSelector.text(topic)
              + "' could not be read: " + part.error()),
          exceptionHandler);
    }
    if (part.kind() == Delivery.Part.Kind.CAUGHT_UP) {
      sequencer.caughtUp();
      waiting.add(ALL);
    }
  }

  private void reportDenial(PermissionDeniedException problem) {
    if (exceptionHandler != null) {
      VertxInternals.dispatch(context, problem, exceptionHandler);
    } else if (context.exceptionHandler() != null || context.owner().exceptionHandler() != null) {
      VertxInternals.reportException(context, problem);
    } else {
      LOG.warn(
          "{}: {} of '{}' waits for the right to read: {}",
          bus.addresses().node(),
          subject,
          TopicSelector.text(topic),
          problem.getMessage());
    }
  }

  private void setStatus(SyncStatus next) {
    if (!next.equals(status) && !over) {
      status = next;
      if (next.state() == SyncStatus.State.IN_SYNC) {
        syncListener.run();
      }
      if (statusHandler != null) {
        VertxInternals.dispatch(context, next, statusHandler);
      }
    }
  }

  // Towards the application.

  /** Skips old messages, and reports how far; to be called before it begins. */
  public void startAt(CursorOptions start, Consumer<Position> listener, Runnable inSync) {
    syncListener = inSync;
    sequencer.setCursor(start);
    startListener = listener;
  }

  /** A reader's offsets in finished runs, when it began. */
  public OffsetArchive archive() {
    return sequencer.archive();
  }

  /** Limits the bytes that are queued while it is paused. Must be called before the stream starts. */
  public void setCredit(long bytes) {
    credit = bytes;
    feed.reportAfter(bytes / 4);
  }

  /** Sets the offsets to resume from. Must be called before the stream starts. */
  public void goTo(Collection<Position> offsets) {
    sequencer.goTo(offsets);
  }

  /** Rewinds these logs. Their queued messages are dropped, because they will be redelivered. */
  public void readAgain(Map<LogId, Position> from) {
    sequencer.rewind(from);
    feed.resubscribe();
  }

  /** For some logs by topic and id, the offset of its first queued message or gap. */
  public Map<LogId, Position> waiting(BiPredicate<String, LogId> isWanted) {
    return sequencer.waiting(isWanted);
  }

  /** The batch number of the message or gap that is being delivered. */
  public long batch() {
    return batch;
  }

  /** When the message that is being delivered was published, on the monotonic clock. */
  public long publishedAt() {
    return publishedAt;
  }

  /** See {@link ExpiryReporter#setDelegate}. Must be called before the stream starts. */
  public MessageSubscription<T> delegateExpiry(@Nullable Consumer<Predicate<Envelope<?>>> taker) {
    expiry.setDelegate(taker);
    return this;
  }

  public ExpiryReporter expiry() {
    return expiry;
  }

  /** The batch of the message that is being delivered, if a policy may make that void. */
  public @Nullable Batch source() {
    return source;
  }

  /** Whether a policy has made this batch void since the node delivered it. */
  public boolean isVoid(@Nullable Batch delivered) {
    return delivered != null && policy != null && policy.current().isVoid(delivered);
  }

  /** The batches of the gap that is being delivered, if they are known. */
  public @Nullable LogRange gapBatches() {
    return gapBatches;
  }

  private void dispatch(Object next) {
    recorder.record(next);
    if (next == ALL) {
      catchUp();
    } else if (next instanceof QueuedMessage message && isVoid(message.source())) {
      // Not skipped: a valid batch may have its number, and a later policy may permit it.
      LogId log = message.name().log();
      readAgain(Map.of(log, new Position(log, message.batch(), message.name().number())));
    } else if (next instanceof QueuedMessage message) {
      deliver(message);
    } else if (next instanceof QueuedGap lost && gapHandler != null) {
      batch = lost.batch();
      gapBatches = lost.batches();
      report(lost.topic(), lost.gap(), gapHandler);
    } else if (next instanceof QueuedGap lost) {
      LOG.warn(
          "{}: a stream of '{}' has no gapHandler, and has missed {}",
          bus.addresses().node(),
          LogText.printable(lost.topic()),
          lost.gap());
    }
  }

  private void catchUp() {
    if (!hasCaughtUp) {
      hasCaughtUp = true;
      if (caughtUpHandler != null) {
        VertxInternals.dispatch(context, null, caughtUpHandler);
      }
    }
  }

  /** Decodes only on delivery, so that a queued message takes no more memory than its bytes. */
  private void deliver(QueuedMessage next) {
    feed.took(next.bytes());
    Batch from = next.source();
    if (policy != null && from != null && (source == null || !source.log().equals(from.log()))) {
      policy.addAuthor(from.log().author(), from.issuer());
    }
    batch = next.batch();
    source = from;
    publishedAt = next.publishedAt();
    if (reader != null) {
      reader.accept(new Message<>(next.name(), next.topic(), next.time(), next.body()));
      return;
    }

    Handler<Message<T>> taker = Objects.requireNonNull(handler);
    Buffer bytes = next.body().toBuffer();
    if (expiry.isExpired(bytes, publishedAt)) {
      VertxInternals.dispatch(
          context, new Message<>(next.name(), next.topic(), next.time(), bytes), expiry::report);
      return;
    }
    T body;
    try {
      body = codec.decode(bytes);
    } catch (Throwable problem) { // in Kotlin it may be any
      reportUndecodable(next.topic(), next.name(), problem);
      return;
    }
    expiry.markAge(body, publishedAt);
    demand -= demand == Long.MAX_VALUE ? 0 : 1;
    // If the handler throws, that is logged, and delivery continues.
    Message<T> message = new Message<>(next.name(), next.topic(), next.time(), body);
    MessageTracer.deliver(context, topic, message, bytes, taker);
  }

  private void report(String gapTopic, Gap gap, BiConsumer<String, Gap> taker) {
    VertxInternals.dispatch(context, gap, same -> taker.accept(gapTopic, gap));
  }

  private void reportUndecodable(String gapTopic, MessageId name, Throwable problem) {
    if (gapHandler != null) {
      long number = name.number();
      report(gapTopic, new Gap(name.log(), number, number, Gap.Reason.UNREADABLE), gapHandler);
    } else {
      unreadable.accept(name.log().author(), problem);
    }
  }

  /** Takes the place of a handler. A reader decodes, traces and checks the time to live at each attempt. */
  public void setReader(Consumer<Message<BodySlice>> taker) {
    inTurn(() -> reader = taker);
  }

  /** Names the durable reader that this subscription feeds, for the log. */
  public MessageSubscription<T> ofReader(String name) {
    return inTurn(() -> subject = "reader '" + name + "'");
  }

  /** Sets the listener for undecodable messages, used if there is no {@link #gapHandler}. */
  public MessageSubscription<T> whenUnreadable(BiConsumer<PeerId, Throwable> listener) {
    return inTurn(() -> unreadable = listener);
  }

  public MessageSubscription<T> handler(@Nullable Handler<Message<T>> taker) {
    return inTurn(() -> handler = taker);
  }

  public MessageSubscription<T> gapHandler(@Nullable Handler<Gap> taker) {
    return topicGapHandler(taker == null ? null : (gapTopic, gap) -> taker.handle(gap));
  }

  public MessageSubscription<T> topicGapHandler(@Nullable BiConsumer<String, Gap> taker) {
    return inTurn(() -> gapHandler = taker);
  }

  public MessageSubscription<T> expiredHandler(@Nullable Handler<Message<Envelope<Buffer>>> taker) {
    expiry.setHandler(taker);
    return this;
  }

  public MessageSubscription<T> caughtUpHandler(@Nullable Handler<Void> taker) {
    return inTurn(() -> {
      caughtUpHandler = taker;
      if (hasCaughtUp && taker != null) {
        VertxInternals.dispatch(context, null, taker);
      }
    });
  }

  public SyncStatus status() {
    requireReplay();
    return status;
  }

  public MessageSubscription<T> statusHandler(@Nullable Handler<SyncStatus> taker) {
    requireReplay();
    bus.run(context, () -> {
      statusHandler = over ? null : taker;
      if (statusHandler != null) {
        VertxInternals.dispatch(context, status, statusHandler);
      }
    });
    return this;
  }

  private void requireReplay() {
    if (from == null) {
      throw new IllegalStateException(
          "a live subscription has no sync status; use replay, or PeerNetwork.syncStatus");
    }
  }

  public MessageSubscription<T> exceptionHandler(@Nullable Handler<Throwable> taker) {
    return inTurn(() -> {
      PermissionDeniedException missed = exceptionHandler == null ? feed.denial() : null;
      exceptionHandler = taker;
      if (missed != null && taker != null) {
        reportDenial(missed);
      }
    });
  }

  public MessageSubscription<T> endHandler(@Nullable Handler<Void> taker) {
    return inTurn(() -> endHandler = taker);
  }

  public MessageSubscription<T> pause() {
    return inTurn(() -> demand = 0);
  }

  public MessageSubscription<T> resume() {
    return fetch(Long.MAX_VALUE);
  }

  public MessageSubscription<T> fetch(long amount) {
    if (amount < 0) {
      throw new IllegalArgumentException("fetch amount must be 0 or more, not " + amount);
    }
    return inTurn(() -> demand = demand + amount < 0 ? Long.MAX_VALUE : demand + amount);
  }

  public Future<Void> cancel() {
    hook.remove();
    inTurn(() -> {
      if (!over) {
        recorder.save();
      }
      recorder.clear();
      over = true;
      waiting.clear();
      feed.end();
      if (endHandler != null) {
        VertxInternals.dispatch(context, null, endHandler);
      }
      handler = null; // a stream that is kept does not keep these
      reader = null;
      gapHandler = null;
      expiry.setHandler(null);
      caughtUpHandler = null;
      statusHandler = null;
      endHandler = null;
      exceptionHandler = null;
    });
    return bus.toCaller(feed.stop());
  }

  /**
   * Runs immediately on the stream's thread, so that a handler can pause the stream. Contexts can't
   * be compared: each event-bus delivery has its own.
   */
  private MessageSubscription<T> inTurn(Runnable change) {
    if (VertxInternals.inThread(context)) {
      change.run();
      waiting.schedule(nextTask); // the caller may not be ready for a message yet
    } else {
      bus.run(context, () -> {
        change.run();
        waiting.drain();
      });
    }
    return this;
  }
}
