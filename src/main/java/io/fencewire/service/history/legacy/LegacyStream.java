package io.fencewire.service.history.legacy;

import io.fencewire.api.PeerStream;
import io.fencewire.bus.SingleTimer;
import io.fencewire.protocol.wire.Bytes;
import io.fencewire.protocol.wire.WireException;
import io.fencewire.service.history.store.SyncException;
import io.vertx.core.Future;
import io.vertx.core.Promise;
import io.vertx.core.Vertx;
import io.vertx.core.buffer.Buffer;
import java.util.ArrayDeque;
import java.util.List;
import java.util.Queue;
import java.util.function.IntPredicate;
import org.jspecify.annotations.Nullable;

/** Reads and writes the frames of {@link LegacyCodec}, with backpressure and timeouts. */
final class LegacyStream {
  private static final long TIMEOUT_MILLIS = 60_000;

  private final Vertx vertx;
  private final PeerStream stream;
  private final IntPredicate admits;
  private final LegacyCodec.FrameSplitter splitter = new LegacyCodec.FrameSplitter();
  private final Queue<Bytes> frames = new ArrayDeque<>();
  private @Nullable Promise<Bytes> reader;
  private @Nullable Throwable failure;
  private final SingleTimer timer;

  /** The predicate gets the size of each chunk that arrives. If it refuses, reading fails. */
  LegacyStream(Vertx vertx, PeerStream stream, IntPredicate admits) {
    this.vertx = vertx;
    this.timer = new SingleTimer(vertx);
    this.stream = stream;
    this.admits = admits;
    stream
        .pause()
        .handler(this::received)
        .exceptionHandler(this::fail)
        .endHandler(end -> fail(SyncException.temporary("the history stream ended early")));
  }

  /** The next frame. */
  Future<Bytes> read() {
    Promise<Bytes> next = Promise.promise();
    reader = next;
    deliver();
    return next.future();
  }

  private void received(Buffer chunk) {
    try {
      if (!admits.test(chunk.length())) {
        throw new WireException("the history stream exceeds its size or time limit");
      }
      frames.addAll(splitter.add(Bytes.wrap(chunk.getBytes())));
      deliver();
    } catch (WireException malformed) {
      fail(malformed);
    }
  }

  private void fail(Throwable cause) {
    if (failure == null) {
      failure = cause;
      deliver();
    }
  }

  private void deliver() {
    timer.disarm();
    Promise<Bytes> waiting = reader;
    if (waiting == null) {
      return;
    }
    if (!frames.isEmpty()) {
      reader = null;
      waiting.complete(frames.remove());
    } else if (failure != null) {
      reader = null;
      waiting.fail(failure);
    } else {
      timer.arm(
          TIMEOUT_MILLIS,
          () -> fail(SyncException.temporary(
              "the history stream timed out after " + TIMEOUT_MILLIS + " ms")));
      stream.fetch(1);
    }
  }

  Future<Void> write(List<Bytes> some) {
    long deadline = vertx.setTimer(TIMEOUT_MILLIS, late -> stream.reset(0));
    return stream
        .write(Buffer.buffer(LegacyCodec.join(some)))
        .onComplete(done -> vertx.cancelTimer(deadline));
  }

  boolean hasFailed() {
    return failure != null;
  }
}
