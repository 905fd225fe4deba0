package io.fencewire.api.file;

import io.fencewire.bus.VertxInternals;
import io.vertx.core.Future;
import io.vertx.core.Promise;
import io.vertx.core.Vertx;
import io.vertx.core.buffer.Buffer;
import io.vertx.core.streams.ReadStream;
import java.util.Objects;
import org.jspecify.annotations.Nullable;

/** Reads a Vert.x stream in blocks. The stream is paused while a full block waits. It may emit on any context. */
public final class StreamSource implements FileSource {
  private final Vertx vertx;
  private final ReadStream<Buffer> stream;
  private Buffer block = Buffer.buffer();
  private @Nullable Promise<byte[]> waiter;
  private @Nullable Throwable failure;
  private boolean hasEnded;
  private boolean isClosed;

  /** Pauses the stream at once, so that none of its bytes is lost. */
  public StreamSource(Vertx vertx, ReadStream<Buffer> stream) {
    this.vertx = vertx;
    this.stream = stream;
    stream.pause();
    stream.exceptionHandler(this::interrupt);
    stream.endHandler(end -> update(() -> hasEnded = true));
    stream.handler(bytes -> update(() -> {
      if (!isClosed && block.appendBuffer(bytes).length() >= BLOCK_BYTES) {
        stream.pause();
      }
    }));
  }

  @Override
  public String name() {
    return "";
  }

  @Override
  public Future<Long> open() {
    return Future.succeededFuture(0L);
  }

  @Override
  public Future<byte[]> next() {
    Promise<byte[]> next = VertxInternals.promise(vertx.getOrCreateContext());
    update(() -> waiter = next);
    if (isWaiting()) {
      stream.resume();
    }
    return next.future();
  }

  private synchronized boolean isWaiting() {
    return waiter != null;
  }

  /** A failure after the end changes nothing: an HTTP connection may close as soon as its request is read. */
  @Override
  public void interrupt(Throwable cause) {
    update(() -> failure = hasEnded ? failure : Objects.requireNonNullElse(failure, cause));
  }

  /** Applies a change, and completes the wait if it can be. */
  private void update(Runnable change) {
    Promise<byte[]> ready;
    Future<byte[]> result;
    synchronized (this) {
      change.run();
      ready = waiter;
      if (ready == null || (failure == null && !hasEnded && block.length() < BLOCK_BYTES)) {
        return;
      }
      waiter = null;
      result =
          failure != null ? Future.failedFuture(failure) : Future.succeededFuture(block.getBytes());
      block = Buffer.buffer();
    }
    ready.handle(result);
  }

  /** An unfinished stream stays paused. Its owner closes it. */
  @Override
  public Future<Void> close() {
    update(() -> {
      isClosed = true;
      if (!hasEnded) {
        stream.pause();
      }
    });
    return Future.succeededFuture();
  }
}
