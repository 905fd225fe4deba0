package io.fencewire.api;

import io.fencewire.api.client.ArgumentCheck;
import io.fencewire.api.client.UndeployHook;
import io.fencewire.bus.NodeBus;
import io.fencewire.bus.RuntimeEnvironment;
import io.fencewire.bus.SingleTimer;
import io.fencewire.bus.StreamBridge;
import io.fencewire.bus.VertxInternals;
import io.fencewire.bus.message.DirectMessage;
import io.fencewire.bus.message.DirectMessage.Ended;
import io.fencewire.bus.message.DirectMessage.Said;
import io.fencewire.bus.message.ServerAnswer.Opened;
import io.fencewire.bus.message.ServerCommand.Say;
import io.fencewire.peer.ConnectionToken;
import io.fencewire.peer.Failure;
import io.fencewire.peer.PeerId;
import io.fencewire.protocol.wire.Bytes;
import io.fencewire.protocol.wire.StreamCredit;
import io.fencewire.protocol.wire.StreamData;
import io.fencewire.protocol.wire.StreamReset;
import io.fencewire.protocol.wire.StreamWindow;
import io.fencewire.protocol.wire.TopicMessage;
import io.fencewire.protocol.wire.WireMessage;
import io.netty.buffer.Unpooled;
import io.vertx.core.Context;
import io.vertx.core.Future;
import io.vertx.core.Handler;
import io.vertx.core.Promise;
import io.vertx.core.Vertx;
import io.vertx.core.buffer.Buffer;
import io.vertx.core.eventbus.MessageConsumer;
import io.vertx.core.streams.ReadStream;
import io.vertx.core.streams.WriteStream;
import java.util.ArrayDeque;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.atomic.AtomicLong;
import java.util.function.LongSupplier;
import org.jspecify.annotations.Nullable;

/**
 * A bidirectional byte stream to a peer. It closes when both ends have called {@link #end}, when
 * one calls {@link #reset}, or when the connection closes. Pausing it applies backpressure to its
 * sender, and affects no other stream. All handlers run on the context that created it.
 *
 * <p>This copies a {@code ReadStream} on one node to a {@code WriteStream} on another. Each end resets the stream
 * after a failure, so that the other does not wait, or take a part for the whole:
 *
 * <pre>{@code
 * // on the receiver:
 * network.onStream("logs", stream -> {
 *   stream.end(); // this end sends nothing
 *   stream.pipeTo(target).onFailure(problem -> stream.reset(1));
 * });
 * // on the sender:
 * network.openStream(peer, "logs")
 *     .compose(stream -> source.pipe().endOnFailure(false).to(stream).onFailure(problem -> stream.reset(1)))
 *     .onFailure(problem -> log("not sent: " + problem));
 * }</pre>
 */
public final class PeerStream implements ReadStream<Buffer>, WriteStream<Buffer> {
  /** The memory that all stream windows may grow by, in bytes: a sixteenth of the heap. */
  static final AtomicLong SPARE = new AtomicLong(Runtime.getRuntime().maxMemory() / 16);

  private static final long OPEN_MILLIS = 10_000;

  /** Chunks up to this size share a buffer. */
  private static final int SMALL = 1_024;

  private final NodeBus bus;
  private final Context context;
  private final LongSupplier nanoTime;
  private final AtomicLong spare;
  private final PeerId peer;
  private final String topic;
  private final long number;
  private final MessageConsumer<DirectMessage> consumer;
  private final UndeployHook undeployHook;
  private final Promise<PeerStream> opening = Promise.promise();
  private final List<WireMessage> outbox = new ArrayList<>();
  private @Nullable ConnectionToken token;
  private long stream;
  private long link; // to the JVM of its connection; 0 if that is this one
  private @Nullable PeerException over;
  private final SingleTimer openTimer;
  private boolean answered;
  private boolean forgotten;
  private volatile boolean isUndeployed;
  private @Nullable Handler<Throwable> exceptionHandler;

  // From the peer.
  private final ArrayDeque<Buffer> arrived = new ArrayDeque<>();
  private Buffer small = Buffer.buffer();
  private @Nullable Handler<Buffer> handler;
  private @Nullable Handler<Void> endHandler;
  private long demand = Long.MAX_VALUE;
  private final StreamWindow window = new StreamWindow();
  private long taken;
  private boolean lastArrived;
  private boolean lastTaken;
  private boolean draining;
  private boolean isDrainScheduled;

  // To the peer.
  private final ArrayDeque<Writing> writing = new ArrayDeque<>();
  private final Promise<Void> received = Promise.promise();
  private @Nullable Handler<Void> drainHandler;
  private int queueMax = StreamWindow.SIZE;
  private final AtomicLong waiting = new AtomicLong(); // counts at once, whatever thread writes
  private boolean drainAwaited;
  private long sent;
  private long allowed;
  private boolean ending;
  private boolean lastSent;

  PeerStream(
      Vertx vertx,
      NodeBus bus,
      PeerId peer,
      String topic,
      LongSupplier nanoTime,
      AtomicLong spare) {
    this.openTimer = new SingleTimer(vertx);
    this.bus = bus;
    this.nanoTime = nanoTime;
    this.number = RuntimeEnvironment.of(vertx).random().nextLong() & Long.MAX_VALUE;
    this.spare = spare;
    this.context = vertx.getOrCreateContext();
    this.peer = peer;
    this.topic = topic;
    // One task per message: on a virtual thread a handler may block, and credit must still arrive.
    this.consumer = bus.listen(
        bus.addresses().stream(number),
        DirectMessage.class,
        message -> context.runOnContext(turn -> receive(message.body())));
    consumer.endHandler(gone -> undeployed());
    this.undeployHook = new UndeployHook(context, this::resetBeforePoolEnds);
    if (context.isWorkerContext()) {
      undeployHook.add();
    }
  }

  /** A verticle's own worker pool may end before the consumer's end handler has run. */
  private Future<Void> resetBeforePoolEnds() {
    return Future.future(reset -> context.runOnContext(turn -> {
      undeployed();
      reset.complete();
    }));
  }

  private void undeployed() {
    isUndeployed = true;
    end(Failure.REFUSED, label() + " was reset: its verticle was undeployed", 0);
  }

  /** A write that waits for credit. */
  private static final class Writing {
    private final Buffer bytes;
    private final Promise<Void> written = Promise.promise();
    private int from;

    private Writing(Buffer bytes) {
      this.bytes = bytes;
    }
  }

  /** The identity of the other end. */
  public PeerId peer() {
    return peer;
  }

  /** The topic that the stream was opened on. */
  public String topic() {
    return topic;
  }

  // Opening.

  /** The number of the address at which this end listens. */
  long number() {
    return number;
  }

  Future<Void> listen() {
    return consumer.completion();
  }

  /** The server has opened the stream. Completes when the peer has accepted it. */
  Future<PeerStream> opened(Opened answer, long bridged) {
    if (answer.failure() != null || answer.token() == null) {
      Failure failure = answer.failure() == null ? Failure.NOT_CONNECTED : answer.failure();
      return Future.failedFuture(new PeerException(
          failure,
          failure == Failure.BUSY
              ? "can't open " + label()
                  + ": too many are being opened, or this node is stopping; retry later"
              : "can't open " + label()));
    }
    ConnectionToken connection = answer.token();
    inTurn(() -> {
      token = connection;
      stream = answer.stream();
      link = bridged;
      if (forgotten) {
        releaseLink();
      }
      if (isUndeployed) {
        undeployed(); // there was no connection to reset it on
      }
      endUnlessAnswered("opening");
    });
    return opening.future();
  }

  /** Accepts a stream that the peer has opened. */
  void accept(ConnectionToken connection, long id, long bridged) {
    inTurn(() -> {
      link = bridged;
      if (forgotten) {
        releaseLink();
      }
      token = connection;
      stream = id;
      opening.tryComplete(this); // unless it is over already
      endUnlessAnswered("accepting");
    });
  }

  /** Starts the open timeout. The peer grants credit as soon as it knows that this end exists. */
  private void endUnlessAnswered(String operation) {
    if (!answered && !forgotten) {
      openTimer.arm(
          OPEN_MILLIS,
          () -> inTurn(() -> {
            if (!answered) {
              end(
                  Failure.TIMEOUT,
                  operation + " " + label() + " timed out after " + OPEN_MILLIS + " ms",
                  0);
            }
          }));
    }
  }

  private void answered() {
    if (!answered) {
      answered = true;
      openTimer.disarm(); // it would keep us until it fires
    }
  }

  /** Releases a stream that was never opened. No server may know of it. */
  void giveUp() {
    inTurn(this::forget);
  }

  /** Releases the node's resources of a closed stream. The application may keep the object. */
  private void forget() {
    if (!forgotten) {
      forgotten = true;
      answered();
      consumer.unregister();
      undeployHook.remove();
      spare.addAndGet(window.grown());
      handler = null;
      exceptionHandler = null;
      drainHandler = null;
      releaseLink();
    }
  }

  private void releaseLink() {
    if (link != 0) {
      StreamBridge.of(context.owner()).close(link, "its application has closed it");
    }
  }

  private boolean takeMemory(long more) {
    return spare.getAndUpdate(left -> left < more ? left : left - more) >= more;
  }

  // Messages from the peer.

  private void receive(DirectMessage message) {
    if (forgotten) {
      return; // it was in flight when this end closed
    }
    if (message instanceof Ended ended) {
      fail(new PeerException(Failure.PEER_GONE, label() + " lost its connection: " + ended.why()));
    } else if (message instanceof Said said) {
      receive(said.message());
    }
    drain();
  }

  private void receive(WireMessage message) {
    if (message instanceof StreamData data) {
      if (data.body().size() > 0) {
        arrived(data.body());
        window.arrived(data.body().size(), nanoTime.getAsLong());
      }
      lastArrived |= data.last();
    } else if (message instanceof StreamCredit credit) {
      answered();
      allowed = window.allowed(credit, this::takeMemory);
      stream = credit.id(); // the peer may be quicker than the server's answer that names it
      if (opening.tryComplete(this)) {
        send(new StreamCredit(stream, 0, StreamWindow.SIZE)); // this end can receive now
      }
      if (lastSent && credit.taken() > sent) {
        received.tryComplete(); // the end counts as one byte
      }
    } else if (message instanceof StreamReset reset) {
      fail(new PeerException(reset.failure(), why(reset.failure()), reset.code()));
    }
  }

  /** Small chunks share a buffer: separate buffers would take much more than their size. */
  @SuppressWarnings("ReferenceEquality") // only the same instance counts
  private void arrived(Bytes piece) {
    if (piece.size() > SMALL) {
      arrived.add(VertxInternals.buffer(Unpooled.wrappedBuffer(piece.unwrap())));
      return;
    }
    if (small.length() >= StreamData.BODY_MAX || arrived.peekLast() != small) {
      small = Buffer.buffer();
      arrived.add(small);
    }
    small.setBytes(small.length(), piece.toRead());
  }

  private String label() {
    return "stream '" + TopicMessage.printable(topic) + "' with peer " + peer.brief();
  }

  private String why(Failure failure) {
    return switch (failure) {
      case NO_HANDLER ->
        peer.brief() + " has no stream handler for '" + TopicMessage.printable(topic) + "'";
      case BUSY ->
        "too many streams with " + peer.brief()
            + " are open; a stream closes when both ends have ended it, or one has reset it";
      default -> label() + " was refused or reset by the peer";
    };
  }

  /** Closes the stream immediately, and fails everything that is pending. */
  private void fail(PeerException why) {
    if (over != null || isDone()) {
      return;
    }
    over = why;
    boolean wasOpen = !opening.tryFail(why);
    List<Writing> lost = List.copyOf(writing);
    writing.clear();
    lost.forEach(one -> waiting.addAndGet(one.from - one.bytes.length()));
    lost.forEach(one -> one.written.tryFail(why));
    arrived.clear();
    received.tryFail(why);
    Handler<Throwable> told = exceptionHandler;
    Handler<Void> awaiting = drainHandler;
    endHandler = null; // there is no end any more
    forget();
    if (wasOpen) {
      call(told, why);
    }
    call(awaiting, null); // a pipe that waits for it would never end
  }

  /** If a handler throws, that is reported to its context, and the stream continues. */
  private <T> void call(@Nullable Handler<T> called, @Nullable T event) {
    if (called != null) {
      VertxInternals.dispatch(context, event, called);
    }
  }

  private boolean isDone() {
    return lastTaken && received.future().isComplete();
  }

  // Reading.

  /** Delivers and sends what it can. A handler that is called here may wait for its own write. */
  private void drain() {
    if (!draining && over == null) {
      draining = true;
      deliver();
      draining = false;
      grantCredit();
    }
    push();
    if (isDone()) {
      forget();
    }
  }

  /** Delivers received data, up to the demand. */
  private void deliver() {
    while (!arrived.isEmpty() && handler != null && demand > 0 && over == null) {
      Buffer next = arrived.remove();
      demand -= demand == Long.MAX_VALUE ? 0 : 1;
      taken += next.length();
      call(handler, next);
    }
    boolean isOpen = opening.future().isComplete(); // the peer may end its direction before that
    if (lastArrived && arrived.isEmpty() && demand > 0 && over == null && isOpen) {
      lastTaken = true;
      Handler<Void> told = endHandler;
      endHandler = null; // a handler that is set later is called then
      call(told, null);
    }
  }

  private void grantCredit() {
    StreamCredit credit = over != null
        ? null
        : window.taken(
            stream, taken + (lastTaken ? 1 : 0), lastTaken, nanoTime.getAsLong(), this::takeMemory);
    if (credit != null) {
      send(credit);
    }
  }

  @Override
  public PeerStream handler(@Nullable Handler<Buffer> taker) {
    return inTurn(() -> handler = taker);
  }

  @Override
  public PeerStream endHandler(@Nullable Handler<Void> taker) {
    return inTurn(() -> endHandler = taker);
  }

  /** Sets the handler that gets a {@link PeerException} if the stream closes abnormally. */
  @Override
  public PeerStream exceptionHandler(@Nullable Handler<Throwable> taker) {
    return inTurn(() -> {
      if (over == null) {
        exceptionHandler = taker;
      } else {
        call(taker, over); // the handler may be set late, such as after opening a file
      }
    });
  }

  @Override
  public PeerStream pause() {
    return inTurn(() -> demand = 0);
  }

  @Override
  public PeerStream resume() {
    return fetch(Long.MAX_VALUE);
  }

  @Override
  public PeerStream fetch(long amount) {
    if (amount < 0) {
      throw new IllegalArgumentException("fetch amount must be 0 or more, not " + amount);
    }
    return inTurn(() -> demand = demand + amount < 0 ? Long.MAX_VALUE : demand + amount);
  }

  // Writing.

  /** Writes bytes. Completes when they fit the peer's flow-control window, and go to the node. */
  @Override
  public Future<Void> write(Buffer data) {
    return bus.call(() -> {
      Writing one = new Writing(ArgumentCheck.given(data, "data"));
      waiting.addAndGet(data.length());
      inTurn(() -> {
        if (over != null || ending) {
          waiting.addAndGet(-data.length());
          one.written.fail(
              over != null
                  ? over
                  : new IllegalStateException("can't write to " + label() + " after end()"));
        } else {
          writing.add(one);
        }
      });
      return one.written.future();
    });
  }

  /**
   * Ends this direction (half-close). Completes when the peer's application has read every byte.
   */
  @Override
  public Future<Void> end() {
    return bus.call(() -> {
      inTurn(() -> ending = true);
      return received.future();
    });
  }

  /**
   * Aborts both directions immediately. Data in flight is lost.
   *
   * @param code what the peer's {@link PeerException#code()} will be, 0 to 4,294,967,295
   */
  public Future<Void> reset(long code) {
    return bus.call(() -> {
      if (code < 0 || code > 0xffff_ffffL) {
        throw new IllegalArgumentException("reset code must be 0 to 4294967295, not " + code);
      }
      inTurn(() -> end(Failure.REFUSED, label() + " was reset locally", code));
      return Future.succeededFuture();
    });
  }

  private void end(Failure failure, String why, long code) {
    if (over == null && token != null && !isDone()) {
      send(new StreamReset(stream, Failure.REFUSED, code));
      push();
      fail(new PeerException(failure, why, code));
    }
  }

  @Override
  public PeerStream setWriteQueueMaxSize(int bytes) {
    return inTurn(() -> queueMax = bytes);
  }

  @Override
  public boolean writeQueueFull() {
    return waiting.get() >= queueMax;
  }

  @Override
  public PeerStream drainHandler(@Nullable Handler<Void> taker) {
    return inTurn(() -> {
      drainHandler = taker;
      drainAwaited = true; // the queue may have capacity already
    });
  }

  /** Sends as much as the peer's window allows. */
  private void push() {
    drainAwaited |= writeQueueFull();
    while (!writing.isEmpty() && (sent < allowed || writing.peek().bytes.length() == 0)) {
      Writing next = writing.peek();
      int to = (int)
          Math.min(next.bytes.length(), next.from + Math.min(allowed - sent, StreamData.BODY_MAX));
      if (to > next.from) {
        Bytes piece = Bytes.wrap(next.bytes.getBytes(next.from, to));
        send(new StreamData(stream, false, piece));
        sent += piece.size();
        waiting.addAndGet(-piece.size());
        next.from = to;
      }
      if (next.from == next.bytes.length()) {
        writing.remove();
        next.written.complete();
      }
    }
    if (ending && writing.isEmpty() && !lastSent && over == null) {
      lastSent = true;
      send(new StreamData(stream, true, Bytes.EMPTY));
    }
    if (!outbox.isEmpty() && token != null) {
      if (link != 0) {
        StreamBridge.of(context.owner()).send(link, token, List.copyOf(outbox));
      } else {
        bus.tellHere(bus.addresses().server(token.serverId()), new Say(token, List.copyOf(outbox)));
      }
      outbox.clear();
    }
    if (drainAwaited && waiting.get() <= queueMax / 2) {
      drainAwaited = false;
      call(drainHandler, null);
    }
  }

  private void send(WireMessage message) {
    outbox.add(message);
  }

  /**
   * Runs immediately on the stream's thread. Contexts can't be compared: each event-bus delivery
   * has its own. A deferred pause could run after the resume that follows it.
   */
  private PeerStream inTurn(Runnable change) {
    if (VertxInternals.inThread(context)) {
      change.run();
      push();
      scheduleDrain();
    } else {
      bus.run(context, () -> {
        change.run();
        drain();
      });
    }
    return this;
  }

  /** Never delivers inside the caller's call: a parser that resumes us would drop the bytes. */
  private void scheduleDrain() {
    if (!isDrainScheduled && (!arrived.isEmpty() || lastArrived)) {
      isDrainScheduled = true;
      bus.run(context, () -> {
        isDrainScheduled = false;
        drain();
      });
    }
  }
}
