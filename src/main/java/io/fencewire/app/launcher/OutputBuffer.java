package io.fencewire.app.launcher;

import io.vertx.core.Context;
import java.io.FileDescriptor;
import java.io.FileOutputStream;
import java.io.IOException;
import java.io.OutputStream;
import java.io.PrintStream;
import java.nio.charset.Charset;
import java.util.ArrayDeque;
import java.util.Arrays;
import java.util.concurrent.CompletableFuture;
import org.slf4j.LoggerFactory;

/**
 * A bounded buffer in front of standard error or standard output.
 *
 * <p>The reader may stall for hours: a pipe is full, or a terminal was stopped with Ctrl-S. An
 * event loop must never block on it, so a separate thread writes the bytes. Lines that overflow the
 * buffer are dropped, counted, and reported in the log when reading resumes.
 */
public final class OutputBuffer extends OutputStream {
  /** The buffer limit for the log. */
  static final int LOG_MAX = 1 << 20;

  /** The buffer limit for standard output: enough for all results of a command. */
  private static final int PRINTED_MAX = 64 << 20;

  /** Above this many buffered bytes, a thread that may block does so. */
  private static final int PIPE = 1 << 16;

  /** A reader that stalls for this long no longer delays the exit. */
  private static final long STALL_TIMEOUT_MILLIS = 2_000;

  private final OutputStream reader;
  private final String name;
  private final int max;
  private final boolean blocking;
  private final Thread writer = new Thread(this::writeLoop);
  private final ArrayDeque<byte[]> unread = new ArrayDeque<>();
  private final CompletableFuture<IOException> failure = new CompletableFuture<>();
  private int bytes;

  /** When the reader last made progress, or the buffer last became non-empty. */
  private long takenAt;

  private long lost;
  private long reported;
  private boolean full;
  private boolean ending;

  /**
   * Creates a buffer.
   *
   * @param name the stream's name, for the log
   * @param max the buffer limit in bytes
   * @param blocking whether threads other than event loops wait for the reader
   */
  OutputBuffer(OutputStream reader, String name, int max, boolean blocking) {
    this.reader = reader;
    this.name = name;
    this.max = max;
    this.blocking = blocking;
  }

  /** Buffers standard error, so that logging never blocks. */
  public static OutputBuffer ofErrors() {
    OutputBuffer buffer = new OutputBuffer(
        new FileOutputStream(FileDescriptor.err), "standard error", LOG_MAX, false);
    System.setErr(buffer.printed(System.err.charset()));
    return buffer;
  }

  /** Buffers standard output. Only event loops never block. */
  public static OutputBuffer ofOutput() {
    OutputBuffer buffer = new OutputBuffer(
        new FileOutputStream(FileDescriptor.out), "standard output", PRINTED_MAX, true);
    System.setOut(buffer.printed(System.out.charset()));
    return buffer;
  }

  private PrintStream printed(Charset charset) {
    begin();
    Runtime.getRuntime().addShutdownHook(new Thread(this::end, "last words"));
    return new PrintStream(this, true, charset);
  }

  /** Starts the writer thread. */
  void begin() {
    writer.setName(name);
    writer.setDaemon(true);
    writer.start();
  }

  /** The number of dropped lines. */
  public synchronized long lost() {
    return lost;
  }

  /** Completes with the first write error, on the writer thread. */
  public CompletableFuture<IOException> failure() {
    return failure;
  }

  @Override
  public void write(int one) {
    write(new byte[] {(byte) one}, 0, 1);
  }

  @Override
  public synchronized void write(byte[] source, int offset, int length) {
    if (blocking && !Context.isOnEventLoopThread()) {
      awaitReader(PIPE, true);
    }
    byte[] piece = Arrays.copyOfRange(source, offset, offset + length);
    if (full || bytes + length > max) {
      full = true;
      lost += lines(piece);
      return;
    }
    if (bytes == 0) {
      takenAt = System.nanoTime();
    }
    unread.add(piece);
    bytes += length;
    notifyAll();
    if (ending && Thread.currentThread() != writer) {
      awaitReader(0, false);
    }
  }

  /** Waits until everything is read, however long that takes. */
  public synchronized void drain() {
    awaitReader(0, true);
  }

  /** At exit: from now on each write waits until it is read, unless the reader stalls. */
  synchronized void end() {
    ending = true;
    awaitReader(0, false);
  }

  /** Waits until at most {@code left} bytes are buffered, or the reader times out. */
  private void awaitReader(int left, boolean forever) {
    try {
      long millis = remainingMillis(forever);
      while (bytes > left && millis > 0) {
        wait(millis);
        millis = remainingMillis(forever);
      }
    } catch (InterruptedException e) {
      Thread.currentThread().interrupt();
    }
  }

  private long remainingMillis(boolean forever) {
    long spent = forever ? 0 : (System.nanoTime() - takenAt) / 1_000_000;
    return STALL_TIMEOUT_MILLIS - spent;
  }

  private static long lines(byte[] piece) {
    long lines = 0;
    for (byte one : piece) {
      lines += one == '\n' ? 1 : 0;
    }
    return lines;
  }

  private void writeLoop() {
    try {
      while (true) {
        byte[] next = next();
        long missing = onWritten(next, tryWrite(next));
        if (missing > 0) {
          LoggerFactory.getLogger(OutputBuffer.class) // late: most commands never log
              .atWarn()
              .addKeyValue("event", "unread")
              .addKeyValue("lines", missing)
              .log("lines missing before this one, because nobody has read {}: {}", name, missing);
        }
      }
    } catch (InterruptedException e) {
      Thread.currentThread().interrupt();
    }
  }

  private synchronized byte[] next() throws InterruptedException {
    while (unread.isEmpty()) {
      wait();
    }
    return unread.element();
  }

  private boolean tryWrite(byte[] piece) {
    try {
      reader.write(piece);
      return true;
    } catch (IOException problem) { // the pipe is closed, or the disk is full
      failure.complete(problem);
      return false;
    }
  }

  /** Removes a written piece. Once the buffer is empty, returns the unreported dropped lines. */
  private synchronized long onWritten(byte[] piece, boolean read) {
    unread.remove();
    bytes -= piece.length;
    takenAt = System.nanoTime();
    notifyAll();
    if (!read) {
      lost += lines(piece);
    }
    if (bytes > 0) {
      return 0;
    }
    full = false;
    long missing = read ? lost - reported : 0;
    reported += missing;
    return missing;
  }
}
