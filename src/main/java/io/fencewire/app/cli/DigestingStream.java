package io.fencewire.app.cli;

import io.fencewire.common.Sha256;
import io.vertx.core.Future;
import io.vertx.core.Handler;
import io.vertx.core.buffer.Buffer;
import io.vertx.core.streams.WriteStream;
import java.security.MessageDigest;
import org.jspecify.annotations.Nullable;

/** Forwards a file's bytes, and computes their count and SHA-256. */
final class DigestingStream implements WriteStream<Buffer> {
  private final WriteStream<Buffer> to;
  private final ProgressBar bar;
  private final MessageDigest digest = Sha256.begin();
  private long bytes;

  /** Writes to {@code to}, and reports progress to {@code bar}. */
  DigestingStream(WriteStream<Buffer> to, ProgressBar bar) {
    this.to = to;
    this.bar = bar;
  }

  /** The number of bytes written. */
  long bytes() {
    return bytes;
  }

  /** The SHA-256. Call it once, at the end. */
  Buffer checksum() {
    return Buffer.buffer(digest.digest());
  }

  /** Ends the progress bar, and returns the size and throughput as text. */
  String summary() {
    return bar.end(bytes);
  }

  @Override
  public Future<Void> write(Buffer data) {
    digest.update(data.getBytes());
    bytes += data.length();
    bar.show(bytes);
    return to.write(data);
  }

  @Override
  public Future<Void> end() {
    return to.end();
  }

  @Override
  public DigestingStream exceptionHandler(@Nullable Handler<Throwable> handler) {
    to.exceptionHandler(handler);
    return this;
  }

  @Override
  public DigestingStream setWriteQueueMaxSize(int size) {
    to.setWriteQueueMaxSize(size);
    return this;
  }

  @Override
  public boolean writeQueueFull() {
    return to.writeQueueFull();
  }

  @Override
  public DigestingStream drainHandler(@Nullable Handler<Void> handler) {
    to.drainHandler(handler);
    return this;
  }
}
