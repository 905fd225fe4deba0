package io.fencewire;

import io.vertx.core.Future;
import io.vertx.core.Handler;
import io.vertx.core.buffer.Buffer;
import io.vertx.core.streams.ReadStream;
import io.vertx.core.streams.WriteStream;
import java.util.Arrays;
import java.util.SplittableRandom;
import org.jspecify.annotations.Nullable;

/** Vert.x streams over bytes in memory, for the tests of files. */
public final class MemoryStreams {
  private MemoryStreams() {}

  /** Bytes that depend only on the seed. */
  public static byte[] content(long seed, int size) {
    byte[] bytes = new byte[size];
    new SplittableRandom(seed).nextBytes(bytes);
    return bytes;
  }

  /** Emits an array in blocks of an odd size, while it is not paused. */
  public static final class Source implements ReadStream<Buffer> {
    private static final int BLOCK = 70_001;

    private final byte[] bytes;
    private Handler<Buffer> handler = block -> {};
    private Handler<Void> endHandler = end -> {};
    private Handler<Throwable> exceptionHandler = problem -> {};
    private @Nullable Throwable failure;
    private boolean isPaused;
    private boolean hasEnded;
    private int position;

    public Source(byte[] bytes) {
      this.bytes = bytes;
    }

    /** It stays silent after its bytes. */
    public Source withoutEnd() {
      hasEnded = true;
      return this;
    }

    /** It fails in place of its end. */
    public Source failingWith(Throwable problem) {
      failure = problem;
      return this;
    }

    @Override
    public Source exceptionHandler(Handler<Throwable> next) {
      exceptionHandler = next;
      return this;
    }

    @Override
    public Source handler(Handler<Buffer> next) {
      handler = next;
      return this;
    }

    @Override
    public Source endHandler(Handler<Void> next) {
      endHandler = next;
      return this;
    }

    @Override
    public Source pause() {
      isPaused = true;
      return this;
    }

    @Override
    public Source resume() {
      isPaused = false;
      while (!isPaused && position < bytes.length) {
        int from = position;
        position = Math.min(bytes.length, from + BLOCK);
        handler.handle(Buffer.buffer(Arrays.copyOfRange(bytes, from, position)));
      }
      if (!isPaused && !hasEnded) {
        hasEnded = true;
        if (failure == null) {
          endHandler.handle(null);
        } else {
          exceptionHandler.handle(failure);
        }
      }
      return this;
    }

    @Override
    public Source fetch(long amount) {
      return resume();
    }
  }

  /** Collects what is written. */
  public static final class Sink implements WriteStream<Buffer> {
    private final Buffer written = Buffer.buffer();
    private volatile boolean isEnded;

    public synchronized byte[] bytes() {
      return written.getBytes();
    }

    public synchronized int size() {
      return written.length();
    }

    public boolean isEnded() {
      return isEnded;
    }

    @Override
    public synchronized Future<Void> write(Buffer data) {
      written.appendBuffer(data);
      return Future.succeededFuture();
    }

    @Override
    public Future<Void> end() {
      isEnded = true;
      return Future.succeededFuture();
    }

    @Override
    public Sink exceptionHandler(Handler<Throwable> handler) {
      return this;
    }

    @Override
    public Sink setWriteQueueMaxSize(int maxSize) {
      return this;
    }

    @Override
    public boolean writeQueueFull() {
      return false;
    }

    @Override
    public Sink drainHandler(Handler<Void> handler) {
      return this;
    }
  }
}
