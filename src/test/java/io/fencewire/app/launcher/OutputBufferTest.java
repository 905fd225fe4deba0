package io.fencewire.app.launcher;

import static java.nio.charset.StandardCharsets.UTF_8;
import static org.assertj.core.api.Assertions.assertThat;

import ch.qos.logback.classic.Logger;
import ch.qos.logback.classic.spi.ILoggingEvent;
import ch.qos.logback.core.read.ListAppender;
import io.fencewire.OwnThread;
import io.vertx.core.Future;
import io.vertx.core.Vertx;
import java.io.IOException;
import java.io.OutputStream;
import java.util.concurrent.BlockingQueue;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.LinkedBlockingQueue;
import java.util.concurrent.Semaphore;
import java.util.concurrent.TimeUnit;
import java.util.stream.IntStream;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.slf4j.LoggerFactory;

@Timeout(60)
class OutputBufferTest {
  private static final int MAX = 100;

  private final Reader reader = new Reader();
  private final ListAppender<ILoggingEvent> log = new ListAppender<>();
  private final Logger logger = (Logger) LoggerFactory.getLogger(OutputBuffer.class);

  /** Takes as many pieces as it is told to. */
  private static final class Reader extends OutputStream {
    private final Semaphore wanted = new Semaphore(0);
    private final BlockingQueue<String> read = new LinkedBlockingQueue<>();
    private volatile boolean closed;

    @Override
    public void write(int one) {
      throw new AssertionError("bytes come in pieces");
    }

    @Override
    public void write(byte[] piece) throws IOException {
      wanted.acquireUninterruptibly();
      if (closed) {
        throw new IOException("No space left on device");
      }
      read.add(new String(piece, UTF_8));
    }

    private String next() throws InterruptedException {
      return read.poll(30, TimeUnit.SECONDS);
    }
  }

  @BeforeEach
  void listen() {
    log.start();
    logger.addAppender(log);
  }

  @AfterEach
  void letGo() {
    logger.detachAppender(log);
    reader.wanted.release(1_000_000);
  }

  @Test
  void whatIsWrittenIsReadInItsOrder() throws InterruptedException {
    reader.wanted.release(10);
    OutputBuffer backlog = begun();
    say(backlog, "one\n");
    say(backlog, "two\n");
    assertThat(reader.next()).isEqualTo("one\n");
    assertThat(reader.next()).isEqualTo("two\n");
    assertThat(backlog.lost()).isZero();
  }

  @Test
  void whoeverLogsWaitsForNobodyAndWhatIsLostIsCountedAndReported() throws InterruptedException {
    OutputBuffer backlog = begun();
    IntStream.range(0, 30).forEach(i -> say(backlog, "line %04d\n".formatted(i)));
    assertThat(backlog.lost()).isEqualTo(20);
    assertThat(log.list).isEmpty();

    reader.wanted.release(10);
    for (int i = 0; i < 10; i++) {
      assertThat(reader.next()).isEqualTo("line %04d\n", i);
    }
    backlog.drain();
    await(() -> !log.list.isEmpty());
    assertThat(log.list.get(0).getFormattedMessage())
        .isEqualTo("lines missing before this one, because nobody has read standard error: 20");

    reader.wanted.release(1);
    say(backlog, "again\n");
    assertThat(reader.next()).isEqualTo("again\n");
    backlog.drain();
    assertThat(log.list).hasSize(1);
  }

  @Test
  void whatADiskHadNoRoomForIsReportedOnceThereIsRoom() throws InterruptedException {
    reader.closed = true;
    reader.wanted.release(1);
    OutputBuffer backlog = begun();
    say(backlog, "lost\n");
    backlog.drain();
    assertThat(log.list).isEmpty();
    reader.closed = false;
    reader.wanted.release(1);
    say(backlog, "there\n");
    assertThat(reader.next()).isEqualTo("there\n");
    await(() -> !log.list.isEmpty());
    assertThat(log.list.get(0).getFormattedMessage()).endsWith(": 1");
  }

  @Test
  void aThreadThatCanWaitLosesNothingOfWhatItPrintsAndAnEventLoopNeverWaits() throws Exception {
    OutputBuffer backlog = new OutputBuffer(reader, "standard output", 1 << 20, true);
    backlog.begin();
    String much = "x".repeat(70_000) + "\n";
    say(backlog, much);
    CompletableFuture<Void> waiting = OwnThread.run(() -> say(backlog, much));
    Vertx vertx = Vertx.vertx();
    try {
      Future<Void> printed = Future.future(promise -> vertx.runOnContext(turn -> {
        say(backlog, "from a loop\n");
        promise.complete();
      }));
      printed.await(30, TimeUnit.SECONDS);
      assertThat(waiting).isNotDone();
      reader.wanted.release(3);
      waiting.get(30, TimeUnit.SECONDS);
      assertThat(backlog.lost()).isZero();
    } finally {
      vertx.close().await();
    }
  }

  @Test
  void theLastWordsAreReadBeforeTheProcessEnds() throws InterruptedException {
    OutputBuffer backlog = begun();
    backlog.end();
    reader.wanted.release(1);
    say(backlog, "goodbye\n");
    assertThat(reader.read).containsExactly("goodbye\n");
  }

  @Test
  @Tag("slow")
  void whereNobodyReadsTheEndWaitsOnceAndNotForLong() {
    OutputBuffer backlog = begun();
    say(backlog, "unread\n");
    backlog.end();
    long start = System.nanoTime();
    IntStream.range(0, 9).forEach(i -> say(backlog, "word\n"));
    assertThat(System.nanoTime() - start).isLessThan(TimeUnit.SECONDS.toNanos(10));
    assertThat(reader.read).isEmpty();
  }

  private OutputBuffer begun() {
    OutputBuffer backlog = new OutputBuffer(reader, "standard error", MAX, false);
    backlog.begin();
    return backlog;
  }

  private static void say(OutputBuffer backlog, String words) {
    byte[] bytes = words.getBytes(UTF_8);
    backlog.write(bytes, 0, bytes.length);
  }

  private static void await(java.util.function.BooleanSupplier done) {
    long end = System.nanoTime() + TimeUnit.SECONDS.toNanos(30);
    while (!done.getAsBoolean() && System.nanoTime() < end) {
      Thread.onSpinWait();
    }
  }
}
