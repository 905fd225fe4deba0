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
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * What was written to standard error or standard output, and was not read yet. The reader may stop
 * for hours: a pipe is full, a terminal was stopped with Ctrl-S, somebody scrolls in {@code less}.
 * An event loop never waits for him. A thread of its own hands the bytes on, and what finds no room
 * meanwhile is lost, counted, and reported in the log once somebody reads again.
 */
public final class OutputBuffer extends OutputStream {
  private static final Logger LOG = LoggerFactory.getLogger(OutputBuffer.class);

  /** Unread bytes of the log. */
  static final int LOG_MAX = 1 << 20;

  /** Unread bytes that event loops print; for a command that prints what it finds, all of it. */
  private static final int PRINTED_MAX = 64 << 20;

  /** With so many unread bytes, a thread that can wait does. */
  private static final int PIPE = 1 << 16;

  /** A reader that takes nothing for so long doesn't delay the end of the process. */
  private static final long PATIENCE_MILLIS = 2_000;

  private final OutputStream reader;
  private final String name;
  private final int max;
  private final boolean patient;
  private final Thread hand = new Thread(this::handOn);
  private final ArrayDeque<byte[]> unread = new ArrayDeque<>();
  private int bytes;

  /** When the reader took something last, or there was something again. */
  private long takenAt;

  private long lost;
  private long reported;
  private boolean full;
  private boolean ending;

  /**
   * Bytes for this reader.
   *
   * @param name what it reads, for people
   * @param max how many may be unread
   * @param patient whether a thread that is no event loop waits for the reader
   */
  OutputBuffer(OutputStream reader, String name, int max, boolean patient) {
    this.reader = reader;
    this.name = name;
    this.max = max;
    this.patient = patient;
  }

  /** Puts one before standard error: whatever logs there, and however, waits for nobody. */
  public static OutputBuffer ofErrors() {
    OutputBuffer backlog = new OutputBuffer(
        new FileOutputStream(FileDescriptor.err), "standard error", LOG_MAX, false);
    System.setErr(backlog.printed("stderr.encoding"));
    return backlog;
  }

  /** Puts one before standard output, where event loops alone don't wait. */
  public static OutputBuffer ofOutput() {
    OutputBuffer backlog = new OutputBuffer(
        new FileOutputStream(FileDescriptor.out), "standard output", PRINTED_MAX, true);
    System.setOut(backlog.printed("stdout.encoding"));
    return backlog;
  }

  /** The encoding is that which the JVM has chosen; before JDK 19 its name began otherwise. */
  private PrintStream printed(String encoding) {
    begin();
    Runtime.getRuntime().addShutdownHook(new Thread(this::end, "last words"));
    String charset = System.getProperty(encoding, System.getProperty("sun." + encoding));
    return new PrintStream(
        this, true, charset == null ? Charset.defaultCharset() : Charset.forName(charset));
  }

  /** Hands on what comes. */
  void begin() {
    hand.setName(name);
    hand.setDaemon(true);
    hand.start();
  }

  /** Lines that nobody will read. */
  public synchronized long lost() {
    return lost;
  }

  @Override
  public void write(int one) {
    write(new byte[] {(byte) one}, 0, 1);
  }

  @Override
  public synchronized void write(byte[] source, int offset, int length) {
    if (patient && !Context.isOnEventLoopThread()) {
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
    if (ending && Thread.currentThread() != hand) {
      awaitReader(0, false);
    }
  }

  /** Waits until everything is read, however long that takes. */
  public synchronized void drain() {
    awaitReader(0, true);
  }

  /** The process ends: from now on each writer waits until his words are read, if anybody reads. */
  synchronized void end() {
    ending = true;
    awaitReader(0, false);
  }

  /** Waits until so little is unread, or for some time if the reader takes nothing. */
  private void awaitReader(int left, boolean forever) {
    try {
      long millis = patience(forever);
      while (bytes > left && millis > 0) {
        wait(millis);
        millis = patience(forever);
      }
    } catch (InterruptedException e) {
      Thread.currentThread().interrupt();
    }
  }

  private long patience(boolean forever) {
    long spent = forever ? 0 : (System.nanoTime() - takenAt) / 1_000_000;
    return PATIENCE_MILLIS - spent;
  }

  private static long lines(byte[] piece) {
    long lines = 0;
    for (byte one : piece) {
      lines += one == '\n' ? 1 : 0;
    }
    return lines;
  }

  private void handOn() {
    try {
      while (true) {
        byte[] next = next();
        long missing = took(next, isRead(next));
        if (missing > 0) {
          LOG.atWarn()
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

  private boolean isRead(byte[] piece) {
    try {
      reader.write(piece);
      return true;
    } catch (IOException nobody) { // the pipe is closed, or the disk is full
      return false;
    }
  }

  /** Says how many lines are missing here, once all that was kept is read. */
  private synchronized long took(byte[] piece, boolean read) {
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
