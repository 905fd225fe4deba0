package io.fencewire.app.admin;

import io.vertx.core.Handler;
import io.vertx.core.buffer.Buffer;
import io.vertx.core.http.HttpServerRequest;
import io.vertx.core.streams.ReadStream;
import org.jspecify.annotations.Nullable;

/**
 * The body of an upload. It sends {@code 100 Continue} only when the node wants the first bytes, and tells a silent client
 * from one that backpressure holds. Use it from one context.
 */
final class UploadBody implements ReadStream<Buffer> {
  private final HttpServerRequest request;
  private boolean owesContinue;
  private boolean isPaused;
  private long activeAt = System.nanoTime();

  UploadBody(HttpServerRequest request) {
    this.request = request;
    this.owesContinue = "100-continue".equalsIgnoreCase(request.getHeader("Expect"));
  }

  /** How long the node has waited for the client's next bytes. */
  long silentNanos() {
    return isPaused || request.isEnded() ? 0 : System.nanoTime() - activeAt;
  }

  /** Drops the rest, because many clients read no response before they have sent all. */
  void discard() {
    if (!request.isEnded()) {
      request.response().putHeader("Connection", "close");
      request.handler(null).resume();
    }
  }

  @Override
  public UploadBody handler(@Nullable Handler<Buffer> handler) {
    request.handler(bytes -> {
      activeAt = System.nanoTime();
      if (handler != null) {
        handler.handle(bytes);
      }
    });
    return this;
  }

  @Override
  public UploadBody pause() {
    isPaused = true;
    request.pause();
    return this;
  }

  @Override
  public UploadBody resume() {
    return fetch(Long.MAX_VALUE);
  }

  @Override
  public UploadBody fetch(long amount) {
    if (owesContinue) {
      owesContinue = false;
      request.response().writeContinue();
    }
    isPaused = false;
    activeAt = System.nanoTime();
    request.fetch(amount);
    return this;
  }

  @Override
  public UploadBody exceptionHandler(@Nullable Handler<Throwable> handler) {
    request.exceptionHandler(handler);
    return this;
  }

  @Override
  public UploadBody endHandler(@Nullable Handler<Void> handler) {
    request.endHandler(handler);
    return this;
  }
}
