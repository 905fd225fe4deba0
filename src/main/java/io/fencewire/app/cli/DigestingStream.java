package io.fencewire.app.cli;

import io.fencewire.common.Sha256;
import io.vertx.core.Future;
import io.vertx.core.Handler;
import io.vertx.core.buffer.Buffer;
import io.vertx.core.streams.WriteStream;
import java.security.MessageDigest;
import org.jspecify.annotations.Nullable;

/** Hands a file's bytes on, and knows how many they were and what their SHA-256 is. */
final class DigestingStream implements WriteStream<Buffer> {
  private final WriteStream<Buffer> to;
  private final ProgressBar bar;
  private final MessageDigest digest = Sha256.begin();
  private long bytes;

  /** Hands them on to this, and shows it. */
  DigestingStream(WriteStream<Buffer> to, ProgressBar bar) {
    this.to = to;
    this.bar = bar;
  }

  /** How many there were. */
  long bytes() {
    return bytes;
  }

  /** Their SHA-256; to be asked once, at the end. */
  Buffer sum() {
    return Buffer.buffer(digest.digest());
  }

  /** How many there were and how fast, for people. */
  String told() {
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
