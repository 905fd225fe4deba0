package io.fencewire.attack;

import java.io.ByteArrayOutputStream;
import java.io.IOException;
import java.io.InterruptedIOException;
import java.net.SocketException;
import java.time.Duration;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.TimeUnit;
import java.util.function.LongFunction;
import javax.net.ssl.SSLException;

/** One peer that talks as fast as it can, and reads what it is answered. */
final class Flood {
  private static final int BLOCK_BYTES = 8 * 1024;

  private final Stranger stranger;
  private final long end;
  private final Thread reader;
  private long said;
  private long saidBytes;
  private volatile long heardBytes;
  private volatile boolean over;
  private volatile int code = Stranger.NO_WORD;

  private Flood(Stranger stranger, long end) {
    this.stranger = stranger;
    this.end = end;
    this.reader = new Thread(this::read, "ears of a flooder");
    reader.setDaemon(true);
  }

  /**
   * Says so many messages, each made from its number, or as many as can be said in this time, or
   * until the node has had enough. When the time is over the connection is, too.
   */
  static Flood of(Stranger stranger, Duration time, long most, LongFunction<Frame> frames)
      throws IOException {
    stranger.socket().setSoTimeout(0); // who is not answered is not sent away
    Flood flood = new Flood(stranger, System.nanoTime() + time.toNanos());
    // Whoever the node does not read can't say more, and would wait for that.
    CompletableFuture.delayedExecutor(time.toMillis(), TimeUnit.MILLISECONDS)
        .execute(stranger::cut);
    flood.reader.start();
    flood.talk(most, frames);
    return flood;
  }

  /** How many messages it has said. */
  long said() {
    return said;
  }

  long saidBytes() {
    return saidBytes;
  }

  long heardBytes() {
    return heardBytes;
  }

  /** Whether the node has cut it off. */
  boolean isOver() {
    return over;
  }

  /** What the node has said at the end, or {@link Stranger#NO_WORD}. */
  int code() {
    return code;
  }

  private void talk(long most, LongFunction<Frame> frames) throws IOException {
    try {
      while (said < most && !isOver() && System.nanoTime() - end < 0) {
        ByteArrayOutputStream block = new ByteArrayOutputStream();
        while (block.size() < BLOCK_BYTES && said < most) {
          block.writeBytes(frames.apply(said++).bytes());
        }
        stranger.write(block.toByteArray());
        saidBytes += block.size();
      }
    } catch (SocketException | SSLException cutOff) {
      awaitReader();
    }
  }

  /** The writer may notice a close first. Only the reader learns its reason. */
  private void awaitReader() throws InterruptedIOException {
    try {
      reader.join();
    } catch (InterruptedException interrupted) {
      Thread.currentThread().interrupt();
      throw new InterruptedIOException("the flooder's reader has not ended");
    }
  }

  private void read() {
    long bytes = 0;
    try {
      for (Frame frame = stranger.next(); frame != null; frame = stranger.next()) {
        bytes += frame.body().length + 6;
        heardBytes = bytes;
        code = frame.id() == Frame.DISCONNECT ? frame.first() : code;
      }
      over = System.nanoTime() - end < 0;
    } catch (IOException silence) {
      // it may say nothing for long
    }
  }
}
