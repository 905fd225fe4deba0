package io.fencewire.api.file;

import io.fencewire.bus.VertxInternals;
import io.vertx.core.Future;
import io.vertx.core.Promise;
import io.vertx.core.Vertx;
import io.vertx.core.buffer.Buffer;
import io.vertx.core.streams.WriteStream;
import org.jspecify.annotations.Nullable;

/** Writes to a Vert.x stream, with backpressure: the next bytes follow when it has taken the last ones. */
public final class StreamTarget implements FileTarget {
  private final Vertx vertx;
  private final WriteStream<Buffer> stream;
  private @Nullable Promise<Void> waiter;

  public StreamTarget(Vertx vertx, WriteStream<Buffer> stream) {
    this.vertx = vertx;
    this.stream = stream;
  }

  @Override
  public Future<Void> open() {
    return Future.succeededFuture();
  }

  /** Some streams complete a write at once, and only report a full queue. */
  @Override
  public Future<Void> write(byte[] bytes) {
    return await(stream.write(Buffer.buffer(bytes))).compose(written -> {
      if (!stream.writeQueueFull()) {
        return Future.succeededFuture();
      }
      Promise<Void> drained = Promise.promise();
      stream.exceptionHandler(drained::tryFail).drainHandler(drained::tryComplete);
      return stream.writeQueueFull() ? await(drained.future()) : Future.succeededFuture();
    });
  }

  /** The stream may complete on another context, or never. */
  private Future<Void> await(Future<Void> step) {
    Promise<Void> next = VertxInternals.promise(vertx.getOrCreateContext());
    waiter = next;
    step.onComplete(next::tryComplete, next::tryFail);
    return next.future();
  }

  @Override
  public Future<Void> commit() {
    return await(stream.end());
  }

  @Override
  public Future<Void> discard() {
    return Future.succeededFuture();
  }

  @Override
  public void interrupt(Throwable cause) {
    if (waiter != null) {
      waiter.tryFail(cause);
    }
  }
}
